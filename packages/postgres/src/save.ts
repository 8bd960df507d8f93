import type { SaveResult } from "volley";
import { type ActionOptions, type RDD, VolleyError } from "volley";
import { createSource, declareFacts, mapBatchesAsync, type Planner, type RddLike, withRdd } from "volley/extend";
import { warnInProcess } from "volley/internal";
import { typeOfSchema, writerSchema, type ZodSchema } from "volley/schema";
import { findTable, missingColumn, type Table } from "./catalog.js";
import { commitRows, moveRows, rejectCascades, type SinkHooks } from "./commit.js";
import { Connection, loadPeer, quoteName } from "./connection.js";
import { requireStorableField } from "./format-values.js";
import { invalid, type SaveToPostgresOptions, upsertKey, validateOptions } from "./options.js";
import { refuseRoundedRows } from "./rounded-rows.js";
import { type SavePlan, stageRows } from "./save-task.js";
import { createStagingTable, dropStagingTable, keepLease, newStagingTable, TAG_COLUMN } from "./staging-table.js";
import { requireUniqueKey } from "./upsert.js";

/**
 * Writes an RDD of objects or a DataFrame to an existing table, matching fields to columns by name.
 * A field that is missing or undefined takes the column's default. An upsert updates the rows whose `key` exists, and
 * leaves the columns of such fields unchanged.
 * Tasks COPY into a staging table, and one transaction then moves the rows of the accepted
 * attempts, so the table gets every row exactly once, or none.
 *
 * @returns the number of rows that were sent to the table, whether they were inserted or updated
 * @throws POSTGRES_TABLE_NOT_FOUND, UNAUTHORIZED, POSTGRES_UNAVAILABLE or PACKAGE_UNAVAILABLE
 * @throws INVALID_DATA if a field has no column, a value does not fit its column, or a constraint is violated
 * @throws INVALID_DATA if the key of an upsert is null or is the same in two rows
 * @throws INVALID_ARGUMENT before any task runs, if a column cannot store the type that `schema` gives its field
 * @example await saveToPostgres(totals, { url, table: "daily_totals", mode: "overwrite" })
 * @see Spark's DataFrameWriter.jdbc, which commits each partition separately
 */
export async function saveToPostgres<T extends object>(
  rows: RddLike<T>,
  given: SaveToPostgresOptions,
): Promise<Pick<SaveResult, "rows">> {
  validateOptions("saveToPostgres", given, ["url", "table"], ["mode", "key", "schema", "jsonText", "signal"]);
  const options = { ...given, key: given.key && upsertKey("saveToPostgres", given) };
  // A schema describes the usual values of the rows, and not their text.
  const { exactRdd } = Object(rows) as { exactRdd?: (options: ActionOptions) => Promise<RDD<T>> };
  const source = exactRdd === undefined || options.schema !== undefined ? rows : { rdd: exactRdd.bind(rows) };
  return withRdd(source, "saveToPostgres", options, (rdd) => saveRows(rdd, options, "saveToPostgres"));
}

/**
 * Implements `saveToPostgres` for options that have been validated. `name` is that of the calling function. With
 * `isTable`, the rows are `{ key, value }`, and a null value deletes its key.
 */
export async function saveRows(
  rdd: RDD<unknown>,
  options: SaveToPostgresOptions,
  name: string,
  { beforeInsert, afterInsert, isTable = false }: Partial<SinkHooks> = {},
): Promise<Pick<SaveResult, "rows">> {
  const key = upsertKey(name, options);
  let opening: Promise<OpenSave> | undefined;
  // The plan is a second input of the job. The job can therefore start, and read its captured variables, right now.
  const listPlans = async (planner: Planner) => {
    opening ??= openSave(options, key);
    const { plan } = await opening;
    return new Array<SavePlan>(await planner.numPartitions(rdd)).fill(plan);
  };
  const plans = createSource(rdd.context, listPlans, (plan) => [plan], { name });
  try {
    const schema = writerSchema(rdd, options.schema as ZodSchema | undefined);
    const stage = stageRows.bind(undefined, options.url, schema, isTable);
    const staging = declareFacts(mapBatchesAsync([rdd, plans], stage, { name }), { reads: "serializes" });
    const staged = await staging.collect({ signal: options.signal });
    const { plan } = await (opening as Promise<OpenSave>);
    await refuseRoundedRows(rdd, plan, options, name);
    const write = async (connection: Connection) => {
      await moveRows(connection, plan, staged);
      await afterInsert?.(connection, plan);
    };
    await commitRows(plan, write, options, beforeInsert);
    return { rows: staged.reduce((sum, { count }) => sum + count, 0) };
  } finally {
    // If opening failed, the job has reported that, and there is nothing to remove.
    await opening?.then(
      (save) => closeSave(save, options.url),
      () => {},
    );
  }
}

interface OpenSave {
  readonly plan: SavePlan;
  readonly endLease: () => void;
}

/** It keeps no connection, which would be idle while the tasks run, so that a server or a pooler might close it. */
export async function openSave(
  { url, table, mode, schema, jsonText = [] }: SaveToPostgresOptions,
  key: readonly string[],
): Promise<OpenSave> {
  loadPeer("pg-copy-streams");
  const purpose = `write to table ${quoteName(table)}`;
  const connection = await Connection.open(url, purpose);
  try {
    const target = await findTable(connection, table);
    const other = jsonText.find(
      (name) => !target.columns.some((one) => one.name === name && /^jsonb?$/.test(one.type)),
    );
    if (other !== undefined)
      throw invalid(`jsonText: ${target.name} has no json or jsonb column ${JSON.stringify(other)}`);
    if (schema !== undefined) requireStorableRows(schema as unknown as ZodSchema, target);
    if (mode === "overwrite") await rejectCascades(connection, target);
    if (mode === "upsert") await requireUniqueKey(connection, target, key);
    const staging = newStagingTable(target);
    await createStagingTable(connection, staging, target);
    // An upsert runs one statement for each combination of missing fields, and sparse rows have many.
    if (mode === "upsert") await connection.query(`CREATE INDEX ON ${staging.schema}.${staging.name} (${TAG_COLUMN})`);
    return { plan: { purpose, target, staging, key, jsonText }, endLease: keepLease(url, staging) };
  } finally {
    await connection.close();
  }
}

function requireStorableRows(schema: ZodSchema, table: Table): void {
  const row = typeOfSchema(schema, "out");
  for (const { name, type } of row.kind === "struct" ? row.fields : []) {
    const column = table.columns.find((each) => each.name === name);
    if (column === undefined && type.isOptional !== true)
      throw new VolleyError("INVALID_DATA", missingColumn(table, name));
    if (column?.isGenerated === false) requireStorableField(type, column.type, name);
  }
}

/** Uses a new connection, because that of the commit may be lost or in a failed transaction. */
export async function closeSave({ plan: { staging }, endLease }: OpenSave, url: string): Promise<void> {
  endLease();
  let cleaner: Connection | undefined;
  try {
    cleaner = await Connection.open(url, `drop the staging table ${staging.schema}.${staging.name}`);
    await dropStagingTable(cleaner, staging);
  } catch (error) {
    warnInProcess("CLEANUP_FAILED", `${(error as Error).message}. A later save to that schema will drop it`);
  } finally {
    await cleaner?.close();
  }
}
