/**
 * Estimates the heap size of a value in bytes, to decide when a table spills. Like Spark's SizeEstimator, it samples
 * the value instead of traversing all of it, so it stays cheap for large values.
 */

import { isSparseArray } from "../values/sparse-arrays.js";
import { temporalTypeOf } from "../values/temporal.js";

const ITEMS_MAX = 24;
const DEPTH_MAX = 5;
const POINTER = 8;

/** Returns roughly how many bytes of heap a value takes. Large collections are sampled. */
export function estimateSize(value: unknown, depth = 0): number {
  switch (typeof value) {
    case "string":
      // Most strings use one byte per character. A rope or slice temporarily retains more.
      return 24 + value.length;
    case "number":
      return Number.isInteger(value) && Math.abs(value) < 2 ** 30 ? POINTER : 24;
    case "bigint":
      return 32;
    case "object":
      return value === null ? POINTER : depth >= DEPTH_MAX ? 64 : objectSize(value, depth);
    default:
      return POINTER;
  }
}

function objectSize(value: object, depth: number): number {
  if (Array.isArray(value) && isSparseArray(value)) return largeObjectSize(value, depth);
  if (Array.isArray(value)) return 32 + value.length * POINTER + sampled(value, value.length, depth);
  if (ArrayBuffer.isView(value)) return 128 + value.byteLength;
  if (value instanceof ArrayBuffer) return 96 + value.byteLength;
  if (value instanceof Date) return 64;
  if (value instanceof Map || value instanceof Set) {
    const items = [...firstOf(value, ITEMS_MAX)];
    return (
      64 +
      value.size * 40 +
      (items.length === 0 ? 0 : (sampled(items, items.length, depth) * value.size) / items.length)
    );
  }
  // A Temporal value has most of its memory outside the heap.
  if (value.constructor !== Object && temporalTypeOf(value) !== undefined) return 200;
  // Most objects have few fields, which are measured without allocating an array of them.
  let bytes = 32;
  let count = 0;
  for (const name in value) {
    if (++count >= 2 * ITEMS_MAX) return largeObjectSize(value, depth);
    // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 removes only this form of the test from a for-in loop.
    if (!Object.prototype.hasOwnProperty.call(value, name)) continue;
    const size = estimateSize((value as Record<string, unknown>)[name], depth + 1);
    bytes += size === POINTER ? POINTER : POINTER + size;
  }
  return bytes;
}

function largeObjectSize(value: object, depth: number): number {
  const fields = Object.values(value as Record<string, unknown>);
  return 32 + fields.length * POINTER + sampled(fields, fields.length, depth);
}

/** Estimates the bytes that `length` items reference, excluding their pointers, from an evenly spaced sample. */
function sampled(items: readonly unknown[], length: number, depth: number): number {
  if (length === 0) return 0;
  const step = Math.max(1, Math.floor(length / ITEMS_MAX));
  let total = 0;
  let count = 0;
  for (let index = 0; index < length; index += step) {
    // Not `items[index]`: see `columnar/number-copy-loops.ts`.
    const item = Array.prototype.at.call(items, index) as unknown;
    const size = estimateSize(item, depth + 1);
    total += size === POINTER ? 0 : size;
    count++;
  }
  return (total * length) / count;
}

function* firstOf(items: Iterable<unknown>, count: number): Generator<unknown> {
  let left = count;
  for (const item of items) {
    if (left-- === 0) return;
    yield item;
  }
}
