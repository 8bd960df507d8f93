/**
 * A source cuts a small batch into pieces, so that all slots can work on it. This module says which pieces belong together, so
 * that they reach the sink in one partition, and therefore in order.
 */

import type { RDD } from "volley";
import { type FileRange, serialize } from "volley/extend";
import { splitsOfRdd } from "volley/internal";

/** Spark does not split a smaller file. */
const SMALL_BYTES = 4 << 20;
/** A large batch is measured only until it has proved large. */
const MEASURED_ROWS = 256;

/** For each partition, whether it continues the one before it. */
export type Continuations = readonly boolean[];

const rddToContinuations = new WeakMap<RDD<unknown>, Continuations>();

export function continuationsOf(rdd: RDD<unknown>): Continuations | undefined {
  return rddToContinuations.get(rdd);
}

/** Marks all partitions of `rdd` as one, if `rows` are few. */
export function markRowPieces<T>(rdd: RDD<T>, rows: readonly T[], numPartitions: number): RDD<T> {
  if (numPartitions === 1) return rdd;
  let bytes = 0;
  for (let start = 0; start < rows.length; start += MEASURED_ROWS) {
    bytes += serialize(rows.slice(start, start + MEASURED_ROWS)).byteLength;
    if (bytes >= SMALL_BYTES) return rdd;
  }
  rddToContinuations.set(rdd, new Array(numPartitions).fill(true));
  return rdd;
}

/** A partition of `textFile`, or one of the readers of records. */
type FilePartition =
  readonly { readonly start: number; readonly fileLength: number }[] | { readonly ranges: readonly FileRange[] };

/** Marks the pieces of each small file, or all partitions if the files together are small. */
export async function markFilePieces<T>(rdd: RDD<T>, totalBytes: number, signal: AbortSignal): Promise<RDD<T>> {
  const partitions = (await splitsOfRdd(rdd, { signal })) as readonly FilePartition[];
  const continuations = partitions.map((partition) => totalBytes < SMALL_BYTES || beginsInSmallFile(partition));
  rddToContinuations.set(rdd, continuations);
  return rdd;
}

function beginsInSmallFile(partition: FilePartition): boolean {
  const [first] =
    "ranges" in partition ? partition.ranges.map(({ start, file }) => ({ start, fileLength: file.size })) : partition;
  return first !== undefined && first.start > 0 && first.fileLength < SMALL_BYTES;
}
