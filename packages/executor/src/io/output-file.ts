/**
 * An output file that a task writes for the user. It has an attempt-specific name until the driver commits the attempt
 * and renames it. Files still open when the task ends are deleted.
 */

import {
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  fsyncSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  writeSync,
} from "node:fs";
import { gzipSync, crc32 as zlibCrc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { OutputFile } from "@volley/engine/runtime/task/task-io.js";
import { PIECE_BYTES_MAX } from "./piece-bytes.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, start?: number) => number;

/** Uncompressed bytes per gzip member. Readers concatenate the members, and larger ones barely compress better. */
const GZIP_MEMBER_BYTES = 1 << 20;
const FILE_MODE = 0o644;
const READ_BYTES = 1 << 20;

/** Where the bytes of an output file go, after compression. */
export interface OutputDestination {
  write(bytes: Uint8Array): void;
  close(): void;
  /** Discards the file, whether or not it has been closed. */
  abort(): void;
}

export class AttemptOutput implements OutputFile {
  readonly #destination: OutputDestination;
  readonly #gzip: boolean;
  #pending: Uint8Array[] = [];
  #pendingBytes = 0;
  #bytes = 0;
  #crc32 = 0;
  #state: "open" | "closed" | "aborted" = "open";

  constructor(destination: OutputDestination, codec: "gzip" | undefined) {
    this.#destination = destination;
    this.#gzip = codec === "gzip";
  }

  write(bytes: Uint8Array): void {
    assert(this.#state === "open", "the output is open");
    if (!this.#gzip) return this.#append(bytes);
    this.#pending.push(bytes.slice());
    this.#pendingBytes += bytes.byteLength;
    if (this.#pendingBytes >= GZIP_MEMBER_BYTES) this.#writeMember();
  }

  adopt(path: string): void {
    const destination = this.#destination;
    assert(
      destination instanceof LocalDestination && !this.#gzip && this.#bytes === 0,
      "the output is empty and local",
    );
    for (const bytes of destination.adopt(path)) this.#count(bytes);
  }

  close(): { readonly bytes: number; readonly crc32: number } {
    assert(this.#state === "open", "the output is open");
    // An empty gzip file still needs one member.
    if (this.#gzip && (this.#pendingBytes > 0 || this.#bytes === 0)) this.#writeMember();
    this.#destination.close();
    this.#state = "closed";
    return { bytes: this.#bytes, crc32: this.#crc32 };
  }

  abort(): void {
    if (this.#state !== "aborted") this.#destination.abort();
    this.#state = "aborted";
  }

  /** Called when the task ends. A closed file is left for the driver to rename or delete. */
  dispose(): void {
    if (this.#state === "open") this.abort();
  }

  #writeMember(): void {
    const member = gzipSync(Buffer.concat(this.#pending));
    this.#pending = [];
    this.#pendingBytes = 0;
    this.#append(member);
  }

  #append(bytes: Uint8Array): void {
    this.#destination.write(bytes);
    this.#count(bytes);
  }

  #count(bytes: Uint8Array): void {
    this.#bytes += bytes.byteLength;
    this.#crc32 = crc32(bytes, this.#crc32);
  }
}

export class LocalDestination implements OutputDestination {
  readonly path: string;
  #descriptor: number;
  readonly #isDurable: boolean;
  #isOpen = true;

  constructor(path: string, isDurable = true) {
    this.path = path;
    this.#isDurable = isDurable;
    // The driver creates the directory. If tasks did, a late one could recreate it after a failed job was cleaned up.
    this.#descriptor = outputStep(path, () =>
      openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW, FILE_MODE),
    );
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.byteLength;) {
      at += outputStep(this.path, () =>
        writeSync(this.#descriptor, bytes, at, Math.min(PIECE_BYTES_MAX, bytes.byteLength - at)),
      );
    }
  }

  /** Replaces the file with another one, which gets its permissions. Yields the new contents, in one reused buffer. */
  *adopt(path: string): Generator<Uint8Array> {
    outputStep(this.path, () => {
      const { mode } = fstatSync(this.#descriptor);
      const adopted = openSync(path, "r+");
      closeSync(this.#descriptor);
      this.#descriptor = adopted;
      if (fstatSync(adopted).mode !== mode) fchmodSync(adopted, mode);
      renameSync(path, this.path);
    });
    const buffer = new Uint8Array(READ_BYTES);
    const read = () => outputStep(this.path, () => readSync(this.#descriptor, buffer));
    for (let length = read(); length > 0; length = read()) yield buffer.subarray(0, length);
  }

  close(): void {
    if (this.#isDurable) outputStep(this.path, () => fsyncSync(this.#descriptor));
    this.#isOpen = false;
    closeSync(this.#descriptor);
  }

  abort(): void {
    if (this.#isOpen) closeSync(this.#descriptor);
    this.#isOpen = false;
    // The driver may have removed the whole directory already.
    rmSync(this.path, { force: true });
  }
}

export function outputStep<T>(path: string, step: () => T): T {
  try {
    return step();
  } catch (cause) {
    throw new VolleyError("OUTPUT_FAILED", `cannot write ${path}: ${(cause as Error).message}`, { cause });
  }
}
