/**
 * Decodes the common pages of a column that is not nested, one vector at a time: plain values and dictionary indices.
 * The functions return undefined for any other page, and for a damaged one, which the general decoder then reports.
 */

import { isUtf8 } from "node:buffer";
import type { DecodedArray } from "hyparquet";
import type { readPage } from "hyparquet/src/column.js";
import { convert } from "hyparquet/src/convert.js";
import { readRleBitPackedHybrid } from "hyparquet/src/encoding.js";
import { readPlain } from "hyparquet/src/plain.js";
import { dataHeaderOf, type PageHeader } from "./page-contents.js";

export type ColumnDecoder = Parameters<typeof readPage>[2];

/** A page whose values stay in its dictionary. The code of a null is the length of the dictionary. */
export class CodedPage {
  readonly codes: Int32Array;
  readonly dictionary: DecodedArray;

  constructor(codes: Int32Array, dictionary: DecodedArray) {
    this.codes = codes;
    this.dictionary = dictionary;
  }

  values(): unknown[] {
    const { codes, dictionary } = this;
    const values = new Array<unknown>(codes.length);
    for (let at = 0; at < codes.length; at++)
      values[at] = codes[at]! < dictionary.length ? dictionary[codes[at]!] : null;
    return values;
  }
}

/** `page` is the result of `pageContents`. Returns the rows of a data page, or the values of a dictionary page. */
export function decodeFlatPage(
  header: PageHeader,
  page: Uint8Array,
  decoder: ColumnDecoder,
  dictionary: DecodedArray | undefined,
): DecodedArray | CodedPage | undefined {
  const bytes = Buffer.from(page.buffer, page.byteOffset, page.length);
  try {
    if (header.type === "DICTIONARY_PAGE")
      return plainValues(bytes, header.dictionary_page_header!.num_values, decoder);
    const { num_values: count, encoding } = dataHeaderOf(header)!;
    const { levels, presentCount, valuesStart } = definitionLevels(header, bytes, decoder);
    const v2 = header.type === "DATA_PAGE_V2" ? header.data_page_header_v2 : undefined;
    if (v2 !== undefined && (v2.num_nulls !== count - presentCount || v2.repetition_levels_byte_length !== 0))
      return undefined;
    const encoded = bytes.subarray(valuesStart);
    if (encoding.endsWith("_DICTIONARY")) return codedPage(encoded, presentCount, levels, dictionary ?? []);
    const values = encoding === "PLAIN" ? plainValues(encoded, presentCount, decoder) : undefined;
    return values === undefined || presentCount === count ? values : withNulls(values, levels!);
  } catch {
    // The general decoder describes the damage.
    return undefined;
  }
}

function definitionLevels(header: PageHeader, bytes: Buffer, { element }: ColumnDecoder) {
  const count = dataHeaderOf(header)!.num_values;
  const isOptional = element.repetition_type !== "REQUIRED";
  const v2 = header.type === "DATA_PAGE_V2" ? header.data_page_header_v2 : undefined;
  const start = v2 === undefined && isOptional ? 4 : 0;
  const valuesStart = v2?.definition_levels_byte_length ?? (isOptional ? start + bytes.readUInt32LE(0) : 0);
  if (!isOptional) return { levels: undefined, presentCount: count, valuesStart };
  const levels = readRuns(bytes.subarray(start), 1, count);
  let presentCount = 0;
  for (let at = 0; at < count; at++) {
    if (levels[at] === 1) presentCount++;
  }
  return { levels, presentCount, valuesStart };
}

function readRuns(bytes: Buffer, bitWidth: number, count: number): Int32Array {
  const values = new Int32Array(count);
  readRleBitPackedHybrid(readerOf(bytes), bitWidth, values, bytes.length);
  return values;
}

function readerOf(bytes: Buffer) {
  return { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 };
}

function plainValues(bytes: Buffer, count: number, decoder: ColumnDecoder): DecodedArray | undefined {
  const { type, element } = decoder;
  if (type === "BYTE_ARRAY" && element.converted_type === "UTF8") return plainStrings(bytes, count);
  const reader = readerOf(bytes);
  const values = readPlain(reader, type, count, element.type_length);
  return reader.offset <= bytes.length ? convert(values, decoder) : undefined;
}

function plainStrings(bytes: Buffer, count: number): string[] | undefined {
  const { view } = readerOf(bytes);
  const strings = new Array<string>(count);
  for (let index = 0, end = 0; index < count; index++) {
    const start = end + 4;
    end = start + view.getUint32(end, true);
    if (end > bytes.length) return undefined;
    const text = bytes.toString(undefined, start, end);
    if (text.includes("\ufffd") && !isUtf8(bytes.subarray(start, end))) return undefined;
    strings[index] = text;
  }
  return strings;
}

function codedPage(
  bytes: Buffer,
  presentCount: number,
  levels: Int32Array | undefined,
  dictionary: DecodedArray,
): CodedPage | undefined {
  const bitWidth = bytes.readUInt8(0);
  if (bitWidth === 0) return undefined;
  const present = readRuns(bytes.subarray(1), bitWidth, presentCount);
  const { length } = dictionary;
  for (let at = 0; at < presentCount; at++) {
    if (present[at]! >>> 0 >= length) return undefined;
  }
  if (levels === undefined || levels.length === presentCount) return new CodedPage(present, dictionary);
  const codes = new Int32Array(levels.length);
  for (let at = 0, next = 0; at < codes.length; at++) codes[at] = levels[at] === 1 ? present[next++]! : length;
  return new CodedPage(codes, dictionary);
}

function withNulls(present: DecodedArray, levels: Int32Array): unknown[] {
  const values = new Array<unknown>(levels.length);
  for (let at = 0, next = 0; at < levels.length; at++) values[at] = levels[at] === 1 ? present[next++] : null;
  return values;
}
