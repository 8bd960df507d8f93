/**
 * Pairs spilled to disk in buckets by key hash. All pairs with the same key are in one bucket, in the order in which
 * they were spilled, and a bucket is small enough to be read back into memory.
 */

import { readBatches } from "../../columnar/block-reader.js";
import { BlockWriter } from "../../columnar/block-writer.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { haveColumns } from "../../kernels/hash/key-plan.js";
import { hashKey } from "../../lib/keys/hash.js";
import { pushKeyColumns } from "../shuffle/key-columns.js";
import { sortByPartition } from "../shuffle/sort-by-partition.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { type IndexedPairs, pairBlocks, SPILL_BLOCK_BYTES } from "./pair-blocks.js";

/** With b buckets and memory for m bytes, b * m bytes are aggregated in one pass. */
const BUCKET_BITS = 6;

export interface Pairs extends IndexedPairs {
  /** The table that holds these keys, if any. Pair i corresponds to slot i. */
  readonly table?: KeyIndex | undefined;
  /** Selects the pairs to write. By default, all are written. */
  readonly has?: (index: number) => boolean;
}

export class SpilledPairs {
  readonly bucketCount = 1 << BUCKET_BITS;
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  /**
   * The chunk indices of each bucket. Buckets share one file, or every table would need a file descriptor per bucket.
   */
  readonly #chunks: (number[] | undefined)[] = new Array(1 << BUCKET_BITS).fill(undefined);
  #file: SpillFile | undefined;
  #chunkCount = 0;
  /** Buckets that have chunks. */
  #bucketsLeft = 0;

  constructor(io: TaskIo, classes: ClassRegistry) {
    this.#io = io;
    this.#classes = classes;
  }

  /** Writes pairs bucket by bucket, so that only one bucket's share is encoded at a time. */
  add(pairs: Pairs): void {
    const buckets = new Uint32Array(pairs.count);
    const hashes = pairs.table?.hashes();
    for (let index = 0; index < buckets.length; index++)
      buckets[index] = bucketOf(hashes === undefined ? hashKey(pairs.keyAt(index)) : hashes[index]!);
    const { slots, ends } = sortByPartition(buckets, this.bucketCount);
    let from = 0;
    for (const [bucket, until] of ends.entries()) {
      const all = slots.subarray(from, until);
      const indices = pairs.has === undefined ? all : all.filter(pairs.has);
      if (indices.length > 0) this.#write(bucket, pairs, indices);
      from = until;
    }
    this.#io.checkCancelled();
  }

  #write(bucket: number, { table, keyAt, valueAt }: Pairs, indices: Uint32Array): void {
    if (table !== undefined && haveColumns(table)) {
      const valuesAt = (slots: Uint32Array) => Array.from(slots, valueAt);
      pushKeyColumns(table, indices, SPILL_BLOCK_BYTES, valuesAt, (column, values) => {
        const writer = new BlockWriter(this.#classes);
        writer.pushKeyed(column, values);
        this.#append(bucket, writer.finish());
      });
      return;
    }
    const own: IndexedPairs = {
      count: indices.length,
      keyAt: (at) => keyAt(indices[at]!),
      valueAt: (at) => valueAt(indices[at]!),
    };
    for (const block of pairBlocks(own, this.#classes)) this.#append(bucket, block);
  }

  #append(bucket: number, block: Uint8Array): void {
    this.#file ??= this.#io.createSpill();
    this.#file.write(block);
    const chunks = this.#chunks[bucket];
    if (chunks === undefined) {
      this.#chunks[bucket] = [this.#chunkCount++];
      this.#bucketsLeft++;
    } else chunks.push(this.#chunkCount++);
  }

  /** Yields a bucket's batches of pairs. A bucket can be read only once. */
  *read(bucket: number): Generator<BatchView> {
    const file = this.#file;
    const chunks = this.#chunks[bucket];
    if (file === undefined || chunks === undefined) return;
    for (const bytes of file.read(chunks)) yield* readBatches(bytes, this.#classes);
    this.#chunks[bucket] = undefined;
    if (--this.#bucketsLeft > 0) return;
    file.remove();
    this.#file = undefined;
    this.#chunkCount = 0;
  }
}

/** Uses different bits than the partitioner, because all keys here have the same `hash % numPartitions`. */
export function bucketOf(hash: number): number {
  return Math.imul(hash, 0x9e3779b1) >>> (32 - BUCKET_BITS);
}
