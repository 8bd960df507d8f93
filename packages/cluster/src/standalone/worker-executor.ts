/** An executor that a worker has started. It runs the boot script, so it gets its driver's version of Volley. */

import { type ChildProcessByStdio, spawn } from "node:child_process";
import type { Readable, Writable } from "node:stream";
import type { BootOptions } from "@volley/driver/cluster/boot-options.js";
import { bootArguments } from "@volley/driver/cluster/program.js";
import { describeExit } from "../boot-failure.js";

/** The launcher kills its executor 2 seconds after the request, and then removes its files. */
const KILL_AFTER_MS = 5_000;
/** A process that a task started may hold stderr open after the launcher has exited. */
const OUTPUT_WAIT_MS = 200;
const OUTPUT_KEPT = 4_096;

export class WorkerExecutor {
  /** Resolves with a description of the exit. */
  readonly exited: Promise<string>;
  readonly #child: ChildProcessByStdio<Writable, null, Readable>;
  #killTimer: NodeJS.Timeout | undefined;

  constructor(options: BootOptions, secret: string) {
    const { VOLLEY_SECRET_FILE: _clusterSecretFile, ...env } = process.env;
    // In its own process group, a SIGTERM to the worker's group cannot reach it twice, which would end its draining.
    this.#child = spawn(process.execPath, bootArguments(options), {
      env,
      detached: true,
      stdio: ["pipe", "ignore", "pipe"],
    });
    // The executor stops when this pipe closes, so it cannot outlive the worker. A broken pipe shows in the exit.
    this.#child.stdin.on("error", () => {}).write(`${secret}\n`);
    this.exited = this.#waitForExit().finally(() => clearTimeout(this.#killTimer));
  }

  get isStopping(): boolean {
    return this.#killTimer !== undefined;
  }

  /** Lets the executor finish its tasks and migrate its blocks. */
  decommission(): void {
    if (!this.isStopping) this.#child.kill("SIGTERM");
  }

  stop(): void {
    this.#child.stdin.end();
    this.#killTimer ??= setTimeout(() => this.#child.kill("SIGKILL"), KILL_AFTER_MS).unref();
  }

  #waitForExit(): Promise<string> {
    let output = "";
    this.#child.stderr.pipe(process.stderr, { end: false });
    this.#child.stderr.on("data", (chunk: Buffer) => {
      output = (output + chunk.toString()).slice(-OUTPUT_KEPT);
    });
    return new Promise((resolve) => {
      this.#child.on("error", (error) => resolve(error.message));
      this.#child.on("exit", () => setTimeout(() => this.#child.stderr.destroy(), OUTPUT_WAIT_MS).unref());
      this.#child.on("close", (code, signal) => {
        this.#child.stderr.unpipe(process.stderr);
        resolve(describeExit(code === null ? `signal ${signal}` : `exit code ${code}`, output));
      });
    });
  }
}
