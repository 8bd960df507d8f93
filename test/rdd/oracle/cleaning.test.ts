/** Tests that executors free data when its handle is garbage collected on the driver. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, it, vi } from "vitest";
import { VolleyContext } from "volley";
import { createSource } from "volley/extend";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

it("frees cached partitions and shuffle outputs of unreachable RDDs", { timeout: 30_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local[2]", appName: "cleaning" });
  try {
    const ids = await runAndForget(vc);
    const left = () => ({
      cached: vc.driver.cachedBlocks(ids.cached).length,
      written: vc.driver.isShuffleComplete(ids.shuffle),
    });
    expect(left()).toEqual({ cached: 2, written: true });
    // The timing of garbage collection is up to V8, so try repeatedly.
    for (let round = 0; round < 200 && (left().cached > 0 || left().written); round++) {
      collectGarbage();
      await vc.range(0, 1).count();
    }
    expect(left()).toEqual({ cached: 0, written: false });
  } finally {
    await vc.stop();
  }
});

it("frees the lineage of a source whose partitions an action has prepared", { timeout: 30_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local[2]", appName: "cleaning" });
  try {
    const shuffled = async () => {
      const numbers = createSource(vc, [1, 2], (split) => [split]);
      const reduced = numbers.keyBy((x) => x).reduceByKey((a, b) => a + b);
      await reduced.count();
      return reduced.id;
    };
    const shuffleId = await shuffled();
    expect(vc.driver.isShuffleComplete(shuffleId)).toBe(true);
    for (let round = 0; round < 100 && vc.driver.isShuffleComplete(shuffleId); round++) {
      collectGarbage();
      await vc.range(0, 1).count();
    }
    expect(vc.driver.isShuffleComplete(shuffleId)).toBe(false);
  } finally {
    await vc.stop();
  }
});

it("frees unreachable broadcasts, but not one that a running function reads", { timeout: 30_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local[2]", appName: "cleaning" });
  try {
    const removed = vi.spyOn(vc.driver, "removeBroadcast");
    let table = vc.broadcast([1, 2, 3]);
    const running = vc
      .range(0, 3)
      .map((x) => table.value[x])
      .collect();
    // The script now references only the new broadcast, and the executor has not yet requested the first.
    table = vc.broadcast([4, 5, 6]);
    for (let turn = 0; turn < 20; turn++) {
      collectGarbage();
      await new Promise(setImmediate);
    }
    expect(await running).toEqual([1, 2, 3]);
    for (let round = 0; round < 200 && removed.mock.calls.length === 0; round++) {
      collectGarbage();
      await vc.range(0, 1).count();
    }
    expect(removed.mock.calls).toEqual([[0, true]]);
    expect(table.value).toEqual([4, 5, 6]);
  } finally {
    await vc.stop();
  }
});

it("does not retain an accumulator that the script no longer references", { timeout: 30_000 }, async () => {
  const vc = await VolleyContext.create({ master: "local[2]", appName: "cleaning" });
  try {
    const counted = async () => {
      const seen = vc.collectionAccumulator<number>();
      await vc.range(0, 5).foreach((x) => seen.add(x));
      expect(seen.value).toHaveLength(5);
      return new WeakRef(seen);
    };
    const seen = await counted();
    for (let round = 0; round < 200 && seen.deref() !== undefined; round++) {
      await vc.range(0, 1).count();
      collectGarbage();
    }
    expect(seen.deref()).toBeUndefined();
  } finally {
    await vc.stop();
  }
});

async function runAndForget(vc: VolleyContext): Promise<{ cached: number; shuffle: number }> {
  const cached = vc.range(0, 100, 1, 2).cache();
  const reduced = cached.map((x) => [x % 3, x] as [number, number]).reduceByKey((a, b) => a + b);
  await reduced.count();
  return { cached: cached.id, shuffle: reduced.id };
}
