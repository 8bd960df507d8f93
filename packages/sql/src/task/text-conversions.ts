/** DuckDB's CSV and JSON readers change values to make them fit a type. Such columns are read as text, and checked. */

import { quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, withText } from "../types/changed-values.js";
import { decodedBytes } from "../types/declared-text.js";
import { canBeMisread, exactValue, isMisread, isMisreadInFormat } from "../types/misread-text.js";
import { type SqlType, scalarType, type TableColumn } from "../types/sql-type.js";
import type { Conversions } from "./stored-types.js";

const ADVICE = "Pass a schema with a type that holds it";

export interface TextSyntax {
  readonly isInferred: boolean;
  /** The `strptime` formats by the id of their type. */
  readonly formats: Readonly<Record<string, string | undefined>>;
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

/** Returns the columns that the reader is to return, and the SQL that checks those whose type has changed. */
export function textConversions(
  stored: readonly TableColumn[],
  { isInferred, formats, quotedNull, exactIds = [] }: TextSyntax,
): { columns: TableColumn[]; conversions: Conversions; checks: TextCheck[] } {
  const conversions = new Map<string, string>();
  const checks: TextCheck[] = [];
  const columns = stored.map(({ name, type }) => {
    const format = formats[type.id];
    // DuckDB's reader applies a format to the dates inside a list.
    const isChecked = (scalar: SqlType) =>
      scalar.id === "BLOB" || (canBeMisread(scalar) && formats[scalar.id] === format && !exactIds.includes(scalar.id));
    const asText = withText(type, isChecked);
    const read = quotedNull === undefined ? asText : scalarType("VARCHAR");
    if (read.sql === type.sql) return { name, type };
    const field = quotedNull === undefined ? quoteName(name) : `nullif(${quoteName(name)}, ${quoteString(quotedNull)})`;
    const text = `CAST(${field} AS ${asText.sql})`;
    const test = anyScalar(text, asText, type, (value, _, scalar) => {
      if (scalar.id === "BLOB") return `${value} IS NOT NULL AND try(from_base64(${value})) IS NULL`;
      return format === undefined ? isMisread(value, scalar, isInferred) : isMisreadInFormat(value, scalar, format);
    });
    const value = format === undefined ? decodedBytes(text, type) : parsedTime(text, type, format);
    const expected = type.sql + (format === undefined ? "" : ` in the format ${format}`);
    const after = `", which is not of type ${expected.replace(/^BLOB$/, "BLOB in base64")}, or would change. ${ADVICE}`;
    const fail = `error(${quoteString(misreadPrefix(name))} || left(CAST(${field} AS VARCHAR), 200) || ${quoteString(after)})`;
    // The usual column is a scalar, which then is cast only once.
    if (format === undefined && canBeMisread(type)) {
      const exact = `coalesce(${exactValue(text, type, isInferred)}, CASE WHEN ${text} IS NOT NULL THEN ${fail} END)`;
      conversions.set(name, exact);
    } else conversions.set(name, test === undefined ? value : `CASE WHEN ${test} THEN ${fail} ELSE ${value} END`);
    if (test !== undefined)
      checks.push({ name, type, text, asText, hasFormat: format !== undefined, isInferred, test });
    return { name, type: read };
  });
  return { columns, conversions, checks };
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
