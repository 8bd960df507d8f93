/** Splits the first records of a CSV file into fields, with any separator. */

import { type OpenText, singleByteDecoder } from "volley/internal";
import { RECORD_BYTES_MAX } from "../read/text-window.js";
import { type CsvRecord, csvRecords, isBlankLine, type Quoting } from "./csv-records.js";

/** The header is searched in this many records. */
export const SEARCHED_RECORDS = 20;
const FIRST_BYTES = 1 << 10;
/** A quote that is still open here is taken for a stray one. */
const OPEN_QUOTE_BYTES_MAX = 1 << 20;

/** A record whose `start` and `end` are offsets in the file's text. `end` follows its line end. */
export interface LeadingRecord extends CsvRecord {
  readonly end: number;
  readonly lineEnd: string;
}

/** Returns the first records of a file, split with a separator. */
export type ReadRecords = (sep: string, count: number) => ReturnType<typeof leadingRecords>;

const asBytes = (text: string) => Buffer.from(text).toString("latin1");

/** Returns the first `count` records that are not blank lines, after `skip` records of any kind. `row` counts those from 0. */
export function leadingRecords(
  text: OpenText,
  quoting: Quoting,
  skip: number,
  count: number,
): (LeadingRecord & { readonly row: number })[] {
  const inBytes = { sep: asBytes(quoting.sep), quote: quoting.quote, escape: quoting.escape };
  for (let length = FIRST_BYTES; ; length *= 8) {
    const head = text.bytes.first(length);
    // With one character for each byte, indexes are offsets.
    const latin1 = head.toString("latin1", text.start);
    const found: (LeadingRecord & { readonly row: number })[] = [];
    let row = 0;
    let hasOpenQuote = false;
    for (const record of csvRecords(latin1, inBytes)) {
      hasOpenQuote ||= record.hasStrayQuote;
      if (row >= skip && !isBlankLine(record)) found.push({ ...located(record, latin1, text.start), row });
      if (found.length === count) break;
      row++;
    }
    const isComplete = found.length === count && (found.at(-1)?.end ?? 0) < head.length;
    const isFinal = isComplete && (!hasOpenQuote || length >= OPEN_QUOTE_BYTES_MAX);
    if (isFinal || head.length < length || length > RECORD_BYTES_MAX)
      return found.map((record) => decoded(record, text));
  }
}

function located(record: CsvRecord, latin1: string, offset: number): LeadingRecord {
  const textEnd = record.start + record.text.length;
  const lineEnd = latin1.startsWith("\r\n", textEnd) ? "\r\n" : latin1.charAt(textEnd);
  return { ...record, start: offset + record.start, end: offset + textEnd + lineEnd.length, lineEnd };
}

function decoded<R extends CsvRecord>(record: R, text: OpenText): R {
  if (!/[\x80-\xff]/.test(record.text)) return record;
  const decode = (latin1: string) => decodeBytes(Buffer.from(latin1, "latin1"), text);
  return { ...record, text: decode(record.text), fields: record.fields.map(decode) };
}

/** Decodes whole characters of a text. Invalid bytes become U+FFFD, and are left to the reader. */
export function decodeBytes(bytes: Buffer, { encoding }: OpenText): string {
  return (encoding.startsWith("utf-") ? undefined : singleByteDecoder(encoding)?.(bytes)) ?? bytes.toString();
}

/** Whether a record has nothing but separators. */
export function isEmptyRow({ fields, quoted }: CsvRecord): boolean {
  return quoted.length === 0 && fields.every((field) => field === "");
}
