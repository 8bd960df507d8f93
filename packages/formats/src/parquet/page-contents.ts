/**
 * Decompresses a page and checks the sizes that it states, which hyparquet trusts. See "Data Pages" in README.md and
 * Encodings.md in apache/parquet-format. The functions throw an Error for a page that is damaged or too large.
 */

import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from "node:zlib";
import { type CompressionCodec, type SchemaTree, snappyUncompress } from "hyparquet";
import type { parquetHeader } from "hyparquet/src/column.js";
import { decompressLz4, decompressLz4Raw } from "hyparquet-compressors";
import { type ByteCursor, readVarint } from "../base/varint.js";
import { PAGE_BYTES_MAX, VALUES_MAX } from "../read/memory-limits.js";

export type PageHeader = ReturnType<typeof parquetHeader>;

/** Some writers let the last run go beyond the last value. */
const RUN_EXCESS_MAX = 1 << 16;

const DECOMPRESSORS: Partial<Record<CompressionCodec, (input: Uint8Array, length: number) => Uint8Array>> = {
  SNAPPY(input, length) {
    const output = new Uint8Array(length);
    snappyUncompress(input, output);
    return output;
  },
  GZIP: (input, maxOutputLength) => gunzipSync(input, { maxOutputLength }),
  BROTLI: (input, maxOutputLength) => brotliDecompressSync(input, { maxOutputLength }),
  ZSTD: (input, maxOutputLength) => zstdDecompressSync(input, { maxOutputLength }),
  LZ4: decompressLz4,
  LZ4_RAW: decompressLz4Raw,
};

/** Returns the page as it would be without compression. `schemaPath` leads from the root of the schema to the column. */
export function pageContents(header: PageHeader, body: Uint8Array, codec: CompressionCodec, schemaPath: SchemaTree[]) {
  const { uncompressed_page_size: size, data_page_header_v2: v2 } = header;
  const count =
    (header.type === "DICTIONARY_PAGE" ? header.dictionary_page_header : dataHeaderOf(header))?.num_values ?? -1;
  if (!(Number.isInteger(count) && count >= 0 && Number.isInteger(size) && size >= 0))
    throw new Error("a page has an invalid header");
  if (size > PAGE_BYTES_MAX || count > VALUES_MAX)
    throw new Error(`a page of ${size} bytes and ${count} values is not supported, because it does not fit in memory`);
  if (header.type === "DICTIONARY_PAGE" && count > 8 * size) throw new Error("a dictionary is too short");
  const isV2 = header.type === "DATA_PAGE_V2" && v2 !== undefined;
  if (isV2 && !(v2.num_nulls >= 0 && v2.num_nulls <= count)) throw new Error("a page has an invalid number of nulls");
  const levelBytes = isV2 ? v2.repetition_levels_byte_length + v2.definition_levels_byte_length : 0;
  const isPlain = codec === "UNCOMPRESSED" || (isV2 && v2.is_compressed === false);
  const values = isPlain ? undefined : decompress(codec, body.subarray(levelBytes), size - levelBytes);
  const page =
    values === undefined ? body : levelBytes === 0 ? values : Buffer.concat([body.subarray(0, levelBytes), values]);
  if (header.type !== "DICTIONARY_PAGE") checkRuns(header, page, schemaPath);
  return page;
}

/** Returns the part of the header that both versions of data pages have, or undefined for any other page. */
export function dataHeaderOf(header: PageHeader) {
  return header.type === "DATA_PAGE"
    ? header.data_page_header
    : header.type === "DATA_PAGE_V2"
      ? header.data_page_header_v2
      : undefined;
}

function decompress(codec: CompressionCodec, input: Uint8Array, length: number): Uint8Array {
  const decompressor = DECOMPRESSORS[codec];
  if (decompressor === undefined) throw new Error(`the compression ${codec} is not supported`);
  const output = length === 0 ? new Uint8Array(0) : decompressor(input, length);
  if (output.length === length) return output;
  throw new Error(`a page has ${output.length} bytes instead of ${length}`);
}

/** The greatest repetition level and definition level of a leaf. */
export interface LevelsMax {
  readonly repetition: number;
  readonly definition: number;
}

export function levelsMaxOf(schemaPath: readonly SchemaTree[]): LevelsMax {
  const repetitions = schemaPath.slice(1).map(({ element }) => element.repetition_type);
  return {
    repetition: repetitions.filter((type) => type === "REPEATED").length,
    definition: repetitions.filter((type) => type !== "REQUIRED").length,
  };
}

/** Splits the contents of a data page into its encoded levels and its encoded values. */
export function pageSections(header: PageHeader, bytes: Uint8Array, levelsMax: LevelsMax) {
  const v1 = header.type === "DATA_PAGE" ? header.data_page_header : undefined;
  const view = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  let at = 0;
  const levels = (kind: keyof LevelsMax) => {
    if (v1 !== undefined && levelsMax[kind] === 0) return bytes.subarray(0, 0);
    if (v1?.[`${kind}_level_encoding`] === "BIT_PACKED")
      throw new Error("levels in the encoding BIT_PACKED are not supported");
    const start = v1 === undefined ? at : at + 4;
    at = start + (v1 === undefined ? header.data_page_header_v2![`${kind}_levels_byte_length`] : view.readUInt32LE(at));
    if (!(at >= start && at <= bytes.length)) throw new Error("the levels of a page are longer than the page");
    return bytes.subarray(start, at);
  };
  const repetition = levels("repetition");
  const definition = levels("definition");
  return { repetition, definition, values: bytes.subarray(at) };
}

/** hyparquet expands a run of equal values in full, whatever the size of the page. */
function checkRuns(header: PageHeader, page: Uint8Array, schemaPath: SchemaTree[]): void {
  const { num_values: count, encoding } = dataHeaderOf(header)!;
  const levelsMax = levelsMaxOf(schemaPath);
  const sections = pageSections(header, page, levelsMax);
  for (const kind of ["repetition", "definition"] as const) {
    const cursor = { bytes: sections[kind], at: 0 };
    if (levelsMax[kind] > 0 && countRuns(cursor, 32 - Math.clz32(levelsMax[kind]), count) < count)
      throw new Error("a page has fewer levels than values");
  }
  const bytes = sections.values;
  const isBoolean = schemaPath.at(-1)!.element.type === "BOOLEAN";
  if (encoding === "RLE" && isBoolean) countRuns({ bytes, at: 4 }, 1, count);
  else if (encoding === "RLE" || (isBoolean && encoding?.endsWith("_DICTIONARY")))
    throw new Error(`the encoding ${encoding} is not supported for this type`);
  else if (encoding?.endsWith("_DICTIONARY")) countRuns({ bytes, at: 1 }, bytes[0] ?? 0, count);
}

/** Returns the number of values in the runs, and stops at `count`. */
function countRuns(cursor: ByteCursor, bitWidth: number, count: number): number {
  if (bitWidth > 32) throw new Error("a page has an invalid bit width");
  let seen = 0;
  while (seen < count && cursor.at < cursor.bytes.length) {
    const header = readVarint(cursor);
    const length = Math.floor(header / 2);
    const isPacked = header % 2 === 1;
    seen += isPacked ? 8 * length : length;
    cursor.at += isPacked ? length * bitWidth : Math.ceil(bitWidth / 8);
  }
  if (seen > count + RUN_EXCESS_MAX) throw new Error("a page has a run that is longer than the page");
  return seen;
}
