/**
 * Hands out the permits of one rate limit. Time is divided into evenly spaced moments, and each goes to at most one task.
 *
 * At 100 calls a second, moments are 10 ms apart, and a period has 20. One task that uses all its permits gets 0, 1, 2 … 19.
 * Of two such tasks, one gets 0, 2, 4 … 18 and the other 1, 3, 5 … 19.
 */

/** A longer period saves requests, but wastes more permits when a slot has no further calls to make. */
const PERIOD_MS = 200;

/** With a shorter interval, the numbers of the moments could exceed the safe integers. */
const INTERVAL_MS_MIN = 0.001;

/** A task that has made a request. */
export interface Requester {
  readonly taskId: number;
  isRunning(): boolean;
}

export class PermitGrid {
  /** The time of moment 0. */
  readonly #originMs: number;
  readonly #intervalMs: number;
  readonly #taken = new Set<number>();
  #lastTaken = 0;
  /** The tasks that use all of their permits, which share the limit equally. */
  readonly #saturated = new Map<number, Requester>();

  constructor(originMs: number, intervalMs: number) {
    this.#originMs = originMs;
    this.#intervalMs = Math.max(INTERVAL_MS_MIN, intervalMs);
  }

  /** The time of the moment after the last one that was given out. */
  get freeAtMs(): number {
    return this.#timeOf(this.#lastTaken + 1);
  }

  get takenCount(): number {
    return this.#taken.size;
  }

  /**
   * Returns the times of 1 to `count` moments from `earliestMs` on, for about one period. A task that does not use all its
   * permits passes `spreadMs`, the time over which it expects to make its calls.
   */
  grant(task: Requester, count: number, spreadMs: number | undefined, earliestMs: number): number[] {
    const first = Math.ceil((earliestMs - this.#originMs) / this.#intervalMs);
    for (const moment of this.#taken) {
      if (moment < first) this.#taken.delete(moment);
    }
    for (const [taskId, other] of this.#saturated) {
      if (taskId === task.taskId || !other.isRunning()) this.#saturated.delete(taskId);
    }
    // The task leaves a moment for each other saturated task between two of its own, and more if its calls are far apart.
    const ownStride = Math.min(spreadMs ?? 0, PERIOD_MS) / this.#intervalMs / count;
    const stride = Math.max(this.#saturated.size + 1, ownStride);
    if (spreadMs === undefined) this.#saturated.set(task.taskId, task);
    const granted = Math.max(1, Math.min(count, Math.round(PERIOD_MS / this.#intervalMs / stride)));
    return this.#take(first, granted, stride);
  }

  #take(first: number, count: number, stride: number): number[] {
    // The first free moment anchors the others, so that they stay spread out when the limit is booked ahead.
    const anchor = this.#nextFree(first);
    let moment = anchor;
    return Array.from({ length: count }, (_, index) => {
      moment = this.#nextFree(Math.max(moment, anchor + Math.floor(index * stride)));
      this.#taken.add(moment);
      this.#lastTaken = Math.max(this.#lastTaken, moment);
      return this.#timeOf(moment);
    });
  }

  #nextFree(from: number): number {
    let moment = from;
    while (this.#taken.has(moment)) moment++;
    return moment;
  }

  #timeOf(moment: number): number {
    return this.#originMs + moment * this.#intervalMs;
  }
}
