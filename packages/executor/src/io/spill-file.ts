/** A file of chunks that a task has spilled from memory. */

import { closeSync, readSync, rmSync, writeSync } from "node:fs";
import { join } from "node:path";
import { crc32 as zlibCrc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { SpillFile } from "@volley/engine/runtime/task/task-io.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-metrics.js";
import { recordDiskBytes } from "../shared/shared-memory.js";
import { createTemporaryFile } from "./create-temporary-file.js";
import { diskStep } from "./disk-step.js";
import { PIECE_BYTES_MAX } from "./piece-bytes.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array) => number;
let spills = 0;

/** The file is unlinked right after it is opened, so nothing is left behind even if the task or process dies. */
export class TaskSpill implements SpillFile {
  readonly #directory: string;
  readonly #metrics: TaskMetrics;
  readonly #freeMemory: () => boolean;
  readonly #positions: number[] = [];
  readonly #lengths: number[] = [];
  readonly #checksums: number[] = [];
  #descriptor: number | undefined;
  #end = 0;

  /** `freeMemory` is called when the disk is full and returns true to retry. */
  constructor(directory: string, metrics: TaskMetrics, freeMemory: () => boolean = () => false) {
    this.#directory = directory;
    this.#metrics = metrics;
    this.#freeMemory = freeMemory;
    const path = join(directory, `spill-${process.pid}-${process.hrtime.bigint()}-${++spills}`);
    this.#descriptor = this.#step(() => createTemporaryFile(path));
    rmSync(path, { force: true });
  }

  write(bytes: Uint8Array): void {
    const descriptor = this.#opened();
    let at = 0;
    while (at < bytes.byteLength) {
      at += this.#step(() =>
        writeSync(descriptor, bytes, at, Math.min(PIECE_BYTES_MAX, bytes.byteLength - at), this.#end + at),
      );
    }
    this.#positions.push(this.#end);
    this.#end += bytes.byteLength;
    recordDiskBytes(bytes.byteLength);
    this.#lengths.push(bytes.byteLength);
    this.#checksums.push(crc32(bytes));
    this.#metrics.spilledBytes += bytes.byteLength;
  }

  *read(chunks?: readonly number[]): Generator<Uint8Array> {
    for (const index of chunks ?? this.#lengths.keys()) {
      const length = this.#lengths[index];
      assert(length !== undefined, `chunk ${index} was written`);
      yield this.#chunk(this.#positions[index]!, length, this.#checksums[index]!);
    }
  }

  remove(): void {
    if (this.#descriptor === undefined) return;
    closeSync(this.#descriptor);
    this.#descriptor = undefined;
  }

  dispose(): void {
    this.remove();
  }

  #chunk(position: number, length: number, checksum: number): Uint8Array {
    const descriptor = this.#opened();
    recordDiskBytes(length);
    const chunk = Buffer.allocUnsafeSlow(length);
    let at = 0;
    while (at < length) {
      const count = this.#step(() =>
        readSync(descriptor, chunk, at, Math.min(PIECE_BYTES_MAX, length - at), position + at),
      );
      if (count === 0) throw new VolleyError("BLOCK_CORRUPT", "a spill file is shorter than what was written to it");
      at += count;
    }
    if (crc32(chunk) !== checksum) throw new VolleyError("BLOCK_CORRUPT", "a spill file was damaged on disk");
    return chunk;
  }

  #opened(): number {
    assert(this.#descriptor !== undefined, "the spill is not removed");
    return this.#descriptor;
  }

  #step<T>(step: () => T): T {
    return diskStep("spill to disk", this.#directory, this.#freeMemory, step);
  }
}
