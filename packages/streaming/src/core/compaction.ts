import type { OperatorState } from "./log-records.js";

/** An object of this size costs no more to write than a smaller one. */
const SMALL_OBJECT_BYTES = 4096;

/**
 * Returns how many of the oldest segments the next batch keeps. It merges the others into its own segment, which is a
 * snapshot if it keeps none.
 *
 * A segment is merged once the newer ones are as large as it is. So a snapshot is taken when the log has grown to the size
 * of the state, and the number of segments is logarithmic in that size.
 */
export function keptSegments(state: Pick<OperatorState, "segments" | "numRows" | "snapshotRows">): number {
  const { segments, numRows, snapshotRows } = state;
  // Removals are small, so their size does not show how much of the snapshot is obsolete.
  if (2 * numRows < snapshotRows) return 0;
  let kept = segments.length;
  let newerBytes = 0;
  for (let index = segments.length - 1; index >= 0; index--) {
    const { bytes } = segments[index]!;
    if (bytes <= Math.max(newerBytes, SMALL_OBJECT_BYTES)) kept = index;
    newerBytes += bytes;
  }
  return kept;
}
