/**
 * Finds the fields of CSV records (RFC 4180) without creating strings. A quote opens a quoted field only at the start
 * of a field, and is text elsewhere. `alignCsvRanges` follows the same rules. The SIMD kernel lists the bytes
 * that matter, so the scanner steps only through those, and a line without a quote needs no steps.
 */

import { CsvIndex, type InputPosition } from "volley/internal";
import { shortDate, shortNumber, smallInteger } from "../read/ascii-values.js";
import { BAD_TEXT_LENGTH_MAX, invalidRecord, Rejection } from "../read/bad-records.js";
import { CR, LF, type TextWindow } from "../read/text-window.js";
import { type NullValue, nullTexts } from "./csv-characters.js";

export interface CsvSyntax {
  readonly sep: string;
  /** The empty string turns quoting off. */
  readonly quote: string;
  /** Inside quotes, it escapes a quote or itself. A doubled quote is always an escaped one. */
  readonly escape?: string;
  readonly nullValue: NullValue;
  readonly multiLine: boolean;
}

const UNQUOTED = 0;
const QUOTED = 1;
const QUOTED_WITH_ESCAPES = 2;

const SPACE = 32;

export class CsvScanner {
  fieldCount = 0;
  /** The index of the first field that has a space before its opening quote or text after its closing quote, or -1. */
  malformedField = -1;
  readonly #window: TextWindow;
  readonly #syntax: CsvSyntax;
  readonly #sep: number;
  readonly #quote: number;
  /** -1 if quotes are only doubled. */
  readonly #escape: number;
  readonly #escapes: RegExp;
  readonly #nulls: readonly Uint8Array[];
  readonly #index: CsvIndex;
  /**
   * A field lies between `#before[#base + field]` and `#after[#base + field + 1]`, both excluded. For a record without a quote,
   * both are the entries of the index. For any other they are its own, and the quotes of a well-formed field are excluded too.
   */
  #before: Int32Array = new Int32Array(0);
  #after: Int32Array = new Int32Array(0);
  #base = 0;
  #own = { before: new Int32Array(32), after: new Int32Array(33), quoting: new Uint8Array(32) };
  #isPlain = false;
  /** The bytes of the window, for reading several at once. */
  #words: DataView = new DataView(new ArrayBuffer(0));
  #bytes: Uint8Array | undefined;
  #recordStart = 0;
  #recordEnd = 0;
  readonly #readsAnyRecord: boolean;
  #openQuote: Rejection | undefined;

  /** With `readsAnyRecord`, a quote that is never closed is read as text, and the caller must check `damage`. */
  constructor(window: TextWindow, syntax: CsvSyntax, readsAnyRecord = false) {
    this.#readsAnyRecord = readsAnyRecord;
    this.#window = window;
    this.#syntax = syntax;
    this.#sep = syntax.sep.charCodeAt(0);
    this.#quote = syntax.quote === "" ? -1 : syntax.quote.charCodeAt(0);
    this.#escape = syntax.escape && syntax.escape !== syntax.quote ? syntax.escape.charCodeAt(0) : -1;
    this.#index = new CsvIndex(this.#sep, this.#quote, this.#escape);
    const special = [this.#quote, this.#escape].flatMap((byte) =>
      byte < 0 ? [] : `\\x${byte.toString(16).padStart(2, "0")}`,
    );
    this.#escapes = new RegExp(`[${special.join("")}]([${special.join("")}])`, "g");
    this.#nulls = nullTexts(syntax.nullValue).map((text) => Buffer.from(text));
  }

