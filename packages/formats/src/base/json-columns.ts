/** Columns whose values are free-form JSON. Files hold them as text, and rows as parsed values. */

import { VolleyError } from "volley";
import { warnOnce } from "volley/internal";
import { isRecord, parseJson, type StructType, toJsonText, typeOfPart, type ValueType } from "volley/schema";
import { isChanged } from "./long-numbers.js";

export const JSON_TYPE: ValueType = { kind: "unknown", isJson: true, isNullable: true };

/** Ends the recursion for circular values. */
const DEPTH_MAX = 512;
/** A string, or the digits of a number. Matching strings keeps the digits in them from being taken for numbers. */
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;

export function isJsonColumn(type: ValueType): boolean {
  return type.kind === "unknown" && type.isJson === true;
}

/** Returns the text of a value, or undefined if reading that text would not return an equal value, as for a Date. */
export function jsonTextOf(value: unknown): string | undefined {
  const large = new Set<string>();
  if (!isJsonValue(value, 0, large)) return undefined;
  if (typeof value === "string" && isJsonOfContainer(value))
    warnOnce(
      "VALUE_STORED_DIFFERENTLY",
      "a string that holds JSON is stored in a JSON column as a string, and not as the object or array that it describes. " +
        "A DataFrame returns such a column as text. Parse it with JSON.parse, or write the DataFrame itself",
    );
  const text = toJsonText(value, (_path, _value, problem) => new VolleyError("INVALID_DATA", problem));
  // Without an exponent, a double beyond 2^53 would be read as a bigint.
  const withExponent = (token: string) => (large.has(token) ? Number(token).toExponential() : token);
  return large.size === 0 ? text : text.replace(STRING_OR_NUMBER, withExponent);
}

function isJsonOfContainer(text: string): boolean {
  return /^[[{]/.test(text) && parseDeclaredJson(text) !== text;
}

/** Adds the digits of each double beyond 2^53 to `large`. */
function isJsonValue(value: unknown, depth: number, large: Set<string>): boolean {
  if (value === null || typeof value === "string" || typeof value === "boolean" || typeof value === "bigint")
    return true;
  if (typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER) large.add(String(Math.abs(value)));
  if (typeof value !== "object" || depth > DEPTH_MAX) return Number.isFinite(value);
  const isValid = (part: unknown) => isJsonValue(part, depth + 1, large);
  if (Array.isArray(value)) return !value.includes(undefined) && value.every(isValid);
  if (!isRecord(value) || typeof value.toJSON === "function") return false;
  return Object.values(value).every((field) => field === undefined || isValid(field));
}

/** Parses the text of a JSON column, and warns if that rounds a number. */
export function parseJsonColumn(text: string): unknown {
  const value = parseJson(text);
  if (
    /\d[\d.]{15}/.test(text) &&
    text.match(STRING_OR_NUMBER)?.some((token) => !token.startsWith('"') && isChanged(token))
  )
    warnOnce(
      "PRECISION_LOST",
      "a JSON column has numbers with more digits than a double holds, so they were rounded. To keep all digits, read the column as text, with z.string() in a schema",
    );
  return value;
}

/** Reads a text column that the user's schema declares free-form. Text that is not JSON is a string, which is valid too. */
export function parseDeclaredJson(text: string): unknown {
  try {
    return parseJsonColumn(text);
  } catch {
    // Another writer has stored plain text.
    return text;
  }
}

/** Parquet and Delta have no struct without fields, so a field that is always `{}` becomes a JSON column. */
export function withoutEmptyStructs(row: StructType): StructType {
  const replace = (type: ValueType): ValueType => {
    if (type.kind === "list") return { ...type, item: replace(type.item) };
    if (type.kind === "map") return { ...type, value: replace(type.value) };
    if (type.kind !== "struct") return type;
    return type.fields.length === 0 ? JSON_TYPE : withoutEmptyStructs(type);
  };
  return { ...row, fields: row.fields.map((field) => ({ ...field, type: replace(field.type) })) };
}

/** Returns a value with null for its JSON columns, whose contents have no common type and must not be inferred. */
export function withoutJsonValues(value: unknown, type: ValueType): unknown {
  if (isJsonColumn(type)) return null;
  if (type.kind === "list" && Array.isArray(value)) return value.map((item) => withoutJsonValues(item, type.item));
  if (type.kind === "map" && value instanceof Map)
    return new Map(Array.from(value, ([key, item]) => [key, withoutJsonValues(item, type.value)]));
  if ((type.kind !== "struct" && type.kind !== "map") || !isRecord(value)) return value;
  const fields = Object.entries(value);
  return Object.fromEntries(
    fields.map(([name, field]) => [name, withoutJsonValues(field, typeOfPart(type, { name }))]),
  );
}
