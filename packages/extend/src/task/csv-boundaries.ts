/**
 * Finds the exact record boundaries of CSV files whose quoted fields may contain line breaks. Whether a byte is inside
 * quotes depends on all the bytes before it. Each split is therefore scanned, in parallel, for every state in which it
 * could begin, and the driver then chains the results from the start of the file.
 */

import type { InputFile } from "@volley/engine/runtime/stored-files.js";
import { readFile } from "./files.js";

/** The characters that structure a CSV file. */
export interface CsvDialect {
  /** The field separator, one ASCII character. */
  readonly sep: string;
  /** The quote, one ASCII character. It opens a quoted field only at the start of a field. */
  readonly quote: string;
  /** As in DuckDB, a quote also opens a field after one space, and reopens it after any number. Default: false. */
  readonly allowsSpaces?: boolean;
}

/**
 * The state between two bytes. `closed` follows a closing quote and any allowed spaces, and `padded` follows an allowed
 * space at the start of a field.
 */
type QuoteState = "outside" | "inside" | "closed" | "padded";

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
const CR = 13;
const SPACE = 32;
const BYTE_ORDER_MARK = [0xef, 0xbb, 0xbf];
/** Searching this many bytes in a loop is cheaper than calling `indexOf`. */
const NEARBY_BYTES = 32;

/** Scans a range of a file in a task, and returns the result as the task's only row. */
export function scanFileRange(dialect: CsvDialect, range: FileRange): [QuoteScan] {
  const end = range.start + range.length;
  return [scanQuotes((start) => readFile(range.file, { start, expectedLength: end - start }), range, dialect)];
}

/** Scans one split. `readFrom` returns the bytes of the file from an offset, and is called once. */
export function scanQuotes(
  readFrom: (offset: number) => Iterable<Uint8Array>,
  { start, length }: ByteRange,
  dialect: CsvDialect,
): QuoteScan {
  // The scan needs the byte before the split, and near the start of the file also the byte order mark.
  let position = start <= BYTE_ORDER_MARK.length ? 0 : start - 1;
  let contentStart = 0;
  let previous = LF;
  let trackers: QuoteTracker[] | undefined;
  for (const chunk of readFrom(position)) {
    if (position === 0 && BYTE_ORDER_MARK.every((byte, i) => chunk[i] === byte)) contentStart = BYTE_ORDER_MARK.length;
    const from = Math.max(0, start - position, contentStart - position);
    const bytes = chunk.subarray(from, start + length - position);
    if (from > 0 && position + from > contentStart) previous = chunk[from - 1]!;
    if (bytes.length > 0) {
      trackers ??= possibleStates(previous, dialect).map((state) => new QuoteTracker(state, start, dialect));
      for (const tracker of trackers) tracker.scan(bytes, position + from, previous);
      previous = bytes.at(-1) as number;
    }
    position += chunk.length;
    if (position >= start + length) break;
  }
  return Object.fromEntries((trackers ?? []).map((tracker) => [tracker.startState, tracker.result(start + length)]));
}

function possibleStates(previous: number, { quote, allowsSpaces }: CsvDialect): QuoteState[] {
  if (allowsSpaces === true && previous === SPACE) return ["outside", "inside", "closed", "padded"];
  return previous === quote.charCodeAt(0) ? ["outside", "inside", "closed"] : ["outside", "inside"];
}

/** Follows the quotes of a split under one assumption about its first state. */
class QuoteTracker {
  readonly startState: QuoteState;
  readonly #sep: number;
  readonly #quote: number;
  readonly #allowsSpaces: boolean;
  #isInside: boolean;
  /** The offset after the last closing quote. A quote there is an escaped quote, which reopens the field. */
  #closedAt: number;
  /** The offset after the last allowed space that began a field. */
  #paddedAt: number;
  #recordStart: number | undefined;

