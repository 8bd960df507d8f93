/**
 * Decides which task may compute a persisted partition, so that the partition has one value across all executors.
 *
 * A lock lasts until its executor releases it or is lost. A task that holds a lock only ever asks for locks on
 * ancestors of that partition, and lineage has no cycles, so waiting tasks cannot deadlock.
 *
 * A speculative attempt exists to overtake a slow task, so it shares the lock instead of waiting. Tasks must then commit
 * before they store their result: the first to commit keeps the lock, and the others read what it stores.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";

/** The number of releases remembered per executor, to recognize a delayed or duplicated request for a released lock. */
const RELEASES_RETAINED = 1024;

export interface LockAttempt<Executor> {
  readonly block: string;
  readonly executor: Executor;
  /** Unique within the executor. Repeating a request with the same id has no further effect. */
  readonly lockId: number;
}

interface Lock<Executor> {
  owners: readonly LockAttempt<Executor>[];
  isCommitted: boolean;
}

export class PartitionLocks<Executor extends object> {
  readonly #isAlive: (executor: Executor) => boolean;
  readonly #blockToLock = new Map<string, Lock<Executor>>();
  readonly #executorToReleased = new WeakMap<Executor, BoundedMap<number, true>>();

  constructor(isAlive: (executor: Executor) => boolean) {
    this.#isAlive = isAlive;
  }

  /** Returns whether the caller may compute the partition. */
  acquire(attempt: LockAttempt<Executor>, isSpeculative: boolean): boolean {
    if (this.#executorToReleased.get(attempt.executor)?.has(attempt.lockId) === true) return false;
    const lock = this.#liveLock(attempt.block) ?? { owners: [], isCommitted: false };
    if (lock.owners.some((owner) => isSame(owner, attempt))) return true;
    if (lock.owners.length > 0 && (!isSpeculative || lock.isCommitted)) return false;
    lock.owners = [...lock.owners, attempt];
    this.#blockToLock.set(attempt.block, lock);
    return true;
  }

  /** Returns whether the caller may store its result. If so, the other owners lose the lock. */
  commit(attempt: LockAttempt<Executor>): boolean {
    const lock = this.#liveLock(attempt.block);
    if (lock?.owners.some((owner) => isSame(owner, attempt)) !== true) return false;
    lock.owners = [attempt];
    lock.isCommitted = true;
    return true;
  }

  release(attempt: LockAttempt<Executor>): void {
    const released = this.#executorToReleased.get(attempt.executor) ?? new BoundedMap<number, true>(RELEASES_RETAINED);
    this.#executorToReleased.set(attempt.executor, released.set(attempt.lockId, true));
    this.#liveLock(attempt.block, attempt);
  }

  /** The lock on a block after removing lost executors and `released` from its owners; undefined if none is left. */
  #liveLock(block: string, released?: LockAttempt<Executor>): Lock<Executor> | undefined {
    const lock = this.#blockToLock.get(block);
    if (lock === undefined) return undefined;
    lock.owners = lock.owners.filter((owner) => this.#isAlive(owner.executor) && !isSame(owner, released));
    if (lock.owners.length > 0) return lock;
    this.#blockToLock.delete(block);
    return undefined;
  }
}

function isSame<Executor>(a: LockAttempt<Executor>, b: LockAttempt<Executor> | undefined): boolean {
  return a.executor === b?.executor && a.lockId === b.lockId;
}
