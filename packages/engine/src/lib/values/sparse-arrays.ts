/** An array that is indexed by ids, such as `nameById[2130706433]`, must be walked by its entries and not by its length. */

import { isIndex } from "./own-properties.js";

/** A shorter array is cheap to walk, whatever it holds. */
const SPARSE_LENGTH_MIN = 1_024;
const PROBES = 64;

/** Whether a long array has holes in more than three quarters of the probed places. It takes constant time. */
export function isSparseArray(array: readonly unknown[]): boolean {
  return array.length >= SPARSE_LENGTH_MIN && hasFewEntries(array);
}

function hasFewEntries(array: readonly unknown[]): boolean {
  let present = 0;
  // Multiples of the golden ratio do not follow the stride of regular ids.
  for (let probe = 1; probe <= PROBES; probe++) {
    if (Math.floor(((probe * 0.6180339887498949) % 1) * array.length) in array) present++;
  }
  return present < PROBES / 4;
}

/** Returns the indices at which any of the arrays has an entry, in ascending order. */
export function indicesOf(...arrays: (readonly unknown[])[]): number[] {
  const indices = new Set(arrays.flatMap((array) => Object.keys(array).filter(isIndex).map(Number)));
  return [...indices].sort((a, b) => a - b);
}

/** Returns the entries of an array. It returns a dense array itself, with any holes that it has. */
export function entriesOf(array: readonly unknown[]): readonly unknown[] {
  return isSparseArray(array) ? Object.values(array) : array;
}