  constructor(state: QuoteState, start: number, { sep, quote, allowsSpaces = false }: CsvDialect) {
    this.startState = state;
    this.#sep = sep.charCodeAt(0);
    this.#quote = quote.charCodeAt(0);
    this.#isInside = state === "inside";
    this.#closedAt = state === "closed" ? start : -1;
    this.#paddedAt = state === "padded" ? start : -1;
    this.#allowsSpaces = allowsSpaces && sep !== " ";
  }

  /** `position` is the offset of `bytes` in the file, and `previous` is the byte before them. */
  scan(bytes: Uint8Array, position: number, previous: number): void {
    for (let at = 0; at < bytes.length; ) {
      const quoteAt = indexOrEnd(bytes, this.#quote, at);
      if (!this.#isInside) this.#recordStart ??= findLineStart(bytes, at, quoteAt + 1, previous, position);
      if (!this.#isInside && this.#allowsSpaces) this.#skipSpaces(bytes, at, quoteAt, previous, position);
      if (quoteAt === bytes.length) return;
      const before = quoteAt === 0 ? previous : bytes[quoteAt - 1];
      if (this.#isInside) {
        this.#isInside = false;
        this.#closedAt = position + quoteAt + 1;
      } else {
        const offset = position + quoteAt;
        this.#isInside = this.#endsField(before) || this.#closedAt === offset || this.#paddedAt === offset;
      }
      at = quoteAt + 1;
    }
  }

  result(end: number): ScanResult {
    const unquoted = this.#closedAt === end ? "closed" : this.#paddedAt === end ? "padded" : "outside";
    return { recordStart: this.#recordStart, endState: this.#isInside ? "inside" : unquoted };
  }

  #endsField(byte: number | undefined): boolean {
    return byte === this.#sep || byte === LF || byte === CR;
  }

  /** Records whether a quote may follow the spaces at the end of the unquoted text `bytes[from, until)`. */
  #skipSpaces(bytes: Uint8Array, from: number, until: number, previous: number, position: number): void {
    let first = until;
    while (first > from && bytes[first - 1] === SPACE) first--;
    if (this.#closedAt === position + first) this.#closedAt = position + until;
    else if (until - first === 1 && this.#endsField(bytes[first - 1] ?? previous)) this.#paddedAt = position + until;
  }
}

function indexOrEnd(bytes: Uint8Array, byte: number, from: number): number {
  const until = Math.min(bytes.length, from + NEARBY_BYTES);
  for (let at = from; at < until; at++) if (bytes[at] === byte) return at;
  const at = bytes.indexOf(byte, until);
  return at < 0 ? bytes.length : at;
}

/** Returns the file offset of the first line that begins in `bytes[from, until)`. */
function findLineStart(bytes: Uint8Array, from: number, until: number, previous: number, position: number) {
  for (let at = from; at < until && at < bytes.length; at++) {
    const before = at === 0 ? previous : bytes[at - 1];
    if (before === LF || (before === CR && bytes[at] !== LF)) return position + at;
  }
  return undefined;
}

/**
 * Moves the boundaries of splits to the starts of records. The splits of a file must be consecutive and in order. A
 * split in which no record begins is merged into the one before it.
 */
export function alignSplits<S extends ByteRange>(splits: readonly S[], scanOf: (split: S) => QuoteScan): S[] {
  const aligned: S[] = [];
  let state: QuoteState = "outside";
  for (const split of splits) {
    if (split.start === 0) state = "outside";
    // A split has no scan if it is a whole file or lies within the byte order mark.
    const result: ScanResult | undefined = scanOf(split)[state];
    state = result?.endState ?? state;
    const end = split.start + split.length;
    const start = split.start === 0 ? 0 : (result?.recordStart ?? end);
    if (split.start > 0) {
      const before = aligned.pop() as S;
      aligned.push({ ...before, length: start - before.start });
    }
    if (start < end || split.start === 0) aligned.push({ ...split, start, length: end - start });
  }
  return aligned;
}
