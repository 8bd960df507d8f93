/**
 * Writes a map output to disk. The slot writes it sequentially to a task-specific file. The main thread moves the file
 * into the block store if the task succeeds, and deletes it otherwise.
 */

import { closeSync, rmSync, writeSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { crc32 as zlibCrc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import type { MapOutputFile, MapOutputSink } from "@volley/engine/runtime/shuffle/map-output.js";
import { recordDiskBytes } from "../shared/shared-memory.js";
import { createTemporaryFile } from "./create-temporary-file.js";
import { diskStep } from "./disk-step.js";
import { PIECE_BYTES_MAX } from "./piece-bytes.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;

/** Writes are buffered, because the pieces of a block are small. */
const BUFFER_BYTES = 1 << 20;

/** Returns the temporary path of a task's map output, used until it becomes a block. */
function mapOutputPath(directory: string, taskId: number): string {
  return join(directory, `map-output-${taskId}`);
}

/** Deletes any partial map output left by a thread that died. */
export function removeMapOutput(directory: string, taskId: number): void {
  rm(mapOutputPath(directory, taskId), { force: true }).catch(() => {
    // The directory is deleted anyway when the executor stops.
  });
}

export class TaskMapOutput implements MapOutputSink {
  readonly #freeMemory: () => boolean;
  readonly #path: string;
  readonly #descriptor: number;
  #buffer: Uint8Array | undefined = new Uint8Array(BUFFER_BYTES);
  #buffered = 0;
  #written = 0;
  #crc32 = 0;
  #state: "open" | "closed" | "kept" | "removed" = "open";

  /** `freeMemory` is called when the disk is full and returns true to retry. */
  constructor(directory: string, taskId: number, freeMemory: () => boolean = () => false) {
    this.#freeMemory = freeMemory;
    this.#path = mapOutputPath(directory, taskId);
    // Discard any file left by an earlier run of this task in a thread that died.
    rmSync(this.#path, { force: true });
    this.#descriptor = this.#step(() => createTemporaryFile(this.#path));
  }

  write(bytes: Uint8Array): void {
    const buffer = this.#buffer;
    assert(buffer !== undefined, "the map output is open");
    if (this.#buffered + bytes.byteLength > BUFFER_BYTES) this.#flush(buffer);
    if (bytes.byteLength > BUFFER_BYTES) return this.#append(bytes);
    buffer.set(bytes, this.#buffered);
    this.#buffered += bytes.byteLength;
  }

  /** Does not fsync, because data lost with the machine is recomputed. */
  close(): MapOutputFile {
    const buffer = this.#buffer;
    assert(buffer !== undefined, "the map output is open");
    this.#flush(buffer);
    this.#buffer = undefined;
    this.#state = "closed";
    this.#step(() => closeSync(this.#descriptor));
    return { path: this.#path, byteLength: this.#written, crc32: this.#crc32 };
  }

  /** Gives up ownership of the file, so that `dispose` does not delete it. */
  keep(): void {
    if (this.#state === "closed") this.#state = "kept";
  }

  dispose(): void {
    if (this.#state === "open") closeSync(this.#descriptor);
    if (this.#state === "open" || this.#state === "closed") rmSync(this.#path, { force: true });
    this.#buffer = undefined;
    if (this.#state !== "kept") this.#state = "removed";
  }

  #step<T>(step: () => T): T {
    return diskStep("write a map output to disk", dirname(this.#path), this.#freeMemory, step);
  }

  #flush(buffer: Uint8Array): void {
    this.#append(buffer.subarray(0, this.#buffered));
    this.#buffered = 0;
  }

  #append(bytes: Uint8Array): void {
    let at = 0;
    while (at < bytes.byteLength)
      at += this.#step(() =>
        writeSync(this.#descriptor, bytes, at, Math.min(PIECE_BYTES_MAX, bytes.byteLength - at), this.#written + at),
      );
    this.#written += bytes.byteLength;
    this.#crc32 = crc32(bytes, this.#crc32);
    recordDiskBytes(bytes.byteLength);
  }
}
