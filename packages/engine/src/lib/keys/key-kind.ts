/**
 * Classifies the values that can be keys and rejects all others. Composite keys are hashed and compared recursively, so
 * a depth limit turns cycles and extreme nesting into an error instead of a stack overflow.
 */

import { VolleyError } from "../errors.js";
import { isBytes, isDate, isPlainObject } from "../values/plain-object.js";
import { temporalTypeOf } from "../values/temporal.js";

/** Deeper keys are rejected. No realistic key nests this far, but a cyclic one does. */
const KEY_DEPTH_MAX = 200;

export type CompositeKind = "date" | "temporal" | "bytes" | "array" | "object";

/**
 * Returns the kind of a composite key. Throws UNSUPPORTED_KEY for objects without value semantics, such as class
 * instances and Maps.
 */
export function compositeKind(value: object, depth: number): CompositeKind {
  const kind = hashedKind(value, depth);
  // Checked last, because it is slower than all the other checks.
  if (kind === "object" && Object.getOwnPropertySymbols(value).length > 0)
    throw unsupportedKey("an object with symbol properties");
  return kind;
}

/** Like `compositeKind`, for part of an already hashed key. Skips the symbol check, which hashing has done. */
export function hashedKind(value: object, depth: number): CompositeKind {
  if (depth > KEY_DEPTH_MAX)
    throw new VolleyError("UNSUPPORTED_KEY", `a key nests deeper than ${KEY_DEPTH_MAX} levels, or contains itself`);
  if (Array.isArray(value)) return "array";
  if (isPlainObject(value)) return "object";
  if (isDate(value)) return "date";
  if (isBytes(value)) return "bytes";
  if (temporalTypeOf(value) !== undefined) return "temporal";
  if (JSON.isRawJSON(value)) throw unsupportedKey("a result of JSON.rawJSON");
  const name: unknown = value.constructor?.name;
  const what = `an instance of ${typeof name === "string" && name !== "" ? name : "a class without a name"}`;
  throw unsupportedKey(
    what,
    "toJSON" in value ? ". Use JSON.stringify(value) to group or join, and Number(value) to sort amounts or times" : "",
  );
}

export function unsupportedKey(what: string, advice = ""): VolleyError {
  return new VolleyError(
    "UNSUPPORTED_KEY",
    `${what} cannot be a key: keys are primitives, Dates, Temporal values, Uint8Arrays and Buffers, and arrays and plain objects of these${advice}`,
  );
}

/** Returns the error for a primitive or function that cannot be a key. */
export function unsupportedPrimitive(value: unknown): VolleyError {
  return unsupportedKey(`a ${typeof value}`);
}
