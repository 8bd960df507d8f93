/**
 * Returns the position of a reduce partition's segment in a map output's index, or -1 if it has no segment.
 * `partitions` lists the partitions that have a segment, or is undefined if all of them do.
 */
export function segmentOf(partitions: ArrayLike<number> | undefined, reducePartition: number): number {
  if (partitions === undefined) return reducePartition;
  let low = 0;
  let high = partitions.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (partitions[middle]! < reducePartition) low = middle + 1;
    else high = middle;
  }
  return partitions[low] === reducePartition ? low : -1;
}
