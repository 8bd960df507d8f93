/** Splits a map output segment into its chunks, which are the units of reading, sending and checksumming. */

import { segmentOf } from "@volley/engine/runtime/shuffle/segment-of.js";
import type { BlockLocation, LocalOutput } from "../shared/slot-messages.js";

interface SegmentChunk {
  readonly location: BlockLocation;
  readonly crc32: number;
}

const NONE: readonly SegmentChunk[] = [];

/** Returns the chunks of a segment in order, or none if the segment is empty. */
export function segmentChunks(
  output: Omit<LocalOutput, "mapPartition">,
  reducePartition: number,
): readonly SegmentChunk[] {
  const { partitions, offsets, checksums, chunks } = output;
  const segment = segmentOf(partitions, reducePartition);
  if (segment < 0) return NONE;
  const from = offsets[segment]!;
  const until = offsets[segment + 1]!;
  if (from === until) return NONE;
  if (chunks === undefined) return [chunkOf(output, from, until, checksums[segment]!)];
  const parts: SegmentChunk[] = [];
  for (let at = chunkAt(chunks.offsets, from); chunks.offsets[at]! < until; at++) {
    const start = chunks.offsets[at]!;
    const end = chunks.offsets[at + 1]!;
    parts.push(chunkOf(output, start, end, chunks.checksums[at]!));
  }
  return parts;
}

function chunkOf({ location }: Pick<LocalOutput, "location">, start: number, end: number, crc32: number): SegmentChunk {
  if (location.at === "memory")
    return { location: { at: "memory", bytes: location.bytes.subarray(start, end) }, crc32 };
  return {
    location: { at: "disk", path: location.path, offset: location.offset + start, length: end - start, crc32 },
    crc32,
  };
}

/** The index of the chunk that begins at `start`. */
function chunkAt(offsets: Float64Array, start: number): number {
  let low = 0;
  let high = offsets.length - 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (offsets[middle]! < start) low = middle + 1;
    else high = middle;
  }
  return low;
}
