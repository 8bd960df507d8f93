/**
 * Encodes row groups with parquet-wasm, Apache Arrow's Rust implementation. Each one is written as a file of its own,
 * from which the column chunks are taken. The library's streaming API is not used, because it fixes the choice of
 * statistics before the first row, and cannot annotate UUID or JSON columns.
 */

import type { Data, DataType, RecordBatch } from "apache-arrow";
import { type ColumnMetaData, type ParquetParsers, parquetMetadata } from "hyparquet";
import type * as ParquetWasm from "parquet-wasm/node";
import { TaskContext, VolleyError } from "volley";
import { replaceThread } from "volley/internal";
import type { Field } from "volley/schema";
import { recordBatchOf } from "../arrow/arrow-arrays.js";
import { arrowSchema } from "../arrow/arrow-types.js";
import { type Arrow, loadArrow } from "../arrow/load-arrow.js";
import { arrowRowBuffer } from "../arrow/row-buffer.js";
import type { StoredColumn } from "../write/column-buffers.js";
import type { RowBuffer, WriteSettings } from "../write/format-writer.js";
import { leafElement } from "./schema-elements.js";
import type { Element } from "./stored-elements.js";

export interface EncodedRowGroup {
  /** The offsets of `chunks` refer to these bytes. */
  readonly bytes: Uint8Array;
  readonly rowCount: number;
  /** One per leaf column. Bounds are values of the physical type, except that a decimal is its unscaled bigint. */
  readonly chunks: readonly ColumnMetaData[];
}

const CODECS = { snappy: "SNAPPY", gzip: "GZIP", zstd: "ZSTD", none: "UNCOMPRESSED" } as const;

/** The library's default size of a page, which it checks after each mini-batch of values. */
const PAGE_BYTES = 1 << 20;
const MINI_BATCH_VALUES_MAX = 1024;

/** Bounds stay bytes. */
const PARSERS = { stringFromBytes: (bytes: Uint8Array) => bytes } as unknown as ParquetParsers;

export interface RowGroupEncoder {
  createBuffer(): RowBuffer<StoredColumn>;
  /** There must be at least one row. */
  encode(rows: StoredColumn): EncodedRowGroup;
}

export async function rowGroupEncoder(
  columns: readonly Field[],
  partitionBy: readonly string[],
  compression: NonNullable<WriteSettings["compression"]>,
): Promise<RowGroupEncoder> {
  // V8 shares the compiled code among the slots of an executor. Each slot has its own WebAssembly memory.
  const wasm = await import("parquet-wasm/node");
  const arrow = loadArrow();
  const schema = arrowSchema(arrow, columns, (type) => physicalType(arrow, leafElement(type)));
  let reservedBytes = 0;
  const encode = (rows: StoredColumn): EncodedRowGroup => {
    const batch = recordBatchOf(arrow, schema, rows);
    const table = new arrow.Table(batch);
    const bytes = writeFile(wasm, arrow.tableToIPC(table, "stream"), table.numRows, compression);
    // WebAssembly memory never shrinks. It is already allocated, so the reservation only makes other consumers yield.
    const grown = wasm.wasmMemory().buffer.byteLength - reservedBytes;
    if (grown > 0 && TaskContext.get()?.memory.reserve(grown) === true) reservedBytes += grown;
    return { bytes, rowCount: table.numRows, chunks: chunksOf(arrow, bytes, batch) };
  };
  return { createBuffer: () => arrowRowBuffer(arrow, schema, columns, partitionBy), encode };
}

