/**
 * Groups values by key with a counting sort. Each row's group id and value are buffered on arrival, and at the end each
 * value is moved to its key's range. A value is moved twice regardless of the number of keys, whereas one array per key
 * would be reallocated repeatedly all over the heap.
 */

import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { valuesOf } from "../../kernels/hash/pair-columns.js";
import { PairBatches } from "../../kernels/sort/sort-batches.js";
import { doubled } from "../../lib/memory/table-allocation.js";

type Numbers = Int32Array | Float64Array;

export class GroupedValues {
  #groupIds: Int32Array[] = [];
  /** Arrays of values, or batches of pairs that hold the values in a column. */
  #values: (ArrayLike<unknown> | BatchView)[] = [];
  /** The number of values in each group. */
  #counts = new Int32Array(64);
  #rows = 0;
  #flat: ArrayLike<unknown> | undefined;
  /** The end offset of each group's values in `#flat`. */
  #ends = new Int32Array(0);

  get rows(): number {
    return this.#rows;
  }

  /** Returns an arbitrary value, for estimating sizes. */
  sample(): unknown {
    const last = this.#values.at(-1);
    if (last === undefined) return undefined;
    if (!isBatch(last)) return last[last.length >> 1];
    return (last.rowReader()(last.rowCount >> 1) as readonly unknown[])[1];
  }

  /** Whether all values so far are numbers in typed arrays, which use no heap memory. */
  get isTyped(): boolean {
    return this.#values.every(isNumbers);
  }

