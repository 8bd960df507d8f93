/**
 * Operators for RDDs that have one row per partition. They are built on `mapBatches`, so the typed arrays of a cached
 * partition are read in place and must never be modified.
 */

import type { RDD } from "volley";
import { type Batch, declareFacts, mapBatches } from "volley/extend";

/** The library reads each partition to its end, and chooses the number of partitions itself. */
export const PARTITION_FACTS = { reads: "observes", yields: "newRows", partitionCount: "default" } as const;

export function rowsOf<T>(batches: Iterable<Batch<T>>): T[] {
  return Array.from(batches, (batch) => batch.rows()).flat() as T[];
}

/** `name` is the method that the user called, which errors and plans show. */
export function flatMapPartition<P, U>(
  name: string,
  partitions: RDD<P>,
  f: (partition: P, index: number) => Iterable<U>,
): RDD<U> {
  const rows = mapBatches(partitions as RDD<unknown>, (batches, index) => f(rowsOf(batches)[0] as P, index), { name });
  return declareFacts(rows, PARTITION_FACTS);
}

/** Like `flatMapPartition`, and also passes the blocks that were shuffled to the partition. */
export function zipWithBlocks<P, B, U>(
  name: string,
  partitions: RDD<P>,
  blocks: RDD<B>,
  f: (partition: P, blocks: B[], index: number) => Iterable<U>,
): RDD<U> {
  const rows = mapBatches(
    [partitions, blocks] as [RDD<unknown>, RDD<unknown>],
    (own, received, index) => f(rowsOf(own)[0] as P, rowsOf(received) as B[], index),
    { name },
  );
  return declareFacts(rows, PARTITION_FACTS);
}
