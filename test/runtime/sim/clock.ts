/** Virtual time in ticks of 100 ms. Actions that are due at the same tick run in scheduling order. */

import { LagFreeClock } from "@volley/driver/runtime/lag-free-clock.js";

const TICK_MS = 100;
/** The same value as in the driver. */
const CLOCK_STEP_MAX_MS = 500;

export class Clock {
  tick = 0;
  readonly #due = new Map<number, (() => void)[]>();

  /** The skew of the driver machine's clock. */
  #jumpedMs = 0;
  readonly #driverClock = new LagFreeClock(() => this.tick * TICK_MS + this.#jumpedMs, CLOCK_STEP_MAX_MS);

  /** The time in milliseconds, as passed to the core. */
  get now(): number {
    return this.#driverClock.now();
  }

  /** Moves the machine's clock forward or backward. */
  jump(ms: number): void {
    this.#jumpedMs += ms;
  }

  /** Schedules `action` `ticks` from now, at least 1. */
  after(ticks: number, action: () => void): void {
    const at = this.tick + Math.max(1, ticks);
    const actions = this.#due.get(at);
    if (actions === undefined) this.#due.set(at, [action]);
    else actions.push(action);
  }

  /** Advances by one tick. */
  advance(): void {
    this.tick++;
    const actions = this.#due.get(this.tick);
    if (actions === undefined) return;
    this.#due.delete(this.tick);
    for (const action of actions) action();
  }
}
