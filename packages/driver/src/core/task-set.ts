/**
 * The tasks of an active stage: which partitions are pending, running or done, and how often each has failed. Uses a
 * few bytes per task.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import type { Attempt } from "./attempt.js";
import type { Executor } from "./executors.js";
import { type LocalityLimits, PENDING, PendingTasks, type Preference } from "./locality.js";
import type { MapOutputData } from "./map-outputs.js";
import { Queue } from "./queue.js";
import { RetryHosts } from "./retry-hosts.js";
import { Runtimes } from "./speculation.js";

const RUNNING = 1;
/** Barrier stages only: the task succeeded and will be accepted once all the others have. */
const HELD = 2;
const DONE = 3;
/** Pending, but must run in isolation. */
const ISOLATED = 4;

/**
 * Allowed transitions, as a bitmask of target states per source state. This state machine is separate from those in
 * `transitions.ts` because it uses one byte per task, to scale to a million tasks.
 */
const MAY_FOLLOW: readonly number[] = [
  /* PENDING */ 1 << RUNNING,
  /* RUNNING */ (1 << PENDING) | (1 << HELD) | (1 << DONE) | (1 << ISOLATED),
  /* HELD */ (1 << PENDING) | (1 << DONE),
  /* DONE */ 1 << PENDING,
  /* ALONE */ 1 << RUNNING,
];

export interface HeldResult {
  readonly attempt: Attempt;
  readonly mapOutput: MapOutputData | undefined;
}

export class TaskSet {
  readonly size: number;
  readonly #states: Uint8Array;
  readonly #failures: Uint8Array;
  readonly pending: PendingTasks;
  pendingCount: number;
  doneCount: number;
  /** Attempts that were launched and are not being killed. */
  readonly running = new Set<Attempt>();
  /** Slow attempts waiting for a speculative copy. Some may already have ended. */
  readonly slow = new Queue<Attempt>();
  readonly runtimes = new Runtimes();
  /** Partitions that may have crashed an executor or exhausted its memory. Their later attempts run in isolation. */
  readonly suspects = new Set<number>();
  readonly #isolated = new Queue<number>();
  /** The executors on which each failed partition has failed. */
  readonly failedOn = new Map<number, Executor[]>();
  /** The executors that cannot load the stage's native addons, with their errors. */
  readonly incompatible = new Map<Executor, Failure>();
  readonly retryHosts = new RetryHosts(this.incompatible);
  /** Since when all executors have been incompatible. */
  unrunnableSince: number | undefined;
  /** The number of executor losses per partition that did not count as failures. */
  readonly #losses = new Map<number, number>();
  readonly held = new Map<number, HeldResult>();

