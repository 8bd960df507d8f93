/** A column of strings as UTF-8 bytes and offsets. */
import { INT32_MAX } from "../../lib/math/int32.js";
import { BatchTooLarge } from "../encode/batch-too-large.js";

/** Longer strings use Node's native encoder, whose call overhead equals a loop over this many characters. */
const LOOP_UNITS_MAX = 48;
/**
 * ASCII strings are concatenated and written in chunks of this many code units, because reading sliced or concatenated
 * strings character by character takes two to four times as long. Chunks start small: if the strings turn out to be
 * long and non-ASCII, the rest are written individually.
 */
const CHUNK_UNITS_MIN = 1 << 10;
const CHUNK_UNITS_MAX = 1 << 15;
/** A code unit takes at most three bytes, so more units than this could overflow the int32 offsets. */
const UNITS_MAX = Math.floor(INT32_MAX / 3);
/** Spare room after the last string, so that a truncated write can be distinguished from a complete one. */
const SLACK_BYTES = 4;

interface NodeBuffer extends Uint8Array {
  utf8Write(text: string, offset: number, length: number): number;
}

export interface EncodedStrings {
  /** The `count + 1` offsets into `bytes`. */
  readonly offsets: Int32Array;
  readonly bytes: Uint8Array;
}

/**
 * Encodes `values`, writing no bytes for nulls. Returns undefined if a string contains a lone surrogate, which UTF-8
 * cannot represent. Throws BatchTooLarge if the offsets would overflow.
 */
export function encodeStrings(values: readonly unknown[], count: number): EncodedStrings | undefined {
  let units = 0;
  for (let i = 0; i < count; i++) {
    const value = values[i];
    if (typeof value === "string") units += value.length;
  }
  if (units > UNITS_MAX) throw new BatchTooLarge();
  return new StringsEncoder(units).encode(values, count);
}

class StringsEncoder {
  #buffer: NodeBuffer;
  #unitsLeft: number;

  constructor(units: number) {
    this.#unitsLeft = units;
    this.#buffer = Buffer.allocUnsafeSlow(units + SLACK_BYTES) as unknown as NodeBuffer;
  }

