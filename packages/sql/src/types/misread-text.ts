/**
 * The grammar of the zod readers in SQL: the condition under which a text is not a value of a scalar type, or does not
 * survive the cast to it. Each condition begins with cheap tests that pass almost all values.
 */

import { ISO_DATE } from "volley/internal";
import { BOOLEAN_TEXTS, CODE_TEXT, NUMBER_TEXT } from "volley/schema";
import { IS_UTC, quoteString } from "../base/sql-text.js";
import { isDateOrTimestamp } from "./changed-values.js";
import { firstInstantAt } from "./first-instant.js";
import { decimalDigits, isFloat, isInteger, isZoned, type SqlType, scalarType, type TypeId } from "./sql-type.js";

/** Matches a time that is followed by an offset or by the name of a zone. */
const ZONE = String.raw`:\d\d(\.\d*)?\s*[^\d\s:.]`;
const UTC = String.raw`(?i)(z|utc|gmt|[+-]00(:?00)?)\s*$`;
/** A double keeps every number of this many digits. */
const DOUBLE_DIGITS = 15;
/** Even a FLOAT has room for this many digits before the point. */
const FLOAT_WHOLE_DIGITS = 38;
const FRACTION_DIGITS: Partial<Record<TypeId, number>> = {
  TIMESTAMP_S: 0,
  TIMESTAMP_MS: 3,
  TIMESTAMP_NS: 9,
  TIMESTAMP_TZ_NS: 9,
  TIME_NS: 9,
};

const matches = (text: string, pattern: string) => `regexp_matches(${text}, ${quoteString(pattern)})`;

const containsAny = (text: string, ...parts: string[]) =>
  `(${parts.map((part) => `contains(${text}, '${part}')`).join(" OR ")})`;

/** Whether `isMisread` has a condition for a type. */
export function canBeMisread(type: SqlType): boolean {
  return (
    isInteger(type) || isFloat(type) || isDateOrTimestamp(type) || ["DECIMAL", "TIME", "BOOLEAN"].includes(type.id)
  );
}

/** Whether a text is not a value of a type, or the cast would change it. A declared DOUBLE asks for the nearest value. */
export function isMisread(text: string, type: SqlType, isInferred: boolean): string {
  return `(${exactValue(text, type, isInferred)} IS NULL AND ${text} IS NOT NULL)`;
}

/** Returns the value of a text, or null if `isMisread`. */
export function exactValue(text: string, type: SqlType, isInferred: boolean): string {
  const value = isDateOrTimestamp(type) ? parsedTime(text, type) : `TRY_CAST(${text} AS ${type.sql})`;
  return `CASE WHEN ${isChanged(text, value, type, isInferred)} THEN NULL ELSE ${value} END`;
}

/** Like `isMisread`, for a date or a timestamp in a `strptime` format, whose `%Y` would take 24 for the year 24. */
export function isMisreadInFormat(text: string, type: SqlType, format: string): string {
  const value = `try_strptime(${text}, ${quoteString(format)})`;
  const tests = [`${text} IS NOT NULL AND ${value} IS NULL`];
  if (format.includes("%Y")) tests.push(`year(${value}) < 1000 AND NOT contains(${text}, strftime(${value}, '%Y'))`);
  if (type.id === "DATE" && /%-?[HIMSTX]/.test(format)) tests.push(`CAST(${value} AS DATE) <> ${value}`);
  return `(${tests.join(" OR ")})`;
}

/** ISO 8601 allows a zone after the minutes, where DuckDB needs the seconds. */
export function parsedTime(text: string, type: SqlType): string {
  const withSeconds = String.raw`regexp_replace(${text}, '^(.{11}\d\d:\d\d)([Z+-])', '\1:00\2')`;
  const cast = `coalesce(TRY_CAST(${text} AS ${type.sql}), TRY_CAST(${withSeconds} AS ${type.sql}))`;
  if (type.id !== "TIMESTAMP_TZ") return cast;
  return `CASE WHEN ${IS_UTC} OR ${matches(text, ZONE)} THEN ${cast} ELSE ${firstInstantAt(`TRY_CAST(${text} AS TIMESTAMP)`)} END`;
}

