/**
 * Reads Arrow data, from files and from tables, as the same JavaScript values as Parquet's. Arrow's own getters return
 * proxies and vectors for nested values and approximate numbers for timestamps, so these are read from their buffers.
 */

import { isUtf8 } from "node:buffer";
import type { Data, DataType, Field, Table, Vector } from "apache-arrow";
import { VolleyError } from "volley";
import { copyRow } from "volley/internal";
import { childPath, decimalText, timeReader, typeOfPart, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { isJsonColumn, parseDeclaredJson } from "../base/json-columns.js";
import { loadArrow } from "./load-arrow.js";
import { nanosecondsPerTick } from "./time-units.js";

export type ValueReader = (index: number) => unknown;

/** Where the data comes from. */
export interface ArrowSource {
  /** The class of the copy of apache-arrow that created the data. */
  readonly Vector: typeof Vector;
  /** Creates the error for a field that cannot be read. */
  unsupported(problem: string): Error;
  /** Creates the error for a value that is not valid. */
  invalid(problem: string): Error;
}

/** A dictionary is usually shared by all batches. */
const dictionaryReaders = new WeakMap<Vector, ValueReader>();

/** apache-arrow omits an empty name when it writes a field, and then reads it as null. */
export function nameOf(field: Field): string {
  return field.name ?? "";
}

/** See `ColumnInfo.type`. */
export function describeType(type: DataType): string {
  const { DataType: is } = loadArrow();
  const children = (parent: DataType) => parent.children.map((field: Field) => describeType(field.type));
  if (is.isDictionary(type)) return describeType(type.dictionary);
  if (is.isMap(type)) return `map<${children(type.childType).join(", ")}>`;
  if (isList(type)) return `list<${children(type)[0]}>`;
  if (is.isStruct(type)) {
    const fields = type.children.map((field) => `${nameOf(field)}: ${describeType(field.type)}`);
    return `struct<${fields.sort().join(", ")}>`;
  }
  if (is.isInt(type) || is.isTime(type)) return type.bitWidth === 64 ? "bigint" : "number";
  if (is.isFloat(type)) return "number";
  if (is.isDate(type) || is.isTimestamp(type)) return "Date";
  if (is.isDecimal(type)) return "decimal";
  if (is.isUtf8(type) || is.isLargeUtf8(type) || is.isUtf8View(type)) return "string";
  if (is.isBool(type)) return "boolean";
  return /Binary/.test(String(type)) ? "Uint8Array" : String(type).toLowerCase();
}

/** See `ColumnInfo.units`. */
export function unitsOf(type: DataType): string[] {
  const { DataType: is } = loadArrow();
  if (is.isTime(type) || is.isDuration(type)) return [["s", "ms", "us", "ns"][type.unit]!];
  return is.isDictionary(type)
    ? unitsOf(type.dictionary)
    : (type.children ?? []).flatMap((field) => unitsOf(field.type));
}

function isList(type: DataType): boolean {
  const { DataType: is } = loadArrow();
  return is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type);
}

/** Implements `VolleyContext.fromArrow`. Returns the rows of a table, which are converted one slice at a time. */
export function tableRows(table: Table): { length: number; slice(start?: number, end?: number): unknown[] } {
  const invalid = (message: string) => new VolleyError("INVALID_ARGUMENT", message);
  // Not `instanceof`, so that tables from older copies of apache-arrow are accepted too.
  if (!Array.isArray(table?.batches) || !Array.isArray(table.schema?.fields))
    throw invalid("fromArrow takes a Table of apache-arrow; read IPC bytes with tableFromIPC first");
  const origin: ArrowSource = {
    Vector: table.batches[0]?.getChildAt(0)?.constructor as typeof Vector,
    unsupported: (problem) => invalid(`fromArrow: ${problem}; leave it out with table.select`),
    invalid: (problem) => invalid(`fromArrow: ${problem}`),
  };
  const dictionaries = new Map<Vector, Vector>();
  const read = concatenated(
    table.batches.map(({ numRows, data }) => {
      const columns = data.children.map((column) => copyOfColumn(column, origin, dictionaries));
      return [numRows, structReader(table.schema.fields, columns, "", origin)];
    }),
  );
  return {
    length: table.numRows,
    slice: (start = 0, end = table.numRows) => Array.from({ length: end - start }, (_, i) => read(start + i)),
  };
}

/** Copies the buffers of a column, so that the caller may change them. `dictionaries` maps those seen to their copies. */
function copyOfColumn(data: Data, origin: ArrowSource, dictionaries: Map<Vector, Vector>): Data {
  const copyOf = (part: Data) => copyOfColumn(part, origin, dictionaries);
  const { type, offset, length, nullCount, children, variadicBuffers } = data;
  const buffers = copyRow(data.buffers);
  const copy = data.clone(type, offset, length, nullCount, buffers, children.map(copyOf), copyRow(variadicBuffers));
  const { dictionary } = data;
  if (dictionary !== undefined) {
    if (!dictionaries.has(dictionary)) dictionaries.set(dictionary, new origin.Vector(dictionary.data.map(copyOf)));
    copy.dictionary = dictionaries.get(dictionary) as Vector;
  }
  return copy;
}

/**
 * Throws for a union, an interval, or a struct with two fields of one name. `path` names the field, and `requested` is its type
 * in the user's schema, which decides whether timestamps are read as text.
 */
