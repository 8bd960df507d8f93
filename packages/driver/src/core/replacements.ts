/**
 * Maintains the requested number of executors, within a replacement budget. Also fails jobs when
 * there are no executors and none are expected.
 */

import type { CoreState } from "./core-state.js";

export class Replacements {
  readonly #state: CoreState;
  /** Executors to keep alive. */
  #wanted: number;
  /** Executors that were requested and have neither registered nor failed. */
  #starting: number;
  #startDeadline = Number.POSITIVE_INFINITY;
  /** Executors requested since the last successful task. */
  #consecutiveRequests = 0;
  /** No executor is requested before this time. */
  #notBefore = Number.NEGATIVE_INFINITY;
  #noneSince: number | undefined;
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

  /** Sets the target for dynamic allocation. Growth replaces no executor, so it does not use up the budget. */
  setTarget(target: number): void {
    const growth = target - Math.max(this.#wanted, this.#state.executors.activeCount + this.#starting);
    if (growth > 0) this.#consecutiveRequests -= growth;
    this.#wanted = target;
  }

  registered(): void {
    if (this.#starting > 0) this.#starting--;
    if (this.#starting === 0) this.#startDeadline = Number.POSITIVE_INFINITY;
    this.#noneSince = undefined;
  }

  startFailed(detail: string): void {
    if (this.#starting > 0) this.#starting--;
    this.#lastDetail = detail;
    this.#notBefore = this.#state.now + this.#state.limits.startBackoffMs;
  }

  pending(detail: string): void {
    this.#pendingDetail = detail;
  }

  lost(detail: string): void {
    this.#lastDetail = detail;
    this.requestMissing();
  }

  /** Resets the replacement budget after a task succeeds, which shows that executors work. */
  progressed(): void {
    this.#consecutiveRequests = 0;
  }

  /** Requests missing executors, as far as the budget allows. */
  requestMissing(): void {
    const { limits, executors, now } = this.#state;
    if (now < this.#notBefore) return;
    const missing = this.#wanted - executors.activeCount - this.#starting;
    const count = Math.min(missing, limits.replacementsMax - this.#consecutiveRequests);
    if (count <= 0) return;
    this.#starting += count;
    this.#consecutiveRequests += count;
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
    }
    this.requestMissing();
    this.#failJobsWithoutExecutors();
  }

  #failJobsWithoutExecutors(): void {
    const { limits, executors, jobs, now } = this.#state;
    if (executors.count > 0) {
      this.#noneSince = undefined;
      return;
    }
    this.#noneSince ??= now;
    const isBudgetExhausted =
      this.#wanted > 0 && this.#starting === 0 && this.#consecutiveRequests >= limits.replacementsMax;
    for (const job of jobs.values()) {
      const waited = now - Math.max(this.#noneSince, job.submittedAt);
      if (!isBudgetExhausted && waited < limits.noExecutorsMs) continue;
      const why = isBudgetExhausted
        ? `${this.#consecutiveRequests} executors were started in a row and none of them finished a task`
        : `there has been no executor for ${Math.round(waited / 1000)} s`;
      const last = this.#lastDetail === "" ? "" : `; the last one: ${this.#lastDetail}`;
      const pending = this.#starting === 0 || this.#pendingDetail === "" ? "" : `; ${this.#pendingDetail}`;
      const message = why + last + pending;
      this.#state.failJob(job, { code: "NO_EXECUTORS", message, details: {} });
    }
  }
}
