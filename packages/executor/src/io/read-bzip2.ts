/**
 * Reads bzip2 files in the slot, one block at a time so that memory stays bounded.
 *
 * A file is a sequence of streams. A stream is a header, its blocks, and an end marker with a checksum of the blocks'
 * checksums. A block starts with a 48-bit marker at any bit position and does not record its length, so its end is
 * found by searching for the next marker. Each block is wrapped in a stream of its own for the decoder.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { currentScan } from "@volley/engine/runtime/task/task-progress.js";
import { decodeBzip2Block } from "./bzip2-decoder.js";
import { READ_CHUNK_BYTES, readPlainFile } from "./read-file.js";

const BLOCK_MARKER = 0x314159265359;
const END_MARKER = 0x177245385090;
const MARKER_BITS = 48;
const CHECKSUM_BITS = 32;
/** The digit only limits the block size, so the largest one suits every block. */
const HEADER = Buffer.from("BZh9");
/** A compressed block has about 900 kB at most. */
const BLOCK_BITS_MAX = 8 * (4 << 20);

/** For each byte value, bit `shift` is set if it is the second byte of a marker that starts `shift` bits into a byte. */
const SECOND_BYTE_TO_SHIFTS = new Uint8Array(256);
for (const marker of [BLOCK_MARKER, END_MARKER]) {
  for (let shift = 0; shift < 8; shift++) {
    const byte = Math.floor(marker / 2 ** (MARKER_BITS - 16 + shift)) & 255;
    SECOND_BYTE_TO_SHIFTS[byte] = SECOND_BYTE_TO_SHIFTS[byte]! | (1 << shift);
  }
}

/** Throws FILE_DAMAGED unless every byte belongs to a stream or is padding. */
export function* readBzip2File(path: string, chunks = readPlainFile({ path, start: 0 })): Generator<Uint8Array> {
  const input = new BitReader(chunks);
  try {
    for (let isFirst = true; input.has(8); isFirst = false) {
      const header = input.has(32) ? input.bytes(32).toString("latin1") : "";
      if (!/^BZh[1-9]$/.test(header))
        throw damaged(path, isFirst ? "the bzip2 header is missing" : "other data follows the compressed data");
      input.skip(32);
      yield* readStream(input, path);
      input.skipPadding();
    }
  } finally {
    chunks.return(undefined);
  }
}

function* readStream(input: BitReader, path: string): Generator<Uint8Array> {
  for (let combined = 0; ;) {
    if (!input.has(MARKER_BITS + CHECKSUM_BITS)) throw damaged(path, "it is truncated");
    const marker = input.peek(0, MARKER_BITS);
    const checksum = input.peek(MARKER_BITS, CHECKSUM_BITS);
    if (marker === END_MARKER) {
      if (checksum !== combined) throw damaged(path, "the checksum of a stream does not match its blocks");
      return input.skip(MARKER_BITS + CHECKSUM_BITS);
    }
    if (marker !== BLOCK_MARKER) throw damaged(path, "the start of a block is missing");
    const bitCount = input.findMarker(MARKER_BITS + CHECKSUM_BITS, BLOCK_BITS_MAX);
    if (bitCount === undefined) throw damaged(path, "it is truncated");
    const decoded = decode(singleBlockStream(input.bytes(bitCount), bitCount, checksum), path);
    currentScan().storedPerByte = bitCount / 8 / decoded.length;
    for (let at = 0; at < decoded.length; at += READ_CHUNK_BYTES) yield decoded.subarray(at, at + READ_CHUNK_BYTES);
    input.skip(bitCount);
    combined = (((combined << 1) | (combined >>> 31)) ^ checksum) >>> 0;
  }
}

/** The combined checksum of a single block is the block's own checksum. */
function singleBlockStream(block: Buffer, bitCount: number, checksum: number): Buffer {
  const wholeBytes = bitCount >> 3;
  const spareBits = 8 - (bitCount & 7);
  const lastBits = BigInt((block[wholeBytes] ?? 0) >> spareBits);
  const trailer = ((lastBits << 80n) | (BigInt(END_MARKER) << 32n) | BigInt(checksum)) << BigInt(spareBits);
  return Buffer.concat([
    HEADER,
    block.subarray(0, wholeBytes),
    Buffer.from(trailer.toString(16).padStart(22, "0"), "hex"),
  ]);
}

function decode(stream: Buffer, path: string): Uint8Array {
  try {
    return decodeBzip2Block(stream);
  } catch (cause) {
    throw VolleyError.is(cause) ? cause : damaged(path, (cause as Error).message, cause);
  }
}

/** Reads bits, most significant first. Offsets and counts are in bits, from the current position. */
class BitReader {
  readonly #chunks: Iterator<Uint8Array>;
  #buffer = Buffer.alloc(0);
  #position = 0;

  constructor(chunks: Iterator<Uint8Array>) {
    this.#chunks = chunks;
  }

  /** Buffers `count` bits; false if the input ends before that. */
  has(count: number): boolean {
    while (this.#position + count > this.#buffer.length * 8) {
      const next = this.#chunks.next();
      if (next.done === true) return false;
      this.#buffer = Buffer.concat([this.#buffer.subarray(this.#position >> 3), next.value]);
      this.#position &= 7;
    }
    return true;
  }

  /** `count` is a multiple of 8, and at most 48. */
  peek(offset: number, count: number): number {
    let value = 0;
    for (let at = offset; at < offset + count; at += 8) value = value * 256 + this.#byteAt(at);
    return value;
  }

  /** The next `count` bits, aligned to bytes. The last byte is filled with the bits that follow. */
  bytes(count: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.ceil(count / 8));
    for (let index = 0; index < bytes.length; index++) bytes[index] = this.#byteAt(index * 8);
    return bytes;
  }

  skip(count: number): void {
    this.#position += count;
  }

  /** Skips to the next byte boundary, and then over zero bytes. */
  skipPadding(): void {
    this.skip(-this.#position & 7);
    while (this.has(8) && this.#byteAt(0) === 0) this.skip(8);
  }

  /** The offset of the first marker in about [from, until), where `from` is a multiple of 8. */
  findMarker(from: number, until: number): number | undefined {
    for (let offset = from; offset < until && this.has(offset + MARKER_BITS + 8); offset += 8) {
      const shifts = SECOND_BYTE_TO_SHIFTS[this.#byteAt(offset + 8)]!;
      for (let shift = 0; shifts >> shift !== 0; shift++) {
        const candidate = (shifts >> shift) & 1 ? this.peek(offset + shift, MARKER_BITS) : 0;
        if (candidate === BLOCK_MARKER || candidate === END_MARKER) return offset + shift;
      }
    }
    return undefined;
  }

  #byteAt(offset: number): number {
    const bit = this.#position + offset;
    const pair = (this.#buffer[bit >> 3]! << 8) | (this.#buffer[(bit >> 3) + 1] ?? 0);
    return (pair >> (8 - (bit & 7))) & 255;
  }
}

function damaged(path: string, why: string, cause?: unknown): VolleyError {
  return new VolleyError(
    "FILE_DAMAGED",
    `${path} is not a valid bzip2 file: ${why}`,
    cause === undefined ? {} : { cause },
  );
}
