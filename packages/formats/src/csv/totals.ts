/** Recognizes a last record that has the totals of the others, which a job would count twice. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { type OpenText, showValue } from "volley/internal";
import { isPartFile } from "../read/open-range.js";
import { csvRecords } from "./csv-records.js";
import type { CsvDescription, DeclaredColumn } from "./describe-csv.js";
import { keptLength } from "./footer.js";
import { decodeBytes, isEmptyRow } from "./leading-records.js";
import { numberParser } from "./number-formats.js";

/** Only a file of at most this size is checked. */
const CHECKED_BYTES_MAX = 1 << 20;
const LABEL = /^\s*(grand\s+)?(totals?|sum|summe|gesamt)\s*:?\s*$/i;
/** Such as "Total EUR" or "Gesamtsumme". It may also be a name, so it counts only beside a sum of several numbers. */
const LONGER_LABEL = /^\s*(grand\s+)?(total[es]?|totaal|sum|summe|gesamt(summe|betrag|ergebnis)?|insgesamt)\b/i;
const MAY_HAVE_LABEL = /tota|sum|gesamt/i;
const PARSERS = ([".", ","] as const).map((decimal) => numberParser({ decimal, currency: null }));

/**
 * @param rejected the declared columns, if the reader skips bad records. A label in one that is not text makes such a record.
 * @throws INVALID_DATA
 * @internal
 */
export function refuseTotals(
  text: OpenText,
  file: InputFile,
  { quoting, dataStart, names }: CsvDescription,
  rejected: readonly DeclaredColumn[] = [],
): void {
  if (file.size >= CHECKED_BYTES_MAX || isPartFile(file)) return;
  const isAsStored = !text.isTranscoded && (file.codec ?? file.encoding) === undefined;
  const all = text.bytes.first(isAsStored ? file.size : CHECKED_BYTES_MAX);
  const rows = all.subarray(dataStart);
  const lastLine = rows.subarray(keptLength(rows, { lines: 1, sep: quoting.sep }));
  if (all.length === CHECKED_BYTES_MAX || !MAY_HAVE_LABEL.test(lastLine.toString("latin1"))) return;
  const records = [...csvRecords(decodeBytes(rows, text), quoting)].filter((record) => !isEmptyRow(record));
  const last = records.pop();
  const label = last?.fields.find((field) => LONGER_LABEL.test(field));
  if (last === undefined || label === undefined) return;
  if (records.some(({ fields }) => fields.some((field) => field === label || LABEL.test(field)))) return;
  const labelAt = last.fields.indexOf(label);
  if (rejected.some(({ name, kind }) => name === names[labelAt] && kind !== undefined)) return;
  const totals = [...last.fields.entries()].filter(([, field]) => /\d/.test(field));
  const columnOf = (at: number) => records.map(({ fields }) => fields[at] ?? "");
  const sums = totals.filter(([at, total]) => isSum(total, columnOf(at)));
  const hasOnlySums = LABEL.test(label) && sums.length > 0 && sums.length === totals.length;
  // Beside a sum, the row may have a balance, a date or an average.
  const addsSeveral = sums.some(([at]) => isSumOfSeveral(columnOf(at), last.fields[at] as string));
  if (!hasOnlySums && !addsSeveral) return;
  throw new VolleyError(
    "INVALID_DATA",
    `${file.path} ends with a row of totals: ${showValue(last.text)}. To leave it out, pass footer: 1. To read it as a row, pass footer: 0`,
    { details: { path: file.path } },
  );
}

/** Small whole numbers may add up without being a total: in a column of ids, 3 follows 1 and 2. */
function isSumOfSeveral(values: readonly string[], total: string): boolean {
  return values.filter((value) => /[1-9]/.test(value)).length > 1 && /[1-9]\D*\d/.test(total);
}

/** A spreadsheet shows rounded numbers, but adds the exact ones. */
function isSum(total: string, values: readonly string[]): boolean {
  return PARSERS.some((parse) => {
    const expected = parse(total) ?? "NaN";
    const sum = values.reduce((sofar, value) => sofar + (/\d/.test(value) ? Number(parse(value)) : 0), 0);
    const decimals = expected.split(".")[1]?.length ?? 0;
    const tolerance = decimals === 0 ? 0 : (Math.sqrt(values.length) + 0.5) * 10 ** -decimals;
    return Math.abs(sum - Number(expected)) <= tolerance + 1e-9 * Math.abs(sum);
  });
}
