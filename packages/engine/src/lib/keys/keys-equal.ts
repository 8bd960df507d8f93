/** Equality of keys by value. */

import { nanosecondsOf } from "../values/exact-dates.js";
import { isDate } from "../values/plain-object.js";
import { indicesOf, isSparseArray } from "../values/sparse-arrays.js";
import { temporalKey } from "../values/temporal.js";
import { type CompositeKind, compositeKind, hashedKind } from "./key-kind.js";
import { compareBytes } from "./ordering.js";

/**
 * Whether two keys are equal by value. NaN equals NaN, -0 equals 0, and 1 differs from 1n. Throws UNSUPPORTED_KEY for
 * invalid keys.
 */
export function keysEqual(a: unknown, b: unknown): boolean {
  return equalAt(a, b, 0, compositeKind);
}

/** Like `keysEqual`, for keys that have been hashed and are therefore known to be valid. */
export function hashedKeysEqual(a: unknown, b: unknown): boolean {
  return equalAt(a, b, 0, hashedKind);
}

/** Like `keysEqual`, but ignores the digits of Dates below a millisecond, which Volley 0.1 dropped from the keys that it stored. */
export function roundedKeysEqual(a: unknown, b: unknown): boolean {
  return equalAt(a, b, 0, (value, depth) => (isDate(value) ? "millisecond" : compositeKind(value, depth)));
}

type KindOf = (value: object, depth: number) => CompositeKind | "millisecond";

function equalAt(a: unknown, b: unknown, depth: number, kindOf: KindOf): boolean {
  if (a === b && (typeof a !== "object" || a === null)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return a !== a && b !== b;
  const kind = kindOf(a, depth);
  if (kind !== kindOf(b, depth)) return false;
  if (kind === "array") return arraysEqual(a as readonly unknown[], b as readonly unknown[], depth + 1, kindOf);
  if (kind === "date" && nanosecondsOf(a as Date) !== nanosecondsOf(b as Date)) return false;
  if (kind === "date" || kind === "millisecond") return Object.is((a as Date).getTime(), (b as Date).getTime());
  if (kind === "temporal") return temporalKey(a) === temporalKey(b);
  if (kind === "bytes") return compareBytes(a as Uint8Array, b as Uint8Array) === 0;
  return objectsEqual(
    a as Readonly<Record<string, unknown>>,
    b as Readonly<Record<string, unknown>>,
    depth + 1,
    kindOf,
  );
}

function arraysEqual(a: readonly unknown[], b: readonly unknown[], depth: number, kindOf: KindOf): boolean {
  if (a.length !== b.length) return false;
  if (isSparseArray(a)) return indicesOf(a, b).every((i) => i in a && i in b && equalAt(a[i], b[i], depth, kindOf));
  for (let i = 0; i < a.length; i++) {
    if (!equalAt(a[i], b[i], depth, kindOf)) return false;
    if (a[i] === undefined && i in a !== i in b) return false;
  }
  return true;
}

function objectsEqual(
  a: Readonly<Record<string, unknown>>,
  b: Readonly<Record<string, unknown>>,
  depth: number,
  kindOf: KindOf,
): boolean {
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  for (const name of names) {
    if (!Object.hasOwn(b, name) || !equalAt(a[name], b[name], depth, kindOf)) return false;
  }
  return true;
}
