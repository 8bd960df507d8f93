/**
 * The hash table of a hash join. The build side is held in memory and the probe side streams past it in batches. If the
 * build side outgrows the task's memory, both sides are spilled to buckets by key and joined one bucket at a time.
 * The values of a frequent key that do not fit then stay on disk. Either way, a row's matches come in input order.
 */

import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { findSlots, keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { bytesOfPairs, PairTable } from "../aggregate/pair-table.js";
import { MemoryWatch } from "../spill/memory-watch.js";
import { SpilledPairs } from "../spill/spilled-pairs.js";
import type { TaskIo } from "../task/task-io.js";
import { type LargeGroup, LargeGroups } from "./large-groups.js";
import { sampleKeyTypes } from "./sample-key-types.js";

/** A key is stored on its own once its values take this much memory in one spill. */
const LARGE_GROUP_BYTES = 1 << 20;
const UNMATCHED_BATCH_KEYS = 256;
const PROBE_SIDE = 0;
const BUILD_SIDE = 1;

export class JoinTable {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #site: number;
  readonly #buildSide: PairTable;
  readonly #hasValues: boolean;
  readonly #isOuter: boolean;
  #spilled: SpilledPairs | undefined;
  #large: LargeGroups | undefined;
  /** The matches of the current row, while they are being read from disk. */
  #valuesFromDisk: ArrayLike<unknown> | undefined;
  /** 1 for each key that has been matched: by `takeKey`, or by any row if the table is outer. */
  #taken = new Uint8Array(0);
  #from = new Int32Array(0);
  #until = new Int32Array(0);

  /**
   * `site` is the join operator's site index. Without `hasValues`, only the distinct keys are stored. If the table
   * `isOuter`, `probe` also yields the pair `[key, undefined]` for each of its keys that the probe side lacks.
   */
  constructor(io: TaskIo, classes: ClassRegistry, site: number, hasValues: boolean, isOuter = false) {
    this.#isOuter = isOuter;
    this.#io = io;
    this.#classes = classes;
    this.#site = site;
    this.#hasValues = hasValues;
    this.#buildSide = new PairTable(io, site, hasValues);
  }

  /** Whether the row at this index of the current batch is joined with at most one value. */
  joinsOnce(index: number): boolean {
    return this.#large === undefined && (this.#until[index] as number) - (this.#from[index] as number) <= 1;
  }

  /** Adds pairs from the build side. Throws UNSUPPORTED_KEY. */
  add(batch: BatchView): void {
    this.#buildSide.add(batch);
    sampleKeyTypes(this.#io, this.#site, BUILD_SIDE, batch);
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
    return this.#valuesFromDisk ?? this.#buildSide.values.values;
  }

  /** For a table without values, returns true if the key of row `index` is present, but only once per key. */
  takeKey(index: number): boolean {
    const groupId = this.#from[index]!;
    if (groupId === this.#until[index] || this.#taken[groupId] === 1) return false;
    this.#taken[groupId] = 1;
    return true;
  }

  /**
   * Yields the batches of the probe side. While a batch is current, the table holds build rows for its keys. A row
   * whose matches do not fit in memory is yielded once for each part of them. The table is empty afterwards. Throws
   * UNSUPPORTED_KEY.
   */
  *probe(batches: Iterable<BatchView>): Generator<BatchView> {
    if (this.#spilled === undefined) {
      this.#close();
      for (const batch of batches) yield this.#lookUp(this.#sampled(batch));
      for (const batch of this.#unmatchedKeys()) yield this.#lookUp(batch);
    } else {
      const buffer = new PairBuffer(this.#io, this.#classes, this.#site);
      for (const batch of batches) buffer.add(this.#sampled(batch));
      yield* this.#buckets(buffer.finish());
    }
    this.#buildSide.clear();
  }

  /** Like `probe`, for asynchronous input. */
  async *probeAsync(batches: AsyncIterable<BatchView>): AsyncGenerator<BatchView> {
    if (this.#spilled === undefined) {
      this.#close();
      for await (const batch of batches) yield this.#lookUp(this.#sampled(batch));
      for (const batch of this.#unmatchedKeys()) yield this.#lookUp(batch);
    } else {
      const buffer = new PairBuffer(this.#io, this.#classes, this.#site);
      for await (const batch of batches) buffer.add(this.#sampled(batch));
      yield* this.#buckets(buffer.finish());
    }
    this.#buildSide.clear();
  }

  #sampled(batch: BatchView): BatchView {
    sampleKeyTypes(this.#io, this.#site, PROBE_SIDE, batch);
    return batch;
  }

  #lookUp(batch: BatchView): BatchView {
    const count = batch.rowCount;
    if (this.#from.length < count) [this.#from, this.#until] = [new Int32Array(count), new Int32Array(count)];
    const groupIds = findSlots(this.#buildSide.keys, batch);
    if (this.#isOuter) {
      for (let i = 0; i < count; i++) {
        if (groupIds[i]! >= 0) this.#taken[groupIds[i]!] = 1;
      }
    }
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

  /** Yields `[key, undefined]` for the keys in memory that no row has matched, if the table is outer. */
  *#unmatchedKeys(): Generator<BatchView> {
    const { keys } = this.#buildSide;
    for (let groupId = 0; this.#isOuter && groupId < keys.size;) {
      const unmatched: unknown[] = [];
      for (; groupId < keys.size && unmatched.length < UNMATCHED_BATCH_KEYS; groupId++) {
        if (this.#taken[groupId] === 0) unmatched.push(keys.keyAt(groupId));
      }
      if (unmatched.length > 0) yield withoutValues(unmatched);
    }
  }

  /** Finishes building the table, for the whole build side or for one bucket. */
  #close(): void {
    this.#buildSide.close();
    if (!this.#hasValues || this.#isOuter) this.#taken = new Uint8Array(this.#buildSide.keys.size);
  }

  *#buckets(streamed: SpilledPairs): Generator<BatchView> {
    this.#spill();
    const spilledBuildSide = this.#spilled as SpilledPairs;
    for (let bucket = 0; bucket < spilledBuildSide.bucketCount; bucket++) {
      this.#buildSide.clear();
      for (const batch of spilledBuildSide.read(bucket)) this.#buildSide.add(batch);
      const { onDisk, reservedBytes } = this.#loadLargeGroups(bucket);
      this.#close();
      for (const batches of [streamed.read(bucket), this.#unmatchedKeys()]) {
        for (const batch of batches) {
          if (onDisk.size === 0) yield this.#lookUp(batch);
          else yield* this.#lookUpWithDisk(batch, onDisk);
        }
      }
      for (const { key, isMatched } of this.#isOuter ? onDisk : []) {
        if (!isMatched) yield* this.#lookUpWithDisk(withoutValues([key]), onDisk);
      }
      this.#io.memory.release(reservedBytes);
    }
    this.#large?.remove();
  }

  /** Adds those large groups of a bucket to the table for which there is memory. */
  #loadLargeGroups(bucket: number): { onDisk: ReadonlySet<LargeGroup>; reservedBytes: number } {
    const onDisk = new Set<LargeGroup>();
    let reservedBytes = 0;
    for (const group of this.#large?.groups ?? []) {
      if (group.bucket !== bucket) continue;
      if (this.#io.memory.reserve(group.bytes)) {
        reservedBytes += group.bytes;
        for (const batch of this.#large!.read(group)) this.#buildSide.add(batch);
      } else onDisk.add(group);
    }
    return { onDisk, reservedBytes };
  }

  *#lookUpWithDisk(batch: BatchView, onDisk: ReadonlySet<LargeGroup>): Generator<BatchView> {
    const large = this.#large as LargeGroups;
    const keys = Array.from(keysOf(batch));
    const values = Array.from(valuesOf(batch));
    const slice = (from: number, until: number) => new PairsBatch(keys.slice(from, until), values.slice(from, until));
    let start = 0;
    for (const [row, index] of large.indicesOf(batch).entries()) {
      const group = large.groups[index];
      if (group === undefined || !onDisk.has(group)) continue;
      if (start < row) yield this.#lookUp(slice(start, row));
      start = row + 1;
      group.isMatched = true;
      // The table has the values that came before the key was found to be frequent.
      const single = this.#lookUp(slice(row, start));
      if (this.#from[0] !== this.#until[0]) yield single;
      for (const matches of large.read(group)) {
        this.#valuesFromDisk = valuesOf(matches);
        [this.#from[0], this.#until[0]] = [0, matches.rowCount];
        yield single;
      }
      this.#valuesFromDisk = undefined;
    }
    if (start < keys.length) yield this.#lookUp(slice(start, keys.length));
  }

  /** Spills the groups that are large now or were large earlier. Returns 1 for each of their group ids. */
  #spillLargeGroups(): Uint8Array {
    const { keys, values, bytes } = this.#buildSide;
    const isLarge = new Uint8Array(keys.size);
    const allKeys = () => Array.from(isLarge, (_, groupId) => keys.keyAt(groupId));
    const known = this.#large?.indicesOf(new PairsBatch(allKeys(), []));
    for (let groupId = 0; groupId < keys.size; groupId++) {
      const groupBytes = Math.ceil((bytes * values.countOf(groupId)) / values.rows);
      if (groupBytes < LARGE_GROUP_BYTES && (known?.[groupId] ?? -1) < 0) continue;
      this.#large ??= new LargeGroups(this.#io, this.#classes);
      this.#large.add(keys.keyAt(groupId), values.at(groupId), groupBytes);
      isLarge[groupId] = 1;
    }
    return isLarge;
  }

  /** Spills individual pairs in input order, because the values of one key may not fit in a block. */
  #spill(): void {
    this.#buildSide.close();
    const { keys, values } = this.#buildSide;
    this.#spilled ??= new SpilledPairs(this.#io, this.#classes);
    if (this.#hasValues) {
      const groupIds = values.slots();
      const flat = values.values;
      const isLarge = this.#spillLargeGroups();
      const rows = new Int32Array(groupIds.length);
      let count = 0;
      for (let row = 0; row < rows.length; row++) {
        if (isLarge[groupIds[row]!] === 0) rows[count++] = row;
      }
      this.#spilled.add({ count, keyAt: (at) => keys.keyAt(groupIds[rows[at]!]!), valueAt: (at) => flat[rows[at]!] });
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

function withoutValues(keys: readonly unknown[]): BatchView {
  return new PairsBatch(keys, new Array<undefined>(keys.length).fill(undefined));
}

/** Buffers as many pairs as the task's memory allows before spilling them. */
class PairBuffer {
  readonly #watch: MemoryWatch;
  readonly #spilled: SpilledPairs;
  #keys: unknown[] = [];
  #values: unknown[] = [];
  #encodedBytes = 0;

  constructor(io: TaskIo, classes: ClassRegistry, site: number) {
    this.#watch = new MemoryWatch(io.memory, site);
    this.#spilled = new SpilledPairs(io, classes);
  }

  add(batch: BatchView): void {
    const keys = keysOf(batch);
    const values = valuesOf(batch);
    for (let index = 0; index < keys.length; index++) {
      this.#keys.push(keys[index]);
      this.#values.push(values[index]);
    }
    const count = this.#keys.length;
    const bytes = bytesOfPairs(batch);
    this.#encodedBytes += bytes;
    this.#watch.addBytes(bytes);
    if (count === 0 || count < this.#watch.next) return;
    const sizeOf = (index: number) =>
      Math.max(estimateSize(this.#keys[index]) + estimateSize(this.#values[index]), this.#encodedBytes / count);
    if (this.#watch.mustSpill(count, count, sizeOf)) this.#write();
  }

  finish(): SpilledPairs {
    this.#write();
    return this.#spilled;
  }

  #write(): void {
    const keys = this.#keys;
    const values = this.#values;
    this.#spilled.add({ count: keys.length, keyAt: (index) => keys[index], valueAt: (index) => values[index] });
    this.#keys = [];
    this.#values = [];
    this.#encodedBytes = 0;
    this.#watch.reset();
  }
}
