/**
 * Reads and stores cached partitions for the tasks of this executor. A task that finds no copy of a partition takes the
 * partition's lock at the driver before computing it (the driver's `partition-locks.ts`); other tasks poll until there
 * is a copy to read or the lock is theirs.
 *
 * Releases are sent in the executor's reports, behind the changes of blocks, so the next owner of a lock always learns
 * about the copy that the previous owner stored.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { type BlockId, parseBlockName } from "@volley/engine/wire/block-id.js";
import type { ExecutorAddress, LockRelease, LockReply, LockRequest } from "@volley/engine/wire/messages.js";
import type { BlockManager } from "../blocks/block-manager.js";
import type { BlockLocation } from "../shared/slot-messages.js";
import type { BlockClient } from "./block-client.js";

/** The interval between requests for a lock doubles up to this limit. */
const POLL_MAX_MS = 50;

export interface CacheAccessDependencies {
  readonly executorId: string;
  readonly blocks: BlockManager;
  readonly client: BlockClient;
  readonly requestLock: (request: Omit<LockRequest, "executorId" | "epoch">) => Promise<LockReply>;
  readonly releaseLock: (release: LockRelease) => void;
  /** Sends the additional replicas that the storage level requires. */
  readonly replicate: (name: string, bytes: Uint8Array, level: StorageLevel) => Promise<void>;
}

/** A lock that a task holds or is waiting for. */
interface Lock {
  readonly lockId: number;
  readonly taskId: number;
  readonly name: string;
  wasRequested: boolean;
  mustCommit: boolean;
  /** Executors that have a copy, according to the driver, but could not deliver it. */
  unreadable: string[];
}

export class CacheAccess {
  readonly #dependencies: CacheAccessDependencies;
  /** The locks of running tasks, and the slot of each. */
  readonly #lockToSlotId = new Map<Lock, number>();
  #lockIds = 0;

  constructor(dependencies: CacheAccessDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Finds a partition that is not on this executor. Resolves with undefined when the task must compute it, and then the
   * task holds the lock. `knownHolders` had copies when the task was launched, and are tried first.
   */
  async read(
    slotId: number,
    taskId: number,
    name: string,
    knownHolders: Promise<readonly ExecutorAddress[]>,
  ): Promise<BlockLocation | undefined> {
    const lock = this.#lockOf(slotId, name) ?? this.#addLock(slotId, taskId, name);
    const location = (await this.#findCopy(lock, await knownHolders)) ?? (await this.#acquire(lock));
    if (location !== undefined) this.#release(lock);
    return location;
  }

  /** Stores a computed partition and releases its lock. Resolves with the other copy if another attempt was first. */
  async put(slotId: number, name: string, bytes: Uint8Array, level: StorageLevel): Promise<boolean | BlockLocation> {
    const { blocks, replicate } = this.#dependencies;
    const lock = this.#lockOf(slotId, name);
    const other = (lock === undefined ? undefined : await this.#commit(lock)) ?? blocks.locate(name);
    if (other !== undefined) {
      this.unlock(slotId, name);
      return other;
    }
    // From here on the lock outlives the task, because the write and the replication go on if the task is killed.
    if (lock !== undefined && !this.#lockToSlotId.delete(lock)) throw taskEnded();
    const stored = blocks.putCached(partitionId(name), bytes, level);
    void stored
      .then((isStored) => (isStored && level.replication > 1 ? replicate(name, bytes, level) : undefined))
      .finally(() => lock && this.#sendRelease(lock, lock.unreadable));
    return stored;
  }

  unlock(slotId: number, name: string): void {
    const lock = this.#lockOf(slotId, name);
    if (lock !== undefined) this.#release(lock);
  }

  /** Releases the locks of the slot's task, which has ended, and stops waiting for any. */
  unlockAll(slotId: number): void {
    for (const [lock, owner] of this.#lockToSlotId) {
      if (owner === slotId) this.#release(lock);
    }
  }

  #lockOf(slotId: number, name: string): Lock | undefined {
    for (const [lock, owner] of this.#lockToSlotId) {
      if (owner === slotId && lock.name === name) return lock;
    }
    return undefined;
  }

  #addLock(slotId: number, taskId: number, name: string): Lock {
    const lock: Lock = {
      lockId: this.#lockIds++,
      taskId,
      name,
      wasRequested: false,
      mustCommit: false,
      unreadable: [],
    };
    this.#lockToSlotId.set(lock, slotId);
    return lock;
  }

  /** Resolves with a copy of the partition, or with undefined when the lock is held and there is no copy. */
  async #acquire(lock: Lock): Promise<BlockLocation | undefined> {
    for (let delayMs = 1; ; delayMs = Math.min(2 * delayMs, POLL_MAX_MS)) {
      const { isGranted, mustCommit, holders } = await this.#request(lock, "acquire");
      lock.mustCommit = mustCommit;
      const location = await this.#findCopy(lock, holders);
      if (location !== undefined || isGranted) return location;
      await sleep(delayMs);
    }
  }

  /** Resolves with undefined when the task may store its result, and otherwise with the copy that it must use. */
  async #commit(lock: Lock): Promise<BlockLocation | undefined> {
    while (lock.mustCommit && !(await this.#request(lock, "commit")).isGranted) {
      const location = await this.#acquire(lock);
      if (location !== undefined) return location;
    }
    return undefined;
  }

  async #request(lock: Lock, step: LockRequest["step"]): Promise<LockReply> {
    while (this.#lockToSlotId.has(lock)) {
      lock.wasRequested = true;
      try {
        return await this.#dependencies.requestLock({
          lockId: lock.lockId,
          taskId: lock.taskId,
          block: lock.name,
          step,
        });
      } catch (error) {
        // The driver may be busy with the user's script. If it is gone, this executor ends.
        if (!VolleyError.is(error, "FETCH_FAILED")) throw error;
        await sleep(POLL_MAX_MS);
      }
    }
    throw taskEnded();
  }

  async #findCopy(lock: Lock, holders: readonly ExecutorAddress[]): Promise<BlockLocation | undefined> {
    const { blocks, client, executorId } = this.#dependencies;
    lock.unreadable = [];
    for (const address of blocks.locate(lock.name) === undefined ? holders : []) {
      if (address.executorId === executorId) continue;
      try {
        const bytes = await client.block(address, lock.name);
        if (bytes !== undefined) return { at: "memory", bytes };
      } catch (error) {
        if (!VolleyError.is(error)) throw error;
        lock.unreadable.push(address.executorId);
      }
    }
    return blocks.locate(lock.name);
  }

  #release(lock: Lock): void {
    if (this.#lockToSlotId.delete(lock)) this.#sendRelease(lock, []);
  }

  #sendRelease({ lockId, name, wasRequested }: Lock, staleOn: string[]): void {
    if (wasRequested) this.#dependencies.releaseLock({ lockId, block: partitionId(name), staleOn });
  }
}

function partitionId(name: string): BlockId & { kind: "rdd" } {
  const id = parseBlockName(name);
  assert(id?.kind === "rdd", "cached blocks are partitions of an RDD");
  return id;
}

function taskEnded(): VolleyError {
  return new VolleyError("CANCELLED", "the task ended while it was waiting for a cached partition");
}
