/** Prepares a batch of a streaming query for an upsert into a Delta table. */

import type { RDD, SaveDeltaOptions } from "volley";
import { declareRowType, rowTypeOf, typeOfSchema, type ZodSchema } from "volley/schema";
import type { DeltaCall } from "../delta/transaction-types.js";
import type { TableField } from "../table/table-snapshot.js";
import { CHANGE_FIELD, type ChangeFormat, storedRows, upsertRow } from "./change-rows.js";
import { deltaFieldsOfRows, trialDeltaSave } from "./save-delta.js";
import type { TrialWrite } from "./trial-write.js";

/** With `isTable`, the rows of a batch are the changes of a table. */
export function keyedBatch(call: DeltaCall, options: SaveDeltaOptions, key: readonly string[], isTable: boolean) {
  const format: ChangeFormat = { key, schema: options.schema as ZodSchema | undefined, isTable };
  const storedOf = (rdd: RDD<unknown>) => (isTable ? rdd.flatMap(storedRows.bind(undefined, format)) : rdd);
  return {
    deleteWhere: isTable ? `${CHANGE_FIELD} = 'delete'` : undefined,
    /** The type of the result tells the upsert which fields are free-form JSON. */
    rowsOf: (rdd: RDD<unknown>) =>
      declareRowType(rdd.map(upsertRow.bind(undefined, format)), (planner) =>
        format.schema === undefined ? rowTypeOf(storedOf(rdd), planner) : typeOfSchema(format.schema, "out"),
      ),
    /** Returns the columns for the rows, or none if they cannot be told. */
    async fieldsOf(rdd: RDD<unknown>): Promise<TableField[]> {
      const fields = await deltaFieldsOfRows(storedOf(rdd), options.schema);
      const lacking = key.filter((name) => !fields.some((field) => field.name === name));
      if (!isTable || fields.length === 0 || lacking.length === 0) return fields;
      // The schema of a table's values need not have its key.
      const ofKey = (await deltaFieldsOfRows(storedOf(rdd))).filter(({ name }) => lacking.includes(name));
      return ofKey.length === 0 ? [] : [...ofKey, ...fields];
    },
    async prepareTrial(rdd: RDD<unknown>): Promise<TrialWrite> {
      const { attempt } = await trialDeltaSave(call, storedOf(rdd), options);
      return { attempt: attemptUpsert.bind(undefined, format, attempt) };
    },
  };
}

async function attemptUpsert(format: ChangeFormat, attemptSave: TrialWrite["attempt"], rows: readonly unknown[]) {
  for (const row of rows) upsertRow(format, row);
  const stored = rows.flatMap((row) => storedRows(format, row));
  if (stored.length > 0) await attemptSave(stored);
}
