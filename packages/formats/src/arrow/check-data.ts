/** Checks that the buffers of a column hold what its length and its offsets promise. apache-arrow does not. */

import type { Data } from "apache-arrow";
import { VALUES_MAX } from "../read/memory-limits.js";
import { loadArrow } from "./load-arrow.js";

const VIEW_BYTES = 16;
const INLINE_BYTES_MAX = 12;

/** A dictionary is usually shared by all batches. */
const checkedDictionaries = new WeakSet<Data>();

/** Throws an Error unless the column has at least `length` values that can be read. */
export function checkData(data: Data, length: number): void {
  const { DataType: is } = loadArrow();
  const { type, values, stride, children } = data;
  requireValid(
    data.length >= length &&
      (data.nullCount === 0 || is.isNull(type) || is.isUnion(type) || 8 * data.nullBitmap.length >= length),
  );
  if (length === 0 || is.isNull(type) || is.isUnion(type)) return;
  if (is.isStruct(type)) {
    for (const child of children) checkData(child, length);
  } else if (is.isFixedSizeList(type)) {
    checkData(children[0]!, length * listLength(stride));
  } else if (is.isList(type) || is.isLargeList(type) || is.isMap(type)) {
    requireValid(!is.isMap(type) || children[0]!.children.length === 2);
    checkData(children[0]!, lastOffset(data, length, listLength));
  } else if (is.isUtf8View(type) || is.isBinaryView(type)) {
    checkViews(data, length);
  } else if (data.valueOffsets !== undefined) {
    requireValid(lastOffset(data, length, Number) <= values.length);
  } else {
    requireValid(stride >= 0 && values.length >= (is.isBool(type) ? length / 8 : length * stride));
  }
  if (is.isDecimal(type)) requireValid(Math.abs(type.scale) <= 1000);
  if (is.isDictionary(type)) checkDictionary(data, length);
}

function lastOffset({ valueOffsets: offsets }: Data, length: number, checkLength: (length: number) => number): number {
  requireValid(offsets.length > length && offsets[0] >= 0);
  for (let at = 0; at < length; at++) requireValid(checkLength(Number(offsets[at + 1]) - Number(offsets[at])) >= 0);
  return Number(offsets[length]);
}

/** Nulls and empty structs take no space in the file. */
function listLength(length: number): number {
  requireValid(length >= 0);
  if (length > VALUES_MAX)
    throw new Error(`a list of ${length} items is not supported, because it does not fit in memory`);
  return length;
}

function checkViews(data: Data, length: number): void {
  const views = Buffer.from(data.values.buffer, data.values.byteOffset, data.values.byteLength);
  for (let index = 0, at = 0; index < length; index++, at += VIEW_BYTES) {
    const size = views.readUInt32LE(at);
    if (size <= INLINE_BYTES_MAX || !data.getValid(index)) continue;
    requireValid(views.readUInt32LE(at + 12) + size <= (data.variadicBuffers[views.readUInt32LE(at + 8)]?.length ?? 0));
  }
}

function checkDictionary(data: Data, length: number): void {
  const size = data.dictionary?.length ?? 0;
  for (let at = 0; at < length; at++)
    requireValid((data.values[at] >= 0 && data.values[at] < size) || !data.getValid(at));
  for (const chunk of data.dictionary?.data ?? []) {
    if (!checkedDictionaries.has(chunk)) checkData(chunk, chunk.length);
    checkedDictionaries.add(chunk);
  }
}

function requireValid(isValid: boolean): void {
  if (!isValid) throw new Error("the buffers of a column do not match its length or its offsets");
}
