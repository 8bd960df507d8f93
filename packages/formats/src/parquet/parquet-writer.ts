/**
 * Writes Parquet files one row group at a time. parquet-wasm encodes the column chunks. hyparquet-writer serializes only
 * the footer, because parquet-wasm cannot write a footer for chunks that it has encoded earlier.
 */

import { type ColumnChunk, type FileMetaData, parquetSchema, type RowGroup, type SchemaTree } from "hyparquet";
import { ByteWriter } from "hyparquet-writer";
import { writeMetadata } from "hyparquet-writer/src/metadata.js";
import type { OutputWriter } from "volley/extend";
import type { StoredColumn } from "../write/column-buffers.js";
import {
  COLUMNAR_BATCH_BYTES,
  type FormatWriter,
  type PartWriter,
  type WriteSettings,
} from "../write/format-writer.js";
import { chunkStart } from "./column-pages.js";
import { type EncodedRowGroup, rowGroupEncoder } from "./row-group-encoder.js";
import { schemaElements } from "./schema-elements.js";

const MAGIC = Buffer.from("PAR1");

/** Bounds are already truncated, to 64 bytes, unless their maximum cannot be rounded up. */
const BOUND_BYTES_MAX = 1 << 10;

export interface ParquetWriter extends FormatWriter<StoredColumn> {
  open(file: OutputWriter): ParquetFileWriter;
}

export interface ParquetFileWriter extends PartWriter<StoredColumn> {
  /**
   * Writes the footer and returns it. The `statistics` of a column chunk have its `null_count`, and its `min_value` and
   * `max_value` as values of the physical type: bytes for text, and an unscaled bigint for a decimal. Long bounds are
   * truncated outwards. A chunk has no bounds if all its values are null, or if one is NaN.
   */
  finish(): FileMetaData;
}

/** `inFile` are the same columns with the names and ids that the file has, if a table format renames them. */
export async function parquetWriter(
  { columns, partitionBy, compression = "snappy" }: Pick<WriteSettings, "columns" | "partitionBy" | "compression">,
  inFile = columns,
): Promise<ParquetWriter> {
  const schema = schemaElements(inFile);
  const paths = leafPaths(parquetSchema({ schema }));
  const { createBuffer, encode } = await rowGroupEncoder(columns, partitionBy, compression);
  return {
    extension: ".parquet",
    compression: undefined,
    batchBytes: COLUMNAR_BATCH_BYTES,
    createBuffer,
    open(file) {
      const groups: RowGroup[] = [];
      let offset = MAGIC.length;
      file.write(MAGIC);
      return {
        write(rows) {
          // Without columns, a row has nothing to store.
          if (paths.length === 0) return;
          const group = appendRowGroup(file, offset, encode(rows), paths);
          groups.push(group);
          offset += Number(group.total_compressed_size);
        },
        finish() {
          const rowCount = groups.reduce((sum, group) => sum + group.num_rows, 0n);
          const footer = { version: 1, created_by: "volley", schema, num_rows: rowCount, row_groups: groups };
          const bytes = new ByteWriter();
          writeMetadata(bytes, { ...footer, metadata_length: 0 }, BOUND_BYTES_MAX);
          file.write(Buffer.concat([bytes.getBytes(), MAGIC]));
          return { ...footer, metadata_length: bytes.offset - 4 };
        },
      };
    },
  };
}

function leafPaths({ children }: SchemaTree): string[][] {
  return children.flatMap((child) => (child.children.length === 0 ? [child.path] : leafPaths(child)));
}

/** Copies the column chunks, which are adjacent, to the end of the file, which is at `offset`. */
function appendRowGroup(
  file: OutputWriter,
  offset: number,
  { bytes, chunks, rowCount }: EncodedRowGroup,
  paths: readonly string[][],
): RowGroup {
  const start = chunkStart(chunks[0]!);
  const end = chunkStart(chunks.at(-1)!) + Number(chunks.at(-1)!.total_compressed_size);
  file.write(bytes.subarray(start, end), rowCount);
  const shift = BigInt(offset - start);
  const columns = chunks.map((chunk, index): ColumnChunk => {
    const { data_page_offset: data, dictionary_page_offset: dictionary } = chunk;
    const moved = { data_page_offset: data + shift, ...(dictionary && { dictionary_page_offset: dictionary + shift }) };
    return { file_offset: 0n, meta_data: { ...chunk, ...moved, path_in_schema: paths[index]! } };
  });
  return {
    columns,
    num_rows: BigInt(rowCount),
    file_offset: BigInt(offset),
    total_byte_size: chunks.reduce((sum, chunk) => sum + chunk.total_uncompressed_size, 0n),
    total_compressed_size: BigInt(end - start),
  };
}
