/** Below this size, a split for each of many slots would cost more in scheduling than it gains from running in parallel. */
const SPLIT_BYTES_MIN = 4 << 20;
/** Progress and streamed results advance a partition at a time. More would give a small input many tiny output files. */
const PROGRESS_SPLITS = 8;
/** A few hundred rows. */
const PROGRESS_SPLIT_BYTES_MIN = 16 << 10;

/** The size of the cluster that a source is split for. */
export interface Parallelism {
  readonly slots: number;
  readonly executors: number;
}

/**
 * Returns the `minPartitions` of a file source that was given none. Spark's default is at most 2, which leaves most
 * slots idle on a small input and shows no progress. Only the tiniest inputs get that here. Each executor gets a partition,
 * because idle slots take rows only from their own executor.
 */
export function defaultSplitCount(totalBytes: number, { slots, executors }: Parallelism): number {
  const forSlots = Math.min(slots, Math.max(2, executors, Math.ceil(totalBytes / SPLIT_BYTES_MIN)));
  const forProgress = Math.min(PROGRESS_SPLITS, Math.floor(totalBytes / PROGRESS_SPLIT_BYTES_MIN));
  return Math.max(forSlots, forProgress);
}
