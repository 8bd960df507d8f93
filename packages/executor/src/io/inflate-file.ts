/**
 * Decompresses input files. Node's streaming decompression needs an event loop, which is blocked in a slot while its
 * task runs. The main thread therefore owns the stream, its thread pool decompresses in parallel with the slot, and the
 * slot pulls chunks. Read-ahead is bounded by the stream's buffers, whatever the compression ratio.
 */

import type { Transform } from "node:stream";
import * as zlib from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { inputError } from "@volley/storage/file-errors.js";
import { onSharedMemory } from "../shared/shared-memory.js";
import type { SlotReplies } from "../shared/slot-messages.js";
import type { ChunkSource } from "./chunk-source.js";
import { CompressedInput, FormatError } from "./compressed-input.js";
import { READ_CHUNK_BYTES } from "./read-file.js";
import type { StoredFile } from "./stored-file.js";

type Decoder = Transform & zlib.Zlib;

export class InflatedFile implements ChunkSource {
  readonly #path: string;
  readonly #codec: string;
  readonly #chunks = this.#decodeFile();
  readonly #file: StoredFile;
  #decoder: Decoder | undefined;
  /** The compressed bytes that have been decoded, apart from those of the current decoder. */
  #storedBytes = 0;
  #inflatedBytes = 0;

  constructor(path: string, codec: string, file: StoredFile) {
    this.#file = file;
    this.#path = path;
    this.#codec = codec;
  }

  async next(): Promise<SlotReplies["nextChunks"]> {
    try {
      const { value, done } = await this.#chunks.next();
      if (done === true) return { chunks: [], done: true };
      this.#inflatedBytes += value.length;
      const storedBytes = this.#storedBytes + (this.#decoder?.bytesWritten ?? 0);
      const storedPerByte = storedBytes / (this.#inflatedBytes + (this.#decoder?.readableLength ?? 0));
      return { chunks: [onSharedMemory(value)], done: false, storedPerByte };
    } catch (cause) {
      this.close();
      if (!(cause instanceof FormatError)) throw inputError(this.#path, cause);
      const message = `${this.#path} is not a valid ${this.#codec} file: ${cause.message}`;
      throw new VolleyError("FILE_DAMAGED", message, { cause });
    }
  }

  close(): void {
    this.#decoder?.destroy();
    this.#file.close();
  }

  /** Node's decoders ignore what follows the end of a stream, so a new decoder continues from there. */
  async *#decodeFile(): AsyncGenerator<Buffer> {
    const input = new CompressedInput(this.#file.chunks);
    while (await input.hasMore()) {
      yield* this.#decodeStream(input, createDecoder(this.#codec));
      await input.skipPadding();
      // Brotli has neither a signature nor a checksum, so a second stream could not be told from garbage.
      if (this.#codec === "brotli" && (await input.hasMore()))
        throw new FormatError("other data follows the compressed data");
    }
  }

  async *#decodeStream(input: CompressedInput, decoder: Decoder): AsyncGenerator<Buffer> {
    this.#storedBytes += this.#decoder?.bytesWritten ?? 0;
    this.#decoder = decoder;
    let written = 0;
    let lastChunk: Buffer = Buffer.alloc(0);
    let inputFailure: unknown;
    // One chunk at a time, so that all the bytes that the decoder leaves unused are in the last chunk.
    const feed = async () => {
      for await (const chunk of this.#codec === "zstd" ? input.zstdFrame() : input.rest()) {
        written += chunk.length;
        lastChunk = chunk;
        await new Promise((resolve) => decoder.write(chunk, resolve));
        if (decoder.destroyed || decoder.bytesWritten < written) break;
      }
      decoder.end();
    };
    feed().catch((error: Error) => {
      inputFailure = error;
      decoder.destroy(error);
    });
    try {
      yield* decoder;
    } catch (cause) {
      throw inputFailure ?? new FormatError((cause as Error).message, { cause });
    }
    input.unread(lastChunk.subarray(lastChunk.length - (written - decoder.bytesWritten)));
  }
}

function createDecoder(codec: string): Decoder {
  const options = { chunkSize: READ_CHUNK_BYTES };
  if (codec === "gzip") return zlib.createGunzip(options);
  if (codec === "deflate") return zlib.createInflate(options);
  if (codec === "brotli") return zlib.createBrotliDecompress(options);
  return zlib.createZstdDecompress(options);
}
