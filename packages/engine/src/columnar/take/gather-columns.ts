/**
 * Gathers rows from many batches into a new batch in a given order. Bytes are copied column by column, without
 * materializing values. A sort uses this to produce its output once the order is known.
 *
 * The pieces of a column are concatenated first, so a row is addressed by a single index without looking up its batch.
 * The exception is a string column from which every row is selected.
 */

import type { ColumnType } from "../column-type.js";
import { isSet } from "../decode/column-buffers.js";
import { type ArrayOf, VECTOR_CLASSES } from "../encode/plan-binary.js";
import { corruptBlock } from "../ipc/flatbuffer-reader.js";
import {
  type ColumnGather,
  type ColumnPiece,
  childrenOf,
  eachPiece,
  type GatherOrder,
  isEmpty,
  rowsOf,
} from "./column-pieces.js";
import { bytesGather, bytesInOrder, dictionaryGather, joinBytes, onlyBytes } from "./gather-bytes.js";

type Numbers = Float64Array | Int32Array;
const NO_BYTES = new Uint8Array(0);

/** Whether columns of type `from` can be copied into one of type `to`, which holds their values. */
export function canGather(from: ColumnType, to: ColumnType): boolean {
  if (from.kind === "null") return to.kind !== "any";
  if (from.kind === "int32" && to.kind === "float64") return true;
  if (from.kind === "struct" && to.kind === "struct")
    return from.fields.every(({ type }, index) => canGather(type, to.fields[index]?.type as ColumnType));
  if (from.kind === "list" && to.kind === "list") return canGather(from.item, to.item);
  return from.kind === to.kind;
}

/**
 * Returns a function that gathers the pieces as `type`. Every piece must satisfy `canGather`, and their total size must
 * be under 4 GiB. Throws BLOCK_CORRUPT.
 */
export function columnGather(pieces: readonly ColumnPiece[], type: ColumnType, order?: GatherOrder): ColumnGather {
  const bits = gatherValidity(pieces);
  const body = bodyGather(pieces, type, order);
  return (rows, out, start) => {
    const { nulls, bytes } = bits(rows);
    out.nodes.push(rows.length, nulls);
    if (type.kind !== "null") out.buffers.push(bytes);
    body(rows, out, start);
  };
}

function bodyGather(pieces: readonly ColumnPiece[], type: ColumnType, order: GatherOrder | undefined): ColumnGather {
  switch (type.kind) {
    case "null":
      return () => undefined;
    case "int32":
      return numbersGather(onlyNumbers(pieces, type) ?? joinNumbers(pieces, Int32Array), Int32Array);
    case "float64":
      return numbersGather(onlyNumbers(pieces, type) ?? joinNumbers(pieces, Float64Array), Float64Array);
    case "bigint":
    case "date":
    case "time":
      return wordsGather(pieces);
    case "bool":
      return bitsGather(pieces);
    case "utf8":
    case "bytes":
    case "any":
      if (order !== undefined) return bytesInOrder(pieces, order);
      return dictionaryGather(pieces) ?? bytesGather(onlyBytes(pieces) ?? joinBytes(pieces));
    case "struct": {
      const children = type.fields.map((field, index) => columnGather(childrenOf(pieces, index), field.type, order));
      return (rows, out, start) => {
        for (const child of children) child(rows, out, start);
      };
    }
    case "list":
      return listGather(pieces, type.item);
    case "vector":
      return vectorGather(pieces, VECTOR_CLASSES[type.element], type.width);
  }
}

function gatherValidity(pieces: readonly ColumnPiece[]): (rows: Uint32Array) => { nulls: number; bytes: Uint8Array } {
  const none = { nulls: 0, bytes: NO_BYTES };
  if (pieces.every((piece) => !isEmpty(piece) && !piece.parts.hasNulls(piece.location))) return () => none;
  const present = new Uint8Array(rowsOf(pieces));
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const bits = parts.validity(location, count);
    for (let i = 0; i < count; i++) present[start + i] = bits === undefined || isSet(bits, i) ? 1 : 0;
  });
  return (rows) => {
    const bytes = new Uint8Array(Math.ceil(rows.length / 8));
    let nulls = 0;
    for (let i = 0; i < rows.length; i++) {
      if (present[rows[i]!] === 0) nulls++;
      else bytes[i >> 3] = bytes[i >> 3]! | (1 << (i & 7));
    }
    return nulls === 0 ? none : { nulls, bytes };
  };
}

