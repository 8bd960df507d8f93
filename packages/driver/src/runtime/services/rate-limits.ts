/**
 * The application's rate limits. A limit divides time into evenly spaced moments, and gives each to at most one task.
 * Tasks ask for the moments of a short period at once.
 */

import type { LimitUse } from "@volley/engine/runtime/calls/call-host.js";
import type { CallsRequest } from "@volley/engine/wire/messages.js";
import { HttpError } from "../../net/http-error.js";

/** A longer period saves requests, but wastes more permits when a slot has no further calls to make. */
const PERIOD_MS = 200;
/** With a shorter interval, the numbers of the moments could exceed the safe integers. */
const INTERVAL_MS_MIN = 0.001;
/** These bound the memory that a hostile executor can occupy, and are far above what tasks ask for. */
const LIMITS_MAX = 10_000;
const BOOKED_MAX = 1_000_000;

/** A task that has made a request. */
export interface Requester {
  readonly taskId: number;
  isRunning(): boolean;
}

interface Limit {
  /** The time of moment 0. */
  readonly originMs: number;
  readonly intervalMs: number;
  readonly taken: Set<number>;
  lastTaken: number;
  /** The tasks that use all of their permits, which share the limit equally. */
  readonly saturated: Map<number, Requester>;
}

/** What single calls and pauses have reserved of a limit. */
interface Bookings {
  freeAtMs: number;
  pausedUntilMs: number;
  /** The calls that still count, oldest first, and the sum of their weights. */
  readonly recent: { readonly untilMs: number; readonly weight: number }[];
  weight: number;
}

type PermitsRequest = Extract<CallsRequest["request"], { op: "permits" }>;

export class RateLimits {
  readonly #idToLimit = new Map<number, Limit>();
  readonly #idToBookings = new Map<number, Bookings>();
  readonly #limitsMax: number;

  constructor(limitsMax = LIMITS_MAX) {
    this.#limitsMax = limitsMax;
  }

  /** Returns the earliest time at which a call fits into all of its limits, and reserves it. */
  book(uses: readonly LimitUse[], nowMs: number): number {
    let atMs = nowMs;
    const all = this.#bookingsOf(
      uses.map(({ limitId }) => limitId),
      nowMs,
    );
    for (const [index, { limitId, calls, weight }] of uses.entries()) {
      const bookings = all[index]!;
      const limit = this.#idToLimit.get(limitId);
      const { recent } = bookings;
      atMs = Math.max(atMs, bookings.freeAtMs, limit ? limit.originMs + (limit.lastTaken + 1) * limit.intervalMs : 0);
      while (
        recent.length > 0 &&
        (recent[0]!.untilMs <= atMs || bookings.weight + weight > calls || recent.length >= BOOKED_MAX)
      ) {
        const oldest = recent.shift()!;
        bookings.weight -= oldest.weight;
        atMs = Math.max(atMs, oldest.untilMs);
      }
    }
    for (const [index, { calls, perMs, weight }] of uses.entries()) {
      const bookings = all[index]!;
      bookings.freeAtMs = atMs + (weight * perMs) / calls;
      bookings.recent.push({ untilMs: atMs + perMs, weight });
      bookings.weight += weight;
    }
    return atMs;
  }

  /** Allows no call for `delayMs`, and returns the time at which the last pause of these limits ends. */
  pause(limitIds: readonly number[], delayMs: number, nowMs: number): number {
    const all = this.#bookingsOf(limitIds, nowMs);
    for (const bookings of delayMs > 0 ? all : []) {
      bookings.pausedUntilMs = Math.max(bookings.pausedUntilMs, nowMs + delayMs);
      bookings.freeAtMs = Math.max(bookings.freeAtMs, bookings.pausedUntilMs);
    }
    return Math.max(0, ...all.map(({ pausedUntilMs }) => pausedUntilMs));
  }

  #bookingsOf(limitIds: readonly number[], nowMs: number): Bookings[] {
    for (const [id, { freeAtMs, recent }] of this.#idToBookings) {
      if (nowMs > Math.max(freeAtMs, recent.at(-1)?.untilMs ?? 0)) this.#idToBookings.delete(id);
    }
    if (this.#idToBookings.size >= this.#limitsMax)
      throw new HttpError(422, "PROTOCOL", "too many rate limits are in use");
    return limitIds.map((id) => {
      const bookings = this.#idToBookings.get(id) ?? { freeAtMs: 0, pausedUntilMs: 0, recent: [], weight: 0 };
      this.#idToBookings.set(id, bookings);
      return bookings;
    });
  }

  /** Returns the times at which the task may make a call. There is at least one. */
  grant({ limitId, intervalMs, count, spreadMs }: PermitsRequest, task: Requester, nowMs: number): number[] {
    let booked = 0;
    for (const [id, limit] of this.#idToLimit) {
      if (nowMs >= limit.originMs + (limit.lastTaken + 1) * limit.intervalMs) this.#idToLimit.delete(id);
      else booked += limit.taken.size;
    }
    if (booked >= BOOKED_MAX || (this.#idToLimit.size >= this.#limitsMax && !this.#idToLimit.has(limitId)))
      throw new HttpError(422, "PROTOCOL", "too many rate limits or permits are in use");
    const limit = this.#idToLimit.get(limitId) ?? {
      ...{ originMs: nowMs, intervalMs: Math.max(INTERVAL_MS_MIN, intervalMs), lastTaken: 0 },
      ...{ taken: new Set<number>(), saturated: new Map<number, Requester>() },
    };
    this.#idToLimit.set(limitId, limit);
    const { originMs, taken, saturated } = limit;
    const first = Math.ceil(
      (Math.max(nowMs, this.#idToBookings.get(limitId)?.freeAtMs ?? 0) - originMs) / limit.intervalMs,
    );
    for (const moment of taken) {
      if (moment < first) taken.delete(moment);
    }
    for (const [taskId, other] of saturated) {
      if (taskId === task.taskId || !other.isRunning()) saturated.delete(taskId);
    }
    const stride = Math.max(saturated.size + 1, Math.min(spreadMs ?? 0, PERIOD_MS) / limit.intervalMs / count);
    if (spreadMs === undefined) saturated.set(task.taskId, task);
    const granted = Math.max(1, Math.min(count, Math.round(PERIOD_MS / limit.intervalMs / stride)));
    let moment = first;
    // The first free moment anchors the others, so that they stay spread out when the limit is booked ahead.
    while (taken.has(moment)) moment++;
    const anchor = moment;
    return Array.from({ length: granted }, (_, index) => {
      moment = Math.max(moment, anchor + Math.floor(index * stride));
      while (taken.has(moment)) moment++;
      taken.add(moment);
      limit.lastTaken = Math.max(limit.lastTaken, moment);
      return originMs + moment * limit.intervalMs;
    });
  }
}