  /** Advances to the next record of the range, if there is one. Throws INVALID_DATA for an unclosed quote. */
  next(): boolean {
    if (!this.#window.hasRecord()) return false;
    while (!this.#scanRecord()) this.#window.extend();
    return true;
  }

  /** Whether the record has nothing but spaces. */
  get isBlankLine(): boolean {
    return this.fieldCount === 1 && this.#isBlank(this.#recordStart, this.#recordEnd);
  }

  get position(): InputPosition {
    return this.#window.positionOf(this.#recordStart);
  }

  /** An unclosed quote or invalid UTF-8 in the record, if those do not throw. */
  get damage(): Rejection | undefined {
    if (!this.#readsAnyRecord) return undefined;
    return this.#openQuote ?? this.#window.encodingProblem(this.#recordStart, this.#recordEnd);
  }

  recordText(): string {
    const end = Math.min(this.#recordEnd, this.#recordStart + 4 * BAD_TEXT_LENGTH_MAX);
    return this.#window.excerpt(this.#recordStart, this.#readsAnyRecord ? this.#recordEnd : end);
  }

  text(field: number): string {
    const text = this.#window.decode(this.#startOf(field), this.#endOf(field));
    return this.#quotingOf(field) === QUOTED_WITH_ESCAPES ? text.replace(this.#escapes, "$1") : text;
  }

  /** Like `text`, for a field that the job does not read. */
  anyText(field: number): string {
    this.#window.validate(this.#startOf(field), this.#endOf(field));
    return "";
  }

  #startOf(field: number): number {
    return this.#before[this.#base + field]! + 1;
  }

  #endOf(field: number): number {
    return this.#after[this.#base + field + 1]!;
  }

  #quotingOf(field: number): number {
    return this.#isPlain ? UNQUOTED : this.#own.quoting[field]!;
  }

  /** Whether a field is an unquoted `nullValue`. If it `cannotBeText`, it may also be quoted, or blank. */
  isNull(field: number, cannotBeText = false): boolean {
    const start = this.#startOf(field);
    const end = this.#endOf(field);
    if (cannotBeText ? this.#isBlank(start, end) : this.#quotingOf(field) !== UNQUOTED) return cannotBeText;
    const { bytes } = this.#window;
    const nulls = this.#nulls;
    for (let index = 0; index < nulls.length; index++) {
      const expected = nulls[index]!;
      if (expected.length !== end - start) continue;
      let same = 0;
      while (same < expected.length && bytes[start + same] === expected[same]) same++;
      if (same === expected.length) return true;
    }
    return false;
  }

  #isBlank(start: number, end: number): boolean {
    const { bytes } = this.#window;
    let at = start;
    while (at < end && bytes[at] === SPACE) at++;
    return at === end;
  }

  /** Whether the record has this many fields, or one more that is empty. */
  hasFieldCount(count: number): boolean {
    if (this.fieldCount !== count + 1) return this.fieldCount === count;
    return this.#startOf(count) === this.#recordEnd;
  }

  /** Returns advice for a malformed field if it looks like one that Spark wrote. */
  escapeHint(text: string): string {
    const mayNeedEscape = this.#escape < 0 && text.includes(`\\${this.#syntax.quote}`);
    return mayNeedEscape ? '. If a backslash escapes quotes, as in the files of Spark, pass escape: "\\\\"' : "";
  }

  /** Parses a short decimal such as -12.5 from the bytes. Returns undefined for any other text. */
  shortNumber(field: number): number | undefined {
    const start = this.#startOf(field);
    const end = this.#endOf(field);
    const small = smallInteger(this.#words, start, end);
    return small >= 0 ? small : shortNumber(this.#window.bytes, start, end);
  }

  /** Parses the most common forms of a date from the bytes. Returns undefined for any other text. */
  shortDate(field: number, isUsed: boolean): Date | undefined {
    return shortDate(this.#window.bytes, this.#startOf(field), this.#endOf(field), isUsed);
  }

  /** Returns false if the window ends before the record does. */
  #scanRecord(): boolean {
    const index = this.#index;
    this.malformedField = -1;
    this.#openQuote = undefined;
    const { bytes, at } = this.#window;
    if (bytes !== this.#bytes) this.#words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#bytes = bytes;
    this.#isPlain = index.findPlainLine(bytes, at);
    if (!this.#isPlain) return this.#scanFields();
    this.#before = index.entries;
    this.#after = index.entries;
    this.#base = index.firstEntry;
    return this.#endRecord(index.entries[index.lastEntry]!, index.lastEntry - index.firstEntry);
  }

  #scanFields(): boolean {
    const { bytes } = this.#window;
    const { length } = bytes;
    const index = this.#index;
    const sep = this.#sep;
    let { at } = this.#window;
    let field = 0;
    for (; ; field++, at++) {
      if (field === this.#own.quoting.length) this.#growFields();
      const start = at;
      if (at < length && bytes[at] === this.#quote) at = this.#skipQuoted(field, start);
      if (at < 0) return false;
      const afterQuote = at;
      let byte = -1;
      for (at = index.next(bytes, at); at < length; at = index.next(bytes, at + 1)) {
        byte = bytes[at]!;
        if (byte === sep || byte === LF || byte === CR) break;
      }
      if (afterQuote === start || afterQuote < at) {
        this.#setField(field, start, at, UNQUOTED);
        // Readers disagree on whether a quote after a space opens the field.
        const isPadded = at > start + 1 && bytes[start] === SPACE && bytes[start + 1] === this.#quote;
        if ((afterQuote > start || isPadded) && this.malformedField < 0) this.malformedField = field;
      }
      if (byte !== sep) break;
    }
    this.#before = this.#own.before;
    this.#after = this.#own.after;
    this.#base = 0;
    return this.#endRecord(at, field + 1);
  }

  #setField(field: number, start: number, end: number, quoting: number): void {
    const own = this.#own;
    own.before[field] = start - 1;
    own.after[field + 1] = end;
    own.quoting[field] = quoting;
  }

  #endRecord(end: number, fieldCount: number): boolean {
    const window = this.#window;
    const next = window.afterLineEnd(end);
    if (next < 0) return false;
    this.fieldCount = fieldCount;
    this.#recordStart = window.at;
    this.#recordEnd = end;
    window.at = next;
    return true;
  }

  /** Stores the bounds of a quoted field. Returns the index after its closing quote, or -1 if the window ends first. */
  #skipQuoted(field: number, start: number): number {
    const { bytes, isAtEndOfFile } = this.#window;
    const quote = this.#quote;
    const { multiLine } = this.#syntax;
    const escapeByte = this.#escape;
    let quoting = QUOTED;
    const index = this.#index;
    for (let at = index.next(bytes, start + 1); at < bytes.length; at = index.next(bytes, at + 1)) {
      const byte = bytes[at];
      if (byte === escapeByte && (bytes[at + 1] === quote || bytes[at + 1] === escapeByte)) {
        quoting = QUOTED_WITH_ESCAPES;
        at++;
      } else if (byte !== quote) {
        if (!multiLine && (byte === LF || byte === CR)) return this.#unclosedQuote(field, start, at);
      } else if (at + 1 < bytes.length && bytes[at + 1] === quote) {
        quoting = QUOTED_WITH_ESCAPES;
        at++;
      } else {
        this.#setField(field, start + 1, at, quoting);
        return at + 1;
      }
    }
    if (isAtEndOfFile) return this.#unclosedQuote(field, start, bytes.length);
    return -1;
  }

  #unclosedQuote(field: number, start: number, end: number): number {
    const window = this.#window;
    const text = JSON.stringify(window.excerpt(start, Math.min(end, start + 40)));
    const limit = end === window.bytes.length ? "before the end of the file" : "on its line, and multiLine is false";
    const hint = this.escapeHint(window.excerpt(start, Math.min(end, start + BAD_TEXT_LENGTH_MAX)));
    const reason = `field ${field + 1}, which begins with ${text}, has an unclosed quote: it is not closed ${limit}${hint}`;
    if (!this.#readsAnyRecord) throw invalidRecord(window.positionOf(window.at), reason);
    this.#openQuote = new Rejection(reason);
    return start;
  }

  #growFields(): void {
    const { before, after, quoting } = this.#own;
    const count = 2 * quoting.length;
    this.#own = { before: new Int32Array(count), after: new Int32Array(count + 1), quoting: new Uint8Array(count) };
    this.#own.before.set(before);
    this.#own.after.set(after);
    this.#own.quoting.set(quoting);
  }
}
