/** `t.blocks` in generated code: reads and writes blocks, including cached partitions. */

import { countRows, readBatches } from "../../columnar/block-reader.js";
import { BlockWriter } from "../../columnar/block-writer.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { assert } from "../../lib/assert.js";
import { type CachedInput, getOrCompute, getOrComputeAsync } from "../partitions/cached-partitions.js";
import type { TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import type { TaskInput } from "../task/task-spec.js";
import type { OpenPipeline, TaskInputs } from "./inputs.js";

export class TaskBlocks {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #inputs: TaskInputs;
  readonly #openPipeline: OpenPipeline;
  /** The cached partitions that this task has computed. Their source has already counted the rows that were read. */
  readonly #computed = new Set<TaskInput>();

  constructor(io: TaskIo, classes: ClassRegistry, inputs: TaskInputs, openPipeline: OpenPipeline) {
    this.#io = io;
    this.#classes = classes;
    this.#inputs = inputs;
    this.#openPipeline = openPipeline;
  }

  /** Reads the batches of a block that must exist. */
  blockBatches(input: TaskInput): Iterable<BatchView> {
    assert(input.kind === "block", "a block input");
    const bytes = this.#io.readBlock(input.block);
    this.#io.metrics.bytesRead += bytes.byteLength;
    return this.#counted(bytes);
  }

  /** Reads consecutive blocks of a source, one at a time. */
  *sourceBatches(input: TaskInput): Iterable<BatchView> {
    assert(input.kind === "block" && input.block.kind === "source", "a source input");
    const { block, count = 1 } = input;
    const partitions = Array.from({ length: count }, (_, index) => block.partition + index);
    for (const partition of currentScan().parts(partitions))
      yield* this.blockBatches({ kind: "block", block: { ...block, partition } });
  }

  /** Reads a block that describes a task's input. It does not count as input itself. */
  splitBatches(input: TaskInput): Iterable<BatchView> {
    assert(input.kind === "block", "a block input");
    return readBatches(this.#io.readBlock(input.block), this.#classes);
  }

  /** Returns a block input as stored, without decoding it. */
  wholeBlock(input: TaskInput): Uint8Array {
    assert(input.kind === "block", "a block input");
    const block = this.#io.readBlock(input.block);
    this.#io.metrics.bytesRead += block.byteLength;
    this.#io.metrics.rowsRead += countRows(block);
    return block;
  }

  blockCount(input: TaskInput): number {
    return countRows(this.wholeBlock(input));
  }

  *#counted(block: Uint8Array, zeroCopy = false, isInput = true): Iterable<BatchView> {
    const scan = currentScan();
    const total = countRows(block);
    let rows = 0;
    for (const batch of readBatches(block, this.#classes, zeroCopy)) {
      this.#io.checkCancelled();
      if (isInput) this.#io.metrics.rowsRead += batch.rowCount;
      rows += batch.rowCount;
      scan.reach(rows / total);
      yield batch;
    }
  }

  /** Reads the batches of a persisted partition, computing and caching it on a miss. */
  cachedBatches(input: TaskInput, zeroCopy = false): Iterable<BatchView> {
    const block = this.#cachedBlock(input);
    return this.#counted(block, zeroCopy, !this.#computed.has(input));
  }

  cachedCount(input: TaskInput): number {
    return countRows(this.cachedBlock(input));
  }

  /** Returns the block of a persisted partition without decoding it. */
  cachedBlock(input: TaskInput): Uint8Array {
    const block = this.#cachedBlock(input);
    if (!this.#computed.has(input)) this.#io.metrics.rowsRead += countRows(block);
    return block;
  }

  /** Like `cachedBatches`, for a partition that is computed by an asynchronous pipeline. */
  async *cachedBatchesAsync(input: TaskInput, zeroCopy = false): AsyncIterable<BatchView> {
    assert(input.kind === "cached", "a cached input");
    const block = await getOrComputeAsync(this.#io, input, () => this.#compute(input));
    yield* this.#counted(block, zeroCopy, !this.#computed.has(input));
  }

  #cachedBlock(input: TaskInput): Uint8Array {
    assert(input.kind === "cached", "a cached input");
    return getOrCompute(this.#io, input, () => this.#compute(input) as Uint8Array);
  }

  /** Runs the pipeline that computes the block. */
  #compute(input: CachedInput): Uint8Array | PromiseLike<Uint8Array> {
    this.#computed.add(input);
    const compute = this.#inputs.entry(input.compute);
    assert(compute.kind === "pipeline", "a pipeline fills the cache");
    return this.#openPipeline(compute) as Uint8Array | PromiseLike<Uint8Array>;
  }

  /** A writer of rows whose block other threads can read. */
  writer(hasDictionaries = true): BlockWriter {
    return new BlockWriter(this.#classes, { allocate: (length) => this.#io.allocate(length), hasDictionaries });
  }

  /** Encodes a table as a task result with rows `[key, entry]`, without allocating the pairs. */
  tableBlock(keys: KeyIndex, entries: readonly unknown[]): Uint8Array {
    const writer = new BlockWriter(this.#classes, { allocate: (length) => this.#io.allocate(length) });
    for (let slot = 0; slot < entries.length; slot++) writer.pushPair(keys.keyAt(slot), entries[slot]);
    return writer.finish();
  }
}
