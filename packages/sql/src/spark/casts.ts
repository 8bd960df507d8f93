/** Spark's casts, in its ANSI mode. DuckDB's own round numbers, drop offsets and accept more text. */

import { VolleyError } from "volley";
import { castTo } from "../analysis/schema.js";
import { quoteName } from "../base/sql-text.js";
import { tableSqlType } from "../types/delta-types.js";
import {
  childType,
  isFloat,
  isNumeric,
  isOneOf,
  isTimestamp,
  isZoned,
  type SqlType,
  type TypeId,
} from "../types/sql-type.js";
import { asDouble, exact, isDecimal } from "./conversions.js";
import { instantAt, localTimeAt, parseInstant } from "./instants.js";
import { DOUBLE_DIGITS, doubleAsDecimal } from "./numbers.js";
import { Operand } from "./operand.js";
import { fromText, type OnError, parseFractional, parseInteger, withFractionAdvice } from "./parse-text.js";
import { choose, eachItem, once, sortedMap } from "./templates.js";
import { sparkType } from "./text/parse-columns.js";
import { castText, scalarText } from "./value-text.js";

const INTEGER = /^(u?(tiny|small|big|huge)?int(eger|\d+)?|short|long|signed)$/;
const FRACTIONAL = /^(double( precision)?|real|float[48]?|(dec|decimal|numeric) ?\(.*\))$/;

/** The names by which `sparkCast` knows the types that DuckDB writes otherwise. */
const SPARK_NAMES: Partial<Record<TypeId, string>> = {
  TIMESTAMP: "timestamp_ntz",
  TIMESTAMP_TZ: "timestamp",
  BLOB: "binary",
};

export const sparkName = (type: SqlType) => SPARK_NAMES[type.id] ?? type.sql;

/** JSON is not text here, because DuckDB's casts read it as JSON. */
const isText = ({ type }: Operand) => type.sql === "VARCHAR";

/** Returns a cast to a type that the user wrote. Spark's `timestamp` is an instant, which DuckDB calls TIMESTAMPTZ. */
export function sparkCast(x: Operand, written: string, onError: OnError): string {
  const name = written
    .toLowerCase()
    .replace(/\s+not\s+null\s*$/, "")
    .trim();
  const parsed = sparkType(written);
  const target = parsed && tableSqlType(parsed);
  if (target !== undefined && target.children.length > 0) return castToNested(x, target, onError);
  const type = target === undefined || INTEGER.test(name) ? name : target.sql.toLowerCase();
  if (/^timestamp(tz|_ltz)?$/.test(name)) return asInstant(x, onError);
  if (name === "date") return asDate(x, onError);
  if (/^(string|text|varchar( ?\(\d+\))?)$/.test(name)) return castToString(x, onError);
  if (name === "binary") return isText(x) ? `encode(${x})` : plainCast(x.sql, type, onError);
  if (INTEGER.test(type)) return castToInteger(x, type, onError);
  if (INTEGER.test(type.replace(/(\[\d*\])+$/, ""))) return plainCast(truncatedItems(x.sql, x.type), type, onError);
  if (FRACTIONAL.test(type)) return castToFractional(x, type, onError);
  if (/^bool(ean)?$/.test(name)) return castToBoolean(x, type, onError);
  // The names of a struct's fields keep their case.
  return plainCast(x.sql, type === name ? written : type, onError);
}

function plainCast(sql: string, type: string, onError: OnError): string {
  return `${onError === "null" ? "TRY_" : ""}${castTo(sql, type)}`;
}

/** Casts each part as a value of its own. As in Spark, the fields of a struct go by position. */
function castToNested(x: Operand, target: SqlType, onError: OnError): string {
  const part = (sql: string, index: number): string => {
    const value = new Operand(sql, childType(x.type, index));
    const type = childType(target, index);
    return type.children.length > 0 ? castToNested(value, type, onError) : sparkCast(value, sparkName(type), onError);
  };
  if (x.type.id === "SQLNULL" || x.type.id === "UNKNOWN")
    return `CASE WHEN ${x} IS NOT NULL THEN CAST(error('the type of a value to cast is not known') AS ${target.sql}) END`;
  if (x.type.id !== target.id || x.type.children.length !== target.children.length)
    throw new VolleyError(
      "SQL_ANALYSIS",
      `a ${x.type.sql} cannot be cast to ${target.sql}. To parse text, use fromJson`,
    );
  if (target.id === "LIST") return `CAST(${eachItem(x, (item) => part(item, 0))} AS ${target.sql})`;
  const converted = once([x], (value) => {
    const side = (name: string, index: number) => eachItem(`${name}(${value})`, (item) => part(item, index));
    if (target.id === "MAP") return sortedMap(side("map_keys", 0), side("map_values", 1));
    const fields = target.children.map(
      ({ name }, index) => `${quoteName(name)} := ${part(`struct_extract_at(${value}, ${index + 1})`, index)}`,
    );
    return `CASE WHEN ${value} IS NOT NULL THEN struct_pack(${fields.join(", ")}) END`;
  });
  return `CAST(${converted} AS ${target.sql})`;
}

function castToString(x: Operand, onError: OnError): string {
  if (x.type.id === "BLOB" && onError === "null") return once([x], (bytes) => `try(decode(${bytes}))`);
  return castText(x.sql, x.type);
}

