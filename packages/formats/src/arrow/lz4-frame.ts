/**
 * Decompresses the LZ4 frame format (lz4_Frame_format.md and lz4_Block_format.md in lz4/lz4), which Arrow uses. The
 * decoder for Parquet cannot follow matches into earlier blocks, and lz4js misreads the block checksums of Polars.
 */

const MAGIC = 0x184d2204;
const HAS_BLOCK_CHECKSUMS = 0x10;
const HAS_CONTENT_SIZE = 0x08;
const IS_UNCOMPRESSED = 0x80000000;
const MATCH_LENGTH_MIN = 4;

interface Block {
  readonly bytes: Buffer;
  readonly isCompressed: boolean;
}

/** Throws if the frame is malformed. Checksums are not verified. */
export function decompressLz4Frame(input: Uint8Array): Uint8Array {
  const frame = Buffer.from(input.buffer, input.byteOffset, input.length);
  if (frame.readUInt32LE(0) !== MAGIC) throw new Error("a buffer is not an LZ4 frame");
  const blockBytesMax = 1 << (8 + 2 * ((frame.readUInt8(5) >> 4) & 7));
  const blocks = blocksOf(frame);
  // One byte of a block can expand to at most 255.
  const bound = blocks.reduce((sum, { bytes }) => sum + Math.min(blockBytesMax, 255 * bytes.length), 0);
  const output = new Uint8Array(bound);
  let length = 0;
  for (const { bytes, isCompressed } of blocks)
    length = isCompressed ? decompressBlock(bytes, output, length) : length + bytes.copy(output, length);
  return output.subarray(0, length);
}

function blocksOf(frame: Buffer): Block[] {
  const flags = frame.readUInt8(4);
  const blocks: Block[] = [];
  let at = flags & HAS_CONTENT_SIZE ? 15 : 7;
  for (let header = frame.readUInt32LE(at); header !== 0; header = frame.readUInt32LE(at)) {
    const end = at + 4 + (header % IS_UNCOMPRESSED);
    blocks.push({ bytes: frame.subarray(at + 4, end), isCompressed: header < IS_UNCOMPRESSED });
    at = flags & HAS_BLOCK_CHECKSUMS ? end + 4 : end;
  }
  return blocks;
}

/** Appends a block to `output` at `start`, and returns the new end. A block alternates literals and matches. */
function decompressBlock(block: Buffer, output: Uint8Array, start: number): number {
  let at = 0;
  let end = start;
  const readLength = (nibble: number): number => {
    let length = nibble;
    for (let byte = 255; nibble === 15 && byte === 255; length += byte) byte = block.readUInt8(at++);
    return length;
  };
  for (;;) {
    const token = block.readUInt8(at++);
    const literalCount = readLength(token >> 4);
    if (at + literalCount > block.length || end + literalCount > output.length) break;
    for (const until = at + literalCount; at < until;) output[end++] = block[at++]!;
    if (at === block.length) return end;
    const distance = block.readUInt16LE(at);
    at += 2;
    const until = end + readLength(token & 15) + MATCH_LENGTH_MIN;
    if (distance === 0 || distance > end || until > output.length) break;
    // A match may overlap the bytes that it produces, so it is copied byte by byte.
    for (; end < until; end++) output[end] = output[end - distance]!;
  }
  throw new Error("an LZ4 block is malformed");
}
