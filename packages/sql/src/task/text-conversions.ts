/** DuckDB's CSV and JSON readers change values to make them fit a type. Such columns are read as text, and checked. */

import { type CsvFindings, type NumberFormat, numberPatterns } from "volley/formats";
import { IS_UTC, quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, withText } from "../types/changed-values.js";
import { decodedText } from "../types/declared-text.js";
import { firstInstantAt } from "../types/first-instant.js";
import { canBeMisread, exactValue, fitsIfRounded, isMisread, isMisreadInFormat } from "../types/misread-text.js";
import { INSTANT, type SqlType, scalarType, type TableColumn } from "../types/sql-type.js";
import type { Conversions } from "./stored-types.js";

const ADVICE = "Pass a schema with a type that holds it";
/** Keeps text that lacks the format of its column from being read as a plain number. */
const MISFIT = "[misfit]";

export interface TextSyntax {
  readonly isInferred: boolean;
  /** The `strptime` formats by the id of their type. */
  readonly formats: Readonly<Record<string, string | undefined>>;
  /** The formats that single columns have instead. */
  readonly columnFormats?: CsvFindings["formats"];
  /** If set, these strings stand for null also in quotes, and so does a blank one, in the columns that are not VARCHAR. */
  readonly otherNulls?: readonly string[] | undefined;
  /** The ids of the types whose values in this file are known to need no check. */
  readonly exactIds?: readonly string[];
}

export interface TextCheck {
  readonly name: string;
  readonly type: SqlType;
  /** The SQL of the column before its conversion, whose type is `asText`. */
  readonly text: string;
  readonly asText: SqlType;
  readonly format: string | undefined;
  readonly isInferred: boolean;
  /** The condition over the reader's columns under which the scan fails. */
  readonly test: string;
}

/** The conversion of a column whose SQL depends only on its type, so that a lambda can apply it to many. */
export interface ScalarConversion {
  /** The SQL of the column's text. */
  readonly text: string;
  readonly type: SqlType;
  readonly isInferred: boolean;
}

/** How one column is read and converted. */
interface TextConversion {
  /** The type that the reader returns. */
  readonly read: SqlType;
  /** The SQL that converts it, and fails for a value that would change. */
  readonly sql: string;
  readonly check: TextCheck | undefined;
  readonly scalar: ScalarConversion | undefined;
}

/** Returns the columns that the reader is to return, and the SQL that checks those whose type has changed. */
export function textConversions(
  stored: readonly TableColumn[],
  syntax: TextSyntax,
): { columns: TableColumn[]; conversions: Conversions; checks: TextCheck[]; scalars: Map<string, ScalarConversion> } {
  const conversions = new Map<string, string>();
  const checks: TextCheck[] = [];
  const scalars = new Map<string, ScalarConversion>();
  const nameToFormat = new Map(syntax.columnFormats);
  const columns = stored.map(({ name, type }) => {
    const conversion = conversionOf(name, type, nameToFormat.get(name), syntax);
    if (conversion === undefined) return { name, type };
    conversions.set(name, conversion.sql);
    if (conversion.check !== undefined) checks.push(conversion.check);
    if (conversion.scalar !== undefined) scalars.set(name, conversion.scalar);
    return { name, type: conversion.read };
  });
  return { columns, conversions, checks, scalars };
}

/**
 * For example, DuckDB reads `1.5` in an INTEGER column as 2, so that column is read as VARCHAR, and its SQL fails for 1.5. A
 * `STRUCT(id INTEGER, name VARCHAR)` is read as `STRUCT(id VARCHAR, name VARCHAR)`. `own` is the column's own format: that of
 * `strptime`, or that of numbers such as `1.234,50`. Returns undefined if the reader can be trusted with the column.
 */
function conversionOf(
  name: string,
  type: SqlType,
  own: string | NumberFormat | undefined,
  { isInferred, formats, otherNulls, exactIds = [] }: TextSyntax,
): TextConversion | undefined {
  const format = typeof own === "string" ? own : formats[type.id];
  // The dates inside a list are left to the reader if they have a format, because only the reader applies it there.
  const hasOurFormat = (scalar: SqlType) => own !== undefined || formats[scalar.id] === format;
  const isChecked = (scalar: SqlType) =>
    scalar.id === "BLOB" || (canBeMisread(scalar) && hasOurFormat(scalar) && !exactIds.includes(scalar.id));
  const asText = withText(type, isChecked);
  const read = otherNulls === undefined ? asText : scalarType("VARCHAR");
  if (read.sql === type.sql) return undefined;

  const field = otherNulls === undefined ? quoteName(name) : withoutNulls(quoteName(name), otherNulls, type);
  const text = typeof own === "object" ? plainNumber(field, own) : `CAST(${field} AS ${asText.sql})`;
  const test = anyScalar(text, asText, type, (value, _, scalar) => wouldChange(value, scalar, format, isInferred));
  const hasFormat = format !== undefined;
  const check = test === undefined ? undefined : { name, type, text, asText, format, isInferred, test };
  const prefix = quoteString(misreadPrefix(name));
  // The usual column is a scalar without a format. Its SQL casts once, instead of testing and then casting.
  if (!hasFormat && canBeMisread(type)) {
    const scalar = { text, type, isInferred };
    // The text of a formatted number is costly, and a lambda evaluates it only once.
    const sql = own === undefined ? checkedValue(scalar, prefix) : `${convertedList([[name, scalar]])}[1]`;
    return { read, sql, check, scalar };
  }
  const value = hasFormat ? parsedTime(text, type, format) : decodedText(text, type, isChecked(INSTANT));
  const fail = failure(prefix, `CAST(${field} AS VARCHAR)`, type, format);
  const sql = test === undefined ? value : `CASE WHEN ${test} THEN ${fail} ELSE ${value} END`;
  return { read, sql, check, scalar: undefined };
}

