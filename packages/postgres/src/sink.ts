/** A sink for `volley/streaming`. It matches that library's `Sink` by its shape, so neither library loads the other. */

import { type RDD, VolleyError } from "volley";
import { postEvent } from "volley/extend";
import { hideCredentials, parseDuration, retryOutages, type Warn } from "volley/internal";
import type { Table } from "./catalog.js";
import type { BeforeInsert } from "./commit.js";
import type { Connection } from "./connection.js";
import { deleteGoneGroups } from "./gone-groups.js";
import { invalid, type SaveToPostgresOptions, upsertKey, validateOptions } from "./options.js";
import { createOwnTable, hasOwnTable } from "./own-tables.js";
import { saveRows } from "./save.js";
import { type BadRow, recordBadRows, recordedBadRows, saveGoodRows } from "./save-good-rows.js";

/** The options of `postgresSink`. With `key`, the mode is "upsert" by default, and otherwise "append". */
export interface PostgresSinkOptions extends Omit<SaveToPostgresOptions, "signal"> {
  /** How long to retry while the server is unavailable: milliseconds, or text. The default is "5 minutes". */
  readonly retryTimeout?: number | string | undefined;
  /** Without `key`, allows totals in the output modes "update" and "complete", so that the table has every version of each. */
  readonly changelog?: boolean | undefined;
}

/** The fields of `SinkContext` that the sink uses. */
interface CallingQuery {
  readonly queryId: string;
  /** A query always passes it. Without it, a repeated batch cannot be told from a restored one, which is an error. */
  readonly batchTimeMs?: number;
  readonly signal: AbortSignal;
  readonly isTable?: boolean | undefined;
  /** @internal See `SinkContext`. */
  readonly totals?: "all" | "changed" | undefined;
  /** @internal Tells the query whether the table already has the batch. */
  readonly reportBatch?: ((hasBatch: boolean) => void) | undefined;
  /** @internal It is defined if the query has a `badRecordSink`. */
  readonly rejectRows?: ((destination: string, rows: RDD<BadRow>) => void) | undefined;
}

/** A sink that `writeStream` of `volley/streaming` accepts. */
export interface PostgresSink<T> {
  /** The sink can also write a table of `volley/streaming`. */
  readonly acceptsTables?: true;
  /** @internal See `Sink` in `volley/streaming`. */
  readonly storesExactValues?: true;
  /** @internal See `Sink` in `volley/streaming`. */
  readonly unkeyed?:
    | { readonly name: string; readonly overwrites?: "always"; readonly isChangelog: boolean }
    | undefined;
  /** Writes one batch, unless the query has already committed it to the table. */
  addBatch(rdd: RDD<T>, batchId: number, query: CallingQuery): Promise<void>;
}

const SHOWN_ROW_LENGTH_MAX = 300;
const BATCHES_TABLE = "volley_streaming_batches";

/** For each run of a query, the last batch that it wrote to each table. */
const runToBatches = new WeakMap<AbortSignal, Map<string, number>>();

/**
 * Creates a streaming sink that writes each batch as `saveToPostgres` does, exactly once. The transaction that writes the
 * rows also records the batch's id and time in the table `volley_streaming_batches`, which it creates in the target's
 * schema, so a batch that is repeated after a crash is skipped. It retries an outage of the server for `retryTimeout`.
 *
 * For a table from `toTable`, it upserts the value of each changed key and deletes each removed key. The table's key is
 * the value of the `key` column, or an object or array with the values of several.
 * In the output mode "complete", an upsert also deletes the keys that this query wrote earlier and no longer has.
 *
 * @throws the errors of `saveToPostgres`, from the query. With a `badRecordSink`, the rows that do not fit go there instead
 * @throws OUTPUT_EXISTS from the query, if the table has batches that a restored checkpoint lacks
 * @example postgresSink({ url, table: "page_views", key: "page" })
 */
