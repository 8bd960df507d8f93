/**
 * Maps Arrow's types to the same JavaScript values as Parquet's. Arrow's own getters return proxies and vectors for
 * nested values and approximate numbers for timestamps, so these types are read from their buffers.
 */

import type { Data, DataType, Field, Vector } from "apache-arrow";
import { decimalText } from "volley/extend";
import { dateOfDays, dateOfTicks } from "../read/stored-dates.js";
import { loadArrow } from "./load-arrow.js";

export type ValueReader = (index: number) => unknown;

/** Indexed by Arrow's TimeUnit, except for seconds (0). */
const TICKS_PER_MILLISECOND = [1n, 1n, 1000n, 1_000_000n] as const;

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

function isList(type: DataType): boolean {
  const { DataType: is } = loadArrow();
  return is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type);
}

/** Throws for a union or an interval. */
export function valueReader(data: Data): ValueReader {
  const read = presentValueReader(data);
  return data.nullCount === 0 ? read : (index) => (data.getValid(index) ? read(index) : null);
}

function presentValueReader(data: Data): ValueReader {
  const { DataType: is, DateUnit, TimeUnit, Vector } = loadArrow();
  const { type, values, valueOffsets, stride } = data;
  if (is.isUnion(type) || is.isInterval(type))
    throw new Error(`the type ${type} is not supported. Leave it out with the option columns`);
  if (is.isStruct(type)) return structReader(data);
  if (is.isMap(type) || isList(type)) return listReader(data);
  if (is.isDictionary(type)) {
    const read = dictionaryReader(data.dictionary as Vector);
    return (index) => read(Number(values[index]));
  }
  if (is.isDate(type))
    return (index) => (type.unit === DateUnit.DAY ? dateOfDays(values[index]) : new Date(Number(values[index])));
  if (is.isTimestamp(type)) {
    const factor = type.unit === TimeUnit.SECOND ? 1000n : 1n;
    return (index) => dateOfTicks(values[index] * factor, TICKS_PER_MILLISECOND[type.unit]);
  }
  if (is.isDecimal(type))
    return (index) => decimalText(integerOf(values.subarray(index * stride, (index + 1) * stride)), type.scale);
  if (is.isInt(type)) return (index) => values[index];
  if (is.isUtf8(type) || is.isLargeUtf8(type)) {
    // Arrow's getter drops a leading U+FEFF from each string.
    const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
    return (index) => bytes.toString("utf8", Number(valueOffsets[index]), Number(valueOffsets[index + 1]));
  }
  const vector = new Vector([data]);
  return (index) => {
    const value: unknown = vector.get(index);
    // The copy does not retain the record batch.
    return value instanceof Uint8Array ? new Uint8Array(value) : value;
  };
}

function structReader({ type, children }: Data): ValueReader {
  const names: string[] = type.children.map(nameOf);
  const readers = children.map((child, at) => [names[at]!, valueReader(child)] as const);
  // Assigning to a copy of this object also works for a field named __proto__.
  const template = Object.fromEntries(names.map((name) => [name, null]));
  return (index) => {
    const struct: Record<string, unknown> = { ...template };
    for (const [name, read] of readers) struct[name] = read(index);
    return struct;
  };
}

/** Arrow stores a map as a list of structs with a key and a value. */
function listReader({ type, children, valueOffsets, stride }: Data): ValueReader {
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
    const readItem = valueReader(child);
    return (index) => itemsOf(index, readItem);
  }
  const [readKey, readValue] = child.children.map(valueReader) as [ValueReader, ValueReader];
  return (index) => new Map(itemsOf(index, (at) => [readKey(at), readValue(at)]) as [unknown, unknown][]);
}

/** Each delta of a dictionary is one chunk of its vector. */
function dictionaryReader(dictionary: Vector): ValueReader {
  let reader = dictionaryReaders.get(dictionary);
  if (reader === undefined) {
    const chunks = dictionary.data.map((data) => ({ length: data.length, read: valueReader(data) }));
    reader = (index) => {
      let rest = index;
      for (const { length, read } of chunks) {
        if (rest < length) return read(rest);
        rest -= length;
      }
      return null;
    };
    dictionaryReaders.set(dictionary, reader);
  }
  return reader;
}

/** The words are in little-endian two's complement. */
function integerOf(words: Uint32Array): bigint {
  const bits = words.reduceRight((high, word) => (high << 32n) | BigInt(word), 0n);
  return BigInt.asIntN(32 * words.length, bits);
}
