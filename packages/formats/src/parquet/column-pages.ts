/**
 * Decodes one column chunk page by page, so that memory does not depend on the size of a row group. It uses the page
 * functions that hyparquet exports, because its `parquetRead` is asynchronous and decodes whole row groups.
 */

import { crc32 } from "node:zlib";
import type { ColumnMetaData, CompressionCodec, DecodedArray, ParquetParsers, SchemaTree } from "hyparquet";
import { parquetHeader, readPage } from "hyparquet/src/column.js";
import { convert, DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { damagedFile, decoding, type RandomAccess } from "../read/random-access.js";
import { type ColumnDecoder, decodeFlatPage } from "./flat-pages.js";
import { dataHeaderOf, type PageHeader, pageContents } from "./page-contents.js";
import { thriftLength } from "./thrift-length.js";

/** A page header has no stated length. It is small, except for the statistics of old writers. */
const HEADER_BYTES = 1 << 10;

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true, fatal: true });
const PARSERS: ParquetParsers = {
  ...DEFAULT_PARSERS,
  stringFromBytes: (bytes) => utf8.decode(bytes),
};

/** The offset of a column chunk's first page. Writers without a dictionary may set its offset to 0. */
export function chunkStart(chunk: ColumnMetaData): number {
  return Number(chunk.dictionary_page_offset || chunk.data_page_offset);
}

export class ColumnPages {
  readonly #input: RandomAccess;
  readonly #codec: CompressionCodec;
  readonly #decoder: ColumnDecoder;
  readonly #readAheadBytes: number;
  readonly #decodesVectors: boolean;
  readonly #end: number;
  /** The offset of the next page, and the bytes that have been read from there. */
  #position: number;
  #buffered: Uint8Array = new Uint8Array(0);
  #valuesLeft: number;
  #dictionary: DecodedArray | undefined;

  /** `schemaPath` leads from the root of the schema to the column. `decodesVectors` is only for a flat column. */
  constructor(
    input: RandomAccess,
    chunk: ColumnMetaData,
    schemaPath: SchemaTree[],
    readAheadBytes: number,
    decodesVectors: boolean,
  ) {
    this.#decodesVectors = decodesVectors;
    this.#input = input;
    this.#codec = chunk.codec;
    this.#readAheadBytes = readAheadBytes;
    this.#position = chunkStart(chunk);
    this.#end = this.#position + Number(chunk.total_compressed_size);
    this.#valuesLeft = Number(chunk.num_values);
    this.#decoder = {
      pathInSchema: chunk.path_in_schema,
      type: chunk.type,
      codec: "UNCOMPRESSED",
      element: (schemaPath.at(-1) as SchemaTree).element,
      schemaPath,
      parsers: PARSERS,
      utf8: false,
    };
    if (chunk.type !== this.#decoder.element.type) throw this.#damaged("has another type than in the schema");
  }

  get valuesLeft(): number {
    return this.#valuesLeft;
  }

  get hasNext(): boolean {
    return this.#valuesLeft > 0;
  }

  /** Returns one value per row of the next page. If the values are nested, they are appended to `rows` instead. */
  next(rows?: unknown[]): DecodedArray {
    return decoding(this.#input.path, () => {
      for (;;) {
        if (this.#position >= this.#end || !this.hasNext) throw this.#damaged("has fewer values than its row group");
        const { header, body } = this.#readPage();
        if (header.type === "DICTIONARY_PAGE") {
          const page = this.#contents(header, body);
          this.#dictionary = this.#decodeVector(header, page) ?? convert(this.#decode(header, page), this.#decoder);
        }
        const { num_values: valueCount = 0, encoding = "PLAIN" } = dataHeaderOf(header) ?? {};
        if (valueCount === 0) continue;
        if (valueCount > this.#valuesLeft) throw this.#damaged("has more values than its metadata states");
        this.#valuesLeft -= valueCount;
        const firstRow = Math.max(0, (rows?.length ?? 0) - 1);
        const page = this.#contents(header, body);
        const vector = this.#decodeVector(header, page);
        if (vector !== undefined) return vector;
        const values = this.#decode(header, page, rows);
        if (encoding.endsWith("_DICTIONARY") && hasUndefined(values, firstRow))
          throw this.#damaged("refers to a value that its dictionary does not have");
        return values;
      }
    });
  }

  #contents(header: PageHeader, body: Uint8Array): Uint8Array {
    return pageContents(header, body, this.#codec, this.#decoder.schemaPath);
  }

  #decodeVector(header: PageHeader, page: Uint8Array): DecodedArray | undefined {
    return this.#decodesVectors ? decodeFlatPage(header, page, this.#decoder, this.#dictionary) : undefined;
  }

  #decode(header: PageHeader, page: Uint8Array, rows?: unknown[]): DecodedArray {
    const plain = { ...header, compressed_page_size: page.length, uncompressed_page_size: page.length };
    const reader = { view: viewOf(page), offset: 0 };
    return readPage(reader, plain, this.#decoder, this.#dictionary ?? [], rows, 0).data as DecodedArray;
  }

  #readPage(): { header: PageHeader; body: Uint8Array } {
    const { header, length } = this.#readHeader(HEADER_BYTES);
    const end = length + header.compressed_page_size;
    if (!(end >= length && this.#position + end <= this.#end)) throw this.#damaged("has a page with an invalid size");
    this.#buffer(end);
    const body = this.#buffered.subarray(length, end);
    if (header.crc !== undefined && crc32(body) !== header.crc >>> 0) throw this.#damaged("fails a page checksum");
    this.#buffered = this.#buffered.subarray(end);
    this.#position += end;
    return { header, body };
  }

  #readHeader(expectedBytes: number): { header: PageHeader; length: number } {
    this.#buffer(expectedBytes);
    const length = thriftLength(this.#buffered);
    if (length !== undefined) return { header: parquetHeader({ view: viewOf(this.#buffered), offset: 0 }), length };
    if (this.#position + this.#buffered.length >= this.#end) throw this.#damaged("ends inside a page header");
    return this.#readHeader(2 * this.#buffered.length);
  }

  /** Makes `length` bytes available, or the rest of the chunk if that is shorter. */
  #buffer(length: number): void {
    const left = this.#end - this.#position;
    if (this.#buffered.length >= Math.min(length, left)) return;
    const have = this.#buffered.length;
    const more = this.#input.read(this.#position + have, Math.min(left, length + this.#readAheadBytes) - have);
    this.#buffered = have === 0 ? more : Buffer.concat([this.#buffered, more]);
  }

  #damaged(problem: string): Error {
    return damagedFile(this.#input.path, `column ${JSON.stringify(this.#decoder.pathInSchema.join("."))} ${problem}`);
  }
}

function hasUndefined(values: ArrayLike<unknown>, from: number): boolean {
  for (let at = from; at < values.length; at++) {
    const value = values[at];
    if (value === undefined || (Array.isArray(value) && hasUndefined(value, 0))) return true;
  }
  return false;
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
