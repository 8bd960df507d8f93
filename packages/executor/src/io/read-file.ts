/** Reads the user's input files in the slot, so that a read blocks only its own task. */

import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import { fileChanged, inputError } from "@volley/storage/file-errors.js";
import { hasVersion, parseVersion } from "@volley/storage/local/versions.js";

/** Large enough to amortize the call, and small enough that the string decoded from a chunk fits in the CPU cache. */
export const READ_CHUNK_BYTES = 1 << 20;
/** A buffer of this size stays in the cache of its core, and its string in V8's young generation. */
const REUSED_CHUNK_BYTES = 112 << 10;
/** Read size past the reported end of the file. The file may have grown, and virtual files report a size of 0. */
const BEYOND_BYTES = 4 << 10;

/** Reads from byte `start` to the end of the file, or of the prefix that `version` names. Each chunk has its own buffer, unless `reusesBuffer` is set. */
export function* readPlainFile({
  path,
  start,
  version,
  reusesBuffer = false,
  chunkBytes = reusesBuffer ? REUSED_CHUNK_BYTES : READ_CHUNK_BYTES,
}: Pick<FileSplit, "path" | "start" | "version" | "chunkBytes" | "reusesBuffer">): Generator<Uint8Array> {
  const descriptor = openInput(path);
  try {
    // Allocate only what a small file needs, because allocations trigger GCs even if the memory is unused.
    const { size } = fstatSync(descriptor);
    const { end } = parseVersion(version);
    let position = start;
    let chunk: Buffer | undefined;
    for (;;) {
      if (chunk === undefined || !reusesBuffer)
        chunk = Buffer.allocUnsafeSlow(Math.min(chunkBytes, Math.max(Math.min(size, end) - position, BEYOND_BYTES)));
      const count = Math.min(readChunk(descriptor, chunk, position, path), end - position);
      // Checking after the read also detects a change during the read.
      if (version !== undefined && !hasVersion(descriptor, fstatSync(descriptor), version)) throw fileChanged(path);
      if (count <= 0) return;
      position += count;
      yield chunk.subarray(0, count);
    }
  } finally {
    closeSync(descriptor);
  }
}

function openInput(path: string): number {
  try {
    return openSync(systemPath(path), "r");
  } catch (cause) {
    throw inputError(path, cause);
  }
}

function readChunk(descriptor: number, chunk: Buffer, position: number, path: string): number {
  try {
    return readSync(descriptor, chunk, 0, chunk.byteLength, position);
  } catch (cause) {
    throw inputError(path, cause);
  }
}
