/** Runs many seeds sequentially. */

import { SeedProgress } from "../../kit/seeds.ts";
import { Coverage } from "./coverage.js";
import { drawOptions, type FaultKind, LARGE, SMALL } from "./faults.js";
import { runSeed } from "./run-seed.js";
import { shrink } from "./shrink.js";

export interface SeedsRequest {
  readonly seeds: readonly number[];
  readonly isLarge: boolean;
  readonly without: readonly FaultKind[];
  /** Whether to print the event log. */
  readonly isLogged: boolean;
}

export interface SeedsSummary {
  readonly failures: number;
  readonly steps: number;
  /** The number of jobs per outcome. */
  readonly outcomes: ReadonlyMap<string, number>;
  /** The pairs of transition and fault that were covered. */
  readonly met: ReadonlySet<string>;
  /** The CPU time of the process. */
  readonly seconds: number;
}

/** Prints each failing seed, with the command that reproduces it and the minimal set of fault kinds. */
export function runSeeds({ seeds, isLarge, without, isLogged }: SeedsRequest): SeedsSummary {
  const size = isLarge ? LARGE : SMALL;
  const excluded = new Set(without);
  const coverage = new Coverage();
  const outcomes = new Map<string, number>();
  let failures = 0;
  let steps = 0;
  const startedAt = process.cpuUsage();
  const progress = new SeedProgress(seeds, "npm run stress sim");
  for (const seed of seeds) {
    const options = drawOptions(seed, size, excluded);
    const log: string[] | undefined = isLogged ? [] : undefined;
    const run = coverage.start();
    const result = runSeed(options, run.probe, log);
    coverage.add(run, options.faults);
    steps += result.steps;
    for (const outcome of result.outcomes.values()) outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
    if (log !== undefined) console.log(log.join("\n"));
    if (result.error === undefined) {
      progress.finish(seed, true);
      continue;
    }
    failures++;
    const { needed, dropped } = shrink(seed, size, excluded);
    const flags = `${isLarge ? " --large" : ""}${dropped.length > 0 ? ` --without=${dropped.join(",")}` : ""}`;
    console.log(`seed ${seed} FAILED: ${result.error.message}\n  needs: ${needed.join(", ")}`);
    progress.finish(seed, false, `--${flags} --log`);
    if (isLogged) console.log(result.error.stack);
  }
  const { user, system } = process.cpuUsage(startedAt);
  return { failures, steps, outcomes, met: coverage.met, seconds: (user + system) / 1e6 };
}
