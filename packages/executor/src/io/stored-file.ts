/** The stored bytes of an input file, read on the main thread for a slot. */

import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import type { FileReader } from "@volley/storage/object-store.js";
import { onSharedMemory } from "../shared/shared-memory.js";
import type { ChunkSource } from "./chunk-source.js";
import { READ_CHUNK_BYTES } from "./read-file.js";

export class StoredFile implements ChunkSource {
  readonly #closed = new AbortController();
  /** For a consumer on the main thread, instead of `next`. */
  readonly chunks: AsyncGenerator<Uint8Array>;

  constructor(reader: FileReader, split: FileSplit) {
    const { path, url, fileLength, version, isSequential, signature, credentialsId, start, length } = split;
    const file = { path, url, size: fileLength, version, isSequential, signature, credentialsId };
    this.chunks = reader.stream({ file, start, expectedLength: length, signal: this.#closed.signal });
  }

  async next(): Promise<{ chunks: readonly Uint8Array[]; done: boolean }> {
    const { value, done } = await this.chunks.next();
    if (done === true) return { chunks: [], done };
    const bytes = onSharedMemory(value);
    const chunks: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += READ_CHUNK_BYTES) chunks.push(bytes.subarray(at, at + READ_CHUNK_BYTES));
    return { chunks, done: false };
  }

  close(): void {
    this.#closed.abort();
    // The reader has gone, so nobody needs the error that aborting causes.
    this.chunks.return(undefined).catch(() => {});
  }
}
