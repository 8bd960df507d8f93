/**
 * The default ordering. It is total over all keys, and returns 0 exactly when `keysEqual` is true.
 *
 * Numbers and bigints are ordered together by value, with NaN last, and a number before an equal bigint.
 * Within the other types: strings by UTF-16 code unit, false before true,
 * Dates by time with invalid ones last, byte arrays and arrays by element and then by length, and plain objects by
 * their sorted entries. Different types are ordered by a fixed rank: null, boolean, number or bigint, string, Date,
 * Temporal, bytes, array, object, undefined. An array hole sorts before undefined.
 */

import { nanosecondsOf } from "../values/exact-dates.js";
import { indicesOf, isSparseArray } from "../values/sparse-arrays.js";
import { compareTemporals } from "../values/temporal.js";
import { compositeKind, unsupportedKey } from "./key-kind.js";

const RANK_NULL = 0;
const RANK_BOOLEAN = 1;
const RANK_NUMBER = 2;
const RANK_STRING = 3;
const RANK_DATE = 4;
const RANK_TEMPORAL = 5;
const RANK_BYTES = 6;
const RANK_ARRAY = 7;
const RANK_OBJECT = 8;
const RANK_UNDEFINED = 9;

const COMPOSITE_RANKS = {
  date: RANK_DATE,
  temporal: RANK_TEMPORAL,
  bytes: RANK_BYTES,
  array: RANK_ARRAY,
  object: RANK_OBJECT,
} as const;

/**
 * Returns a negative number if `a` sorts first, a positive number if `b` does, and 0 if they are equal. Throws
 * UNSUPPORTED_KEY for values that cannot be ordered.
 */
export function compareValues(a: unknown, b: unknown): number {
  if (typeof a === "number" && typeof b === "number") return compareNumbers(a, b);
  if (typeof a === "string" && typeof b === "string") return a < b ? -1 : a > b ? 1 : 0;
  return compareAt(a, b, 0);
}

/** Equivalent to `compareValues(a, b) > 0`, but compares strings once instead of twice. */
export function isGreater(a: unknown, b: unknown): boolean {
  if (typeof a === "number" && typeof b === "number" && a === a) return a > b;
  return typeof a === "string" && typeof b === "string" ? a > b : compareAt(a, b, 0) > 0;
}

/** Orders numbers by value, with NaN last and -0 equal to 0. */
function compareNumbers(a: number, b: number): number {
  if (a < b) return -1;
  if (a > b) return 1;
  if (a === b) return 0;
  return (a !== a ? 1 : 0) - (b !== b ? 1 : 0);
}

/** JavaScript compares a number with a bigint exactly. They are different keys even if their values are equal. */
function compareNumerics(a: number | bigint, b: number | bigint): number {
  if (a < b) return -1;
  if (a > b) return 1;
  const byNaN = Number(Number.isNaN(a)) - Number(Number.isNaN(b));
  return byNaN || Number(typeof a === "bigint") - Number(typeof b === "bigint");
}

/** Lexicographic order of unsigned bytes, the same as `Buffer.compare`. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    if (a[i] !== b[i]) return a[i]! - b[i]!;
  }
  return a.length - b.length;
}

function compareAt(a: unknown, b: unknown, depth: number): number {
  const rank = rankOf(a, depth);
  const difference = rank - rankOf(b, depth);
  if (difference !== 0) return difference;
  switch (rank) {
    case RANK_NUMBER:
      return compareNumerics(a as number | bigint, b as number | bigint);
    case RANK_DATE:
      return (
        compareNumbers((a as Date).getTime(), (b as Date).getTime()) ||
        nanosecondsOf(a as Date) - nanosecondsOf(b as Date)
      );
    case RANK_TEMPORAL:
      return compareTemporals(a as object, b as object);
    case RANK_BYTES:
      return compareBytes(a as Uint8Array, b as Uint8Array);
    case RANK_ARRAY:
      return compareArrays(a as readonly unknown[], b as readonly unknown[], depth + 1);
    case RANK_OBJECT:
      return compareObjects(a as Readonly<Record<string, unknown>>, b as Readonly<Record<string, unknown>>, depth + 1);
    default:
      return (a as string) < (b as string) ? -1 : (a as string) > (b as string) ? 1 : 0; // strings, booleans, null, undefined
  }
}

function rankOf(value: unknown, depth: number): number {
  switch (typeof value) {
    case "number":
    case "bigint":
      return RANK_NUMBER;
    case "string":
      return RANK_STRING;
    case "boolean":
      return RANK_BOOLEAN;
    case "undefined":
      return RANK_UNDEFINED;
    case "object":
      return value === null ? RANK_NULL : COMPOSITE_RANKS[compositeKind(value, depth)];
    default:
      throw unsupportedKey(`a ${typeof value}`);
  }
}

function compareArrays(a: readonly unknown[], b: readonly unknown[], depth: number): number {
  const shared = Math.min(a.length, b.length);
  const indices = isSparseArray(a) && isSparseArray(b) ? indicesOf(a, b).filter((i) => i < shared) : undefined;
  const count = indices?.length ?? shared;
  for (let at = 0; at < count; at++) {
    const i = indices?.[at] ?? at;
    const order = compareAt(a[i], b[i], depth);
    if (order !== 0) return order;
    if (a[i] === undefined && i in a !== i in b) return i in a ? 1 : -1;
  }
  return a.length - b.length;
}

function compareObjects(
  a: Readonly<Record<string, unknown>>,
  b: Readonly<Record<string, unknown>>,
  depth: number,
): number {
  const aNames = Object.keys(a).sort();
  const bNames = Object.keys(b).sort();
  const shared = Math.min(aNames.length, bNames.length);
  for (let i = 0; i < shared; i++) {
    const aName = aNames[i]!;
    const bName = bNames[i]!;
    if (aName !== bName) return aName < bName ? -1 : 1;
    const order = compareAt(a[aName], b[bName], depth);
    if (order !== 0) return order;
  }
  return aNames.length - bNames.length;
}