/** Reads a column from a single batch without copying. */
function onlyNumbers([piece, ...others]: readonly ColumnPiece[], { kind }: ColumnType): Numbers | undefined {
  if (piece === undefined || others.length > 0 || piece.location.type.kind !== kind) return undefined;
  return piece.parts.array<Numbers>(
    kind === "int32" ? Int32Array : Float64Array,
    piece.location.buffer + 1,
    piece.count,
  );
}

/** Concatenates the numbers of all pieces. Null entries have arbitrary values. */
export function joinNumbers<T extends Numbers>(
  pieces: readonly ColumnPiece[],
  ArrayClass: new (length: number) => T,
): T {
  const all = new ArrayClass(rowsOf(pieces));
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const own = location.type.kind === "int32" ? Int32Array : Float64Array;
    all.set(parts.array<Numbers>(own, location.buffer + 1, count), start);
  });
  return all;
}

/** Concatenates the Date timestamps of all pieces. Null entries have arbitrary values. */
export function joinTimes(pieces: readonly ColumnPiece[]): Float64Array {
  const all = new Float64Array(rowsOf(pieces));
  eachPiece(pieces, ({ parts, location, count }, start) => all.set(parts.timesOf(location, count), start));
  return all;
}

/** Concatenates the high and the low words of columns of kind `time`, each as an int32 that has the order of the times. */
export function joinTimeWords(pieces: readonly ColumnPiece[]): [high: Int32Array, low: Int32Array] {
  const high = new Int32Array(rowsOf(pieces));
  const low = new Int32Array(high.length);
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const words = parts.array(Int32Array, location.buffer + 1, count * 2);
    for (let i = 0; i < count; i++) {
      low[start + i] = words[i * 2]! ^ 0x80000000;
      high[start + i] = words[i * 2 + 1]!;
    }
  });
  return [high, low];
}

function numbersGather(all: Numbers, ArrayClass: new (length: number) => Numbers): ColumnGather {
  return (rows, out) => {
    const data = new ArrayClass(rows.length);
    for (let i = 0; i < rows.length; i++) data[i] = all[rows[i]!]!;
    out.buffers.push(data);
  };
}

/** Gathers eight-byte elements as pairs of words. */
function wordsGather(pieces: readonly ColumnPiece[]): ColumnGather {
  const all = new Int32Array(rowsOf(pieces) * 2);
  eachPiece(pieces, ({ parts, location, count }, start) => {
    all.set(parts.array<Int32Array>(Int32Array as ArrayOf<Int32Array>, location.buffer + 1, count * 2), start * 2);
  });
  return (rows, out) => {
    const words = new Int32Array(rows.length * 2);
    for (let i = 0; i < rows.length; i++) {
      const from = rows[i]! * 2;
      words[i * 2] = all[from]!;
      words[i * 2 + 1] = all[from + 1]!;
    }
    out.buffers.push(words);
  };
}

/** Concatenates the booleans of all pieces as 0 and 1. Null entries have arbitrary values. */
export function joinBooleans(pieces: readonly ColumnPiece[]): Int32Array {
  const all = new Int32Array(rowsOf(pieces));
  eachPiece(pieces, ({ parts, location, count }, start) => {
    const bits = parts.array(Uint8Array, location.buffer + 1, Math.ceil(count / 8));
    for (let i = 0; i < count; i++) all[start + i] = isSet(bits, i) ? 1 : 0;
  });
  return all;
}

function bitsGather(pieces: readonly ColumnPiece[]): ColumnGather {
  const all = joinBooleans(pieces);
  return (rows, out) => {
    const data = new Uint8Array(Math.ceil(rows.length / 8));
    for (let i = 0; i < rows.length; i++) {
      if (all[rows[i]!] === 1) data[i >> 3] = data[i >> 3]! | (1 << (i & 7));
    }
    out.buffers.push(data);
  };
}

