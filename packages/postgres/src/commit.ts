/** Moves the rows of the accepted attempts from the staging table to the target, in one transaction. */

import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "volley";
import { isCredential } from "volley/internal";
import type { Table } from "./catalog.js";
import { Connection, quoteName } from "./connection.js";
import { invalid, type SaveToPostgresOptions } from "./options.js";
import type { SavePlan, StagedRows } from "./save-task.js";
import { advanceSequences } from "./sequences.js";
import { TAG_COLUMN } from "./staging-table.js";
import { deleteRows, lockForUpsert, rejectDuplicateKeys, upsertRows } from "./upsert.js";

/**
 * Runs first in the transaction that inserts the rows, so what it writes is committed together with them. If it returns
 * false, the transaction is rolled back and the save succeeds without writing.
 */
export type BeforeInsert = (connection: Connection, target: Table) => Promise<boolean>;

/** What a streaming sink adds to a save. */
export interface SinkHooks {
  /** Whether the rows are the changes of a table. */
  readonly isTable: boolean;
  readonly beforeInsert: BeforeInsert;
  /** Runs in the same transaction, while the staging table has the rows that were written. */
  readonly afterInsert: ((connection: Connection, plan: SavePlan) => Promise<void>) | undefined;
}

const STATUS_CHECKS_MAX = 20;
const STATUS_CHECK_INTERVAL_MS = 500;

/** Deleting from a table also deletes from its partitions and other descendants. */
const CASCADES_QUERY = `
  WITH RECURSIVE emptied (id) AS (
    SELECT $1::regclass::oid UNION SELECT inhrelid FROM pg_inherits JOIN emptied ON inhparent = id
  )
  SELECT conrelid::regclass::text AS name FROM pg_constraint
  WHERE contype = 'f' AND confdeltype IN ('c', 'n', 'd')
    AND confrelid IN (SELECT id FROM emptied) AND conrelid NOT IN (SELECT id FROM emptied)`;

/** An overwrite deletes all rows, which must not silently change another table. */
export async function rejectCascades(connection: Connection, target: Table): Promise<void> {
  const [other] = await connection.query<{ name: string }[]>(CASCADES_QUERY, [target.name]);
  if (other !== undefined)
    throw invalid(`cannot overwrite ${target.name}: a foreign key would delete or change rows of ${other.name} too`);
}

/** Runs `write` in the transaction of a save. */
export async function commitRows(
  plan: SavePlan,
  write: (connection: Connection) => Promise<void>,
  { url, mode, signal }: SaveToPostgresOptions,
  beforeInsert: BeforeInsert | undefined,
): Promise<void> {
  await using connection = await Connection.open(url, plan.purpose);
  connection.hidesRows = plan.target.columns.some(({ name }) => isCredential(name) || /token$/i.test(name));
  await connection.begin("BEGIN ISOLATION LEVEL READ COMMITTED");
  if ((await beforeInsert?.(connection, plan.target)) === false) return void (await connection.query("ROLLBACK"));
  // Unlike TRUNCATE, DELETE leaves the rows to running readers. The lock blocks only other writers.
  if (mode === "overwrite")
    await connection.query(
      `LOCK TABLE ${plan.target.name} IN SHARE ROW EXCLUSIVE MODE; DELETE FROM ${plan.target.name}`,
    );
  await write(connection);
  const [{ id }] = await connection.query<[{ id: string }]>("SELECT txid_current()::text AS id");
  if (signal?.aborted) throw new VolleyError("CANCELLED", "the save was cancelled");
  try {
    await connection.query("COMMIT");
  } catch (error) {
    if (!VolleyError.is(error, "POSTGRES_UNAVAILABLE") || !(await hasCommitted(url, plan.purpose, id))) throw error;
  }
}

