/** The checks and the SQL that make the insertion of staged rows an upsert. */

import { VolleyError } from "volley";
import { hideCredentials } from "volley/internal";
import { type Column, missingColumn, type Table } from "./catalog.js";
import { type Connection, quoteName } from "./connection.js";
import { invalidRow } from "./invalid-value.js";
import { invalid } from "./options.js";
import type { SavePlan, StagedRows } from "./save-task.js";
import { TAG_COLUMN } from "./staging-table.js";

/** The indexes that ON CONFLICT can use. `indkey` lists the key columns first, and then those of INCLUDE. */
const UNIQUE_KEYS_QUERY = `
  SELECT array(SELECT attname::text FROM pg_attribute
    WHERE attrelid = indrelid AND attnum = ANY((indkey::int2[])[0:indnkeyatts - 1])) AS names
  FROM pg_index
  WHERE indrelid = $1::regclass AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL`;

/** Throws INVALID_ARGUMENT unless the columns are writable and are those of a unique index. */
export async function requireUniqueKey(connection: Connection, target: Table, key: readonly string[]): Promise<void> {
  for (const name of key) {
    const column = target.columns.find((each) => each.name === name);
    if (column === undefined) throw invalid(`key: ${missingColumn(target, name)}`);
    if (column.isGenerated) throw invalid(`key: column ${quoteName(name)} is generated, so rows cannot provide it`);
  }
  const indexes = await connection.query<{ names: string[] }[]>(UNIQUE_KEYS_QUERY, [target.name]);
  if (indexes.some(({ names }) => names.length === key.length && key.every((name) => names.includes(name)))) return;
  throw invalid(
    `an upsert needs a primary key or a unique index on exactly its key. ` +
      `Run CREATE UNIQUE INDEX ON ${target.name} (${nameList(key)})`,
  );
}

/** Rows have no order, so there is no right choice between two with the same key. Throws INVALID_DATA. */
export async function rejectDuplicateKeys(
  connection: Connection,
  { purpose, staging, key }: SavePlan,
  staged: readonly StagedRows[],
): Promise<void> {
  const names = nameList(key);
  const [duplicate] = await connection.query<{ value: string }[]>(
    `SELECT ROW(${names})::text AS value FROM ${staging.schema}.${staging.name} WHERE ${TAG_COLUMN} = ANY($1)
    GROUP BY ${names} HAVING count(*) > 1 LIMIT 1`,
    [staged.map(({ tag }) => tag)],
  );
  if (duplicate === undefined) return;
  throw new VolleyError(
    "INVALID_DATA",
    `cannot ${purpose}: several rows have the ${hideCredentials(`key (${names}) = ${duplicate.value}`).slice(0, 300)}. ` +
      "Reduce the rows to one per key first, for example with reduceByKey",
  );
}

/**
 * Waits for other upserts to the table, and then locks the existing rows in the order of their keys. An upsert takes
 * several statements, and two that ran at once could each wait for a row that the other has inserted.
 */
export async function lockForUpsert(
  connection: Connection,
  { target, staging, key }: SavePlan,
  staged: readonly StagedRows[],
): Promise<void> {
  await connection.query(
    "SELECT pg_advisory_xact_lock(hashtextextended(coalesce(pg_partition_root($1::regclass), $1::regclass)::oid::text, 0))::text",
    [target.name],
  );
  // Without statistics, the planner would take the staged rows for a few, however many they are.
  await connection.query(`ANALYZE ${staging.schema}.${staging.name} (${TAG_COLUMN}, ${nameList(key)})`);
  await connection.query(
    `SELECT count(*) FROM (SELECT FROM ${target.name} AS stored JOIN ${staging.schema}.${staging.name} AS given
    ON ${matchOf(key)} ORDER BY ${nameList(key, "stored.")} FOR NO KEY UPDATE OF stored) AS locked`,
    [staged.map(({ tag }) => tag)],
  );
}

/**
 * Updates the rows that differ, and then inserts the missing keys. INSERT ... ON CONFLICT alone would evaluate the defaults
 * and fire the triggers of every row. `columns` are those that the rows with these tags have.
 */
