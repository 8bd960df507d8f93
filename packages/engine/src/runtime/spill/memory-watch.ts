/** Tracks the size of a growing table or buffer and signals a spill when the task cannot reserve more memory. */

import { RowSampler, SAMPLE_GAP } from "../../lib/memory/row-sampler.js";
import type { TaskMemory } from "../task/task-io.js";
import type { TableSpills } from "./spill-history.js";

/** The number of rows before the first size check, which measures how large they are. */
const FIRST_CHECK_ROWS = 4;
/** A table is checked again when it may have grown by this much, or by `GROWTH_FRACTION` if that is more. */
const CHECK_BYTES = 1 << 20;
/** The same in rows, because later rows can be larger than those that have been measured. */
const CHECK_ROWS = 256;
/** A smaller table is not spilled even if it exceeds the budget, because the spill would cost more than it frees. */
const SPILL_MIN_BYTES = 4 * 1024 * 1024;
/** The fraction by which a large table may grow between checks, and so roughly by which it may exceed its memory. */
const GROWTH_FRACTION = 1 / 16;
const SAMPLES = 32;
/** A sample would miss a few entries that have this size, and this many times the average, so each is measured. */
const OUTLIER_BYTES_MIN = 1 << 10;
const OUTLIER_FACTOR = 8;
/** The hash table's overhead per entry, excluding the key itself. */
const ENTRY_BYTES = 40;
/**
 * Heap bytes per byte of table data. Covers arrays that were outgrown but not yet collected, and partly filled pages.
 */
const HEAP_OVERHEAD_FACTOR = 1.25;

export class MemoryWatch {
  /** The number of added rows at which to ask `mustSpill`. */
  next = FIRST_CHECK_ROWS;
  readonly #memory: TaskMemory;
  readonly #site: number;
  readonly #spills: TableSpills | undefined;
  readonly #sampler = new RowSampler();
  /** The outliers by index, each with the bytes of the rows that were not sampled and that it stands for. */
  readonly #outlierToUnseenBytes = new Map<number, number>();
  #outlierBytesMin = OUTLIER_BYTES_MIN;
  #reserved = 0;
  #isSpilling = false;
  /** The estimated size at the last check, and the encoded size of the batches that have been added since. */
  #bytes = 0;
  #uncheckedBytes = 0;
  /** The number of rows added before the current contents. */
  #rowsBefore = 0;

  /** `site` is the site index of the table's operator. Pass `spills` if the output order depends on when it spills. */
  constructor(memory: TaskMemory, site: number, spills?: TableSpills) {
    this.#memory = memory;
    this.#site = site;
    this.#spills = spills;
    this.#scheduleCheck(FIRST_CHECK_ROWS);
  }

