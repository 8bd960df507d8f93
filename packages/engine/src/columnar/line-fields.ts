/**
 * Lines in a file's bytes, many at a time, and the fields that a character cuts them into: `line.split(",")[3]` without the other fields, and
 * numbers without a string. `task/field-scanner.ts` fills them, and fills them again when all have been seen.
 */

import { numberIn, ofWhole, type ToNumber } from "./decimal.js";
import type { GrowingTexts } from "./growing-texts.js";
import { isText, nodeBuffer } from "./text-views.js";

/** Lines at a time, or up to three more. */
export const LINES_MAX = 1024;

export class LineFields {
  /** With a word or more behind the last line. */
  bytes: Uint8Array = new Uint8Array(0);
  view = new DataView(this.bytes.buffer);
  /** Where the lines in them end. */
  end = 0;
  /** All of the bytes, with one character for each; made when somebody first asks for a string. */
  text: string | undefined;
  isAscii = true;
  /** Whether all of the bytes are sound UTF-8, once somebody has asked. */
  isSound: boolean | undefined;
  count = 0;
  /** Where fields end: at the character that cuts, or at the line's end. The one before a field's end is that of the field before it. */
  ends = new Int32Array(LINES_MAX * 8);
  /** Which of `ends` is that of a line's first field. One more for what follows the last line. */
  readonly firsts = new Int32Array(LINES_MAX + 4);

  readonly #isUtf8: (bytes: Uint8Array) => boolean;

  constructor(isUtf8: (bytes: Uint8Array) => boolean) {
    this.#isUtf8 = isUtf8;
  }

  /** The whole line. */
  line(index: number): string {
    return this.#textOf(this.#startOf(index), this.ends[(this.firsts[index + 1] as number) - 1] as number);
  }

  /** `line.split(separator)[field]` */
  at(index: number, field: number): string | undefined {
    const end = (this.firsts[index] as number) + field;
    if (end >= (this.firsts[index + 1] as number)) return undefined;
    return this.#textOf((this.ends[end - 1] as number) + 1, this.ends[end] as number);
  }

  /** Puts a field into a column of texts. */
  copy(index: number, field: number, into: GrowingTexts): void {
    const end = (this.firsts[index] as number) + field;
    if (end < (this.firsts[index + 1] as number) && (this.isAscii || this.#isSound()))
      into.add(this.view, (this.ends[end - 1] as number) + 1, this.ends[end] as number);
    else into.addValue(this.at(index, field));
  }

  /** How many fields the line has. */
  lengthAt(index: number): number {
    return (this.firsts[index + 1] as number) - (this.firsts[index] as number);
  }

  /** What `Number`, `parseFloat` or `parseInt` makes of a field, without a string where that is a plain decimal. */
  number(index: number, field: number, toNumber: ToNumber = ofWhole, radix?: number): number {
    const end = (this.firsts[index] as number) + field;
    if (end < (this.firsts[index + 1] as number)) {
      const value = numberIn(this.bytes, (this.ends[end - 1] as number) + 1, this.ends[end] as number, toNumber);
      if (value === value) return value;
    }
    return toNumber(this.at(index, field), radix);
  }

  /** Whether a field is `value`. */
  equals(index: number, field: number, value: string): boolean {
    const end = (this.firsts[index] as number) + field;
    if (end >= (this.firsts[index + 1] as number)) return false;
    const start = (this.ends[end - 1] as number) + 1;
    return isText(this.bytes, start, this.ends[end] as number, value) ?? this.at(index, field) === value;
  }

  /** Whether the bytes are UTF-8 as others may read it. */
  #isSound(): boolean {
    this.isSound ??= this.#isUtf8(this.bytes.subarray(0, this.end));
    return this.isSound;
  }

  #startOf(index: number): number {
    return (this.ends[(this.firsts[index] as number) - 1] as number) + 1;
  }

  #textOf(start: number, end: number): string {
    if (this.isAscii || this.#isAsciiIn(start, end)) {
      this.text ??= nodeBuffer.latin1Slice.call(this.bytes as never, 0, this.bytes.length);
      return this.text.slice(start, end);
    }
    return nodeBuffer.utf8Slice.call(this.bytes as never, start, end);
  }

  #isAsciiIn(start: number, end: number): boolean {
    for (let at = start; at < end; at++) if ((this.bytes[at] as number) > 127) return false;
    return true;
  }
}
