/** The string dictionary of a column. Results computed for an entry apply to every row of every batch that uses it. */

import { decodeStrings } from "../strings/utf8-decode.js";
import type { DictionaryIndices, StringColumn } from "../types.js";

/**
 * Maximum expanded size in bytes of a batch's strings. Larger batches are not dictionary-encoded, so a few corrupt
 * bytes cannot cause an unbounded allocation.
 */
export const ROW_BYTES_MAX = 1 << 26;

export class DictionaryStrings implements StringColumn {
  readonly bytes: Uint8Array;
  readonly offsets: Int32Array;
  readonly count: number;
  #strings: readonly string[] | undefined;
  #table: object | undefined;
  #groupIds = new Int32Array(0);

  constructor({ bytes, offsets, count }: StringColumn) {
    this.bytes = bytes;
    this.offsets = offsets;
    this.count = count;
  }

  /** Returns the string of each row. Rows with the same index share one string. */
  stringsOf(codes: DictionaryIndices): string[] {
    this.#strings ??= decodeStrings(this.bytes, this.offsets, this.count);
    const strings = this.#strings;
    const values = new Array<string>(codes.length);
    for (let i = 0; i < codes.length; i++) values[i] = strings[codes[i]!]!;
    return values;
  }

  /** Returns the string of one row. */
  at(codes: DictionaryIndices, row: number): string {
    this.#strings ??= decodeStrings(this.bytes, this.offsets, this.count);
    return this.#strings[codes[row]!]!;
  }

  /** Returns the group id of each dictionary entry in a key table, with -1 for those not looked up yet. */
  slotsIn(table: object): Int32Array<ArrayBuffer> {
    if (table !== this.#table) [this.#table, this.#groupIds] = [table, new Int32Array(this.count).fill(-1)];
    return this.#groupIds;
  }
}

/** Returns the total byte length of the rows' strings. */
export function byteLengthOf(offsets: Int32Array, codes: DictionaryIndices): number {
  let total = 0;
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i]!;
    total += offsets[code + 1]! - offsets[code]!;
  }
  return total;
}

/** Expands dictionary indices into the bytes and offsets of a plain string column. */
export function expandDictionary(
  { bytes: from, offsets: entryOffsets }: Pick<StringColumn, "bytes" | "offsets">,
  codes: DictionaryIndices,
): { bytes: Uint8Array; offsets: Int32Array } {
  const offsets = new Int32Array(codes.length + 1);
  const bytes = new Uint8Array(byteLengthOf(entryOffsets, codes));
  let to = 0;
  for (let i = 0; i < codes.length; i++) {
    const code = codes[i]!;
    for (let at = entryOffsets[code]!; at < entryOffsets[code + 1]!; at++) bytes[to++] = from[at]!;
    offsets[i + 1] = to;
  }
  return { bytes, offsets };
}
