/**
 * An arena of UTF-8 strings, each aligned and zero-padded to four bytes so that it can be hashed and compared word by
 * word. Key tables store these instead of JavaScript strings, because bytes add no garbage collection cost and can be
 * copied directly into a column.
 *
 * Lone surrogates, which UTF-8 cannot represent, are written as three bytes each (WTF-8), so every string has a unique
 * encoding.
 */

import { decodeWtf8, encodeWtf8 } from "../../columnar/strings/wtf8.js";
import { VolleyError } from "../../lib/errors.js";
import { hashAscii, hashString } from "../../lib/keys/hash.js";

/** Longer strings use Node's native encoder, whose call overhead equals a loop over this many characters. */
const LOOP_UNITS_MAX = 48;
/** Strings with more bytes than this are copied with `set`. */
const COPY_LOOP_MAX = 96;
/** Maximum total size in bytes, limited by typed array indexing. Tables should spill long before reaching it. */
const BYTES_MAX = 0xffff_fff0;
/** Number of strings decoded at once. As in a batch, long strings decoded together keep each other alive. */
const DECODED_STRINGS = 1024;
const DECODED_BYTES_MAX = 1 << 20;

interface NodeBuffer extends Uint8Array {
  utf8Write(text: string, offset: number, length: number): number;
  utf8Slice(start: number, end: number): string;
  latin1Slice(start: number, end: number): string;
}

/** String kinds: pure ASCII, non-ASCII, or containing lone surrogates. */
const ASCII = 0;
const WIDE = 1;
const ILL_FORMED = 2;

export class KeyBytes {
  words: Int32Array;
  #bytes: NodeBuffer;
  /** Number of words in use. `write` stages a string after them, and `keep` commits it. */
  top = 0;
  #size = 0;
  #starts = new Int32Array(64);
  #lengths = new Int32Array(64);
  #kinds = new Uint8Array(64);
  #kind = ASCII;
  #illFormedCount = 0;
  /** The most recently decoded strings, starting at index `#decodedFrom`. */
  #decoded: readonly string[] = [];
  #decodedFrom = 0;

