/** Recognizes the copy of an object, which `===` does not take for the original. */

// biome-ignore lint/correctness/noNodejsModules: this is a pure comparison
import { isDeepStrictEqual, types } from "node:util";
import { enumNameOf } from "./enum-members.js";
import { isObject, isPlainObject } from "./plain-object.js";

export const COPY_ADVICE =
  "Objects in rows are copied by parallelize, caches, shuffles and results. Compare a field such as an id or a name instead";

/** The quick comparison looks at this many members of an object, and at this many levels. */
const MEMBERS_MAX = 8;
const DEPTH_MAX = 3;

/** Whether two values are distinct objects with equal contents. It is cheap for objects that differ early. */
export function isCopy(a: unknown, b: unknown): boolean {
  if (a === b || !isObject(a) || !isObject(b) || differEarly(a, b, DEPTH_MAX)) return false;
  if (isEnumMember(a) || isEnumMember(b) || hasOnlyHiddenState(a)) return false;
  try {
    return isDeepStrictEqual(a, b);
  } catch {
    // A very deep value, or a getter in it, must not fail a program that only compares references.
    return false;
  }
}

/** All instances of a class that has only private fields look equal. */
function hasOnlyHiddenState(value: object): boolean {
  if (isPlainObject(value) || types.isDate(value) || Symbol.iterator in value) return false;
  return Object.keys(value).length === 0;
}

/** A member keeps its identity in rows, so what equals it is not its copy. */
export function isEnumMember(value: object): boolean {
  return enumNameOf(value, Object.getPrototypeOf(value)) !== undefined;
}

/** Getters and proxies count as differences, so that they do not run. */
function differEarly(a: unknown, b: unknown, depth: number): boolean {
  if (!isObject(a) || !isObject(b)) return !Object.is(a, b);
  if (types.isProxy(a) || types.isProxy(b)) return true;
  if (depth === 0) return false;
  if (Array.isArray(a) || ArrayBuffer.isView(a)) {
    for (let index = 0; index < MEMBERS_MAX; index++) {
      if (differEarly(a[index], b[index], depth - 1)) return true;
    }
    return false;
  }
  let numMembers = 0;
  for (const key in a) {
    const ofA = Object.getOwnPropertyDescriptor(a, key);
    const ofB = Object.getOwnPropertyDescriptor(b, key);
    if (ofA?.get !== undefined || ofB?.get !== undefined || differEarly(ofA?.value, ofB?.value, depth - 1)) return true;
    numMembers++;
    if (numMembers === MEMBERS_MAX) break;
  }
  return false;
}
