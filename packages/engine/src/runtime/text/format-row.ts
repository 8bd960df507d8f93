/** Formats a row as a line of text for `saveAsTextFile` and `pipe`. docs/guide/files.md lists the conversions. */

import { VolleyError } from "../../lib/errors.js";
import { exactIsoText, nanosecondsOf } from "../../lib/values/exact-dates.js";
import { isDate, isPlainObject } from "../../lib/values/plain-object.js";
import { temporalTypeOf } from "../../lib/values/temporal.js";

/**
 * Returns primitives as `String` formats them, Dates in ISO 8601 form, and other objects as JSON. A value that
 * `JSON.stringify` would drop or empty is converted; if there is no conversion, throws ROW_NOT_TRANSFERABLE.
 */
export function formatRow(row: unknown): string {
  if (typeof row === "string") return row;
  if (row === null || (typeof row !== "object" && typeof row !== "function" && typeof row !== "symbol"))
    return String(row);
  if (typeof row === "object" && isDate(row)) return Number.isNaN(row.getTime()) ? String(row) : exactIsoText(row);
  if (typeof row === "object" && temporalTypeOf(row) !== undefined) return String(row);
  try {
    const json: string | undefined = JSON.stringify(row, replacer);
    if (json === undefined) throw new TypeError("its toJSON method returns undefined");
    return json;
  } catch (cause) {
    // Also reached by circular rows, rows nested deeper than the stack, and `toJSON` methods that throw.
    const why = cause instanceof Error ? cause.message.split("\n")[0]! : String(cause);
    throw new VolleyError(
      "ROW_NOT_TRANSFERABLE",
      `a row cannot be converted to JSON (${why}); map it to a string first`,
      {
        cause,
      },
    );
  }
}

/** `JSON.stringify` has already applied the value's `toJSON` method, if it has one. */
function replacer(this: object, key: string, value: unknown): unknown {
  switch (typeof value) {
    case "string": {
      const original: unknown = value.endsWith("Z") && Object.getOwnPropertyDescriptor(this, key)?.value;
      return original instanceof Date && nanosecondsOf(original) !== 0 ? exactIsoText(original) : value;
    }
    case "number":
      return Number.isFinite(value) ? value : String(value);
    case "bigint":
      return JSON.rawJSON(String(value));
    case "function":
    case "symbol":
      throw unsupported(key, `is a ${typeof value}`);
    case "object": {
      if (value !== null) return convertObject(key, value);
      // The `toJSON` method of an invalid Date returns null.
      const original: unknown = Object.getOwnPropertyDescriptor(this, key)?.value;
      return original instanceof Date ? String(original) : null;
    }
    default:
      return value;
  }
}

function convertObject(key: string, value: object): unknown {
  if (Array.isArray(value)) {
    // The extra properties of a regular expression match only describe where its elements came from.
    if (!("index" in value && "input" in value)) rejectNamedProperties(key, value);
    return value;
  }
  if (isPlainObject(value)) {
    rejectSymbolKeys(key, value);
    return value;
  }
  if (JSON.isRawJSON(value)) return value;
  if (value instanceof Set || value instanceof Map) {
    rejectNamedProperties(key, value);
    return Array.from(value as Iterable<unknown>);
  }
  if (value instanceof ArrayBuffer || value instanceof SharedArrayBuffer) return Array.from(new Uint8Array(value));
  if (value instanceof DataView) return Array.from(new Uint8Array(value.buffer, value.byteOffset, value.byteLength));
  if (ArrayBuffer.isView(value)) return Array.from(value as Uint8Array);
  if (value instanceof RegExp) return String(value);
  if (value instanceof Error) return errorFields(value);
  if (value instanceof Number || value instanceof BigInt || value instanceof String || value instanceof Boolean)
    return replacer.call(value, key, value.valueOf());
  if (Object.keys(value).length === 0 || hasPrivateMembers(Object.getPrototypeOf(value) as object)) {
    const name = value.constructor?.name || Object.prototype.toString.call(value).slice(8, -1);
    throw unsupported(key, `is an instance of ${name}, which has private state and no toJSON method`);
  }
  rejectSymbolKeys(key, value);
  return value;
}

/** An Error's standard properties are not enumerable, so JSON would omit them. */
function errorFields(error: Error): object {
  const { name, message, cause, errors } = error as AggregateError;
  const parts = error instanceof SuppressedError ? { error: error.error, suppressed: error.suppressed } : {};
  return Object.assign({ name, message, cause, errors }, parts, error);
}

/** For collections that are written as JSON arrays. Index keys are enumerated first, so the last key decides. */
function rejectNamedProperties(key: string, collection: object): void {
  const last = Object.keys(collection).at(-1);
  if (last === undefined || (Array.isArray(collection) && String(Number(last) >>> 0) === last)) return;
  throw unsupported(key, `has the property ${JSON.stringify(last)}, which a JSON array cannot hold`);
}

function rejectSymbolKeys(key: string, value: object): void {
  for (const symbol of Object.getOwnPropertySymbols(value)) {
    if (Object.prototype.propertyIsEnumerable.call(value, symbol))
      throw unsupported(key, `has the key ${String(symbol)}`);
  }
}

const prototypeToHasPrivateMembers = new WeakMap<object, boolean>();

/** Private members cannot be found by reflection, so this searches the source of the class and its base classes. */
function hasPrivateMembers(prototype: object | null): boolean {
  if (prototype === null) return false;
  let result = prototypeToHasPrivateMembers.get(prototype);
  if (result === undefined) {
    const owner: unknown = prototype.constructor;
    const source = typeof owner === "function" ? Function.prototype.toString.call(owner) : "";
    result = /\bthis\.#/.test(source) || hasPrivateMembers(Object.getPrototypeOf(prototype) as object | null);
    prototypeToHasPrivateMembers.set(prototype, result);
  }
  return result;
}

function unsupported(key: string, problem: string): TypeError {
  return new TypeError(`${key === "" ? "the row" : `the value at ${JSON.stringify(key)}`} ${problem}`);
}
