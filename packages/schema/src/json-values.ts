/** The JSON form of values, for JSON files and JSON columns. convert.ts is its inverse. */

import { formatScalar } from "./text-values.js";
import { childPath, isRecord, kindOf } from "./values.js";

/** Ends the recursion for circular rows. */
const DEPTH_MAX = 512;

type Invalid = (path: string, value: unknown, problem: string) => Error;

/**
 * Like `JSON.stringify`, but converts the values that it would reject, drop or replace with null. Bigints become numbers with
 * all their digits. Dates, bytes (base64) and numbers that are not finite become strings, Sets become arrays, and Maps
 * become arrays of pairs.
 *
 * @param invalid creates the error for a value that JSON cannot hold, such as a function
 * @example toJsonText(row, (path, value, problem) => new Error(`${path}: ${problem}`))
 */
export function toJsonText(value: unknown, invalid: Invalid): string {
  return JSON.stringify(toJson(value, "", 0, invalid));
}

/** Follows each value in the text of a batch. */
const MARK = "~~";

/** Like `toJsonText` for each value. One call of `JSON.stringify` takes a third of the time of many. @internal */
export function toJsonTexts(values: readonly unknown[], invalid: Invalid): string[] {
  const marked: unknown[] = [];
  for (const value of values) marked.push(toJson(value, "", 0, invalid), MARK);
  const strings = `${JSON.stringify(marked).slice(1, -1)},`.split(`,"${MARK}",`).slice(0, -1);
  // There are more pieces only if a list in a value has the mark too.
  return strings.length === values.length ? strings : values.map((_, at) => JSON.stringify(marked[2 * at]));
}

function toJson(value: unknown, path: string, depth: number, invalid: Invalid): unknown {
  if (value === null || value === undefined) return null;
  if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)) return value;
  if (typeof value === "bigint") return JSON.rawJSON(String(value));
  if (depth > DEPTH_MAX) throw invalid(path.split(".")[0]!, value, "it is circular or nested too deeply");
  // Most values are of these two kinds, and `kindOf` would take longer than copying them.
  if (Array.isArray(value)) return toJsonList(value, path, depth, invalid);
  if (Object.getPrototypeOf(value) === Object.prototype && !("toJSON" in (value as object)))
    return toJsonObject(value as Record<string, unknown>, path, depth, invalid);
  const kind = kindOf(value);
  // A Map becomes a list of pairs, as in saveAsTextFile.
  if (kind === "list" || kind === "map") return toJsonList([...(value as Iterable<unknown>)], path, depth, invalid);
  if (kind === undefined && JSON.isRawJSON(value)) return value;
  const { toJSON } = value as { toJSON?: unknown };
  if (typeof toJSON === "function" && kind !== "date" && kind !== "bytes")
    return toJson(toJSON.call(value), path, depth + 1, invalid);
  if (isRecord(value)) return toJsonObject(value, path, depth, invalid);
  const text = formatScalar(value);
  if (text === undefined) throw invalid(path, value, "JSON cannot hold it. Convert it with map first");
  return text;
}

function toJsonList(items: readonly unknown[], path: string, depth: number, invalid: Invalid): unknown[] {
  const list: unknown[] = [];
  for (const item of items) list.push(toJson(item, path, depth + 1, invalid));
  return list;
}

function toJsonObject(
  record: Record<string, unknown>,
  path: string,
  depth: number,
  invalid: Invalid,
): Record<string, unknown> {
  // Assigning to a copy also works for a field named __proto__.
  const object = { ...record };
  for (const name of Object.keys(object)) {
    const value = object[name];
    if (value !== undefined && typeof value !== "string" && !Number.isFinite(value))
      object[name] = toJson(value, childPath(path, name), depth + 1, invalid);
  }
  return object;
}
