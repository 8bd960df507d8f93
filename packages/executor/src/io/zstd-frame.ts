/** Decompresses zstd on the versions of Node that lack it, with the decoder that also reads Parquet pages. */

import type { XXHashAPI } from "xxhash-wasm";
import { FormatError } from "./compressed-input.js";

const MAGIC = 0xfd2fb528;
const HEADER_BYTES_MAX = 18;
/** The default limit of the zstd library, and so of Node's decoder. */
const WINDOW_BYTES_MAX = 1 << 27;

let hasher: Promise<XXHashAPI> | undefined;

/** Yields the blocks of one frame. No piece may have more than one block, so that memory stays bounded. */
export async function* decodeZstdFrame(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const { Decompress } = await import("fzstd");
  const blocks: Buffer[] = [];
  hasher ??= import("xxhash-wasm").then(({ default: load }) => load());
  const hash = (await hasher).create64();
  const decoder = new Decompress((block) => void (block.length > 0 && blocks.push(Buffer.from(block))));
  let header = Buffer.alloc(0);
  let tail = Buffer.alloc(0);
  const push = (piece: Buffer, isLast: boolean) => {
    try {
      decoder.push(piece, isLast);
    } catch (cause) {
      throw new FormatError((cause as Error).message, { cause });
    }
    // fzstd does not verify checksums.
    if (hasChecksum(header)) {
      for (const block of blocks) hash.update(block);
    }
    return blocks.splice(0);
  };
  for await (const piece of pieces) {
    if (header.length < HEADER_BYTES_MAX) {
      header = Buffer.concat([header, piece.subarray(0, HEADER_BYTES_MAX)]);
      if (header.readUInt32LE() === MAGIC) requireDecodable(Buffer.concat([header], HEADER_BYTES_MAX));
    }
    tail = Buffer.concat([tail, piece.subarray(-4)]).subarray(-4);
    // Any other frame is a skippable one.
    if (header.readUInt32LE() === MAGIC) yield* push(piece, false);
  }
  yield* push(Buffer.alloc(0), true);
  if (hasChecksum(header) && tail.readUInt32LE() !== Number(BigInt.asUintN(32, hash.digest())))
    throw new FormatError("its checksum does not match");
}

function hasChecksum(header: Buffer): boolean {
  return header.readUInt32LE() === MAGIC && ((header[4] ?? 0) & 4) !== 0;
}

/** See RFC 8878, section 3.1.1.1. */
function requireDecodable(header: Buffer): void {
  const flags = header[4]!;
  if ((flags & 3) !== 0) throw new FormatError("it needs a dictionary");
  const isSingleSegment = (flags & 32) !== 0;
  const contentBytes = flags >> 6 === 3 ? header.readBigUInt64LE(5) : flags >> 6 === 2 ? header.readUInt32LE(5) : 0;
  if ((isSingleSegment ? contentBytes : 2 ** (10 + (header[5]! >> 3))) > WINDOW_BYTES_MAX)
    throw new FormatError("its window is larger than 128 MiB");
}
