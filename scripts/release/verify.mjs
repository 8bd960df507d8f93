/**
 * `npm run release verify [-- suite ...]`: runs every check of a release on the current commit, and records each result
 * with its commit and its Node. Another call continues with the suites that have not passed. Options:
 * `--not-run=suite=reason` records that this machine cannot run a suite, and `--status` only prints the record.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../workspace.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { "not-run": { type: "string", multiple: true }, status: { type: "boolean" } },
});

function output(command, ...args) {
  return execFileSync(command, args, { cwd: ROOT, encoding: "utf8" }).trim();
}

function fail(message) {
  console.error(message);
  process.exit(1);
}

const stress = JSON.parse(output(process.execPath, "scripts/stress-all.mjs", "--list"));
const SUITES = {
  ci: [".ci/run"],
  long: ["npm", "run", "test:long"],
  ...Object.fromEntries(stress.map((name) => [name, ["npm", "run", "stress", "all", "--", name]])),
  rehearsal: ["npm", "run", "release", "rehearse"],
};

const commit = output("git", "rev-parse", "HEAD");
const path = join(ROOT, "dist/verified", `${commit}.json`);
const record = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};

function requireSuite(name) {
  if (!Object.hasOwn(SUITES, name)) fail(`There is no suite ${name}. Choose from: ${Object.keys(SUITES).join(", ")}`);
}

/** A result counts for the commit only if no file has changed before or during the run. */
function requireUnchanged() {
  if (output("git", "status", "--porcelain") !== "" || output("git", "rev-parse", "HEAD") !== commit)
    fail(`The files are not those of the commit ${commit}. Commit or undo the changes, and run this again.`);
}

function save(name, result) {
  record[name] = { commit, node: process.version, ...result };
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, `${JSON.stringify(record, undefined, 2)}\n`);
  renameSync(`${path}.new`, path);
}

function runSuite(name) {
  const [command, ...args] = SUITES[name];
  requireUnchanged();
  console.log(`== ${SUITES[name].join(" ")}`);
  const startedAt = performance.now();
  const { status, signal } = spawnSync(command, args, { cwd: ROOT, stdio: "inherit" });
  if (signal === "SIGINT" || status === 130) process.exit(130);
  requireUnchanged();
  save(name, {
    outcome: status === 0 ? "passed" : "failed",
    seconds: Math.round((performance.now() - startedAt) / 1000),
  });
}

for (const name of positionals) requireSuite(name);
for (const text of values["not-run"] ?? []) {
  const [, name, reason] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (reason === undefined) fail("--not-run takes a suite, = and the reason.");
  requireSuite(name);
  save(name, { outcome: "not run", reason });
}
if (values.status !== true) {
  const isOpen = (name) => record[name] === undefined || record[name].outcome === "failed";
  for (const name of positionals.length > 0 ? positionals : Object.keys(SUITES).filter(isOpen)) runSuite(name);
}

console.log(`\nCommit ${commit}, recorded in ${path}`);
for (const name of Object.keys(SUITES)) {
  const { outcome = "open", node = "", seconds, reason = "" } = record[name] ?? {};
  console.log(
    `${outcome.padEnd(9)}${name.padEnd(22)}${node.padEnd(10)}${seconds === undefined ? reason : `${seconds} s`}`.trimEnd(),
  );
}
process.exitCode = Object.keys(SUITES).every((name) => ["passed", "not run"].includes(record[name]?.outcome)) ? 0 : 1;