  constructor() {
    this.#bytes = Buffer.allocUnsafeSlow(1024) as unknown as NodeBuffer;
    this.words = new Int32Array(this.#bytes.buffer);
  }

  get size(): number {
    return this.#size;
  }

  /** Total size of the strings in bytes. */
  get byteLength(): number {
    return this.top * 4;
  }

  get bytes(): Uint8Array {
    return this.#bytes;
  }

  /** Whether any string has a lone surrogate, which a UTF-8 column cannot store. */
  get hasLoneSurrogates(): boolean {
    return this.#illFormedCount > 0;
  }

  /** Returns a string's byte offset. */
  startOf(groupId: number): number {
    return this.#starts[groupId]! * 4;
  }

  /** Returns a string's length in bytes. */
  lengthOf(groupId: number): number {
    return this.#lengths[groupId]!;
  }

  /** Returns the same hash as `hashString` does for the decoded string. */
  hashAt(groupId: number): number {
    if (this.#kinds[groupId] !== ASCII) return hashString(this.#decodeNonAscii(groupId));
    const start = this.startOf(groupId);
    return hashAscii(this.#bytes, start, start + this.lengthOf(groupId));
  }

  /**
   * Copies strings without their padding to the start of `target`, which needs one spare word. `offsets` receives each
   * string's start and the final end offset.
   */
  copyStrings(groupIds: Uint32Array, target: Uint8Array, offsets: Int32Array): void {
    const { words } = this;
    const view = new DataView(target.buffer, target.byteOffset, target.byteLength);
    let at = 0;
    for (let i = 0; i < groupIds.length; i++) {
      const groupId = groupIds[i]!;
      const first = this.#starts[groupId]!;
      const length = this.#lengths[groupId]!;
      if (length > COPY_LOOP_MAX) {
        target.set(this.#bytes.subarray(first * 4, first * 4 + length), at);
      }
      // The next string overwrites any excess bytes of the last word.
      else {
        for (let done = 0; done < length; done += 4) view.setInt32(at + done, words[first + (done >> 2)]!, true);
      }
      at += length;
      offsets[i + 1] = at;
    }
  }

  /** Stages a string at the end of the arena without committing it. Returns its length in bytes. */
  write(text: string): number {
    const units = text.length;
    this.reserve(units);
    const start = this.top * 4;
    let end = units <= LOOP_UNITS_MAX ? this.#ascii(text, units, start) : this.#long(text, units, start);
    this.#kind = ASCII;
    if (end < 0) end = this.#beyondAscii(text, units, start);
    const bytes = this.#bytes;
    for (let at = end; (at & 3) !== 0; at++) bytes[at] = 0;
    return end - start;
  }

  /** Like `write`, for bytes [from, until) of valid UTF-8. `view` covers all of `source`. */
  writeBytes(source: Uint8Array, view: DataView, from: number, until: number): number {
    const length = until - from;
    this.reserve(length);
    const { words } = this;
    let at = this.top;
    let index = from;
    let high = 0;
    for (; index + 4 <= until; index += 4) {
      const word = view.getInt32(index, true);
      high |= word;
      words[at++] = word;
    }
    if (index < until) {
      let word = 0;
      if (length >= 4) {
        word = view.getInt32(until - 4, true) >>> ((index + 4 - until) << 3);
      } else {
        for (let shift = 0; index < until; shift += 8) word |= source[index++]! << shift;
      }
      high |= word;
      words[at] = word;
    }
    this.#kind = (high & 0x80808080) === 0 ? ASCII : WIDE;
    return length;
  }

  /** Commits the staged string and returns its index. */
  keep(byteLength: number): number {
    if (this.#kind === ILL_FORMED) this.#illFormedCount++;
    return this.#add(byteLength, this.#kind);
  }

  /** Adds a string of up to 12 ASCII characters packed into three words. */
  addShort(first: number, second: number, third: number, byteLength: number): number {
    this.reserve(12);
    const { words, top } = this;
    words[top] = first;
    words[top + 1] = second;
    words[top + 2] = third;
    return this.#add(byteLength, ASCII);
  }

  /** Returns a string. Sequential access decodes many strings at once. */
  stringAt(groupId: number): string {
    const at = groupId - this.#decodedFrom;
    const count = this.#decoded.length;
    if (at >= 0 && at < count) return this.#decoded[at]!;
    if (at !== count && groupId !== 0) return this.strings(groupId, groupId + 1)[0]!;
    this.#decoded = this.strings(groupId, this.#endOfDecoded(groupId));
    this.#decodedFrom = groupId;
    return this.#decoded[0]!;
  }

  /** Decodes the strings in [from, until). */
  strings(from: number, until: number): string[] {
    const strings = new Array<string>(until - from);
    if (until === from) return strings;
    const base = this.startOf(from);
    const whole = this.#bytes.latin1Slice(base, this.startOf(until - 1) + this.lengthOf(until - 1));
    const starts = this.#starts;
    const lengths = this.#lengths;
    const kinds = this.#kinds;
    for (let groupId = from; groupId < until; groupId++) {
      const start = starts[groupId]! * 4;
      const length = lengths[groupId]!;
      strings[groupId - from] =
        kinds[groupId] === ASCII ? whole.substring(start - base, start - base + length) : this.#decodeNonAscii(groupId);
    }
    return strings;
  }

  /** Reserves `byteLength` more bytes after `top`, plus padding. */
  reserve(byteLength: number): void {
    const needed = this.top * 4 + byteLength + 12;
    if (needed > this.#bytes.length) this.#grow(needed);
  }

  #grow(needed: number): void {
    if (needed > BYTES_MAX) throw new VolleyError("RECORD_TOO_LARGE", "the keys of one table exceed 4 GiB");
    const wanted = Math.min(BYTES_MAX, Math.max(needed, this.#bytes.length * (this.#bytes.length < 1 << 26 ? 2 : 1.5)));
    const larger = Buffer.allocUnsafeSlow(Math.ceil(wanted / 8) * 8) as unknown as NodeBuffer;
    larger.set(this.#bytes.subarray(0, this.top * 4));
    this.#bytes = larger;
    this.words = new Int32Array(larger.buffer);
  }

  #add(byteLength: number, kind: number): number {
    const groupId = this.#size++;
    if (groupId === this.#starts.length) this.#growEntries();
    this.#starts[groupId] = this.top;
    this.#lengths[groupId] = byteLength;
    this.#kinds[groupId] = kind;
    this.top += (byteLength + 3) >>> 2;
    return groupId;
  }

  #growEntries(): void {
    const count = this.#starts.length * 2;
    const starts = new Int32Array(count);
    const lengths = new Int32Array(count);
    const kinds = new Uint8Array(count);
    starts.set(this.#starts);
    lengths.set(this.#lengths);
    kinds.set(this.#kinds);
    this.#starts = starts;
    this.#lengths = lengths;
    this.#kinds = kinds;
  }

  /** Returns the end offset, or -1 if a character is not ASCII. */
  #ascii(text: string, units: number, start: number): number {
    const bytes = this.#bytes;
    for (let i = 0; i < units; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 127) return -1;
      bytes[start + i] = unit;
    }
    return start + units;
  }

  #long(text: string, units: number, start: number): number {
    // `utf8Write` never writes a partial character, so the count matches only if every character took one byte.
    const written = this.#bytes.utf8Write(text, start, units + 4);
    return written === units ? start + written : -1;
  }

  #beyondAscii(text: string, units: number, start: number): number {
    this.reserve(units * 3);
    this.#kind = WIDE;
    if (units > LOOP_UNITS_MAX && text.isWellFormed()) return start + this.#bytes.utf8Write(text, start, units * 3);
    const end = encodeWtf8(text, this.#bytes, start);
    if (end >= 0) return end;
    this.#kind = ILL_FORMED;
    return -end;
  }

  #endOfDecoded(from: number): number {
    const most = Math.min(this.#size, from + DECODED_STRINGS);
    const base = this.startOf(from);
    let until = from + 1;
    while (until < most && this.startOf(until) - base < DECODED_BYTES_MAX) until++;
    return until;
  }

  #decodeNonAscii(groupId: number): string {
    const start = this.startOf(groupId);
    const end = start + this.lengthOf(groupId);
    return this.#kinds[groupId] === ILL_FORMED
      ? decodeWtf8(this.#bytes, start, end)
      : this.#bytes.utf8Slice(start, end);
  }
}
