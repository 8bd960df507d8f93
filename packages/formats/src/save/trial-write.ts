/** Writes rows as a save would, but to nowhere. A streaming sink finds its bad rows in this way. */

import { type RDD, VolleyError } from "volley";
import { type Batch, createSource, mapBatchesAsync, type Planner, type TaskOutput } from "volley/extend";
import { completeType, rowTypeOf, type StructType, typeOfSchema } from "volley/schema";
import { requireRecord, unsavableRow } from "../write/row-mismatch.js";
import { type SaveSettings, sampleType } from "./save-task.js";

export interface TrialWrite {
  /** Runs in a task. It throws INVALID_DATA if one of the rows cannot be stored. */
  readonly attempt: (rows: readonly unknown[]) => Promise<unknown>;
  /** The type that the attempts assume, and that the save must use too. */
  readonly rowType?: StructType;
}

type Settings = Pick<SaveSettings, "format" | "schema">;
type Write = (batches: AsyncIterable<Batch<unknown>>, output: TaskOutput) => Promise<unknown>;

const NO_FIELDS: StructType = { kind: "struct", fields: [] };

export function attemptWith(write: Write, rows: readonly unknown[]): Promise<unknown> {
  return write(asBatches(rows), { partition: 0, create: () => ({ name: "", write() {}, close() {} }) });
}

/** The attempt for a batch in which no row has a field, so that there are no columns. */
export async function attemptWithoutColumns(rows: readonly unknown[]): Promise<never> {
  requireRecord(rows[0], "");
  throw unsavableRow("it has no field that a column can hold");
}

async function* asBatches(rows: readonly unknown[]): AsyncGenerator<Batch<unknown>> {
  yield { rowCount: rows.length, rows: () => rows };
}

/** Returns the type of all rows. Where they disagree, the first decides, and rows that have no type are left out. */
export async function commonRowType(
  rdd: RDD<unknown>,
  settings: Settings,
  hasAllFields: (type: StructType) => boolean,
) {
  const { schema } = settings;
  const find = async (planner: Planner) => [await rowTypeOf(rdd, planner)];
  const declared = schema
    ? typeOfSchema(schema, "out")
    : await createSource(rdd.context, find, (type) => [type]).first();
  const known = declared.kind === "struct" && declared.isTuple !== true ? declared : NO_FIELDS;
  if (known === declared && hasAllFields(known)) return known;
  const types = await mapBatchesAsync(rdd, inferLeniently.bind(undefined, settings, known)).collect();
  return types.reduce(completeType, known);
}

async function* inferLeniently(settings: Settings, known: StructType, batches: AsyncIterable<Batch<unknown>>) {
  let type = known;
  const add = async (rows: readonly unknown[]): Promise<void> => {
    try {
      type = completeType(type, (await sampleType(settings, known, asBatches(rows))) ?? known);
    } catch (error) {
      if (!VolleyError.is(error, "INVALID_DATA")) throw error;
      if (rows.length <= 1) return;
      await add(rows.slice(0, rows.length >> 1));
      await add(rows.slice(rows.length >> 1));
    }
  };
  for await (const batch of batches) await add(batch.rows());
  yield type;
}
