/** The snapshot that all partitions of a table read (see "Snapshot Synchronization Functions" in PostgreSQL's manual). */

import { VolleyError } from "volley";
import type { Connection } from "./connection.js";

export const BEGIN_READ = "BEGIN ISOLATION LEVEL REPEATABLE READ, READ ONLY";

export interface Snapshot {
  readonly id: string;
  /** The table's quoted name. */
  readonly table: string;
}

/**
 * TRUNCATE and some forms of ALTER TABLE replace a table's files, and older snapshots then see an empty table. In that
 * case, the file number that the snapshot sees in the catalog differs from the current one.
 */
const IS_REWRITTEN_QUERY = `
  SELECT FROM pg_class WHERE relfilenode <> 0 AND relfilenode IS DISTINCT FROM pg_relation_filenode(oid)
    AND (oid = $1::regclass OR oid IN (SELECT relid FROM pg_partition_tree($1::regclass)))
  UNION ALL SELECT WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = $1::regclass)`;

export function beginInSnapshot({ id }: Snapshot): string {
  return `${BEGIN_READ}; SET TRANSACTION SNAPSHOT '${id}'`;
}

/** Converts the error of `beginInSnapshot`, whose statement can be rejected only because the snapshot has ended. */
export function importError(error: unknown, { table }: Snapshot): unknown {
  const isRejected = VolleyError.is(error, "INVALID_DATA") || VolleyError.is(error, "POSTGRES_QUERY_FAILED");
  return isRejected ? snapshotLost(table, `the driver's connection that held it has ended (${error.message})`) : error;
}

/** Fails if the snapshot no longer shows the table's rows, and keeps the table from being rewritten after this check. */
export async function checkSnapshot(connection: Connection, { table }: Snapshot): Promise<void> {
  await connection.query(`SELECT FROM ${table} LIMIT 0`);
  if ((await connection.query(IS_REWRITTEN_QUERY, [table])).length > 0)
    throw snapshotLost(table, "the table has been truncated, rewritten or replaced");
}

function snapshotLost(table: string, reason: string): VolleyError {
  return new VolleyError("POSTGRES_SNAPSHOT_LOST", `the snapshot of ${table} is lost: ${reason}. Create the RDD again`);
}
