/** Smaller splits would cost more in scheduling than they gain from running in parallel. */
const SPLIT_BYTES_MIN = 4 << 20;

/**
 * Returns the `minPartitions` of a file source that was given none. Spark's default is at most 2, which leaves most
 * slots idle on a small input, so files of more than a few MiB get up to one partition per slot.
 */
export function defaultSplitCount(totalBytes: number, slots: number): number {
  return Math.min(slots, Math.max(2, Math.ceil(totalBytes / SPLIT_BYTES_MIN)));
}