export function postgresSink<T extends object>(given: PostgresSinkOptions): PostgresSink<T> {
  validateOptions(
    "postgresSink",
    given,
    ["url", "table"],
    ["mode", "key", "schema", "jsonText", "retryTimeout", "changelog"],
  );
  const { changelog = false } = given;
  const timeoutMs = parseDuration(given.retryTimeout ?? "5 minutes", "postgresSink: retryTimeout");
  const mode = given.mode ?? (given.key === undefined ? "append" : "upsert");
  const options = { ...given, mode, key: given.key && upsertKey("postgresSink", { ...given, mode }) };
  upsertKey("postgresSink", options);
  /** The signal of each run of a query whose checkpoint has been compared with the table. */
  const checkedRuns = new WeakSet<AbortSignal>();
  return {
    acceptsTables: true,
    storesExactValues: true,
    unkeyed:
      mode === "upsert"
        ? undefined
        : { name: "postgresSink", isChangelog: changelog, ...(mode === "overwrite" && { overwrites: "always" }) },
    async addBatch(rdd, batchId, query) {
      if (query?.queryId === undefined)
        throw invalid("postgresSink needs all three arguments of addBatch. Pass it to writeStream, or pass them on");
      const { signal, isTable = false } = query;
      if (isTable && mode !== "upsert") throw invalid("postgresSink needs the option key to write a table");
      const warn: Warn = (code, message) => postEvent(rdd.context, { kind: "warning", code, message });
      if (query.batchTimeMs === undefined && !checkedRuns.has(signal))
        warn(
          "BATCH_ALREADY_WRITTEN",
          "postgresSink got no batchTimeMs, so after a restore of the checkpoint it would take new batches for written " +
            "ones, and skip them. Pass the whole third argument on: sink.addBatch(rdd, batchId, query)",
        );
      const hasAllGroups = mode === "upsert" && query.totals === "all";
      const afterInsert = hasAllGroups ? deleteGoneGroups.bind(undefined, query.queryId) : undefined;
      const written = runToBatches.get(query.signal) ?? new Map<string, number>();
      runToBatches.set(query.signal, written);
      const hasNothingToWrite = mode !== "overwrite" && !hasAllGroups && (await rdd.isEmpty());
      // After a restore, empty batches could pass the last written id unnoticed, and later ones would repeat rows.
      if (hasNothingToWrite && checkedRuns.has(query.signal)) return;
      /** An attempt whose connection was lost may have committed the batch. */
      let isRepeated = false;
      const key = { queryId: query.queryId, batch: `${batchId} ${query.batchTimeMs}` };
      let badRows: BadRow[] = [];
      const beforeInsert: BeforeInsert = async (connection, table) => {
        const isNew = await recordBatch(connection, table, query, batchId);
        query.reportBatch?.(!isNew);
        checkedRuns.add(query.signal);
        if (hasNothingToWrite) return false;
        // Several URLs and names can mean the same table.
        const [{ database }] = await connection.query<[{ database: string }]>(
          "SELECT concat(extract(epoch FROM pg_postmaster_start_time()), current_database()) AS database",
        );
        const target = `${database} ${table.name}`;
        // The second write looks like a repeated batch, and would be skipped.
        if (!isNew && !isRepeated && written.get(target) === batchId)
          throw invalid(`postgresSink: a query can write each batch to the table ${options.table} only once`);
        written.set(target, batchId);
        isRepeated = true;
        badRows = isNew ? [] : await recordedBadRows(connection, table, key);
        return isNew;
      };
      const requireSink = ([text, error]: BadRow) => {
        if (query.rejectRows !== undefined) return;
        const advice = "To set such rows aside, give writeStream a badRecordSink.";
        throw new VolleyError(
          "INVALID_DATA",
          `${error}\nThe row is ${hideCredentials(text).slice(0, SHOWN_ROW_LENGTH_MAX)}. ${advice}`,
        );
      };
      const save = async () => {
        try {
          await saveRows(rdd, { ...options, signal }, "postgresSink", { beforeInsert, afterInsert, isTable });
        } catch (error) {
          if (!VolleyError.is(error, "INVALID_DATA")) throw error;
          const beforeCommit = async (connection: Connection, table: Table, rows: BadRow[]) => {
            // Without a sink for bad rows, this save only looks for the row that the error should name.
            if (query.rejectRows === undefined) throw error;
            badRows = rows;
            if (rows.length > 0) await recordBadRows(connection, table, key, rows);
          };
          await saveGoodRows(
            rdd,
            { ...options, signal },
            { isTable, beforeInsert, afterInsert, onFailure: requireSink, beforeCommit },
          );
        }
      };
      await retryOutages(save, {
        timeoutMs,
        signal,
        isOutage: (error) => VolleyError.is(error, "POSTGRES_UNAVAILABLE"),
        onLongOutage: (error) => warn("RETRYING", `postgresSink is retrying, because it ${(error as Error).message}`),
      });
      for (const row of badRows) requireSink(row);
      if (badRows.length > 0) query.rejectRows?.(options.table, rdd.context.parallelize(badRows));
    },
  };
}

/** Returns false if the batch is recorded already. */
async function recordBatch(
  connection: Connection,
  target: Table,
  query: CallingQuery,
  batchId: number,
): Promise<boolean> {
  const { queryId, batchTimeMs = 0 } = query;
  const batches = `${target.schema}.${BATCHES_TABLE}`;
  const timeColumn = "SELECT 1 FROM pg_attribute WHERE attrelid = to_regclass($1) AND attname = 'batch_time_ms'";
  if (!(await hasOwnTable(connection, batches)) || (await connection.query(timeColumn, [batches])).length === 0) {
    // A table from an earlier version lacks the last column.
    await createOwnTable(
      connection,
      batches,
      `CREATE TABLE IF NOT EXISTS ${batches} (query_id text, target text, batch_id bigint NOT NULL, PRIMARY KEY (query_id, target));
      ALTER TABLE ${batches} ADD COLUMN IF NOT EXISTS batch_time_ms bigint`,
    );
  }
  // The row stays locked until the commit, so a fenced query that writes the same batch waits and then skips it.
  const recorded = await connection.query<unknown[]>(
    `INSERT INTO ${batches} AS last VALUES ($1, $2, $3, $4) ON CONFLICT (query_id, target)
     DO UPDATE SET batch_id = $3, batch_time_ms = $4 WHERE last.batch_id < excluded.batch_id RETURNING query_id`,
    [queryId, target.name, batchId, batchTimeMs],
  );
  if (recorded.length > 0) return true;
  const [{ last, time }] = await connection.query<[{ last: string; time: string | null }]>(
    `SELECT batch_id::text AS last, batch_time_ms::text AS time FROM ${batches} WHERE query_id = $1 AND target = $2`,
    [queryId, target.name],
  );
  if (Number(last) === batchId && Number(time ?? batchTimeMs) === batchTimeMs) return false;
  // A restored checkpoint divides the input into other batches, so skipping them would lose or repeat rows.
  throw new VolleyError(
    "OUTPUT_EXISTS",
    `${target.name} has batch ${last} of this query, which its checkpoint does not record, as after a restore from a ` +
      `backup. To write those rows again, delete the row with query_id '${queryId}' from ${batches}`,
  );
}
