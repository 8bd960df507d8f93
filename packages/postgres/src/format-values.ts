/** Converts values to PostgreSQL's text format. The functions throw TypeError for a value that does not fit. */

import { types } from "node:util";
import {
  bytesOf,
  formatScalar,
  isUnicode,
  kindOf,
  requireStorable,
  savedTimeReporter,
  toJsonText,
  type ValueType,
} from "volley/schema";
import { exactFormatter, formatDate } from "./exact-values.js";

const COPY_ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r" };

/** Returns a function that formats a field of a COPY row for a column of this SQL type. */
export function copyFormatter(type: string, column = ""): (value: unknown) => string {
  const format = formatterOf(type, column);
  return (value) =>
    value === null || value === undefined ? "\\N" : format(value).replace(/[\\\t\n\r]/g, (c) => COPY_ESCAPES[c]!);
}

/** Throws INVALID_ARGUMENT if a column of this SQL type cannot store a field of a schema. */
export function requireStorableField(type: ValueType, sqlType: string, path: string): void {
  const elementType = sqlType.endsWith("[]") ? sqlType.slice(0, -"[]".length) : undefined;
  if (elementType !== undefined && (type.kind === "list" || (type.kind === "struct" && type.isTuple === true))) {
    for (const item of type.kind === "list" ? [type.item] : type.fields.map((field) => field.type))
      requireStorableField(item, item.kind === "list" && !isJson(elementType) ? sqlType : elementType, `${path}[]`);
  } else {
    const name = `a column of type ${sqlType}`;
    requireStorable("saveToPostgres", type, { name, holds: isJson(sqlType) ? "json" : "text" }, path);
  }
}

function isJson(sqlType: string): boolean {
  return sqlType === "json" || sqlType === "jsonb";
}

/** Replaces Dates, which `pg` would format in the local time zone, and leaves other parameters to `pg`. */
export function queryParameter(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(queryParameter);
  return kindOf(value) === "date" ? formatDate(value) : value;
}

function formatterOf(type: string, column: string): (value: unknown) => string {
  if (isJson(type)) return formatJson;
  if (!type.endsWith("[]")) {
    const exact = exactFormatter(type);
    if (exact === undefined) return formatText;
    const report = type.startsWith("timestamp") ? savedTimeReporter(column) : undefined;
    return (value) => {
      report?.(value);
      return exact(value, formatText(value));
    };
  }
  const formatElement = formatterOf(type.slice(0, -"[]".length), column);
  const formatItem = (item: unknown): string => {
    if (item === null || item === undefined) return "NULL";
    // An array in an array of JSON values is a value, not another dimension.
    if (kindOf(item) === "list" && formatElement !== formatJson) return formatArray(item as Iterable<unknown>);
    return `"${formatElement(item).replace(/["\\]/g, "\\$&")}"`;
  };
  const formatArray = (items: Iterable<unknown>): string => `{${Array.from(items, formatItem).join(",")}}`;
  const isChecked = exactFormatter(type.slice(0, -"[]".length)) !== undefined;
  return (value) => {
    if (kindOf(value) === "list" || types.isUint8Array(value)) return formatArray(value as Iterable<unknown>);
    if (isChecked)
      throw new TypeError(`its column has the type ${type}, whose items cannot be checked in a text. Pass an array`);
    return formatText(value);
  };
}

function formatText(value: unknown): string {
  const kind = kindOf(value);
  if (kind === "date") return formatDate(value);
  if (kind === "bytes") return `\\x${Buffer.from(bytesOf(value)!).toString("hex")}`;
  if (kind === "string" && !isUnicode(value)) throw new TypeError("UTF-8 cannot represent its lone surrogate");
  // The server would reject it without naming the column.
  if (typeof value === "string" && value.includes("\0")) throw new TypeError("PostgreSQL cannot store a NUL in text");
  const text = formatScalar(value);
  if (text !== undefined) return text;
  throw new TypeError("an array needs an array or JSON column, and an object needs a JSON column");
}

/** Writes what `saveAsJsonFile` writes, so that a schema converts the value back. */
function formatJson(value: unknown): string {
  return toJsonText(value, (_path, _value, problem) => new TypeError(problem));
}
