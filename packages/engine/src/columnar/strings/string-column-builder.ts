/** A string column builder that appends raw bytes and creates strings only on demand. */

import type { DictionaryEncoder } from "../dictionary/dictionary-encoder.js";
import { type ColumnPlan, plan, withLazyValues } from "../encode/column-plan.js";
import { decodeStrings } from "./utf8-decode.js";

/** Strings are copied in whole words, which can overrun the end by up to this many bytes. */
export const WORD_BYTES = 4;
/** Longer strings are copied with `set`, which has to allocate a view. */
const LOOP_BYTES_MAX = 128;
/** The column should be flushed once it buffers more bytes than this. */
const BYTES_MAX = 1 << 25;

export class StringColumnBuilder {
  #bytes = new Uint8Array(0);
  #view = new DataView(this.#bytes.buffer);
  #offsets = new Int32Array(0);
  #count = 0;
  #byteLength = 0;
  /** Values that were not added as valid UTF-8 bytes, by row index. */
  #others = new Map<number, unknown>();
  readonly #onLarge: () => void;
  readonly #coder: DictionaryEncoder | undefined;

  /** `large` is called when too many bytes are buffered. `coder` enables dictionary encoding. */
  constructor(large: () => void, coder?: DictionaryEncoder) {
    this.#onLarge = large;
    this.#coder = coder;
  }

  /** Reserves space for `count` strings. */
  reserve(count: number): void {
    if (this.#offsets.length > count) return;
    const offsets = new Int32Array(count + 1);
    offsets.set(this.#offsets);
    this.#offsets = offsets;
  }

  /** Appends bytes [start, end) of `source`, which must be valid UTF-8 followed by `WORD_BYTES` readable bytes. */
  add(source: DataView, start: number, end: number): void {
    const at = this.#byteLength;
    this.#byteLength += end - start;
    if (this.#byteLength + WORD_BYTES > this.#bytes.length) this.#grow(at);
    if (end - start > LOOP_BYTES_MAX)
      this.#bytes.set(new Uint8Array(source.buffer, source.byteOffset + start, end - start), at);
    else {
      const view = this.#view;
      for (let from = start, to = at; from < end; from += WORD_BYTES, to += WORD_BYTES)
        view.setInt32(to, source.getInt32(from, true), true);
    }
    this.#offsets[++this.#count] = this.#byteLength;
  }

  /** Appends a string, or any other value in its place. */
  addValue(value: unknown): void {
    this.#others.set(this.#count, value);
    this.#offsets[++this.#count] = this.#byteLength;
  }

  /** All values. */
  values(): unknown[] {
    const values: unknown[] = decodeStrings(this.#bytes, this.#offsets, this.#count);
    for (const [index, value] of this.#others) values[index] = value;
    return values;
  }

  /** Returns a snapshot of the column, or undefined if any value was not added as bytes. */
  plan(): ColumnPlan | undefined {
    if (this.#others.size > 0) return undefined;
    const { type, count } = { type: { kind: "utf8", nulls: "none" } as const, count: this.#count };
    const bytes = this.#bytes.subarray(0, this.#byteLength);
    const offsets = this.#offsets.subarray(0, count + 1);
    const coder = this.#coder;
    const coded = coder?.encode(bytes, offsets);
    if (coded !== undefined) {
      const { codes, dictionary } = coded;
      return withLazyValues(plan(type, [], count, { data: codes, coder, dictionary }), () => {
        const strings = dictionary.expand(codes);
        return decodeStrings(strings.bytes, strings.offsets, count);
      });
    }
    const own = { data: bytes.slice(), offsets: offsets.slice() };
    return withLazyValues(plan(type, [], count, { ...own, coder }), () => decodeStrings(own.data, own.offsets, count));
  }

  clear(): void {
    this.#count = 0;
    this.#byteLength = 0;
    if (this.#others.size > 0) this.#others = new Map();
    if (this.#bytes.length > BYTES_MAX) this.#resize(0, 0);
  }

  #grow(used: number): void {
    if (this.#byteLength > BYTES_MAX) this.#onLarge();
    this.#resize(Math.max(this.#byteLength + WORD_BYTES, this.#bytes.length * 2, 1024), used);
  }

  /** Keeps the first `used` bytes. */
  #resize(length: number, used: number): void {
    const bytes = new Uint8Array(length);
    bytes.set(this.#bytes.subarray(0, used));
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer);
  }
}
