/**
 * Chooses a pending partition for an executor with delay scheduling (Zaharia et al. 2010). The order of preference is:
 * a retry, a partition cached on the executor, a partition whose file is on its host, a partition with no preferred location,
 * and, after a short wait, a partition that prefers another location.
 *
 * Lists are cleaned up lazily, as in Spark's TaskSetManager: a partition may be in several lists, so its state is
 * checked when it is dequeued. In the common case of a stage without preferences, a cursor replaces the lists.
 */

import type { Executor } from "./executors.js";
import { RETRY_SCAN_MAX } from "./limits.js";
import { Queue } from "./queue.js";

export const PENDING = 0;

/** A partition's preferred locations. Contains only live executors and hosts. */
export interface Preference {
  readonly executors: readonly Executor[];
  readonly hosts: readonly string[];
}

interface Retry {
  readonly index: number;
  /** Index of the executor it failed on. */
  readonly failedOn: number;
  readonly avoidedHosts: readonly string[];
  /** The earliest time of the retry. */
  readonly since: number;
}

/**
 * The locality level allowed in `take`. "any" allows non-local partitions once the wait has expired; "all" allows them
 * immediately.
 */
export type LocalityLevel = "local" | "any" | "all";

export interface LocalityLimits {
  readonly localityWaitMs: number;
  readonly retryElsewhereMs: number;
}

const ALLOWS_ALL = (_index: number): boolean => true;

export class PendingTasks {
  readonly #states: Uint8Array;
  readonly #limits: LocalityLimits;
  #preferenceOf: ((index: number) => Preference) | undefined;
  /** Partitions from this index on have not been visited yet. */
  #cursor = 0;
  readonly #requeued = new Queue<number>();
  readonly #retries = new Queue<Retry>();
  /** The partitions in `#retries`, which the other lists must skip. */
  readonly #retrying = new Set<number>();
  readonly #byExecutor = new Map<number, Queue<number>>();
  readonly #byHost = new Map<string, Queue<number>>();
  /** Partitions with no preferred location. */
  readonly #noPreference = new Queue<number>();
  /** When an executor was first left idle because of locality, or -1 if none has been. */
  #waitingSince = -1;

  /** `states` holds each partition's state (PENDING or other) by index, and is shared with the task set. */
  constructor(states: Uint8Array, limits: LocalityLimits, preferenceOf?: (index: number) => Preference) {
    this.#states = states;
    this.#limits = limits;
    this.restart(preferenceOf);
  }

