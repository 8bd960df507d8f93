/**
 * Decodes one column chunk page by page, so that memory does not depend on the size of a row group. It uses the page
 * functions that hyparquet exports, because its `parquetRead` is asynchronous and decodes whole row groups.
 */

import { crc32 } from "node:zlib";
import type { ColumnMetaData, CompressionCodec, DecodedArray, Encoding, ParquetParsers, SchemaTree } from "hyparquet";
import { parquetHeader, readPage } from "hyparquet/src/column.js";
import { convert, DEFAULT_PARSERS } from "hyparquet/src/convert.js";
import { damagedFile, decoding, type RandomAccess } from "../read/random-access.js";
import { CodedPage, type ColumnDecoder, decodeFlatPage } from "./flat-pages.js";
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

/** A data page, without compression. */
export interface DataPage {
  readonly header: PageHeader;
  readonly bytes: Uint8Array;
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

  /** `schemaPath` leads from the root of the schema to the column. */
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
    if (chunk.type !== this.#decoder.element.type) throw this.damaged("has another type than in the schema");
  }

  /** The path of the column, for messages. */
  get name(): string {
    return this.#decoder.pathInSchema.join(".");
  }

  get schemaPath(): readonly SchemaTree[] {
    return this.#decoder.schemaPath;
  }

  get dictionary(): DecodedArray {
    return this.#dictionary ?? [];
  }

  get hasNext(): boolean {
    return this.#valuesLeft > 0;
  }

  /** Returns the rows of the next page. The column must not be nested. */
  next(): DecodedArray | CodedPage {
    return decoding(this.#input.path, () => {
      const { header, bytes } = this.nextDataPage();
      return this.#decode(header, bytes, this.#decoder);
    });
  }

  /** Returns the next page that has values, and reads the dictionary on the way. Call it inside `decoding`. */
  nextDataPage(): DataPage {
    for (;;) {
      if (this.#position >= this.#end || !this.hasNext) throw this.damaged("has fewer values than its row group");
      const { header, body } = this.#readPage();
      const contents = () => pageContents(header, body, this.#codec, this.#decoder.schemaPath);
      if (header.type === "DICTIONARY_PAGE") this.#dictionary = this.#values(header, contents(), this.#decoder);
      const valueCount = dataHeaderOf(header)?.num_values ?? 0;
      if (valueCount === 0) continue;
      if (valueCount > this.#valuesLeft) throw this.damaged("has more values than its metadata states");
      this.#valuesLeft -= valueCount;
      return { header, bytes: contents() };
    }
  }

  /** Decodes the part of a page after its levels, as if it were the page of a column without nulls. */
  decodeValues(bytes: Uint8Array, encoding: Encoding, count: number): DecodedArray {
    if (count === 0) return [];
    const [root] = this.#decoder.schemaPath;
    const element = { ...this.#decoder.element, repetition_type: "REQUIRED" } as const;
    const schemaPath = [
      { ...root!, element },
      { element, children: [], count: 1, path: [element.name] },
    ];
    const header = { type: "DATA_PAGE", data_page_header: { num_values: count, encoding } } as PageHeader;
    const values = this.#values(header, bytes, { ...this.#decoder, element, schemaPath });
    if (values.length !== count) throw this.damaged("has a page with fewer values than it states");
    return values;
  }

  #values(header: PageHeader, page: Uint8Array, decoder: ColumnDecoder): DecodedArray {
    const decoded = this.#decode(header, page, decoder);
    return decoded instanceof CodedPage ? decoded.values() : decoded;
  }

  #decode(header: PageHeader, page: Uint8Array, decoder: ColumnDecoder): DecodedArray | CodedPage {
    const vector = this.#decodesVectors ? decodeFlatPage(header, page, decoder, this.#dictionary) : undefined;
    if (vector !== undefined) return vector;
    const plain = { ...header, compressed_page_size: page.length, uncompressed_page_size: page.length };
    const reader = { view: viewOf(page), offset: 0 };
    const values = readPage(reader, plain, decoder, this.dictionary, 0).data as DecodedArray;
    if (header.type === "DICTIONARY_PAGE") return convert(values, decoder);
    if (dataHeaderOf(header)!.encoding.endsWith("_DICTIONARY") && Array.prototype.includes.call(values, undefined))
      throw this.damaged("refers to a value that its dictionary does not have");
    return values;
  }

  #readPage(): { header: PageHeader; body: Uint8Array } {
    const { header, length } = this.#readHeader(HEADER_BYTES);
    const end = length + header.compressed_page_size;
    if (!(end >= length && this.#position + end <= this.#end)) throw this.damaged("has a page with an invalid size");
    this.#buffer(end);
    const body = this.#buffered.subarray(length, end);
    if (header.crc !== undefined && crc32(body) !== header.crc >>> 0) throw this.damaged("fails a page checksum");
    this.#buffered = this.#buffered.subarray(end);
    this.#position += end;
    return { header, body };
  }

  #readHeader(expectedBytes: number): { header: PageHeader; length: number } {
    this.#buffer(expectedBytes);
    const length = thriftLength(this.#buffered);
    if (length !== undefined) return { header: parquetHeader({ view: viewOf(this.#buffered), offset: 0 }), length };
    if (this.#position + this.#buffered.length >= this.#end) throw this.damaged("ends inside a page header");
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

  damaged(problem: string): Error {
    return damagedFile(this.#input.path, `column ${JSON.stringify(this.name)} ${problem}`);
  }
}

function viewOf(bytes: Uint8Array): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