/** Returns an Arrow type that is stored and ordered as `element` is. The annotations are added in the footer. */
function physicalType(arrow: Arrow, element: Element): DataType {
  const isUnsigned = element.converted_type?.startsWith("UINT") === true;
  switch (element.type) {
    case "BOOLEAN":
      return new arrow.Bool();
    case "INT32":
      return isUnsigned ? new arrow.Uint32() : new arrow.Int32();
    case "INT64":
      return isUnsigned ? new arrow.Uint64() : new arrow.Int64();
    case "FLOAT":
      return new arrow.Float32();
    case "DOUBLE":
      return new arrow.Float64();
    case "FIXED_LEN_BYTE_ARRAY":
      // The largest precision takes 16 bytes.
      return element.converted_type === "DECIMAL" ? new arrow.Decimal(0, 38, 128) : new arrow.FixedSizeBinary(16);
    default:
      return element.logical_type === undefined ? new arrow.Binary() : new arrow.Utf8();
  }
}

function writeFile(wasm: typeof ParquetWasm, ipc: Uint8Array, rowCount: number, compression: keyof typeof CODECS) {
  const rowsPerPage = Math.ceil((PAGE_BYTES * rowCount) / ipc.length);
  try {
    // Each of these calls frees the WebAssembly objects that it is given.
    const properties = new wasm.WriterPropertiesBuilder()
      .setCompression(wasm.Compression[CODECS[compression]])
      .setStatisticsEnabled(wasm.EnabledStatistics.Chunk)
      .setMaxRowGroupSize(rowCount)
      .setWriteBatchSize(Math.min(MINI_BATCH_VALUES_MAX, rowsPerPage))
      .build();
    return wasm.writeParquet(wasm.Table.fromIPCStream(ipc), properties);
  } catch (cause) {
    // A trap skips Rust's destructors and leaves its stack pointer and allocator as they were, and the library cannot
    // create another instance. The task is retried in a new thread.
    replaceThread();
    const problem = `cannot encode a Parquet row group of ${rowCount} rows and ${ipc.length} bytes: ${String(cause)}`;
    throw new VolleyError("OUTPUT_FAILED", problem, { cause });
  }
}

function chunksOf(arrow: Arrow, file: Uint8Array, batch: RecordBatch): ColumnMetaData[] {
  const { columns } = parquetMetadata(file, { parsers: PARSERS, geoparquet: false }).row_groups[0]!;
  return leavesOf(batch.data).map((leaf, index) => {
    const { type } = leaf;
    const chunk = columns[index]!.meta_data!;
    // The fields `min` and `max` are deprecated.
    const { min: _min, max: _max, ...statistics } = chunk.statistics ?? {};
    // Bounds leave NaN out, so engines that order it above all numbers would skip its row for a filter such as x > 0.
    if (arrow.DataType.isFloat(type) && (leaf.values as Float64Array).includes(Number.NaN))
      return { ...chunk, statistics: { null_count: statistics.null_count ?? 0n } };
    if (arrow.DataType.isDecimal(type)) return { ...chunk, statistics: { ...statistics, ...decimalBounds(leaf) } };
    // A view would keep the whole row group in memory until the footer is written.
    const owned = (bound: unknown) => (bound instanceof Uint8Array ? bound.slice() : bound);
    const bounds = { min_value: owned(statistics.min_value), max_value: owned(statistics.max_value) };
    return { ...chunk, statistics: { ...statistics, ...bounds } } as ColumnMetaData;
  });
}

function leavesOf(data: Data): Data[] {
  return data.children.length === 0 ? [data] : data.children.flatMap(leavesOf);
}

/** hyparquet rounds the bounds of a decimal to doubles when it reads a footer. */
function decimalBounds(leaf: Data): { min_value?: bigint; max_value?: bigint } {
  let bounds: { min_value: bigint; max_value: bigint } | undefined;
  const { buffer, byteOffset } = leaf.values as Uint32Array;
  const halves = new BigInt64Array(buffer, byteOffset, 2 * leaf.length);
  for (let at = 0; at < leaf.length; at++) {
    if (!leaf.getValid(at)) continue;
    const value = (halves[2 * at + 1]! << 64n) | BigInt.asUintN(64, halves[2 * at]!);
    bounds ??= { min_value: value, max_value: value };
    if (value < bounds.min_value) bounds.min_value = value;
    if (value > bounds.max_value) bounds.max_value = value;
  }
  return bounds ?? {};
}
