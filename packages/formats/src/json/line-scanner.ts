/**
 * Reads the scalar fields of a JSON line from its bytes, without building the object or the strings that are not needed.
 * It accepts only lines that `parseJson` accepts, and finds the same values. The caller parses all other lines.
 */

import { shortDate, shortNumber } from "../read/ascii-values.js";
import { CR, LF, type TextWindow } from "../read/text-window.js";

const TAB = 9;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const MINUS = 45;
const POINT = 46;
const ZERO = 48;
const NINE = 57;
const COLON = 58;
const BACKSLASH = 92;
const OPEN_ARRAY = 91;
const CLOSE_ARRAY = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;
const LITERALS = [null, true, false].map((value) => ({ value, bytes: Buffer.from(String(value)) }));
const NUMBER = /^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
/** V8 copies a shorter substring. A longer one would keep the text of the whole window in memory. */
const SLICE_LENGTH_MIN = 13;
const MEMBERS_MAX = 4096;
const DEPTH_MAX = 32;
/** After this many lines that it could not read, the scanner gives up unless it could read most lines. */
const MISSES_TOLERATED = 256;

/** How a string is read. A date that is not in one of the common forms is read as text. */
export interface ScannedField {
  readonly name: string;
  readonly isDate: boolean;
  /** Otherwise, a string is only validated. */
  readonly isUsed: boolean;
}

/** The text from the end of one value to the start of the next, such as `, "id":`. */
interface Member {
  readonly words: Int32Array;
  /** The bytes after the last whole word. */
  readonly rest: Uint8Array;
  /** The index of the field, or -1 if it is not wanted. */
  readonly index: number;
  readonly isDate: boolean;
  readonly isUsed: boolean;
  /** The member that followed this one last time. Most lines of a file have the same keys in the same order. */
  next: Member | undefined;
}

/** Methods return undefined or false for text that they cannot read. None of them moves past a line feed. */
export class LineScanner {
  /** The values of the last line by field, with undefined for those that it lacks. */
  readonly values: unknown[] = [];
  /** The index in the window after the last line. */
  end = 0;
  /** The number of members of the last line, or -1 unless they were the first fields in their order. */
  orderedCount = 0;
  readonly #fields: ScannedField[] = [];
  readonly #textToMember = new Map<string, Member>();
  readonly #start: Pick<Member, "next"> = { next: undefined };
  #bytes: Buffer = Buffer.alloc(0);
  #view: DataView = new DataView(new ArrayBuffer(0));
  #latin1: string | undefined;
  /** The index of a line feed that is followed by enough bytes to be read as part of a word. */
  #limit = -1;
  #at = 0;
  #lines = 0;
  #misses = 0;

  /** Returns the index of the field in `values`. */
  addField(field: ScannedField): number {
    this.values.push(undefined);
    return this.#fields.push(field) - 1;
  }

