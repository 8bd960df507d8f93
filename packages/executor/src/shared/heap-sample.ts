/**
 * Publishes a slot's heap usage to the main thread, because a thread that runs out of memory can no longer report
 * anything and may crash the process. The slot samples its heap at batch boundaries, about ten times per second.
 */

import { getHeapStatistics } from "node:v8";
import { INT32_MAX } from "@volley/engine/lib/math/int32.js";
import { CONTROL } from "./slot-messages.js";

const KIB = 1024;
const INTERVAL_MS = 100;

export class HeapSampler {
  readonly #control: Int32Array;
  // User code in this thread may replace these.
  readonly #now = performance.now.bind(performance);
  readonly #statistics = getHeapStatistics;
  readonly #store = Atomics.store;
  #next = 0;

  constructor(control: Int32Array) {
    this.#control = control;
  }

  /** Takes a sample if one is due. */
  pass(): void {
    const now = this.#now();
    if (now < this.#next) return;
    this.#next = now + INTERVAL_MS;
    const { used_heap_size: used, total_heap_size: total, external_memory: external } = this.#statistics();
    this.#put(CONTROL.heapUsedKib, used / KIB);
    this.#put(CONTROL.heapTotalKib, total / KIB);
    this.#put(CONTROL.externalKib, external / KIB);
    this.#put(CONTROL.samples, this.#control[CONTROL.samples]! + 1);
  }

  /** Publishes the row count, estimated size and site within the stage of the table that the task is filling. */
  table(rows: number, bytes: number, site: number): void {
    this.#put(CONTROL.tableRows, rows);
    this.#put(CONTROL.tableKib, bytes / KIB);
    this.#put(CONTROL.tableSite, site);
    this.pass();
  }

  #put(cell: number, value: number): void {
    this.#store(this.#control, cell, Math.min(value, INT32_MAX));
  }
}

/** A slot's latest sample, as read by the main thread. Sizes are in bytes. */
export interface HeapSample {
  readonly heapUsedBytes: number;
  /** The memory that V8 has allocated for the heap. */
  readonly heapBytes: number;
  /** Off-heap buffers owned by heap objects. */
  readonly externalBytes: number;
  readonly heldBytes: number;
  readonly table: { readonly rows: number; readonly bytes: number; readonly site: number } | undefined;
  /** Incremented with each sample. */
  readonly samples: number;
}

export function readSample(control: Int32Array): HeapSample {
  const at = (cell: number) => Atomics.load(control, cell);
  const rows = at(CONTROL.tableRows);
  return {
    heapUsedBytes: at(CONTROL.heapUsedKib) * KIB,
    heapBytes: at(CONTROL.heapTotalKib) * KIB,
    externalBytes: at(CONTROL.externalKib) * KIB,
    heldBytes: at(CONTROL.heldKib) * KIB,
    table: rows === 0 ? undefined : { rows, bytes: at(CONTROL.tableKib) * KIB, site: at(CONTROL.tableSite) },
    samples: at(CONTROL.samples),
  };
}
