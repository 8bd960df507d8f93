/** Recognizes a record near the end that has the totals of the others, which a job would count twice. */

import { VolleyError } from "volley";
import { type InputFile, readFile, readFileRange } from "volley/extend";
import { type OpenText, openText, showValue } from "volley/internal";
import { isPartFile } from "../read/open-range.js";
import { type CsvRecord, csvRecords, isBlankLine } from "./csv-records.js";
import type { CsvDescription, DeclaredColumn } from "./describe-csv.js";
import { keptLength } from "./footer.js";
import { decodeBytes, isEmptyRow } from "./leading-records.js";
import { numberParser } from "./number-formats.js";

/** The sums are checked only in a smaller file. Of a larger one, this much is the sample. */
const SAMPLE_BYTES = 1 << 20;
const TAIL_BYTES = 1 << 16;
/** Notes may follow the totals. */
const SEARCHED_RECORDS = 5;
const LABEL = /^\s*(grand\s+)?(totals?|sum|summe|gesamt)\s*:?\s*$/i;
/** A longer label, such as "Total EUR", may also be a name, so it counts only beside a sum of several numbers. */
const WORD = /\b(total[es]?|totaal|sum|summe|gesamt(summe|betrag|ergebnis)?|insgesamt)\b/i;
const PARSERS = ([".", ","] as const).map((decimal) => numberParser({ decimal, currency: null }));

/** Passes on the chunks of a file up to its end. @internal */
export type CheckChunks = (chunks: Iterable<Uint8Array>) => Iterable<Uint8Array>;

/** @internal */
export const UNCHECKED: CheckChunks = (chunks) => chunks;

interface TotalsOptions {
  /** The declared columns, if the reader skips bad records. A label in one that is not text makes such a record. */
  readonly rejected?: readonly DeclaredColumn[] | undefined;
  /** Whether the check must end before the first row is read. */
  readonly isEager?: boolean;
}

/**
 * The end of a large file that is compressed, converted or sent only in sequence is known only once it has been read. The reader must therefore pass
 * its chunks through the result, which then does the check.
 *
 * @throws INVALID_DATA
 * @internal
 */
export function refuseTotals(
  text: OpenText,
  file: InputFile,
  description: CsvDescription,
  { rejected = [], isEager = false }: TotalsOptions = {},
): CheckChunks {
  if (isPartFile(file)) return UNCHECKED;
  const { quoting, dataStart, names } = description;
  const isAsStored = !text.isTranscoded && (file.codec ?? file.encoding) === undefined && file.isSequential !== true;
  const recordsOf = (bytes: Buffer) =>
    [...csvRecords(decodeBytes(bytes, text), quoting)].filter((record) => !isEmptyRow(record) && !isBlankLine(record));
  const readStart = () => text.bytes.first(isAsStored ? Math.min(file.size, SAMPLE_BYTES) : SAMPLE_BYTES);
  const start = isAsStored && file.size >= SAMPLE_BYTES ? undefined : readStart();
  const isWhole = start !== undefined && start.length < SAMPLE_BYTES;
  // The reader may overwrite the start's buffer before the end is known.
  const rows = start && (isWhole ? start.subarray(dataStart) : Buffer.from(start.subarray(dataStart)));

  function check(tail: Buffer): void {
    const lastLines = tail.subarray(keptLength(tail, { lines: SEARCHED_RECORDS, sep: quoting.sep }));
    if (!WORD.test(lastLines.toString("latin1"))) return;
    const sample = recordsOf(rows ?? readStart().subarray(dataStart));
    const last = (isWhole ? sample : recordsOf(lastLines)).slice(-SEARCHED_RECORDS);
    const at = last.findIndex((record, index) => {
      const labelAt = record.fields.findIndex((field) => WORD.test(field));
      if (labelAt < 0 || rejected.some(({ name, kind }) => name === names[labelAt] && kind !== undefined)) return false;
      return isWhole
        ? hasSums(record, labelAt, sample.slice(0, index - last.length))
        : standsApart(record, labelAt, sample);
    });
    if (at >= 0) throw totalsError(file, last.slice(at));
  }

  if (isWhole) check(rows as Buffer);
  else if (isAsStored) check(Buffer.from(readFileRange(file, file.size - TAIL_BYTES, TAIL_BYTES)));
  else if (isEager) for (const _ of withTail(openText(readFile(file), file.path).bytes.chunks(), check));
  else return (chunks) => withTail(chunks, check);
  return UNCHECKED;
}

function* withTail(chunks: Iterable<Uint8Array>, onTail: (tail: Buffer) => void): Generator<Uint8Array> {
  let tail = Buffer.alloc(0);
  for (const chunk of chunks) {
    tail = Buffer.concat([tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
    yield chunk;
  }
  onTail(tail);
}

/** `footer` begins with the totals. The option counts its lines. */
function totalsError({ path }: InputFile, footer: readonly CsvRecord[]): VolleyError {
  const lines = footer.flatMap(({ text }) => text.split(/[\r\n]+/)).length;
  const message = `${path} ends with a row of totals: ${showValue(footer[0]?.text)}. To leave it out, pass footer: ${lines}. To read it as a row, pass footer: 0`;
  return new VolleyError("INVALID_DATA", message, { details: { path } });
}

/** Whether a record with a label that is new has sums of the records above it. */
function hasSums({ fields }: CsvRecord, labelAt: number, above: readonly CsvRecord[]): boolean {
  const label = fields[labelAt] as string;
  if (above.some((record) => record.fields.some((field) => field === label || LABEL.test(field)))) return false;
  const totals = [...fields.entries()].filter(([, field]) => /\d/.test(field));
  const columnOf = (at: number) => above.map((record) => record.fields[at] ?? "");
  const sums = totals.filter(([at, total]) => isSum(total, columnOf(at)));
  const hasOnlySums = LABEL.test(label) && sums.length > 0 && sums.length === totals.length;
  // Beside a sum, the row may have a balance, a date or an average.
  return hasOnlySums || sums.some(([at, total]) => isSumOfSeveral(columnOf(at), total));
}

/** Whether a record has a number, a word that no sampled one has, and other columns of text that are all empty. */
function standsApart({ fields }: CsvRecord, labelAt: number, sample: readonly CsvRecord[]): boolean {
  const word = new RegExp(`\\b${WORD.exec(fields[labelAt] as string)?.[0]}\\b`, "i");
  if (!fields.some(isNumber) || sample.some(({ text }) => word.test(text))) return false;
  // Most values of a column of text are no numbers, whereas a column of numbers may have a placeholder.
  const isText = (at: number) => {
    const values = sample.map((record) => record.fields[at] ?? "").filter((value) => value !== "");
    return 2 * values.filter(isNumber).length < values.length;
  };
  const others = fields.filter((_, at) => at !== labelAt && isText(at));
  return others.length > 0 && others.every((field) => field.trim() === "");
}

function isNumber(text: string): boolean {
  return PARSERS.some((parse) => parse(text) !== undefined);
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
