/** Counts the records of CSV text, as DuckDB divides them. */

import { CsvQuotes } from "volley/extend";

export interface Quoting {
  readonly sep: string;
  /** Empty if fields are never quoted, as in JSON Lines. */
  readonly quote: string;
  readonly escape: string;
}

export class CsvScanner {
  /** The number of line feeds outside quotes. */
  records = 0;
  /** The offset after the last of those line feeds. */
  lastRecordEnd = 0;
  /** How the first record ends. */
  lineEnd: "\n" | "\r\n" | undefined;
  readonly #quotes: CsvQuotes;
  #offset = 0;
  /** The offset after the last carriage return outside quotes. */
  #carriageReturnEnd = -1;

  constructor(quoting: Quoting) {
    this.#quotes = new CsvQuotes({ ...quoting, allowsSpaces: true });
  }

  get isInsideQuotes(): boolean {
    return this.#quotes.isInside;
  }

  /** Scans the next bytes. */
  push(chunk: Uint8Array): this {
    const quotes = this.#quotes;
    for (let at = quotes.readLine(chunk, 0); at >= 0; at = quotes.readLine(chunk, at)) {
      if (quotes.state === "afterCarriageReturn") this.#carriageReturnEnd = this.#offset + at;
      else this.#endRecord(this.#offset + at);
    }
    this.#offset += chunk.length;
    return this;
  }

  #endRecord(end: number): void {
    this.records++;
    this.lastRecordEnd = end;
    this.lineEnd ??= this.#carriageReturnEnd === end - 1 ? "\r\n" : "\n";
  }
}

/** The quoting of JSON Lines, in which every line feed ends a record. */
export const NO_QUOTING: Quoting = { sep: "", quote: "", escape: "" };
