/** The checks and the SQL that make the insertion of staged rows an upsert. */

import { VolleyError } from "volley";
import { missingColumn, type Table } from "./catalog.js";
import { type Connection, quoteName } from "./connection.js";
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
    `cannot ${purpose}: several rows have the key (${names}) = ${duplicate.value.slice(0, 200)}. ` +
      "Reduce the rows to one per key first, for example with reduceByKey",
  );
}

/** Returns the end of an INSERT of these columns. The order makes concurrent upserts lock rows without a deadlock. */
export function onConflictClause(key: readonly string[], columns: readonly string[]): string {
  const updated = columns.filter((name) => !key.includes(name)).map(quoteName);
  const assignments = updated.map((name) => `${name} = excluded.${name}`).join(", ");
  const action = updated.length === 0 ? "NOTHING" : `UPDATE SET ${assignments}`;
  return `ORDER BY ${nameList(key)} ON CONFLICT (${nameList(key)}) DO ${action}`;
}

function nameList(names: readonly string[]): string {
  return names.map(quoteName).join(", ");
}
