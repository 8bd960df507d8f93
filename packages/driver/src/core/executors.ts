/**
 * The executor registry: live executors, the attempts assigned to each, and fenced incarnations.
 *
 * An executor runs tasks in arrival order, `slots` at a time. The driver can therefore infer which tasks have started:
 * the first `slots` tasks, then one more whenever a task ends.
 */

import { assert } from "@volley/engine/lib/assert.js";
import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import type { Attempt } from "./attempt.js";
import { FENCED_MAX } from "./limits.js";
import { Queue } from "./queue.js";
import type { ExecutorState } from "./transitions.js";

export interface Executor {
  /** Unique across all incarnations and never reused. */
  readonly index: number;
  readonly executorId: string;
  readonly incarnation: string;
  readonly slots: number;
  readonly host: string;
  state: ExecutorState;
  lastHeardAt: number;
  /** When the executor registered, or its latest attempt ended. */
  idleSince: number;
  /** Assigned attempts that have not ended, by task id, in launch order. */
  readonly attempts: Map<number, Attempt>;
  /** The number of `attempts` that hold a slot. */
  startedCount: number;
  /** The attempts that are waiting for a slot. Some entries may already have ended. */
  readonly queued: Queue<Attempt>;
  /** Approximate run time of recent tasks in milliseconds, or 0 until the first task ends. */
  recentMs: number;
  /** No tasks are launched before this time. Set after a launch request could not be delivered. */
  backoffUntil: number;
  consecutiveLaunchFailures: number;
  /** The number of partitions that failed here and then succeeded elsewhere, minus later successes here. */
  blames: number;
  /** Fetch failures in which this executor was the reader or the source, with the other executor and the time. */
  readonly strikes: { readonly against: Executor; readonly at: number }[];
  /** Whether the executor has failed to load a native addon. */
  isOtherPlatform: boolean;
  /** When the `excluded` state expires. */
  excludedUntil: number;
  /** In the `decommissioning` state, the announced shutdown time. */
  shutdownAt: number;
}

export class Executors {
  readonly #byId = new Map<string, Executor>();
  /** Used to iterate over all executors. In registration order, except where removals have reordered it. */
  readonly #all: Executor[] = [];
  readonly #positionOf = new Map<number, number>();
  readonly #fenced = new BoundedMap<string, true>(FENCED_MAX);
  readonly #hosts = new Map<string, number>();
  #nextIndex = 0;
  /** The number of excluded executors. */
  excludedCount = 0;
  /** The number of decommissioning executors. */
  decommissioningCount = 0;

  get all(): readonly Executor[] {
    return this.#all;
  }

  get count(): number {
    return this.#all.length;
  }

  /** The number of executors that are not decommissioning. */
  get activeCount(): number {
    return this.#all.length - this.decommissioningCount;
  }

  get(executorId: string): Executor | undefined {
    return this.#byId.get(executorId);
  }

  /** Looks up an executor by `index`. Returns undefined once it is lost. */
  at(index: number): Executor | undefined {
    const position = this.#positionOf.get(index);
    return position === undefined ? undefined : this.#all[position];
  }

  /** Returns the live executor if the incarnation matches. Messages from other incarnations are stale. */
  current(executorId: string, incarnation: string): Executor | undefined {
    const executor = this.#byId.get(executorId);
    return executor?.incarnation === incarnation ? executor : undefined;
  }

  isFenced(executorId: string, incarnation: string): boolean {
    return this.#fenced.has(fenceKey(executorId, incarnation));
  }

  hasHost(host: string): boolean {
    return this.#hosts.has(host);
  }

