/**
 * Describes a CSV file from its start, for the readers of RDDs, DataFrames and streams: its separator, where its header is,
 * the names of its columns, and which lines at its end are no rows. A stated option switches its step off.
 */

import { isUtf8 } from "node:buffer";
import Papa from "papaparse";
import type { InputFile } from "volley/extend";
import { ENCODING_ADVICE, type OpenText, showValue } from "volley/internal";
import { invalidLine } from "../read/bad-records.js";
import { isPartFile } from "../read/open-range.js";
import { columnNames } from "./column-names.js";
import { isTabSeparated } from "./csv-characters.js";
import { hasFieldCount, type Quoting } from "./csv-records.js";
import type { Footer } from "./footer.js";
import {
  isEmptyRow,
  type LeadingRecord,
  leadingRecords,
  type ReadRecords,
  SEARCHED_RECORDS,
} from "./leading-records.js";
import { refuseTitle } from "./titles.js";

/** A column of the user's schema. @internal */
export interface DeclaredColumn {
  readonly name: string;
  readonly isRequired: boolean;
  /** Set if it is not read as text. */
  readonly kind: "number" | "date" | "other" | undefined;
}

/** What the user has stated about the layout of CSV files. @internal */
export interface CsvStatement extends Quoting {
  /** Whether `sep` is only the default. */
  readonly hasDefaultSep: boolean;
  readonly header: boolean;
  readonly skip?: number | undefined;
  readonly footer?: number | undefined;
}

/** @internal */
export interface CsvDescription {
  readonly quoting: Quoting;
  /** Whether the separator is neither stated nor implied by the file's name. */
  readonly isSepFound: boolean;
  /** The header, or else the first record. Undefined if the file has neither. */
  readonly first: (LeadingRecord & { readonly row: number }) | undefined;
  /** The offset of the header, or without one of the first row. */
  readonly start: number;
  /** The offset of the first row. */
  readonly dataStart: number;
  /** The names in the header, as written but trimmed. Without a header, they are empty. */
  readonly fields: readonly string[];
  /** The names of the columns. One that matches a declared column is spelled like it. */
  readonly names: readonly string[];
  readonly footer: Footer | undefined;
}

const SEPARATORS = [",", ";", "\t", "|"];

/** The form in which a name in a header is matched with a declared one. @internal */
export const normalName = (name: string): string => name.trim().toLowerCase();

/**
 * @param declared the columns of the schema that the file itself has to store
 * @throws INVALID_DATA for a title above the header, and for a header that is not valid UTF-8
 * @internal
 */
export function describeCsv(
  text: OpenText,
  file: InputFile,
  stated: CsvStatement,
  declared: readonly DeclaredColumn[] | undefined,
): CsvDescription {
  const usualSep = stated.hasDefaultSep && isTabSeparated(file) ? "\t" : stated.sep;
  const { skip, seps } = candidatesOf(text, stated, usualSep);
  const quotingOf = (sep: string) => ({ sep, quote: stated.quote, escape: stated.escape });
  const records = (sep: string, count: number) => leadingRecords(text, quotingOf(sep), skip, count);
  // A file that a person has saved may have a title, empty rows and a footer. One that an engine has written has none.
  const isByHand = !isPartFile(file);
  const { sep, first } =
    (declared && findDeclared(declared, seps, records, stated.header, isByHand && stated.skip === undefined)) ??
    findFirstRecord(seps, records, stated, file);

  const header = stated.header ? first : undefined;
  if (header !== undefined) requireUtf8(header, text, file);
  // In a file with one column and no header, a blank line is a row.
  const start = first !== undefined && (stated.header || skip > 0) ? first.start : text.start;
  const fields = header === undefined ? [] : writtenNames(header, declared, isByHand);
  if (header !== undefined && endsWithUnusedName(header, () => records(sep, SEARCHED_RECORDS + 1))) fields.pop();
  const blanks = first?.fields.map(() => "") ?? [];
  return {
    quoting: quotingOf(sep),
    isSepFound: sep !== usualSep,
    first,
    start,
    dataStart: header?.end ?? start,
    fields,
    names: stated.header ? withDeclaredSpelling(columnNames(fields), declared) : columnNames(blanks),
    footer: footerOf(stated.footer, isByHand ? first : undefined, sep),
  };
}

/** Returns the lines to skip and the separators to try, likeliest first. Excel's first line `sep=;` settles both. */
function candidatesOf(text: OpenText, stated: CsvStatement, usualSep: string): { skip: number; seps: string[] } {
  const sepLine = /^"?sep=(.)"?[\r\n]/.exec(text.bytes.first(text.start + 8).toString("latin1", text.start))?.[1];
  const skip = stated.skip ?? (sepLine === undefined ? 0 : 1);
  if (!stated.hasDefaultSep) return { skip, seps: [usualSep] };
  return { skip, seps: sepLine === undefined ? [...new Set([usualSep, ...SEPARATORS])] : [sepLine] };
}

/** Finds the separator and the first record without the help of a schema. */
function findFirstRecord(
  seps: readonly string[],
  records: ReadRecords,
  { header, skip, quote }: CsvStatement,
  file: InputFile,
): Pick<CsvDescription, "first"> & { readonly sep: string } {
  const likeliest = seps[0] as string;
  const sep = header && seps.length > 1 ? guessSeparator(records, likeliest, quote) : likeliest;
  let [first] = records(sep, 1);
  if (!header || first === undefined || isPartFile(file)) return { sep, first };
  if (skip !== 0 && isEmptyRow(first))
    first = records(sep, SEARCHED_RECORDS).find((record) => !isEmptyRow(record)) ?? first;
  if (skip === undefined) refuseTitle(first, [...new Set([sep, ...seps])], records, file.path);
  return { sep, first };
}