export async function upsertRows(
  connection: Connection,
  plan: SavePlan,
  columns: readonly Column[],
  tags: readonly string[],
): Promise<void> {
  const { target, staging, key } = plan;
  const stored = `${target.name} AS stored`;
  const given = `${staging.schema}.${staging.name} AS given`;
  const others = columns.filter(({ name }) => !key.includes(name));
  for (const { name, isAlwaysIdentity } of others) {
    if (isAlwaysIdentity) await rejectNewIdentity(connection, plan, name, tags);
  }
  const updated = others.filter(({ isAlwaysIdentity }) => !isAlwaysIdentity).map(({ name }) => name);
  const assignments = (from: string) =>
    updated.map((name) => `${quoteName(name)} = ${from}${quoteName(name)}`).join(", ");
  // Text also compares the types without an equality operator, such as json, and tells 1.0 from 1.00.
  const textOf = (from: string) => `ROW(${nameList(updated, from)})::text COLLATE "C"`;
  const differs = (from: string) => `${textOf("stored.")} <> ${textOf(from)}`;
  const update = `UPDATE ${stored} SET ${assignments("given.")} FROM ${given} WHERE ${matchOf(key)} AND ${differs("given.")} RETURNING 1`;
  const names = nameList(columns.map(({ name }) => name));
  // Both parts see one snapshot, so a key that another session inserts meanwhile is left to ON CONFLICT. The condition on
  // `changed` makes the update run first, because it may free a unique value that a new row needs.
  await connection.query(
    `WITH changed AS (${updated.length === 0 ? "SELECT" : update})
    INSERT INTO ${stored} (${names}) OVERRIDING SYSTEM VALUE SELECT ${names} FROM ${given}
    WHERE ${TAG_COLUMN} = ANY($1) AND (SELECT count(*) FROM changed) >= 0 AND NOT EXISTS (SELECT FROM ${stored} WHERE ${sameKey(key)})
    ORDER BY ${nameList(key)} ON CONFLICT (${nameList(key)})
    DO ${updated.length === 0 ? "NOTHING" : `UPDATE SET ${assignments("excluded.")} WHERE ${differs("excluded.")}`}`,
    [tags],
  );
}

/** Deletes the rows that have the keys of the staged rows with these tags. */
export async function deleteRows(connection: Connection, plan: SavePlan, tags: readonly string[]): Promise<void> {
  const { target, staging, key } = plan;
  await connection.query(
    `DELETE FROM ${target.name} AS stored USING ${staging.schema}.${staging.name} AS given WHERE ${matchOf(key)}`,
    [tags],
  );
}

async function rejectNewIdentity(
  connection: Connection,
  { purpose, target, staging, key }: SavePlan,
  name: string,
  tags: readonly string[],
): Promise<void> {
  const column = quoteName(name);
  const [row] = await connection.query<{ value: string }[]>(
    `SELECT ROW(${nameList(key, "given.")})::text AS value FROM ${target.name} AS stored JOIN ${staging.schema}.${staging.name} AS given
    ON ${matchOf(key)} AND stored.${column} IS DISTINCT FROM given.${column} LIMIT 1`,
    [tags],
  );
  if (row === undefined) return;
  throw invalidRow(
    purpose,
    `the row with the key ${row.value.slice(0, 200)} would change the column ${column}, which is GENERATED ALWAYS AS IDENTITY. Leave out that field`,
  );
}

/** Joins the rows of the table with the staged rows whose tags are the first parameter. */
function matchOf(key: readonly string[]): string {
  return `given.${TAG_COLUMN} = ANY($1) AND ${sameKey(key)}`;
}

export function sameKey(key: readonly string[]): string {
  return key.map((name) => `stored.${quoteName(name)} = given.${quoteName(name)}`).join(" AND ");
}

export function nameList(names: readonly string[], prefix = ""): string {
  return names.map((name) => prefix + quoteName(name)).join(", ");
}
