/** Writes the Arrow IPC file format. */

import type { Data, DataType, Field, Struct } from "apache-arrow";
import type { Field as Column, ScalarKind, ValueType } from "volley/extend";
import { columnOf, columnValuesEncoder } from "../write/column-values.js";
import { COLUMNAR_BATCH_BYTES, type FormatWriter, type WriteSettings } from "../write/format-writer.js";
import { loadArrow } from "./load-arrow.js";

export function arrowWriter({ columns, partitionBy, codec }: WriteSettings): FormatWriter<unknown[]> {
  const { AsyncByteQueue, makeData, RecordBatch, RecordBatchFileWriter, Schema, Struct } = loadArrow();
  const schema = new Schema(columns.map(arrowField));
  return {
    extension: ".arrow",
    codec: codec === "gzip" ? codec : undefined,
    batchBytes: COLUMNAR_BATCH_BYTES / 4,
    encode: columnValuesEncoder(columns, partitionBy),
    open(file) {
      // Arrow's writer accepts only its own queue as a synchronous sink.
      const sink = new (class extends AsyncByteQueue {
        override write(bytes: Uint8Array): void {
          file.write(bytes);
        }
      })();
      const writer = new RecordBatchFileWriter().reset(sink, schema);
      return {
        write(rows) {
          const children = schema.fields.map(({ type }, index) => buildData(type, columnOf(rows, index)));
          const data = makeData({ type: new Struct(schema.fields), length: rows.length, nullCount: 0, children });
          writer.write(new RecordBatch(schema, data));
          file.write(new Uint8Array(0), rows.length);
        },
        finish: () => void writer.finish(),
      };
    },
  };
}

function arrowField({ name, type }: Column): Field {
  return new (loadArrow().Field)(name, arrowType(type), true);
}

function arrowType(type: ValueType): DataType {
  const { Decimal, Field, List, Map_, Struct } = loadArrow();
  if (type.kind === "decimal") return new Decimal(type.scale, type.precision, 128);
  if (type.kind === "struct") return new Struct(type.fields.map(arrowField));
  if (type.kind === "list") return new List(arrowField({ name: "item", type: type.item }));
  if (type.kind !== "map") return scalarType(type.kind);
  const entry = [new Field("key", arrowType(type.key), false), arrowField({ name: "value", type: type.value })];
  return new Map_(new Field("entries", new Struct<{ key: DataType; value: DataType }>(entry), false));
}

function scalarType(kind: ScalarKind): DataType {
  const { Binary, Bool, Float64, Int32, Int64, TimestampMillisecond, Utf8 } = loadArrow();
  if (kind === "date") return new TimestampMillisecond("UTC");
  const types = { number: Float64, int32: Int32, safeint: Int64, bigint: Int64, boolean: Bool, bytes: Binary };
  return kind === "string" || kind === "unknown" ? new Utf8() : new types[kind]();
}

/** Builds a column from values in the form that `columnValuesEncoder` returns. */
function buildData(type: DataType, values: readonly unknown[]): Data {
  const { DataType: is, makeBuilder, makeData } = loadArrow();
  if (is.isStruct(type)) {
    const fieldValues = (name: string) =>
      values.map((value) => (value === null ? null : (value as Record<string, unknown>)[name]));
    const children = (type as Struct).children.map((field) => buildData(field.type, fieldValues(field.name)));
    return makeData({ type, children, ...validityOf(values) });
  }
  if (is.isList(type) || is.isMap(type)) {
    const lists = values.map((value) => (value ?? []) as unknown[]);
    const valueOffsets = new Int32Array(lists.length + 1);
    for (const [at, list] of lists.entries()) valueOffsets[at + 1] = valueOffsets[at]! + list.length;
    const child = buildData((type.children[0] as Field).type, lists.flat());
    return makeData({ type, valueOffsets, child, ...validityOf(values) } as never);
  }
  if (is.isInt(type) || is.isFloat(type) || is.isTimestamp(type)) {
    const data: { [index: number]: unknown } = new type.ArrayType(values.length);
    for (let at = 0; at < values.length; at++) if (values[at] !== null) data[at] = values[at];
    return makeData({ type, data, ...validityOf(values) } as never);
  }
  if (is.isDecimal(type)) return makeData({ type, data: decimalWords(values), ...validityOf(values) });
  const builder = makeBuilder({ type, nullValues: [null] });
  for (const value of values) builder.append(value);
  return builder.finish().flush();
}

/** Arrow stores each decimal as a 128-bit integer in little-endian two's complement. */
function decimalWords(values: readonly unknown[]): Uint32Array {
  const halves = new BigInt64Array(2 * values.length);
  for (const [at, value] of values.entries()) {
    if (typeof value === "bigint") halves.set([value, value >> 64n], 2 * at);
  }
  return new Uint32Array(halves.buffer);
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
