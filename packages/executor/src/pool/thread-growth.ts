/** Starts further threads while tasks or offered rows are waiting, up to the number of slots. */

import type { PoolState } from "./pool-state.js";

/**
 * More threads start once tasks have waited this long. A small first job is mostly done by then, and starting a second
 * thread (40 ms of CPU time) would only have slowed it down.
 */
const WAIT_FOR_SLOT_MS = 10;

/**
 * At most this many threads are starting for each one that is ready. Many tiny tasks then finish on a few threads, while
 * slow tasks have 64 threads after four rounds.
 */
const STARTING_PER_READY = 2;

export class ThreadGrowth {
  readonly #pool: PoolState;
  readonly #startSlot: () => void;
  #isScheduled = false;

  constructor(pool: PoolState, startSlot: () => void) {
    this.#pool = pool;
    this.#startSlot = startSlot;
  }

  /** Call it when no slot is idle. */
  schedule(): void {
    if (this.#isScheduled || this.#missingThreads() <= 0) return;
    this.#isScheduled = true;
    this.#pool.after(WAIT_FOR_SLOT_MS, () => {
      this.#isScheduled = false;
      if (this.#pool.isStopped) return;
      for (let missing = this.#missingThreads(); missing > 0; missing--) this.#startSlot();
    });
  }

  #missingThreads(): number {
    const { slots, tasks, stealing, options } = this.#pool;
    let starting = 0;
    for (const slot of slots.values()) {
      if (slot.state === "starting") starting++;
    }
    const startingMax = STARTING_PER_READY * Math.max(1, slots.size - starting);
    const wanted = Math.min(tasks.waitingCount + stealing.slotsWanted, startingMax) - starting;
    return Math.min(wanted, options.slots - slots.size);
  }
}
