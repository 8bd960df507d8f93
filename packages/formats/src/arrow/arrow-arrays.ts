/**
 * Builds Arrow arrays, for files and for `toArrow`. Values are checked by row-buffer.ts against a file's column types, or by
 * stored-values.ts against any Arrow type. Both append to column buffers, which `recordBatchOf` wraps as arrays.
 */

import type { Data, DataType, Dictionary, RecordBatch, Schema, Struct, Vector } from "apache-arrow";
import { KeyMap } from "volley/extend";
import {
  BytesBuffer,
  type ColumnBuffer,
  FixedBuffer,
  type Size,
  type StoredColumn,
  StructBuffer,
} from "../write/column-buffers.js";
import type { Arrow } from "./load-arrow.js";

export interface Column {
  readonly buffer: ColumnBuffer;
  append(value: unknown): void;
}

export interface Builder {
  readonly arrow: Arrow;
  readonly size: Size;
}

/** Appends values of a type without children. They must fit, not be null, and be integers if they are times or decimals. */
export function leafColumn({ arrow, size }: Builder, type: DataType): Column {
  const { DataType: is, Precision, util } = arrow;
  const column = <B extends ColumnBuffer, V>(buffer: B, add: (buffer: B, value: V) => void): Column => ({
    buffer,
    append: (value) => add(buffer, value as V),
  });
  if (is.isNull(type)) return column(new StructBuffer(size, []), (to) => to.addNull());
  if (is.isUtf8(type) || is.isLargeUtf8(type) || is.isUtf8View(type))
    return column(new BytesBuffer(size), (to, text: string) => to.addText(text));
  if (is.isBinary(type) || is.isLargeBinary(type) || is.isBinaryView(type))
    return column(new BytesBuffer(size), (to, bytes: Uint8Array) => to.addBytes(bytes));
  if (is.isFixedSizeBinary(type))
    return column(new FixedBuffer(size, Uint8Array, type.byteWidth), (to, bytes: Uint8Array) => to.addElements(bytes));
  if (is.isBool(type)) return column(new FixedBuffer(size, Uint8Array), (to, flag) => to.add(flag ? 1 : 0));
  if (is.isDecimal(type)) {
    // Arrow stores a decimal as an integer in little-endian two's complement.
    const shifts = Array.from({ length: type.bitWidth / 32 }, (_, word) => BigInt(32 * word));
    return column(new FixedBuffer(size, Uint32Array, shifts.length), (to, unscaled: bigint) =>
      to.addElements(shifts.map((shift) => Number(BigInt.asUintN(32, unscaled >> shift)))),
    );
  }
  const numbers = new FixedBuffer(size, type.ArrayType);
  if (is.isFloat(type) && type.precision === Precision.HALF)
    return column(numbers, (to, number: number) => to.add(util.float64ToUint16(number)));
  return column(numbers, (to, number: number | bigint) => to.add(number));
}

/** Each batch extends the dictionary of the previous one, because Arrow's file format cannot replace a dictionary. */
export class DictionaryBuffer extends FixedBuffer {
  readonly #arrow: Arrow;
  readonly #type: Dictionary;
  readonly #added: Column;
  readonly #entryToIndex = new KeyMap<unknown, number | bigint>();
  #dictionary: Vector | undefined;

  constructor(builder: Builder, type: Dictionary) {
    super(builder.size, type.indices.ArrayType);
    this.#arrow = builder.arrow;
    this.#type = type;
    this.#added = leafColumn(builder, type.dictionary);
  }

  /** Returns the number of distinct entries so far. */
  addEntry(entry: unknown): number {
    const indices = this.#entryToIndex;
    if (!indices.has(entry)) {
      indices.set(entry, (this.#type.indices.bitWidth as number) === 64 ? BigInt(indices.size) : indices.size);
      this.#added.append(entry);
    }
    this.add(indices.get(entry)!);
    return indices.size;
  }

  override stored(): StoredColumn {
    const { buffer } = this.#added;
    if (this.#dictionary === undefined || buffer.length > 0) {
      const added = dataOf(this.#arrow, this.#type.dictionary, takeStored(buffer));
      this.#dictionary = new this.#arrow.Vector([...(this.#dictionary?.data ?? []), added]);
    }
    return { ...super.stored(), dictionary: this.#dictionary };
  }
}

/** Empties the buffer, and returns a copy of its contents. */
export function takeStored(buffer: ColumnBuffer): StoredColumn {
  const copy = ({ valid, values, offsets, children, dictionary }: StoredColumn): StoredColumn => ({
    valid: valid.slice(),
    values: values?.slice(),
    offsets: offsets?.slice(),
    children: children?.map(copy),
    dictionary,
  });
  const stored = copy(buffer.stored());
  buffer.truncate(0);
  return stored;
}

/** The batch shares the memory of `rows`. */
export function recordBatchOf(arrow: Arrow, schema: Schema, rows: StoredColumn): RecordBatch {
  return new arrow.RecordBatch(schema, dataOf(arrow, new arrow.Struct(schema.fields), rows) as Data<Struct>);
}

function dataOf(arrow: Arrow, type: DataType, stored: StoredColumn): Data {
  const { DataType: is } = arrow;
  if (is.isUtf8View(type) || is.isBinaryView(type)) {
    // Views have a layout of their own, which Arrow's builder knows.
    const builder = arrow.makeBuilder<DataType>({ type, nullValues: [null] });
    const plain = dataOf(arrow, is.isUtf8View(type) ? new arrow.Utf8() : new arrow.Binary(), stored);
    for (const value of new arrow.Vector([plain])) builder.append(value);
    return builder.finish().flush();
  }
  const { valid, values, offsets, children = [], dictionary } = stored;
  const inner = children.map((child, at) => dataOf(arrow, type.children[at]!.type, child));
  let nullCount = 0;
  for (let at = 0; at < valid.length; at++) nullCount += 1 - valid[at]!;
  const isLarge = is.isLargeUtf8(type) || is.isLargeBinary(type) || is.isLargeList(type);
  return arrow.makeData({
    type,
    length: valid.length,
    nullCount,
    nullBitmap: nullCount === 0 ? undefined : packBits(valid),
    valueOffsets: isLarge ? BigInt64Array.from(offsets!, (offset) => BigInt(offset)) : offsets,
    data: is.isBool(type) ? packBits(values as Uint8Array) : values,
    children: inner,
    child: inner[0],
    dictionary,
  } as never);
}

function packBits(flags: Uint8Array): Uint8Array {
  const bits = new Uint8Array(Math.ceil(flags.length / 64) * 8);
  for (let at = 0; at < flags.length; at++) bits[at >> 3] = bits[at >> 3]! | (flags[at]! << (at & 7));
  return bits;
}