export function valueReader(data: Data, path: string, origin: ArrowSource, requested: ValueType): ValueReader {
  const read = presentValueReader(data, path, origin, requested);
  return data.nullCount === 0 ? read : (index) => (data.getValid(index) ? read(index) : null);
}

function presentValueReader(data: Data, path: string, origin: ArrowSource, requested: ValueType): ValueReader {
  const { DataType: is } = loadArrow();
  const { type, values, valueOffsets, stride } = data;
  if (is.isUnion(type) || is.isInterval(type))
    throw origin.unsupported(`field ${JSON.stringify(path)} has the unsupported type ${type}`);
  if (is.isStruct(type)) return structReader(type.children, data.children, path, origin, requested);
  if (is.isMap(type) || isList(type)) return listReader(data, `${path}[]`, origin, requested);
  if (is.isDictionary(type)) {
    const read = dictionaryReader(data.dictionary!, path, origin, requested);
    return (index) => read(Number(values[index]));
  }
  if (is.isDate(type) || is.isTimestamp(type)) {
    const dateOf = timeReader(nanosecondsPerTick(type), requested, path);
    return (index) => dateOf(values[index]);
  }
  if (is.isDecimal(type))
    return (index) => decimalText(integerOf(values.subarray(index * stride, (index + 1) * stride)), type.scale);
  if (is.isInt(type)) return (index) => values[index];
  if (is.isUtf8(type) || is.isLargeUtf8(type)) {
    // Arrow's getter drops a leading U+FEFF from each string.
    const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
    const isJson = isJsonColumn(requested);
    return (index) => {
      const start = Number(valueOffsets[index]);
      const end = Number(valueOffsets[index + 1]);
      const text = bytes.toString("utf8", start, end);
      if (!text.includes("\ufffd") || isUtf8(bytes.subarray(start, end)))
        return isJson ? parseDeclaredJson(text) : text;
      throw origin.invalid(`field ${JSON.stringify(path)} has a string that is not valid UTF-8`);
    };
  }
  const vector = new origin.Vector([data]);
  return (index) => {
    const value: unknown = vector.get(index);
    // The copy does not retain the record batch.
    return value instanceof Uint8Array ? new Uint8Array(value) : value;
  };
}

function structReader(
  fields: readonly Field[],
  children: readonly Data[],
  path: string,
  origin: ArrowSource,
  requested = UNKNOWN_TYPE,
): ValueReader {
  const names = fields.map(nameOf);
  if (new Set(names).size < names.length)
    throw origin.unsupported(`one of the field names ${names.join(", ")} is a duplicate`);
  const readers = children.map(
    (child, at) =>
      [
        names[at]!,
        valueReader(child, childPath(path, names[at]!), origin, typeOfPart(requested, { name: names[at]! })),
      ] as const,
  );
  // Assigning to a copy of this object also works for a field named __proto__.
  const template = Object.fromEntries(names.map((name) => [name, null]));
  return (index) => {
    const struct: Record<string, unknown> = { ...template };
    for (const [name, read] of readers) struct[name] = read(index);
    return struct;
  };
}

/** Arrow stores a map as a list of structs with a key and a value. */
function listReader(
  { type, children, valueOffsets, stride }: Data,
  path: string,
  origin: ArrowSource,
  requested: ValueType,
): ValueReader {
  const { DataType: is } = loadArrow();
  const child = children[0]!;
  const offsetOf = (index: number) => (is.isFixedSizeList(type) ? index * stride : Number(valueOffsets[index]));
  const itemsOf = (index: number, read: ValueReader) => {
    const items: unknown[] = [];
    const end = Math.min(offsetOf(index + 1), child.length);
    for (let at = offsetOf(index); at < end; at++) items.push(read(at));
    return items;
  };
  if (!is.isMap(type)) {
    const readItem = valueReader(child, path, origin, typeOfPart(requested, "item"));
    return (index) => itemsOf(index, readItem);
  }
  const [readKey, readValue] = child.children.map((part, at) =>
    valueReader(part, path, origin, typeOfPart(requested, at === 0 ? "key" : "value")),
  ) as [ValueReader, ValueReader];
  return (index) => new Map(itemsOf(index, (at) => [readKey(at), readValue(at)]) as [unknown, unknown][]);
}

/** Each delta of a dictionary is one chunk of its vector. */
function dictionaryReader(dictionary: Vector, path: string, origin: ArrowSource, requested: ValueType): ValueReader {
  const read =
    dictionaryReaders.get(dictionary) ??
    concatenated(dictionary.data.map((data) => [data.length, valueReader(data, path, origin, requested)]));
  dictionaryReaders.set(dictionary, read);
  return read;
}

/** Reads consecutive chunks as one column. It is fastest for ascending indices. */
function concatenated(chunks: readonly (readonly [length: number, read: ValueReader])[]): ValueReader {
  let chunk = 0;
  let start = 0;
  return (index) => {
    if (index < start) {
      chunk = 0;
      start = 0;
    }
    for (; chunk < chunks.length; chunk++) {
      const [length, read] = chunks[chunk]!;
      if (index < start + length) return read(index - start);
      start += length;
    }
    return null;
  };
}

/** The words are in little-endian two's complement. */
function integerOf(words: Uint32Array): bigint {
  const bits = words.reduceRight((high, word) => (high << 32n) | BigInt(word), 0n);
  return BigInt.asIntN(32 * words.length, bits);
}
