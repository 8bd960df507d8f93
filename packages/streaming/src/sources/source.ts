import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { BadRecordsOption, RDD, VolleyContext } from "volley";
import type { RddLike, StorageDirectory } from "volley/extend";
import type { CheckedRecords } from "volley/formats";
import type { Warn } from "volley/internal";
import type { ZodSchema } from "volley/schema";
import type { Offset } from "../core/log-records.js";
import { markRowPieces } from "./pieces.js";

/**
 * A source of your own. Offsets are JSON values that only the source interprets. Both methods run on the driver.
 *
 * @example
 * const numbers: CustomSource<number, number> = {
 *   latestOffset: (start = 0) => Math.min(start + 100, 1000),
 *   getBatch: (vc, start = 0, end) => vc.range(start, end),
 * };
 * @see Spark's MicroBatchStream
 */
export interface CustomSource<T, O = unknown> {
  /**
   * Returns the offset at which the next batch ends. Return `start`, or undefined, if there is nothing new. `start` is
   * undefined before the first batch. The method may be called several times with the same `start`. If it limits
   * the size of a batch, it must then return the same offset for a full batch.
   */
  latestOffset(start: O | undefined): O | undefined | PromiseLike<O | undefined>;
  /** Returns the rows between two offsets. After a crash it is called again, and must return the same rows. */
  getBatch(context: VolleyContext, start: O | undefined, end: O): RddLike<T> | PromiseLike<RddLike<T>>;
}

/** The resources that a running query gives to each of its sources. */
export interface ReaderContext {
  readonly context: VolleyContext;
  readonly numPartitions: number;
  /** A part of the checkpoint for this source alone. */
  readonly log: SourceLog;
  /** Aborted when the query is stopped. */
  readonly signal: AbortSignal;
  /** Tells an idle query that there may be new rows. */
  readonly wake: () => void;
  readonly warn: Warn;
}

export interface SourceLog {
  readonly directory: StorageDirectory;
  readonly prefix: string;
  /** Entry names must contain it, so that a fenced query cannot overwrite them. */
  readonly epoch: number;
}

/** The files of a batch that were changed after the sink may have received it. */
export interface ChangedInput {
  readonly paths: readonly string[];
  /** Logs whose rows the sink has: those of the files that it was offered earlier, or those of the last read. */
  keep(files: "offered" | "read"): Promise<void>;
}

/** One query's view of a source. Unless its files change, the same offsets result in the same rows in the same partitions. */
export interface SourceReader<T> {
  /** Makes later polls ignore rows that arrive after this call. */
  limitToAvailable(start: Offset): Promise<void>;
  /** Undoes `limitToAvailable`. It is not defined for a source that cannot tell where it ends. */
  removeLimit?(): void;
  /** Tells a table without `removeLimit` that new rows of a stream begin to wait until `hasMore` is false. */
  beginRound?(): void;
  /** Returns the end of the next batch, or `start`. All rows up to `start` are committed. */
  poll(start: Offset): Promise<Offset>;
  /** Returns the end of an unfinished batch under the source's current limits. Without this method, it stays `end`. */
  replan?(start: Offset, end: Offset): Promise<Offset>;
  /** Whether the size of a batch has kept the last poll, which returned `end`, from reaching all available rows. */
  hasMore?(end: Offset): Promise<boolean>;
  /** Called after each commit. It never rejects. */
  committed?(offset: Offset): Promise<void>;
  /** How many requests have failed so far, including those that the reader has repeated. */
  readonly failures?: number;
  /** Makes the result of the last poll durable, before the offset log refers to it. */
  logBatch?(): Promise<void>;
  read(start: Offset, end: Offset): Promise<RDD<T>>;
  /** Like `read`, for a query with a `badRecordSink`, if `read` does not return the bad records itself. */
  readWithBadRecords?(start: Offset, end: Offset): Promise<CheckedRecords>;
  /** Whether the input of the last read has been changed since, so that another read would return other rows. */
  hasChanged?(): Promise<boolean>;
  /** Whether a file of the last read has got another name since, under which another read would find it. */
  wasRotated?(): Promise<boolean>;
  /**
   * Called after a task has met an outage, which has lasted `outageMs` so far. Resolves when the source answers again, and
   * rejects when its time for retries is over.
   */
  awaitRecovery?(failure: Error, outageMs: number): Promise<void>;
  /** Called before the sinks get the last read. It logs the input that was read, if that differs from the planned one. */
  logRead?(end: Offset, wasOffered: boolean): Promise<ChangedInput | undefined>;
  /** With `hasOrderedPartitions`, the name of each partition of the RDD that `read` returns. */
  partitionsOf?(start: Offset, end: Offset): string[];
  /** With `hasOrderedPartitions`, how many offsets after `offset` the last poll found, for the partitions with any. */
  lagAfter?(offset: Offset): Record<string, number> | undefined;
  /** Like `lagAfter`, but includes the rows that have arrived since the last poll. It never rejects. */
  measureLag?(offset: Offset): Promise<Record<string, number> | undefined>;
  /** Defined only for sources that read ahead. It ends that, and later polls return only the rows that were read. */
  stopReading?(): void;
  /** Whether the reader holds uncommitted rows that its source cannot deliver again. */
  readonly holdsRows?: boolean;
  /** Defined only for sources that can end: whether the last poll found that no more rows will come. */
  readonly hasEnded?: boolean;
  close?(): Promise<void>;
}

