/** The chaos suites by name: the script to start, and the faults for each seed. */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { type ChaosRun, chaosRun } from "./chaos-run.js";
import { ENDINGS, endRun } from "./ends.js";
import { drawDecommissions } from "./faults.js";
import { mixedRun } from "./mixed-run.js";
import { saveRun } from "./save-run.js";

export interface SuiteRun {
  readonly outcome: string;
  /** A one-line summary. */
  readonly summary: string;
  /** The violated invariants. Empty if the run passed. */
  readonly violations: readonly string[];
  /** Counters that are summed over the runs. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface Suite {
  /** The script's source file in this directory, or undefined if each run writes its own. */
  readonly victim: string | undefined;
  /** `script` is the bundled victim. `directory` is created and then removed. */
  run(script: string, directory: string, seed: number): Promise<SuiteRun>;
}

export const SUITES = {
  kills: {
    victim: "victim.ts",
    async run(script, directory, seed) {
      const run = await chaosRun(script, directory, seed);
      const { outcome, violations } = run;
      return {
        ...{ outcome, violations, summary: summarize(run) },
        counts: { faults: run.injected, "executors lost": run.lost.length },
      };
    },
  },
  leaves: {
    victim: "victim.ts",
    async run(script, directory, seed) {
      const run = await chaosRun(script, directory, seed, drawDecommissions(seed));
      const others = run.lost.filter((reason) => reason !== "decommissioned");
      const violations =
        others.length === 0
          ? run.violations
          : [...run.violations, `executors were lost for other reasons: ${others.join()}`];
      return {
        ...{ outcome: run.outcome, violations, summary: summarize(run) },
        counts: { signals: run.injected, "executors left": run.lost.length },
      };
    },
  },
  places: {
    victim: "victim.ts",
    async run(script, directory, seed) {
      // Reducers have started, so part of the lost executor's output has already been read.
      const random = new Prng(seed);
      const [at, delayMs, victim] = [0.62 + 0.36 * random.nextDouble(), random.nextInt(20), random.nextInt(64)];
      const workload = seed % 2 === 0 ? "randomPlaces" : "clockPlaces";
      const run = await chaosRun(script, directory, seed, [{ kind: "kill", at, delayMs, victim }], workload);
      const { outcome, violations } = run;
      return {
        ...{ outcome: `${workload} ${outcome}`, violations, summary: summarize(run) },
        counts: { faults: run.injected, "executors lost": run.lost.length },
      };
    },
  },
  saves: {
    victim: "save-victim.ts",
    async run(script, directory, seed) {
      const { what, outcome, violations } = await saveRun(script, directory, seed);
      return { outcome, summary: `${what} -> ${outcome}`, violations, counts: {} };
    },
  },
  mixed: {
    victim: "mixed-victim.ts",
    async run(script, directory, seed) {
      const { counts, violations } = await mixedRun(script, directory, seed);
      const summary = Object.entries(counts).map(([what, count]) => `${what} ${count}`);
      return { outcome: violations.length === 0 ? "right" : "wrong", summary: summary.join(", "), violations, counts };
    },
  },
  ends: {
    victim: undefined,
    async run(_script, directory, seed) {
      const ending = ENDINGS[seed % ENDINGS.length]!;
      const { afterMs, lingeredMs, violations } = await endRun(ending, directory, seed);
      const summary = `${ending} after ${afterMs} ms -> all gone ${Math.round(lingeredMs)} ms later`;
      return { outcome: ending, summary, violations, counts: {} };
    },
  },
} as const satisfies Record<string, Suite>;
function summarize({ workload, master, faults, outcome, tookMs }: ChaosRun): string {
  const faultList = faults.map(({ kind, at }) => `${kind}@${at.toFixed(2)}`).join(" ");
  return `${workload} ${master} ${faultList} -> ${outcome} in ${Math.round(tookMs)} ms`;
}

export type SuiteName = keyof typeof SUITES;