/** A spreadsheet ends its lines with CR, and may leave rows such as `,,,` at the end. Those are dropped unless `lines` is stated. */
function footerOf(lines: number | undefined, firstByHand: LeadingRecord | undefined, sep: string): Footer | undefined {
  if (lines !== undefined) return lines === 0 ? undefined : { lines, sep };
  const isOfSpreadsheet =
    firstByHand !== undefined && firstByHand.fields.length > 1 && firstByHand.lineEnd.startsWith("\r");
  return isOfSpreadsheet ? { lines: 0, sep } : undefined;
}

/** Finds the separator and the record that give the schema's names, or without a header the number of its columns. */
function findDeclared(
  declared: readonly DeclaredColumn[],
  seps: readonly string[],
  records: ReadRecords,
  hasHeader: boolean,
  searches: boolean,
): (Pick<CsvDescription, "first"> & { readonly sep: string }) | undefined {
  const required = declared.filter(({ isRequired }) => isRequired);
  const fits = ({ fields }: LeadingRecord) => {
    if (!hasHeader) return fields.length === declared.length;
    const names = new Set(fields.map(normalName));
    const isNamed = ({ name }: DeclaredColumn) => names.has(normalName(name));
    return required.length > 0 ? required.every(isNamed) : declared.some(isNamed);
  };
  for (const count of hasHeader && searches ? [1, SEARCHED_RECORDS] : [1]) {
    for (const sep of seps) {
      const candidates = records(sep, count);
      const index = candidates.findIndex(fits);
      const first = candidates[index];
      if (first === undefined) continue;
      // One name may also be a value of a table that has begun above it.
      const isFull = ({ fields }: LeadingRecord) => fields.length === first.fields.length && !fields.includes("");
      if (required.length > 1 || !candidates.slice(0, index).some(isFull)) return { sep, first };
    }
  }
  return undefined;
}

/** A header that has the usual separator keeps it, unless that is only a comma inside a name. */
function guessSeparator(records: ReadRecords, usualSep: string, quote: string): string {
  const [header] = records(usualSep, 1);
  const unquoted = (header?.text ?? "").split(quote || "\n").filter((_, index) => index % 2 === 0);
  const delimitersToGuess = SEPARATORS.filter((sep) => unquoted.some((part) => part.includes(sep)));
  if (delimitersToGuess.length === 0) return usualSep;
  if (delimitersToGuess.includes(usualSep)) {
    const isProse = usualSep === "," && !unquoted.some((part) => /,(?! )/.test(part));
    return (isProse && delimitersToGuess.find((sep) => sep !== "," && fitsBetterThanComma(records, sep))) || usualSep;
  }
  const lines = records(delimitersToGuess[0] as string, SEARCHED_RECORDS).map(({ text }) => text);
  const { meta, errors } = Papa.parse(lines.join("\n"), { delimitersToGuess, newline: "\n", quoteChar: quote || "\0" });
  return errors.some(({ code }) => code === "UndetectableDelimiter") ? usualSep : meta.delimiter;
}

/** Whether a separator makes a table, whereas commas make none or only cut decimals off. */
function fitsBetterThanComma(records: ReadRecords, sep: string): boolean {
  const isTable = (rows: readonly LeadingRecord[]) =>
    rows.length > 1 && rows.every(({ fields }) => fields.length === rows[0]?.fields.length);
  const byComma = records(",", SEARCHED_RECORDS);
  const cutsDecimals = byComma.slice(1).every(({ text }) => !/(?<!\d),|,(?!\d)/.test(text));
  return isTable(records(sep, SEARCHED_RECORDS)) && (cutsDecimals || !isTable(byComma));
}

function requireUtf8({ start, end, line, text: shown }: LeadingRecord, text: OpenText, { path }: InputFile): void {
  if (text.encoding !== "utf-8" || !shown.includes("\ufffd") || isUtf8(text.bytes.first(end).subarray(start))) return;
  throw invalidLine(path, line, `${showValue(shown)} is not valid UTF-8. ${ENCODING_ADVICE}`);
}

/** Whether a separator follows the last name, but not the last field of the first row. */
function endsWithUnusedName(header: LeadingRecord, records: () => readonly LeadingRecord[]): boolean {
  const count = header.fields.length - 1;
  if (count === 0 || !hasFieldCount(header, count)) return false;
  return records().find(({ start }) => start > header.start)?.fields.length === count;
}

/** A name keeps its spaces if it is quoted, or if the schema has them too. */
function writtenNames(header: LeadingRecord, declared: readonly DeclaredColumn[] = [], trims: boolean): string[] {
  const exact = new Set(declared.map(({ name }) => name));
  const quoted = new Set(header.quoted);
  return header.fields.map((field, at) => (!trims || quoted.has(at) || exact.has(field) ? field : field.trim()));
}

/** An exact match wins. */
function withDeclaredSpelling(names: readonly string[], declared: readonly DeclaredColumn[] = []): string[] {
  const inFile = new Set(names);
  const exact = new Set(declared.map(({ name }) => name));
  const unmatched = new Map(declared.flatMap(({ name }) => (inFile.has(name) ? [] : [[normalName(name), name]])));
  return names.map((name) => {
    const spelling = exact.has(name) ? undefined : unmatched.get(normalName(name));
    if (spelling !== undefined) unmatched.delete(normalName(name));
    return spelling ?? name;
  });
}
