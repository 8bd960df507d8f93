/**
 * Reads an Arrow Table as plain JavaScript values for `fromArrow`. Arrow's own getters return proxies and vectors for
 * nested values, and approximate numbers for timestamps, so these types are read from their buffers.
 */

import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { Data, Field, Table, Vector } from "apache-arrow";
import { formatDecimal } from "./decimals.js";
import { requireArrow } from "./load-arrow.js";
import { dateOf } from "./time-units.js";
import { fieldPath } from "./value-kinds.js";

type Reader = (index: number) => unknown;

/** The rows of a table, which are converted one slice at a time. Throws INVALID_ARGUMENT for an unsupported type. */
export function tableRows(table: Table): { length: number; slice(start?: number, end?: number): unknown[] } {
  // Not `instanceof`, so that tables from older copies of apache-arrow are accepted too.
  if (!Array.isArray(table?.batches) || !Array.isArray(table.schema?.fields))
    throwInvalid("fromArrow takes a Table of apache-arrow; read IPC bytes with tableFromIPC first");
  const { fields } = table.schema;
  const read = concatenated(
    table.batches.map((batch) => [batch.numRows, structReader(fields, (i) => batch.getChildAt(i) as Vector, "")]),
  );
  return {
    length: table.numRows,
    slice: (start = 0, end = table.numRows) => Array.from({ length: end - start }, (_, i) => read(start + i)),
  };
}

/** Reads consecutive chunks as one column. */
function concatenated(chunks: readonly (readonly [length: number, read: Reader])[]): Reader {
  let [chunk, start] = [0, 0];
  return (index) => {
    if (index < start) [chunk, start] = [0, 0];
    for (;;) {
      const [length, read] = chunks[chunk]!;
      if (index < start + length) return read(index - start);
      start += length;
      chunk++;
    }
  };
}

/** A dictionary is usually shared by all batches, and may itself consist of many chunks. */
const dictionaryReaders = new WeakMap<Vector, Reader>();

function dictionaryReader(dictionary: Vector, path: string): Reader {
  const Chunk = dictionary.constructor as typeof Vector;
  const read =
    dictionaryReaders.get(dictionary) ??
    concatenated(dictionary.data.map((data) => [data.length, columnReader(new Chunk([data]), path)]));
  dictionaryReaders.set(dictionary, read);
  return read;
}

/** `vector` has one chunk. */
function columnReader(vector: Vector, path: string): Reader {
  const data = vector.data[0] as Data;
  const read = valueReader(vector, data, path);
  return (index) => (data.getValid(index) ? read(index) : null);
}

function valueReader(vector: Vector, data: Data, path: string): Reader {
  const { DataType: is } = requireArrow();
  const { type, values, valueOffsets, stride } = data;
  const child = (index: number) => vector.getChildAt(index) as Vector;
  const offset = (index: number) => (is.isFixedSizeList(type) ? index * stride : Number(valueOffsets[index]));
  if (is.isUnion(type) || is.isInterval(type))
    throwInvalid(
      `fromArrow: field ${JSON.stringify(path)} has the unsupported type ${type}; leave it out with table.select`,
    );
  if (is.isStruct(type)) return structReader(type.children, child, path);
  if (is.isList(type) || is.isLargeList(type) || is.isFixedSizeList(type) || is.isMap(type)) {
    const read = is.isMap(type) ? entryReader(child(0), `${path}[]`) : columnReader(child(0), `${path}[]`);
    return (index) => {
      const items: unknown[] = [];
      for (let at = offset(index), end = offset(index + 1); at < end; at++) items.push(read(at));
      return is.isMap(type) ? new Map(items as [unknown, unknown][]) : items;
    };
  }
  if (is.isDictionary(type)) {
    const read = dictionaryReader(data.dictionary as Vector, path);
    return (index) => read(Number(values[index]));
  }
  if (is.isDate(type) || is.isTimestamp(type)) return (index) => dateOf(values[index], type);
  if (is.isDecimal(type))
    return (index) => formatDecimal(values.subarray(index * stride, (index + 1) * stride), type.scale);
  if (is.isUtf8(type) || is.isLargeUtf8(type)) {
    // Arrow's getter drops a leading U+FEFF from each string.
    const bytes = Buffer.from(values.buffer, values.byteOffset, values.byteLength);
    return (index) => bytes.toString("utf8", offset(index), offset(index + 1));
  }
  return (index) => {
    const value: unknown = vector.get(index);
    // Binary values are copied, because the getter returns a view of the table's buffer.
    return ArrayBuffer.isView(value) ? new Uint8Array(value as Uint8Array) : value;
  };
}

function structReader(fields: readonly Field[], child: (index: number) => Vector, path: string): Reader {
  const names = fields.map(({ name }) => name);
  if (new Set(names).size < names.length) throwInvalid(`fromArrow: duplicate field names among ${names.join(", ")}`);
  const readers = names.map((name, i) => [name, columnReader(child(i), fieldPath(path, name))] as const);
  // Assigning to a copy of this object also works for a field named __proto__.
  const template = Object.fromEntries(names.map((name) => [name, null]));
  return (index) => {
    const row: Record<string, unknown> = { ...template };
    for (const [name, read] of readers) row[name] = read(index);
    return row;
  };
}

function entryReader(entries: Vector, path: string): Reader {
  const key = columnReader(entries.getChildAt(0) as Vector, `${path}.key`);
  const value = columnReader(entries.getChildAt(1) as Vector, `${path}.value`);
  return (index) => [key(index), value(index)];
}