  add(executorId: string, incarnation: string, slots: number, host: string, now: number): Executor {
    assert(!this.#byId.has(executorId), "one incarnation of an executor at a time");
    assert(Number.isInteger(slots) && slots >= 1, "an executor has at least one slot");
    const executor: Executor = {
      index: this.#nextIndex++,
      executorId,
      incarnation,
      slots,
      host,
      state: "new",
      lastHeardAt: now,
      idleSince: now,
      attempts: new Map(),
      startedCount: 0,
      queued: new Queue(),
      backoffUntil: Number.NEGATIVE_INFINITY,
      recentMs: 0,
      consecutiveLaunchFailures: 0,
      blames: 0,
      strikes: [],
      isOtherPlatform: false,
      excludedUntil: Number.NEGATIVE_INFINITY,
      shutdownAt: Number.POSITIVE_INFINITY,
    };
    this.#byId.set(executorId, executor);
    this.#positionOf.set(executor.index, this.#all.length);
    this.#all.push(executor);
    this.#hosts.set(host, (this.#hosts.get(host) ?? 0) + 1);
    return executor;
  }

  /** Removes the executor and fences its incarnation. */
  remove(executor: Executor): void {
    assert(this.#byId.get(executor.executorId) === executor, "an executor is removed once");
    this.#byId.delete(executor.executorId);
    const position = this.#positionOf.get(executor.index) as number;
    this.#positionOf.delete(executor.index);
    const last = this.#all.pop() as Executor;
    if (last !== executor) {
      this.#all[position] = last;
      this.#positionOf.set(last.index, position);
    }
    const left = (this.#hosts.get(executor.host) as number) - 1;
    if (left === 0) this.#hosts.delete(executor.host);
    else this.#hosts.set(executor.host, left);
    this.#fenced.set(fenceKey(executor.executorId, executor.incarnation), true);
  }

  /** Assigns an attempt to a free slot, or to the executor's queue if there is none. */
  assign(executor: Executor, attempt: Attempt, now: number): void {
    executor.attempts.set(attempt.order.taskId, attempt);
    if (executor.startedCount < executor.slots) {
      executor.startedCount++;
      attempt.startedAt = now;
    } else executor.queued.push(attempt);
  }

  /** Removes an ended attempt and passes its slot to the next queued one. */
  takeBack(executor: Executor, attempt: Attempt, now: number): void {
    assert(executor.attempts.delete(attempt.order.taskId), "an attempt ends once");
    executor.idleSince = now;
    if (attempt.startedAt < 0) return;
    executor.startedCount--;
    for (let next = executor.queued.shift(); next !== undefined; next = executor.queued.shift()) {
      if (!executor.attempts.has(next.order.taskId)) continue;
      next.startedAt = now;
      executor.startedCount++;
      return;
    }
  }

  validate(): void {
    assert(
      this.#byId.size === this.#all.length && this.#positionOf.size === this.#all.length,
      "executors are listed once",
    );
    let excluded = 0;
    let decommissioning = 0;
    for (const [position, executor] of this.#all.entries()) {
      assert(this.#positionOf.get(executor.index) === position, "an executor's position is indexed");
      assert(this.#byId.get(executor.executorId) === executor, "an executor is found by its id");
      assert(executor.state !== "new" && executor.state !== "lost", "a registered executor is alive");
      if (executor.state === "excluded") excluded++;
      if (executor.state === "decommissioning") decommissioning++;
      let started = 0;
      for (const attempt of executor.attempts.values()) {
        assert(attempt.executor === executor, "an attempt is on the executor it was sent to");
        assert(
          attempt.state === "launched" || attempt.state === "killing",
          "an executor holds attempts that have not ended",
        );
        if (attempt.startedAt >= 0) started++;
      }
      assert(started === executor.startedCount, "started attempts are counted");
      assert(started <= executor.slots, "no more tasks run than there are slots");
      assert(
        started === executor.slots || started === executor.attempts.size,
        "no attempt is queued while a slot is free",
      );
    }
    assert(excluded === this.excludedCount, "excluded executors are counted");
    assert(decommissioning === this.decommissioningCount, "decommissioning executors are counted");
  }
}

function fenceKey(executorId: string, incarnation: string): string {
  return JSON.stringify([executorId, incarnation]);
}
