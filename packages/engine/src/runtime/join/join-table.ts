/**
 * The hash table of a hash join. The build side is held in memory and the probe side streams past it in batches. If the
 * build side outgrows the task's memory, both sides are spilled to buckets by key and joined one bucket at a time.
 */

import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { findSlots, keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { estimateSize } from "../../lib/size-estimate.js";
import { PairTable } from "../aggregate/pair-table.js";
import { MemoryWatch } from "../spill/memory-watch.js";
import { SpilledPairs } from "../spill/spilled-pairs.js";
import type { TaskIo } from "../task-io.js";

export class JoinTable {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #site: number;
  readonly #buildSide: PairTable;
  readonly #hasValues: boolean;
  #spilled: SpilledPairs | undefined;
  /** For tables without values: 1 for each key that `takeKey` has already matched. */
  #taken = new Uint8Array(0);
  #from = new Int32Array(0);
  #until = new Int32Array(0);

  /** `site` is the join operator's site index. Without `hasValues`, only the distinct keys are stored. */
  constructor(io: TaskIo, classes: ClassRegistry, site: number, hasValues: boolean) {
    this.#io = io;
    this.#classes = classes;
    this.#site = site;
    this.#hasValues = hasValues;
    this.#buildSide = new PairTable(io, site, hasValues);
  }

  /** Adds pairs from the build side. Throws UNSUPPORTED_KEY. */
  add(batch: BatchView): void {
    this.#buildSide.add(batch);
    if (this.#buildSide.mustSpill()) this.#spill();
  }

  /**
   * For each row of the current batch, the start of its matches in `values` (the key's group id if there are no
   * values).
   */
  get from(): Int32Array {
    return this.#from;
  }

  /** For each row of the current batch, the end of its matches. Equal to `from` if there is no match. */
  get until(): Int32Array {
    return this.#until;
  }

  /** The values of the build side. */
  get values(): ArrayLike<unknown> {
    return this.#buildSide.values.values;
  }

  /** For a table without values, returns true if the key of row `index` is present, but only once per key. */
  takeKey(index: number): boolean {
    const groupId = this.#from[index]!;
    if (groupId === this.#until[index] || this.#taken[groupId] === 1) return false;
    this.#taken[groupId] = 1;
    return true;
  }

  /**
   * Yields the batches of the probe side. While a batch is current, the table holds all build rows for its keys. The
   * table is empty afterwards. Throws UNSUPPORTED_KEY.
   */
  *probe(batches: Iterable<BatchView>): Generator<BatchView> {
    if (this.#spilled === undefined) {
      this.#close();
      for (const batch of batches) yield this.#lookUp(batch);
    } else {
      const buffer = new PairBuffer(this.#io, this.#classes, this.#site);
      for (const batch of batches) buffer.add(batch);
      yield* this.#buckets(buffer.finish());
    }
    this.#buildSide.clear();
  }

  /** Like `probe`, for asynchronous input. */
  async *probeAsync(batches: AsyncIterable<BatchView>): AsyncGenerator<BatchView> {
    if (this.#spilled === undefined) {
      this.#close();
      for await (const batch of batches) yield this.#lookUp(batch);
    } else {
      const buffer = new PairBuffer(this.#io, this.#classes, this.#site);
      for await (const batch of batches) buffer.add(batch);
      yield* this.#buckets(buffer.finish());
    }
    this.#buildSide.clear();
  }

  #lookUp(batch: BatchView): BatchView {
    const count = batch.rowCount;
    if (this.#from.length < count) [this.#from, this.#until] = [new Int32Array(count), new Int32Array(count)];
    const groupIds = findSlots(this.#buildSide.keys, batch);
    if (this.#hasValues) this.#buildSide.values.ranges(groupIds, count, this.#from, this.#until);
    else {
      for (let i = 0; i < count; i++) {
        const groupId = groupIds[i]!;
        this.#from[i] = groupId;
        this.#until[i] = groupId < 0 ? groupId : groupId + 1;
      }
    }
    return batch;
  }

  /** Finishes building the table, for the whole build side or for one bucket. */
  #close(): void {
    this.#buildSide.close();
    if (!this.#hasValues) this.#taken = new Uint8Array(this.#buildSide.keys.size);
  }

  *#buckets(streamed: SpilledPairs): Generator<BatchView> {
    this.#spill();
    const spilledBuildSide = this.#spilled as SpilledPairs;
    for (let bucket = 0; bucket < spilledBuildSide.bucketCount; bucket++) {
      this.#buildSide.clear();
      for (const batch of spilledBuildSide.read(bucket)) this.#buildSide.add(batch);
      this.#close();
      for (const batch of streamed.read(bucket)) yield this.#lookUp(batch);
    }
  }

  /** Spills individual pairs in input order, because the values of one key may not fit in a block. */
  #spill(): void {
    this.#buildSide.close();
    const { keys, values } = this.#buildSide;
    this.#spilled ??= new SpilledPairs(this.#io, this.#classes);
    if (this.#hasValues) {
      const [groupIds, flat] = [values.slots(), values.values];
      const keyAt = (row: number) => keys.keyAt(groupIds[row]!);
      this.#spilled.add({ count: groupIds.length, keyAt, valueAt: (row) => flat[row] });
    } else
      this.#spilled.add({
        count: keys.size,
        keyAt: (groupId) => keys.keyAt(groupId),
        valueAt: () => true,
        table: keys,
      });
    this.#buildSide.clear();
  }
}

/** Buffers as many pairs as the task's memory allows before spilling them. */
class PairBuffer {
  readonly #watch: MemoryWatch;
  readonly #spilled: SpilledPairs;
  #keys: unknown[] = [];
  #values: unknown[] = [];

  constructor(io: TaskIo, classes: ClassRegistry, site: number) {
    this.#watch = new MemoryWatch(io.memory, site);
    this.#spilled = new SpilledPairs(io, classes);
  }

  add(batch: BatchView): void {
    const [keys, values] = [keysOf(batch), valuesOf(batch)];
    for (let index = 0; index < keys.length; index++) {
      this.#keys.push(keys[index]);
      this.#values.push(values[index]);
    }
    const count = this.#keys.length;
    if (count < this.#watch.next) return;
    const sizeOf = (index: number) => estimateSize(this.#keys[index]) + estimateSize(this.#values[index]);
    if (this.#watch.mustSpill(count, count, sizeOf)) this.#write();
  }

  finish(): SpilledPairs {
    this.#write();
    return this.#spilled;
  }

  #write(): void {
    const [keys, values] = [this.#keys, this.#values];
    this.#spilled.add({ count: keys.length, keyAt: (index) => keys[index], valueAt: (index) => values[index] });
    this.#keys = [];
    this.#values = [];
    this.#watch.reset();
  }
}
