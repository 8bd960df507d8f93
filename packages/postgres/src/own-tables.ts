/** The tables `volley_streaming_*`, in which sinks keep their records. The comment of each has the number of its format. */

import { requireKnownFormat } from "volley/internal";
import type { Connection } from "./connection.js";

const FORMAT = 1;

/** Returns whether the table exists. Throws FILE_UNSUPPORTED if it has a later format. */
export async function hasOwnTable(connection: Connection, table: string): Promise<boolean> {
  const [found] = await connection.query<{ comment: string | null }[]>(
    "SELECT obj_description(id, 'pg_class') AS comment FROM to_regclass($1) AS id WHERE id IS NOT NULL",
    [table],
  );
  requireKnownFormat(`the table ${table}`, /^Volley format (\d+)/.exec(found?.comment ?? "")?.[1], FORMAT);
  return found !== undefined;
}

/** Call it in a transaction. `statements` must do nothing if the table is as it should be. */
export async function createOwnTable(connection: Connection, table: string, statements: string): Promise<void> {
  // Without the lock, one of two queries that create the table at once would fail.
  await connection.query("SELECT pg_advisory_xact_lock(hashtextextended($1, 0))::text", [table]);
  await connection.query(`${statements}; COMMENT ON TABLE ${table} IS 'Volley format ${FORMAT}'`);
}
