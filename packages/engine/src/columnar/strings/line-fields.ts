/**
 * A batch of lines in a file's bytes, split into fields by a separator character. Evaluates `line.split(",")[3]`
 * without creating the other fields, and parses numbers without creating a string. `task/field-scanner.ts` fills the
 * batch and refills it once it is consumed.
 */

import { builtinNumber, parseNumber, type ToNumber } from "./decimal.js";
import type { StringColumnBuilder } from "./string-column-builder.js";
import { bytesEqualString, nodeBuffer } from "./string-views.js";

/** Lines per batch. A batch may have up to three more. */
export const LINES_MAX = 1024;

export class LineFields {
  /** Has at least one word of padding after the last line. */
  bytes: Uint8Array = new Uint8Array(0);
  view = new DataView(this.bytes.buffer);
  /** The end offset of the lines in `bytes`. */
  end = 0;
  /** All of `bytes` decoded as Latin-1, created when the first string is requested. */
  text: string | undefined;
  isAscii = true;
  count = 0;
  /** The end offset of each field, at its separator or at the end of the line. The previous entry marks its start. */
  ends = new Int32Array(LINES_MAX * 8);
  /** The index in `ends` of each line's first field, plus one entry past the last line. */
  readonly firsts = new Int32Array(LINES_MAX + 4);

  /** The whole line. */
  line(index: number): string {
    return this.#stringOf(this.#startOf(index), this.ends[this.firsts[index + 1]! - 1]!);
  }

  /** `line.split(separator)[field]` */
  at(index: number, field: number): string | undefined {
    const end = this.firsts[index]! + field;
    if (end >= this.firsts[index + 1]!) return undefined;
    return this.#stringOf(this.ends[end - 1]! + 1, this.ends[end]!);
  }

  /** Appends a field to a string column. */
  copy(index: number, field: number, into: StringColumnBuilder): void {
    const end = this.firsts[index]! + field;
    if (end < this.firsts[index + 1]!) into.add(this.view, this.ends[end - 1]! + 1, this.ends[end]!);
    else into.addValue(this.at(index, field));
  }

  /** How many fields the line has. */
  lengthAt(index: number): number {
    return this.firsts[index + 1]! - this.firsts[index]!;
  }

  /** Applies `Number`, `parseFloat` or `parseInt` to a field, without creating a string if it is a plain decimal. */
  number(index: number, field: number, toNumber: ToNumber = builtinNumber, radix?: number): number {
    const end = this.firsts[index]! + field;
    if (end < this.firsts[index + 1]!) {
      const value = parseNumber(this.bytes, this.ends[end - 1]! + 1, this.ends[end]!, toNumber);
      if (value === value) return value;
    }
    return toNumber(this.at(index, field), radix);
  }

  /** Whether a field is `value`. */
  equals(index: number, field: number, value: string): boolean {
    const end = this.firsts[index]! + field;
    if (end >= this.firsts[index + 1]!) return false;
    const start = this.ends[end - 1]! + 1;
    return bytesEqualString(this.bytes, start, this.ends[end]!, value) ?? this.at(index, field) === value;
  }

  #startOf(index: number): number {
    return this.ends[this.firsts[index]! - 1]! + 1;
  }

  #stringOf(start: number, end: number): string {
    if (this.isAscii || this.#isAsciiIn(start, end)) {
      this.text ??= nodeBuffer.latin1Slice.call(this.bytes as never, 0, this.bytes.length);
      return this.text.slice(start, end);
    }
    return nodeBuffer.utf8Slice.call(this.bytes as never, start, end);
  }

  #isAsciiIn(start: number, end: number): boolean {
    for (let at = start; at < end; at++) {
      if (this.bytes[at]! > 127) return false;
    }
    return true;
  }
}
