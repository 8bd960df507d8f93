/**
 * Sorts keys and returns their indices. The sort is stable in both directions.
 *
 * Under the default ordering, numbers are radix-sorted by their bits and strings by their bytes. Tuples of these are
 * sorted one element at a time, starting with the last. Everything else uses merge sort.
 */

import { BatchTooLarge } from "../../columnar/encode/batch-too-large.js";
import { encodeStrings } from "../../columnar/strings/utf8-encode.js";
import { compareValues } from "../../lib/keys/ordering.js";
import { mergeSort } from "./merge-sort.js";
import { invertKeys, type RadixKeys, radixSort } from "./radix-sort.js";
import { type SortableStrings, sortStrings, toSortableStrings } from "./sort-strings.js";

/** Fewer keys are sorted by comparison, which is cheaper than counting buckets. */
const RADIX_MIN = 256;
/** Longer array keys are sorted by comparison, since their first elements most likely decide the order. */
const TUPLE_WIDTH_MAX = 4;

type Order = (a: unknown, b: unknown) => number;

/**
 * Returns the indices of `keys` in ascending or descending order. Propagates errors from `compare`; the default
 * ordering throws UNSUPPORTED_KEY.
 */
export function sortIndices(keys: ArrayLike<unknown>, compare?: Order, ascending = true): Uint32Array {
  const count = keys.length;
  const indices = new Uint32Array(count);
  for (let i = 0; i < count; i++) indices[i] = i;
  if (count < 2) return indices;
  if (compare === undefined && count >= RADIX_MIN) {
    const columns = columnsOf(keys);
    if (columns !== undefined) return sortColumns(columns, count, ascending);
  }
  const order = compare ?? compareValues;
  mergeSort(indices, 0, count, ascending ? (a, b) => order(keys[a], keys[b]) : (a, b) => order(keys[b], keys[a]));
  return indices;
}

/** The keys, or one element of each key, in typed arrays. */
export type SortColumn = Float64Array | Int32Array | SortableStrings;

/** Like `sortIndices`, for keys that are already in columns. The first column is the most significant. */
export function sortColumns(columns: readonly SortColumn[], count: number, ascending: boolean): Uint32Array {
  const indices = new Uint32Array(count);
  for (let i = 0; i < count; i++) indices[i] = i;
  if (count < 2) return indices;
  for (const column of columns.toReversed()) {
    if (column instanceof Float64Array || column instanceof Int32Array) sortNumbers(column, indices, ascending);
    else sortStrings(column, indices, ascending);
  }
  return indices;
}

/** Converts keys to columns, or returns undefined if radix sort does not apply. */
function columnsOf(keys: ArrayLike<unknown>): SortColumn[] | undefined {
  const single = columnOf(keys);
  if (single !== undefined) return [single];
  const columns = tupleColumns(keys)?.map(columnOf);
  return columns?.every((column) => column !== undefined) ? columns : undefined;
}

function columnOf(keys: ArrayLike<unknown>): SortColumn | undefined {
  return numbersOf(keys) ?? stringsOf(keys);
}

function stringsOf(keys: ArrayLike<unknown>): SortableStrings | undefined {
  if (!areStrings(keys)) return undefined;
  try {
    const encoded = encodeStrings(keys as readonly unknown[], keys.length);
    return encoded === undefined ? undefined : toSortableStrings(encoded.bytes, new Uint32Array(encoded.offsets));
  } catch (error) {
    if (error instanceof BatchTooLarge) return undefined;
    throw error;
  }
}

/** Splits keys that are arrays of equal length into one column per element. */
function tupleColumns(keys: ArrayLike<unknown>): unknown[][] | undefined {
  const first = keys[0];
  if (!Array.isArray(first) || first.length === 0 || first.length > TUPLE_WIDTH_MAX) return undefined;
  const width = first.length;
  const columns = Array.from({ length: width }, (): unknown[] => new Array(keys.length));
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i];
    if (!Array.isArray(key) || key.length !== width) return undefined;
    for (let k = 0; k < width; k++) columns[k]![i] = key[k];
  }
  return columns;
}

function numbersOf(keys: ArrayLike<unknown>): Float64Array | Int32Array | undefined {
  if (keys instanceof Int32Array || keys instanceof Float64Array) return keys;
  const numbers = new Float64Array(keys.length);
  for (let i = 0; i < keys.length; i++) {
    const key = keys[i];
    if (typeof key !== "number") return undefined;
    numbers[i] = key;
  }
  return numbers;
}

function areStrings(keys: ArrayLike<unknown>): boolean {
  for (let i = 0; i < keys.length; i++) {
    if (typeof keys[i] !== "string") return false;
  }
  return true;
}

function sortNumbers(numbers: Float64Array | Int32Array, indices: Uint32Array, ascending: boolean): void {
  const keys = numbers instanceof Int32Array || areInt32(numbers) ? intKeys(numbers) : doubleKeys(numbers);
  if (!ascending) invertKeys(keys);
  radixSort(keys, indices);
}

function areInt32(numbers: Float64Array): boolean {
  for (let i = 0; i < numbers.length; i++) {
    if ((numbers[i]! | 0) !== numbers[i]) return false;
  }
  return true;
}

/** Maps int32s to unsigned words with the same order. */
function intKeys(numbers: ArrayLike<number>): RadixKeys {
  const low = new Uint32Array(numbers.length);
  for (let i = 0; i < low.length; i++) low[i] = numbers[i]! ^ 0x80000000;
  return { low };
}

/**
 * Maps each double to two words with the same order, by setting the sign bit of positive numbers and inverting all bits
 * of negative ones. NaN sorts last, and -0 equals 0.
 */
function doubleKeys(numbers: Float64Array): RadixKeys {
  const count = numbers.length;
  const low = new Uint32Array(count);
  const high = new Uint32Array(count);
  const double = new Float64Array(1);
  const words = new Uint32Array(double.buffer);
  double[0] = 1;
  const lowWord = words[0] === 0 ? 0 : 1;
  for (let i = 0; i < count; i++) {
    const value = numbers[i]!;
    if (value !== value) {
      low[i] = 0xffffffff;
      high[i] = 0xffffffff;
      continue;
    }
    double[0] = value + 0; // -0 + 0 is 0
    const lowBits = words[lowWord]!;
    const highBits = words[1 - lowWord]!;
    const isNegative = highBits >>> 31 === 1;
    low[i] = isNegative ? ~lowBits : lowBits;
    high[i] = isNegative ? ~highBits : highBits | 0x80000000;
  }
  return { low, high };
}
