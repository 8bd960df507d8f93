/**
 * Entries of a key table that are arrays or plain objects of one form, with a number in each part: `[sum, count]`. The numbers lie side by side in one typed
 * array, where emitted code reads and writes them (`codegen/record-entries.ts`); a million keys cost the collector nothing.
 */

import { type ColumnPlan, planParts } from "../columnar/column-plan.js";
import { TUPLE_WIDTH_MAX } from "../columnar/column-type.js";
import { numbersPlan } from "../columnar/plan-values.js";
import { type RecordBuilder, recordBuilder } from "../columnar/row-builder.js";
import { doubledNumbers } from "../lib/fresh-places.js";
import { hasHiddenProperties, isBareArray } from "../lib/own-properties.js";

const FIRST_RECORDS = 64;

export class NumberRecords {
  numbers: Float64Array;
  /** Of the parts, in the order in which their numbers lie. */
  readonly #keys: readonly (number | string)[];
  readonly #takesAnyOrder: boolean;
  /** The same in the order that the objects have; undefined for arrays. */
  #names: readonly string[] | undefined;
  /** Undefined before the first record. */
  #build: RecordBuilder | undefined;

  /** `takesAnyOrder`: properties stand as the first object has them, and not as `keys`. */
  constructor(keys: readonly (number | string)[], takesAnyOrder: boolean) {
    this.numbers = new Float64Array(FIRST_RECORDS * keys.length);
    this.#keys = keys;
    this.#takesAnyOrder = takesAnyOrder;
    this.#names = typeof keys[0] === "string" ? (keys as readonly string[]) : undefined;
  }

  /** Whether a value has these parts and no others. */
  takes(value: unknown): boolean {
    if (typeof value !== "object" || value === null) return false;
    if (this.#build === undefined) return this.#takesFirst(value);
    return this.#hasForm(value);
  }

  #hasForm(value: object): boolean {
    const names = this.#names;
    if (names === undefined) return Array.isArray(value) && value.length === this.#keys.length && isBareArray(value);
    if (value.constructor !== Object || Object.getPrototypeOf(value) !== Object.prototype) return false;
    let count = 0;
    for (const name in value) if (name !== names[count++]) return false;
    return count === names.length && !hasHiddenProperties(value);
  }

  #takesFirst(value: object): boolean {
    const [keys, names] = [this.#keys, Object.keys(value)];
    if (this.#takesAnyOrder && names.length === keys.length && names.every((name) => keys.includes(name)))
      this.#names = names;
    if (!this.#hasForm(value)) return false;
    this.#build = recordBuilder(this.#names, this.#places());
    return true;
  }

  /** Makes room for as many again, and gives the new `numbers`. */
  grow(): Float64Array {
    this.numbers = doubledNumbers(this.numbers);
    return this.numbers;
  }

  /** A new array or object each time. */
  at(slot: number): unknown {
    return (this.#build as RecordBuilder)(this.numbers, slot * this.#keys.length);
  }

  /** The first `count` as values. */
  objects(count: number): unknown[] {
    const objects: unknown[] = [];
    for (let slot = 0; slot < count; slot++) objects.push(this.at(slot));
    return objects;
  }

  /** Those with these slots as a column; long arrays, which are lists there, as values. */
  column(slots: Uint32Array): ColumnPlan | readonly unknown[] {
    const width = this.#keys.length;
    if (this.#names === undefined && width > TUPLE_WIDTH_MAX) return Array.from(slots, (slot) => this.at(slot));
    const parts = this.#places().map((place) => numbersPlan(numbersAt(this.numbers, slots, width, place)));
    return planParts(this.#names, parts, slots.length);
  }

  /** Of each part, in the order of the records, where it lies among the numbers of one. */
  #places(): readonly number[] {
    return (this.#names ?? this.#keys).map((key) => this.#keys.indexOf(key));
  }
}

/** One number of each of these slots, which have `width` numbers each. */
export function numbersAt(numbers: Float64Array, slots: Uint32Array, width = 1, place = 0): Float64Array {
  const parts = new Float64Array(slots.length);
  for (let i = 0; i < slots.length; i++) parts[i] = numbers[(slots[i] as number) * width + place] as number;
  return parts;
}
