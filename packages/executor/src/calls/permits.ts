/**
 * A slot's share of a rate limit. The driver hands out permits in batches, each for a certain moment. A permit that is
 * not used in time expires, so calls never catch up in a burst.
 */

import { DELAY_MS_MAX } from "@volley/engine/lib/retry.js";
import type { RateLimit } from "@volley/engine/runtime/calls/call-host.js";
import { PERMITS_MAX } from "@volley/engine/wire/limits.js";
import type { AskDriver } from "./ask-driver.js";

/** Allows for late timers. The next batch is requested this long before the current one ends. */
const VALID_MS = 40;
/** Calls reach the server with varying delays, so the period is stretched by this share, up to MARGIN_MS_MAX. */
const MARGIN = 0.04;
const MARGIN_MS_MAX = 500;
/** The number of limits whose unused permits are kept for the slot's next task. */
const LIMITS_MAX = 64;

export interface Waiter {
  readonly ask: AskDriver;
  resolve(): void;
  reject(error: unknown): void;
}

const idToPermits = new Map<number, Permits>();

/** Queues a waiter for a permit. Returns a function that withdraws it. */
export function waitForPermit(limit: RateLimit, waiter: Waiter): () => void {
  const permits = idToPermits.get(limit.limitId) ?? new Permits();
  if (idToPermits.set(limit.limitId, permits).size > LIMITS_MAX) idToPermits.delete(idToPermits.keys().next().value!);
  return permits.add(waiter, limit);
}

class Permits {
  readonly #waiters = new Map<Waiter, RateLimit>();
  /** The moments of the unused permits, the latest first. */
  #times: number[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** These describe the time since the last request, and determine the next one. */
  #requestedAt = 0;
  #granted = 0;
  #used = 0;
  #hasExpired = false;

  add(waiter: Waiter, limit: RateLimit): () => void {
    this.#waiters.set(waiter, limit);
    if (this.#timer === undefined) this.#serve();
    return () => {
      this.#waiters.delete(waiter);
      if (this.#waiters.size > 0) return;
      clearTimeout(this.#timer);
      this.#timer = undefined;
    };
  }

  #serve(): void {
    this.#timer = undefined;
    const now = performance.now();
    while (this.#waiters.size > 0 && (this.#times.at(-1) ?? Number.POSITIVE_INFINITY) <= now) {
      if (this.#times.pop()! < now - VALID_MS) {
        this.#hasExpired = true;
        continue;
      }
      const waiter = this.#waiters.keys().next().value!;
      this.#waiters.delete(waiter);
      this.#used++;
      waiter.resolve();
    }
    if (this.#waiters.size === 0) return;
    const runsOut = this.#times.length === 0 || (this.#used > 1 && this.#times[0]! < now + VALID_MS);
    // A request blocks the thread, so the calls that were just permitted start first.
    if (runsOut) this.#timer = setTimeout(() => this.#request(), 0);
    else this.#timer = setTimeout(() => this.#serve(), Math.min(DELAY_MS_MAX, Math.ceil(this.#times.at(-1)! - now)));
  }

  /** Asks for twice as many permits if all were used, and otherwise for slightly more than were used. */
  #request(): void {
    const [{ ask }, { limitId, calls, perMs }] = this.#waiters.entries().next().value!;
    const wanted = this.#hasExpired ? Math.ceil(1.1 * this.#used) : 2 * this.#granted;
    try {
      const { delaysMs = [] } = ask({
        op: "permits",
        limitId,
        intervalMs: (perMs + Math.min(MARGIN * perMs, MARGIN_MS_MAX)) / calls,
        count: Math.min(PERMITS_MAX, Math.max(this.#waiters.size, wanted)),
        spreadMs: this.#hasExpired ? performance.now() - this.#requestedAt : undefined,
      });
      const now = performance.now();
      this.#times = [...this.#times, ...delaysMs.map((delayMs) => now + delayMs)].sort((a, b) => b - a);
      [this.#requestedAt, this.#granted, this.#used, this.#hasExpired] = [now, delaysMs.length, 0, false];
    } catch (error) {
      for (const waiter of this.#waiters.keys()) waiter.reject(error);
      this.#waiters.clear();
    }
    this.#serve();
  }
}