  encode(values: readonly unknown[], count: number): EncodedStrings | undefined {
    const offsets = new Int32Array(count + 1);
    const from = this.#writeChunks(values, offsets);
    if (from < 0 || (from < count && !this.#oneByOne(values, from, offsets))) return undefined;
    return { offsets, bytes: this.#buffer.subarray(0, offsets[count]) };
  }

  /**
   * Writes strings in chunks until a chunk has long non-ASCII strings. Returns the index of the first unwritten string,
   * or -1 for a lone surrogate.
   */
  #writeChunks(values: readonly unknown[], offsets: Int32Array): number {
    const count = offsets.length - 1;
    let units = CHUNK_UNITS_MIN;
    let from = 0;
    while (from < count) {
      const start = offsets[from]!;
      let text = "";
      let until = from;
      for (; until < count && text.length < units; until++) {
        const value = values[until];
        if (typeof value === "string") {
          if (text !== "" && text.length + value.length > CHUNK_UNITS_MAX) break;
          text += value;
        }
        offsets[until + 1] = start + text.length;
      }
      if (this.#buffer.utf8Write(text, start, this.#buffer.length - start) !== text.length) {
        if (text.length > LOOP_UNITS_MAX * (until - from)) return from;
        if (!this.#rewriteNonAscii(text, start) || !this.#findEnds(values, from, until, offsets)) return -1;
      }
      this.#unitsLeft -= text.length;
      // Multi-byte characters have used up space reserved for the remaining strings.
      this.#reserve(offsets[until]!, 0);
      units = Math.min(units * 4, CHUNK_UNITS_MAX);
      from = until;
    }
    return from;
  }

  /** Rewrites a chunk that may have been truncated. Returns false if it has a lone surrogate. */
  #rewriteNonAscii(text: string, start: number): boolean {
    if (!text.isWellFormed()) return false;
    if (start + text.length * 3 <= this.#buffer.length) return true;
    this.#reserve(start, text.length);
    this.#buffer.utf8Write(text, start, this.#buffer.length - start);
    return true;
  }

  /**
   * Computes the offsets of strings that were written as one chunk. Returns false if a surrogate pair spans two
   * strings.
   */
  #findEnds(values: readonly unknown[], from: number, until: number, offsets: Int32Array): boolean {
    const buffer = this.#buffer;
    const view = new DataView(buffer.buffer, buffer.byteOffset, buffer.byteLength);
    let at = offsets[from]!;
    for (let i = from; i < until; i++) {
      const value = values[i];
      let left = typeof value === "string" ? value.length : 0;
      while (left > 0) {
        if (left >= 4 && (view.getInt32(at, true) & 0x80808080) === 0) {
          at += 4;
          left -= 4;
          continue;
        }
        const byte = buffer[at]!;
        at += byte < 0x80 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4;
        left -= byte < 0xf0 ? 1 : 2;
      }
      if (left < 0) return false;
      offsets[i + 1] = at;
    }
    return true;
  }

  #oneByOne(values: readonly unknown[], from: number, offsets: Int32Array): boolean {
    let at = offsets[from]!;
    for (let i = from; i < offsets.length - 1; i++) {
      const value = values[i];
      if (typeof value === "string") {
        const length = value.length;
        const end = length <= LOOP_UNITS_MAX ? this.#short(value, length, at) : this.#long(value, length, at);
        if (end < 0) return false;
        this.#unitsLeft -= length;
        at = end;
      }
      offsets[i + 1] = at;
    }
    return true;
  }

  #short(text: string, length: number, start: number): number {
    const buffer = this.#buffer;
    let at = start;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 127) return this.#wide(text, length, i, at);
      buffer[at++] = unit;
    }
    return at;
  }

  /** Continues from the first non-ASCII character. */
  #wide(text: string, length: number, from: number, start: number): number {
    this.#reserve(start, length - from);
    const buffer = this.#buffer;
    let at = start;
    for (let i = from; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit < 0x80) {
        buffer[at++] = unit;
      } else if (unit < 0x800) {
        buffer[at++] = 0xc0 | (unit >> 6);
        buffer[at++] = 0x80 | (unit & 63);
      } else if (unit < 0xd800 || unit > 0xdfff) {
        buffer[at++] = 0xe0 | (unit >> 12);
        buffer[at++] = 0x80 | ((unit >> 6) & 63);
        buffer[at++] = 0x80 | (unit & 63);
      } else {
        const low = unit < 0xdc00 && ++i < length ? text.charCodeAt(i) : 0;
        if (low < 0xdc00 || low > 0xdfff) return -1;
        const point = 0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00);
        buffer[at++] = 0xf0 | (point >> 18);
        buffer[at++] = 0x80 | ((point >> 12) & 63);
        buffer[at++] = 0x80 | ((point >> 6) & 63);
        buffer[at++] = 0x80 | (point & 63);
      }
    }
    return at;
  }

  #long(text: string, length: number, start: number): number {
    const written = this.#buffer.utf8Write(text, start, this.#buffer.length - start);
    if (written === length) return start + written; // each unit took one byte: all ASCII
    if (!text.isWellFormed()) return -1;
    this.#reserve(start, length);
    return start + this.#buffer.utf8Write(text, start, this.#buffer.length - start);
  }

  /** Reserves space for `units` more code units of any width, plus the rest of the column assuming that it is ASCII. */
  #reserve(start: number, units: number): void {
    const needed = start + units * 3 + this.#unitsLeft + SLACK_BYTES;
    if (needed <= this.#buffer.length) return;
    const larger = Buffer.allocUnsafeSlow(
      Math.max(needed, Math.ceil(this.#buffer.length * 1.5)),
    ) as unknown as NodeBuffer;
    larger.set(this.#buffer.subarray(0, start));
    this.#buffer = larger;
  }
}
