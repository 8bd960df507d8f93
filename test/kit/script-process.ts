/**
 * Runs a script as a user would, in its own process with its own temporary directory. Reports its output line by line, its
 * executors, and anything that it leaves behind.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

/** The built entry point that users import. */
export const PACKAGE_ENTRY = fileURLToPath(new URL("../../packages/volley/dist/index.js", import.meta.url));

/** Bundles a test script so that plain Node can run it against the built package. */
export async function bundleScript(source: string, target: string): Promise<void> {
  await build({
    entryPoints: [source],
    outfile: target,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    sourcemap: true,
    logLevel: "silent",
    conditions: ["volley-source"],
    plugins: [
      {
        name: "volley-entry",
        setup: ({ onResolve }) => onResolve({ filter: /^volley$/ }, () => ({ path: PACKAGE_ENTRY, external: true })),
      },
    ],
  });
}

export interface ScriptEnd {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  readonly lines: readonly string[];
  readonly stderr: string;
  /** Whether the script timed out and was killed. */
  readonly hung: boolean;
  readonly tookMs: number;
  /** The time between the exit of the script and the exit of its last executor. */
  readonly lingeredMs: number;
}

export class ScriptProcess {
  readonly child: ChildProcess;
  readonly temporary: string;
  readonly ended: Promise<ScriptEnd>;

  /** `directory` must exist. The script's temporary directory is `directory/tmp`. */
  constructor(
    script: string,
    args: readonly string[],
    directory: string,
    limitMs: number,
    onLine: (line: string) => void,
  ) {
    this.temporary = `${directory}/tmp`;
    mkdirSync(this.temporary);
    const startedAt = performance.now();
    const child = spawn(process.execPath, [script, ...args], {
      stdio: ["ignore", "pipe", "pipe"],
      env: { ...process.env, TMPDIR: this.temporary },
    });
    this.child = child;
    const lines: string[] = [];
    let stderr = "";
    let hung = false;
    createInterface({ input: child.stdout }).on("line", (line) => {
      lines.push(line);
      onLine(line);
    });
    child.stderr.on("data", (chunk: Buffer) => {
      stderr += chunk.toString();
    });
    const watchdog = setTimeout(() => {
      hung = true;
      child.kill("SIGKILL");
    }, limitMs);
    let exitedAt = 0;
    child.once("exit", () => {
      exitedAt = performance.now();
    });
    this.ended = new Promise((resolve, reject) => {
      child.once("error", reject);
      // The executors inherit stderr, so it closes when the last of them exits.
      child.once("close", (code, signal) => {
        clearTimeout(watchdog);
        const now = performance.now();
        resolve({ code, signal, lines, stderr, hung, tookMs: now - startedAt, lingeredMs: now - exitedAt });
      });
    });
  }

  /** Files under its temporary directory. */
  left(): readonly string[] {
    return readdirSync(this.temporary, { recursive: true, encoding: "utf8" });
  }
}

/** A process that outlives its driver by this long has leaked. */
const LINGER_MS = 30_000;

/** Returns the processes that are still running after the grace period. Their stderr closes before they have exited. */
export async function lingering(pids: Iterable<number>): Promise<readonly number[]> {
  const until = performance.now() + LINGER_MS;
  let left = [...pids].filter(isRunning);
  while (left.length > 0 && performance.now() < until) {
    await sleep(5);
    left = left.filter(isRunning);
  }
  return left;
}

/** Whether the process exists and is not a zombie. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    if (process.platform !== "linux") return true;
    const stat = readFileSync(`/proc/${pid}/stat`, "latin1");
    const state = stat.slice(stat.lastIndexOf(")") + 2)[0];
    return state !== "Z" && state !== "X";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return false;
    throw error;
  }
}
