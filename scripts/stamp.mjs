/**
 * Detects whether the bundles are out of date. The stamp is a hash of the path, size and modification time of every
 * input, which takes a few milliseconds to compute because no file is read.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { DIST, LIBRARIES, ROOT } from "./workspace.mjs";

const STAMP = join(ROOT, "node_modules/.cache/volley/bundle");
const INPUTS = [
  ...["engine", "storage", "capture", "driver", "executor", "volley", "cli", "ui", ...LIBRARIES].map(
    (name) => `packages/${name}/src`,
  ),
  ...["bundle.mjs", "third-party.mjs", "workspace.mjs", "loader", "patches", "task-code"].map(
    (name) => `scripts/${name}`,
  ),
  "packages/volley/package.json",
  "package-lock.json",
];

export function isStale() {
  return !existsSync(join(DIST, "index.js")) || !existsSync(STAMP) || readFileSync(STAMP, "utf8") !== fingerprint();
}

/** Runs `build` and records its inputs as they were before it started, so that an edit during the build is noticed. */
export async function recordBuild(build) {
  const stamp = fingerprint();
  await build();
  mkdirSync(dirname(STAMP), { recursive: true });
  writeFileSync(STAMP, stamp);
}

function fingerprint() {
  const hash = createHash("sha256");
  for (const input of INPUTS) addPath(hash, join(ROOT, input));
  return hash.digest("hex");
}

function addPath(hash, path) {
  const entry = statSync(path, { throwIfNoEntry: false });
  if (entry === undefined || path.endsWith(".test.ts")) return;
  if (entry.isDirectory()) {
    for (const name of readdirSync(path).sort()) addPath(hash, join(path, name));
  } else {
    hash.update(`${path}\0${entry.size}\0${entry.mtimeMs}\n`);
  }
}
