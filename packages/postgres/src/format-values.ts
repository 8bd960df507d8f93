/** Converts values to PostgreSQL's text format. The functions throw TypeError for a value that does not fit. */

import { types } from "node:util";

const COPY_ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r" };

/** Returns a function that formats a field of a COPY row for a column of this SQL type. */
export function copyFormatter(type: string): (value: unknown) => string {
  const format = formatterOf(type);
  return (value) =>
    value === null || value === undefined ? "\\N" : format(value).replace(/[\\\t\n\r]/g, (c) => COPY_ESCAPES[c]!);
}

/** Replaces Dates, which `pg` would format in the local time zone, and leaves other parameters to `pg`. */
export function queryParameter(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(queryParameter);
  return types.isDate(value) ? formatDate(value) : value;
}

function formatterOf(type: string): (value: unknown) => string {
  if (type === "json" || type === "jsonb") return formatJson;
  if (!type.endsWith("[]")) return formatScalar;
  const formatElement = formatterOf(type.slice(0, -"[]".length));
  const formatItem = (item: unknown): string => {
    if (item === null || item === undefined) return "NULL";
    // An array in an array of JSON values is a value, not another dimension.
    if (Array.isArray(item) && formatElement !== formatJson) return formatArray(item);
    return `"${formatElement(item).replace(/["\\]/g, "\\$&")}"`;
  };
  const formatArray = (items: Iterable<unknown>): string => `{${Array.from(items, formatItem).join(",")}}`;
  return (value) =>
    Array.isArray(value) || types.isTypedArray(value) || types.isSet(value) ? formatArray(value) : formatScalar(value);
}

function formatScalar(value: unknown): string {
  if (typeof value === "string") return value;
  if (typeof value === "number") return Object.is(value, -0) ? "-0" : String(value);
  if (typeof value === "bigint" || typeof value === "boolean") return String(value);
  if (types.isDate(value)) return formatDate(value);
  if (types.isUint8Array(value)) return `\\x${Buffer.from(value).toString("hex")}`;
  throw new TypeError("an array needs an array or JSON column, and an object needs a JSON column");
}

function formatDate(date: Date): string {
  if (Number.isNaN(date.getTime())) throw new TypeError("the Date is invalid");
  const year = date.getUTCFullYear();
  const afterYear = date.toISOString().replace(/^[+-]?\d+/, "");
  return `${String(year > 0 ? year : 1 - year).padStart(4, "0")}${afterYear}${year > 0 ? "" : " BC"}`;
}

/** Bigints become strings, and collections become arrays, as in `saveAsTextFile`. */
function formatJson(value: unknown): string {
  return JSON.stringify(value, (_, item: unknown) => {
    if (typeof item === "function" || typeof item === "symbol")
      throw new TypeError(`JSON cannot hold a ${typeof item}`);
    if (typeof item === "bigint" || (typeof item === "number" && !Number.isFinite(item))) return String(item);
    return types.isMap(item) || types.isSet(item) || types.isTypedArray(item)
      ? Array.from(item as Iterable<unknown>)
      : item;
  });
}
