/** Follows the quotes of CSV text, to find the ends of its records without parsing the fields. */

export interface Quoting {
  readonly sep: string;
  /** Empty if fields are never quoted, as in JSON Lines. */
  readonly quote: string;
  readonly escape: string;
}

const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const SPACE = 32;

export class CsvScanner {
  /** The number of line feeds outside quotes. */
  records = 0;
  /** The offset after the last of those line feeds. */
  lastRecordEnd = 0;
  /** How the first record ends. */
  lineEnd: "\n" | "\r\n" | undefined;
  isInsideQuotes = false;
  readonly #separator: number;
  readonly #quote: number;
  /** -1 if a quote is escaped by doubling it, which is the same as closing and reopening the field. */
  readonly #escape: number;
  #offset = 0;
  #previous = LINE_FEED;
  #canOpen = true;
  #isQuotedField = false;
  #isEscaped = false;

  constructor({ sep, quote, escape: escapeCharacter }: Quoting) {
    this.#separator = Buffer.from(sep).at(-1) ?? -1;
    this.#quote = quote === "" ? -1 : quote.charCodeAt(0);
    this.#escape = escapeCharacter === "" || escapeCharacter === quote ? -1 : escapeCharacter.charCodeAt(0);
  }

  /** Scans the next bytes. */
  push(chunk: Uint8Array): this {
    for (let index = 0; index < chunk.length; index++) {
      const byte = chunk[index]!;
      if (this.isInsideQuotes) {
        if (byte === this.#quote && !this.#isEscaped) this.isInsideQuotes = false;
        this.#isEscaped = byte === this.#escape && !this.#isEscaped;
      } else if (byte === this.#quote && this.#canOpen) {
        this.isInsideQuotes = true;
        this.#isQuotedField = true;
      } else if (byte === SPACE && byte !== this.#separator) {
        // DuckDB allows one space before an opening quote, and any number after a closing quote.
        this.#canOpen &&= this.#isQuotedField || (chunk[index - 1] ?? this.#previous) !== SPACE;
      } else {
        this.#isQuotedField = false;
        // A quote in the middle of an unquoted field is text.
        this.#canOpen = byte === this.#separator || byte === LINE_FEED || byte === CARRIAGE_RETURN;
        if (byte === LINE_FEED) this.#endRecord(index === 0 ? this.#previous : chunk[index - 1], index);
      }
    }
    this.#offset += chunk.length;
    this.#previous = chunk.at(-1) ?? this.#previous;
    return this;
  }

  #endRecord(byteBefore: number | undefined, index: number): void {
    this.records++;
    this.lastRecordEnd = this.#offset + index + 1;
    this.lineEnd ??= byteBefore === CARRIAGE_RETURN ? "\r\n" : "\n";
  }
}

/** The quoting of JSON Lines, in which every line feed ends a record. */
export const NO_QUOTING: Quoting = { sep: "", quote: "", escape: "" };