function listGather(pieces: readonly ColumnPiece[], item: ColumnType): ColumnGather {
  const starts = new Uint32Array(rowsOf(pieces) + 1);
  const children: ColumnPiece[] = [];
  let row = 0;
  let total = 0;
  for (const [index, child] of childrenOf(pieces, 0).entries()) {
    const piece = pieces[index]!;
    const list = isEmpty(piece) ? undefined : piece.parts.listOf(piece.location, piece.count);
    if (list !== undefined && (list.offsets[0] !== 0 || list.offsets[piece.count] !== list.total))
      throw corruptBlock("some items do not belong to any list");
    for (let i = 0; i < piece.count; i++) starts[row++] = total + (list?.offsets[i] ?? 0);
    children.push({ ...child, count: list?.total ?? 0 });
    total += list?.total ?? 0;
    starts[row] = total;
  }
  const items = columnGather(children, item);
  return (rows, out) => {
    const offsets = new Int32Array(rows.length + 1);
    for (let i = 0; i < rows.length; i++) {
      const at = rows[i]!;
      offsets[i + 1] = offsets[i]! + starts[at + 1]! - starts[at]!;
    }
    const itemRows = new Uint32Array(offsets[rows.length]!);
    for (let i = 0; i < rows.length; i++) {
      let from = starts[rows[i]!]!;
      for (let at = offsets[i]!; at < offsets[i + 1]!; at++) itemRows[at] = from++;
    }
    out.buffers.push(offsets);
    items(itemRows, out, 0);
  };
}

/** Concatenates the vector elements of all pieces. Row `i` spans `starts[i]` to `starts[i + 1]`. */
function joinVectors(
  pieces: readonly ColumnPiece[],
  ArrayClass: ArrayOf<Float64Array>,
): { data: Float64Array; starts: Uint32Array } {
  const starts = new Uint32Array(rowsOf(pieces) + 1);
  const parts: { data: Float64Array; at: number }[] = [];
  let row = 0;
  let total = 0;
  for (const piece of pieces) {
    const own = isEmpty(piece) ? undefined : vectorsOf(piece, ArrayClass);
    for (let i = 0; i < piece.count; i++) starts[row++] = total + (own?.startOf(i) ?? 0);
    if (own !== undefined) parts.push({ data: own.data, at: total });
    total += own?.data.length ?? 0;
    starts[row] = total;
  }
  const data = new ArrayClass(total);
  for (const part of parts) data.set(part.data, part.at);
  return { data, starts };
}

/** Returns a piece's vector elements and the start offset of each row among them. */
function vectorsOf(
  { parts, location, count }: ColumnPiece,
  ArrayClass: ArrayOf<Float64Array>,
): { data: Float64Array; startOf: (row: number) => number } {
  const width = location.type.kind === "vector" ? location.type.width : undefined;
  if (width !== undefined)
    return { data: parts.array(ArrayClass, location.buffer + 2, width * count), startOf: (row) => row * width };
  const offsets = parts.offsets(location.buffer + 1, count, parts.source.nodeLength(location.node + 1));
  const first = offsets[0]!;
  const end = offsets[count]!;
  const all = parts.array(ArrayClass, location.buffer + 3, end);
  return { data: all.subarray(first), startOf: (row) => offsets[row]! - first };
}

function vectorGather(
  pieces: readonly ColumnPiece[],
  ArrayClass: ArrayOf<Float64Array>,
  width: number | undefined,
): ColumnGather {
  const { data: all, starts } = joinVectors(pieces, ArrayClass);
  return (rows, out) => {
    const offsets = new Int32Array(rows.length + 1);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      offsets[i + 1] = offsets[i]! + (width ?? starts[row + 1]! - starts[row]!);
    }
    const data = new ArrayClass(offsets[rows.length]!);
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      // A null occupies space in a fixed-width column, even if it had none in its source.
      data.set(all.subarray(starts[row], starts[row + 1]), offsets[i]);
    }
    if (width === undefined) out.buffers.push(offsets);
    out.nodes.push(data.length, 0);
    out.buffers.push(NO_BYTES, data);
  };
}
