/** Counts the records of CSV text, as DuckDB divides them. */

import type { Quoting } from "volley/formats";
import { CsvQuotes } from "volley/internal";

export class CsvScanner {
  /** The number of line feeds outside quotes. */
  records = 0;
  /** The offset after the last of those line feeds. */
  lastRecordEnd = 0;
  /** How the first record ends. */
  lineEnd: "\n" | "\r\n" | undefined;
  readonly #quotes: CsvQuotes;
  #offset = 0;
  #recordStart = 0;
  #longestRecord = 0;
  /** The number of carriage returns outside quotes, and of those that a line feed follows. */
  #carriageReturns = 0;
  #pairs = 0;
  /** The offset after the last carriage return outside quotes. */
  #carriageReturnEnd = -1;

  constructor(quoting: Quoting) {
    this.#quotes = new CsvQuotes({ ...quoting, allowsSpaces: true });
  }

  get isInsideQuotes(): boolean {
    return this.#quotes.isInside;
  }

  /** The length in bytes of the longest record, including an unfinished one. */
  get longestRecord(): number {
    return Math.max(this.#longestRecord, this.#offset - this.#recordStart);
  }

  /** Whether the records end in more than one of LF, CRLF and CR. */
  get hasMixedLineEnds(): boolean {
    const counts = [this.records - this.#pairs, this.#pairs, this.#carriageReturns - this.#pairs];
    return counts.filter((count) => count > 0).length > 1;
  }

  /** Scans the next bytes. */
  push(chunk: Uint8Array): this {
    const quotes = this.#quotes;
    for (let at = quotes.readLine(chunk, 0); at >= 0; at = quotes.readLine(chunk, at)) {
      this.#longestRecord = Math.max(this.#longestRecord, this.#offset + at - 1 - this.#recordStart);
      this.#recordStart = this.#offset + at;
      if (quotes.state === "afterCarriageReturn") {
        this.#carriageReturns++;
        this.#carriageReturnEnd = this.#offset + at;
      } else this.#endRecord(this.#offset + at);
    }
    this.#offset += chunk.length;
    return this;
  }

  #endRecord(end: number): void {
    this.records++;
    this.lastRecordEnd = end;
    const isPair = this.#carriageReturnEnd === end - 1;
    if (isPair) this.#pairs++;
    this.lineEnd ??= isPair ? "\r\n" : "\n";
  }
}

const LINE_FEED = Buffer.from("\n");

/** Ends every record with a line feed. The line breaks inside quotes stay as they are. */
export function* withLineFeeds(chunks: Iterable<Uint8Array>, quoting: Quoting): Generator<Uint8Array> {
  const quotes = new CsvQuotes({ ...quoting, allowsSpaces: true });
  for (const chunk of chunks) {
    const parts: Uint8Array[] = [];
    let start = 0;
    for (;;) {
      const completesPair = quotes.state === "afterCarriageReturn" && chunk[start] === LINE_FEED[0];
      const end = quotes.readLine(chunk, start);
      if (end < 0) break;
      if (!completesPair) parts.push(chunk.subarray(start, end - 1), LINE_FEED);
      start = end;
    }
    yield Buffer.concat([...parts, chunk.subarray(start)]);
  }
}

/** The quoting of JSON Lines, in which every line feed ends a record. */
export const NO_QUOTING: Quoting = { sep: "", quote: "", escape: "" };

/** Joins the lines of each record. `line` is the number of its first one, from 1. */
export function* recordsOf(lines: Iterable<string>, quoting: Quoting): Generator<{ line: number; text: string }> {
  const scanner = new CsvScanner(quoting);
  let line = 1;
  let pending: string[] = [];
  for (const text of lines) {
    pending.push(text);
    if (scanner.push(Buffer.from(`${text}\n`)).isInsideQuotes) continue;
    yield { line, text: pending.join("\n").replace(/\r$/, "") };
    line = line + pending.length;
    pending = [];
  }
  if (pending.length > 0) yield { line, text: pending.join("\n") };
}
