/** Recognizes lines above the header of a CSV file, which would otherwise become the names of its columns. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { type CsvRecord, hasFieldCount, isBlankLine } from "./csv-records.js";
import { isEmptyRow, type ReadRecords, SEARCHED_RECORDS } from "./leading-records.js";

type Row = ReturnType<ReadRecords>[number];

const isNumber = (field = "") => /^[\s\p{Sc}(+-]*\d[\d\s.,:/)\p{Sc}-]*$/u.test(field);
const hasNumber = ({ fields }: CsvRecord) => fields.some(isNumber);
const filledCount = ({ fields }: Row) => fields.filter((field) => field !== "").length;

/**
 * @param seps the separator of `first`, followed by others that the table below it may have
 * @throws INVALID_DATA
 */
export function refuseTitle(first: Row, seps: readonly string[], records: ReadRecords, path: string): void {
  const [ownSep = ","] = seps;
  const second = records(ownSep, 2).find(({ row }) => row > first.row);
  const { length } = first.fields;
  if (length > 1 && first.fields.at(-1) !== "" && (second === undefined || second.fields.length === length)) {
    // The names of groups of columns have empty cells between them.
    if (second === undefined || hasAllNames(first)) return;
    const below = records(ownSep, SEARCHED_RECORDS).filter(({ row }) => row > second.row);
    if (namesNumbers(second, below)) throw titleError(first, second.row, path);
    return;
  }
  for (const sep of seps) {
    const rows = records(sep, SEARCHED_RECORDS).filter(({ row }) => row >= first.row);
    const header = headerBelow(rows, sep === ownSep);
    if (header !== undefined) throw titleError(first, header.row, path);
  }
  // A spreadsheet pads a title to the width of the table.
  if (length > 2 && first.fields[0] !== "" && filledCount(first) === 1 && first.quoted.every((at) => at === 0)) {
    const header = records(ownSep, SEARCHED_RECORDS).find((record) => filledCount(record) > 1);
    throw titleError(first, header?.row ?? first.row + 1, path);
  }
}

/** Finds a record of names that is wider than all above it, and that is set apart from them or stands above numbers. */
function headerBelow(rows: readonly Row[], hasOwnSep: boolean): Row | undefined {
  const widest = Math.max(...rows.map(filledCount));
  const index = rows.findIndex((row) => filledCount(row) === widest);
  const [above, header, ...below] = index > 0 ? rows.slice(index - 1) : [];
  if (above === undefined || header === undefined || hasNumber(header) || header.fields[0] === "") return undefined;
  if (below.length === 0 || below.some(({ fields }) => fields.length !== header.fields.length)) return undefined;
  // Otherwise, this is a column of lists.
  if (!hasOwnSep) return widest > 2 && below.every((row) => hasNumber(row) || isEmptyRow(row)) ? header : undefined;
  const isAfterGap = isEmptyRow(above) || header.row > above.row + 1;
  if (isAfterGap || rows[0]?.fields.length !== header.fields.length) return header;
  return rows.slice(0, index).some(hasAllNames) || !namesNumbers(header, below) ? undefined : header;
}

/** Programs leave the first name empty for an index. */
function hasAllNames({ fields }: Row): boolean {
  return !fields.includes("", 1);
}

/** Whether a record has distinct names, of which one stands above nothing but numbers. */
function namesNumbers({ fields }: Row, below: readonly Row[]): boolean {
  const rows = below.filter((row) => !isEmptyRow(row));
  if (rows.length < 2 || new Set(fields).size < fields.length) return false;
  const isName = (field: string) => /\p{L}/u.test(field) && !/^(#.*|n\/?a|null|none|nan|\\N)$/i.test(field);
  return fields.every(isName) && fields.some((_, at) => rows.every((row) => isNumber(row.fields[at])));
}

function titleError({ text }: Row, skip: number, path: string): VolleyError {
  const message =
    `${path} seems to have a title above the header: ${showValue(text)}. To read the table below it, pass skip: ${skip}. ` +
    "If that line is the header, pass skip: 0";
  return new VolleyError("INVALID_DATA", message, { details: { path } });
}

/** The advice for a record with another number of fields than the header. @internal */
export const LAYOUT_ADVICE =
  "If that line is above the header or below the rows, pass skip or footer. Otherwise, check the option sep, and quote the fields that contain it.";

/** `records` are the first ones of a file, from its header on and with blank lines. `row` is the header's, from 0. @internal */
export function layoutAdvice(records: readonly CsvRecord[], row: number): string {
  const [header] = records;
  const last = records.findLast((record) => !isBlankLine(record));
  const width = last?.fields.length ?? 0;
  if (header === undefined || last === undefined || hasFieldCount(last, header.fields.length)) return LAYOUT_ADVICE;
  const above = records.findLastIndex((record) => !isBlankLine(record) && record.fields.length !== width);
  const at = records.findIndex((record, index) => index > above && !isBlankLine(record));
  const later = records[at] as CsvRecord;
  if (later === last || hasNumber(later)) return LAYOUT_ADVICE;
  return `The rows fit the later line ${showValue(later.text)}. If that is the header, pass skip: ${row + at}.`;
}
