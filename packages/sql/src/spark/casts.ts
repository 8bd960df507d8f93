/** Spark's casts, in its ANSI mode. DuckDB's own round numbers, drop offsets and accept more text. */

import { castTo } from "../analysis/schema.js";
import { IS_UTC } from "../base/sql-text.js";
import { typed } from "./placeholders.js";
import { choose, failure, once } from "./templates.js";

/** What happens to a value that cannot be converted: it becomes null, or an error that names this function. */
export type OnError = "null" | { readonly instead: string };

export const TRY_CAST: OnError = { instead: "tryCast" };
export const MICROSECONDS_PER_DAY = 86_400_000_000;

const TYPE_NAMES: Readonly<Record<string, string>> = {
  byte: "tinyint",
  dec: "decimal(10, 0)",
  decimal: "decimal(10, 0)",
  numeric: "decimal(10, 0)",
  timestamp_ntz: "timestamp",
};
const INTEGER = /^(u?(tiny|small|big|huge)?int(eger|\d+)?|short|long|signed)$/;
const FRACTIONAL = /^(double( precision)?|real|float[48]?|(dec|decimal|numeric) ?\(.*\))$/;

const isText = (x: string) => `typeof(${x}) = 'VARCHAR'`;
export const isInstant = (x: string) => `typeof(${x}) LIKE 'TIMESTAMP%ZONE'`;
export const isList = (x: string) => `typeof(${x}) LIKE '%]'`;
export const isTemporal = (x: string) => `typeof(${x}) SIMILAR TO 'DATE|TIMESTAMP[A-Z_ ]*'`;
const isNumber = (x: string) => `typeof(${x}) SIMILAR TO '[A-Z]*INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL.*[)]'`;

/** Returns a cast to a type that the user wrote. Spark's `timestamp` is an instant, which DuckDB calls TIMESTAMPTZ. */
export function sparkCast(value: string, written: string, onError: OnError): string {
  const name = written
    .toLowerCase()
    .replace(/\s+not\s+null\s*$/, "")
    .trim();
  const type = Object.hasOwn(TYPE_NAMES, name) ? (TYPE_NAMES[name] as string) : name;
  const cast = (sql: string, to = type) => `${onError === "null" ? "TRY_" : ""}${castTo(sql, to)}`;
  if (/^timestamp(tz|_ltz)?$/.test(name)) return asInstant(value, onError);
  if (name === "date") return asDate(value, onError);
  if (/^(string|text|varchar( ?\(\d+\))?)$/.test(name)) return typed("string", value);
  if (name === "binary")
    return choose(value, (x) => `CASE WHEN ${isText(x)} THEN encode(CAST(${x} AS VARCHAR)) ELSE ${cast(x)} END`);
  if (INTEGER.test(type)) {
    const parse = (text: string) => parseInteger(text, type);
    return choose(
      value,
      (x) => `CASE WHEN ${isText(x)} THEN ${fromText(x, parse, type, withFractionAdvice(onError))}
        WHEN typeof(${x}) IN ('DOUBLE', 'FLOAT') THEN ${cast(`trunc(CAST(${x} AS DOUBLE))`)}
        WHEN typeof(${x}) LIKE 'DECIMAL%' THEN ${cast(`trunc(${cast(x, "DECIMAL(38, 18)")})`)}
        WHEN typeof(${x}) LIKE 'TIMESTAMP%' THEN ${cast(`floor(${unixSeconds(x)})`)} ELSE ${cast(x)} END`,
    );
  }
  if (INTEGER.test(type.replace(/(\[\d*\])+$/, ""))) return cast(typed("truncated_items", value));
  if (FRACTIONAL.test(type)) {
    const parse = (text: string) => parseFractional(text, type);
    const [, precision, scale = "0"] = /^(?:dec|decimal|numeric) ?\( *(\d+) *(?:, *(\d+) *)?\)$/.exec(type) ?? [];
    const convert = (x: string) =>
      precision === undefined
        ? cast(typed("decimal_to_double", x))
        : typed(onError === "null" ? "try_to_decimal" : "to_decimal", x, precision, scale);
    return choose(
      value,
      (x) => `CASE WHEN ${isText(x)} THEN ${fromText(x, parse, type, onError)}
        WHEN typeof(${x}) LIKE 'TIMESTAMP%' THEN ${cast(unixSeconds(x))} ELSE ${convert(x)} END`,
    );
  }
  if (!/^bool(ean)?$/.test(name)) return cast(value, type === name ? written : type);
  const parse = (text: string) => `TRY_CAST(trim(${text}, ' ' || chr(9) || chr(10) || chr(13)) AS BOOLEAN)`;
  return choose(value, (x) => `CASE WHEN ${isText(x)} THEN ${fromText(x, parse, type, onError)} ELSE ${cast(x)} END`);
}