  /** Reads the line at the position of the window, which must be UTF-8. The window is not advanced. */
  scan({ bytes, at }: TextWindow): boolean {
    if (this.#misses > MISSES_TOLERATED && 2 * this.#misses > this.#lines) return false;
    if (bytes !== this.#bytes) {
      this.#bytes = bytes;
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
      this.#latin1 = undefined;
      this.#limit = bytes.length < 4 ? -1 : bytes.lastIndexOf(LF, bytes.length - 4);
    }
    if (at >= this.#limit) return false;
    this.#at = at;
    this.#lines++;
    if (this.#object()) return true;
    this.miss();
    return false;
  }

  /** Counts a line that has to be parsed again. */
  miss(): void {
    this.#misses++;
  }

  #object(): boolean {
    const { values } = this;
    for (let index = 0; index < values.length; index++) values[index] = undefined;
    this.orderedCount = 0;
    for (let previous = this.#start; ;) {
      let member = previous.next;
      if (member === undefined || !this.#skipMember(member)) {
        const isFirst = previous === this.#start;
        if (!isFirst && this.#skip(CLOSE_OBJECT)) return this.#endLine();
        member = this.#findMember(isFirst ? OPEN_OBJECT : COMMA);
        if (member === undefined) return false;
        previous.next = member;
      }
      if (member.index >= 0) {
        const value = this.#scalar(member.isUsed, member.isDate);
        if (value === undefined) return false;
        values[member.index] = value;
      } else if (!this.#skipValue(0)) return false;
      this.orderedCount = member.index >= 0 && member.index === this.orderedCount ? member.index + 1 : -1;
      previous = member;
    }
  }

  #endLine(): boolean {
    if (this.#peek() === CR) this.#at++;
    this.end = this.#at + 1;
    return this.#bytes[this.#at] === LF;
  }

  #skipMember({ words, rest }: Member): boolean {
    const view = this.#view;
    const bytes = this.#bytes;
    let at = this.#at;
    for (let word = 0; word < words.length; word++, at += 4) {
      if (view.getInt32(at, true) !== words[word]) return false;
    }
    for (let byte = 0; byte < rest.length; byte++, at++) {
      if (bytes[at] !== rest[byte]) return false;
    }
    this.#at = at;
    return true;
  }

  #findMember(separator: number): Member | undefined {
    const start = this.#at;
    const name = this.#skip(separator) ? this.#key(true) : undefined;
    if (name === undefined) return undefined;
    const text = this.#bytes.toString("latin1", start, this.#at);
    const known = this.#textToMember.get(text);
    if (known !== undefined || this.#textToMember.size >= MEMBERS_MAX) return known;
    const index = this.#fields.findIndex((field) => field.name === name);
    const words = Int32Array.from({ length: text.length >> 2 }, (_, at) => this.#view.getInt32(start + 4 * at, true));
    const rest = Uint8Array.from(this.#bytes.subarray(start + 4 * words.length, this.#at));
    const { isDate = false, isUsed = false } = this.#fields[index] ?? {};
    const member = { words, rest, index, isDate, isUsed, next: undefined };
    this.#textToMember.set(text, member);
    return member;
  }

  /** Reads a key and its colon. */
  #key(isUsed: boolean): unknown {
    const name = this.#peek() === QUOTE ? this.#string(isUsed, false) : undefined;
    return name !== undefined && this.#skip(COLON) ? name : undefined;
  }

  /** Skips spaces, and returns the next byte. */
  #peek(): number {
    let byte = this.#bytes[this.#at]!;
    while (byte === SPACE || byte === TAB) byte = this.#bytes[++this.#at]!;
    return byte;
  }

  /** Skips `byte` if it comes next. Otherwise, only spaces are skipped. */
  #skip(byte: number): boolean {
    if (this.#peek() !== byte) return false;
    this.#at++;
    return true;
  }

  #scalar(isUsed: boolean, isDate: boolean): unknown {
    const first = this.#peek();
    if (first === QUOTE) return this.#string(isUsed, isDate);
    if (first <= NINE) return this.#number();
    const bytes = this.#bytes;
    for (const literal of LITERALS) {
      let length = 0;
      while (length < literal.bytes.length && bytes[this.#at + length] === literal.bytes[length]) length++;
      if (length < literal.bytes.length) continue;
      this.#at += length;
      return literal.value;
    }
    return undefined;
  }

  #string(isUsed: boolean, isDate: boolean): string | Date | undefined {
    const view = this.#view;
    const bytes = this.#bytes;
    const start = this.#at + 1;
    let end = start;
    for (; ; end += 4) {
      // A byte gets its high bit if it is a control character, a quote, a backslash or not ASCII.
      const word = view.getInt32(end, true);
      const special = (word - 0x20202020) | ((word ^ 0x22222222) - 0x01010101) | ((word ^ 0x5c5c5c5c) - 0x01010101);
      const bits = (special | word) & 0x80808080;
      if (bits === 0) continue;
      end += (31 - Math.clz32(bits & -bits)) >> 3;
      break;
    }
    if (bytes[end] !== QUOTE) return this.#otherString(end);
    this.#at = end + 1;
    const date = isDate ? shortDate(bytes, start, end, isUsed) : undefined;
    if (date !== undefined) return date;
    if (!isUsed && !isDate) return "";
    if (end - start >= SLICE_LENGTH_MIN) return bytes.toString("latin1", start, end);
    this.#latin1 ??= bytes.toString("latin1");
    return this.#latin1.slice(start, end);
  }

  /** Reads a string that has escapes or is not ASCII, from `from` on. */
  #otherString(from: number): string | undefined {
    const bytes = this.#bytes;
    let hasEscapes = false;
    let end = from;
    for (; bytes[end] !== QUOTE; end++) {
      if (bytes[end] === BACKSLASH) {
        hasEscapes = true;
        end++;
      }
      if (bytes[end]! < SPACE) return undefined;
    }
    const text = bytes.toString("utf8", this.#at + 1, end);
    this.#at = end + 1;
    // The replacement character may stand for invalid UTF-8.
    if (text.includes("\ufffd")) return undefined;
    try {
      return hasEscapes ? (JSON.parse(`"${text}"`) as string) : text;
    } catch {
      // The caller parses the whole line, and reports the invalid escape.
      return undefined;
    }
  }

  #number(): number | bigint | undefined {
    const bytes = this.#bytes;
    const start = this.#at;
    let end = start;
    // The usual number is a short integer before a comma, which one pass reads.
    let whole = 0;
    let next = bytes[end]!;
    for (; next >= ZERO && next <= NINE; next = bytes[++end]!) whole = 10 * whole + next - ZERO;
    const digits = end - start;
    if (next === COMMA && (digits === 1 || (digits > 1 && digits < 10 && bytes[start] !== ZERO))) {
      this.#at = end;
      return whole;
    }
    // A number ends at a space, a comma or either closing bracket.
    for (let byte = bytes[end]!; byte > SPACE && byte !== COMMA && (byte | 32) !== CLOSE_OBJECT;) byte = bytes[++end]!;
    this.#at = end;
    const first = bytes[start] === MINUS ? start + 1 : start;
    const hasLeadingZero = bytes[first] === ZERO && end > first + 1 && bytes[first + 1] !== POINT;
    const short = hasLeadingZero || bytes[end - 1] === POINT ? undefined : shortNumber(bytes, start, end);
    return short ?? longNumber(bytes.toString("latin1", start, end));
  }

  #skipValue(depth: number): boolean {
    const first = this.#peek();
    if (first !== OPEN_OBJECT && first !== OPEN_ARRAY) return this.#scalar(false, false) !== undefined;
    if (depth === DEPTH_MAX) return false;
    this.#at++;
    const close = first === OPEN_OBJECT ? CLOSE_OBJECT : CLOSE_ARRAY;
    if (this.#skip(close)) return true;
    do {
      if ((first === OPEN_OBJECT && this.#key(false) === undefined) || !this.#skipValue(depth + 1)) return false;
    } while (this.#skip(COMMA));
    return this.#skip(close);
  }
}

/** Like `parseJson`, it returns an integer beyond 2^53 as a bigint. */
function longNumber(text: string): number | bigint | undefined {
  const match = NUMBER.exec(text);
  if (match === null) return undefined;
  const number = Number(text);
  return match[1] === undefined && match[2] === undefined && !Number.isSafeInteger(number) ? BigInt(text) : number;
}
