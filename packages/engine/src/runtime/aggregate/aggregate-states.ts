/**
 * The values of a key table, indexed by slot. While all values are numbers, they are stored in a Float64Array with
 * spare capacity, because the garbage collector repeatedly copies, marks and sweeps a heap array that grows to a
 * million entries.
 */

import { doubledNumbers } from "../../lib/memory/table-allocation.js";

export type AggregateStates = Float64Array<ArrayBuffer> | unknown[];

const INITIAL_CAPACITY = 64;

export function createAggregateStates(): AggregateStates {
  return new Float64Array(INITIAL_CAPACITY);
}

/** Returns storage for the `size` entries in which `entry` can be appended or replace one: `entries` or a copy. */
export function roomFor(entries: AggregateStates, size: number, entry: unknown): AggregateStates {
  if (!(entries instanceof Float64Array)) return entries;
  if (typeof entry !== "number") return Array.from(entries.subarray(0, size));
  return size < entries.length ? entries : doubledNumbers(entries);
}
