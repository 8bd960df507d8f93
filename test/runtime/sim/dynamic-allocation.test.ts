import { describe, expect, it } from "vitest";
import { drawOptions, FAULT_KINDS, type SimOptions, SMALL } from "./faults.js";
import { runSeed } from "./run-seed.js";
import { World } from "./world.js";

const NO_FAULTS = new Set(FAULT_KINDS);

/** Starts with one executor, and varies the limits with the seed. */
function withAllocation(options: SimOptions, idleTimeoutMs = 200 * (1 + (options.seed % 10))) {
  const limits = { minExecutors: options.seed % 2, maxExecutors: 3 + (options.seed % 4), slotsPerExecutor: 2 };
  const allocation = { ...limits, backlogMs: 200, idleTimeoutMs, decommissionMs: 2_000 };
  return { ...options, isLocal: true, executors: 1, allocation };
}

const activeCount = (world: World) => world.core.executors().filter((each) => !each.isDecommissioning).length;

describe("dynamic allocation in the simulator", () => {
  it("grows with the backlog, stays within the maximum, and shrinks to the minimum", () => {
    let grew = 0;
    let reachedMaximum = 0;
    for (let seed = 0; seed < 40; seed++) {
      const options = withAllocation(drawOptions(seed, SMALL, NO_FAULTS));
      const { minExecutors, maxExecutors } = options.allocation;
      const world = new World(options);
      let peak = 0;
      for (let tick = 0; tick < options.healTicks && !world.isDone; tick++) {
        world.advance();
        peak = Math.max(peak, activeCount(world));
      }
      expect(new Set(world.oracle.outcomes.values()), `seed ${seed}`).toEqual(new Set(["finished"]));
      expect(peak, `seed ${seed}`).toBeLessThanOrEqual(maxExecutors);
      if (peak > 1) grew++;
      if (peak === maxExecutors) reachedMaximum++;
      // The last executor stays while it has cached partitions, which a late report may still announce.
      for (let tick = 0; tick < 50; tick++) world.advance();
      world.release();
      for (let tick = 0; tick < 200; tick++) world.advance();
      expect(world.core.executors().length, `seed ${seed}`).toBe(minExecutors);
    }
    // Some workloads finish before the first increase, and many before the last.
    expect(grew).toBeGreaterThan(30);
    expect(reachedMaximum).toBeGreaterThan(10);
  });

  it("keeps executors until the idle timeout", () => {
    const world = new World(withAllocation(drawOptions(2, SMALL, NO_FAULTS), 3_600_000));
    while (!world.isDone) world.advance();
    for (let tick = 0; tick < 20; tick++) world.advance();
    const count = activeCount(world);
    world.release();
    for (let tick = 0; tick < 500; tick++) world.advance();
    expect(count).toBeGreaterThan(1);
    expect(activeCount(world)).toBe(count);
  });

  it("ends every job correctly under any faults", () => {
    const seeds = Array.from({ length: 100 }, (_, seed) => seed);
    const errors = seeds.map((seed) => [seed, runSeed(withAllocation(drawOptions(seed, SMALL))).error?.message]);
    expect(errors.filter(([, message]) => message !== undefined)).toEqual([]);
  });
});