  constructor(
    size: number,
    isDone: (index: number) => boolean,
    limits: LocalityLimits,
    preferenceOf?: (index: number) => Preference,
  ) {
    this.size = size;
    this.#states = new Uint8Array(size);
    this.#failures = new Uint8Array(size);
    this.doneCount = 0;
    for (let index = 0; index < size; index++) {
      if (!isDone(index)) continue;
      this.#states[index] = DONE;
      this.doneCount++;
    }
    this.pendingCount = size - this.doneCount;
    this.pending = new PendingTasks(this.#states, limits, preferenceOf);
  }

  /** The number of partitions waiting to run in isolation. */
  get isolatedCount(): number {
    return this.#isolated.size;
  }

  get hasWork(): boolean {
    return this.pendingCount > 0 || this.slow.size > 0;
  }

  isPending(index: number): boolean {
    return this.#states[index] === PENDING;
  }

  isDone(index: number): boolean {
    return this.#states[index] === DONE;
  }

  failureCount(index: number): number {
    return this.#failures[index]!;
  }

  /** Records a failure of the partition and returns its failure count. */
  countFailure(index: number, on: Executor): number {
    const count = Math.min(255, this.#failures[index]! + 1);
    this.#failures[index] = count;
    const executors = this.failedOn.get(index);
    if (executors === undefined) this.failedOn.set(index, [on]);
    else if (!executors.includes(on)) executors.push(on);
    return count;
  }

  /** Records an executor loss that does not count as a failure, and returns the partition's number of such losses. */
  countLoss(index: number): number {
    const count = (this.#losses.get(index) ?? 0) + 1;
    this.#losses.set(index, count);
    return count;
  }

  start(attempt: Attempt): void {
    if (attempt.otherAttempt === undefined) this.#move(attempt.index, RUNNING);
    this.running.add(attempt);
  }

  /** Removes the attempt from the running set. Unlinks and returns the partition's other running attempt, if any. */
  end(attempt: Attempt): Attempt | undefined {
    assert(this.running.delete(attempt), "an attempt ends once");
    const otherAttempt = attempt.otherAttempt;
    if (otherAttempt === undefined) return undefined;
    otherAttempt.otherAttempt = undefined;
    attempt.otherAttempt = undefined;
    return otherAttempt;
  }

  hold(index: number, result: HeldResult): void {
    this.#move(index, HELD);
    this.held.set(index, result);
  }

  complete(index: number): void {
    this.#move(index, DONE);
  }

  /** Moves a partition from RUNNING, HELD or DONE to PENDING. The caller must add it to the pending lists. */
  reopen(index: number): void {
    this.#move(index, PENDING);
  }

  /** Queues a partition whose attempt has ended to run in isolation. */
  isolate(index: number): void {
    this.#move(index, ISOLATED);
    this.#isolated.push(index);
  }

  /** The partition that `takeIsolated` returns next. */
  get nextIsolated(): number | undefined {
    return this.#isolated.at(0);
  }

  /** Dequeues a partition that is waiting to run in isolation. */
  takeIsolated(): number {
    const index = this.#isolated.shift();
    assert(index !== undefined, "a partition is waiting to run in isolation");
    return index;
  }

  /** Resets every partition to pending. All attempts must have ended. */
  restart(preferenceOf?: (index: number) => Preference): void {
    assert(this.running.size === 0, "a task set is only restarted when none of its tasks are running");
    this.#states.fill(PENDING);
    this.pendingCount = this.size;
    this.doneCount = 0;
    this.held.clear();
    this.slow.clear();
    this.#isolated.clear();
    this.pending.restart(preferenceOf);
  }

  #move(index: number, to: number): void {
    const from = this.#states[index]!;
    assert((MAY_FOLLOW[from]! >> to) & 1, `a partition's state goes from ${from} to ${to}`);
    this.#states[index] = to;
    if (from === PENDING) this.pendingCount--;
    if (to === PENDING) this.pendingCount++;
    if (from === DONE) this.doneCount--;
    if (to === DONE) this.doneCount++;
    if (from === HELD) this.held.delete(index);
  }

  validate(): void {
    const counts = [0, 0, 0, 0, 0];
    for (const state of this.#states) counts[state] = counts[state]! + 1;
    assert(
      counts[PENDING] === this.pendingCount && counts[DONE] === this.doneCount,
      "pending and done partitions are counted",
    );
    assert(counts[HELD] === this.held.size, "held results are kept");
    assert(counts[ISOLATED] === this.#isolated.size, "partitions that must run alone are listed");
    const runningIndices = new Set<number>();
    for (const attempt of this.running) {
      runningIndices.add(attempt.index);
      assert(attempt.state === "launched", "a running attempt is launched");
      assert(this.#states[attempt.index] === RUNNING, "a running attempt's partition is running");
      if (attempt.otherAttempt === undefined) continue;
      assert(
        attempt.otherAttempt.otherAttempt === attempt && attempt.otherAttempt.index === attempt.index,
        "an attempt and its speculative copy refer to each other",
      );
      assert(
        attempt.otherAttempt.executor !== attempt.executor,
        "an attempt and its speculative copy run on different executors",
      );
      assert(this.running.has(attempt.otherAttempt), "an attempt and its speculative copy are both running");
    }
    assert(runningIndices.size === counts[RUNNING], "each running partition has an attempt");
  }
}
