/**
 * Reads the wanted parts of JSON lines from the kernel's tape, which layout.ts describes. It accepts only lines that `JSON.parse`
 * accepts, and finds the same values. The caller parses all other lines, and so reports their errors.
 */

import { isUtf8 } from "node:buffer";
import { encodePlan, type JsonPlan } from "./json-plan.js";
import { copyWords, kernelWith } from "./kernel.js";
import * as layout from "./layout.js";

const { KIND, LINK, FIRST, SECOND, SLOT_WORDS } = layout;
const LF = 10;
const QUOTE = 34;
/** V8 copies a shorter substring. A longer one would keep the text of all lines in memory. */
const SLICE_LENGTH_MIN = 13;

export class JsonTape {
  /** The index after the line that `findLine` has found. */
  lineEnd = 0;
  /** Whether that line has a number with an exponent, or with more than 15 characters. */
  hasLongNumber = false;
  /** The lines that the tape describes. The positions of values are indexes into them. */
  text: Buffer = Buffer.alloc(0);
  readonly #plan: ReturnType<typeof encodePlan>;
  readonly #parseLong: (text: string) => unknown;
  #words = new Int32Array(0);
  #doubles = new Float64Array(0);
  #latin1: string | undefined;
  #bytes: Buffer | undefined;
  /** The indexes in `#bytes` of `text`, and of the end of the lines that the last fill has dealt with. */
  #start = 0;
  #end = 0;
  /** The slot of the next line, and the one after the last. */
  #line = 0;
  #linesEnd = 0;

  /** `parseLong` takes the place of `JSON.parse` in a line that `hasLongNumber`. */
  constructor(plan: JsonPlan, parseLong: (text: string) => unknown) {
    this.#plan = encodePlan(plan);
    this.#parseLong = parseLong;
  }

  /**
   * Returns the slot of the line that begins at `at`, or -1 if it is not accepted. A line must end with a line feed, and be UTF-8.
   * Lines must be visited in their order, and other bytes must come in another array.
   */
  findLine(bytes: Buffer, at: number): number {
    if (bytes !== this.#bytes || at >= this.#end) this.#fill(bytes, at);
    const words = this.#words;
    while (this.#line < this.#linesEnd && this.lineEnd <= at) {
      const slot = this.#line;
      const start = this.lineEnd;
      this.#line += SLOT_WORDS;
      this.lineEnd = this.#start + (words[slot + LINK]! >> 1);
      this.hasLongNumber = (words[slot + LINK]! & 1) === 1;
      if (start === at) return this.has(slot) ? slot : -1;
    }
    return -1;
  }

  /** Whether the object has the field of this slot. */
  has(slot: number): boolean {
    return this.#words[slot + KIND] !== layout.MISSING;
  }

  isNullOrMissing(slot: number): boolean {
    return this.#words[slot + KIND] === layout.NULL || !this.has(slot);
  }

  /** Returns the slot of the first field, or -1 unless the value is an object that fits its plan. See `slotsAfter`. */
  firstField(slot: number): number {
    return this.#words[slot + KIND] === layout.OBJECT ? this.#words[slot + FIRST]! : -1;
  }

  /** Returns how far the slot of a field is from that of the first. */
  static slotsAfter(field: number): number {
    return SLOT_WORDS * field;
  }

  /** Returns the number of items, or -1 unless the value is a list whose plan has `item`. */
  itemCount(slot: number): number {
    return this.#words[slot + KIND] === layout.LIST ? this.#words[slot + SECOND]! : -1;
  }

  firstItem(slot: number): number {
    return this.#words[slot + FIRST]!;
  }

  nextItem(slot: number): number {
    return this.#words[slot + LINK]!;
  }

  /** Describes a value that is neither null nor missing. A `longNumber` is in `text`, from `startOf` to `endOf`. */
  formOf(slot: number): "boolean" | "integer" | "fraction" | "longNumber" | "string" | "container" {
    const kind = this.#words[slot + KIND]!;
    if (kind === layout.INTEGER || kind === layout.LARGE_INTEGER) return "integer";
    if (kind === layout.FRACTION) return "fraction";
    if (kind <= layout.NUMBER) return kind === layout.NUMBER ? "longNumber" : "boolean";
    const isString = kind === layout.SOURCE ? this.text[this.startOf(slot)] === QUOTE : kind < layout.SOURCE;
    return isString ? "string" : "container";
  }

  /** Whether the value is a string without escapes. Its characters are in `text`, from `startOf` to `endOf`. */
  isPlainString(slot: number): boolean {
    const kind = this.#words[slot + KIND];
    return kind === layout.ASCII || kind === layout.UTF_8;
  }

  startOf(slot: number): number {
    return this.#words[slot + FIRST]!;
  }

  endOf(slot: number): number {
    return this.#words[slot + SECOND]!;
  }

  /** Returns a value that is not pruned, or undefined for a missing one. */
  value(slot: number): unknown {
    const words = this.#words;
    const kind = words[slot + KIND];
    if (kind === layout.INTEGER) return words[slot + FIRST];
    return kind === layout.ASCII ? this.#ascii(words[slot + FIRST]!, words[slot + SECOND]!) : this.#otherValue(slot);
  }

  #ascii(start: number, end: number): string {
    return end - start < SLICE_LENGTH_MIN ? this.#slice(start, end) : this.text.toString("latin1", start, end);
  }

  #slice(start: number, end: number): string {
    this.#latin1 ??= this.text.toString("latin1");
    return this.#latin1.slice(start, end);
  }

  #otherValue(slot: number): unknown {
    const kind = this.#words[slot + KIND]!;
    if (kind === layout.FRACTION || kind === layout.LARGE_INTEGER) return this.#doubles[(slot + FIRST) >> 1];
    if (kind === layout.MISSING) return undefined;
    if (kind < layout.NUMBER) return kind === layout.NULL ? null : kind === layout.TRUE;
    if (kind === layout.NUMBER) {
      const number = Number(this.#slice(this.startOf(slot), this.endOf(slot)));
      if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return number;
    }
    const text = this.text.toString(undefined, this.startOf(slot), this.endOf(slot));
    if (kind === layout.UTF_8) return text;
    return this.hasLongNumber ? this.#parseLong(text) : JSON.parse(text);
  }

  #fill(bytes: Buffer, at: number): void {
    const piece = bytes.subarray(at, at + layout.TEXT_BYTES_MAX);
    const text = piece.subarray(0, piece.lastIndexOf(LF) + 1);
    this.#bytes = bytes;
    this.#start = at;
    this.lineEnd = at;
    this.text = text;
    this.#latin1 = undefined;
    this.#line = 0;
    this.#linesEnd = 0;
    this.#end = at + piece.length;
    if (text.length === 0 || !isUtf8(text)) return;
    const kernel = kernelWith(text, this.#plan.bytes.length);
    kernel.bytes.set(this.#plan.bytes, layout.PLAN);
    this.#linesEnd = SLOT_WORDS * kernel.exports.readJsonLines(text.length, this.#plan.root);
    const words = copyWords(kernel, layout.ENTRIES, kernel.exports.tapeWords(), this.#words);
    if (words !== this.#words) this.#doubles = new Float64Array(words.buffer);
    this.#words = words;
    this.#end = at + (words[this.#linesEnd - SLOT_WORDS + LINK]! >> 1);
  }
}
