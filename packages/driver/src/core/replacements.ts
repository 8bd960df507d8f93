/**
 * Maintains the requested number of executors. It backs off while replacements keep failing, but never gives up, because
 * most outages end. Also fails jobs that have waited too long for an executor.
 */

import type { CoreState } from "./core-state.js";

/** The longest back-off, as a multiple of `startBackoffMs`. Jobs must not wait long once an outage has ended. */
const BACKOFF_FACTOR_MAX = 16;

export class Replacements {
  readonly #state: CoreState;
  /** Executors to keep alive. */
  #wanted: number;
  /** Executors that were requested and have neither registered nor failed. */
  #starting: number;
  #startDeadline = Number.POSITIVE_INFINITY;
  /** The times of the latest failed starts and losses since the last successful task, oldest first. */
  #failureTimes: number[] = [];
  /** The recent requests that were followed by a failure. Executors that are requested together count once. */
  #failedRequests = 0;
  #hasRequested = false;
  /** The time of the first failure since the last successful task. */
  #failingSince = 0;
  /** No executor is requested before this time. */
  #notBefore = Number.NEGATIVE_INFINITY;
  #noneSince: number | undefined;
  /** Since when more executors have been starting than the target needs. */
  #surplusSince: number | undefined;
  #lastDetail = "";
  /** Kept apart from `lastDetail`, so that a replacement that is still starting does not hide why the last one failed. */
  #pendingDetail = "";

  constructor(state: CoreState) {
    this.#state = state;
    this.#wanted = state.limits.localExecutors;
    // The runtime starts the first ones.
    this.#starting = this.#wanted;
  }

  /** Changes the target number of executors. After a decrease, executors that exit are not replaced. */
  request(change: number): void {
    this.#wanted = Math.max(0, this.#wanted + change);
    this.requestMissing();
  }

  get target(): number {
    return this.#wanted;
  }

  /** Whether an executor is starting, or will be requested. */
  get expectsExecutors(): boolean {
    return this.#starting > 0 || this.#wanted > 0;
  }

  get startingCount(): number {
    return this.#starting;
  }

  /** Sets the target for dynamic allocation, and withdraws the requests that have exceeded it for `graceMs`. */
  setTarget(target: number, graceMs: number): void {
    const { executors, now } = this.#state;
    this.#wanted = target;
    const count = this.#starting - Math.max(0, target - executors.activeCount);
    this.#surplusSince = count > 0 ? (this.#surplusSince ?? now) : undefined;
    if (this.#surplusSince === undefined || now - this.#surplusSince < graceMs) return;
    this.#starting -= count;
    if (this.#starting === 0) this.#startDeadline = Number.POSITIVE_INFINITY;
    this.#state.emit({ type: "withdrawExecutors", count });
  }

  registered(): void {
    if (this.#starting > 0) this.#starting--;
    if (this.#starting === 0) this.#startDeadline = Number.POSITIVE_INFINITY;
    this.#noneSince = undefined;
  }

  startFailed(detail: string): void {
    if (this.#starting > 0) this.#starting--;
    this.#lastDetail = detail;
    this.#recordFailure(this.#state.limits.startBackoffMs);
  }

  pending(detail: string): void {
    this.#pendingDetail = detail;
  }

  lost(detail: string, wasDecommissioned: boolean): void {
    this.#lastDetail = detail;
    if (!wasDecommissioned) this.#recordFailure(0);
    this.requestMissing();
  }

  /** Ends the back-off after a task succeeds, which shows that executors work. */
  progressed(): void {
    this.#failedRequests = 0;
    this.#hasRequested = false;
    if (this.#failureTimes.length > 0) this.#failureTimes = [];
  }

  #recordFailure(delayMinMs: number): void {
    const { limits, now } = this.#state;
    if (now - (this.#failureTimes.at(-1) ?? now) > limits.replacementWindowMs) this.#failedRequests = 0;
    if (this.#failureTimes.length === 0) this.#failingSince = now;
    this.#failureTimes = [...this.#failureTimes.slice(-limits.replacementsMax), now];
    if (this.#hasRequested) this.#failedRequests++;
    this.#hasRequested = false;
    const excess = this.#failedRequests - limits.replacementsMax;
    const backoffMs = Math.max(1, limits.startBackoffMs) * Math.min(2 ** excess, BACKOFF_FACTOR_MAX);
    // A wait is never extended, or a steady trickle of losses would prevent all requests.
    if (now >= this.#notBefore) this.#notBefore = now + (excess < 0 ? delayMinMs : backoffMs);
  }

  /** Requests missing executors, unless it is backing off. */
  requestMissing(): void {
    const { limits, executors, now } = this.#state;
    if (now < this.#notBefore) return;
    const count = this.#wanted - executors.activeCount - this.#starting;
    if (count <= 0) return;
    this.#starting += count;
    this.#hasRequested = true;
    this.#startDeadline = now + limits.startTimeoutMs;
    this.#state.emit({ type: "startExecutors", count });
  }

  tick(): void {
    const { limits, now } = this.#state;
    if (this.#starting > 0 && this.#startDeadline === Number.POSITIVE_INFINITY)
      this.#startDeadline = now + limits.startTimeoutMs;
    if (now >= this.#startDeadline) {
      this.#lastDetail = `${this.#starting} executors did not register within ${limits.startTimeoutMs} ms`;
      this.#starting = 0;
      this.#startDeadline = Number.POSITIVE_INFINITY;
      this.#recordFailure(0);
    }
    this.#failJobsWithoutExecutors();
    this.requestMissing();
  }

  #failJobsWithoutExecutors(): void {
    const { limits, executors, jobs, now } = this.#state;
    if (executors.count > 0) {
      this.#noneSince = undefined;
      return;
    }
    this.#noneSince ??= now;
    const failsEarly = limits.failsJobsEarly && this.#wanted > 0 && this.#starting === 0;
    for (const job of jobs.values()) {
      const waited = now - Math.max(this.#noneSince, job.submittedAt);
      // Executors that register and die at once would otherwise keep a job waiting forever.
      const sawAllFail =
        this.#failureTimes.length > limits.replacementsMax && this.#failureTimes[0]! >= job.submittedAt;
      const givesUp =
        sawAllFail && (failsEarly || now - Math.max(this.#failingSince, job.submittedAt) >= limits.noExecutorsMs);
      if (!givesUp && waited < (limits.pendingExecutorsMs ?? limits.noExecutorsMs)) continue;
      const why = givesUp
        ? `${limits.replacementsMax} executors were started in a row and none of them finished a task`
        : `there has been no executor for ${Math.round(waited / 1000)} s`;
      const last = this.#lastDetail === "" ? "" : `; the last one: ${this.#lastDetail}`;
      const pending = this.#starting === 0 || this.#pendingDetail === "" ? "" : `; ${this.#pendingDetail}`;
      const message = why + last + pending;
      this.#state.failJob(job, { code: "NO_EXECUTORS", message, details: {} });
    }
  }
}
