import { expect, it } from "vitest";
import { MemoryWatch } from "./memory-watch.js";
import { SpillHistory } from "./spill-history.js";

const ROWS = 120_000;
const ROW_BYTES = 1000;

/** Adds rows one at a time to an operator's table with `bytes` of memory. Returns the rows after which it spilled. */
function spillsOf(history: SpillHistory, bytes: number): number[] {
  let held = 0;
  const memory = {
    reserve(wanted: number) {
      if (held + wanted > bytes) return false;
      held += wanted;
      return true;
    },
    release: (given: number) => void (held -= given),
  };
  const watch = new MemoryWatch(memory, 7, history.table(7));
  const spilled: number[] = [];
  for (let row = 1, size = 1; row <= ROWS; row++, size++) {
    if (size < watch.next || !watch.mustSpill(size, size, () => ROW_BYTES)) continue;
    spilled.push(row);
    size = 0;
    watch.reset();
  }
  watch.reset();
  return spilled;
}

const MIB = 1 << 20;

it("a table spills at the same rows as before, even if it now fits in memory", () => {
  const first = new SpillHistory(undefined);
  const spilled = spillsOf(first, 40 * MIB);
  expect(spilled.length).toBeGreaterThan(2);
  const second = new SpillHistory(first.recorded);
  expect(spillsOf(second, 4000 * MIB)).toEqual(spilled);
  expect(second.recorded).toEqual(first.recorded);
});

it("with less memory, a table spills at the earlier rows and wherever else it must", () => {
  const first = new SpillHistory(undefined);
  const spilled = spillsOf(first, 40 * MIB);
  const now = spillsOf(new SpillHistory(first.recorded), 15 * MIB);
  expect(now).toEqual(expect.arrayContaining(spilled));
  expect(now.length).toBeGreaterThan(spilled.length);
});

it("tables of one operator are tracked separately, including one that never spilled", () => {
  const first = new SpillHistory(undefined);
  spillsOf(first, 4000 * MIB);
  const spilled = spillsOf(first, 40 * MIB);
  const second = new SpillHistory(first.recorded);
  expect([second.table(7).stayedInMemory, new SpillHistory(undefined).table(7).stayedInMemory]).toEqual([true, false]);
  expect(spillsOf(second, 4000 * MIB)).toEqual(spilled);
});
