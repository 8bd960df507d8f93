/**
 * Decodes levels and dictionary indices a few at a time, because a run of a few bytes can stand for millions of them. See
 * "Run Length Encoding / Bit-Packing Hybrid" in Encodings.md in apache/parquet-format.
 */

import { type ByteCursor, readVarint } from "../base/varint.js";

export class RunReader {
  readonly #cursor: ByteCursor;
  readonly #bitWidth: number;
  /** The number of values that the current run still has. */
  #left = 0;
  /** The value of a run of equal values. It is undefined in a bit-packed run. */
  #repeated: number | undefined;
  /** In a bit-packed run, the position of the next value in bits. */
  #bit = 0;

  constructor(bytes: Uint8Array, bitWidth: number) {
    this.#cursor = { bytes, at: 0 };
    this.#bitWidth = bitWidth;
    // Values without bits need no bytes.
    if (bitWidth === 0) {
      this.#left = Number.POSITIVE_INFINITY;
      this.#repeated = 0;
    }
  }

  /** Writes the next `count` values to the start of `output`. Throws if the bytes end first. */
  read(output: Uint32Array, count: number): void {
    for (let filled = 0; filled < count;) {
      if (this.#left === 0) this.#startRun();
      const end = Math.min(count, filled + this.#left);
      if (this.#repeated === undefined) this.#unpack(output, filled, end);
      else output.fill(this.#repeated, filled, end);
      this.#left -= end - filled;
      filled = end;
    }
  }

  #startRun(): void {
    const cursor = this.#cursor;
    if (cursor.at >= cursor.bytes.length) throw new Error("a page has fewer values than it states");
    const header = readVarint(cursor);
    const length = Math.floor(header / 2);
    if (header % 2 === 1) {
      this.#left = 8 * length;
      this.#repeated = undefined;
      this.#bit = 8 * cursor.at;
      cursor.at += length * this.#bitWidth;
      return;
    }
    let value = 0;
    for (let shift = 0; shift < this.#bitWidth; shift += 8) value += (cursor.bytes[cursor.at++] ?? 0) * 2 ** shift;
    if (cursor.at > cursor.bytes.length) throw new Error("a page ends inside a run");
    this.#left = length;
    this.#repeated = value;
  }

  #unpack(output: Uint32Array, from: number, until: number): void {
    const { bytes } = this.#cursor;
    const width = this.#bitWidth;
    const end = this.#bit + (until - from) * width;
    if (end > 8 * bytes.length) throw new Error("a page ends inside a run");
    let at = Math.floor(this.#bit / 8);
    let used = this.#bit % 8;
    for (let index = from; index < until; index++) {
      let value = 0;
      for (let have = 0; have < width;) {
        const taken = Math.min(8 - used, width - have);
        value |= ((bytes[at]! >> used) & ((1 << taken) - 1)) << have;
        have += taken;
        at += (used + taken) >> 3;
        used = (used + taken) & 7;
      }
      output[index] = value;
    }
    this.#bit = end;
  }
}
