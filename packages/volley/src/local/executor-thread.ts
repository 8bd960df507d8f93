/**
 * Runs an executor as a worker thread of the driver, so that a debugger that is attached to the driver also sees the
 * slots, and no further inspector has to be opened. It behaves like the `ChildProcess` of an executor.
 */

import { EventEmitter } from "node:events";
import { Worker } from "node:worker_threads";
import { inheritedFlags } from "@volley/engine/lib/arguments/inherited-flags.js";
import { executorEnvironment } from "./node-flags.js";

/** The files through which VS Code and JetBrains IDEs attach. They expect to be loaded in every thread. */
const EDITOR_PRELOAD =
  /--require[ =](?:"[^"]*(?:bootloader|debugConnector)\.js"|\S*(?:bootloader|debugConnector)\.js)/g;

export class ExecutorThread extends EventEmitter {
  readonly pid = undefined;
  readonly channel = undefined;
  connected = true;
  readonly #worker: Worker;

  constructor(entry: string, applicationDir: string, variables: NodeJS.ProcessEnv) {
    super();
    const env = { ...executorEnvironment(process.env), ...variables };
    const preloads = process.env["NODE_OPTIONS"]?.match(EDITOR_PRELOAD) ?? [];
    env["NODE_OPTIONS"] = [env["NODE_OPTIONS"] ?? "", ...preloads].join(" ").trim() || undefined;
    // Node would pause a debugger at the first line of a thread's entry file.
    this.#worker = new Worker(`require(${JSON.stringify(entry)})`, {
      eval: true,
      name: "executor",
      argv: [applicationDir],
      execArgv: inheritedFlags(process.execArgv, "thread"),
      env: Object.fromEntries(Object.entries(env).filter(([, value]) => value !== undefined)),
    });
    this.#worker.on("message", (message) => this.emit("message", message));
    this.#worker.on("error", (error) => this.emit("error", error));
    this.#worker.on("exit", (code) => {
      this.connected = false;
      this.emit("exit", code, null);
    });
  }

  send(message: unknown, _sent: () => void): void {
    this.#worker.postMessage(message);
  }

  kill(): void {
    void this.#worker.terminate();
  }

  ref(): void {
    this.#worker.ref();
  }

  unref(): void {
    this.#worker.unref();
  }
}
