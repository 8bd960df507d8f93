/**
 * Saves a streaming batch that has a bad row. Only the server knows which rows break a constraint, and only in the
 * transaction that writes them. So the driver writes the rows in parts, under savepoints, and halves each part that fails.
 */

import { type RDD, VolleyError } from "volley";
import { formatRow } from "volley/internal";
import type { ZodSchema } from "volley/schema";
import type { Table } from "./catalog.js";
import { commitRows, moveRows, type SinkHooks } from "./commit.js";
import type { Connection } from "./connection.js";
import { type SaveToPostgresOptions, upsertKey } from "./options.js";
import { createOwnTable, hasOwnTable } from "./own-tables.js";
import { closeSave, openSave } from "./save.js";
import { CopyEncoder, copyLines } from "./save-task.js";

export type BadRow = [text: string, error: string];

interface BatchHooks extends SinkHooks {
  /** Is called for each row that fails. It may throw, to end the save. */
  readonly onFailure: (row: BadRow) => void;
  /** Runs last in the transaction. */
  readonly beforeCommit: (connection: Connection, target: Table, bad: BadRow[]) => Promise<void>;
}

/** Large enough to spread the cost of a part's statements, and small enough to be halved in few steps. */
const PART_ROWS = 2048;
/** The bad rows of each query's last batch that had any. */
const BAD_ROWS_TABLE = "volley_streaming_bad_rows";

export async function saveGoodRows(
  rdd: RDD<unknown>,
  options: SaveToPostgresOptions,
  hooks: BatchHooks,
): Promise<void> {
  const save = await openSave(options, upsertKey("postgresSink", options));
  const { plan } = save;
  const failed: [row: unknown, bad: BadRow][] = [];

  async function writeAll(connection: Connection, rows: readonly unknown[]): Promise<void> {
    const encoder = new CopyEncoder(plan, options.schema as ZodSchema | undefined, hooks.isTable);
    const lines = rows.map((row) => encoder.encode(row)).join("");
    await connection.query("SAVEPOINT part");
    try {
      await copyLines(connection, plan, lines);
      await moveRows(connection, plan, [...encoder.groups.values()]);
    } catch (error) {
      if (VolleyError.is(error, "INVALID_DATA")) await connection.query("ROLLBACK TO part; RELEASE part");
      throw error;
    }
    await connection.query("RELEASE part");
  }

  async function writePart(connection: Connection, rows: readonly unknown[]): Promise<void> {
    options.signal?.throwIfAborted();
    try {
      if (rows.length > 0) await writeAll(connection, rows);
    } catch (error) {
      if (!VolleyError.is(error, "INVALID_DATA")) throw error;
      if (rows.length > 1) {
        await writePart(connection, rows.slice(0, rows.length >> 1));
        return writePart(connection, rows.slice(rows.length >> 1));
      }
      const bad: BadRow = [formatRow(rows[0]), error.message];
      hooks.onFailure(bad);
      failed.push([rows[0], bad]);
    }
  }

  async function write(connection: Connection): Promise<void> {
    // A deferred constraint would fail the commit, and not the part that breaks it.
    await connection.query("SET CONSTRAINTS ALL IMMEDIATE");
    const part: unknown[] = [];
    for await (const row of rdd.toLocalIterator({ signal: options.signal })) {
      if (part.push(row) === PART_ROWS) await writePart(connection, part.splice(0));
    }
    await writePart(connection, part);
    // The changes of a table have no order, and one may free the unique value that another needs.
    for (let before = Number.POSITIVE_INFINITY; hooks.isTable && failed.length < before;) {
      before = failed.length;
      await writePart(
        connection,
        failed.splice(0).map(([row]) => row),
      );
    }
    await hooks.afterInsert?.(connection, plan);
    await hooks.beforeCommit(
      connection,
      plan.target,
      failed.map(([, bad]) => bad),
    );
  }

  try {
    await commitRows(plan, write, options, hooks.beforeInsert);
  } finally {
    await closeSave(save, options.url);
  }
}

/** Identifies a batch, also after a restore of its checkpoint. */
export interface BatchKey {
  readonly queryId: string;
  readonly batch: string;
}

/** Stores the bad rows with the batch. After a crash, the constraints could judge the same rows differently. */
export async function recordBadRows(
  connection: Connection,
  target: Table,
  key: BatchKey,
  rows: BadRow[],
): Promise<void> {
  const table = `${target.schema}.${BAD_ROWS_TABLE}`;
  if (!(await hasOwnTable(connection, table))) {
    await createOwnTable(
      connection,
      table,
      `CREATE TABLE IF NOT EXISTS ${table} (query_id text, target text, batch text, bad_rows bytea, PRIMARY KEY (query_id, target))`,
    );
  }
  await connection.query(
    `INSERT INTO ${table} VALUES ($1, $2, $3, $4) ON CONFLICT (query_id, target) DO UPDATE SET batch = $3, bad_rows = $4`,
    [key.queryId, target.name, key.batch, Buffer.from(JSON.stringify(rows))],
  );
}

export async function recordedBadRows(connection: Connection, target: Table, key: BatchKey): Promise<BadRow[]> {
  const table = `${target.schema}.${BAD_ROWS_TABLE}`;
  if (!(await hasOwnTable(connection, table))) return [];
  const found = await connection.query<{ bytes: Buffer }[]>(
    `SELECT bad_rows AS bytes FROM ${table} WHERE query_id = $1 AND target = $2 AND batch = $3`,
    [key.queryId, target.name, key.batch],
  );
  return found.flatMap(({ bytes }) => JSON.parse(String(bytes)) as BadRow[]);
}
