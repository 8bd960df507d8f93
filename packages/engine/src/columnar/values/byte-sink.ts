/** A growing byte buffer for the tagged value encoding and for closure envelopes. `ByteSource` reads it. */

const STRING_LOOP_MAX = 24;
/** Doubling stops here, because lengths in blocks have 32 bits. */
const BUFFER_BYTES_MAX = 2 ** 32;
const LATIN1_ONLY = /^[\0-\xff]*$/;

/** Node's internal string writers. They do not check bounds, so space must be reserved first. */
interface NodeBuffer extends Uint8Array {
  latin1Write(text: string, offset: number, length: number): number;
  ucs2Write(text: string, offset: number, length: number): number;
}

export class ByteSink {
  bytes: Uint8Array;
  length = 0;
  #buffer: NodeBuffer;
  #view: DataView;

  constructor(capacity = 256) {
    this.#buffer = Buffer.allocUnsafeSlow(capacity) as unknown as NodeBuffer;
    this.bytes = this.#buffer;
    this.#view = new DataView(this.#buffer.buffer);
  }

  /** Makes room for `count` more bytes. */
  reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.bytes.length) return;
    // Some room to spare, so that the few bytes that follow a large array do not cause another copy of it.
    const generous = Math.max(needed + Math.floor(needed / 8), this.bytes.length * 2);
    const larger = Buffer.allocUnsafeSlow(
      Math.max(needed, Math.min(generous, BUFFER_BYTES_MAX)),
    ) as unknown as NodeBuffer;
    larger.set(this.bytes.subarray(0, this.length));
    this.#buffer = larger;
    this.bytes = larger;
    this.#view = new DataView(larger.buffer);
  }

  byte(value: number): void {
    if (this.length === this.bytes.length) this.reserve(1);
    this.bytes[this.length++] = value;
  }

  /** An unsigned integer up to 2^53 in groups of 7 bits, low ones first. */
  varint(value: number): void {
    this.reserve(8);
    let rest = value;
    while (rest > 0x7fffffff) {
      this.bytes[this.length++] = (rest % 128) | 128;
      rest = Math.floor(rest / 128);
    }
    while (rest > 127) {
      this.bytes[this.length++] = (rest & 127) | 128;
      rest >>>= 7;
    }
    this.bytes[this.length++] = rest;
  }

  uint32(value: number): void {
    this.reserve(4);
    this.length += 4;
    this.patchUint32(this.length - 4, value);
  }

  /** Overwrites four bytes that were written earlier. */
  patchUint32(at: number, value: number): void {
    this.#view.setUint32(at, value, true);
  }

  double(value: number): void {
    this.reserve(8);
    this.#view.setFloat64(this.length, value, true);
    this.length += 8;
  }

  raw(bytes: Uint8Array): void {
    this.reserve(bytes.length);
    this.bytes.set(bytes, this.length);
    this.length += bytes.length;
  }

  /** Bytes preceded by their length. */
  sized(bytes: Uint8Array): void {
    this.varint(bytes.length);
    this.raw(bytes);
  }

  /** Writes any string, including lone surrogates. The prefix is a varint of twice the length, plus one for UTF-16. */
  string(text: string): void {
    const start = this.length;
    this.varint(text.length * 2);
    if (this.latin1(text)) return;
    this.length = start;
    this.varint(text.length * 2 + 1);
    this.utf16(text);
  }

  /** Writes one byte per code unit. Returns false, with nothing written, if a code unit is above 255. */
  latin1(text: string): boolean {
    if (text.length <= STRING_LOOP_MAX) return this.#shortLatin1(text);
    if (!LATIN1_ONLY.test(text)) return false;
    this.reserve(text.length);
    this.length += this.#buffer.latin1Write(text, this.length, text.length);
    return true;
  }

  utf16(text: string): void {
    this.reserve(text.length * 2);
    this.length += this.#buffer.ucs2Write(text, this.length, text.length * 2);
  }

  /** Returns the bytes written, as a copy if much room is left over. Nothing may be written afterwards. */
  take(): Uint8Array {
    const written = new Uint8Array(this.bytes.buffer, 0, this.length);
    if (this.length < this.bytes.length * 0.7) return written.slice();
    // The spare room is uninitialized memory, which must not leave the process with the buffer.
    this.bytes.fill(0, this.length);
    return written;
  }

  #shortLatin1(text: string): boolean {
    const count = text.length;
    this.reserve(count);
    const bytes = this.bytes;
    const start = this.length;
    for (let i = 0; i < count; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 255) return false;
      bytes[start + i] = unit;
    }
    this.length = start + count;
    return true;
  }
}
