/**
 * A slot's share of a rate limit. The rule: no window of `perMs` holds more than `calls` calls of all slots, however late
 * timers and replies are.
 *
 * The driver hands out permits. Each is a moment on its clock at which one call may start, and it expires shortly after. The
 * moments are spread over a period that is longer than `perMs` by a margin, and a permit is valid for less than that margin.
 * For 10 calls in 1,000 ms, the margin is 50 ms, so the moments are 105 ms apart, and each is valid for 40 ms:
 *
 *     permit            1st        2nd          ...    11th
 *     may start at      0 to 40    105 to 145   ...    1,050 to 1,090
 *
 * Even if the first call is late and the eleventh is on time, they are 1,010 ms apart. A slot that is blocked from 100 to 150
 * loses the second permit and waits for a later one. So a delay lowers the rate, and never causes a burst.
 *
 * `waitForPermit` gets permits in batches, which saves a request for each call. `startWhenBooked` asks for one moment at a time,
 * because that depends on the call's weight in each of its limits. The driver's side is runtime/services/rate-limits.ts.
 *
 * When changing this file, keep a permit's validity below the margin, and await nothing between reading the clock and starting
 * the call. permits.test.ts checks the rule under random delays.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { DELAY_MS_MAX } from "@volley/engine/lib/retry.js";
import type { LimitUse, RateLimit } from "@volley/engine/runtime/calls/call-host.js";
import { PERMITS_MAX } from "@volley/engine/wire/limits.js";
import type { AskDriver } from "./ask-driver.js";
import { DriverClock } from "./driver-clock.js";

/** The next batch is requested this long before the current one ends. */
const PREFETCH_MS = 40;
/** A permit is used only if the driver has reported no pause within this time. */
const PAUSE_CHECK_MS = 100;
/** The period is stretched by this share, within the two bounds. Timers are not precise enough for a smaller margin. */
const MARGIN = 0.05;
const MARGIN_MS_MIN = 5;
const MARGIN_MS_MAX = 500;
/** The share of the margin that allows for late timers. The rest allows for varying network delays. */
const VALID_SHARE = 0.8;
/** Late calls are not bunched over more than this time, or half the interval if that is longer. */
const BUNCH_MS_MAX = 40;
/** The number of limits whose unused permits are kept for the slot's next task. */
const LIMITS_MAX = 64;

export interface Waiter {
  readonly ask: AskDriver;
  /** Makes the call. It starts synchronously, because its permit could expire before a later microtask runs. */
  start(): void;
  reject(error: unknown): void;
}

const idToPermits = new BoundedMap<number, Permits>(LIMITS_MAX);
const clock = new DriverClock();

/** Returns the time between two permits, and the time for which each is valid. */
function timingOf({ calls, perMs }: RateLimit): { intervalMs: number; validMs: number } {
  const marginMs = marginOf(perMs);
  const intervalMs = (perMs + marginMs) / calls;
  return { intervalMs, validMs: Math.min(VALID_SHARE * marginMs, Math.max(BUNCH_MS_MAX, intervalMs / 2)) };
}

function marginOf(perMs: number): number {
  return Math.max(MARGIN_MS_MIN, Math.min(MARGIN * perMs, MARGIN_MS_MAX));
}

/** Books a moment for one call, and starts the call then. A moment that is missed, or falls into a pause, is given up. */
export async function startWhenBooked(
  given: readonly LimitUse[],
  ask: AskDriver,
  sleep: (milliseconds: number) => Promise<void>,
  start: () => void,
): Promise<void> {
  const uses = given.map((use) => ({ ...use, perMs: use.perMs + marginOf(use.perMs) }));
  const validMs = VALID_SHARE * Math.min(...given.map(({ perMs }) => marginOf(perMs)));
  for (;;) {
    await sleep(0);
    const atMs = clock.ask(ask, { op: "book", uses }).timesMs![0]!;
    if (atMs > clock.now() + PREFETCH_MS) {
      await sleep(atMs - PREFETCH_MS - clock.now());
      if (atMs < pauseLimits(uses, 0, ask)) continue;
    }
    if (atMs > clock.now()) await sleep(atMs - clock.now());
    if (clock.now() <= atMs + validMs) return start();
  }
}

/** Pauses the limits for all slots, and returns the end of the pause. Other slots learn of it within PAUSE_CHECK_MS. */
export function pauseLimits(limits: readonly { limitId: number }[], delayMs: number, ask: AskDriver): number {
  const limitIds = limits.map(({ limitId }) => limitId);
  const untilMs = clock.ask(ask, { op: "pause", limitIds, delayMs: Math.min(delayMs, DELAY_MS_MAX) }).timesMs![0]!;
  for (const id of limitIds) idToPermits.get(id)?.dropBefore(untilMs);
  return untilMs;
}

