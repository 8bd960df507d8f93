/** A sequential byte reader, the counterpart of `ByteSink`. Reading past the end throws BLOCK_CORRUPT. */

import { corrupt } from "./value-frames.js";

const SHORT_STRING_MAX = 12;
const SHORT_NAME_MAX = 24;
const NAME_CACHE_SIZE = 64;
/** Direct-mapped cache of recently read property names, hashed by length and by first and last byte. */
const latestNames = new Array<string>(NAME_CACHE_SIZE).fill("");

interface NodeBuffer {
  latin1Slice(start: number, end: number): string;
  ucs2Slice(start: number, end: number): string;
}
const nodeBuffer = Buffer.prototype as unknown as NodeBuffer;

export class ByteSource {
  at: number;
  #end: number;
  readonly #bytes: Uint8Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array, at = 0) {
    this.at = at;
    this.#end = bytes.length;
    this.#bytes = bytes;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  }

  /** Restricts subsequent reads to [start, end). */
  select(start: number, end: number): void {
    this.at = start;
    this.#end = end;
  }

  /** Returns the next byte without consuming it. */
  peek(): number {
    if (this.at >= this.#end) throw corrupt("it is truncated");
    return this.#bytes[this.at]!;
  }

  byte(): number {
    const byte = this.peek();
    this.at++;
    return byte;
  }

  /** An int32 as a zigzag varint. */
  int(): number {
    const zigzag = this.varint();
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }

  varint(): number {
    let byte = this.byte();
    if (byte < 128) return byte;
    let value = byte & 127;
    for (let scale = 128; byte >= 128; scale *= 128) {
      byte = this.byte();
      value += (byte & 127) * scale;
      if (scale > 2 ** 49) throw corrupt("a varint is too long");
    }
    return value;
  }

  /** Reads a count of elements of at least `bytesEach` bytes each. Throws if the remaining input cannot hold them. */
  count(bytesEach: number): number {
    const count = this.varint();
    if (count * bytesEach > this.#end - this.at) throw corrupt("more elements than bytes");
    return count;
  }

  /** Consumes `length` bytes and returns their start offset. */
  consume(length: number): number {
    const start = this.at;
    if (length > this.#end - start) throw corrupt("it is truncated");
    this.at = start + length;
    return start;
  }

  uint32(): number {
    return this.#view.getUint32(this.consume(4), true);
  }

  /** Bytes preceded by their length, as a view rather than a copy. */
  sized(): Uint8Array {
    return this.#bytes.subarray(this.consume(this.varint()), this.at);
  }

  double(): number {
    return this.#view.getFloat64(this.consume(8), true);
  }

  copy(length: number): Uint8Array<ArrayBuffer> {
    const start = this.consume(length);
    const copy = new Uint8Array(length);
    copy.set(this.#bytes.subarray(start, start + length));
    return copy;
  }

  latin1(length: number): string {
    const start = this.consume(length);
    if (length > SHORT_STRING_MAX) return nodeBuffer.latin1Slice.call(this.#bytes as never, start, start + length);
    let text = "";
    for (let i = start; i < start + length; i++) text += String.fromCharCode(this.#bytes[i]!);
    return text;
  }

  utf16(length: number): string {
    const start = this.consume(length * 2);
    return nodeBuffer.ucs2Slice.call(this.#bytes as never, start, start + length * 2);
  }

  /** Reads what `ByteSink.string` wrote. Short strings are cached: V8 need not look up a property name it has seen. */
  string(): string {
    const header = this.varint();
    const length = Math.floor(header / 2);
    if (header % 2 !== 0) return this.utf16(length);
    if (length === 0 || length > SHORT_NAME_MAX) return this.latin1(length);
    const start = this.consume(length);
    const end = start + length;
    const bucket = (length * 31 + this.#bytes[start]! * 7 + this.#bytes[end - 1]!) % NAME_CACHE_SIZE;
    const cached = latestNames[bucket]!;
    if (cached.length === length && this.#isAt(cached, start)) return cached;
    this.at = start;
    const name = this.latin1(length);
    latestNames[bucket] = name;
    return name;
  }

  #isAt(text: string, start: number): boolean {
    for (let i = 0; i < text.length; i++) {
      if (text.charCodeAt(i) !== this.#bytes[start + i]) return false;
    }
    return true;
  }
}
