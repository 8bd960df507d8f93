/**
 * The application's rate limits. A task either asks for the permits of a short period at once (`grant`), or books each call
 * (`book`), which it must if calls have weights or several limits. Both may use one limit, so each starts after what the other
 * has reserved.
 */

import type { LimitUse } from "@volley/engine/runtime/calls/call-host.js";
import type { CallsRequest } from "@volley/engine/wire/messages.js";
import { HttpError } from "../../net/http-error.js";
import { BOOKED_MAX, CallBookings } from "./call-bookings.js";
import { PermitGrid, type Requester } from "./permit-grid.js";

/** It bounds the memory that a hostile executor can occupy, and is far above what tasks ask for. */
const LIMITS_MAX = 10_000;

type PermitsRequest = Extract<CallsRequest["request"], { op: "permits" }>;

export class RateLimits {
  readonly #idToGrid = new Map<number, PermitGrid>();
  readonly #idToBookings = new Map<number, CallBookings>();
  readonly #limitsMax: number;

  constructor(limitsMax = LIMITS_MAX) {
    this.#limitsMax = limitsMax;
  }

  /** Returns the times at which the task may make a call. There is at least one. */
  grant({ limitId, intervalMs, count, spreadMs }: PermitsRequest, task: Requester, nowMs: number): number[] {
    let booked = 0;
    for (const [id, grid] of this.#idToGrid) {
      if (nowMs >= grid.freeAtMs) this.#idToGrid.delete(id);
      else booked += grid.takenCount;
    }
    if (booked >= BOOKED_MAX || (this.#idToGrid.size >= this.#limitsMax && !this.#idToGrid.has(limitId)))
      throw new HttpError(422, "PROTOCOL", "too many rate limits or permits are in use");
    const grid = this.#idToGrid.get(limitId) ?? new PermitGrid(nowMs, intervalMs);
    this.#idToGrid.set(limitId, grid);
    return grid.grant(task, count, spreadMs, Math.max(nowMs, this.#idToBookings.get(limitId)?.freeAtMs ?? 0));
  }

  /** Returns the earliest time at which a call fits into all of its limits, and reserves it. */
  book(uses: readonly LimitUse[], nowMs: number): number {
    this.#forgetIdleBookings(nowMs);
    let atMs = nowMs;
    for (const use of uses) {
      const afterPermitsMs = this.#idToGrid.get(use.limitId)?.freeAtMs ?? 0;
      atMs = this.#bookingsOf(use.limitId).makeRoom(use, Math.max(atMs, afterPermitsMs));
    }
    for (const use of uses) this.#bookingsOf(use.limitId).add(use, atMs);
    return atMs;
  }

  /** Allows no call for `delayMs`, and returns the time at which the last pause of these limits ends. A delay of 0 only asks. */
  pause(limitIds: readonly number[], delayMs: number, nowMs: number): number {
    this.#forgetIdleBookings(nowMs);
    const all = limitIds.map((id) => this.#bookingsOf(id));
    if (delayMs > 0) {
      for (const bookings of all) bookings.pauseUntil(nowMs + delayMs);
    }
    return Math.max(0, ...all.map(({ pausedUntilMs }) => pausedUntilMs));
  }

  #forgetIdleBookings(nowMs: number): void {
    for (const [id, bookings] of this.#idToBookings) {
      if (bookings.isIdle(nowMs)) this.#idToBookings.delete(id);
    }
    if (this.#idToBookings.size >= this.#limitsMax)
      throw new HttpError(422, "PROTOCOL", "too many rate limits are in use");
  }

  #bookingsOf(limitId: number): CallBookings {
    const bookings = this.#idToBookings.get(limitId) ?? new CallBookings();
    this.#idToBookings.set(limitId, bookings);
    return bookings;
  }
}
