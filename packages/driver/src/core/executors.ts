/**
 * The executor registry: live executors, the attempts assigned to each, and fenced incarnations.
 *
 * An executor runs tasks in arrival order, `slots` at a time. The driver can therefore infer which tasks have started:
 * the first `slots` tasks, then one more whenever a task ends.
 */

import { assert } from "@volley/engine/lib/assert.js";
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
  launchFailuresInRow: number;
  /** The number of partitions that failed here and then succeeded elsewhere, minus later successes here. */
  blames: number;
  /** Fetch failures in which this executor was the reader or the source, with the other executor and the time. */
  readonly strikes: { readonly against: Executor; readonly at: number }[];
  /** When the `excluded` state expires. */
  excludedUntil: number;
  /** In the `decommissioning` state, the announced shutdown time. */
  leavesAt: number;
}

export class Executors {
  readonly #byId = new Map<string, Executor>();
  /** Used to iterate over all executors. In registration order, except where removals have reordered it. */
  readonly #all: Executor[] = [];
  readonly #placeOf = new Map<number, number>();
  readonly #fenced = new Set<string>();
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
  get stayingCount(): number {
    return this.#all.length - this.decommissioningCount;
  }

  get(executorId: string): Executor | undefined {
    return this.#byId.get(executorId);
  }

  /** Looks up an executor by `index`. Returns undefined once it is lost. */
  at(index: number): Executor | undefined {
    const place = this.#placeOf.get(index);
    return place === undefined ? undefined : this.#all[place];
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
    assert(Number.isInteger(slots) && slots >= 1, "an executor has a slot or more");
    const executor: Executor = {
      index: this.#nextIndex++,
      executorId,
      incarnation,
      slots,
      host,
      state: "new",
      lastHeardAt: now,
      attempts: new Map(),
      startedCount: 0,
      queued: new Queue(),
      backoffUntil: Number.NEGATIVE_INFINITY,
      recentMs: 0,
      launchFailuresInRow: 0,
      blames: 0,
      strikes: [],
      excludedUntil: Number.NEGATIVE_INFINITY,
      leavesAt: Number.POSITIVE_INFINITY,
    };
    this.#byId.set(executorId, executor);
    this.#placeOf.set(executor.index, this.#all.length);
    this.#all.push(executor);
    this.#hosts.set(host, (this.#hosts.get(host) ?? 0) + 1);
    return executor;
  }

  /** Removes the executor and fences its incarnation. */
  remove(executor: Executor): void {
    assert(this.#byId.get(executor.executorId) === executor, "an executor is removed once");
    this.#byId.delete(executor.executorId);
    const place = this.#placeOf.get(executor.index) as number;
    this.#placeOf.delete(executor.index);
    const last = this.#all.pop() as Executor;
    if (last !== executor) {
      this.#all[place] = last;
      this.#placeOf.set(last.index, place);
    }
    const left = (this.#hosts.get(executor.host) as number) - 1;
    if (left === 0) this.#hosts.delete(executor.host);
    else this.#hosts.set(executor.host, left);
    this.#fenced.add(fenceKey(executor.executorId, executor.incarnation));
    if (this.#fenced.size > FENCED_MAX) this.#fenced.delete(this.#fenced.values().next().value as string);
  }

  /** Assigns an attempt to a free slot, or to the executor's queue if there is none. */
  give(executor: Executor, attempt: Attempt, now: number): void {
    executor.attempts.set(attempt.order.taskId, attempt);
    if (executor.startedCount < executor.slots) {
      executor.startedCount++;
      attempt.startedAt = now;
    } else executor.queued.push(attempt);
  }

  /** Removes an ended attempt and passes its slot to the next queued one. */
  takeBack(executor: Executor, attempt: Attempt, now: number): void {
    assert(executor.attempts.delete(attempt.order.taskId), "an attempt ends once");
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
      this.#byId.size === this.#all.length && this.#placeOf.size === this.#all.length,
      "executors are listed once",
    );
    let excluded = 0;
    let decommissioning = 0;
    for (const [place, executor] of this.#all.entries()) {
      assert(this.#placeOf.get(executor.index) === place, "an executor's place is known");
      assert(this.#byId.get(executor.executorId) === executor, "an executor is found by its id");
      assert(executor.state !== "new" && executor.state !== "lost", "a known executor lives");
      if (executor.state === "excluded") excluded++;
      if (executor.state === "decommissioning") decommissioning++;
      let started = 0;
      for (const attempt of executor.attempts.values()) {
        assert(attempt.executor === executor, "an attempt is where it was sent");
        assert(
          attempt.state === "launched" || attempt.state === "killing",
          "an executor holds attempts that have not ended",
        );
        if (attempt.startedAt >= 0) started++;
      }
      assert(started === executor.startedCount, "started attempts are counted");
      assert(started <= executor.slots, "no more tasks run than there are slots");
      assert(started === executor.slots || started === executor.attempts.size, "nothing waits beside a free slot");
    }
    assert(excluded === this.excludedCount, "excluded executors are counted");
    assert(decommissioning === this.decommissioningCount, "executors that leave are counted");
  }
}

function fenceKey(executorId: string, incarnation: string): string {
  return JSON.stringify([executorId, incarnation]);
}
