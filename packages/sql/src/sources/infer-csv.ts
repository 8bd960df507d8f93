/** Infers the columns of CSV files from their first records, and explains the records that prevent it. */

import { VolleyError } from "volley";
import {
  type CsvDescription,
  type CsvFindings,
  type CsvRecord,
  csvRecords,
  type Finding,
  findFormats,
  hasFieldCount,
  hasTime,
  isBlankLine,
  isPartFile,
  layoutAdvice,
  NO_FINDINGS,
  nullTexts,
  type ValueFormat,
  valueParser,
} from "volley/formats";
import { showValue } from "volley/internal";
import { COLUMNS_MAX } from "../base/limits.js";
import { quoteString } from "../base/sql-text.js";
import type { CsvLayout } from "../task/file-scan.js";
import { SKIP_ADVICE } from "../task/text-file.js";
import { isMisreadInFormat } from "../types/misread-text.js";
import { INSTANT, type SqlType, scalarType, type TableColumn } from "../types/sql-type.js";
import { inferText, TEXT } from "./infer-text.js";
import { misorderedText } from "./misordered-text.js";
import { type Action, warn } from "./table.js";
import { linesAbove, type Sample } from "./text-samples.js";

interface CsvInference extends Pick<CsvLayout, "header" | "nullValue" | "formats" | "badRecords"> {
  readonly options: Parameters<typeof findFormats>[2];
  /** Whether all columns are text. */
  readonly keepsText: boolean;
  readonly isChain: boolean;
  readonly numFiles: number;
}

interface SampledColumn {
  readonly name: string;
  /** Its distinct values that are neither null nor blank. */
  readonly values: readonly string[];
  /** Returns all its cells with those values. */
  filled(): string[];
}

const ADVISED_RECORDS = 200;
const CAST_ADVICE = "To compare the values as numbers, cast them or pass a schema";

/** @throws FILE_DAMAGED for an irregular record, unless those are to be skipped */
export async function inferCsvColumns(
  samples: AsyncIterable<Sample<CsvDescription>>,
  settings: CsvInference,
  action: Action,
): Promise<{ columns: TableColumn[]; findings: CsvFindings }> {
  const { sampled, firstLayout, areParts, numWholeFiles } = await sampleColumns(samples, settings);
  const { sep } = firstLayout.quoting;
  if (settings.keepsText) return { columns: sampled.map(({ name }) => ({ name, type: TEXT })), findings: NO_FINDINGS };
  // Programs write plain numbers and ISO 8601, and Spark infers only those. Any other value is then text.
  const isPlain = areParts || settings.isChain;
  const candidates = isPlain && settings.options.decimal === undefined ? [] : sampled;
  const found = findFormats(candidates, sep, settings.options);
  const columns: TableColumn[] = [];
  const formats: [string, ValueFormat][] = [];
  for (const each of sampled) {
    const finding = isPlain && typeof found.get(each.name)?.format === "string" ? undefined : found.get(each.name);
    const format = finding?.doubt === undefined ? finding?.format : undefined;
    const formatted =
      format !== undefined && !isStated(format, settings) && formattedColumn(each.name, each.values, format);
    if (formatted) formats.push([each.name, format]);
    columns.push(formatted || (await plainColumn(each, finding, settings, action)));
  }
  const empty = sampled.filter(({ values }) => values.length === 0).map(({ name }) => name);
  if (empty.length > 0 && numWholeFiles < settings.numFiles)
    warn(
      action,
      "SCHEMA_GUESSED",
      `read.csv reads the columns ${showValue(empty)} as text, because they are empty in the first records. ${CAST_ADVICE}`,
    );
  return { columns, findings: { formats, sep } };
}

async function sampleColumns(samples: AsyncIterable<Sample<CsvDescription>>, settings: CsvInference) {
  // The first file decides the columns. A scan rejects a file that has others.
  let keyToColumn: Map<string, { name: string; cells: string[] }> | undefined;
  let areParts = true;
  const nulls = new Set(nullTexts(settings.nullValue));
  let firstLayout: CsvDescription | undefined;
  let numWholeFiles = 0;
  for await (const sample of samples) {
    const { layout, rowsMax } = sample;
    const records = regularRecords(sample, settings);
    if (records.length <= rowsMax) numWholeFiles++;
    if (records.length === 0) continue;
    if (layout.names.length > COLUMNS_MAX)
      throw new VolleyError(
        "INVALID_DATA",
        `${sample.file.path} has ${layout.names.length} columns, but a DataFrame has at most ${COLUMNS_MAX}. Pass a schema, which names the columns to read, or use csvFile`,
      );
    firstLayout ??= layout;
    areParts &&= isPartFile(sample.file);
    keyToColumn ??= new Map(layout.names.map((name) => [name.toLowerCase(), { name, cells: [] }]));
    const lists = layout.names.map((name) => keyToColumn?.get(name.toLowerCase())?.cells);
    for (const { fields } of records.slice(settings.header ? 1 : 0)) {
      for (let at = 0; at < lists.length; at++) lists[at]?.push(fields[at] as string);
    }
  }
  if (keyToColumn === undefined || firstLayout === undefined)
    throw new VolleyError("FILE_NOT_FOUND", "the CSV files have no data from which to infer the columns");
  const isFilled = (cell: string) => !nulls.has(cell) && !/^ *$/.test(cell);
  const sampled = Array.from(keyToColumn.values(), ({ name, cells }) => {
    return {
      name,
      values: [...new Set(cells)].filter(isFilled),
      kind: undefined,
      filled: () => cells.filter(isFilled),
    };
  });
  return { sampled, firstLayout, areParts, numWholeFiles };
}

