/**
 * Execution memory of the running task. Storage and execution share one budget, tracked in shared memory, so a
 * reservation needs no message unless cached blocks must be evicted.
 *
 * As in Spark's unified memory manager, each of n active tasks gets at most 1/n of the memory that storage cannot
 * claim, so that the first task cannot take it all. A task with less than 1/2n waits for others to spill or finish.
 */

import { assert } from "@volley/engine/lib/assert.js";
import { HEAP_MIB_MAX, STORAGE_FRACTION, slotShareBytes } from "@volley/engine/lib/memory/executor-size.js";
import type { TaskMemory } from "@volley/engine/runtime/task/task-io.js";
import type { GarbageTracker } from "../shared/garbage-tracker.js";
import type { HeapSampler } from "../shared/heap-sample.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import { CONTROL, MEMORY } from "../shared/slot-messages.js";

const KIB = 1024;
/** However large the budget is, the tables and sorts of one task must spill before they outgrow its heap. */
const OPERATOR_BYTES_MAX = HEAP_MIB_MAX * KIB * KIB;
/**
 * Total time a task waits for its minimum share before it spills. Other tasks may not reserve again for a long time.
 */
const WAIT_MAX_MS = 400;
/** The limit for urgent reservations, where spilling would cost more than the wait. */
const URGENT_WAIT_MAX_MS = 5_000;
/** The interval between cancellation checks while waiting. */
const WAIT_STEP_MS = 20;

/** If more than this fraction of the budget is in use, a finished task's garbage is collected immediately. */
const LOW_MEMORY_FRACTION = 0.5;
/** A task that held less than this leaves too little garbage to justify a GC. */
const COLLECT_BYTES_MIN = 16 << 20;

export interface SlotMemoryHost {
  readonly now: () => number;
  /** This thread's garbage tracker. */
  readonly garbage: Pick<GarbageTracker, "add" | "pass" | "collect">;
  readonly sampler?: HeapSampler | undefined;
  /** The number of slots of the executor. */
  readonly slots?: number | undefined;
}

export class SlotMemory implements TaskMemory {
  readonly #channel: Pick<SlotChannel, "ask" | "checkCancelled">;
  readonly #control: Int32Array;
  readonly #memory: Int32Array;
  readonly #now: () => number;
  readonly slots: number;
  readonly #sampler: HeapSampler | undefined;
  readonly #garbage: SlotMemoryHost["garbage"];
  /** Reserved bytes. The shared cells store this rounded up to KiB. */
  #reservedBytes = 0;
  /** The part of the reserved bytes that is not held by operators. */
  #externalBytes = 0;
  /** The peak of `#held`. */
  #peakBytes = 0;
  /** The total time spent waiting for memory. */
  #waitedMs = 0;

  constructor(
    channel: Pick<SlotChannel, "ask" | "checkCancelled">,
    control: Int32Array,
    memory: Int32Array,
    { now, garbage, sampler, slots = 1 }: SlotMemoryHost,
  ) {
    this.slots = slots;
    this.#sampler = sampler;
    this.#garbage = garbage;
    this.#channel = channel;
    this.#control = control;
    this.#memory = memory;
    this.#now = now;
  }

  reserve(bytes: number, isUrgent = false): boolean {
    return this.#reservedBytes - this.#externalBytes + bytes <= OPERATOR_BYTES_MAX && this.#reserve(bytes, isUrgent);
  }

