import { resolve } from "node:path";
import type { RDD, VolleyContext } from "volley";
import { isRemote, requireAnyFunction } from "volley/internal";
import type { BadStreamRecord } from "../sources/bad-records.js";

/** Describes the query that calls a sink. */
export interface SinkContext {
  /** Identifies the checkpoint. It is the same after a restart, so `queryId` and `batchId` identify a batch. */
  readonly queryId: string;
  /**
   * The batch's processing time, in epoch milliseconds. A repeated batch has the same time. A batch with a known id and
   * another time comes from a checkpoint that was restored from a backup, and may have other rows.
   */
  readonly batchTimeMs: number;
  /** Aborted when the query is stopped. */
  readonly signal: AbortSignal;
  /** Whether the rows are the changes of a table: `{ key, value }`, in which a null value deletes the key. */
  readonly isTable?: boolean | undefined;
  /** @internal Set if the rows are totals: "all" of them, or the "changed" ones, which replace those of earlier batches. */
  readonly totals?: "all" | "changed" | undefined;
  /** @internal Whether a later row of the batch has arrived later, which is not so after a join of streams or an aggregation. */
  readonly isOrdered?: boolean | undefined;
  /** @internal Whether the sink is the query's `badRecordSink`. */
  readonly isForBadRecords?: boolean | undefined;
  /** @internal A sink that skips repeated batches tells whether it already has this one, or a part of it. */
  readonly reportBatch?: ((hasBatch: boolean) => void) | undefined;
  /** @internal Passes records that the sink cannot write to `badRecordSink`. It is undefined without such a sink. */
  readonly reject?: ((records: RDD<BadStreamRecord>) => void) | undefined;
  /** @internal Like `reject`, for rows that have no bytes in Kafka. `volley/postgres` uses it too. */
  readonly rejectRows?: ((destination: string, rows: RDD<[text: string, error: string]>) => void) | undefined;
}

/**
 * Receives every batch of a query, including empty ones, one at a time. After a crash, the last batch may come again
 * with the same id and rows.
 *
 * @see Spark's Sink
 */
export interface Sink<T> {
  /** @internal Whether it stores a bigint, or the text of a decimal, in a column of the type that the RDD declares. */
  readonly storesExactValues?: boolean;
  /** @internal Set by a built-in sink in which a row does not replace the earlier one with its key. */
  readonly unkeyed?: UnkeyedSink | undefined;
  /**
   * Runs on the driver. The batch is committed when the returned promise resolves, and the query fails if it rejects.
   * `rdd` is cached until then, so several actions on it compute the batch only once.
   */
  addBatch(rdd: RDD<T>, batchId: number, context: SinkContext): unknown;
}

/** @internal */
export interface UnkeyedSink {
  readonly name: string;
  /** When a batch replaces all stored rows. Otherwise it is appended. */
  readonly overwrites?: "always" | "allTotals";
  /** Whether its readers expect every version of a total. */
  readonly isChangelog: boolean;
}

/** The rows of one batch, on the driver. */
export interface CollectedBatch<T> {
  /** Batches are numbered from 0, and the numbers continue after a restart. */
  readonly batchId: number;
  /** The batch's rows, in partition order. */
  readonly rows: T[];
}

/** The key of an optional method by which a sink rejects its options before the query starts. */
export const CHECK = Symbol("check");

/** The key of an optional method by which a sink learns of the query that writes to it. */
export const ATTACH = Symbol("attach");

/** The key of an optional property that identifies where a sink records the batches that it has written. */
export const DESTINATION = Symbol("destination");

/** The key of an optional property of a sink that writes a file of records for each partition. It gets small ones merged. */
export const WRITES_RECORD_FILES = Symbol("writesRecordFiles");

/** Returns the `DESTINATION` of a sink that writes to a directory. */
export function destinationOfPath(path: string | URL): string {
  const text = String(path);
  return isRemote(text) ? text.replace(/\/+$/, "") : resolve(text);
}

/** What the rows of a sink mean. */
export type SinkRole = Pick<SinkContext, "isTable" | "totals">;

export interface AttachedQuery {
  awaitTermination(): Promise<void>;
  stop(): Promise<void>;
}

export interface AttachableSink {
  readonly [DESTINATION]?: string;
  readonly [WRITES_RECORD_FILES]?: boolean;
  [CHECK]?(context: VolleyContext, role: SinkRole): void;
  [ATTACH]?(query: AttachedQuery): void;
}

/**
 * Creates a sink that calls a function on the driver for every batch. After a crash, the last batch may come again with
 * the same id and rows, so store the id together with the rows if they must be written exactly once.
 *
 * @throws USER_FUNCTION_FAILED from the query, if `f` throws
 * @example foreachBatch(async (rdd, batchId) => console.log(batchId, await rdd.count()))
 * @see Spark's DataStreamWriter.foreachBatch
 */
export function foreachBatch<T>(f: (rdd: RDD<T>, batchId: number) => unknown): Sink<T> {
  requireAnyFunction(f, "foreachBatch");
  return { addBatch: (rdd, batchId) => f(rdd, batchId) };
}
