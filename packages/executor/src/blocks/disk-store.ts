/** Stores blocks on the executor's disk, one file per block, named by block id, in a private directory. */

import { constants, mkdirSync, renameSync } from "node:fs";
import { type FileHandle, open, rename, rm, unlink } from "node:fs/promises";
import { join } from "node:path";
import { crc32 as zlibCrc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import type { MapOutputFile } from "@volley/engine/runtime/shuffle/map-output.js";
import { parseBlockName } from "@volley/engine/wire/block-id.js";
import { PIECE_BYTES_MAX } from "../io/piece-bytes.js";
import type { FileRange } from "../io/read-block-file.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;

export class DiskStore {
  readonly #directory: string;
  readonly #files = new Map<string, FileRange>();
  #writes = 0;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Does not fsync, because data lost with the machine is recomputed. A failed write leaves no file behind. */
  async write(name: string, bytes: Uint8Array): Promise<void> {
    await this.writePieces(name, [bytes]);
  }

  /** Like `write`, for a block that arrives in chunks. Leaves no file behind if `pieces` throws. */
  async writePieces(name: string, pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): Promise<void> {
    assert(parseBlockName(name) !== undefined, "files are named by block ids only");
    this.#createDirectory();
    const path = join(this.#directory, name);
    // Write and then rename, so that readers of a replaced file can keep reading the old one.
    const scratch = `${path}.${++this.#writes}`;
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
    const file = await open(scratch, flags, 0o600);
    let length = 0;
    let checksum = 0;
    try {
      for await (const bytes of pieces) {
        await writeAll(file, bytes);
        length += bytes.byteLength;
        checksum = crc32(bytes, checksum);
      }
      await file.close();
      await rename(scratch, path);
    } catch (error) {
      await file.close().catch(() => undefined);
      await rm(scratch, { force: true });
      throw error;
    }
    this.#files.set(name, { path, offset: 0, length, crc32: checksum });
  }

  /** Called before every write, because a cleaner of temporary files may have deleted the directory. */
  #createDirectory(): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
  }

  /** Takes ownership of a complete file, which must be on the same file system as the store. */
  adopt(name: string, file: MapOutputFile): void {
    assert(parseBlockName(name) !== undefined, "files are named by block ids only");
    this.#createDirectory();
    const path = join(this.#directory, name);
    renameSync(file.path, path);
    this.#files.set(name, { path, offset: 0, length: file.byteLength, crc32: file.crc32 });
  }

  get(name: string): FileRange | undefined {
    return this.#files.get(name);
  }

  /** Removes the block immediately and deletes its file in the background. */
  delete(name: string): boolean {
    const existed = this.#files.has(name);
    this.remove(name).catch(() => {
      // The directory is deleted anyway when the executor stops.
    });
    return existed;
  }

  /** Resolves when the file is deleted. Readers that already have it open are not affected. */
  async remove(name: string): Promise<void> {
    const file = this.#files.get(name);
    if (file === undefined) return;
    this.#files.delete(name);
    await unlink(file.path);
  }

  names(): IterableIterator<string> {
    return this.#files.keys();
  }
}

async function writeAll(file: FileHandle, bytes: Uint8Array): Promise<void> {
  let at = 0;
  while (at < bytes.byteLength) {
    const length = Math.min(PIECE_BYTES_MAX, bytes.byteLength - at);
    at += (await file.write(bytes, at, length)).bytesWritten;
  }
}