/** Spark makes 2 of 2.7, and DuckDB 3. */
function castToInteger(x: Operand, type: string, onError: OnError): string {
  if (isText(x)) return fromText(x, (text) => parseInteger(text, type), type, withFractionAdvice(onError));
  // A long list of constants is planned faster without the calls.
  if (x.known.isConstant && /^-?\d+\.\d*$/.test(x.sql)) return plainCast(x.sql.split(".")[0] as string, type, onError);
  if (isFloat(x.type) || isDecimal(x)) return plainCast(`trunc(${x})`, type, onError);
  return plainCast(isTimestamp(x.type) ? `floor(${unixSeconds(x)})` : x.sql, type, onError);
}

function castToFractional(x: Operand, type: string, onError: OnError): string {
  if (isText(x)) return fromText(x, (text) => parseFractional(text, type), type, onError);
  if (isTimestamp(x.type)) return plainCast(unixSeconds(x), type, onError);
  const [, precision, scale = "0"] = /^(?:dec|decimal|numeric) ?\( *(\d+) *(?:, *(\d+) *)?\)$/.exec(type) ?? [];
  if (precision === undefined)
    return plainCast(isDecimal(x) && exact(x).precision > DOUBLE_DIGITS ? asDouble(x) : x.sql, type, onError);
  if (!isFloat(x.type)) return plainCast(x.sql, type, onError);
  const digits = { precision: Number(precision), scale: Number(scale) };
  return doubleAsDecimal(x.type.id === "FLOAT" ? asDouble(x) : x.sql, digits, onError === "null" ? "TRY_CAST" : "CAST");
}

function castToBoolean(x: Operand, type: string, onError: OnError): string {
  const parse = (text: string) => `TRY_CAST(trim(${text}, ' ' || chr(9) || chr(10) || chr(13)) AS BOOLEAN)`;
  return isText(x) ? fromText(x, parse, type, onError) : plainCast(x.sql, type, onError);
}

function truncatedItems(sql: string, type: SqlType): string {
  if (isOneOf(type, "LIST", "ARRAY")) return eachItem(sql, (item) => truncatedItems(item, childType(type)));
  return isFloat(type) || type.id === "DECIMAL" ? `trunc(${sql})` : sql;
}

/**
 * Returns the seconds since 1970, with their fraction. A TIMESTAMP is in the session's time zone, like a column that Spark
 * has inferred. Spark does not cast a `timestamp_ntz` to a number.
 */
function unixSeconds(x: Operand): string {
  return `(epoch_us(${asInstant(x)}) / 1000000)`;
}

/** Returns the text of a scalar. Spark and DuckDB write nested values differently, so those fail. */
export function asText({ sql, type }: Operand): string {
  return scalarText(sql, type);
}

/** Whether it is a constant with a valid date or time in the usual form. That needs no parsing, which takes long to plan. */
function isPlainTime({ known: { text = "" } }: Operand): boolean {
  const [, day, time = "00:00:00"] = /^([1-9]\d{3}-\d\d-\d\d)(?: (\d\d:\d\d:\d\d)(?:\.\d{1,6})?)?$/.exec(text) ?? [];
  const written = `${day}T${time}.000Z`;
  return new Date(written).toJSON() === written;
}

/** Returns a DATE. An instant is read in the session's time zone. */
export function asDate(x: Operand, onError: OnError = { instead: "tryToDate" }): string {
  if (!isText(x) || isPlainTime(x)) return `CAST(${x} AS DATE)`;
  const parse = (text: string) =>
    String.raw`CASE WHEN ${text} LIKE '____-__-__' THEN TRY_CAST(${text} AS DATE) ELSE CAST(try_strptime(
      regexp_extract(${text}, '^\s*(\d{4}(-\d\d?){0,2})([ T].*|\s*)$', 1), ['%Y-%m-%d', '%Y-%m', '%Y']) AS DATE) END`;
  return fromText(x, parse, "DATE", onError);
}

/** Returns a TIMESTAMPTZ. A number is Unix seconds, and a time without an offset is in the session's time zone. */
export function asInstant(x: Operand, onError: OnError = { instead: "tryToTimestamp" }): string {
  const isPlain = isPlainTime(x);
  if (isZoned(x.type) || x.type.id === "UNKNOWN" || (isPlain && x.known.hasFixedOffset))
    return `CAST(${x} AS TIMESTAMPTZ)`;
  if (isText(x) && !isPlain) return fromText(x, parseInstant, "TIMESTAMPTZ", onError, "is not a timestamp");
  if (isFloat(x.type)) return `make_timestamptz(CAST(trunc(CAST(${x} AS DOUBLE) * 1e6) AS BIGINT))`;
  if (isNumeric(x.type)) return `to_timestamp(CAST(${x} AS DOUBLE))`;
  return choose(x, (local) => instantAt(`CAST(${local} AS TIMESTAMP)`));
}

/** Returns a TIMESTAMP: the time that a clock in the session's time zone shows. */
export function asLocalTime(x: Operand): string {
  return isText(x) || isZoned(x.type) ? choose(asInstant(x), localTimeAt) : `CAST(${x} AS TIMESTAMP)`;
}
