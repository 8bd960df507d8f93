/**
 * `npm run setup`: installs the dependencies if they differ from the lock file, and bundles if a source has changed.
 * This takes a few milliseconds when there is nothing to do. It runs before anything is installed, so its static imports
 * must not reach a package.
 */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { ensureKernel } from "./compile-kernel.mjs";
import { isStale, recordBuild } from "./stamp.mjs";
import { NODE_MIN, ROOT, readJson } from "./workspace.mjs";

/** Installs and builds if necessary. Prints a line for each step that it takes, and throws if one fails. */
export async function ensureReady({ build = true } = {}) {
  checkNode();
  ensureInstalled();
  linkWorkspaces();
  await (build ? ensureBundled() : ensureKernel());
}

function checkNode() {
  const { node } = process.versions;
  if (node.localeCompare(NODE_MIN, "en", { numeric: true }) >= 0) return;
  console.error(`Volley needs Node ${NODE_MIN} or later, but this is Node ${node}.`);
  process.exit(1);
}

function ensureInstalled() {
  const reason = installReason();
  if (reason === undefined) return;
  console.error(`setup: installing (${reason})`);
  // npm is a script on Windows, so it needs a shell there; its arguments are constants.
  const done = spawnSync("npm", ["ci", "--no-audit", "--no-fund", "--loglevel=error"], {
    cwd: ROOT,
    stdio: ["ignore", 2, 2],
    shell: process.platform === "win32",
  });
  if (done.error !== undefined) throw done.error;
  if (done.status !== 0) throw new Error(`npm ci exited with status ${done.status}`);
}

/** Compares the lock file with the installed packages. Returns undefined if they agree. */
export function installReason(root = ROOT) {
  const recordPath = join(root, "node_modules/.package-lock.json");
  if (!existsSync(recordPath)) return "nothing is installed";
  const installed = readJson(recordPath).packages;
  for (const [path, entry] of Object.entries(readJson(join(root, "package-lock.json")).packages)) {
    if (!path.includes("node_modules/") || entry.optional || entry.link) continue;
    if (installed[path] === undefined || installed[path].version !== entry.version)
      return `${path} does not match the lock file`;
    // A restored or copied `node_modules` lacks the packages inside the workspaces, although npm's record lists them.
    // The bundler would then silently use another version from the root.
    if (!existsSync(join(root, path))) return `${path} is missing`;
  }
  return undefined;
}

/** A new workspace needs only its link in `node_modules`, which is much quicker than installing everything again. */
function linkWorkspaces() {
  for (const [path, { link, resolved }] of Object.entries(readJson("package-lock.json").packages)) {
    const at = join(ROOT, path);
    if (!link || existsSync(at)) continue;
    mkdirSync(dirname(at), { recursive: true });
    rmSync(at, { force: true });
    symlinkSync(relative(dirname(at), join(ROOT, resolved)), at, "junction");
  }
}

export async function ensureBundled() {
  await ensureKernel();
  if (!isStale()) return;
  const { bundle } = await import("./bundle.mjs");
  const start = performance.now();
  await recordBuild(bundle);
  console.error(`setup: built in ${Math.round(performance.now() - start)} ms`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await ensureReady();
  console.error("setup: ready");
}