/** Queues a waiter for a permit. Returns a function that withdraws it. */
export function waitForPermit(limit: RateLimit, waiter: Waiter): () => void {
  return idToPermits.getOrCreate(limit.limitId, () => new Permits()).add(waiter, limit);
}

/**
 * The unused permits of one limit, and the calls that wait for them in order. While calls wait, one timer is set: for `#serve`
 * at the next permit's moment, or for `#request` if the permits run out. `#request` ends by calling `#serve`.
 */
class Permits {
  readonly #waiters = new Map<Waiter, RateLimit>();
  /** The moments of the unused permits on the driver's clock, the latest first. */
  #times: number[] = [];
  #timer: NodeJS.Timeout | undefined;
  /** These describe the time since the last request, and determine the next one. */
  #requestedAt = 0;
  #granted = 0;
  #used = 0;
  #hasExpired = false;
  /** The last time, on the driver's clock, at which the permits were known not to fall into a pause. */
  #checkedAt = 0;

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

  dropBefore(untilMs: number): void {
    this.#times = this.#times.filter((atMs) => atMs >= untilMs);
  }

  /** Starts a call for each permit that is due and has not expired, and sets the timer. */
  #serve(): void {
    this.#timer = undefined;
    this.#checkForPause();
    const dueUntil = clock.now();
    while (this.#waiters.size > 0 && (this.#times.at(-1) ?? Number.POSITIVE_INFINITY) <= dueUntil) {
      const [waiter, limit] = this.#waiters.entries().next().value!;
      // The clock is read again, because the previous call may have blocked the thread.
      if (this.#times.pop()! < clock.now() - timingOf(limit).validMs) {
        this.#hasExpired = true;
        continue;
      }
      this.#waiters.delete(waiter);
      this.#used++;
      waiter.start();
    }
    if (this.#waiters.size === 0) return;
    const now = clock.now();
    const runsOut = this.#times.length === 0 || (this.#used > 1 && this.#times[0]! < now + PREFETCH_MS);
    // A request blocks the thread, so the calls that were just permitted start first.
    if (runsOut) {
      this.#timer = setTimeout(() => this.#request(), 0);
      return;
    }
    const nextAt = this.#times.at(-1)!;
    // The check is made ahead of time, so that the permit does not expire meanwhile.
    const needsCheck = nextAt > this.#checkedAt + PAUSE_CHECK_MS && nextAt > now + PREFETCH_MS;
    const delayMs = Math.ceil(nextAt - now - (needsCheck ? PREFETCH_MS : 0));
    this.#timer = setTimeout(() => this.#serve(), Math.max(0, Math.min(DELAY_MS_MAX, delayMs)));
  }

  /** Gives up the permits that fall into a pause, which a call in another slot may have started. */
  #checkForPause(): void {
    const first = this.#waiters.entries().next().value;
    const nextAt = this.#times.at(-1);
    const now = clock.now();
    if (first === undefined || nextAt === undefined || nextAt > now + PREFETCH_MS) return;
    if (Math.max(now, nextAt) <= this.#checkedAt + PAUSE_CHECK_MS) return;
    try {
      pauseLimits([first[1]], 0, first[0].ask);
      this.#checkedAt = clock.now();
    } catch (error) {
      this.#rejectAll(error);
    }
  }

  #rejectAll(error: unknown): void {
    for (const waiter of this.#waiters.keys()) waiter.reject(error);
    this.#waiters.clear();
  }

  /** Asks for twice as many permits if all were used, and otherwise for slightly more than were used. */
  #request(): void {
    const [{ ask }, limit] = this.#waiters.entries().next().value!;
    const wanted = this.#hasExpired ? Math.ceil(1.1 * this.#used) : 2 * this.#granted;
    try {
      const { timesMs = [] } = clock.ask(ask, {
        op: "permits",
        limitId: limit.limitId,
        intervalMs: timingOf(limit).intervalMs,
        count: Math.min(PERMITS_MAX, Math.max(this.#waiters.size, wanted)),
        spreadMs: this.#hasExpired ? performance.now() - this.#requestedAt : undefined,
      });
      const now = performance.now();
      // The driver grants no permit in a pause, but earlier permits may be in one.
      if (this.#times.length === 0) this.#checkedAt = clock.now();
      this.#times = [...this.#times, ...timesMs].sort((a, b) => b - a);
      this.#requestedAt = now;
      this.#granted = timesMs.length;
      this.#used = 0;
      this.#hasExpired = false;
    } catch (error) {
      this.#rejectAll(error);
    }
    this.#serve();
  }
}
