/** A subset of `npm run stress chaos` that is part of every test run. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, it } from "vitest";
import { bundleScript } from "../../kit/script-process.js";
import { ENDINGS } from "../chaos/ends.js";
import { SUITES, type Suite, type SuiteName, type SuiteRun } from "../chaos/suites.js";

/** Concurrent runs. They spend more time waiting than computing. */
const CONCURRENCY = 3;

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "chaos-test-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

async function runs(name: SuiteName, count: number): Promise<readonly SuiteRun[]> {
  const suite: Suite = SUITES[name];
  const script = join(directory, `${name}.mjs`);
  if (suite.victim !== undefined)
    await bundleScript(fileURLToPath(new URL(`../chaos/${suite.victim}`, import.meta.url)), script);
  const seeds = Array.from({ length: count }, (_, index) => index + 1);
  const done: SuiteRun[] = [];
  const work = async () => {
    for (let seed = seeds.shift(); seed !== undefined; seed = seeds.shift())
      done.push(await suite.run(script, join(directory, `${name}-${seed}`), seed));
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, work));
  expect(done.filter(({ violations }) => violations.length > 0)).toEqual([]);
  expect(done).toHaveLength(count);
  return done;
}

it("jobs end, stay correct and leak nothing when executors and drivers are killed or stopped at random times", async () => {
  const RUNS = 20;
  const done = await runs("kills", RUNS);
  expect(done.filter(({ outcome }) => outcome === "answer").length).toBeGreaterThan(RUNS / 2);
  expect(done.reduce((sum, { counts }) => sum + (counts["executors lost"] ?? 0), 0)).toBeGreaterThan(RUNS / 2);
}, 180_000);

it("decommissioned executors exit in time, and their blocks are not recomputed", async () => {
  const done = await runs("leaves", 7);
  expect(done.map(({ outcome }) => outcome)).toEqual(done.map(() => "answer"));
  expect(done.reduce((sum, { counts }) => sum + (counts["executors left"] ?? 0), 0)).toBeGreaterThan(3);
}, 120_000);

it("a save or checkpoint whose driver or executor is killed is either complete or removed by the next one", async () => {
  const outcomes = (await runs("saves", 5)).map(({ outcome }) => outcome);
  expect(outcomes).toContain("killed");
  expect(outcomes).toContain("saved");
}, 120_000);

it("a script that changes RDDs, aborts actions and kills executors during jobs gets correct results", async () => {
  const done = await runs("mixed", 4);
  expect(done.reduce((sum, { counts }) => sum + (counts["right"] ?? 0), 0)).toBeGreaterThan(20);
}, 240_000);

it("a script leaves no process, file or port behind, however it ends", async () => {
  const done = await runs("ends", ENDINGS.length);
  expect(new Set(done.map(({ outcome }) => outcome))).toEqual(new Set(ENDINGS));
}, 120_000);
