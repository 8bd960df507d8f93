/** Prepares a batch of a streaming query for an upsert into a Delta table. */

import type { RDD, SaveDeltaOptions } from "volley";
import { plannerOfAction, TypeInference, writerSchema, type ZodSchema } from "volley/schema";
import { openDelta } from "../delta/open-delta.js";
import { planTable } from "../delta/plan-table.js";
import type { DeltaBatch, DeltaCall } from "../delta/transaction-types.js";
import type { TableField } from "../table/table-snapshot.js";
import { unsavableRow } from "../write/row-mismatch.js";
import { CHANGE_FIELD, type ChangeFormat, upsertRow } from "./change-rows.js";
import { deltaPlanner, layoutOfRows, type PlannedLayout } from "./delta-columns.js";
import { writeRowsAs } from "./save-delta.js";
import { asBatches, attemptWith } from "./trial-write.js";
import {
  type EncodedUpsert,
  encodeRows,
  type UpsertLayout,
  upsertFiles,
  upsertLayout,
  upsertOperation,
} from "./upsert-rows.js";

const CHANGE_COLUMN: TableField = {
  name: CHANGE_FIELD,
  physicalName: CHANGE_FIELD,
  type: { kind: "primitive", name: "string" },
};

interface KeyedBatch {
  readonly options: SaveDeltaOptions;
  readonly key: readonly string[];
  readonly sequenceBy: string | undefined;
  /** Whether the rows are the changes of a table. */
  readonly isTable: boolean;
  readonly batch: DeltaBatch;
}

/** The batch is cached. The trial and the write share one examination of its rows. */
export async function planKeyedBatch(
  call: DeltaCall,
  rdd: RDD<unknown>,
  { options, key, sequenceBy, isTable, batch }: KeyedBatch,
) {
  const schema = writerSchema(rdd, options.schema as ZodSchema | undefined);
  const format: ChangeFormat = { key, sequenceBy, schema, isTable };
  const upsert = { key, sequenceBy, deleteWhere: isTable ? `${CHANGE_FIELD} = 'delete'` : undefined };
  const target = await openDelta(call, upsertOperation(upsert, options, batch));
  const settings = { schema, examine: "all", storedRow: storedRow.bind(undefined, format) } as const;
  const planRows = deltaPlanner(rdd, settings, call.site.operator);
  // The schema of a table's values need not have its key.
  const found = await planRows(target, plannerOfAction(call), {
    required: [...key, sequenceBy ?? []].flat(),
    otherNames: [],
  });
  const planned = { ...found, others: isTable ? [CHANGE_COLUMN] : [] };
  // A batch that only deletes does not tell the columns of a new table.
  const plan = target.state !== undefined || found.isComplete ? planTable(target, found.fields) : undefined;
  const layouts = plan && { files: layoutOfRows(plan, planned), upsert: upsertLayout(plan, planned) };
  return {
    upsert,
    attempt: attemptUpsert.bind(undefined, format, layouts),
    /** Returns undefined if there is nothing to commit. */
    async encode(): Promise<EncodedUpsert | undefined> {
      if (target.isDone) return undefined;
      const rows = rdd.map(upsertRow.bind(undefined, format));
      if (plan === undefined) {
        // Rows other than deletions are invalid, since they have told no type.
        await rdd.map(storedRow.bind(undefined, format)).foreach(rejectStoredRow);
        return undefined;
      }
      if (plan.definition === target.state && !found.hasRows && (await rdd.isEmpty())) return undefined;
      return { plan, files: upsertFiles(rows, plan, planned), others: planned.others, absent: [] };
    },
  };
}

/** Returns undefined for a deletion. */
function storedRow(format: ChangeFormat, given: unknown): Record<string, unknown> | undefined {
  if (!format.isTable) return upsertRow(format, given);
  const { [CHANGE_FIELD]: change, ...row } = upsertRow(format, given);
  return change === "delete" ? undefined : row;
}

function rejectStoredRow(row: unknown): void {
  if (row === undefined) return;
  // This names the field.
  new TypeInference({ subject: "cannot save a row", isRow: true }).addAll([row]).type();
  throw unsavableRow("it has no field that a column can hold");
}

async function attemptUpsert(
  format: ChangeFormat,
  layouts: { readonly files: PlannedLayout; readonly upsert: UpsertLayout } | undefined,
  rows: readonly unknown[],
): Promise<void> {
  const stored = rows.map((row) => storedRow(format, row));
  const values = stored.filter((row) => row !== undefined);
  if (layouts === undefined) return values.forEach(rejectStoredRow);
  await attemptWith(writeRowsAs.bind(undefined, layouts.files, undefined), values);
  const deletions = rows.filter((_, at) => stored[at] === undefined).map((row) => upsertRow(format, row));
  if (deletions.length > 0) {
    for await (const _ of encodeRows(layouts.upsert, asBatches(deletions), 0));
  }
}
