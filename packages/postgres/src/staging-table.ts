/**
 * The table that the task attempts of one save copy their rows to. It has the target's writable columns, without
 * constraints, and a tag that identifies each row's attempt and the columns that take their defaults.
 *
 * The table's comment is a lease, which the driver renews. A table whose lease has ended, and that no transaction uses, belongs
 * to a driver that has died, and the next save to the schema drops it. A session's lock would not do, because a pooler such as
 * PgBouncer gives each transaction another session.
 */

import { randomBytes } from "node:crypto";
import type { Table } from "./catalog.js";
import { Connection, quoteName } from "./connection.js";

export const TAG_COLUMN = "volley_staging_tag";

/** A lease outlasts several renewals that fail, and a driver that is busy for some minutes. */
const LEASE_SECONDS = 900;
const RENEWAL_INTERVAL_MS = 60_000;

/** The tables of 0.1.0 have shorter names, so that version leaves ours alone. They have no lease, but an advisory lock. */
const ABANDONED_QUERY = `
  SELECT relname FROM pg_class
  WHERE CASE WHEN relnamespace = $1::regnamespace AND relname ~ '^volley_staging_[0-9a-f]{16,20}$'
    AND relkind = 'r' AND pg_has_role(relowner, 'USAGE') AND NOT EXISTS (SELECT FROM pg_locks WHERE relation = pg_class.oid)
  THEN coalesce(
    substring(obj_description(oid, 'pg_class') FROM '^Leased until ([0-9]+)$')::numeric < extract(epoch FROM now()),
    relname ~ '_.{16}$' AND pg_try_advisory_xact_lock(hashtextextended(relname, 0))
  ) END`;

export interface StagingTable {
  readonly schema: string;
  /** The name without the schema. It needs no quotes. Tasks also use it as their `application_name`. */
  readonly name: string;
}

export function newStagingTable({ schema }: Table): StagingTable {
  return { schema, name: `volley_staging_${randomBytes(10).toString("hex")}` };
}

export async function createStagingTable(connection: Connection, staging: StagingTable, target: Table): Promise<void> {
  const { schema, name } = staging;
  for (const { relname } of await connection.query<{ relname: string }[]>(ABANDONED_QUERY, [schema]))
    await dropStagingTable(connection, { schema, name: relname });
  const columns = target.columns.filter(({ isGenerated }) => !isGenerated);
  const definitions = [`${TAG_COLUMN} text`, ...columns.map((column) => `${quoteName(column.name)} ${column.type}`)];
  const lease = await leaseStatement(connection, staging);
  await connection.query(`CREATE UNLOGGED TABLE ${schema}.${name} (${definitions.join(", ")}); ${lease}`);
}

/** All drivers go by the server's clock. */
async function leaseStatement(connection: Connection, { schema, name }: StagingTable): Promise<string> {
  const [{ now }] = await connection.query<[{ now: number }]>("SELECT floor(extract(epoch FROM now()))::float8 AS now");
  return `COMMENT ON TABLE ${schema}.${name} IS 'Leased until ${Number(now) + LEASE_SECONDS}'`;
}

/** Renews the lease until the returned function is called. */
export function keepLease(url: string, staging: StagingTable): () => void {
  async function renew(): Promise<void> {
    await using connection = await Connection.open(url, "renew the lease of a staging table");
    await connection.query(await leaseStatement(connection, staging));
  }
  // The next renewal tries again. If the table has been dropped in the meantime, the save reports that.
  const timer = setInterval(() => renew().catch(() => {}), RENEWAL_INTERVAL_MS).unref();
  return () => clearInterval(timer);
}

export async function dropStagingTable(connection: Connection, { schema, name }: StagingTable): Promise<void> {
  // Attempts that were not accepted may still be copying, and DROP would wait for them.
  await connection.query(
    "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = $1 AND usename = session_user",
    [name],
  );
  await connection.query(`DROP TABLE IF EXISTS ${schema}.${name}`);
}
