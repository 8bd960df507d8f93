/** What a task counts. */

/** A rejection is a computed partition for which the cache had no room. */
export type CacheOutcome = "cacheHits" | "cacheMisses" | "cacheRejections";

export interface TaskMetrics {
  rowsRead: number;
  bytesRead: number;
  shuffleBytesRead: number;
  shuffleRowsRead: number;
  shuffleBytesWritten: number;
  shuffleRowsWritten: number;
  spilledBytes: number;
  cacheHits: number;
  cacheMisses: number;
  resultBytes: number;
  /** The estimated time for copying the values that joins and similar operators repeat. */
  copyMs?: number;
  /** The rows that other slots have computed for the task, and their time. */
  stolenRows?: number;
  stolenMs?: number;
  /** The rows that the task has processed, apart from those whose asynchronous calls failed or had a stored result. */
  rowsDone?: number;
  rowsFailed?: number;
  rowsReused?: number;
  /** Counts by RDD id, such as `cacheHits.7`. */
  [byRdd: `${CacheOutcome}.${number}`]: number;
}
