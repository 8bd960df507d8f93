/**
 * The one way in which rows of JavaScript enter DuckDB: a temporary table that is filled a vector at a time. A call of the
 * bindings costs more than converting a value, so each column is laid out in a typed array, and copied with one call.
 */

import type {
  DuckDBBlobValue,
  DuckDBDateValue,
  DuckDBListValue,
  DuckDBMapValue,
  DuckDBStructValue,
  DuckDBTimestampNanosecondsValue,
  DuckDBTimestampValue,
  DuckDBValue,
} from "@duckdb/node-api";
import { type Bindings, duckdb, duckdbBindings } from "../base/duckdb.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { childType, integerBits, nativeType, type SqlType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";

/** The most rows that DuckDB takes at once. */
export const VECTOR_ROWS = 2048;
/** A string has 16 bytes in its vector: its length, and up to this many bytes of text. A longer one is stored apart. */
const INLINE_BYTES_MAX = 12;

/** Values of one transfer type (see `transferType`). An integer of any width may be a number or a bigint. */
export type Values = readonly DuckDBValue[];
type Vector = ReturnType<Bindings["data_chunk_get_vector"]>;

let tableCount = 0;

/**
 * Creates a table with the columns `c0`, `c1` and so on, and returns its name. It ends with its connection.
 *
 * @param types at least one transfer type
 * @param vectors the values of each column, for at most `VECTOR_ROWS` rows at a time
 */
export async function createVectorTable(
  connection: KernelConnection,
  types: readonly SqlType[],
  vectors: AsyncIterable<readonly Values[]>,
  name = `${GENERATED_PREFIX}rows_${tableCount++}`,
): Promise<string> {
  await connection.run(`CREATE TEMP TABLE ${name} (${types.map(({ sql }, index) => `c${index} ${sql}`).join(", ")})`);
  const chunk = duckdb().DuckDBDataChunk.create(types.map(nativeType));
  const appender = await connection.native.createAppender(name, "main", "temp");
  try {
    for await (const columns of vectors) {
      chunk.rowCount = columns[0]!.length;
      for (const [index, type] of types.entries())
        fill(duckdbBindings().data_chunk_get_vector(chunk.chunk, index), type, columns[index]!);
      appender.appendDataChunk(chunk);
      chunk.reset();
    }
  } finally {
    appender.closeSync();
  }
  return name;
}

function fill(vector: Vector, type: SqlType, values: Values): void {
  if (values.length === 0) return;
  const bindings = duckdbBindings();
  if (values.includes(null)) {
    const mask = new Uint8Array(8 * Math.ceil(values.length / 64)).fill(255);
    for (let at = values.indexOf(null); at >= 0; at = values.indexOf(null, at + 1)) mask[at >> 3]! &= ~(1 << (at & 7));
    bindings.vector_ensure_validity_writable(vector);
    bindings.copy_data_to_vector_validity(vector, 0, mask.buffer, 0, mask.length);
  }
  if (type.id === "STRUCT") {
    for (const [index, field] of type.children.entries()) {
      const fields = values.map((value) => (value as DuckDBStructValue | null)?.entries[field.name] ?? null);
      fill(bindings.struct_vector_get_child(vector, index), field.type, fields);
    }
  } else if (type.id === "LIST" || type.id === "MAP") fillLists(vector, type, values);
  else if (type.id === "VARCHAR") fillStrings(vector, values as readonly (string | null)[]);
  else if (type.id === "BLOB") {
    for (const [at, value] of values.entries())
      if (value !== null) bindings.vector_assign_string_element_len(vector, at, (value as DuckDBBlobValue).bytes);
  } else copy(vector, fixedWidth(type, values));
}

function copy(vector: Vector, { buffer, byteLength }: ArrayBufferView<ArrayBuffer>): void {
  duckdbBindings().copy_data_to_vector(vector, 0, buffer, 0, byteLength);
}

/** A typed array stores null as 0, and a signed one has the same bits for an unsigned value. */
function fixedWidth(type: SqlType, values: Values): ArrayBufferView<ArrayBuffer> {
  const numbers = values as readonly number[];
  const bits = integerBits(type);
  if (type.id === "DOUBLE") return new Float64Array(numbers);
  if (type.id === "FLOAT") return new Float32Array(numbers);
  if (type.id === "DATE") return new Int32Array(values.map((value) => (value as DuckDBDateValue | null)?.days ?? 0));
  if (type.id === "BOOLEAN" || bits === 8) return new Int8Array(numbers);
  if (bits === 16) return new Int16Array(numbers);
  if (bits === 32) return new Int32Array(numbers);
  if (bits === 64) return int64(values);
  if (type.id.endsWith("_NS"))
    return int64(values.map((value) => (value as DuckDBTimestampNanosecondsValue | null)?.nanos ?? 0));
  if (bits === 0) return int64(values.map((value) => (value as DuckDBTimestampValue | null)?.micros ?? 0));
  const wide = values.map((value) => BigInt((value ?? 0) as number | bigint));
  return int64(wide.flatMap((value) => [value, value >> 64n]));
}

/** Numbers are stored as two halves, which saves a bigint for each. */
function int64(values: Values): BigInt64Array<ArrayBuffer> {
  const array = new BigInt64Array(values.length);
  const halves = new Int32Array(array.buffer);
  for (let at = 0; at < values.length; at++) {
    const value = values[at];
    if (typeof value === "bigint") array[at] = value;
    else if (typeof value === "number") {
      halves[2 * at] = value;
      halves[2 * at + 1] = Math.floor(value / 2 ** 32);
    }
  }
  return array;
}

function fillStrings(vector: Vector, values: readonly (string | null)[]): void {
  const bytes = new Uint8Array(16 * values.length);
  const others: number[] = [];
  for (let at = 0; at < values.length; at++) {
    const text = values[at] ?? "";
    let codes = text.length > INLINE_BYTES_MAX ? 128 : 0;
    for (let index = 0; index < text.length && codes < 128; index++) {
      const code = text.charCodeAt(index);
      bytes[16 * at + 4 + index] = code;
      codes |= code;
    }
    if (codes < 128) bytes[16 * at] = text.length;
    else others.push(at);
  }
  copy(vector, bytes);
  const { vector_assign_string_element: assign } = duckdbBindings();
  for (const at of others) assign(vector, at, values[at]!);
}

/** A list is an offset and a length in the vector of all items. A map is a list of structs. */
function fillLists(vector: Vector, type: SqlType, values: Values): void {
  const bindings = duckdbBindings();
  const ranges: number[] = [];
  const items: unknown[] = [];
  for (const value of values) {
    const own = (value as DuckDBListValue | null)?.items ?? (value as DuckDBMapValue | null)?.entries ?? [];
    ranges.push(items.length, own.length);
    for (const item of own) items.push(item);
  }
  copy(vector, int64(ranges));
  bindings.list_vector_reserve(vector, items.length);
  bindings.list_vector_set_size(vector, items.length);
  const child = bindings.list_vector_get_child(vector);
  if (type.id === "LIST") return fill(child, childType(type), items as Values);
  for (const [index, part] of (["key", "value"] as const).entries()) {
    const parts = (items as DuckDBMapValue["entries"]).map((entry) => entry[part]);
    fill(bindings.struct_vector_get_child(child, index), childType(type, index), parts);
  }
}