  /**
   * Buffers `values` (an array, or a batch of pairs), where value i belongs to `groupIds[i]`. `size` is the total
   * number of groups. The caller must not modify `values` afterwards.
   */
  add(groupIds: Int32Array, values: ArrayLike<unknown> | BatchView, size: number): void {
    while (this.#counts.length < size) this.#counts = doubled(this.#counts);
    const count = isBatch(values) ? values.rowCount : values.length;
    const own = size === 1 ? zeroGroupIds(count) : groupIds.slice(0, count);
    const counts = this.#counts;
    for (let i = 0; i < own.length; i++) counts[own[i]!]!++;
    this.#groupIds.push(own);
    this.#values.push(values);
    this.#rows += count;
  }

  /**
   * Returns a function that returns the values of the next group on each call. Each array is materialized on demand, so
   * it can be collected before the next one is. Returns undefined unless all values are in columns that can be
   * reordered. After a successful call, no other method may be called.
   */
  inOrder(size: number, classes: ClassRegistry): (() => unknown[]) | undefined {
    const batches = this.#values.filter(isBatch);
    const pairs = batches.length < this.#values.length ? undefined : PairBatches.of(batches, classes);
    if (pairs === undefined) return undefined;
    const order = new Uint32Array(this.#rows);
    const next = this.#starts(size);
    let row = 0;
    for (const groupIds of this.#groupIds) {
      for (let i = 0; i < groupIds.length; i++) order[next[groupIds[i]!]!++] = row++;
    }
    this.#groupIds = [];
    this.#values = [];
    const values = new ColumnValues(pairs.inOrder(order));
    let groupId = 0;
    return () => values.take(this.#counts[groupId++]!);
  }

  /** Whether some values are still in their batches, so that `close` would make a second copy of them. */
  get hasBatches(): boolean {
    return this.#values.some(isBatch);
  }

  /**
   * Removes the oldest batches, until they have at least `rows` values, and returns them as a closed instance. After
   * that, only `rows` and this method may be used.
   */
  takeOldest(rows: number, size: number): GroupedValues {
    const oldest = new GroupedValues();
    while (oldest.rows < rows && this.#values.length > 0)
      oldest.add(this.#groupIds.shift()!, this.#values.shift()!, size);
    this.#rows -= oldest.rows;
    oldest.close(size);
    return oldest;
  }

  /** Returns the start offset of each group's values in the grouped order. */
  #starts(size: number): Int32Array<ArrayBuffer> {
    const starts = new Int32Array(size);
    let end = 0;
    for (let groupId = 0; groupId < size; groupId++) {
      starts[groupId] = end;
      end += this.#counts[groupId]!;
    }
    return starts;
  }

  /** Groups the values by group id. No rows may be added afterwards. */
  close(size: number): void {
    const next = this.#starts(size);
    this.#flat = this.#scatter(
      next,
      this.#values.map((values) => (isBatch(values) ? valuesOf(values) : values)),
    );
    // Scattering has advanced each group's offset to its end.
    this.#ends = next;
    this.#groupIds = [];
    this.#values = [];
  }

  /** All values, ordered by group id. Available after `close`. */
  get values(): ArrayLike<unknown> {
    return this.#flat as ArrayLike<unknown>;
  }

  /** The group id of each of `values`. */
  slots(): Int32Array {
    const groupIds = new Int32Array(this.#rows);
    let start = 0;
    for (const [groupId, end] of this.#ends.entries()) {
      groupIds.fill(groupId, start, end);
      start = end;
    }
    return groupIds;
  }

  /** Writes each group's range in `values` to `from` and `until`. A group id of -1 gets an empty range. */
  ranges(groupIds: Int32Array, count: number, from: Int32Array, until: Int32Array): void {
    const counts = this.#counts;
    const ends = this.#ends;
    for (let i = 0; i < count; i++) {
      const groupId = groupIds[i]!;
      const end = groupId < 0 ? 0 : ends[groupId]!;
      until[i] = end;
      from[i] = groupId < 0 ? 0 : end - counts[groupId]!;
    }
  }

  /** The number of values in a group. */
  countOf(groupId: number): number {
    return this.#counts[groupId]!;
  }

  /** Returns a new array with a group's values in input order. */
  at(groupId: number): unknown[] {
    const flat = this.#flat as ArrayLike<unknown>;
    const count = this.#counts[groupId]!;
    const start = this.#ends[groupId]! - count;
    const values = new Array<unknown>(count);
    for (let i = 0; i < count; i++) values[i] = flat[start + i];
    return values;
  }

  #scatter(next: Int32Array, columns: readonly ArrayLike<unknown>[]): ArrayLike<unknown> {
    if (columns.every((values) => values instanceof Int32Array)) {
      const flat = new Int32Array(this.#rows);
      columns.forEach((values, at) => {
        scatterInts(flat, next, this.#groupIds[at]!, values as Int32Array);
      });
      return flat;
    }
    if (columns.every(isNumbers)) {
      const flat = new Float64Array(this.#rows);
      columns.forEach((values, at) => {
        scatterNumbers(flat, next, this.#groupIds[at]!, values as Numbers);
      });
      return flat;
    }
    const flat = new Array<unknown>(this.#rows);
    columns.forEach((values, at) => {
      scatterAny(flat, next, this.#groupIds[at]!, values);
    });
    return flat;
  }
}

/** Reads the value column of a sequence of pair batches. */
class ColumnValues {
  readonly #batches: Iterator<BatchView>;
  #column: ArrayLike<unknown> = [];
  #at = 0;

  constructor(batches: Iterator<BatchView>) {
    this.#batches = batches;
  }

  /** Returns the next `count` values in a new array. */
  take(count: number): unknown[] {
    const values = new Array<unknown>(count);
    for (let i = 0; i < count; i++) {
      if (this.#at === this.#column.length) {
        this.#column = (this.#batches.next().value as BatchView).column(1);
        this.#at = 0;
      }
      values[i] = this.#column[this.#at++];
    }
    return values;
  }
}

let zeros: Int32Array = new Int32Array(0);

/** Returns the group ids for a table with a single key. They are all zero, so they can share one buffer. */
function zeroGroupIds(count: number): Int32Array {
  if (zeros.length < count) zeros = new Int32Array(count);
  return zeros.subarray(0, count);
}

function isBatch(values: ArrayLike<unknown> | BatchView): values is BatchView {
  return "rowCount" in values;
}

function isNumbers(values: ArrayLike<unknown> | BatchView): values is Numbers {
  return values instanceof Int32Array || values instanceof Float64Array;
}

// Three identical loops, so that V8 specializes each for one kind of array.

function scatterInts(flat: Int32Array, next: Int32Array, groupIds: Int32Array, values: Int32Array): void {
  for (let i = 0; i < groupIds.length; i++) flat[next[groupIds[i]!]!++] = values[i]!;
}

function scatterNumbers(flat: Float64Array, next: Int32Array, groupIds: Int32Array, values: Numbers): void {
  for (let i = 0; i < groupIds.length; i++) flat[next[groupIds[i]!]!++] = values[i]!;
}

function scatterAny(flat: unknown[], next: Int32Array, groupIds: Int32Array, values: ArrayLike<unknown>): void {
  for (let i = 0; i < groupIds.length; i++) flat[next[groupIds[i]!]!++] = values[i];
}
