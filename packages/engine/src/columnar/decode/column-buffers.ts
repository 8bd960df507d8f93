/**
 * Validated access to the lengths, validity bitmaps and offsets of a batch's columns. Throws BLOCK_CORRUPT for a
 * corrupt batch.
 */

import type { ColumnType } from "../column-type.js";
import { byteLengthOf, expandDictionary, ROW_BYTES_MAX } from "../dictionary/dictionary-strings.js";
import { areBelow } from "../dictionary/index-scans.js";
import type { ArrayOf } from "../encode/plan-binary.js";
import { corruptBlock } from "../ipc/flatbuffer-reader.js";
import { checkOffsets } from "../strings/utf8-decode.js";
import type { DictionaryColumn, DictionaryIndices } from "../types.js";
import type { ColumnLocation } from "./column-location.js";
import type { ColumnSource } from "./column-source.js";

/** High word of the minimum int64, which encodes an invalid Date. Its low word is zero. */
const INT64_MIN_HIGH = -0x80000000;

export class ColumnBuffers {
  readonly source: ColumnSource;
  readonly #dictionaryColumns = new Map<ColumnLocation, DictionaryColumn>();
  /** Cache of expanded dictionary-encoded columns, and their total size in bytes. */
  readonly #rows = new Map<ColumnLocation, { bytes: Uint8Array; offsets: Int32Array }>();
  #rowBytes = 0;

  constructor(source: ColumnSource) {
    this.source = source;
  }

  /** Returns a zero-copy view of a buffer's elements. */
  array<T>(constructor: ArrayOf<T>, buffer: number, count: number): T {
    return this.source.array(constructor, buffer, count);
  }

  checkLength(location: ColumnLocation, count: number): void {
    if (location.node >= 0 && this.source.nodeLength(location.node) !== count)
      throw corruptBlock("a column's length differs from its row count");
  }

  hasNulls(location: ColumnLocation): boolean {
    return location.node >= 0 && this.source.nodeNulls(location.node) > 0;
  }

  /** The validity bitmap, or undefined when there are no nulls. */
  validity(location: ColumnLocation, count: number): Uint8Array | undefined {
    return this.hasNulls(location) ? this.array(Uint8Array, location.buffer, Math.ceil(count / 8)) : undefined;
  }

  /** Returns `count + 1` offsets, checked to be in order and within `byteLength`. */
  offsets(buffer: number, count: number, byteLength: number): Int32Array {
    // Arrow allows a column of no rows to come without its one offset.
    if (count === 0 && this.source.bufferBytes(buffer) === 0) return new Int32Array(1);
    const offsets = this.array(Int32Array, buffer, count + 1);
    checkOffsets(offsets, count, byteLength);
    return offsets;
  }

  /** Returns a dictionary-encoded string column without expanding it. */
  dictionaryColumnOf(location: ColumnLocation, count: number): DictionaryColumn | undefined {
    if (location.type.kind !== "utf8") return undefined;
    const cached = this.#dictionaryColumns.get(location);
    if (cached !== undefined) return cached;
    const dictionary = this.source.dictionary(location.buffer);
    if (dictionary === undefined) return undefined;
    const { strings, indexBytes } = dictionary;
    const IndexArray = indexBytes === 1 ? Uint8Array : indexBytes === 2 ? Uint16Array : Uint32Array;
    const codes = this.array<DictionaryIndices>(IndexArray, location.buffer + 1, count);
    if (!areBelow(codes, strings.count)) throw corruptBlock("a dictionary index is out of range");
    const coded = { codes, count, strings };
    this.#dictionaryColumns.set(location, coded);
    return coded;
  }

  /** Returns the raw buffers of a string, bytes or `any` column. Dictionary-encoded strings are expanded. */
  bytesOf(location: ColumnLocation, count: number): { bytes: Uint8Array; offsets: Int32Array } {
    const coded = this.dictionaryColumnOf(location, count);
    if (coded !== undefined) return this.#expand(location, coded);
    const byteLength = this.source.bufferBytes(location.buffer + 2);
    const offsets = this.offsets(location.buffer + 1, count, byteLength);
    return { bytes: this.array(Uint8Array, location.buffer + 2, byteLength), offsets };
  }

  #expand(location: ColumnLocation, { strings, codes }: DictionaryColumn): { bytes: Uint8Array; offsets: Int32Array } {
    const cached = this.#rows.get(location);
    if (cached !== undefined) return cached;
    this.#rowBytes += byteLengthOf(strings.offsets, codes);
    if (this.#rowBytes > ROW_BYTES_MAX)
      throw corruptBlock("dictionary indices expand to more string data than a batch can hold");
    const rows = expandDictionary(strings, codes);
    this.#rows.set(location, rows);
    return rows;
  }

  /** Returns the timestamps of a Date column. */
  timesOf(location: ColumnLocation, count: number): Float64Array {
    const words = this.array(Int32Array, location.buffer + 1, count * 2);
    const times = new Float64Array(count);
    for (let i = 0; i < count; i++) times[i] = timeAt(words, i);
    return times;
  }

  /** Returns a list column's offsets and total item count. */
  listOf(location: ColumnLocation, count: number): { offsets: Int32Array; total: number } {
    const child = location.children[0]!;
    const total = this.source.nodeLength(child.node);
    this.#checkItems(child, total);
    return { offsets: this.offsets(location.buffer + 1, count, total), total };
  }

  /**
   * The row count does not bound the number of list items. Each item must occupy space in the body, or a few corrupt
   * bytes could request billions of them.
   */
  #checkItems({ type, children }: ColumnLocation, total: number): void {
    if ((isUnbounded(type) && total > 0) || total > this.source.bodyBytes * 8)
      throw corruptBlock("a list has more items than its bytes can hold");
    if (type.kind === "struct") {
      for (const child of children) this.#checkItems(child, total);
    }
  }
}

function isUnbounded(type: ColumnType): boolean {
  return (
    type.kind === "null" ||
    (type.kind === "struct" && type.fields.length === 0) ||
    (type.kind === "vector" && type.width === 0)
  );
}

/** Reads a Date's int64 timestamp. Returns NaN for an invalid Date. */
export function timeAt(words: Int32Array, index: number): number {
  const low = words[index * 2]! >>> 0;
  const high = words[index * 2 + 1]!;
  return high === INT64_MIN_HIGH && low === 0 ? Number.NaN : high * 4294967296 + low;
}

export function isSet(bits: Uint8Array, index: number): boolean {
  return (bits[index >> 3]! & (1 << (index & 7))) !== 0;
}
