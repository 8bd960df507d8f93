/**
 * `npm run stress all [-- --quick] [suite ...]`: runs the stress suites one after another, continues after a failure, and
 * prints one line per suite. `--list` prints their names as JSON, for the nightly workflow.
 */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { COMMANDS } from "./commands.mjs";
import { ROOT } from "./workspace.mjs";

/** These suites take a checkout of another project as an argument. */
const NEED_A_CHECKOUT = ["consensus-tables", "file-corpus", "graphalytics", "iceberg-corpus"];
const SUITES = Object.keys(COMMANDS.stress).filter((name) => name !== "all" && !NEED_A_CHECKOUT.includes(name));

/** The options of a suite in a full and in a quick run. `NAME=value` sets an environment variable. */
const FULL = { sim: "--seeds=10000" };
const QUICK = {
  sim: "--seeds=200",
  chaos: "--runs=4 --blocked=5",
  network: "--runs=3",
  programs: "--count=100",
  corpus: "--count=100",
  "consensus-sim": "--seeds=200",
  "consensus-histories": "--runs=1 --seconds=5",
  coverage: "--source=packages/mapreduce/src test/libraries/mapreduce/jobs",
  sql: "SQL_SEEDS=1-40",
  commits: "--testNamePattern=s3.overwrite:",
  routes: "ROUTES_SEEDS=1-40",
  "streaming-model": "STREAMING_SEEDS=1-40",
  "streaming-kills": "STREAMING_KILLS=6",
  "streaming-endurance": "STREAMING_BATCHES=500",
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { quick: { type: "boolean" }, list: { type: "boolean" } },
});

if (values.list) console.log(JSON.stringify(SUITES));
else {
  const results = (positionals.length > 0 ? positionals : SUITES).map(runSuite);
  console.log();
  for (const { name, hasPassed, seconds } of results)
    console.log(`${hasPassed ? "passed" : "FAILED"}  ${name.padEnd(22)}${seconds.toFixed(0).padStart(6)} s`);
  process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
}

function runSuite(name) {
  const words = (values.quick ? QUICK : FULL)[name]?.split(" ") ?? [];
  const options = words.filter((word) => !/^[A-Z_]+=/.test(word));
  const variables = words.filter((word) => !options.includes(word)).map((word) => word.split("="));
  console.log(`== npm run stress ${name} ${words.join(" ")}`);
  const startedAt = performance.now();
  const { status, signal } = spawnSync(
    process.execPath,
    [join(ROOT, "scripts/run-tool.mjs"), "stress", name, ...options],
    { stdio: "inherit", env: { ...process.env, ...Object.fromEntries(variables) } },
  );
  if (signal === "SIGINT") process.exit(130);
  return { name, hasPassed: status === 0, seconds: (performance.now() - startedAt) / 1000 };
}
