/**
 * Decides how long the requests to one store are repeated. The time counts from the start of the outage, so that a
 * task's next attempt, or the cleanup after a failed save, does not wait all over again.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import type { RetryDeadline } from "../http/retry-request.js";

const WARN_AFTER_MS = 10_000;
/** The limit on an outage after a cancellation. A commit still outlasts a short fault, and the process ends soon. */
const CANCELLED_TIMEOUT_MS = 5_000;
/** Waiting requests fail more often than this, so a failure after such a pause belongs to a new outage. */
const PAUSE_MS_MAX = 30_000;

const actionSignal = new AsyncLocalStorage<AbortSignal | undefined>();

/** Runs `body`, whose requests stop waiting for an unavailable store soon after `signal` is aborted. */
export function withStorageSignal<T>(signal: AbortSignal | undefined, body: () => T): T {
  return actionSignal.run(signal, body);
}

/** What a process tells the driver, which warns once for all processes. */
type OutageChange = { readonly outage: string } | { readonly isAvailableAgain: true };

export class Outage {
  /** How long an outage may last. It applies once the store has answered, because until then its address may be wrong. */
  timeoutMs: number | undefined;
  /** The longest delay between two attempts of a request. */
  maxDelayMs: number | undefined;
  hasAnswered = false;
  readonly #stopping: AbortSignal | undefined;
  readonly #report: (change: OutageChange) => void;
  #answeredAt = Number.NEGATIVE_INFINITY;
  #isReported = false;
  #current: { readonly startedAt: number; failedAt: number; hasWarned: boolean } | undefined;

  constructor(stopping: AbortSignal | undefined, report: (change: OutageChange) => void) {
    this.#stopping = stopping;
    this.#report = report;
  }

  onAnswer(): void {
    this.hasAnswered = true;
    this.#answeredAt = performance.now();
    this.#current = undefined;
    if (this.#isReported) this.#report({ isAvailableAgain: true });
    this.#isReported = false;
  }

  /**
   * Warns if the store answers nothing for a while after a request was sent. A frozen store fails no request until that
   * times out, which can take minutes. Returns the timer, which the end of the request must clear.
   */
  watchForSilence(): NodeJS.Timeout {
    const sentAt = performance.now();
    const check = () => {
      if (this.#answeredAt < sentAt) this.#warn(`it has answered no request for ${WARN_AFTER_MS / 1000} s`);
    };
    return setTimeout(check, WARN_AFTER_MS).unref();
  }

  #warn(outage: string): void {
    this.#isReported = true;
    this.#report({ outage });
  }

  /** Whether the application is stopping, and has already waited long enough for this store. */
  get isAbandoned(): boolean {
    const { startedAt = 0, failedAt = 0 } = this.#current ?? {};
    return this.#stopping?.aborted === true && failedAt - startedAt >= CANCELLED_TIMEOUT_MS;
  }

  /** Returns the deadline of a request that starts now. */
  deadline(): RetryDeadline {
    const requestedAt = performance.now();
    const signals = [this.#stopping ?? [], actionSignal.getStore() ?? []].flat();
    let firstFailedAt: number | undefined;
    return {
      interruptions: () => signals.filter((signal) => !signal.aborted),
      maxDelayMs: () => this.maxDelayMs,
      remainingMs: (error) => {
        if (!this.hasAnswered || this.timeoutMs === undefined) return undefined;
        const now = performance.now();
        const isCancelled = signals.some((signal) => signal.aborted);
        // After a cancellation, the time that the request has spent without an answer counts too.
        firstFailedAt ??= isCancelled ? requestedAt : now;
        if (this.#current === undefined || now - this.#current.failedAt > PAUSE_MS_MAX)
          this.#current = { startedAt: isCancelled ? firstFailedAt : now, failedAt: now, hasWarned: false };
        const outage = this.#current;
        outage.failedAt = now;
        // One request may keep failing while the store answers others.
        const waitedMs = now - Math.min(firstFailedAt, outage.startedAt);
        const remainingMs = Math.min(this.timeoutMs, isCancelled ? CANCELLED_TIMEOUT_MS : this.timeoutMs) - waitedMs;
        if (outage.hasWarned || remainingMs <= 0) return remainingMs;
        if (waitedMs < WARN_AFTER_MS) return Math.min(remainingMs, WARN_AFTER_MS - waitedMs);
        outage.hasWarned = true;
        this.#warn(error.message);
        return remainingMs;
      },
    };
  }
}
