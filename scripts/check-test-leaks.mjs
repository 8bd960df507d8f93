/**
 * A global setup for Vitest that detects leaks. The run gets its own temporary directory, and fails if any file is left
 * in it or any process that inherited it is still running after the tests.
 */
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** How long processes that are already exiting may take. */
const GRACE_PERIOD_MS = 3_000;

/** The compile caches of tsx and Node are not leaks. */
const TOOL_CACHES = /^(tsx-[^\\/]+|node-compile-cache)([\\/]|$)/;

/** The variable that `os.tmpdir()` reads first. */
const VARIABLE = process.platform === "win32" ? "TEMP" : "TMPDIR";

export default function setup({ globalConfig }) {
  const before = process.env[VARIABLE];
  removeAbandonedDirectories(tmpdir());
  const directory = mkdtempSync(join(tmpdir(), `volley-tests-${process.pid}-`));
  process.env[VARIABLE] = directory;
  return async () => {
    if (before === undefined) delete process.env[VARIABLE];
    else process.env[VARIABLE] = before;
    const processes = await leakedProcesses(directory);
    // A name filter can skip all tests of a file. Vitest then loads the file, but does not run its cleanup hooks.
    const isFiltered = globalConfig.testNamePattern !== undefined;
    const paths = isFiltered ? [] : readdirSync(directory, { recursive: true, encoding: "utf8" });
    const files = paths.filter((path) => !TOOL_CACHES.test(path));
    rmSync(directory, { recursive: true, force: true });
    if (files.length === 0 && processes.length === 0) return;
    // Vitest prints an error thrown by a teardown, but still exits with status 0.
    process.exitCode = 1;
    throw new Error(`the tests left behind:\n${[...processes, ...files.map((path) => `file ${path}`)].join("\n")}`);
  };
}

/** Removes the directories of earlier runs that were killed before their teardown. */
function removeAbandonedDirectories(parent) {
  for (const name of readdirSync(parent)) {
    const pid = /^volley-tests-(\d+)-/.exec(name)?.[1];
    if (pid !== undefined && !isAlive(Number(pid))) rmSync(join(parent, name), { recursive: true, force: true });
  }
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === "EPERM";
  }
}

/** Finds the processes whose TMPDIR is this directory or one inside it. */
async function leakedProcesses(directory) {
  if (process.platform !== "linux") return [];
  const until = performance.now() + GRACE_PERIOD_MS;
  for (;;) {
    const left = readdirSync("/proc").flatMap((name) => describe(name, directory));
    if (left.length === 0 || performance.now() > until) return left;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

function describe(name, directory) {
  if (!/^\d+$/.test(name) || Number(name) === process.pid) return [];
  try {
    const environment = readFileSync(`/proc/${name}/environ`, "latin1").split("\0");
    if (!environment.some((entry) => entry.startsWith(`TMPDIR=${directory}`))) return [];
    // This throws for a zombie. The test runner stops its own processes later.
    readlinkSync(`/proc/${name}/exe`);
    const command = readFileSync(`/proc/${name}/cmdline`, "latin1").split("\0").join(" ").trim();
    return /\b(vitest|esbuild)\b/.test(command) ? [] : [`process ${name}: ${command}`];
  } catch {
    // The process has exited or belongs to another user.
    return [];
  }
}
