import type { OffsetRange } from "./read-range.js";

/** For each topic, the next offset of each partition. */
export type TopicOffsets = Readonly<Record<string, readonly number[]>>;

/** Returns the ranges that are not empty. A partition that `start` does not have is new, and is read from offset 0. */
export function rangesBetween(start: TopicOffsets, end: TopicOffsets): OffsetRange[] {
  return Object.entries(end)
    .flatMap(([topic, offsets]) =>
      offsets.map((offset, partition) => ({ topic, partition, start: start[topic]?.[partition] ?? 0, end: offset })),
    )
    .filter((range) => range.end > range.start);
}

/** Returns the end of a batch with at most `maxOffsets` offsets, shared among the partitions by their backlog. */
export function limitOffsets(start: TopicOffsets, latest: TopicOffsets, maxOffsets: number): TopicOffsets {
  const ranges = rangesBetween(start, latest);
  if (ranges.length === 0) return start;
  const end: Record<string, number[]> = Object.fromEntries(
    Object.entries({ ...start, ...latest }).map(([topic, offsets]) => [
      topic,
      offsets.map((_, partition) => start[topic]?.[partition] ?? 0),
    ]),
  );
  let backlog = ranges.reduce((sum, range) => sum + range.end - range.start, 0);
  let budget = Math.min(maxOffsets, backlog);
  // Rounding up, smallest backlog first, keeps a busy partition from starving the others.
  for (const range of ranges.sort((a, b) => a.end - a.start - (b.end - b.start))) {
    const size = range.end - range.start;
    const share = Math.min(size, budget, Math.ceil((budget * size) / backlog));
    end[range.topic]![range.partition] = range.start + share;
    budget -= share;
    backlog -= size;
  }
  return end;
}
