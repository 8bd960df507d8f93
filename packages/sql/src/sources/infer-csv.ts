/** Infers the columns of CSV files from their first records, and explains the records that prevent it. */

import { VolleyError } from "volley";
import { columnNames } from "volley/formats";
import { separatorHint, showValue } from "volley/internal";
import { quoteString } from "../base/sql-text.js";
import { type CsvRecord, csvRecords, hasFieldCount } from "../task/csv-records.js";
import type { CsvLayout } from "../task/file-scan.js";
import { SKIP_ADVICE } from "../task/text-file.js";
import { isMisreadInFormat } from "../types/misread-text.js";
import { type Field, INSTANT, type SqlType, scalarType } from "../types/sql-type.js";
import { inferText, TEXT } from "./infer-text.js";
import { type Action, warn } from "./table.js";
import type { Sample } from "./text-samples.js";

interface CsvInference extends Pick<CsvLayout, "quoting" | "header" | "nullValue" | "formats" | "badRecords"> {
  /** Whether all columns are text. */
  readonly keepsText: boolean;
  readonly numFiles: number;
}

const CAST_ADVICE = "To compare the values as numbers, cast them or pass a schema";

/** @throws FILE_DAMAGED for an irregular record, unless those are to be skipped */
export async function inferCsvColumns(
  samples: AsyncIterable<Sample>,
  settings: CsvInference,
  action: Action,
): Promise<Field[]> {
  // The first file decides the columns. A scan rejects a file that has others.
  let keyToColumn: Map<string, { name: string; values: Set<string> }> | undefined;
  let numWholeFiles = 0;
  for await (const { file, text, rowsMax } of samples) {
    const records = regularRecords(text, file.path, rowsMax, settings);
    if (records.length <= rowsMax) numWholeFiles++;
    const [first] = records;
    if (first === undefined) continue;
    const names = columnNames(settings.header ? first.fields : first.fields.map(() => ""));
    keyToColumn ??= new Map(names.map((name) => [name.toLowerCase(), { name, values: new Set() }]));
    for (const [position, name] of names.entries()) {
      const values = keyToColumn.get(name.toLowerCase())?.values;
      for (const record of records) {
        if (record !== first || !settings.header) values?.add(record.fields[position] ?? settings.nullValue);
      }
    }
  }
  if (keyToColumn === undefined)
    throw new VolleyError("FILE_NOT_FOUND", "the CSV files have no data from which to infer the columns");
  const columns: Field[] = [];
  for (const { name, values } of keyToColumn.values()) {
    values.delete(settings.nullValue);
    const type = settings.keepsText ? TEXT : await columnType(name, [...values], settings, action);
    columns.push({ name, type });
  }
  const empty = [...keyToColumn.values()].filter(({ values }) => values.size === 0).map(({ name }) => name);
  if (empty.length > 0 && numWholeFiles < settings.numFiles && !settings.keepsText)
    warn(
      action,
      "SCHEMA_GUESSED",
      `read.csv reads the columns ${showValue(empty)} as text, because they are empty in the first records. ${CAST_ADVICE}`,
    );
  return columns;
}

async function columnType(name: string, values: string[], { formats }: CsvInference, action: Action): Promise<SqlType> {
  const { type, whyText } = inferText(values);
  const column = `read.csv reads the column ${showValue(name)}`;
  if (type.id === "BIGINT" && (await typeOfFormat(values, formats, action)) !== undefined)
    warn(
      action,
      "SCHEMA_GUESSED",
      `${column} as numbers, although they have the format of dates. For dates, pass a schema`,
    );
  // A format replaces ISO 8601 for its type.
  if (type.id !== "VARCHAR" && formats[type.id] === undefined) return type;
  const formatted = await typeOfFormat(values, formats, action);
  if (formatted !== undefined) return formatted;
  if (whyText !== undefined) warn(action, "SCHEMA_GUESSED", `${column} as text, because ${whyText}. ${CAST_ADVICE}`);
  return TEXT;
}

async function typeOfFormat(values: readonly string[], formats: CsvInference["formats"], action: Action) {
  const hasOffset = /%z/i.test(formats["TIMESTAMP"] ?? "");
  for (const candidate of [scalarType("DATE"), hasOffset ? INSTANT : scalarType("TIMESTAMP")]) {
    const format = formats[candidate.id];
    if (format !== undefined && (await haveFormat(values, candidate, format, action))) return candidate;
  }
  return undefined;
}

async function haveFormat(values: readonly string[], type: SqlType, format: string, { analyzer }: Action) {
  const fit = async (texts: readonly string[]) => {
    const table = `unnest([${texts.map(quoteString).join(", ")}]) t(v)`;
    return (await analyzer.query(`FROM ${table} WHERE ${isMisreadInFormat("v", type, format)} LIMIT 1`)).length === 0;
  };
  if (values.length === 0 || values.some((value) => value.includes("\0"))) return false;
  return (await fit(values.slice(0, 1))) && fit(values);
}

function regularRecords(text: string, path: string, rowsMax: number, settings: CsvInference): CsvRecord[] {
  const records: CsvRecord[] = [];
  for (const record of csvRecords(text, settings.quoting)) {
    if (records.length > rowsMax) break;
    if (record.text === "") continue;
    const [first = record] = records;
    const problem = irregularity(record, first, records.length === 1, settings.quoting.sep);
    if (problem === undefined) records.push(record);
    else if (settings.badRecords === undefined || record === first) {
      const message = `${path}, line ${record.line}: ${showValue(record.text.split("\n")[0])} ${problem}`;
      throw new VolleyError("FILE_DAMAGED", message, { details: { path } });
    }
  }
  return records;
}

function irregularity(record: CsvRecord, first: CsvRecord, isSecond: boolean, sep: string): string | undefined {
  if (record.hasStrayQuote)
    return (
      `has a quote that is not closed at the end of its field. To read quotes as text, pass quote: "". ` +
      `If a backslash precedes the quotes inside fields, pass escape: "\\\\"${separatorHint(first.text, sep)}`
    );
  const expected = first.fields.length;
  if (hasFieldCount(record, expected)) return undefined;
  const found = record.fields.length;
  const counts = `has ${found} fields, but line ${first.line} has ${expected}.`;
  const hint = separatorHint(first.text, sep);
  if (hint !== "") return `${counts} ${hint.trim()} Numbers with decimal commas are read as text.`;
  if (found < expected) return `${counts} ${SKIP_ADVICE}`;
  const title = isSecond ? ` If line ${first.line} is a title, remove it.` : "";
  return `${counts} Quote the fields that contain ${JSON.stringify(sep)}, such as numbers with decimal commas. ${SKIP_ADVICE}${title}`;
}
