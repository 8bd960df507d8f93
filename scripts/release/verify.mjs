/**
 * `npm run release verify [-- suite ...]`: runs every check of a release on the current commit, and records each result
 * with its commit, its Node and its seeds. Another call continues with the suites that have not passed. A result also
 * counts for a commit that differs from its own only in the tests of other suites, or in documents, which then get a check
 * of their own.
 *
 * - `--record=file`: the record, which several checkouts can share. Default: `dist/verified.json`
 * - `--not-run=suite=reason`: records that this machine cannot run a suite
 * - `--status`: runs nothing, and prints the record
 */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../workspace.mjs";
import { changesSince, keepsResult } from "./changes.mjs";
import { findNode, runInFreshClone } from "./fresh-clone.mjs";
import { SIZE_VARIABLES, SUITES } from "./suites.mjs";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { record: { type: "string" }, "not-run": { type: "string", multiple: true }, status: { type: "boolean" } },
});
const commit = output("git", "rev-parse", "HEAD");
const path = resolve(ROOT, values.record ?? "dist/verified.json");
const changesByCommit = new Map();

function output(command, ...args) {
  return execFileSync(command, args, { cwd: ROOT, encoding: "utf8" }).trim();
}

/** @returns {never} */
function fail(message) {
  console.error(message);
  process.exit(1);
}

function suiteNamed(name) {
  const suite = SUITES.find((each) => each.name === name);
  return suite ?? fail(`There is no suite ${name}. Choose from: ${SUITES.map((each) => each.name).join(", ")}`);
}

/** A result counts for the commit only if no file has changed before or during the run. */
function requireUnchanged() {
  if (output("git", "status", "--porcelain") !== "" || output("git", "rev-parse", "HEAD") !== commit)
    fail(`The files are not those of the commit ${commit}. Commit or undo the changes, and run this again.`);
}

/** The record lists every run, so a suite that passes at the second try does not hide its failure. */
function readRecord() {
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : [];
}

function changesAfter(run) {
  if (!changesByCommit.has(run.commit)) changesByCommit.set(run.commit, changesSince(run.commit));
  return changesByCommit.get(run.commit);
}

function runsOf(suite) {
  return readRecord().filter((run) => run.suite === suite.name && keepsResult(suite, changesAfter(run)));
}

/** The documents need their own check only if another suite's result is that of other documents. */
function isNeeded(suite) {
  if (!suite.checksDocuments) return true;
  return SUITES.flatMap((other) => runsOf(other).slice(-1)).some((run) => changesAfter(run).hasDocuments);
}

function isOpen(suite) {
  const outcome = runsOf(suite).at(-1)?.outcome;
  if (outcome === undefined) return isNeeded(suite);
  return outcome === "failed";
}

function save({ name }, result) {
  const record = [...readRecord(), { suite: name, commit, ...result }];
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.${process.pid}`, `${JSON.stringify(record, undefined, 2)}\n`);
  renameSync(`${path}.${process.pid}`, path);
}

function runSuite(suite) {
  const { command, seeds, needsRoot = false } = suite;
  const variable = SIZE_VARIABLES.find((name) => name in process.env);
  if (variable !== undefined)
    fail(`${variable} is set, so a suite would not run in full. Unset it, and run this again.`);
  requireUnchanged();
  console.log(`== ${suite.name}: ${command}`);
  const node = suite.node === undefined ? undefined : findNode(suite.node);
  const startedAt = performance.now();
  const { status, signal } = node
    ? runInFreshClone(command, node.path, needsRoot)
    : spawnSync("sh", ["-c", command], { cwd: ROOT, stdio: "inherit" });
  if (signal === "SIGINT" || status === 130) process.exit(130);
  requireUnchanged();
  const seconds = Math.round((performance.now() - startedAt) / 1000);
  save(suite, { node: node?.version ?? process.version, seeds, outcome: status === 0 ? "passed" : "failed", seconds });
}

function statusLine(suite) {
  const runs = runsOf(suite);
  const { outcome = "open", node = "", seconds, seeds, reason = "", commit: ranOn = commit } = runs.at(-1) ?? {};
  const numFailures = runs.slice(0, -1).filter((run) => run.outcome === "failed").length;
  const details = [seconds === undefined ? reason : `${seconds} s`];
  if (seeds !== undefined) details.push(`seeds ${seeds}`);
  if (ranOn !== commit) details.push(`on ${ranOn.slice(0, 8)}`);
  const history = numFailures === 0 ? "" : ` (earlier failures: ${numFailures})`;
  return `${outcome.padEnd(9)}${suite.name.padEnd(22)}${node.padEnd(10)}${details.join(", ")}${history}`.trimEnd();
}

const selected = positionals.map(suiteNamed);
for (const text of values["not-run"] ?? []) {
  const [, name, reason] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (reason === undefined) fail("--not-run takes a suite, = and the reason.");
  save(suiteNamed(name), { outcome: "not run", reason });
}
if (values.status !== true) {
  for (const suite of selected.length > 0 ? selected : SUITES.filter(isOpen)) runSuite(suite);
}
console.log(`\nCommit ${commit}, recorded in ${path}\n${SUITES.filter(isNeeded).map(statusLine).join("\n")}`);
process.exitCode = SUITES.some(isOpen) ? 1 : 0;
