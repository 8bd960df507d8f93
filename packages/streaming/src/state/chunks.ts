/**
 * The encoding of state. A partition's state is a sequence of serialized chunks, in the cache as in the checkpoint, so
 * a chunk that a batch does not change is copied without being encoded again.
 */

import { type DirectoryHandle, deserialize, readObject, serialize, withChecksum, writeObject } from "volley/extend";
import { verified } from "../checkpoint/checksum.js";

const CHUNK_ENTRIES = 2048;
const LENGTH_BYTES = 4;

/** `values[i]` is the state of `keys[i]`. Only deltas have removed keys. */
export interface Chunk {
  readonly keys: unknown[];
  readonly values: unknown[];
  readonly removedKeys: unknown[];
}

export function decodeChunk(bytes: Uint8Array): Chunk {
  return deserialize(bytes) as Chunk;
}

export class ChunkWriter {
  #encoded: Uint8Array[] = [];
  #chunk: Chunk = { keys: [], values: [], removedKeys: [] };

  put(key: unknown, value: unknown): void {
    this.#chunk.values.push(value);
    if (this.#chunk.keys.push(key) >= CHUNK_ENTRIES) this.#flush();
  }

  remove(key: unknown): void {
    if (this.#chunk.removedKeys.push(key) >= CHUNK_ENTRIES) this.#flush();
  }

  /** Returns the chunks that were completed since the last call. */
  take(): Uint8Array[] {
    return this.#encoded.splice(0);
  }

  finish(): Uint8Array[] {
    if (this.#chunk.keys.length + this.#chunk.removedKeys.length > 0) this.#flush();
    return this.take();
  }

  #flush(): void {
    this.#encoded.push(serialize(this.#chunk));
    this.#chunk = { keys: [], values: [], removedKeys: [] };
  }
}

/** The snapshot or delta of one operator in one batch. It has one object per partition. */
export interface StateFile {
  readonly directory: DirectoryHandle;
  readonly prefix: string;
}

export function writeChunks(file: StateFile, partition: number, chunks: readonly Uint8Array[]): void {
  const framed = chunks.flatMap((chunk) => {
    const length = Buffer.alloc(LENGTH_BYTES);
    length.writeUInt32LE(chunk.length);
    return [length, chunk];
  });
  writeObject(file.directory, `${file.prefix}-${partition}`, withChecksum(framed));
}

export function* readChunks(file: StateFile, partition: number): Generator<Uint8Array> {
  const name = `${file.prefix}-${partition}`;
  const bytes = verified(readObject(file.directory, name), `${file.directory.path}/${name}`);
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let start = 0; start < bytes.length; ) {
    const end = start + LENGTH_BYTES + view.getUint32(start, true);
    yield new Uint8Array(bytes.subarray(start + LENGTH_BYTES, end));
    start = end;
  }
}
