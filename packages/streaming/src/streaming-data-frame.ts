import type { BaseDataFrame, ColumnName, DataFrame, FrameKind, OneOrList, Row, RowWith } from "volley/sql";
import type { Duration } from "./core/duration.js";
import type { DataStream } from "./data-stream.js";
import type { StreamingQuery } from "./query/streaming-query.js";
import type { WatermarkOptions } from "./query/watermark-options.js";
import type { WriteStreamOptions } from "./query/write-options.js";
import type { Sink } from "./sinks/sink.js";

/**
 * Where a streaming DataFrame is written: to a sink, to a named Delta table as by `deltaSink`, or to a function that gets
 * each batch as a DataFrame. After a crash, that function may get the last batch again, with the same id.
 *
 * @experimental
 */
export type FrameDestination<T> =
  | { readonly sink: Sink<T>; readonly table?: never; readonly foreachBatch?: never }
  | { readonly table: string; readonly sink?: never; readonly foreachBatch?: never }
  | {
      readonly foreachBatch: (batch: DataFrame<T>, batchId: number) => unknown;
      readonly sink?: never;
      readonly table?: never;
    };

/**
 * The options of a streaming DataFrame's `writeStream`.
 *
 * @experimental
 */
export type WriteFrameOptions<T> = FrameDestination<T> & Omit<WriteStreamOptions<T>, "sink" | "lateRowSink">;

/** Makes the methods of `BaseDataFrame` return a `StreamingDataFrame`. */
export interface StreamKind extends FrameKind {
  /** The class, with its type arguments. */
  readonly frame: StreamingDataFrame<this["row"], this["qualifiers"]>;
}

/**
 * A DataFrame of rows that keep arriving, as returned by a stream's `toDF`. It has the methods that work row by row, inner,
 * left, semi and anti joins with a static DataFrame, deduplication, and one aggregation. Whatever would see only the rows of
 * one batch is `SQL_UNSUPPORTED` before the query starts. See docs/libraries/streaming.md.
 *
 * @example await trades.groupBy("symbol").count().writeStream({ table: "counts", outputMode: "complete" })
 * @see Spark's streaming Dataset
 * @experimental
 */
export interface StreamingDataFrame<T = Row, Q = unknown> extends BaseDataFrame<StreamKind, T, Q> {
  /**
   * Declares a timestamp column as the event time. The watermark closes the windows of that column, and later
   * deduplication drops late rows. A row whose time is null does not move the watermark.
   *
   * @param delay how far a row may lag behind the latest one without being dropped
   * @example trades.withWatermark("at", "10 minutes")
   */
  withWatermark(name: ColumnName<T & Q>, delay: Duration, options?: WatermarkOptions): StreamingDataFrame<T, Q>;

  /**
   * Keeps the first row that arrives for each combination of the named columns, or of all columns. It forgets a key once the
   * watermark reaches that row's time plus the delay. `dropDuplicates` forgets only keys that include the event time.
   */
  dropDuplicatesWithinWatermark(...names: OneOrList<ColumnName<T & Q>>[]): StreamingDataFrame<T, Q>;

  /** Returns `f(this)`. */
  transform<U, UQ>(f: (frame: StreamingDataFrame<T, Q>) => StreamingDataFrame<U, UQ>): StreamingDataFrame<U, UQ>;
  /** Applies a function that was written for DataFrames, so that it serves a backfill and a stream. */
  transform<U, UQ>(f: (frame: DataFrame<T, Q>) => DataFrame<U, UQ>): StreamingDataFrame<U, UQ>;

  /** Returns the rows as a typed stream without event time. They have the values of `collect` with the same option. */
  toStream<const O extends { readonly bigints?: boolean | undefined }>(options?: O): DataStream<RowWith<T, O>>;

  /**
   * Starts a query, or continues the one that `checkpointLocation` describes. Built-in sinks store all digits of integers,
   * decimals and timestamps. Other sinks get the values of `collect`.
   *
   * @throws SQL_ANALYSIS or SQL_UNSUPPORTED for an invalid DataFrame, and the errors of a stream's `writeStream`
   * @throws CHECKPOINT_MISMATCH if the checkpoint has other keys, windows or aggregates
   * @example await trades.writeStream({ table: "market.trades", checkpointLocation: "state" })
   */
  writeStream(options: WriteFrameOptions<T>): Promise<StreamingQuery>;
}
