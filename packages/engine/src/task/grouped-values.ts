/**
 * Values of many keys, brought together by counting: rows are noted as they come, slot and value; when all are there, each value is put where those of its
 * key lie. A value is moved twice whatever the number of keys, where an array for each key would grow by fits and starts all over the heap.
 */

import { valuesOf } from "../columnar/pair-columns.js";
import { PairBatches } from "../columnar/sort-batches.js";
import type { BatchView, ClassRegistry } from "../columnar/types.js";
import { doubled } from "../lib/fresh-places.js";

type Numbers = Int32Array | Float64Array;

export class GroupedValues {
  #slots: Int32Array[] = [];
  /** Values, or pairs that have them in a column. */
  #values: (ArrayLike<unknown> | BatchView)[] = [];
  /** How many values each slot has. */
  #counts = new Int32Array(64);
  #rows = 0;
  #flat: ArrayLike<unknown> | undefined;
  /** Where the values of each slot end in `#flat`. */
  #ends = new Int32Array(0);

  get rows(): number {
    return this.#rows;
  }

  /** Some value, to guess how large one is. */
  sample(): unknown {
    const last = this.#values.at(-1);
    if (last === undefined) return undefined;
    if (!isBatch(last)) return last[last.length >> 1];
    return (last.rowReader()(last.rowCount >> 1) as readonly unknown[])[1];
  }

  /** Whether values are numbers in typed columns so far: then they take no heap. */
  get isTyped(): boolean {
    return this.#values.every(isNumbers);
  }

  /** Notes rows: `slots[i]` and `values[i]` for each value, or for each row of a batch of pairs. `size` is the number of slots there are. `values` must not change any more. */
  add(slots: Int32Array, values: ArrayLike<unknown> | BatchView, size: number): void {
    while (this.#counts.length < size) this.#counts = doubled(this.#counts);
    const count = isBatch(values) ? values.rowCount : values.length;
    const own = size === 1 ? firstSlots(count) : slots.slice(0, count);
    const counts = this.#counts;
    for (let i = 0; i < own.length; i++) (counts[own[i] as number] as number)++;
    this.#slots.push(own);
    this.#values.push(values);
    this.#rows += count;
  }

  /**
   * Gives the values of the first slot, of the second, and so on: each is made when it is asked for, and may die before the next one is. Undefined where
   * they do not all lie in columns that can be put in this order. Nothing else is asked after this.
   */
  inOrder(size: number, classes: ClassRegistry): (() => unknown[]) | undefined {
    const batches = this.#values.filter(isBatch);
    const pairs = batches.length < this.#values.length ? undefined : PairBatches.of(batches, classes);
    if (pairs === undefined) return undefined;
    const order = new Uint32Array(this.#rows);
    const next = this.#starts(size);
    let row = 0;
    for (const slots of this.#slots)
      for (let i = 0; i < slots.length; i++) order[(next[slots[i] as number] as number)++] = row++;
    this.#slots = [];
    this.#values = [];
    const values = new ColumnValues(pairs.inOrder(order));
    let slot = 0;
    return () => values.take(this.#counts[slot++] as number);
  }

  /** Where the values of each slot begin when all lie side by side. */
  #starts(size: number): Int32Array<ArrayBuffer> {
    const starts = new Int32Array(size);
    let end = 0;
    for (let slot = 0; slot < size; slot++) {
      starts[slot] = end;
      end += this.#counts[slot] as number;
    }
    return starts;
  }

  /** Brings the values of each slot together. No row comes after this. */
  close(size: number): void {
    const next = this.#starts(size);
    this.#flat = this.#scattered(
      next,
      this.#values.map((values) => (isBatch(values) ? valuesOf(values) : values)),
    );
    // Each slot's place has moved to its end.
    this.#ends = next;
    this.#slots = [];
    this.#values = [];
  }

  /** Once all are there: the values of all slots, those of each together. */
  get values(): ArrayLike<unknown> {
    return this.#flat as ArrayLike<unknown>;
  }

  /** The slot of each of `values`. */
  slots(): Int32Array {
    const slots = new Int32Array(this.#rows);
    let start = 0;
    for (const [slot, end] of this.#ends.entries()) {
      slots.fill(slot, start, end);
      start = end;
    }
    return slots;
  }

  /** Where the values of some slots begin and end in `values`; none for a slot of -1. */
  ranges(slots: Int32Array, count: number, from: Int32Array, until: Int32Array): void {
    const [counts, ends] = [this.#counts, this.#ends];
    for (let i = 0; i < count; i++) {
      const slot = slots[i] as number;
      const end = slot < 0 ? 0 : (ends[slot] as number);
      until[i] = end;
      from[i] = slot < 0 ? 0 : end - (counts[slot] as number);
    }
  }

  /** The values of a slot in the order in which they came, as a new array. */
  at(slot: number): unknown[] {
    const flat = this.#flat as ArrayLike<unknown>;
    const count = this.#counts[slot] as number;
    const start = (this.#ends[slot] as number) - count;
    const values = new Array<unknown>(count);
    for (let i = 0; i < count; i++) values[i] = flat[start + i];
    return values;
  }

  #scattered(next: Int32Array, columns: readonly ArrayLike<unknown>[]): ArrayLike<unknown> {
    if (columns.every((values) => values instanceof Int32Array)) {
      const flat = new Int32Array(this.#rows);
      columns.forEach((values, at) => {
        scatterInts(flat, next, this.#slots[at] as Int32Array, values as Int32Array);
      });
      return flat;
    }
    if (columns.every(isNumbers)) {
      const flat = new Float64Array(this.#rows);
      columns.forEach((values, at) => {
        scatterNumbers(flat, next, this.#slots[at] as Int32Array, values as Numbers);
      });
      return flat;
    }
    const flat = new Array<unknown>(this.#rows);
    columns.forEach((values, at) => {
      scatterAny(flat, next, this.#slots[at] as Int32Array, values);
    });
    return flat;
  }
}

/** The values of batches of pairs, one after the other. */
class ColumnValues {
  readonly #batches: Iterator<BatchView>;
  #column: ArrayLike<unknown> = [];
  #at = 0;

  constructor(batches: Iterator<BatchView>) {
    this.#batches = batches;
  }

  /** The next ones as an array of their own. */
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

/** The slots of rows of a table's only key: they need no memory of their own. */
function firstSlots(count: number): Int32Array {
  if (zeros.length < count) zeros = new Int32Array(count);
  return zeros.subarray(0, count);
}

function isBatch(values: ArrayLike<unknown> | BatchView): values is BatchView {
  return "rowCount" in values;
}

function isNumbers(values: ArrayLike<unknown> | BatchView): values is Numbers {
  return values instanceof Int32Array || values instanceof Float64Array;
}

// Three loops of one form, so that each is compiled for one kind of storage.

function scatterInts(flat: Int32Array, next: Int32Array, slots: Int32Array, values: Int32Array): void {
  for (let i = 0; i < slots.length; i++) flat[(next[slots[i] as number] as number)++] = values[i] as number;
}

function scatterNumbers(flat: Float64Array, next: Int32Array, slots: Int32Array, values: Numbers): void {
  for (let i = 0; i < slots.length; i++) flat[(next[slots[i] as number] as number)++] = values[i] as number;
}

function scatterAny(flat: unknown[], next: Int32Array, slots: Int32Array, values: ArrayLike<unknown>): void {
  for (let i = 0; i < slots.length; i++) flat[(next[slots[i] as number] as number)++] = values[i];
}
