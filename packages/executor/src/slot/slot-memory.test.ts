import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { CONTROL_BYTES, MEMORY, MEMORY_BYTES, type SlotRequest } from "../shared/slot-messages.js";
import { releaseExecutionMemory, SlotMemory } from "./slot-memory.js";

const KIB = 1024;

/** An executor with a budget of `budgetKib` and `storageKib` of blocks. `slot()` creates a task's memory. */
function executor(budgetKib: number, storageKib = 0) {
  const cells = new Int32Array(new SharedArrayBuffer(MEMORY_BYTES));
  cells[MEMORY.budgetKib] = budgetKib;
  cells[MEMORY.storageKib] = storageKib;
  let time = 0;
  const asked: number[] = [];
  const host = {
    cells,
    asked,
    /** Called while a task waits. */
    whileWaiting: (): void => undefined,
    /** The size of the blocks that can be evicted on request. */
    evictableKib: 0,
    collected: 0,
    slot() {
      const control = new Int32Array(new SharedArrayBuffer(CONTROL_BYTES));
      const ask = (request: SlotRequest) => {
        if (request.op !== "freeMemory") throw new Error("should not be reached");
        asked.push(request.bytes);
        const gone = Math.min(host.evictableKib, Math.ceil(request.bytes / KIB));
        cells[MEMORY.storageKib] = cells[MEMORY.storageKib]! - gone;
        host.evictableKib -= gone;
        return gone > 0;
      };
      const channel = { ask: ask as never, checkCancelled: () => host.whileWaiting() };
      const memory = new SlotMemory(channel, control, cells, {
        now: () => (time += 100),
        garbage: { add: () => undefined, pass: () => undefined, collect: () => host.collected++ },
      });
      return { memory, control, cells };
    },
  };
  return host;
}

describe("execution memory", () => {
  test("is fully available to a single task, and shared equally among several", () => {
    const host = executor(100);
    const first = host.slot().memory;
    const second = host.slot().memory;
    expect(first.reserve(90 * KIB)).toBe(true);
    // The request is within the minimum share, but no other task releases memory.
    expect(second.reserve(20 * KIB)).toBe(false);
    expect(first.reserve(KIB)).toBe(false);
    first.release(60 * KIB);
    expect(second.reserve(50 * KIB)).toBe(true);
    expect(second.reserve(KIB)).toBe(false);
    expect(first.reserve(20 * KIB)).toBe(true);
    second.releaseAll();
    expect(first.reserve(50 * KIB)).toBe(true);
    first.releaseAll();
    expect([host.cells[MEMORY.executionKib], host.cells[MEMORY.sharingTasks]]).toEqual([0, 0]);
  });

  test("up to the minimum share is waited for until another task releases it", () => {
    const host = executor(100);
    const first = host.slot().memory;
    const second = host.slot().memory;
    first.reserve(100 * KIB);
    let waits = 0;
    host.whileWaiting = () => {
      if (++waits === 3) first.release(40 * KIB);
    };
    expect(second.reserve(25 * KIB)).toBe(true);
    expect(waits).toBe(3);
    // More than half of an equal share is not worth waiting for.
    first.reserve(15 * KIB);
    expect(second.reserve(24 * KIB)).toBe(false);
    expect(waits).toBe(3);
  });

  test("does not wait forever, and stops waiting when the task is cancelled", () => {
    const host = executor(100);
    const first = host.slot().memory;
    const second = host.slot().memory;
    first.reserve(100 * KIB);
    expect(second.reserve(KIB)).toBe(false);
    const third = host.slot().memory;
    host.whileWaiting = () => {
      throw new Error("told to stop");
    };
    expect(() => third.reserve(KIB)).toThrow("told to stop");
  });

  test("is taken from blocks down to their half of the budget, and no further", () => {
    const host = executor(100, 80);
    host.evictableKib = 30;
    const { memory } = host.slot();
    expect(memory.reserve(20 * KIB)).toBe(true);
    expect(host.asked).toEqual([]);
    expect(memory.reserve(30 * KIB)).toBe(true);
    expect(host.asked).toEqual([30 * KIB]);
    expect(memory.reserve(KIB)).toBe(false);
    // No eviction is requested beyond the storage half.
    expect(host.asked).toHaveLength(1);
  });

  test("of a dead thread is released, and its task is no longer counted", () => {
    const host = executor(100);
    const dead = host.slot();
    dead.memory.reserve(70 * KIB);
    releaseExecutionMemory(dead.control, dead.cells);
    releaseExecutionMemory(dead.control, dead.cells);
    expect([host.cells[MEMORY.executionKib], host.cells[MEMORY.sharingTasks]]).toEqual([0, 0]);
    expect(host.slot().memory.reserve(100 * KIB)).toBe(true);
  });

  test("stays within the budget and each task's share, and is fully accounted for, for any reserves and releases", async () => {
    const step = fc.record({ slot: fc.nat(3), what: fc.constantFrom("reserve", "release", "end"), kib: fc.nat(60) });
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const host = executor(128);
        const slots = [0, 1, 2, 3].map(() => ({ ...host.slot(), held: 0 }));
        for (const { slot: at, what, kib } of steps) {
          const slot = slots[at]!;
          if (what === "reserve") {
            if (!slot.memory.reserve(kib * KIB)) continue;
            slot.held += kib;
            expect(slot.held).toBeLessThanOrEqual(128 / host.cells[MEMORY.sharingTasks]!);
          } else if (what === "release") {
            const given = Math.min(kib, slot.held);
            slot.memory.release(given * KIB);
            slot.held -= given;
          } else {
            slot.memory.releaseAll();
            slot.held = 0;
          }
          expect(host.cells[MEMORY.executionKib]).toBe(slots.reduce((sum, { held }) => sum + held, 0));
          expect(host.cells[MEMORY.executionKib]).toBeLessThanOrEqual(128);
        }
        for (const { memory } of slots) memory.releaseAll();
        expect([host.cells[MEMORY.executionKib], host.cells[MEMORY.sharingTasks]]).toEqual([0, 0]);
      }),
      { seed: 5, numRuns: 200 },
    );
  });
});
