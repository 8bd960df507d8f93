/** Detects unresponsive executors and missing tasks from heartbeats and timeouts. */

import type { Attempt } from "./attempt.js";
import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";

export class Liveness {
  readonly #state: CoreState;
  /** No executor can time out before this time. */
  #nextSilentCheck = Number.NEGATIVE_INFINITY;

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Any message from an executor is a sign of life. */
  recordContact(executor: Executor): void {
    executor.lastHeardAt = this.#state.now;
  }

  /**
   * Reconciles the tasks that an executor reports with the tasks assigned to it. Returns the attempts that have gone
   * unreported for so long that their launch or completion message must have been lost. Sends (or resends) kill
   * requests for tasks that should not be running.
   */
  heartbeat(executor: Executor, runningTaskIds: readonly number[]): Attempt[] {
    const { now, limits } = this.#state;
    for (const taskId of runningTaskIds) {
      const attempt = executor.attempts.get(taskId);
      if (attempt === undefined) this.#state.requestKill(executor, taskId, "the driver no longer tracks it");
      else {
        attempt.seenAt = now;
        if (attempt.state === "killing") this.#resendKill(attempt);
      }
    }
    const missing: Attempt[] = [];
    for (const attempt of executor.attempts.values()) {
      if (now - attempt.seenAt >= limits.missingTaskMs) missing.push(attempt);
    }
    return missing;
  }

  /**
   * Resends a kill request that may have been lost. This is throttled, because the first request may still be in
   * flight.
   */
  #resendKill(attempt: Attempt): void {
    const { now, limits } = this.#state;
    if (now - attempt.killRequestedAt < limits.killRepeatMs) return;
    attempt.killRequestedAt = now;
    this.#state.requestKill(attempt.executor, attempt.order.taskId, "the driver already requested a kill");
  }

  /** Returns the executors whose heartbeats have timed out. */
  silent(): Executor[] {
    const { now, limits, executors } = this.#state;
    if (now < this.#nextSilentCheck) return [];
    const silent: Executor[] = [];
    let oldest = now;
    for (const executor of executors.all) {
      if (now - executor.lastHeardAt >= limits.heartbeatTimeoutMs) silent.push(executor);
      else oldest = Math.min(oldest, executor.lastHeardAt);
    }
    this.#nextSilentCheck = oldest + limits.heartbeatTimeoutMs;
    return silent;
  }

  /** Returns the executors with a task that did not stop within the kill grace period. */
  ignoringKills(): Executor[] {
    const { pendingKills: killings, now } = this.#state;
    const ignoringKills = new Set<Executor>();
    for (let first = killings.peek(); first !== undefined; first = killings.peek()) {
      const { attempt, deadline } = first;
      if (attempt.state === "killing" && now < deadline) break;
      killings.shift();
      if (attempt.state === "killing" && attempt.executor.state !== "lost") ignoringKills.add(attempt.executor);
    }
    return [...ignoringKills];
  }
}
