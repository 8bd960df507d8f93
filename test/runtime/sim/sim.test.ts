/**
 * Runs the simulator on 500 seeds, each the whole lifetime of a small cluster. `npm run stress sim` runs
 * more.
 */

import { expect, it } from "vitest";
import { chooseSeeds, howToRepeat } from "../../kit/seeds.ts";
import { drawOptions, type FaultKind, LARGE, SMALL } from "./faults.js";
import { runSeed } from "./run-seed.js";

const SEEDS = chooseSeeds("0-499");

it(`${SEEDS.length} seeds: every job ends correctly under any faults`, { timeout: 120_000 }, () => {
  const failed: string[] = [];
  for (const seed of SEEDS) {
    const { error } = runSeed(drawOptions(seed, SMALL));
    if (error !== undefined) failed.push(`${error.message} ${howToRepeat(seed, "npm run stress sim -- --log")}`);
  }
  expect(failed).toEqual([]);
});

it("a larger cluster", { timeout: 120_000 }, () => {
  const failed: string[] = [];
  for (let seed = 0; seed < 40; seed++) {
    const { error } = runSeed(drawOptions(seed, LARGE));
    if (error !== undefined)
      failed.push(`${error.message} ${howToRepeat(seed, "npm run stress sim -- --large --log")}`);
  }
  expect(failed).toEqual([]);
});

it("the same seed reproduces the same run", () => {
  const logs = [0, 1].map(() => {
    const log: string[] = [];
    runSeed(drawOptions(17, SMALL), undefined, log);
    return log.join("\n");
  });
  expect(logs[0]?.length).toBeGreaterThan(1000);
  expect(logs[1]).toBe(logs[0]);
});

it("without faults no job fails", () => {
  const without = new Set<FaultKind>(Object.keys(drawOptions(0, SMALL).rates) as FaultKind[]);
  for (let seed = 0; seed < 50; seed++) {
    const { error, outcomes } = runSeed(drawOptions(seed, SMALL, without));
    expect(error).toBeUndefined();
    expect([...outcomes.values()].filter((outcome) => outcome !== "finished")).toEqual([]);
  }
});
