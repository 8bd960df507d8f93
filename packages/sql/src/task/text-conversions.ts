/** DuckDB's CSV and JSON readers change values to make them fit a type. Such columns are read as text, and checked. */

import { type CsvFindings, type NumberFormat, numberPatterns } from "volley/formats";
import { quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, withText } from "../types/changed-values.js";
import { decodedBytes } from "../types/declared-text.js";
import { canBeMisread, exactValue, isMisread, isMisreadInFormat } from "../types/misread-text.js";
import { type SqlType, scalarType, type TableColumn } from "../types/sql-type.js";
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
  /** Set if this text stands for null also in quotes, in the columns that are not VARCHAR. */
  readonly quotedNull?: string | undefined;
  /** The ids of the types whose values in this file are known to need no check. */
  readonly exactIds?: readonly string[];
}

export interface TextCheck {
  readonly name: string;
  readonly type: SqlType;
  /** The SQL of the column before its conversion, whose type is `asText`. */
  readonly text: string;
  readonly asText: SqlType;
  readonly hasFormat: boolean;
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

/** Returns the columns that the reader is to return, and the SQL that checks those whose type has changed. */
export function textConversions(
  stored: readonly TableColumn[],
  { isInferred, formats, columnFormats = [], quotedNull, exactIds = [] }: TextSyntax,
): { columns: TableColumn[]; conversions: Conversions; checks: TextCheck[]; scalars: Map<string, ScalarConversion> } {
  const conversions = new Map<string, string>();
  const checks: TextCheck[] = [];
  const scalars = new Map<string, ScalarConversion>();
  const nameToFormat = new Map(columnFormats);
  const columns = stored.map(({ name, type }) => {
    const own = nameToFormat.get(name);
    const format = typeof own === "string" ? own : formats[type.id];
    // DuckDB's reader applies a format to the dates inside a list.
    const isChecked = (scalar: SqlType) =>
      scalar.id === "BLOB" ||
      (canBeMisread(scalar) && (own !== undefined || formats[scalar.id] === format) && !exactIds.includes(scalar.id));
    const asText = withText(type, isChecked);
    const read = quotedNull === undefined ? asText : scalarType("VARCHAR");
    if (read.sql === type.sql) return { name, type };
    const field = quotedNull === undefined ? quoteName(name) : `nullif(${quoteName(name)}, ${quoteString(quotedNull)})`;
    const text = typeof own === "object" ? plainNumber(field, own) : `CAST(${field} AS ${asText.sql})`;
    const test = anyScalar(text, asText, type, (value, _, scalar) => {
      if (scalar.id === "BLOB") return `${value} IS NOT NULL AND try(from_base64(${value})) IS NULL`;
      return format === undefined ? isMisread(value, scalar, isInferred) : isMisreadInFormat(value, scalar, format);
    });
    const value = format === undefined ? decodedBytes(text, type) : parsedTime(text, type, format);
    // The usual column is a scalar, which then is cast only once.
    if (format === undefined && canBeMisread(type)) {
      const scalar = { text, type, isInferred };
      scalars.set(name, scalar);
      const exact =
        own === undefined
          ? checkedValue(scalar, quoteString(misreadPrefix(name)))
          : `${convertedList([[name, scalar]])}[1]`;
      conversions.set(name, exact);
    } else {
      const fail = failure(quoteString(misreadPrefix(name)), `CAST(${field} AS VARCHAR)`, type, format);
      conversions.set(name, test === undefined ? value : `CASE WHEN ${test} THEN ${fail} ELSE ${value} END`);
    }
    if (test !== undefined)
      checks.push({ name, type, text, asText, hasFormat: format !== undefined, isInferred, test });
    return { name, type: read };
  });
  return { columns, conversions, checks, scalars };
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
  return /%z/i.test(format) && id !== "TIMESTAMP_TZ" ? `timezone('UTC', ${parsed})` : parsed;
}

export function misreadPrefix(name: string): string {
  return `column "${name}" has the value "`;
}

export function isMisreadError(text: string): boolean {
  return text.includes(ADVICE);
}
