/**
 * [SEEDS=1-200] npm run stress chaos -- [--suite=kills] [--at-once=2] [--blocked=60]
 *
 * Kills, stops and blocks executors and drivers. Suites (suites.ts):
 *
 *   kills   executors and drivers are killed and stopped under the workloads of workloads.ts, and finally a driver is blocked for a minute
 *   leaves  executors are decommissioned under the same workloads
 *   ends    scripts that stop, forget to stop, crash, exit or receive a signal at a random time must leak nothing
 *   places  executors are killed after reducers have begun to read rows with random or clock-based keys; each row must appear once
 *   mixed   a script runs and aborts actions while it persists, unpersists, checkpoints and derives RDDs and kills executors
 *   saves   drivers and executors are killed while they save text and checkpoints, and the save is repeated
 *
 * Prints one line per run and a summary, and fails if an invariant is violated.
 */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import bundleForTests from "../../../scripts/bundle-for-tests.mjs";
import { busyDriverScript } from "../../kit/busy-driver.js";
import { bundleScript, ScriptProcess } from "../../kit/script-process.js";
import { chooseSeeds, SeedProgress } from "../../kit/seeds.ts";
import { SUITES, type Suite, type SuiteRun } from "./suites.js";

await bundleForTests();
const { values } = parseArgs({
  options: {
    suite: { type: "string", default: "kills" },
    "at-once": { type: "string", default: "2" },
    /** Seconds for which a driver is blocked during a job, after all runs. 0 skips this. */
    blocked: { type: "string" },
  },
});
const suite = (SUITES as Record<string, Suite>)[values.suite];
if (suite === undefined)
  throw new Error(`unknown suite "${values.suite}"; use one of ${Object.keys(SUITES).join(", ")}`);
const seeds = chooseSeeds("1");
const progress = new SeedProgress(seeds, `npm run stress chaos -- --suite=${values.suite} --blocked=0`);
const directory = mkdtempSync(join(tmpdir(), "chaos-"));
process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(1));
const script = join(directory, "victim.mjs");
if (suite.victim !== undefined)
  await bundleScript(fileURLToPath(new URL(`./${suite.victim}`, import.meta.url)), script);

const runs: SuiteRun[] = [];
const waiting = seeds.values();
async function work(chosen: Suite): Promise<void> {
  for (const seed of waiting) {
    const run = await chosen.run(script, join(directory, `run-${seed}`), seed);
    runs.push(run);
    const wrong = run.violations.map((text) => `\n    VIOLATION: ${text}`).join("");
    console.log(`seed ${seed} ${run.summary}${wrong}`);
    progress.finish(seed, run.violations.length === 0);
  }
}
await Promise.all(Array.from({ length: Number(values["at-once"]) }, () => work(suite)));
const survivedBlocking = await survivesBlocking(Number(values.blocked ?? (values.suite === "kills" ? 60 : 0)));

const outcomes = new Map<string, number>();
const counts = new Map<string, number>();
for (const run of runs) {
  outcomes.set(run.outcome, (outcomes.get(run.outcome) ?? 0) + 1);
  for (const [name, count] of Object.entries(run.counts)) counts.set(name, (counts.get(name) ?? 0) + count);
}
const bad = runs.filter(({ violations }) => violations.length > 0);
const figures = [...counts].map(([name, count]) => `, ${count} ${name}`).join("");
console.log(
  `${runs.length} runs${figures}; ${[...outcomes].map(([name, count]) => `${name}: ${count}`).join(", ")}; ${bad.length} with violations`,
);
process.exitCode = bad.length === 0 && survivedBlocking ? 0 : 1;

async function survivesBlocking(seconds: number): Promise<boolean> {
  if (seconds === 0) return true;
  const between = `const job = vc.range(0, 8, 1, 8).map(slowly).sum(); setImmediate(() => block(${seconds * 1000})); if ((await job) !== 28) throw new Error("wrong");`;
  const own = join(directory, "blocked");
  mkdirSync(own);
  const path = join(own, "script.mjs");
  writeFileSync(path, busyDriverScript("", between));
  const ended = await new ScriptProcess(path, [], own, (seconds + 60) * 1000, () => {}).ended;
  const passed = ended.code === 0 && ended.lines.includes("lost 0");
  console.log(
    `a driver blocked for ${seconds} s: ${passed ? "no executor lost" : `VIOLATION: ${ended.lines.join(" ")} ${ended.stderr}`}`,
  );
  return passed;
}
