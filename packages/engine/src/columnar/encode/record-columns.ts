/**
 * Buffers rows for a batch with one column per leaf value, without allocating the enclosing objects or arrays.
 * Generated code stores a row's values in `values` at index `count`, or appends raw file bytes to `strings`, and then
 * calls `added`.
 */

import { type RowSampler, sampledSize } from "../../lib/memory/row-sampler.js";
import { DictionaryEncoder } from "../dictionary/dictionary-encoder.js";
import { StringColumnBuilder } from "../strings/string-column-builder.js";
import type { ClassRegistry } from "../types.js";
import { analyzeColumn } from "./analyze-column.js";
import { type ColumnPlan, planStruct, rowsOf } from "./column-plan.js";

/**
 * The shape of a row: nested objects and arrays whose leaves are "text" for a string supplied as bytes, or "value" for
 * anything else.
 */
export type RecordShape = "value" | "text" | readonly RecordShape[] | { readonly [name: string]: RecordShape };

/** `onSample` receives the size of each row that `sampler` chooses. */
interface Sampling {
  readonly sampler: RowSampler;
  onSample(bytes: number): void;
}

export class RecordColumns {
  /** Rows so far. */
  count = 0;
  /** One array per leaf, in shape order. The arrays of "text" leaves stay empty. */
  readonly values: unknown[][];
  readonly strings: readonly (StringColumnBuilder | undefined)[];
  readonly shape: RecordShape;
  readonly #full: (columns: RecordColumns) => void;
  readonly #sampling: Sampling;
  #room = 1;

  /** `full` is called when there is no room for another row. For `hasDictionaries`, see BlockWriterOptions. */
  constructor(
    shape: RecordShape,
    full: (columns: RecordColumns) => void,
    hasDictionaries: boolean,
    sampling: Sampling,
  ) {
    this.#sampling = sampling;
    this.shape = shape;
    const leaves = leavesOf(shape);
    this.values = leaves.map(() => []);
    const large = () => void (this.#room = 0);
    this.strings = leaves.map((leaf) =>
      leaf === "text"
        ? new StringColumnBuilder(large, hasDictionaries ? new DictionaryEncoder() : undefined)
        : undefined,
    );
    this.#full = full;
    this.#reserve();
  }

  /** Marks the current row as complete. */
  added(): void {
    if (++this.count >= this.#room) this.#full(this);
    else if (--this.#sampling.sampler.countdown === 0) this.#sampleLastRow();
  }

  #sampleLastRow(): void {
    let bytes = 0;
    for (const values of this.values) bytes += sampledSize(values.at(this.count - 1));
    this.#sampling.onSample(bytes);
  }

  /** Sets the row count at which `full` is next called. */
  set room(count: number) {
    this.#room = count;
    this.#reserve();
  }

  /** Analyzes all rows as one column. Throws BatchTooLarge. */
  analyze(classes: ClassRegistry): ColumnPlan {
    const leaves = this.strings.map((strings, leafIndex) => strings?.plan() ?? this.#valuesAt(leafIndex)).values();
    return planOf(this.shape, leaves, this.count, classes);
  }

  /** Materializes all rows. */
  rows(): readonly unknown[] {
    const leaves = this.strings.map((_, leafIndex) => this.#valuesAt(leafIndex)).values();
    return valuesOf(this.shape, leaves, this.count);
  }

  clear(): void {
    this.count = 0;
    this.#room = 1;
    for (const strings of this.strings) strings?.clear();
  }

  #valuesAt(leafIndex: number): readonly unknown[] {
    const values = this.strings[leafIndex]?.values() ?? this.values[leafIndex]!;
    return values.length === this.count ? values : values.slice(0, this.count);
  }

  /** Preallocates the arrays, because V8 is slow at a store site that occasionally grows its array. */
  #reserve(): void {
    for (const [leafIndex, strings] of this.strings.entries()) {
      const values = this.values[leafIndex]!;
      if (strings !== undefined) strings.reserve(this.#room);
      else if (values.length < this.#room) this.values[leafIndex] = grow(values, this.count, this.#room);
    }
  }
}

function leavesOf(shape: RecordShape): readonly RecordShape[] {
  return typeof shape === "string" ? [shape] : Object.values(shape).flatMap(leavesOf);
}

/** Builds the plan for a shape, consuming its leaf columns in order. */
function planOf(
  shape: RecordShape,
  leaves: Iterator<ColumnPlan | readonly unknown[], undefined>,
  count: number,
  classes: ClassRegistry,
  depth = 0,
): ColumnPlan {
  if (typeof shape === "string") {
    const leaf = leaves.next().value as ColumnPlan | readonly unknown[];
    return "type" in leaf ? leaf : analyzeColumn(leaf, count, classes, depth);
  }
  const children = Object.values(shape).map((part) => planOf(part, leaves, count, classes, depth + 1));
  return planStruct(namesOf(shape), children, count);
}

/** Like `planOf`, but returns materialized values. */
function valuesOf(
  shape: RecordShape,
  leaves: Iterator<readonly unknown[], undefined>,
  count: number,
): readonly unknown[] {
  if (typeof shape === "string") return leaves.next().value as readonly unknown[];
  const columns = Object.values(shape).map((part) => valuesOf(part, leaves, count));
  return rowsOf(namesOf(shape), columns, count);
}

/** Undefined for arrays. */
function namesOf(shape: RecordShape & object): readonly string[] | undefined {
  return Array.isArray(shape) ? undefined : Object.keys(shape);
}

/**
 * Uses `Reflect.construct` to bypass V8's allocation-site feedback. With `new Array`, once one array from this site has
 * held strings, all later ones would box their doubles.
 */
function grow(values: readonly unknown[], count: number, length: number): unknown[] {
  const copy = Reflect.construct(Array, [length]) as unknown[];
  for (let i = 0; i < count; i++) copy[i] = values[i];
  return copy;
}