/** Spark 3 read the text 4.99 as 4, so a job that is ported with `tryCast` would lose those values. */
function withFractionAdvice(onError: OnError): OnError {
  if (onError === "null") return onError;
  return { instead: `${onError.instead}. To read 4.99 as 4, as Spark 3 did, cast it to decimal(38, 18) first` };
}

function parseFractional(text: string, type: string): string {
  // Java's floating-point numbers may end in a letter for their type.
  const suffix = type.includes("(") ? "" : "[dDfF]?";
  return `coalesce(CASE WHEN NOT contains(${text}, '_') THEN TRY_${castTo(text, type)} END,
    TRY_${castTo(String.raw`regexp_extract(${text}, '^\s*([\d.eE+-]+)${suffix}\s*$', 1)`, type)})`;
}

function parseInteger(text: string, type: string): string {
  return String.raw`CASE WHEN regexp_full_match(${text}, '\s*[+-]?\d+\s*') THEN TRY_${castTo(text, type)} END`;
}

/** Like `sparkCast`, for a value that is known to be text. */
export function textAsNumber(text: string, type: "bigint" | "double"): string {
  const parse = type === "bigint" ? parseInteger : parseFractional;
  return fromText(text, (x) => parse(x, type), type, type === "bigint" ? withFractionAdvice(TRY_CAST) : TRY_CAST);
}

/** Converts `x` as text. `parse` returns null for text that is not of `type`, which `expected` describes in the error. */
export function fromText(
  x: string,
  parse: (text: string) => string,
  type: string,
  onError: OnError,
  expected = `is not of type ${type.toUpperCase()}`,
): string {
  return once([x], (value) => {
    const text = `CAST(${value} AS VARCHAR)`;
    if (onError === "null") return parse(text);
    return `coalesce(${parse(text)}, ${failure(text, `${expected}. To get null instead, use ${onError.instead}`, type)})`;
  });
}

/**
 * Returns the seconds since 1970, with their fraction. A TIMESTAMP is in the session's time zone, like a column that Spark
 * has inferred. Spark does not cast a `timestamp_ntz` to a number.
 */
function unixSeconds(x: string): string {
  return `(CASE WHEN ${isInstant(x)} THEN epoch_us(CAST(${x} AS TIMESTAMPTZ)) ELSE epoch_us(${instantAt(`CAST(${x} AS TIMESTAMP)`)}) END / 1000000)`;
}

/** Returns the text of a scalar. Spark and DuckDB write nested values differently, so those fail. */
export function asText(value: string): string {
  return typed("text", value);
}

/** Returns a DATE. An instant is read in the session's time zone. */
export function asDate(value: string, onError: OnError = { instead: "tryToDate" }): string {
  const parse = (text: string) =>
    String.raw`CASE WHEN ${text} LIKE '____-__-__' THEN TRY_CAST(${text} AS DATE) ELSE CAST(try_strptime(
      regexp_extract(${text}, '^\s*(\d{4}(-\d\d?){0,2})([ T].*|\s*)$', 1), ['%Y-%m-%d', '%Y-%m', '%Y']) AS DATE) END`;
  return choose(
    value,
    (x) => `CASE WHEN ${isText(x)} THEN ${fromText(x, parse, "DATE", onError)} ELSE CAST(${x} AS DATE) END`,
  );
}

