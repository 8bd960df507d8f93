import type { Batch, TaskOutput } from "volley/extend";
import type { StructType } from "volley/schema";
import { requireRecord, unsavableRow } from "../write/row-mismatch.js";

export interface TrialWrite {
  /** Runs in a task. It throws INVALID_DATA if one of the rows cannot be stored. */
  readonly attempt: (rows: readonly unknown[]) => Promise<unknown>;
  /** The type that the attempts assume, and that the save must use too. */
  readonly rowType?: StructType;
}

type Write = (batches: AsyncIterable<Batch<unknown>>, output: TaskOutput) => Promise<unknown>;

export function attemptWith(write: Write, rows: readonly unknown[]): Promise<unknown> {
  return write(asBatches(rows), { partition: 0, create: () => ({ name: "", write() {}, close() {} }) });
}

/** The attempt for a batch in which no row has a field, so that there are no columns. */
export async function attemptWithoutColumns(rows: readonly unknown[]): Promise<never> {
  requireRecord(rows[0], "");
  throw unsavableRow("it has no field that a column can hold");
}

export async function* asBatches(rows: readonly unknown[]): AsyncGenerator<Batch<unknown>> {
  yield { rowCount: rows.length, rows: () => rows };
}
