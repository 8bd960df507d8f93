/**
 * Builds record batches of any Arrow types for `toArrow`, from values in their stored form: null for a missing value, integers
 * for dates and decimals, objects with all fields for structs, and arrays for lists and for the entries of maps.
 */

import type { Data, DataType, Decimal, Dictionary, RecordBatch, Schema, Struct, Vector } from "apache-arrow";
import { KeyMap } from "volley/extend";
import type { Arrow } from "./load-arrow.js";

type ColumnBuilder = (values: readonly unknown[]) => Data;

/** Well below the maximum length of a string. */
const JOINED_LENGTH_MAX = 1 << 26;

/** The returned function takes the values of each row's columns. Its batches share their dictionaries. */
export function batchBuilder(arrow: Arrow, schema: Schema): (rows: readonly unknown[][]) => RecordBatch {
  const builders = schema.fields.map(({ type }) => columnBuilder(arrow, type));
  const type = new arrow.Struct(schema.fields);
  return (rows) => {
    const children = builders.map((build, index) => build(rows.map((row) => row[index])));
    return new arrow.RecordBatch(schema, arrow.makeData({ type, length: rows.length, nullCount: 0, children }));
  };
}

function columnBuilder(arrow: Arrow, type: DataType): ColumnBuilder {
  const { DataType: is, makeBuilder, makeData, Precision } = arrow;
  if (is.isStruct(type)) return structBuilder(arrow, type);
  if (is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type) || is.isMap(type))
    return listBuilder(arrow, type);
  if (is.isDictionary(type)) return dictionaryBuilder(arrow, type);
  if (is.isDecimal(type))
    return (values) => makeData({ type, data: decimalWords(type, values), ...validityOf(values) });
  const isInteger = is.isInt(type) || is.isTime(type) || is.isDuration(type) || is.isDate(type) || is.isTimestamp(type);
  if (isInteger || (is.isFloat(type) && type.precision !== Precision.HALF)) {
    return (values) => {
      const data: { [index: number]: unknown } = new type.ArrayType(values.length);
      for (let at = 0; at < values.length; at++) {
        if (values[at] !== null) data[at] = values[at];
      }
      return makeData({ type, data, ...validityOf(values) } as never);
    };
  }
  if (is.isUtf8(type)) return (values) => makeData({ type, ...utf8Buffers(values), ...validityOf(values) });
  return (values) => {
    const builder = makeBuilder({ type, nullValues: [null] });
    for (const value of values) builder.append(value);
    return builder.finish().flush();
  };
}

/** Encodes all strings with one call, whereas Arrow's builder allocates a buffer for each. */
function utf8Buffers(values: readonly unknown[]): { data: Uint8Array; valueOffsets: Int32Array } {
  const strings = values as readonly (string | null)[];
  const valueOffsets = new Int32Array(strings.length + 1);
  let length = 0;
  for (let at = 0; at < strings.length; at++) valueOffsets[at + 1] = length += strings[at]?.length ?? 0;
  if (length <= JOINED_LENGTH_MAX) {
    const ascii = Buffer.from(strings.join(""));
    if (ascii.length === length) return { data: ascii, valueOffsets };
  }
  const data = Buffer.allocUnsafe(strings.reduce((sum, text) => sum + Buffer.byteLength(text ?? ""), 0));
  let end = 0;
  for (let at = 0; at < strings.length; at++) valueOffsets[at + 1] = end += data.write(strings[at] ?? "", end);
  return { data, valueOffsets };
}

function structBuilder(arrow: Arrow, type: Struct): ColumnBuilder {
  const fields = type.children.map((field) => ({ name: field.name, build: columnBuilder(arrow, field.type) }));
  return (values) => {
    const children = fields.map(({ name, build }) =>
      build(values.map((value) => (value === null ? null : (value as Record<string, unknown>)[name]))),
    );
    return arrow.makeData({ type, children, ...validityOf(values) });
  };
}

function listBuilder(arrow: Arrow, type: DataType): ColumnBuilder {
  const { DataType: is, makeData } = arrow;
  const buildItems = columnBuilder(arrow, type.children[0]!.type);
  const forNull = new Array<null>(is.isFixedSizeList(type) ? type.listSize : 0).fill(null);
  return (values) => {
    const lists = values.map((value) => (value ?? forNull) as unknown[]);
    const offsets = new Int32Array(lists.length + 1);
    for (const [at, list] of lists.entries()) offsets[at + 1] = offsets[at]! + list.length;
    const valueOffsets = is.isLargeList(type) ? BigInt64Array.from(offsets, (offset) => BigInt(offset)) : offsets;
    return makeData({ type, valueOffsets, child: buildItems(lists.flat()), ...validityOf(values) } as never);
  };
}

/** Each batch extends the dictionary of the previous one, because Arrow's file format cannot replace a dictionary. */
function dictionaryBuilder(arrow: Arrow, type: Dictionary): ColumnBuilder {
  const buildEntries = columnBuilder(arrow, type.dictionary);
  const buildIndices = columnBuilder(arrow, type.indices);
  const toIndex = (type.indices.bitWidth as number) === 64 ? BigInt : Number;
  const entryToIndex = new KeyMap<unknown, unknown>();
  let dictionary: Vector | undefined;
  return (values) => {
    const added: unknown[] = [];
    const indices = values.map((entry) => {
      if (entry === null) return null;
      if (!entryToIndex.has(entry)) {
        entryToIndex.set(entry, toIndex(entryToIndex.size));
        added.push(entry);
      }
      return entryToIndex.get(entry);
    });
    if (dictionary === undefined || added.length > 0)
      dictionary = new arrow.Vector([...(dictionary?.data ?? []), buildEntries(added)]);
    return arrow.makeData({ type, dictionary, data: buildIndices(indices).values, ...validityOf(indices) });
  };
}

/** Arrow stores each decimal as an integer in little-endian two's complement. */
function decimalWords({ bitWidth }: Decimal, values: readonly unknown[]): Uint32Array {
  const width = bitWidth / 32;
  const words = new Uint32Array(width * values.length);
  for (const [at, value] of values.entries()) {
    if (typeof value !== "bigint") continue;
    for (let word = 0; word < width; word++)
      words[at * width + word] = Number(BigInt.asUintN(32, value >> BigInt(32 * word)));
  }
  return words;
}

function validityOf(values: readonly unknown[]): { length: number; nullCount: number; nullBitmap: Uint8Array } {
  const nullBitmap = new Uint8Array(Math.ceil(values.length / 64) * 8);
  let nullCount = 0;
  for (let at = 0; at < values.length; at++) {
    if (values[at] === null) nullCount++;
    else nullBitmap[at >> 3] = nullBitmap[at >> 3]! | (1 << (at & 7));
  }
  return { length: values.length, nullCount, nullBitmap };
}