/** Applies staged rows to the target. */
export async function moveRows(connection: Connection, plan: SavePlan, staged: readonly StagedRows[]): Promise<void> {
  if (plan.key.length > 0) {
    await rejectDuplicateKeys(
      connection,
      plan,
      staged.filter(({ isDeletion }) => !isDeletion),
    );
    await lockForUpsert(connection, plan, staged);
  }
  // Deletions come first, because they may free a unique value that another row needs.
  const deletions = staged.filter(({ isDeletion }) => isDeletion);
  if (deletions.length > 0) await deleteRows(connection, plan, await stagedTags(connection, plan, deletions));
  const byOmitted = new Map<string, StagedRows[]>();
  for (const rows of staged.filter(({ isDeletion }) => !isDeletion)) {
    const key = rows.omitted.join("\0");
    if (byOmitted.get(key)?.push(rows) === undefined) byOmitted.set(key, [rows]);
  }
  // Explicit ids come first, so that the sequences are past them when the other rows draw theirs.
  const drawn = ([rows]: StagedRows[]) =>
    plan.target.columns.filter(({ name, sequence }) => sequence !== null && rows!.omitted.includes(name)).length;
  for (const groups of [...byOmitted.values()].sort((a, b) => drawn(a) - drawn(b)))
    await insertRows(connection, plan, groups);
}

/** Returns the tags of the groups, after checking that the staging table still has their rows. */
async function stagedTags(connection: Connection, { purpose, staging }: SavePlan, groups: readonly StagedRows[]) {
  const tags = groups.map(({ tag }) => tag);
  // An unlogged table is emptied if the server crashes. INSERT's own count would also reflect triggers.
  const [{ count }] = await connection.query<[{ count: string }]>(
    `SELECT count(*)::text AS count FROM ${staging.schema}.${staging.name} WHERE ${TAG_COLUMN} = ANY($1)`,
    [tags],
  );
  if (Number(count) === groups.reduce((sum, group) => sum + group.count, 0)) return tags;
  throw new VolleyError("POSTGRES_UNAVAILABLE", `cannot ${purpose}: the staging table has lost rows`);
}

/** All groups omit the same columns. */
async function insertRows(connection: Connection, plan: SavePlan, groups: readonly StagedRows[]) {
  const { target, staging, key } = plan;
  const columns = target.columns.filter(({ name, isGenerated }) => !isGenerated && !groups[0]?.omitted.includes(name));
  const names = columns.map(({ name }) => quoteName(name)).join(", ");
  const rows = `FROM ${staging.schema}.${staging.name} WHERE ${TAG_COLUMN} = ANY($1)`;
  const tags = await stagedTags(connection, plan, groups);
  const into = names === "" ? target.name : `${target.name} (${names}) OVERRIDING SYSTEM VALUE`;
  if (key.length > 0) await upsertRows(connection, plan, columns, tags);
  else await connection.query(`INSERT INTO ${into} SELECT ${names} ${rows}`, [tags]);
  await advanceSequences(connection, columns, rows, tags);
}

/** Asks for the outcome of a transaction whose connection was lost during COMMIT. */
async function hasCommitted(url: string, purpose: string, transactionId: string): Promise<boolean> {
  for (let check = 0; check < STATUS_CHECKS_MAX; check++) {
    // The server may be restarting, so a failed check is repeated like one that finds the transaction in progress.
    const status = await transactionStatus(url, purpose, transactionId).catch(() => undefined);
    if (status === "committed" || status === "aborted") return status === "committed";
    await delay(STATUS_CHECK_INTERVAL_MS);
  }
  throw new VolleyError(
    "POSTGRES_UNAVAILABLE",
    `cannot ${purpose}: the connection was lost during the commit, and its outcome is unknown. ` +
      `Run SELECT txid_status(${transactionId}) before you save the rows again`,
  );
}

async function transactionStatus(url: string, purpose: string, id: string): Promise<string> {
  await using connection = await Connection.open(url, purpose);
  const [{ status }] = await connection.query<[{ status: string }]>("SELECT txid_status($1) AS status", [id]);
  return status;
}