/** Empty bytes are written as an empty string. */
function withoutNulls(field: string, nulls: readonly string[], { id }: SqlType): string {
  const tests = [`${field} IN (${nulls.map(quoteString).join(", ")})`];
  if (id !== "BLOB") tests.push(`ltrim(${field}, ' ') = ''`);
  return `CASE WHEN ${tests.join(" OR ")} THEN NULL ELSE ${field} END`;
}

/** Returns the condition under which the text `value` is no exact value of the scalar type. */
function wouldChange(value: string, type: SqlType, format: string | undefined, isInferred: boolean) {
  if (type.id === "BLOB") return `${value} IS NOT NULL AND try(from_base64(${value})) IS NULL`;
  return format === undefined ? isMisread(value, type, isInferred) : isMisreadInFormat(value, type, format);
}

/** Returns the part of a check's condition under which Spark finds a value malformed. It rounds the others that fail the check. */
export function malformedTest({ text, asText, type, format, isInferred }: TextCheck): string {
  const isMalformed = (value: string, _: SqlType, scalar: SqlType) =>
    `(${wouldChange(value, scalar, format, isInferred)} AND NOT ${fitsIfRounded(value, scalar, format)})`;
  return anyScalar(text, asText, type, isMalformed) ?? "FALSE";
}

/** Returns the SQL of a list of the values of columns that have one type. Each text is evaluated once. */
export function convertedList(columns: readonly (readonly [name: string, ScalarConversion])[]): string {
  const [[, first]] = columns as [[string, ScalarConversion]];
  const prefixes = columns.map(([name]) => quoteString(misreadPrefix(name)));
  const value = checkedValue(
    { ...first, text: "_text" },
    `[${prefixes.join(", ")}][_at]`,
    `replace(_text, '${MISFIT}', '')`,
  );
  return `list_transform([${columns.map(([, { text }]) => text).join(", ")}], lambda _text, _at: ${value})`;
}

function checkedValue({ text, type, isInferred }: ScalarConversion, prefix: string, shown = text): string {
  return `coalesce(${exactValue(text, type, isInferred)}, CASE WHEN ${text} IS NOT NULL THEN ${failure(prefix, shown, type)} END)`;
}

function failure(prefix: string, shown: string, type: SqlType, format?: string): string {
  const expected = type.sql + (format === undefined ? "" : ` in the format ${format}`);
  const after = `", which is not of type ${expected.replace(/^BLOB$/, "BLOB in base64")}, or would change. ${ADVICE}`;
  return `error(${prefix} || left(${shown}, 200) || ${quoteString(after)})`;
}

/** The SQL of `numberParser`. A word, such as NaN, has no format. */
function plainNumber(field: string, format: NumberFormat): string {
  const { value, negative, decoration } = numberPatterns(format);
  const matches = (pattern: string) => `regexp_matches(${field}, ${quoteString(pattern)})`;
  const digits = `replace(regexp_replace(${field}, ${quoteString(decoration)}, '', 'g'), ',', '.')`;
  return `CASE WHEN ${matches(value)} THEN CASE WHEN ${matches(negative)} THEN '-' ELSE '' END || ${digits}
    WHEN ${matches("[0-9]")} THEN '${MISFIT}' || ${field} ELSE ${field} END`;
}

export function columnsArgument(columns: readonly TableColumn[]): string {
  const entries = columns.map(({ name, type }) => `${quoteString(name)}: ${quoteString(type.sql)}`);
  return `auto_detect = false, columns = {${entries.join(", ")}}`;
}

/** A time with an offset becomes UTC in a type without one, whatever the session's zone. */
function parsedTime(text: string, { id }: SqlType, format: string): string {
  const parsed = `strptime(${text}, ${quoteString(format)})`;
  if (/%z/i.test(format)) return id === "TIMESTAMP_TZ" ? parsed : `timezone('UTC', ${parsed})`;
  return id === "TIMESTAMP_TZ" ? `CASE WHEN ${IS_UTC} THEN ${parsed} ELSE ${firstInstantAt(parsed)} END` : parsed;
}

export function misreadPrefix(name: string): string {
  return `column "${name}" has the value "`;
}

export function isMisreadError(text: string): boolean {
  return text.includes(ADVICE);
}
