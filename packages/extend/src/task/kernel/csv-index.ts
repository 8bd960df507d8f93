/** Lets a reader of CSV step from one separator, quote, escape or line end to the next, instead of from byte to byte. */

import { copyWords, kernelWith } from "./kernel.js";
import { ENTRIES, LINES, TEXT_BYTES_MAX } from "./layout.js";

const LF = 10;

/** Other bytes must come in another array, because the index recognizes its text by that. Long text is indexed in pieces. */
export class CsvIndex {
  /** The indexes of the listed bytes in the current piece. The byte before the piece and its end count as line ends. */
  entries = new Int32Array(0);
  /** The entries of the line ends around the line that `findPlainLine` has found. */
  firstEntry = 0;
  lastEntry = 0;
  readonly #separator: number;
  readonly #quote: number;
  readonly #escape: number;
  /** For each line end, twice its entry, plus 1 if the line has a quote or an escape. */
  #lines = new Int32Array(0);
  #text: Uint8Array | undefined;
  #start = 0;
  #end = 0;
  #entry = 1;
  #line = 1;

  /** Pass -1 for a byte that is not to be listed. */
  constructor(separator: number, quote: number, escapeByte: number) {
    this.#separator = separator < 0 ? LF : separator;
    this.#quote = quote < 0 ? LF : quote;
    this.#escape = escapeByte < 0 ? LF : escapeByte;
  }

  /** Returns the index of the first listed byte from `at` on, or the length of the text. */
  next(text: Uint8Array, at: number): number {
    if (text !== this.#text || at < this.#start || at > this.#end) this.#fill(text, at);
    const { entries } = this;
    let entry = this.#entry;
    while (entries[entry]! < at) entry++;
    while (entries[entry - 1]! >= at) entry--;
    this.#entry = entry;
    const found = entries[entry]!;
    return found < this.#end ? found : this.#afterPiece(text);
  }

  /**
   * Whether the line that begins at `at` has no quote or escape, and is stored in one piece. Its fields then end at consecutive
   * entries. Lines must be visited in their order.
   */
  findPlainLine(text: Uint8Array, at: number): boolean {
    if (text !== this.#text || at < this.#start || at > this.#end) this.#fill(text, at);
    const { entries } = this;
    const lines = this.#lines;
    let line = this.#line;
    while (entries[lines[line]! >> 1]! < at) line++;
    this.#line = line;
    this.firstEntry = lines[line - 1]! >> 1;
    this.lastEntry = lines[line]! >> 1;
    this.#entry = this.firstEntry + 1;
    return (lines[line]! & 1) === 0 && (entries[this.lastEntry]! < this.#end || this.#end === text.length);
  }

  #afterPiece(text: Uint8Array): number {
    while (this.#end < text.length) {
      this.#fill(text, this.#end);
      if (this.entries[1]! < this.#end) return this.entries[1]!;
    }
    return text.length;
  }

  #fill(text: Uint8Array, start: number): void {
    const piece = text.subarray(start, start + TEXT_BYTES_MAX);
    const kernel = kernelWith(piece);
    const lineCount = kernel.exports.indexCsv(piece.length, start, this.#separator, this.#quote, this.#escape);
    this.#lines = copyWords(kernel, LINES, lineCount, this.#lines);
    this.entries = copyWords(kernel, ENTRIES, (this.#lines[lineCount - 1]! >> 1) + 1, this.entries);
    this.#text = text;
    this.#start = start;
    this.#end = start + piece.length;
    this.#entry = 1;
    this.#line = 1;
  }
}
