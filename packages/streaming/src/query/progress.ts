/** The progress report of a batch. */

import type { BatchCommit, BatchPlan } from "../core/log-records.js";

/**
 * The report of one committed batch.
 *
 * @see Spark's StreamingQueryProgress
 */
export interface StreamingQueryProgress {
  /** Batches are numbered from 0, and the numbers continue after a restart. */
  readonly batchId: number;
  /** The rows that the batch read from all sources. */
  readonly numInputRows: number;
  /** The input rows per second since the previous batch was planned. It is 0 for the first batch of a run. */
  readonly inputRowsPerSecond: number;
  /** The input rows per second of `durationMs`. A query falls behind while this is less than the input rate. */
  readonly processedRowsPerSecond: number;
  /** The rows that were late. With sliding windows, a row counts once for each window that it missed. */
  readonly numRowsDroppedByWatermark: number;
  /** The rows whose event time was more than `maxAhead` in the future. They did not move the watermark. */
  readonly numFutureRows: number;
  /** The rows of a DataFrame whose event time was null. They are in no window, and did not move the watermark. */
  readonly numRowsWithoutEventTime: number;
  /** The records that a source could not read, which are not among the input rows, and the rows that a sink could not store. */
  readonly numBadRecords: number;
  /** The keys, windows, sessions and buffered rows in the state after the batch. */
  readonly numStateRows: number;
  /** The size of the state's snapshot and log, in the checkpoint as on the executors. */
  readonly stateBytes: number;
  /** The bytes of state that the batch wrote. */
  readonly stateBytesWritten: number;
  /** The batch's watermark in epoch milliseconds, or -Infinity if there is none yet. */
  readonly watermark: number;
  /** How far the watermark is behind the batch's processing time. Undefined without a watermark. */
  readonly watermarkDelayMs: number | undefined;
  /** The offsets of all Kafka partitions that were still unread when the batch was committed. */
  readonly lag: number | undefined;
  /** The same for each Kafka partition that has a lag, by `topic-partition`. */
  readonly lagByPartition: Readonly<Record<string, number>>;
  /** The time from the start of the batch's computation to its commit. */
  readonly durationMs: number;
}

export type RowCounts = Pick<
  StreamingQueryProgress,
  "numInputRows" | "numRowsDroppedByWatermark" | "numFutureRows" | "numRowsWithoutEventTime" | "numBadRecords"
>;

interface Measurements {
  readonly plan: BatchPlan;
  readonly commit: BatchCommit;
  readonly counts: RowCounts;
  /** For each source that knows its lag, the lag of its partitions. */
  readonly lags: readonly Readonly<Record<string, number>>[];
  readonly previousClockMs: number | undefined;
  readonly durationMs: number;
}

export function progressOf(measurements: Measurements): StreamingQueryProgress {
  const { plan, commit, counts, lags, previousClockMs = plan.clockMs, durationMs } = measurements;
  const states = commit.states.filter((state) => state !== undefined);
  const sum = (values: readonly number[]) => values.reduce((a, b) => a + b, 0);
  const perSecond = (milliseconds: number) => (milliseconds > 0 ? (1000 * counts.numInputRows) / milliseconds : 0);
  return {
    batchId: commit.batchId,
    ...counts,
    inputRowsPerSecond: perSecond(plan.clockMs - previousClockMs),
    processedRowsPerSecond: perSecond(durationMs),
    numStateRows: sum(states.map((state) => state.numRows)),
    stateBytes: sum(states.flatMap((state) => state.segments.map((segment) => segment.bytes))),
    stateBytesWritten: sum(states.map((state) => state.segments.at(-1)!.bytes)),
    watermark: commit.watermark ?? Number.NEGATIVE_INFINITY,
    watermarkDelayMs: commit.watermark === null ? undefined : plan.clockMs - commit.watermark,
    lag: lags.length === 0 ? undefined : sum(lags.flatMap(Object.values)),
    lagByPartition: Object.assign({}, ...lags),
    durationMs,
  };
}
