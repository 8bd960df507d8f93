/**
 * In complete mode, a batch has all groups of its query, so a key that it lacks is gone. Other writers may share the table,
 * so the sink records the keys that each query has written, and deletes only those.
 */

import { type Connection, quoteName } from "./connection.js";
import { createOwnTable, hasOwnTable } from "./own-tables.js";
import type { SavePlan } from "./save-task.js";
import { nameList, sameKey } from "./upsert.js";

const KEYS_TABLE = "volley_streaming_keys";

/** Deletes the rows that the query's last batch had and that the staged one lacks, and records the staged keys. */
export async function deleteGoneGroups(
  queryId: string,
  connection: Connection,
  { target, staging, key }: SavePlan,
): Promise<void> {
  const keys = `${target.schema}.${KEYS_TABLE}`;
  if (!(await hasOwnTable(connection, keys))) {
    // A table without a replica identity refuses deletions once a publication includes it.
    await createOwnTable(
      connection,
      keys,
      `CREATE TABLE IF NOT EXISTS ${keys} (query_id text, target text, key jsonb); ALTER TABLE ${keys} REPLICA IDENTITY FULL`,
    );
  }
  const columns = target.columns.filter(({ name }) => key.includes(name));
  const definitions = columns.map(({ name, type }) => `${quoteName(name)} ${type}`).join(", ");
  // The keys are compared in their own types, in which two spellings may be equal, as in citext.
  await connection.query(
    `WITH staged AS (SELECT to_jsonb(keys.*) AS key FROM (SELECT ${nameList(key)} FROM ${staging.schema}.${staging.name}) AS keys),
    gone AS (
      DELETE FROM ${keys} AS written WHERE query_id = $1 AND target = $2
      AND NOT EXISTS (SELECT FROM staged WHERE staged.key = written.key) RETURNING key
    ),
    added AS (
      INSERT INTO ${keys} SELECT $1, $2, key FROM
      (SELECT key FROM staged EXCEPT SELECT key FROM ${keys} WHERE query_id = $1 AND target = $2) AS new_keys
    )
    DELETE FROM ${target.name} AS stored USING gone, jsonb_to_record(gone.key) AS given(${definitions})
    WHERE ${sameKey(key)} AND NOT EXISTS (SELECT FROM ${staging.schema}.${staging.name} AS given WHERE ${sameKey(key)})`,
    [queryId, target.name],
  );
}