/** @internal The columns of a source whose rows are not yet those of a table. */
export interface FrameColumns {
  /** In Spark's DDL. */
  readonly schema: string;
  /** Runs on the executors. */
  readonly toRow: (record: never) => object;
}

/** A source that this library provides. It can be passed to `readStream` any number of times. */
export abstract class BuiltInSource<T> {
  /** @internal The name that is stored in the checkpoint. */
  abstract readonly kind: string;
  /** @internal The directory or the topics. A checkpoint is only valid for a source that shares one of them. */
  readonly locations: readonly string[] = [];
  /** @internal Whether the source has lasting partitions, each of which needs a watermark of its own. */
  readonly hasOrderedPartitions: boolean = false;
  /** @internal Whether each query without a checkpoint reads the same stored rows again. */
  readonly startsOver: boolean = false;
  /** @internal Defined if the source returns its bad records among its rows. */
  readonly badRecords: BadRecordsOption | undefined = undefined;
  /** @internal The zod schemas that the rows have passed. */
  readonly schemas: readonly (ZodSchema | undefined)[] = [];
  /** Only carries the type of the rows. It has no value. */
  declare readonly rowType?: T;

  /** @internal Rejects invalid options before the query starts. */
  check(_context: VolleyContext): void {}

  /** @internal Returns the offset at which a new checkpoint starts. `isTable` tells whether the rows feed a table. */
  async initialOffset(_context: VolleyContext, _isTable: boolean): Promise<Offset> {
    return null;
  }

  /** @internal With `hasOrderedPartitions`, returns how many partitions there were at the start. */
  countPartitions(_initialOffset: Offset): number {
    return 1;
  }

  /** @internal Returns an RDD that declares the column types of the rows, if the source has any. It is never computed. */
  async typedRows(_context: VolleyContext): Promise<RDD<unknown> | undefined> {
    return undefined;
  }

  /** @internal Returns the columns that `toDF` has without a schema, if they are not those of `typedRows`. */
  frameColumns(): FrameColumns | undefined {
    return undefined;
  }

  /** @internal */
  abstract open(context: ReaderContext): SourceReader<T>;
}

/** Anything that `readStream` can read. */
export type Source<T, O = unknown> = BuiltInSource<T> | CustomSource<T, O>;

/** Returns the entry of `locations` for a directory. */
export function locationOf(given: string): string {
  const path = given.startsWith("file:") ? fileURLToPath(given) : given;
  return path.includes("://") ? path.replace(/\/+$/, "") : resolve(path);
}

/** Distributes rows that the driver holds, without creating empty partitions. */
export function distribute<T>({ context, numPartitions }: ReaderContext, rows: readonly T[]): RDD<T> {
  const slices = Math.max(1, Math.min(numPartitions, rows.length));
  return markRowPieces<T>(context.parallelize(rows as never[], slices), rows, slices);
}
