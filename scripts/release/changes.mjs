/** Decides whether a suite's result on one commit also counts for another. */
import { spawnSync } from "node:child_process";
import { ROOT } from "../workspace.mjs";

const DOCUMENT = /\.md$|^docs\/.*\.(png|svg)$/;
/** The committed copy of the record, which no suite reads. */
const RECORD = "scripts/release/verified.json";
/** The suites whose tests are not named `*.test.ts`, and have a directory to themselves. */
const SUITE_DIRECTORIES = { backends: "test/cluster/backends/", platforms: "test/package/platforms/" };
/** They decide which results count, and take no part in a suite other than as one of its fast tests. */
const THESE_RULES = ["scripts/release/changes.mjs", "scripts/release/verify.test.ts"];

/**
 * A benchmark counts as a test, because only the files that import it run it. Every other file may affect every suite.
 * That includes the kits, and the unit tests in packages/ and scripts/.
 */
function isTest(path) {
  const directories = ["bench/", ...Object.values(SUITE_DIRECTORIES)];
  if (directories.some((directory) => path.startsWith(directory))) return true;
  return /^test\/.*\.test\.ts$/.test(path) || THESE_RULES.includes(path);
}

/**
 * @typedef {object} Changes
 * @property {boolean} hasDocuments
 * @property {boolean} hasOtherFiles Whether anything but documents and tests differs, or may differ.
 * @property {boolean} movesShards Whether a long test was added or removed, which can move others to another shard.
 * @property {string[]} tests The tests that differ, and those that import one of them.
 */

/**
 * Compares a commit, which this checkout may not have, with the one that is checked out.
 *
 * @returns {Changes}
 */
export function changesSince(commit) {
  const paths = git("diff", "--name-only", "--no-renames", "-z", commit, "HEAD", "--");
  const addedOrRemoved = git("diff", "--name-only", "--no-renames", "--diff-filter=AD", "-z", commit, "HEAD", "--");
  if (paths === undefined || addedOrRemoved === undefined)
    return { hasDocuments: true, hasOtherFiles: true, movesShards: true, tests: [] };
  const code = withImporters(paths.filter((path) => !DOCUMENT.test(path) && path !== RECORD));
  return {
    hasDocuments: paths.some((path) => DOCUMENT.test(path)),
    hasOtherFiles: code.some((path) => !isTest(path)),
    movesShards: addedOrRemoved.some((path) => path.endsWith(".long.test.ts")),
    tests: code.filter(isTest),
  };
}

/**
 * Whether the changes leave a suite's result valid.
 *
 * @param {import("./suites.mjs").Suite} suite
 * @param {Changes} changes
 */
export function keepsResult({ name, tests = [""], notTests = [], isShard = false, checksDocuments = false }, changes) {
  if (changes.hasOtherFiles || (checksDocuments && changes.hasDocuments) || (isShard && changes.movesShards))
    return false;
  if (name in SUITE_DIRECTORIES && changes.tests.some((path) => path.startsWith(SUITE_DIRECTORIES[name]))) return false;
  const matches = (path, filters) => filters.some((filter) => path.toLowerCase().includes(filter.toLowerCase()));
  return !changes.tests.some((path) => matches(path, tests) && !matches(path, notTests));
}

/** Some tests repeat another one with other settings, by importing it. A file with the same name counts as well. */
function withImporters(paths) {
  const found = new Set(paths);
  // The loop also visits the paths that it adds.
  for (const path of found) {
    if (!isTest(path) || THESE_RULES.includes(path)) continue;
    const relativeImport = `"[.][^"]*${path.slice(path.lastIndexOf("/"))}"`;
    const importers = git("grep", "-lEz", "-e", relativeImport, "HEAD", "--", "*.ts", "*.mjs") ?? [];
    for (const importer of importers) found.add(importer.slice("HEAD:".length));
  }
  return [...found];
}

/** Returns the paths that a command prints, or undefined if it fails. `git grep` also fails if it finds nothing. */
function git(...args) {
  const { status, stdout } = spawnSync("git", args, { cwd: ROOT, encoding: "utf8" });
  return status === 0 ? stdout.split("\0").slice(0, -1) : undefined;
}
