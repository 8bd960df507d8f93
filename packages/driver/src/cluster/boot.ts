/**
 * Starts an executor on a host that has only Node: downloads the executor's program from the driver and runs its
 * launcher. Because the program comes from the driver, their versions cannot differ. This module may be older or newer
 * than the driver, so it does as little as possible, and `Program.format` guards what it relies on.
 */

import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, resolve, sep } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import {
  applicationDirectoryName,
  createApplicationDirectory,
  removeApplicationDirectory,
} from "@volley/storage/local/application-directory.js";
import { checkSecret, readSecretFile } from "../net/shared-secret.js";
import { type BootOptions, DEFAULT_WAIT_MS, STOP_SIGNALS } from "./boot-options.js";
import { DriverConnection } from "./driver-connection.js";

/** Increment when `Program` or `Launch` changes incompatibly. */
export const PROGRAM_FORMAT = 1;
const RETRY_MS = 250;

/** The body of GET /v1/program. Paths are absolute paths on the driver. */
export interface Program {
  readonly format: number;
  /** The oldest Node version that runs the program, as `major.minor`. */
  readonly node: string;
  /** The module that exports `launch`. */
  readonly launcher: string;
  /** File contents by path, as latin1 strings. */
  readonly files: Readonly<Record<string, string>>;
}

/** The argument of the launcher's `launch` function. */
export interface Launch {
  readonly options: BootOptions;
  readonly secret: string;
  /** The temporary directory. The boot script removes it afterwards. */
  readonly directory: string;
  /** The directory in `directory` that represents the root of the driver's file system. */
  readonly root: string;
  /** Aborted to stop the executor immediately. */
  readonly signal: AbortSignal;
}

/**
 * Runs one executor until its application ends. SIGTERM decommissions it, and SIGINT stops it.
 *
 * @throws DRIVER_UNREACHABLE if the driver does not appear within `waitMs`, or stops responding
 * @throws TLS_REFUSED or UNAUTHORIZED if the driver has another secret
 * @throws VERSION_MISMATCH if this boot script or this host's Node cannot run the driver's program, or if the
 * driver has another major version of Node
 * @throws INVALID_OPTION, or EXECUTOR_LOST if the executor process was killed, or was declared lost under a cluster manager
 */
export async function runExecutor(options: BootOptions): Promise<void> {
  const stop = new AbortController();
  const secret = options.secretFile === undefined ? await secretFromInput(stop) : readSecretFile(options.secretFile);
  const program = await download(new DriverConnection(options, secret), options.waitMs ?? DEFAULT_WAIT_MS, stop.signal);
  if (program === undefined) return;
  checkCompatible(program);
  const directory = resolve(options.dir ?? tmpdir(), applicationDirectoryName());
  if (options.dir !== undefined) mkdirSync(options.dir, { recursive: true });
  createApplicationDirectory(directory);
  // Without a listener, a signal would end the process and leave the directory behind. The launcher handles it instead.
  const defer = () => {};
  for (const signal of STOP_SIGNALS) process.on(signal, defer);
  try {
    // Node reports real paths for loaded modules, and they must start with the root.
    const root = join(realpathSync(directory), "root");
    for (const [path, content] of Object.entries(program.files)) {
      const file = inside(root, path);
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, content, "latin1");
    }
    const entry = inside(root, program.launcher);
    const launcher = createRequire(entry)(entry) as { launch(launch: Launch): Promise<void> };
    await launcher.launch({ options, secret, directory, root, signal: stop.signal });
  } finally {
    removeApplicationDirectory(directory);
    for (const signal of STOP_SIGNALS) process.off(signal, defer);
  }
}

function secretFromInput(stop: AbortController): Promise<string> {
  const lines = createInterface({ input: process.stdin });
  return new Promise<string>((found) => {
    lines.once("line", found);
    lines.once("close", () => {
      found("");
      stop.abort();
    });
  }).then((line) => checkSecret(line, "the secret on standard input"));
}

/** Returns undefined if the executor is stopped, or the application ends, before the program has arrived. */
async function download(driver: DriverConnection, waitMs: number, signal: AbortSignal): Promise<Program | undefined> {
  const deadline = performance.now() + waitMs;
  while (!signal.aborted) {
    try {
      const { body } = await driver.request("/v1/program", undefined, Math.max(1_000, deadline - performance.now()));
      return JSON.parse(gunzipSync(body).toString()) as Program;
    } catch (error) {
      if (VolleyError.is(error, "CONTEXT_STOPPED")) break;
      if (!VolleyError.is(error, "DRIVER_UNREACHABLE")) throw error;
      if (performance.now() >= deadline)
        throw new VolleyError(
          "DRIVER_UNREACHABLE",
          `${error.message}, after trying for ${waitMs / 1000} s. Check the driver's driverHost and driverPort options and any firewall`,
        );
      await sleep(RETRY_MS);
    }
  }
  return undefined;
}

function checkCompatible({ format, node }: Program): void {
  if (format !== PROGRAM_FORMAT)
    throw new VolleyError(
      "VERSION_MISMATCH",
      `the driver's program has format ${format}, but this host reads format ${PROGRAM_FORMAT}; install the driver's version of volley here`,
    );
  if (process.versions.node.localeCompare(node, "en", { numeric: true }) < 0)
    throw new VolleyError("VERSION_MISMATCH", `executors need Node ${node} or later, but this is ${process.version}`);
}

function inside(root: string, path: string): string {
  const file = join(root, path);
  if (file.startsWith(root + sep)) return file;
  throw new VolleyError("PROTOCOL", `the driver's program contains the path ${path}, which leaves its directory`);
}
