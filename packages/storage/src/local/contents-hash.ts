/**
 * Tells a corrected local file from a copy of it. Its size and modification time cannot, because archives and `rsync` set that
 * time, and its inode cannot, because a restored directory has new ones.
 */

import { createHash, type Hash } from "node:crypto";
import { readSync } from "node:fs";
import { open } from "node:fs/promises";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";

/** The driver hashes a larger file only in this many evenly spaced blocks, which include the first and the last. */
const SAMPLED_BLOCKS = 16;
const BLOCK_BYTES = 16 << 10;

/** @internal `hashContents` reads all bytes of a file up to this size. */
export const FULLY_HASHED_BYTES = SAMPLED_BLOCKS * BLOCK_BYTES;

/** @internal Hashes the first `size` bytes of a local file. Returns undefined if the file cannot be opened. */
export async function hashContents({ path, size }: Pick<InputFile, "path" | "size">): Promise<string | undefined> {
  // The task that reads such a file reports the error.
  const handle = await open(systemPath(path)).catch(() => undefined);
  if (handle === undefined) return undefined;
  try {
    const hash = createHash("sha256");
    const block = Buffer.alloc(BLOCK_BYTES);
    for (const { position, length } of blocksOf(size)) {
      const { bytesRead } = await handle.read(block, 0, length, position);
      hash.update(block.subarray(0, bytesRead));
    }
    return digestOf(hash);
  } finally {
    await handle.close();
  }
}

/** Like `hashContents`, for a file that is open. */
export function hashOpenFile(descriptor: number, size: number): string {
  const hash = createHash("sha256");
  const block = Buffer.alloc(BLOCK_BYTES);
  for (const { position, length } of blocksOf(size))
    hash.update(block.subarray(0, readSync(descriptor, block, 0, length, position)));
  return digestOf(hash);
}

/** @internal Like `hashContents`, for the chunks of a file. */
export function hashChunks(chunks: Iterable<Uint8Array>, size: number): string {
  const hash = createHash("sha256");
  const blocks = [...blocksOf(size)];
  let offset = 0;
  for (const chunk of chunks) {
    for (const { position, length } of blocks)
      hash.update(chunk.subarray(Math.max(0, position - offset), Math.max(0, position + length - offset)));
    offset += chunk.length;
  }
  return digestOf(hash);
}

function* blocksOf(size: number): Generator<{ position: number; length: number }> {
  const step = Math.max(BLOCK_BYTES, (size - BLOCK_BYTES) / (SAMPLED_BLOCKS - 1));
  for (let index = 0; index < SAMPLED_BLOCKS && index * step < size; index++) {
    const position = Math.round(index * step);
    yield { position, length: Math.min(BLOCK_BYTES, size - position) };
  }
}

function digestOf(hash: Hash): string {
  return hash.digest("base64url").slice(0, 22);
}