  reserveExternal(bytes: number): boolean {
    if (!this.#reserve(bytes, false)) return false;
    this.#externalBytes += bytes;
    return true;
  }

  releaseExternal(bytes: number): void {
    this.#externalBytes -= bytes;
    this.release(bytes);
  }

  #reserve(bytes: number, isUrgent: boolean): boolean {
    assert(bytes >= 0, "a reservation is not negative");
    this.#sampler?.pass();
    this.#garbage.pass();
    this.#markActive();
    const pool = this.#poolBytes();
    if (this.#reservedBytes + bytes > (isUrgent ? pool : pool / this.#activeTasks())) return false;
    if (this.#tryReserve(bytes)) return true;
    // Evict cached blocks first. They can be restored if needed, whereas a spill is certain to cost this task time.
    if (this.#channel.ask({ op: "freeMemory", bytes }) && this.#tryReserve(bytes)) return true;
    return this.#waitFor(bytes, isUrgent);
  }

  slotShare(): number {
    return slotShareBytes(this.slots, Atomics.load(this.#memory, MEMORY.budgetKib) * KIB);
  }

  spilled(): void {
    this.#garbage.collect();
  }

  reportTableSize(rows: number, bytes: number, site: number): void {
    this.#sampler?.table(rows, bytes, site);
  }

  release(bytes: number): void {
    assert(bytes <= this.#reservedBytes, "no more is released than was reserved");
    this.#garbage.add(bytes);
    this.#setReserved(this.#reservedBytes - bytes);
  }

  /** Called when the task has ended. */
  releaseAll(): void {
    const isShort = this.#usedKib() > Atomics.load(this.#memory, MEMORY.budgetKib) * LOW_MEMORY_FRACTION;
    this.#sampler?.table(0, 0, 0);
    this.#reservedBytes = 0;
    this.#externalBytes = 0;
    releaseExecutionMemory(this.#control, this.#memory);
    // Otherwise V8 would keep this task's garbage while the next tasks add theirs.
    if (isShort && this.#peakBytes >= COLLECT_BYTES_MIN) this.#garbage.collect();
  }

  #waitFor(bytes: number, isUrgent: boolean): boolean {
    const isWorthIt = () => isUrgent || this.#reservedBytes + bytes <= this.#poolBytes() / 2 / this.#activeTasks();
    while (this.#waitedMs < (isUrgent ? URGENT_WAIT_MAX_MS : WAIT_MAX_MS) && isWorthIt()) {
      const seen = Atomics.load(this.#memory, MEMORY.releases);
      if (this.#tryReserve(bytes)) return true;
      this.#channel.checkCancelled();
      const startedAt = this.#now();
      Atomics.wait(this.#memory, MEMORY.releases, seen, WAIT_STEP_MS);
      this.#waitedMs += this.#now() - startedAt;
    }
    return false;
  }

  /** Returns the maximum execution memory: the budget minus storage's protected part. */
  #poolBytes(): number {
    const budget = Atomics.load(this.#memory, MEMORY.budgetKib);
    const storage = Atomics.load(this.#memory, MEMORY.storageKib);
    return (budget - Math.min(storage, budget * STORAGE_FRACTION)) * KIB;
  }

  #activeTasks(): number {
    return Math.max(1, Atomics.load(this.#memory, MEMORY.sharingTasks));
  }

  /** Counts the task as active, starting with its first reservation. */
  #markActive(): void {
    if (Atomics.exchange(this.#control, CONTROL.sharing, 1) === 0) Atomics.add(this.#memory, MEMORY.sharingTasks, 1);
  }

  #tryReserve(bytes: number): boolean {
    const before = this.#reservedBytes;
    this.#setReserved(before + bytes);
    if (this.#usedKib() <= Atomics.load(this.#memory, MEMORY.budgetKib)) {
      this.#peakBytes = Math.max(this.#peakBytes, this.#reservedBytes);
      return true;
    }
    this.#setReserved(before);
    return false;
  }

  #usedKib(): number {
    return Atomics.load(this.#memory, MEMORY.storageKib) + Atomics.load(this.#memory, MEMORY.executionKib);
  }

  #setReserved(bytes: number): void {
    const delta = Math.ceil(bytes / KIB) - Math.ceil(this.#reservedBytes / KIB);
    this.#reservedBytes = bytes;
    if (delta === 0) return;
    Atomics.add(this.#memory, MEMORY.executionKib, delta);
    // Also tracked per slot, so that the main thread can release the memory if the slot dies.
    Atomics.add(this.#control, CONTROL.heldKib, delta);
    if (delta < 0) wakeWaiting(this.#memory);
  }
}

/** Releases all execution memory of a slot's task, when the task ends or its thread exits. */
export function releaseExecutionMemory(control: Int32Array, memory: Int32Array): void {
  Atomics.sub(memory, MEMORY.executionKib, Atomics.exchange(control, CONTROL.heldKib, 0));
  if (Atomics.exchange(control, CONTROL.sharing, 0) === 1) Atomics.sub(memory, MEMORY.sharingTasks, 1);
  wakeWaiting(memory);
}

function wakeWaiting(memory: Int32Array): void {
  Atomics.add(memory, MEMORY.releases, 1);
  Atomics.notify(memory, MEMORY.releases);
}