/** Returns a TIMESTAMPTZ. A number is Unix seconds, and a time without an offset is in the session's time zone. */
export function asInstant(value: string, onError: OnError = { instead: "tryToTimestamp" }): string {
  return choose(
    value,
    (x) => `CASE WHEN ${isInstant(x)} THEN CAST(${x} AS TIMESTAMPTZ)
      WHEN ${isText(x)} THEN ${fromText(x, parseInstant, "TIMESTAMPTZ", onError, "is not a timestamp")}
      WHEN typeof(${x}) IN ('DOUBLE', 'FLOAT') THEN make_timestamptz(CAST(trunc(CAST(${x} AS DOUBLE) * 1e6) AS BIGINT))
      WHEN ${isNumber(x)} THEN to_timestamp(CAST(${x} AS DOUBLE)) ELSE ${instantAt(`CAST(${x} AS TIMESTAMP)`)} END`,
  );
}

/** Returns a TIMESTAMP: the time that a clock in the session's time zone shows. */
export function asLocalTime(value: string): string {
  const parsed = (x: string) =>
    fromText(x, parseInstant, "TIMESTAMPTZ", { instead: "tryToTimestamp" }, "is not a timestamp");
  return choose(
    value,
    (x) => `CASE WHEN ${isText(x)} THEN ${localTimeAt(parsed(x))}
      WHEN ${isInstant(x)} THEN ${localTimeAt(`CAST(${x} AS TIMESTAMPTZ)`)} ELSE CAST(${x} AS TIMESTAMP) END`,
  );
}

export const ZONE_AFTER_TIME = /:\d\d?(\.\d*)?\s*[^\d\s:.]/;

/** Returns the condition that the text of a timestamp ends in an offset or a zone. */
export function hasZone(text: string): string {
  return `${text} NOT LIKE '____-__-__ __:__:__' AND regexp_matches(${text}, '${ZONE_AFTER_TIME.source}')`;
}

function parseInstant(text: string): string {
  // DuckDB would also take 01-02-03 for a day of the year 1.
  return `CASE WHEN ltrim(${text}, ' ') NOT LIKE '____-%' THEN NULL WHEN ${hasZone(text)} THEN TRY_CAST(${text} AS TIMESTAMPTZ)
    ELSE ${instantAt(`TRY_CAST(${text} AS TIMESTAMP)`)} END`;
}

/** Returns the instant of a local TIMESTAMP. If the clock shows it twice, Spark takes the first, and DuckDB the second. */
export function instantAt(local: string): string {
  const inZone = once([local], (time) => {
    // `hasTimeUnit` would take an interval of 24 hours for one that the user wrote.
    const byEarlierOffset = `make_timestamptz(epoch_us(CAST(${time} - INTERVAL 1 DAY AS TIMESTAMPTZ)) + ${MICROSECONDS_PER_DAY})`;
    return `CASE WHEN CAST(${byEarlierOffset} AS TIMESTAMP) = ${time} THEN ${byEarlierOffset} ELSE CAST(${time} AS TIMESTAMPTZ) END`;
  });
  return `CASE WHEN ${IS_UTC} THEN make_timestamptz(epoch_us(${local})) ELSE ${inZone} END`;
}

/** In UTC, this avoids the calendar of DuckDB's time zones, which is several times slower. */
export function localTimeAt(instant: string): string {
  return `CASE WHEN ${IS_UTC} THEN make_timestamp(epoch_us(${instant})) ELSE CAST(${instant} AS TIMESTAMP) END`;
}
