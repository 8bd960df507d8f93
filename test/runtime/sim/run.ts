/**
 * [SEEDS=1-10000] npm run stress sim -- [--large] [--without=crash,loss] [--log] [--processes=2]
 *
 * Runs seeds, on all cores by default. Prints each failing seed, with the command that reproduces it and the minimal set of fault
 * kinds. With 10,000 seeds or more it also fails if a transition was never taken under some kind of fault.
 */

import { fork } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { bundleScript } from "../../kit/script-process.js";
import { chooseSeeds } from "../../kit/seeds.ts";
import { uncoveredPairs } from "./coverage.js";
import type { FaultKind } from "./faults.js";
import { runSeeds, type SeedsRequest, type SeedsSummary } from "./run-seeds.js";

/** With this many seeds, every pair should be covered. */
const FULL_RUN = 10_000;
/** Fewer seeds finish before another process has started. */
const PROCESS_SEEDS_MIN = 500;

const { values } = parseArgs({
  options: {
    large: { type: "boolean", default: false },
    without: { type: "string", default: "" },
    log: { type: "boolean", default: false },
    coverage: { type: "boolean", default: false },
    processes: { type: "string", default: String(availableParallelism()) },
  },
});
const seeds = chooseSeeds("1");
const count = seeds.length;
const processes = values.log
  ? 1
  : Math.max(1, Math.min(Number(values.processes), Math.floor(count / PROCESS_SEEDS_MIN)));
const startedAt = performance.now();
const directory = await mkdtemp(join(tmpdir(), "volley-sim-"));
const program = join(directory, "seeds-process.mjs");
const parts = await runParts().finally(() => rm(directory, { recursive: true }));
const seconds = (performance.now() - startedAt) / 1e3;

const failures = parts.reduce((sum, part) => sum + part.failures, 0);
const steps = parts.reduce((sum, part) => sum + part.steps, 0);
const cpuSeconds = parts.reduce((sum, part) => sum + part.seconds, 0);
console.log(
  `${count} seeds, ${failures} failed, ${steps} steps, ${seconds.toFixed(1)} s in ${processes} processes (${cpuSeconds.toFixed(1)} s of CPU time), ${Math.round(count / seconds)} seeds/s`,
);
const outcomes = new Map<string, number>();
for (const part of parts)
  for (const [outcome, jobs] of part.outcomes) outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + jobs);
console.log(`jobs: ${[...outcomes].map(([outcome, jobs]) => `${outcome} ${jobs}`).join(", ")}`);
const met = new Set(parts.flatMap((part) => [...part.met]));
const unmet = uncoveredPairs(met);
if (count >= FULL_RUN || values.coverage)
  console.log(
    `${met.size} pairs of transition and fault covered, ${unmet.length} not${unmet.map((pair) => `\n  ${pair}`).join("")}`,
  );
if (failures > 0 || (count >= FULL_RUN && unmet.length > 0)) process.exitCode = 1;

async function runParts(): Promise<SeedsSummary[]> {
  // tsx adds a call that sets the name of every function created, which takes a fifth of a seed's time. A bundle avoids
  // that.
  if (processes > 1) await bundleScript(fileURLToPath(new URL("./seeds-process.ts", import.meta.url)), program);
  return await Promise.all(Array.from({ length: processes }, (_, index) => runPart(index)));
}

/** Runs every `processes`th seed, in a child process unless there is only one. */
async function runPart(index: number): Promise<SeedsSummary> {
  const request: SeedsRequest = {
    seeds: seeds.filter((_, position) => position % processes === index),
    isLarge: values.large,
    without: values.without.split(",").filter((kind) => kind !== "") as FaultKind[],
    isLogged: values.log,
  };
  if (processes === 1) return runSeeds(request);
  // A world lives for a few milliseconds. With a larger young generation it dies before the collector copies it.
  const execArgv = ["--enable-source-maps", "--min-semi-space-size=64", "--max-semi-space-size=64"];
  const child = fork(program, { serialization: "advanced", execArgv });
  child.send(request);
  return await new Promise((resolve, reject) => {
    child.once("message", resolve as (summary: unknown) => void);
    child.once("exit", (code, signal) => reject(new Error(`a simulator process exited with ${signal ?? code}`)));
  });
}
