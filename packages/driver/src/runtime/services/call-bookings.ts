/** What single calls and pauses have reserved of one rate limit. Unlike permits, such calls may have a weight, such as their tokens. */

import type { LimitUse } from "@volley/engine/runtime/calls/call-host.js";

/** It bounds the memory that a hostile executor can occupy, and is far above what tasks ask for. */
export const BOOKED_MAX = 1_000_000;

export class CallBookings {
  /** No call may start before this time. */
  freeAtMs = 0;
  pausedUntilMs = 0;
  /** The calls that still count against the limit, oldest first. */
  readonly #recent: { readonly untilMs: number; readonly weight: number }[] = [];
  #recentWeight = 0;

  /** Whether the limit is as free as if it had never been used. */
  isIdle(nowMs: number): boolean {
    return nowMs > Math.max(this.freeAtMs, this.#recent.at(-1)?.untilMs ?? 0);
  }

  /**
   * Returns the earliest time from `fromMs` on at which a call fits, and forgets the calls that no longer count then. With 100
   * tokens a minute and a call of 60 at 0 s, one of 50 fits at 60 s, although even spacing alone would allow it at 36 s.
   */
  makeRoom({ calls, weight }: LimitUse, fromMs: number): number {
    const recent = this.#recent;
    let atMs = Math.max(fromMs, this.freeAtMs);
    for (let oldest = recent[0]; oldest !== undefined; oldest = recent[0]) {
      const isFull = this.#recentWeight + weight > calls || recent.length >= BOOKED_MAX;
      if (!isFull && oldest.untilMs > atMs) break;
      recent.shift();
      this.#recentWeight -= oldest.weight;
      atMs = Math.max(atMs, oldest.untilMs);
    }
    return atMs;
  }

  /** `atMs` must be no earlier than the result of `makeRoom`. */
  add({ calls, perMs, weight }: LimitUse, atMs: number): void {
    this.freeAtMs = atMs + (weight * perMs) / calls;
    this.#recent.push({ untilMs: atMs + perMs, weight });
    this.#recentWeight += weight;
  }

  pauseUntil(untilMs: number): void {
    this.pausedUntilMs = Math.max(this.pausedUntilMs, untilMs);
    this.freeAtMs = Math.max(this.freeAtMs, this.pausedUntilMs);
  }
}
