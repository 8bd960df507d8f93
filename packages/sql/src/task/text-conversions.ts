/** DuckDB's CSV and JSON readers round 1.5 to an integer and cut the time off a date. Such columns are read as text. */

import { quoteName, quoteString } from "../base/sql-text.js";
import { anyScalar, isDateOrTimestamp, isMisread, withText } from "../types/changed-values.js";
import { isInteger, type SqlType, scalarType, type TableColumn } from "../types/sql-type.js";
import type { Conversions } from "./stored-types.js";

const ADVICE = "Pass a schema with a type that holds it";

export interface TextSyntax {
  /** The `strptime` formats by the id of their type. DuckDB's reader follows them strictly. */
  readonly formats: Readonly<Record<string, string | undefined>>;
  /** Set if this text stands for null also in quotes, in the columns that are not VARCHAR. */
  readonly quotedNull?: string | undefined;
}

/** Returns the columns that the reader is to return, and the SQL that checks those whose type has changed. */
export function textConversions(
  stored: readonly TableColumn[],
  { formats, quotedNull }: TextSyntax,
): { columns: TableColumn[]; conversions: Conversions } {
  const isChecked = (type: SqlType) =>
    isInteger(type) || type.id === "DECIMAL" || (isDateOrTimestamp(type) && formats[type.id] === undefined);
  const conversions = new Map<string, string>();
  const columns = stored.map(({ name, type }) => {
    const asText = withText(type, isChecked);
    const read = quotedNull === undefined ? asText : scalarType("VARCHAR");
    if (read.sql === type.sql) return { name, type };
    const text = quotedNull === undefined ? quoteName(name) : `nullif(${quoteName(name)}, ${quoteString(quotedNull)})`;
    const test = anyScalar(`CAST(${text} AS ${asText.sql})`, asText, type, isMisread);
    const [before, after] = [`column "${name}" has the value "`, `", which is not of type ${type.sql}. ${ADVICE}`];
    const fail = `error(${quoteString(before)} || left(CAST(${text} AS VARCHAR), 200) || ${quoteString(after)})`;
    const format = formats[type.id];
    if (format !== undefined) conversions.set(name, `strptime(${text}, ${quoteString(format)})`);
    else conversions.set(name, test === undefined ? text : `CASE WHEN ${test} THEN ${fail} ELSE ${text} END`);
    return { name, type: read };
  });
  return { columns, conversions };
}

export function isMisreadError(text: string): boolean {
  return text.includes(ADVICE);
}
