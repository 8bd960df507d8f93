/**
 * The values of a spilled join's frequent keys. They are stored by key instead of by hash bucket, so that the values of
 * a key that do not fit in memory can be read from disk for each row that matches it.
 */

import { readBatches } from "../../columnar/block-reader.js";
import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { KeyIndex } from "../../kernels/hash/key-index.js";
import { findSlots, groupIdsOf } from "../../kernels/hash/pair-columns.js";
import { hashKey } from "../../lib/keys/hash.js";
import { pairBlocks } from "../spill/pair-blocks.js";
import { bucketOf } from "../spill/spilled-pairs.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";

export interface LargeGroup {
  readonly key: unknown;
  /** Whether a row has been joined with its values on disk. */
  isMatched: boolean;
  readonly bucket: number;
  /** The indices of its chunks in the spill file. */
  readonly chunks: number[];
  /** The estimated memory of its values. */
  bytes: number;
}

export class LargeGroups {
  readonly groups: LargeGroup[] = [];
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #keys = new KeyIndex();
  #file: SpillFile | undefined;
  #chunkCount = 0;

  constructor(io: TaskIo, classes: ClassRegistry) {
    this.#io = io;
    this.#classes = classes;
  }

  /** Returns the index in `groups` of each pair's key, or -1. */
  indicesOf(pairs: BatchView): Int32Array {
    return findSlots(this.#keys, pairs).slice(0, pairs.rowCount);
  }

  /** Appends values to the group of `key`. */
  add(key: unknown, values: readonly unknown[], bytes: number): void {
    const index = groupIdsOf(this.#keys, new PairsBatch([key], [undefined]))[0]!;
    this.groups[index] ??= { key, isMatched: false, bucket: bucketOf(hashKey(key)), chunks: [], bytes: 0 };
    const group = this.groups[index];
    group.bytes += bytes;
    this.#file ??= this.#io.createSpill();
    const pairs = { count: values.length, keyAt: () => key, valueAt: (at: number) => values[at] };
    for (const block of pairBlocks(pairs, this.#classes)) {
      this.#io.checkCancelled();
      this.#file.write(block);
      group.chunks.push(this.#chunkCount++);
    }
  }

  /** Yields the group's batches of pairs, in the order in which they were added. */
  *read({ chunks }: LargeGroup): Generator<BatchView> {
    for (const bytes of (this.#file as SpillFile).read(chunks)) {
      this.#io.checkCancelled();
      yield* readBatches(bytes, this.#classes);
    }
  }

  remove(): void {
    this.#file?.remove();
  }
}