function dateTypeOf(format: string): "TIMESTAMP" | "DATE" {
  return hasTime(format) ? "TIMESTAMP" : "DATE";
}

function isStated(format: ValueFormat, { formats }: CsvInference): boolean {
  return typeof format === "string" && formats[dateTypeOf(format)] !== undefined;
}

/** Returns undefined if the values would stay text even as plain numbers, like ids with a leading zero. */
function formattedColumn(name: string, values: readonly string[], format: ValueFormat): TableColumn | undefined {
  const parse = valueParser(format);
  const plain = values.map((value) => parse(value) ?? value);
  // 1,5 and 1,50 are one amount, whereas as plain text they could be two versions.
  const distinct = typeof format === "string" ? plain : plain.map((text) => text.replace(/(\.\d+?)0+$/, "$1"));
  const { type } = inferText([...new Set(withoutWholeTwins(distinct))]);
  if (type === TEXT) return undefined;
  return plain.every((text, at) => text === values[at]) ? { name, type } : { name, type, written: { format } };
}

/** Keeps only the longest of 12, 12.0 and 12.00, which are one number and no versions. */
function withoutWholeTwins(values: readonly string[]): string[] {
  if (!values.some((text) => text.includes(".0"))) return [...values];
  const byLength = values.toSorted((a, b) => a.length - b.length);
  return [...new Map(byLength.map((text) => [text.replace(/^(-?\d+)\.0+$/, "$1"), text])).values()];
}

async function plainColumn(
  { name, values, filled }: SampledColumn,
  finding: Finding | undefined,
  settings: CsvInference,
  action: Action,
): Promise<TableColumn> {
  const type = await columnType(name, withoutWholeTwins(values), settings, action);
  // A stated format of dates has ended the doubt.
  if (finding?.doubt !== undefined && !/^(DATE|TIMESTAMP)/.test(type.id)) {
    const { format, doubt } = finding;
    const id = typeof format === "string" ? dateTypeOf(format) : "DOUBLE";
    return { name, type: scalarType(id), written: { format, twoReadings: doubt } };
  }
  const doubt = type === TEXT ? misorderedText(filled(), nullTexts(settings.nullValue)) : undefined;
  return doubt === undefined ? { name, type } : { name, type, written: { doubt } };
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

function regularRecords(
  { file: { path }, layout, text, rowsMax }: Sample<CsvDescription>,
  settings: CsvInference,
): CsvRecord[] {
  const records: CsvRecord[] = [];
  const above = linesAbove(layout);
  for (const found of csvRecords(text, layout.quoting)) {
    const record = above === 0 ? found : { ...found, line: above + found.line };
    if (records.length > rowsMax) break;
    const [first = record] = records;
    const numFields = settings.header ? layout.names.length : first.fields.length;
    if (record.text === "" || (isBlankLine(record) && (numFields > 1 || record === first))) continue;
    const problem = irregularity(record, first, numFields);
    if (problem === undefined) records.push(record);
    else if (settings.badRecords === undefined || record === first) {
      const leading = csvRecords(text, layout.quoting).take(ADVISED_RECORDS).toArray();
      const advice = record.hasStrayQuote ? "" : ` ${layoutAdvice(leading, layout.first?.row ?? 0)} ${SKIP_ADVICE}`;
      const message = `${path}, line ${record.line}: it ${problem}${advice}`;
      throw new VolleyError("FILE_DAMAGED", message, { details: { path } });
    }
  }
  return records;
}

function irregularity(record: CsvRecord, first: CsvRecord, expected: number): string | undefined {
  if (record.hasStrayQuote)
    return (
      `has a quote that is not closed at the end of its field. To read quotes as text, pass quote: "". ` +
      `If a backslash precedes the quotes inside fields, pass escape: "\\\\"`
    );
  if (hasFieldCount(record, expected)) return undefined;
  return `has ${record.fields.length} fields, but line ${first.line} has ${expected}.`;
}
