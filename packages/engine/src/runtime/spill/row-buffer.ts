/**
 * Buffers rows that are computed once and read many times. If they do not fit in memory, the earliest rows are spilled
 * to disk and decoded again on every read.
 */

import { readBatches } from "../../columnar/block-reader.js";
import { BlockWriter } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { VolleyError } from "../../lib/errors.js";
import { SAMPLE_GAP, sampledSize } from "../../lib/memory/row-sampler.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { MemoryWatch } from "./memory-watch.js";
import { SPILL_BLOCK_BYTES } from "./pair-blocks.js";

/** The maximum rows per spilled block, which is also the number of spilled rows in memory during a read. */
const BLOCK_ROWS = 2048;

export class RowBuffer {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #watch: MemoryWatch;
  /** The rows that are in memory. */
  #rows: unknown[] = [];
  /** The spilled rows, which precede `#rows`. */
  #file: SpillFile | undefined;
  #maySpill = true;

  /** Consumes all of `rows`. `site` is the site index of the operator that buffers them. */
  constructor(io: TaskIo, classes: ClassRegistry, site: number, rows: Iterable<unknown>) {
    this.#io = io;
    this.#classes = classes;
    this.#watch = new MemoryWatch(io.memory, site);
    let countdown = SAMPLE_GAP;
    for (const row of rows) {
      const count = this.#rows.push(row);
      if (--countdown === 0) countdown = this.#watch.sample(count - 1, sampledSize(row));
      if (count >= this.#watch.next) this.#checkMemory();
    }
  }

  /** All rows in their order. */
  chunks(): Iterable<readonly unknown[]> {
    return this.#file === undefined ? [this.#rows] : this.#chunksWithSpill(this.#file);
  }

  /** Frees the memory and deletes the spill file. */
  release(): void {
    this.#rows = [];
    this.#file?.remove();
    this.#file = undefined;
    this.#watch.reset();
  }

  *#chunksWithSpill(file: SpillFile): Generator<readonly unknown[]> {
    for (const block of file.read()) {
      this.#io.checkCancelled();
      for (const batch of readBatches(block, this.#classes)) yield batch.rows();
    }
    yield this.#rows;
  }

  #checkMemory(): void {
    this.#io.checkCancelled();
    const count = this.#rows.length;
    const isTooLarge = this.#watch.mustSpill(count, count, (index) => estimateSize(this.#rows[index]));
    if (isTooLarge && this.#maySpill) this.#spill();
    else if (isTooLarge) this.#watch.wait(count);
  }

  #spill(): void {
    this.#file ??= this.#io.createSpill();
    const rows = this.#rows;
    let written = 0;
    while (this.#maySpill && written < rows.length) {
      const last = Math.min(rows.length, written + BLOCK_ROWS);
      let until = written;
      for (let bytes = 0; until < last && bytes < SPILL_BLOCK_BYTES; until++) bytes += sampledSize(rows[until]);
      const block = this.#tryEncode(rows.slice(written, until));
      if (block === undefined) break;
      this.#file.write(block);
      written = until;
    }
    this.#rows = rows.slice(written);
    this.#watch.forgetEntries();
    if (this.#rows.length === 0) this.#watch.reset();
    else this.#watch.wait(this.#rows.length);
  }

  /**
   * Returns undefined if a row cannot be serialized. That is not an error, because the row need not leave this task: it
   * stays in memory, along with all later rows.
   */
  #tryEncode(rows: readonly unknown[]): Uint8Array | undefined {
    try {
      const writer = new BlockWriter(this.#classes);
      writer.pushAll(rows);
      return writer.finish();
    } catch (error) {
      if (!VolleyError.is(error, "ROW_NOT_TRANSFERABLE")) throw error;
      this.#maySpill = false;
      return undefined;
    }
  }
}
