/**
 * `npm run stress all [-- suite ...]`: runs the stress suites one after another, continues after a failure, and
 * prints one line per suite. `--shards-of-night=N` prints the jobs of the nightly workflow as JSON instead.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { nightlyShards, STRESS_SUITES } from "./stress-plan.mjs";
import { ROOT } from "./workspace.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { "shards-of-night": { type: "string" } },
});
const night = values["shards-of-night"];

if (night !== undefined) console.log(JSON.stringify(nightlyShards(Number(night))));
else {
  const results = (positionals.length > 0 ? positionals : STRESS_SUITES).map(runSuite);
  console.log();
  for (const { name, hasPassed, seconds } of results)
    console.log(`${hasPassed ? "passed" : "FAILED"}  ${name.padEnd(22)}${seconds.toFixed(0).padStart(6)} s`);
  process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

function runSuite(name) {
  console.log(`== npm run stress ${name}`);
  const startedAt = performance.now();
  const args = [join(ROOT, "scripts/run-tool.mjs"), "stress", name];
  const { status, signal } = spawnSync(process.execPath, args, { stdio: "inherit" });
  if (signal === "SIGINT") process.exit(130);
  return { name, hasPassed: status === 0, seconds: (performance.now() - startedAt) / 1000 };
}
