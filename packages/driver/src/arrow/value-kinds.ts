/** Classifies the values in rows for conversion to Arrow, and reports values that cannot be converted. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isBytes, isDate } from "@volley/engine/lib/plain-object.js";
import { describeRecord } from "@volley/engine/lib/show-value.js";

export type ScalarKind = "boolean" | "number" | "bigint" | "string" | "date" | "bytes";
export type ValueKind = ScalarKind | "null" | "record" | "list" | "map" | "unsupported";

/** The name of the only column when the rows are not records or tuples. */
export const VALUE_COLUMN = "value";

/** Records include class instances. Lists are arrays, Sets and typed arrays other than Uint8Array. */
export function kindOf(value: unknown): ValueKind {
  if (value === null || value === undefined) return "null";
  const type = typeof value;
  if (type === "function" || type === "symbol") return "unsupported";
  if (type !== "object") return type as ScalarKind;
  if (Array.isArray(value)) return "list";
  if (Object.prototype.toString.call(value) === "[object Object]") return "record";
  if (isDate(value)) return "date";
  if (isBytes(value) || value instanceof ArrayBuffer) return "bytes";
  if (value instanceof Set || (ArrayBuffer.isView(value) && "length" in value)) return "list";
  return value instanceof Map ? "map" : "unsupported";
}

/** The path of a struct's field in error messages. The path of the row itself is the empty string. */
export function fieldPath(parent: string, name: string): string {
  return parent === "" ? name : `${parent}.${name}`;
}

export function invalidValue(path: string, value: unknown, problem: string): VolleyError {
  const subject = path === "" ? "a row is" : `field ${JSON.stringify(path)} has the value`;
  return new VolleyError("INVALID_DATA", `toArrow: ${subject} ${describeRecord(value)}, ${problem}`);
}
