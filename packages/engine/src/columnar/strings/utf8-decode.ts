/** Decodes a string column as one string and slices it. In V8, slices of 13 or more characters share its memory. */
import { corruptBlock } from "../ipc/flatbuffer-reader.js";
import { decodeLatin1 } from "./latin1.js";
import { findRepeatedStrings, type RepeatedStrings } from "./repeated-strings.js";

/** Larger columns are decoded value by value, because V8 limits strings to 2^29 characters. */
const WHOLE_BYTES_MAX = 1 << 28;

/** Number of strings decoded individually before the whole column is, so that a selective reader avoids that cost. */
const SINGLE_READS = 32;

interface NodeBuffer {
  latin1Slice(start: number, end: number): string;
  utf8Slice(start: number, end: number): string;
}
const nodeBuffer = Buffer.prototype as unknown as NodeBuffer;

/** Checks that `count + 1` offsets are non-negative, in order and within `byteLength`. */
export function checkOffsets(offsets: Int32Array, count: number, byteLength: number): void {
  // Check the sign bits once at the end instead of branching per offset. The difference of non-negative int32s cannot
  // overflow.
  let last = 0;
  let signs = 0;
  for (let i = 0; i <= count; i++) {
    const offset = offsets[i]!;
    signs |= offset | (offset - last);
    last = offset;
  }
  if (signs < 0) throw corruptBlock("offsets are out of order");
  if (last > byteLength) throw corruptBlock("offsets exceed the data buffer");
}

/** Decodes the strings delimited by `offsets`, which must already be validated. */
export function decodeStrings(bytes: Uint8Array, offsets: Int32Array, count: number): string[] {
  const repeated = findRepeatedStrings(bytes, offsets, count);
  if (repeated !== undefined) return decodeRepeated(bytes, offsets, repeated);
  const strings = new Array<string>(count);
  const start = offsets[0]!;
  const end = offsets[count]!;
  if (end - start > WHOLE_BYTES_MAX) return decodeEach(bytes, offsets, count, strings);
  if (!isAscii(bytes, start, end)) return decodeWide(bytes, offsets, count, strings);
  const whole = nodeBuffer.latin1Slice.call(bytes as never, start, end);
  let from = 0;
  for (let i = 0; i < count; i++) {
    const to = offsets[i + 1]! - start;
    strings[i] = whole.substring(from, to);
    from = to;
  }
  return strings;
}

/** Like `decodeStrings`, but decodes individual strings on demand. */
export function stringReader(bytes: Uint8Array, offsets: Int32Array, count: number): (index: number) => string {
  let reads: number = 0;
  let whole: string | undefined;
  const start = offsets[0]!;
  const end = offsets[count]!;
  return (index) => {
    if (
      reads <= SINGLE_READS &&
      reads++ === SINGLE_READS &&
      end - start <= WHOLE_BYTES_MAX &&
      isAscii(bytes, start, end)
    )
      whole = nodeBuffer.latin1Slice.call(bytes as never, start, end);
    const from = offsets[index]!;
    const to = offsets[index + 1]!;
    return whole === undefined
      ? nodeBuffer.utf8Slice.call(bytes as never, from, to)
      : whole.substring(from - start, to - start);
  };
}

function decodeEach(bytes: Uint8Array, offsets: Int32Array, count: number, strings: string[]): string[] {
  for (let i = 0; i < count; i++) strings[i] = nodeBuffer.utf8Slice.call(bytes as never, offsets[i]!, offsets[i + 1]!);
  return strings;
}

function decodeRepeated(
  bytes: Uint8Array,
  offsets: Int32Array,
  { codes, firstRows: firsts }: RepeatedStrings,
): string[] {
  const distinct = stringsOfRows(bytes, offsets, firsts);
  const strings = new Array<string>(codes.length);
  for (let i = 0; i < codes.length; i++) strings[i] = distinct[codes[i]!]!;
  return strings;
}

/** Decodes the strings of the given rows. */
function stringsOfRows(bytes: Uint8Array, offsets: Int32Array, rows: readonly number[]): string[] {
  return rows.map((row) => nodeBuffer.utf8Slice.call(bytes as never, offsets[row]!, offsets[row + 1]!));
}

/**
 * Decodes non-ASCII text. Slice positions count every byte except continuation bytes, and four-byte characters count as
 * two code units.
 */
function decodeWide(bytes: Uint8Array, offsets: Int32Array, count: number, strings: string[]): string[] {
  const start = offsets[0]!;
  const cuts = new Int32Array(count);
  const narrow = decodeLatin1(bytes, start, offsets.subarray(1), cuts);
  if (narrow !== undefined) {
    for (let i = 0; i < count; i++) strings[i] = narrow.substring(i === 0 ? 0 : cuts[i - 1]!, cuts[i]);
    return strings;
  }
  const whole = nodeBuffer.utf8Slice.call(bytes as never, start, offsets[count]!);
  let at = start;
  let from = 0;
  for (let i = 0; i < count; i++) {
    const end = offsets[i + 1]!;
    let to = from;
    for (; at < end; at++) {
      const byte = bytes[at]!;
      if ((byte & 0xc0) !== 0x80) to += byte >= 0xf0 ? 2 : 1;
    }
    strings[i] = whole.substring(from, to);
    from = to;
  }
  return strings;
}

/** Checks the aligned words of the underlying buffer, since a slice of a larger column can start at any offset. */
function isAscii(bytes: Uint8Array, start: number, end: number): boolean {
  const { buffer, byteOffset } = bytes;
  const firstWord = Math.ceil((byteOffset + start) / 4);
  const lastWord = Math.floor((byteOffset + end) / 4);
  let high = 0;
  if (lastWord > firstWord) {
    const words = new Int32Array(buffer, firstWord * 4, lastWord - firstWord);
    for (let i = 0; i < words.length; i++) high |= words[i]!;
    for (let i = start; i < firstWord * 4 - byteOffset; i++) high |= bytes[i]!;
    for (let i = lastWord * 4 - byteOffset; i < end; i++) high |= bytes[i]!;
  } else {
    for (let i = start; i < end; i++) high |= bytes[i]!;
  }
  return (high & 0x80808080) === 0;
}
