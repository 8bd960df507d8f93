/** Gathers string, bytes and `any` columns into a new row order. See gather-columns.ts. */

import type { StringColumn } from "../types.js";
import { type ColumnGather, type ColumnPiece, eachPiece, type GatherOrder, isEmpty, rowsOf } from "./column-pieces.js";

/** Bytes are copied in whole words, so buffers need this much padding at the end. */
const WORD_BYTES = 4;

/** A string, bytes or `any` column. `bytes` has one word of padding at the end. */
export interface JoinedBytes {
  readonly bytes: Uint8Array;
  readonly offsets: Uint32Array;
}

/** Reads a single piece without copying. Returns undefined if its buffer has no padding for reading the last word. */
export function onlyBytes([piece, ...others]: readonly ColumnPiece[]): JoinedBytes | undefined {
  if (piece === undefined || others.length > 0 || isEmpty(piece)) return undefined;
  return withPadding(piece.parts.bytesOf(piece.location, piece.count));
}

function withPadding({ bytes, offsets }: Pick<StringColumn, "bytes" | "offsets">): JoinedBytes | undefined {
  const { buffer, byteOffset, byteLength } = bytes;
  if (byteOffset + byteLength + WORD_BYTES > buffer.byteLength) return undefined;
  return {
    bytes: new Uint8Array(buffer, byteOffset, byteLength + WORD_BYTES),
    offsets: new Uint32Array(offsets.buffer, offsets.byteOffset, offsets.length),
  };
}

/** Gathers a dictionary-encoded string column of a single batch by copying the selected strings from the dictionary. */
export function dictionaryGather([piece, ...others]: readonly ColumnPiece[]): ColumnGather | undefined {
  if (piece === undefined || others.length > 0 || isEmpty(piece)) return undefined;
  const coded = piece.parts.dictionaryColumnOf(piece.location, piece.count);
  const strings = coded && withPadding(coded.strings);
  if (strings === undefined) return undefined;
  const gather = bytesGather(strings);
  return (rows, out, start) =>
    gather(
      rows.map((row) => coded?.codes[row] as number),
      out,
      start,
    );
}

/** Concatenates the string, bytes or `any` values of all pieces. */
export function joinBytes(pieces: readonly ColumnPiece[]): JoinedBytes {
  const columns: { bytes: Uint8Array; offsets: Int32Array; count: number; start: number }[] = [];
  let byteLength = 0;
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const { bytes, offsets } = parts.bytesOf(location, count);
    byteLength += offsets[count]! - offsets[0]!;
    columns.push({ bytes, offsets, count, start });
  });
  const rowCount = rowsOf(pieces);
  const all = new Uint8Array(byteLength + WORD_BYTES);
  const ends = new Uint32Array(rowCount + 1);
  let at = 0;
  let filled = 0;
  for (const { bytes, offsets, count, start } of columns) {
    // The rows of any all-null pieces in between have no bytes.
    ends.fill(at, filled, start + 1);
    const first = offsets[0]!;
    all.set(bytes.subarray(first, offsets[count]), at);
    for (let i = 1; i <= count; i++) ends[start + i] = offsets[i]! - first + at;
    at = ends[start + count]!;
    filled = start + count;
  }
  ends.fill(at, filled, rowCount + 1);
  return { bytes: all, offsets: ends };
}

export function bytesGather({ bytes, offsets: all }: JoinedBytes): ColumnGather {
  const source = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return (rows, out) => {
    const count = rows.length;
    const offsets = new Int32Array(count + 1);
    let total = 0;
    for (let i = 0; i < count; i++) {
      const row = rows[i]!;
      total += all[row + 1]! - all[row]!;
      offsets[i + 1] = total;
    }
    const target = new DataView(new ArrayBuffer(total + WORD_BYTES));
    for (let i = 0; i < count; i++) {
      // The next row overwrites any excess bytes of the last word.
      let from = all[rows[i]!]!;
      const end = offsets[i + 1]!;
      for (let at = offsets[i]!; at < end; at += WORD_BYTES, from += WORD_BYTES)
        target.setInt32(at, source.getInt32(from, true), true);
    }
    out.buffers.push(offsets, new Uint8Array(target.buffer, 0, total));
  };
}

/**
 * Scatters all values to their output positions in one sequential pass over the input. Gathering in output order takes
 * twice as long, because the CPU stalls on random reads but not on random writes.
 */
export function bytesInOrder(pieces: readonly ColumnPiece[], { order, spare = [] }: GatherOrder): ColumnGather {
  const columns: { readonly bytes: Uint8Array; readonly offsets: Int32Array; readonly start: number }[] = [];
  const positions = new Uint32Array(rowsOf(pieces));
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const { bytes, offsets } = parts.bytesOf(location, count);
    columns.push({ bytes, offsets: offsets.subarray(0, count + 1), start });
    for (let i = 0; i < count; i++) positions[start + i] = offsets[i + 1]! - offsets[i]!;
  });
  const ends = new Uint32Array(order.length + 1);
  for (let i = 0, total = 0; i < order.length; i++) {
    const row = order[i]!;
    const length = positions[row]!;
    positions[row] = total;
    total += length;
    ends[i + 1] = total;
  }
  const byteLength = ends.at(-1) as number;
  const room = spare.findIndex((bytes) => bytes.length >= byteLength);
  const all = (spare.splice(room, room < 0 ? 0 : 1)[0] ?? new Uint8Array(byteLength)).subarray(0, byteLength);
  for (const { bytes, offsets, start } of columns) scatterBytes(bytes, offsets, positions.subarray(start), all);
  return (rows, out, start) => {
    const first = ends[start]!;
    const offsets = new Int32Array(rows.length + 1);
    for (let i = 0; i <= rows.length; i++) offsets[i] = ends[start + i]! - first;
    out.buffers.push(offsets, all.subarray(first, ends[start + rows.length]));
  };
}

/** Copies each value to its output offset. */
function scatterBytes(bytes: Uint8Array, offsets: Int32Array, positions: Uint32Array, all: Uint8Array): void {
  const source = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const target = new DataView(all.buffer);
  for (let i = 0; i + 1 < offsets.length; i++) {
    let from = offsets[i]!;
    const end = offsets[i + 1]!;
    let at = positions[i]!;
    for (; from + WORD_BYTES <= end; from += WORD_BYTES, at += WORD_BYTES)
      target.setInt32(at, source.getInt32(from, true), true);
    for (; from < end; from++, at++) target.setInt8(at, source.getInt8(from));
  }
}
