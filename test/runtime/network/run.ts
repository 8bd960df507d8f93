/**
 * [SEEDS=1-40] npm run stress network -- [--share=0.05]
 *
 * Runs jobs whose messages are delayed, duplicated, truncated and dropped. Prints one line per run and a summary, and
 * fails if there is any violation.
 */

import { parseArgs } from "node:util";
import bundleForTests from "../../../scripts/bundle-for-tests.mjs";
import { chooseSeeds, SeedProgress } from "../../kit/seeds.ts";
import { KINDS, type NetworkRun, networkRun } from "./network-run.js";

await bundleForTests();
const { values } = parseArgs({
  options: {
    share: { type: "string", default: "0.05" },
    silent: { type: "string", default: "2" },
  },
});
const runs: NetworkRun[] = [];
const seeds = chooseSeeds("1");
const progress = new SeedProgress(seeds, `npm run stress network -- --share=${values.share} --silent=${values.silent}`);
for (const seed of seeds) {
  const run = await networkRun({ seed, kinds: KINDS, share: Number(values.share), silentMax: Number(values.silent) });
  runs.push(run);
  const struck = Array.from(run.faultCounts, ([kind, count]) => `${kind} ${count}`).join(", ");
  const wrong = run.violations.map((text) => `\n    VIOLATION: ${text}`).join("");
  console.log(
    `seed ${seed}: ${struck} -> ${run.outcomes.join(" ")}, ${run.lost} lost, ${Math.round(run.tookMs)} ms${wrong}`,
  );
  progress.finish(seed, run.violations.length === 0);
}
const sum = (of: (run: NetworkRun) => number) => runs.reduce((total, run) => total + of(run), 0);
const faults = sum(({ faultCounts: struck }) => [...struck.values()].reduce((a, b) => a + b, 0));
const answers = sum(({ outcomes }) => outcomes.filter((outcome) => outcome === "answer").length);
const bad = sum(({ violations }) => (violations.length > 0 ? 1 : 0));
const longest = Math.max(0, ...runs.map(({ tookMs }) => tookMs));
console.log(
  `${runs.length} runs, ${faults} faults, ${sum(({ lost }) => lost)} executors lost; ${answers} of ${sum(({ outcomes }) => outcomes.length)} jobs succeeded, the others failed with an error code; longest run ${Math.round(longest / 1000)} s; ${bad} runs with violations`,
);
process.exitCode = bad === 0 ? 0 : 1;
