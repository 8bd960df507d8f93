/**
 * Shares the process's resident memory and budget with all threads, and decides when a full GC is worthwhile. The main
 * thread samples RSS ten times per second, at no cost to the other threads.
 */

import { MEMORY } from "./slot-messages.js";

/**
 * Untracked memory, including code and heaps, that the process may hold before the excess is assumed to be garbage: a
 * fraction of the budget, up to a maximum. Every slot has a heap of its own, so the maximum grows with many slots.
 */
const UNTRACKED_FRACTION = 0.5;
const UNTRACKED_KIB_MAX = 1 << 20;
const UNTRACKED_KIB_PER_SLOT = 256 << 10;
/**
 * Known garbage that each thread may accumulate before it collects: a fraction of the budget, up to a maximum. Less
 * than a few MiB is not worth a full GC.
 */
const GARBAGE_FRACTION = 1 / 16;
const GARBAGE_KIB_MAX = 32 << 10;
const GARBAGE_KIB_MIN = 8 << 10;

export class ProcessMemory {
  readonly #cells: Int32Array;
  // User code in this thread may replace it.
  readonly #load = Atomics.load;

  constructor(cells: Int32Array) {
    this.#cells = cells;
  }

  setBudget(bytes: number, slots: number): void {
    const budgetKib = Math.min(Math.floor(bytes / 1024), 2 ** 31 - 1);
    const untrackedKibMax = Math.max(UNTRACKED_KIB_MAX, slots * UNTRACKED_KIB_PER_SLOT);
    Atomics.store(this.#cells, MEMORY.processKib, budgetKib);
    Atomics.store(this.#cells, MEMORY.untrackedKib, Math.min(budgetKib * UNTRACKED_FRACTION, untrackedKibMax));
  }

  /** Publishes the RSS that the main thread sampled. */
  recordRss(rssBytes: number): void {
    Atomics.store(this.#cells, MEMORY.residentKib, Math.ceil(rssBytes / 1024));
  }

  /** Whether this much garbage justifies a full GC. Always false while the process is within its budget. */
  isWorthCollecting(garbageKib: number): boolean {
    const budgetKib = this.#at(MEMORY.processKib);
    const enoughKib = Math.max(GARBAGE_KIB_MIN, Math.min(GARBAGE_KIB_MAX, budgetKib * GARBAGE_FRACTION));
    return garbageKib >= enoughKib && this.#at(MEMORY.residentKib) > budgetKib;
  }

  /** Whether RSS exceeds tracked memory by so much that the excess must be garbage. */
  holdsMuchGarbage(): boolean {
    const countedKib = this.#at(MEMORY.storageKib) + this.#at(MEMORY.executionKib);
    return this.#at(MEMORY.residentKib) - countedKib > this.#at(MEMORY.untrackedKib);
  }

  #at(cell: number): number {
    return this.#load(this.#cells, cell);
  }
}
