/**
 * `npm run release verify [-- step ...]`: runs the checks of a release on the last commit, continues after a failure, and
 * prints one line for each. Every step has a fresh clone.
 */
import { execFileSync } from "node:child_process";
import { ROOT } from "../workspace.mjs";
import { runInFreshClone } from "./fresh-clone.mjs";

const STEPS = {
  readme: { command: "npm start && npm test", needsRoot: false },
  ci: { command: "bash .ci/run", needsRoot: true },
  long: { command: "npm run test:long", needsRoot: true },
  limits: { command: "npm run stress limits", needsRoot: true },
  rehearsal: { command: "npm run release rehearse", needsRoot: true },
};

const git = (...args) => execFileSync("git", args, { cwd: ROOT, encoding: "utf8" }).trim();

/** @returns {never} */
function fail(message) {
  console.error(message);
  process.exit(1);
}

function runStep(name) {
  const { command, needsRoot } = STEPS[name];
  console.log(`== ${name}: ${command}`);
  const startedAt = performance.now();
  const { status, signal } = runInFreshClone(command, commit, needsRoot);
  if (signal === "SIGINT" || status === 130) process.exit(130);
  return { name, hasPassed: status === 0, seconds: (performance.now() - startedAt) / 1000 };
}

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(STEPS);
const unknown = names.find((name) => !Object.hasOwn(STEPS, name));
if (unknown !== undefined) fail(`There is no step ${unknown}. Choose from: ${Object.keys(STEPS).join(", ")}`);
if ("SEEDS" in process.env) fail("SEEDS is set, so the generated tests would not run in full. Unset it.");
if (git("status", "--porcelain") !== "") fail("The check runs on the last commit. Commit or undo your changes first.");

const commit = git("rev-parse", "HEAD");
const results = names.map(runStep);
console.log(`\nCommit ${commit}, on Node ${process.versions.node}`);
for (const { name, hasPassed, seconds } of results)
  console.log(`${hasPassed ? "passed" : "FAILED"}  ${name.padEnd(10)}${seconds.toFixed(0).padStart(6)} s`);
process.exitCode = results.every(({ hasPassed }) => hasPassed) ? 0 : 1;
