/**
 * Finds the exact record boundaries of CSV files whose quoted fields may contain line breaks. Whether a byte is inside
 * quotes depends on all the bytes before it. Each split is therefore scanned, in parallel, for every state in which it
 * could begin, and the driver then chains the results from the start of the file.
 */

import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import { openText } from "@volley/engine/runtime/text/open-text.js";
import { type CsvDialect, CsvQuotes, QUOTE_STATES, type QuoteState } from "./csv-quotes.js";
import { readFile } from "./files.js";

interface ScanResult {
  /** The offset of the first record that begins in the split. */
  readonly recordStart: number | undefined;
  readonly endState: QuoteState;
}

/** The result of scanning a split, for each state in which it can begin. */
export type QuoteScan = Partial<Record<QuoteState, ScanResult>>;

/** A byte range of a file. A compressed file has one range, which stands for all of its decompressed bytes. */
export interface FileRange extends ByteRange {
  /** The listed file. */
  readonly file: InputFile;
}

interface ByteRange {
  /** The offset of the first byte. */
  readonly start: number;
  /** The length in bytes. */
  readonly length: number;
}

const LF = 10;
const HEAD_BYTES = 1024;

/** Scans a range of a file in a task, and returns the result as the task's only row. Records begin at `contentStart`. */
export function scanFileRange(dialect: CsvDialect, range: FileRange, contentStart: number): [QuoteScan] {
  const end = range.start + range.length;
  const readFrom = (start: number) => readFile(range.file, { start, expectedLength: end - start, reusesBuffer: true });
  return [scanQuotes(readFrom, range, dialect, contentStart)];
}

/** Like `scanFileRange`, for a file whose records begin with its text. */
export function scanTextRange(dialect: CsvDialect, range: FileRange): [QuoteScan] {
  const text = openText(readFile(range.file, { expectedLength: HEAD_BYTES }), range.file.path);
  text.bytes.close();
  return scanFileRange(dialect, range, text.start);
}

/** Scans one split. `readFrom` returns the bytes of the file from an offset, and is called once. */
export function scanQuotes(
  readFrom: (offset: number) => Iterable<Uint8Array>,
  { start, length }: ByteRange,
  dialect: CsvDialect,
  contentStart = 0,
): QuoteScan {
  // The scan needs the byte before the split.
  let position = Math.max(0, start - 1);
  let previous = LF;
  let trackers: Tracker[] | undefined;
  for (const chunk of readFrom(position)) {
    const from = Math.max(0, start - position, contentStart - position);
    const bytes = chunk.subarray(from, start + length - position);
    if (from > 0 && position + from > contentStart) previous = chunk[Math.min(from, chunk.length) - 1]!;
    if (bytes.length > 0) {
      trackers ??= statesAfter(previous, dialect).map((state) => ({ state, quotes: new CsvQuotes(dialect, state) }));
      for (const tracker of trackers) track(tracker, bytes, position + from);
    }
    position += chunk.length;
    if (position >= start + length) break;
  }
  return Object.fromEntries(
    (trackers ?? []).map(({ state, quotes, recordStart }) => [state, { recordStart, endState: quotes.state }]),
  );
}

/** Follows the quotes of a split under one assumption about its first state. */
interface Tracker {
  readonly state: QuoteState;
  readonly quotes: CsvQuotes;
  recordStart?: number;
}

function statesAfter(byte: number, dialect: CsvDialect): QuoteState[] {
  const states = QUOTE_STATES.map((state) => {
    const quotes = new CsvQuotes(dialect, state);
    quotes.skip(Uint8Array.of(byte), 0);
    return quotes.state;
  });
  return [...new Set(states)];
}

/** `position` is the offset of `bytes` in the file. */
function track(tracker: Tracker, bytes: Uint8Array, position: number): void {
  const { quotes } = tracker;
  let at = 0;
  while (tracker.recordStart === undefined && at >= 0 && at < bytes.length) {
    const { state } = quotes;
    if (state === "afterLineFeed" || (state === "afterCarriageReturn" && bytes[at] !== LF))
      tracker.recordStart = position + at;
    else at = quotes.readLine(bytes, at);
  }
  if (at >= 0) quotes.skip(bytes, at);
}

/**
 * Moves the boundaries of splits to the starts of records. The splits of a file must be consecutive and in order. A
 * split in which no record begins is merged into the one before it.
 */
export function alignSplits<S extends ByteRange>(
  splits: readonly S[],
  scanOf: (split: S) => QuoteScan,
  firstByteOf: (split: S) => number = () => 0,
): S[] {
  const aligned: S[] = [];
  let state: QuoteState = "afterLineFeed";
  for (const split of splits) {
    const isFirst = split.start === firstByteOf(split);
    if (isFirst) state = "afterLineFeed";
    // A split has no scan if it is a whole file or lies before the first record.
    const result: ScanResult | undefined = scanOf(split)[state];
    state = result?.endState ?? state;
    const end = split.start + split.length;
    const start = isFirst ? split.start : (result?.recordStart ?? end);
    if (!isFirst) {
      const before = aligned.pop() as S;
      aligned.push({ ...before, length: start - before.start });
    }
    if (start < end || isFirst) aligned.push({ ...split, start, length: end - start });
  }
  return aligned;
}