function isChanged(text: string, value: string, type: SqlType, isInferred: boolean): string {
  const isInvalid = isNotNumber(text, isInferred);
  if (isInteger(type)) {
    // Among integers, 12E4 is a code. Programs print a number as 1e+05 or 1.2E5.
    const hasLetter = isInferred ? `${containsAny(text, "e", "E")} AND NOT ${containsAny(text, "+", ".")}` : "FALSE";
    return `${isInvalid} OR ${hasLetter} OR ${containsAny(text, ".", "-")} AND ${hasMoreDecimals(text, value, 0)}`;
  }
  if (type.id === "DECIMAL") return `${isInvalid} OR ${hasMoreDecimals(text, value, decimalDigits(type).scale)}`;
  if (isFloat(type)) return `${isInvalid} OR ${isInferred ? isRoundedDouble(text, value) : overflows(text, value)}`;
  if (type.id === "BOOLEAN") return `${text} NOT IN (${[...BOOLEAN_TEXTS.keys()].map(quoteString).join(", ")})`;

  const digits = FRACTION_DIGITS[type.id] ?? 6;
  const losses = [`contains(${text}, '.') AND ${matches(text, String.raw`\.\d{${digits},}[1-9]`)}`];
  const keepsZone = type.id === "TIME_TZ" || isZoned(type);
  // The other values of an inferred column without a zone are local times, so a time in UTC fits only a session in UTC.
  const acceptsUtc = isInferred && !keepsZone ? IS_UTC : "TRUE";
  const hasOtherZone = `NOT ends_with(${text}, 'Z') AND ${matches(text, ZONE)} AND NOT ${matches(text, UTC)}`;
  if (!keepsZone) losses.push(`CASE WHEN ${acceptsUtc} THEN ${hasOtherZone} ELSE ${matches(text, ZONE)} END`);
  if (type.id === "TIME") return `strlen(${text}) > 5 AND (contains(${text}, '-') OR ${losses.join(" OR ")})`;
  if (type.id === "DATE") losses.push(`${parsedTime(text, scalarType("TIMESTAMP"))} <> ${value}`);
  losses.push(`NOT ${matches(text, ISO_DATE.source)}`);
  const times = ["___:__:__", "___:__:__Z", ...(digits < 3 ? [] : ["___:__:__.___Z"])];
  const forms = (type.id === "DATE" ? [""] : times).map((time) => `____-__-__${time}`);
  const hasForm = (form: string) => `strlen(${text}) = ${form.length} AND ${text} LIKE '${form}'`;
  const isUsual = forms
    .map((form) => (form.endsWith("Z") ? `${acceptsUtc} AND ${hasForm(form)}` : hasForm(form)))
    .join(" OR ");
  return `CASE WHEN ${isUsual} THEN FALSE ELSE ${losses.join(" OR ")} END`;
}

/** DuckDB's cast also accepts white space, underscores, other bases and "inf". */
function isNotNumber(text: string, isInferred: boolean): string {
  const starts = ["", "-"].map(
    (sign) => `${text} >= '${sign}1' AND ${text} < '${sign}:' OR starts_with(${text}, '${sign}0.')`,
  );
  const isSuspect = `contains(${text}, '_') OR ends_with(${text}, ' ')`;
  const isWrong = `NOT ${matches(text, NUMBER_TEXT.source)}${isInferred ? ` OR ${matches(text, CODE_TEXT.source)}` : ""}`;
  return `CASE WHEN ${starts.join(" OR ")} OR ${text} = '0' THEN ${isSuspect} ELSE ${isWrong} END`;
}

/** The cast turns a number that is too large into an infinity. */
function overflows(text: string, value: string): string {
  return `CASE WHEN strlen(${text}) > ${FLOAT_WHOLE_DIGITS} OR ${containsAny(text, "e", "E")} THEN isinf(${value}) ELSE FALSE END`;
}

function hasMoreDecimals(text: string, value: string, scale: number): string {
  const differs = `${significantDigits(text)} <> ${significantDigits(`CAST(${value} AS VARCHAR)`)}`;
  const hasMore = `contains(${text}, '.') AND ${matches(text, String.raw`\.\d{${scale},}[1-9]`)}`;
  return `CASE WHEN ${containsAny(text, "e", "E")} THEN ${differs} ELSE ${hasMore} END`;
}

function significantDigits(text: string): string {
  return `trim(regexp_replace(${text}, '[eE].*|\\D', '', 'g'), '0')`;
}

/** A long number survives if it is how a program prints that double: as briefly as possible, or with a fixed precision. */
function isRoundedDouble(text: string, value: string): string {
  const isShort = `strlen(${text}) <= ${DOUBLE_DIGITS} AND NOT ${containsAny(text, "e", "E")}`;
  const digits = significantDigits(text);
  const printed = (moreDigits: number) =>
    significantDigits(
      `printf('%.*e', CAST(least(greatest(strlen(${digits}) - 1 + ${moreDigits}, 0), 100) AS INTEGER), ${value})`,
    );
  // DuckDB rounds a final 5 to the even digit, and other programs round it up.
  const isNoTie = `coalesce(TRY_CAST(left(${digits}, 30) AS HUGEINT) * 10 - 5 <> TRY_CAST(${printed(1)} AS HUGEINT), TRUE)`;
  const isRounded = `${digits} <> ${significantDigits(`CAST(${value} AS VARCHAR)`)} AND ${digits} <> ${printed(0)} AND ${isNoTie}`;
  return `CASE WHEN ${text} IS NULL OR ${isShort} THEN FALSE WHEN CAST(${value} AS VARCHAR) = ${text} THEN FALSE ELSE ${isRounded} END`;
}

/** Whether a text is a decimal or a time that the type holds, if it may lose its last digits or its time of day. */
export function fitsIfRounded(text: string, type: SqlType, format: string | undefined): string {
  if (type.id === "DECIMAL")
    return `(${matches(text, NUMBER_TEXT.source)} AND TRY_CAST(${text} AS ${type.sql}) IS NOT NULL)`;
  if (!isDateOrTimestamp(type)) return "FALSE";
  if (format !== undefined) return `(try_strptime(${text}, ${quoteString(format)}) IS NOT NULL)`;
  return `(${matches(text, ISO_DATE.source)} AND ${parsedTime(text, type)} IS NOT NULL)`;
}
