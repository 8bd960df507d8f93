import { join } from "node:path";
import { captureEnvelope } from "@volley/capture/internal/capture.js";
import { beforeAll, describe, expect, it } from "vitest";
import { commandOfTestFile } from "../../kit/each-seed.ts";
import { chooseSeeds, howToRepeat } from "../../kit/seeds.ts";
import { captureAll } from "./fixtures/capture-all.js";
import { cases } from "./fixtures/cases.js";
import { deepCases } from "./fixtures/deep-cases.js";
import { runPrograms } from "./random-programs.js";
import { buildTools, deserializeInChild, out, RUNNERS, runCases } from "./runners.js";

const SEEDS = chooseSeeds("1-30");

describe("a deserialized function returns the same result as the original", () => {
  beforeAll(buildTools);
  for (const runner of RUNNERS) {
    it(`captured under: ${runner.name}`, async () => {
      const outcomes = await runCases(runner);
      expect(outcomes.length).toBeGreaterThanOrEqual(runner.isPlain === true ? 20 : Object.keys(cases).length);
      expect(outcomes.filter(({ ok }) => !ok)).toEqual([]);
    }, 60_000);
  }
  it("captured under: vitest", async () => {
    const file = join(out, "vitest.bin");
    await captureAll({ ...cases, ...deepCases }, captureEnvelope, file);
    expect(deserializeInChild(file).filter(({ ok }) => !ok)).toEqual([]);
  }, 60_000);
  it(`in random programs ${SEEDS[0]} to ${SEEDS.at(-1)}`, async () => {
    const outcomes = await runPrograms(SEEDS);
    expect(outcomes.length).toBeGreaterThan(0);
    expect(
      outcomes.filter(({ ok }) => !ok),
      howToRepeat("<seed>", commandOfTestFile()),
    ).toEqual([]);
  }, 120_000);
});