  /** The estimated size of the table at the last check. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Counts the encoded size of a batch that was added, and makes a check due if its rows are larger than expected. */
  addBytes(bytes: number): void {
    this.#uncheckedBytes += bytes;
    if (this.#uncheckedBytes >= this.#checkBytes()) this.next = 0;
  }

  /**
   * Records the size of a row that went into entry `index`. Call it first for row `SAMPLE_GAP`. Returns the number of
   * rows until the next call.
   */
  sample(index: number, bytes: number): number {
    this.addRow(index, bytes, this.#sampler.record(bytes));
    return this.#sampler.countdown;
  }

  /** Like `sample`, for a caller that chooses the rows itself. The row stands for `rowCount` rows. */
  addRow(index: number, bytes: number, rowCount = 1): void {
    if (bytes < this.#outlierBytesMin) return;
    this.#outlierToUnseenBytes.set(index, bytes * (rowCount - 1));
    this.addBytes(bytes * rowCount);
  }

  #checkBytes(): number {
    return Math.max(CHECK_BYTES, this.#bytes * GROWTH_FRACTION);
  }

  /**
   * Returns whether the table must spill. `rows` is the number of rows added since the last reset, and `sizeOf(i)`
   * estimates the bytes of entry i. `isFull` means that the table can take no more entries, regardless of its size.
   */
  mustSpill(rows: number, entries: number, sizeOf: (index: number) => number, isFull = false): boolean {
    if (!this.#isTooLarge(rows, entries, sizeOf) && !isFull && rows < this.#nextReplayedSpill()) {
      this.wait(rows);
      return false;
    }
    this.#isSpilling = true;
    this.passed(rows);
    this.#spills?.record(this.#rowsBefore);
    return true;
  }

  /** Counts `rows` rows as no longer tracked, without recording a spill. */
  passed(rows: number): void {
    this.#rowsBefore += rows;
  }

  /** Returns the estimated size of all entries. */
  #measure(entries: number, sizeOf: (index: number) => number): number {
    const outliers = this.#outlierToUnseenBytes;
    const step = Math.max(1, Math.floor(entries / SAMPLES));
    let sampled = 0;
    let count = 0;
    for (let index = 0; index < entries; index += step) {
      if (outliers.has(index)) continue;
      sampled += sizeOf(index);
      count++;
    }
    let bytes = count === 0 ? 0 : (entries - outliers.size) * (sampled / count);
    for (const [index, unseenBytes] of outliers) {
      const size = sizeOf(index);
      // An aggregate can be much smaller than the rows that went into it.
      bytes += size + (entries <= SAMPLES ? 0 : Math.min(unseenBytes, SAMPLE_GAP * size));
    }
    this.#outlierBytesMin = Math.max(OUTLIER_BYTES_MIN, (OUTLIER_FACTOR * bytes) / Math.max(1, entries));
    return bytes;
  }

  #isTooLarge(rows: number, entries: number, sizeOf: (index: number) => number): boolean {
    const bytes = Math.ceil(HEAP_OVERHEAD_FACTOR * (entries * ENTRY_BYTES + this.#measure(entries, sizeOf)));
    this.#bytes = bytes;
    this.#uncheckedBytes = 0;
    this.#memory.reportTableSize?.(rows, bytes, this.#site);
    if (bytes > this.#reserved) {
      // If the reservation is denied, a small table stays in memory unaccounted for.
      if (this.#memory.reserve(bytes - this.#reserved, this.#spills?.stayedInMemory)) this.#reserved = bytes;
      else return bytes >= SPILL_MIN_BYTES;
    }
    return false;
  }

  /** Returns the row count, relative to the last reset, at which an earlier attempt next spilled this table. */
  #nextReplayedSpill(): number {
    const next = this.#spills?.before.find((rows) => rows > this.#rowsBefore);
    return next === undefined ? Number.POSITIVE_INFINITY : next - this.#rowsBefore;
  }

  #scheduleCheck(rows: number): void {
    this.next = Math.min(rows, this.#nextReplayedSpill());
  }

  /** Schedules the next check for when the table has grown beyond `rows`. Also used by callers that cannot spill. */
  wait(rows: number): void {
    const byRows = Math.max(CHECK_ROWS, rows * GROWTH_FRACTION);
    const byBytes = (rows * this.#checkBytes()) / Math.max(1, this.#bytes);
    this.#scheduleCheck(rows + Math.max(1, Math.floor(Math.min(byRows, byBytes))));
  }

  /**
   * Records that `freed` bytes became garbage and `taken` bytes replaced them. When memory is short, releasing a large
   * amount triggers a garbage collection.
   */
  replace(freed: number, taken: number): void {
    const released = Math.min(freed, this.#reserved);
    this.#memory.release(released);
    this.#reserved -= released;
    // The new bytes are already allocated, so reserve them on a best-effort basis.
    if (this.#memory.reserve(taken)) this.#reserved += taken;
  }

  /** Call it when the indices of the entries change. */
  forgetEntries(): void {
    this.#outlierToUnseenBytes.clear();
  }

  /** Releases the reservation after the tracked data has been dropped. */
  reset(): void {
    this.#memory.release(this.#reserved);
    this.#reserved = 0;
    this.#bytes = 0;
    this.#uncheckedBytes = 0;
    this.forgetEntries();
    if (this.#isSpilling) this.#memory.spilled?.();
    this.#isSpilling = false;
    this.#memory.reportTableSize?.(0, 0, this.#site);
    this.#scheduleCheck(FIRST_CHECK_ROWS);
  }
}
