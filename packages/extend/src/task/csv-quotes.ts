/** The state machine of CSV quoting, which finds the line breaks that end records without parsing the fields. */

import { CsvIndex } from "./kernel/csv-index.js";

/** The characters that structure a CSV file. */
export interface CsvDialect {
  /** The field separator, one ASCII character. */
  readonly sep: string;
  /** The quote, one ASCII character, or "" for no quoting. It opens a quoted field only at the start of a field. */
  readonly quote: string;
  /** The character that escapes a quote inside a quoted field. By default, a quote is escaped by doubling it. */
  readonly escape?: string | undefined;
  /** As in DuckDB, a quote also opens a field after one space, and reopens it after any number. Default: false. */
  readonly allowsSpaces?: boolean;
}

/**
 * The state between two bytes. `closed` follows a closing quote and any allowed spaces, `padded` follows an allowed
 * space at the start of a field, and `escaped` follows an escape character inside quotes.
 */
export const QUOTE_STATES = [
  "afterLineFeed",
  "afterCarriageReturn",
  "afterSeparator",
  "padded",
  "unquoted",
  "inside",
  "escaped",
  "closed",
] as const;
export type QuoteState = (typeof QUOTE_STATES)[number];

const LF = 10;
const CR = 13;
const SPACE = 32;

/**
 * Follows the quotes of CSV text across chunks of bytes, each in an array of its own. With `escape`, that character also escapes
 * a quote.
 *
 * @example const end = new CsvQuotes({ sep: ",", quote: '"' }).readLine(Buffer.from('"a\nb",c\nd'), 0) // 8
 */
export class CsvQuotes {
  #state: QuoteState;
  readonly #separator: number;
  readonly #quote: number;
  /** -1 if a quote is only escaped by doubling it, which is the same as closing and reopening the field. */
  readonly #escape: number;
  /** -1 if spaces are ordinary text. */
  readonly #space: number;
  readonly #index: CsvIndex;

  constructor(dialect: CsvDialect, state: QuoteState = "afterLineFeed") {
    const lastByte = (text = "") => Buffer.from(text).at(-1) ?? -1;
    this.#state = state;
    this.#separator = lastByte(dialect.sep);
    this.#quote = lastByte(dialect.quote);
    this.#escape = dialect.escape === dialect.quote ? -1 : lastByte(dialect.escape);
    this.#space = dialect.allowsSpaces === true && dialect.sep !== " " ? SPACE : -1;
    this.#index = new CsvIndex(-1, this.#quote, this.#escape);
  }

  /** The state after the bytes that were read. */
  get state(): QuoteState {
    return this.#state;
  }

  /** Whether the bytes that were read end inside a quoted field. */
  get isInside(): boolean {
    return this.#state === "inside" || this.#state === "escaped";
  }

  /** Reads through the next CR or LF outside quotes, and returns the index after it. Returns -1 if the bytes end first. */
  readLine(bytes: Uint8Array, from: number): number {
    for (let at = from; at < bytes.length;) {
      const listed = this.#index.next(bytes, at);
      this.#pass(bytes, at, listed);
      if (listed === bytes.length) break;
      const byte = bytes[listed]!;
      this.#state = this.#next(byte);
      at = listed + 1;
      if ((byte === LF || byte === CR) && !this.isInside) return at;
    }
    return -1;
  }

  /** Reads the rest of the bytes. */
  skip(bytes: Uint8Array, from: number): void {
    // Most files have no quote.
    if (this.#escape < 0 && !bytes.includes(this.#quote, from)) this.#pass(bytes, from, bytes.length);
    else for (let at = from; at >= 0;) at = this.readLine(bytes, at);
  }

  /** Reads bytes without a quote or an escape. Only the last one that is not an allowed space, and those after it, matter. */
  #pass(bytes: Uint8Array, from: number, until: number): void {
    if (this.#state === "inside") return;
    let at = until - 1;
    while (at > from && bytes[at] === this.#space) at--;
    for (at = Math.max(at, from); at < until; at++) this.#state = this.#next(bytes[at]!);
  }

  #next(byte: number): QuoteState {
    const state = this.#state;
    if (state === "inside") return byte === this.#quote ? "closed" : byte === this.#escape ? "escaped" : state;
    if (state === "escaped") return "inside";
    // A quote in the middle of an unquoted field is text.
    if (byte === this.#quote) return state === "unquoted" ? state : "inside";
    if (byte === this.#separator) return "afterSeparator";
    if (byte === LF) return "afterLineFeed";
    if (byte === CR) return "afterCarriageReturn";
    if (byte !== this.#space || state === "unquoted" || state === "padded") return "unquoted";
    return state === "closed" ? state : "padded";
  }
}
