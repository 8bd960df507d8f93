/** Converts columns to and from the forms in which CSV and JSON files have them, on every route. */

import type { ValueType } from "volley/schema";
import { INVALID_DATA_MARK } from "../base/duckdb.js";
import { quoteName, quoteString } from "../base/sql-text.js";
import { parsedTime } from "./misread-text.js";
import { childType, type Field, isFloat, type SqlType } from "./sql-type.js";

type Convert = (sql: string, scalar: SqlType, declared: ValueType | undefined) => string;

/**
 * Returns the expression to write for `sql`. As in `saveAsJsonFile`, bytes are base64, the decimals of a zod schema are
 * strings, and so are NaN and the infinities, which JSON lacks.
 */
export function declaredText(sql: string, { name, type, declared }: Field, isJson: boolean): string {
  return mapScalars(sql, type, declared, (value, scalar, kind) => {
    if (kind?.kind === "decimal" && scalar.id === "DECIMAL") return `CAST(${value} AS VARCHAR)`;
    if (scalar.id === "BLOB") return `to_base64(${value})`;
    if (isFloat(scalar)) return floatText(value, scalar, isJson);
    if (!isJson) return value;
    if (scalar.id === "TIMESTAMP_TZ") return isoInstant(value);
    if (scalar.sql !== "JSON" && !["VARIANT", "UNION", "TUPLE"].includes(scalar.id)) return value;
    const hasWord = String.raw`regexp_matches(CAST(to_json(${value}) AS VARCHAR), '(?i)^("([^"\\]|\\.)*"|[^"])*(nan|inf)')`;
    const problem = `${INVALID_DATA_MARK}column "${name}" has NaN or an infinity inside a ${scalar.sql} value, which JSON lacks. Replace it with null`;
    return `CASE WHEN ${hasWord} THEN error(${quoteString(problem)}) ELSE ${value} END`;
  });
}

function floatText(value: string, { id }: SqlType, isJson: boolean): string {
  const written = (sql: string) => (isJson ? `to_json(${sql})` : `CAST(${sql} AS VARCHAR)`);
  // DuckDB would write "nan" and "inf", which the readers take for text.
  const word = `CASE WHEN isnan(${value}) THEN 'NaN' WHEN ${value} > 0 THEN 'Infinity' ELSE '-Infinity' END`;
  // JavaScript's numbers are DOUBLEs, so an id of 7 would otherwise be written as 7.0.
  const isWhole = `${value} = trunc(${value})`;
  const digits = `regexp_replace(CAST(${value} AS VARCHAR), '[.]0$', '')`;
  // A cast is faster than that pattern. It gives the same digits, except for -0 and for numbers that the type rounds.
  const isExact = `abs(${value}) < ${id === "FLOAT" ? 2 ** 24 : 2 ** 53} AND (${value} <> 0 OR NOT signbit(${value}))`;
  return `CASE WHEN ${isWhole} AND ${isExact} THEN ${written(`CAST(${value} AS BIGINT)`)}
    WHEN NOT isfinite(${value}) THEN ${written(word)} WHEN ${isWhole} THEN ${isJson ? `CAST(${digits} AS JSON)` : digits}
    ELSE ${written(value)} END`;
}

/** JSON readers recognize an instant in the form of `Date.toJSON`, but not in DuckDB's own. Microseconds are kept. */
function isoInstant(value: string): string {
  const text = `strftime(make_timestamp(epoch_us(${value})), '%Y-%m-%dT%H:%M:%S.%fZ')`;
  const hasFourDigits = `${value} >= TIMESTAMPTZ '0001-01-01 00:00:00+00' AND ${value} < TIMESTAMPTZ '10000-01-01 00:00:00+00'`;
  return `CASE WHEN ${hasFourDigits} THEN replace(${text}, '000Z', 'Z') ELSE CAST(${value} AS VARCHAR) END`;
}

/** Returns `sql`, which has text in place of the bytes of `type` and perhaps of its instants, with those decoded. */
export function decodedText(sql: string, type: SqlType, hasInstants: boolean): string {
  return mapScalars(sql, type, undefined, (value, scalar) => {
    if (scalar.id === "BLOB") return `from_base64(${value})`;
    return hasInstants && scalar.id === "TIMESTAMP_TZ" ? parsedTime(value, scalar) : value;
  });
}

/** Applies `convert` at any depth. A map of a zod schema becomes an array of pairs, unless it is a record. */
function mapScalars(sql: string, type: SqlType, declared: ValueType | undefined, convert: Convert, depth = 0): string {
  const item = `x${depth}`;
  const inner = (value: string, index: number, kind: ValueType | undefined) =>
    mapScalars(value, childType(type, index), kind, convert, depth + 1);
  if (type.id === "LIST" || type.id === "ARRAY") {
    const element = inner(item, 0, declared?.kind === "list" ? declared.item : undefined);
    return element === item ? sql : `list_transform(${sql}, lambda ${item}: ${element})`;
  }
  if (type.id === "MAP") {
    const map = declared?.kind === "map" ? declared : undefined;
    const isObject = map === undefined || map.isObject === true;
    const key = `struct_extract(${item}, 'key')`;
    const value = `struct_extract(${item}, 'value')`;
    // The keys of an object are strings anyway.
    const pair = `${isObject && isFloat(childType(type)) ? key : inner(key, 0, map?.key)}, ${inner(value, 1, map?.value)}`;
    const entries = (maker: string) => `list_transform(map_entries(${sql}), lambda ${item}: ${maker}(${pair}))`;
    if (!isObject) return entries("json_array");
    return pair === `${key}, ${value}` ? sql : `map_from_entries(${entries("row")})`;
  }
  if (type.id !== "STRUCT") return convert(sql, type, declared);
  const fields = type.children.map(({ name }, index) => {
    const field = declared?.kind === "struct" ? declared.fields.find((each) => each.name === name) : undefined;
    const stored = `struct_extract_at(${sql}, ${index + 1})`;
    return { name, stored, value: inner(stored, index, field?.type) };
  });
  if (fields.every(({ stored, value }) => stored === value)) return sql;
  const items = fields.map(({ name, value }) => `${quoteName(name)} := ${value}`);
  return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${items.join(", ")}) END`;
}
