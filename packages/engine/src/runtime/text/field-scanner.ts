/** Splits lines into fields at a separator character, like `line.split(",")`. */

import { LINES_MAX, LineFields } from "../../columnar/strings/line-fields.js";
import { WORD_BYTES } from "../../columnar/strings/string-column-builder.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { readWholeLines } from "./text-lines.js";

const LF = 10;
const CR = 13;

/**
 * Yields the lines of text splits in order, in batches. Each iteration refills and yields the same object. `separator`
 * must be one ASCII character.
 */
export function* scanFields(io: TaskIo, splits: readonly FileSplit[], separator: string): Generator<LineFields> {
  const fields = new LineFields();
  const scanner = new FieldScanner(separator);
  for (const bytes of readWholeLines(io, splits, (lines) => lines)) {
    scanner.begin(bytes, fields);
    while (scanner.next(fields)) {
      io.metrics.rowsRead += fields.count;
      yield fields;
    }
  }
}

class FieldScanner {
  readonly #separator: number;
  #words: Int32Array = new Int32Array(0);
  #at = 0;
  #end = 0;

  constructor(separator: string) {
    this.#separator = separator.charCodeAt(0);
  }

  /** Starts scanning complete lines. The last line may be unterminated. */
  begin(lines: Uint8Array, fields: LineFields): void {
    // Copy the lines, because the file reader reuses its buffer. Leave room for a final line feed and one extra word,
    // rounded up to whole words.
    const capacity = (lines.byteLength + 1 + WORD_BYTES + 3) & ~3;
    if (fields.bytes.byteLength < capacity) {
      fields.bytes = new Uint8Array(capacity);
      fields.view = new DataView(fields.bytes.buffer);
      this.#words = new Int32Array(fields.bytes.buffer);
    }
    const { bytes } = fields;
    bytes.set(lines);
    this.#end = withoutCarriageReturns(bytes, lines.byteLength);
    if (this.#end > 0 && bytes[this.#end - 1] !== LF) bytes[this.#end++] = LF;
    // Clear the bytes left over from earlier lines.
    bytes.fill(0, this.#end, capacity);
    this.#at = 0;
    fields.end = this.#end;
    fields.text = undefined;
  }

  /** Fills `fields` with the next lines. Returns false if there are none left. */
  next(fields: LineFields): boolean {
    const from = this.#at;
    const separator = this.#separator;
    const words = this.#words;
    if (from === this.#end) return false;
    const { bytes, firsts, ends } = fields;
    // Masks for scanning four bytes at a time (SWAR). V8 keeps them in registers only if they are local constants.
    const ones = 0x01010101;
    const highest = 0x80808080 | 0;
    const lineFeeds = 0x0a0a0a0a;
    const separators = Math.imul(separator, ones);
    const wordsEnd = (this.#end + 3) >> 2;
    const lastField = ends.length - 4;
    ends[0] = from - 1;
    firsts[0] = 1;
    let line = 0;
    let field = 1;
    let seen = 0;
    // Mask out the bytes of the first word that precede the first line.
    let validMask = -1 << ((from & 3) * 8);
    for (let at = from >> 2; at < wordsEnd; at++) {
      const word = words[at]!;
      const s = word ^ separators;
      const l = word ^ lineFeeds;
      seen |= word;
      // Sets the high bit of each byte that is zero in `s` or `l`. Bytes after a match can be false positives.
      let hits = (((s - ones) & ~s) | ((l - ones) & ~l)) & highest & validMask;
      validMask = -1;
      if (hits === 0) continue;
      do {
        const offset = (at << 2) + ((31 - Math.clz32(hits & -hits)) >> 3);
        const byte = bytes[offset];
        if (byte === separator) ends[field++] = offset;
        else if (byte === LF) {
          ends[field++] = offset;
          firsts[++line] = field;
        }
        hits &= hits - 1;
      } while (hits !== 0);
      if (line >= LINES_MAX || field > lastField) break;
    }
    fields.count = line;
    fields.isAscii = (seen & highest) === 0;
    // A line that was incomplete when the space ran out is scanned again from its start.
    this.#at = ends[firsts[line]! - 1]! + 1;
    if (line > 0) return true;
    fields.ends = new Int32Array(ends.length * 2);
    return this.next(fields);
  }
}

/** Converts all line endings to line feeds in place and returns the new length. */
function withoutCarriageReturns(bytes: Uint8Array, length: number): number {
  let to = Buffer.from(bytes.buffer, 0, length).indexOf(CR);
  if (to < 0) return length;
  for (let from = to; from < length; from++) {
    const byte = bytes[from]!;
    if (byte !== CR) bytes[to++] = byte;
    else if (bytes[from + 1] !== LF || from + 1 === length) bytes[to++] = LF;
  }
  return to;
}