  /** Rebuilds the lists from all pending partitions. */
  restart(preferenceOf?: (index: number) => Preference): void {
    this.#preferenceOf = preferenceOf;
    this.#cursor = 0;
    this.#waitingSince = -1;
    for (const queue of [this.#requeued, this.#retries, this.#noPreference]) queue.clear();
    this.#retrying.clear();
    this.#byExecutor.clear();
    this.#byHost.clear();
    if (preferenceOf === undefined) return;
    for (let index = 0; index < this.#states.length; index++) {
      if (this.#states[index] === PENDING) this.#addToLists(index, preferenceOf(index));
    }
    if (this.#byExecutor.size === 0 && this.#byHost.size === 0) {
      this.#preferenceOf = undefined;
      this.#noPreference.clear();
    }
  }

  /** Queues a partition again after an interruption that does not count as a failure. */
  requeue(index: number): void {
    this.#requeued.push(index);
    if (this.#preferenceOf !== undefined) this.#addToLists(index, this.#preferenceOf(index));
  }

  /** Queues a failed partition for a retry from the time `since`, preferably on another executor and not on `avoidedHosts`. */
  retry(index: number, failedOn: Executor, since: number, avoidedHosts: readonly string[] = []): void {
    this.#retries.push({ index, failedOn: failedOn.index, avoidedHosts, since });
    this.#retrying.add(index);
  }

  /** Called when the executor gets no more tasks. Partitions that preferred it can then run anywhere. */
  evict(executor: Executor, isHostAvailable: boolean): void {
    this.#removeList(this.#byExecutor, executor.index);
    if (!isHostAvailable) this.#removeList(this.#byHost, executor.host);
  }

  /**
   * Returns a pending partition for the executor, or -1. `isOnly` means that there is no other executor for a retry to
   * wait for. `allows` says whether a failed partition may be retried on the executor's host.
   */
  take(executor: Executor, now: number, level: LocalityLevel, isOnly: boolean, allows = ALLOWS_ALL): number {
    if (this.#retries.size > 0) {
      const retry = this.#takeRetry(executor, now, isOnly, allows);
      if (retry >= 0) return retry;
    }
    if (this.#preferenceOf === undefined) return this.#takeAny();
    const local = this.#takeLocal(executor);
    if (local >= 0) return local;
    const unpreferred = this.#pop(this.#noPreference);
    if (unpreferred >= 0 || level === "local") return unpreferred;
    if (level === "all") return this.#takeAny();
    if (this.#waitingSince < 0) this.#waitingSince = now;
    return now - this.#waitingSince >= this.#limits.localityWaitMs ? this.#takeAny() : -1;
  }

  #takeLocal(executor: Executor): number {
    const own = this.#byExecutor.get(executor.index);
    if (own !== undefined) {
      const index = this.#pop(own);
      if (index >= 0) return index;
      this.#byExecutor.delete(executor.index);
    }
    const near = this.#byHost.get(executor.host);
    if (near === undefined) return -1;
    const index = this.#pop(near);
    if (index < 0) this.#byHost.delete(executor.host);
    return index;
  }

  #takeRetry(executor: Executor, now: number, isOnly: boolean, allows: typeof ALLOWS_ALL): number {
    for (let offset = 0; offset < this.#retries.size && offset < RETRY_SCAN_MAX;) {
      const retry = this.#retries.at(offset) as Retry;
      if (this.#states[retry.index] !== PENDING) {
        this.#retries.take(offset);
        this.#retrying.delete(retry.index);
        continue;
      }
      const isElsewhere = retry.failedOn !== executor.index && !retry.avoidedHosts.includes(executor.host);
      const waitMs = isOnly || isElsewhere ? 0 : this.#limits.retryElsewhereMs;
      if (now - retry.since >= waitMs && allows(retry.index)) {
        this.#retries.take(offset);
        this.#retrying.delete(retry.index);
        return retry.index;
      }
      offset++;
    }
    return -1;
  }

  #takeAny(): number {
    const again = this.#pop(this.#requeued);
    if (again >= 0) return again;
    while (this.#cursor < this.#states.length) {
      const index = this.#cursor++;
      if (this.#isAvailable(index)) return index;
    }
    return -1;
  }

  #isAvailable(index: number): boolean {
    return this.#states[index] === PENDING && !this.#retrying.has(index);
  }

  #addToLists(index: number, preference: Preference): void {
    for (const executor of preference.executors) pushTo(this.#byExecutor, executor.index, index);
    for (const host of preference.hosts) pushTo(this.#byHost, host, index);
    if (preference.executors.length === 0 && preference.hosts.length === 0) this.#noPreference.push(index);
  }

  #removeList<K>(lists: Map<K, Queue<number>>, key: K): void {
    const list = lists.get(key);
    if (list === undefined) return;
    for (let index = this.#pop(list); index >= 0; index = this.#pop(list)) this.#noPreference.push(index);
    lists.delete(key);
  }

  #pop(queue: Queue<number>): number {
    for (let index = queue.shift(); index !== undefined; index = queue.shift()) {
      if (this.#isAvailable(index)) return index;
    }
    return -1;
  }
}

function pushTo<K>(lists: Map<K, Queue<number>>, key: K, index: number): void {
  const list = lists.get(key);
  if (list !== undefined) list.push(index);
  else {
    const created = new Queue<number>();
    created.push(index);
    lists.set(key, created);
  }
}
