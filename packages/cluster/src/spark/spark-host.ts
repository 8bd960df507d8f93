/**
 * The spark-submit process that runs deploy/spark/host.py. It gives Python no standard input, so the two exchange JSON
 * lines over a Unix socket in a private directory. The script stops its Spark application when that socket closes.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { VolleyError } from "@volley/engine/lib/errors.js";

const STOP_TIMEOUT_MS = 20_000;
/** The lines of spark-submit's output that error messages quote. */
const LINES_KEPT = 6;

export type HostOrder =
  | { readonly type: "start"; readonly executorId: string; readonly command: string[]; readonly secret: string }
  | { readonly type: "end"; readonly executorId: string };

export interface HostExit {
  readonly type: "exited";
  readonly executorId: string;
  readonly status: string;
  readonly output: string;
}

export interface HostListener {
  exited(exit: HostExit): void;
  /** Receives each line that spark-submit prints. */
  printed(line: string): void;
}

export class SparkHost {
  /** Resolves with an explanation when spark-submit has ended. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  readonly #lastLines: string[] = [];
  #socket: Socket | undefined;

  /** Resolves once the Spark application is registered. Rejects with NO_EXECUTORS. */
  static async start(
    command: (socketPath: string) => [string, ...string[]],
    listener: HostListener,
    timeoutMs: number,
  ): Promise<SparkHost> {
    const directory = mkdtempSync(join(tmpdir(), "volley-spark-"));
    const server = createServer();
    let timer: NodeJS.Timeout | undefined;
    try {
      const socketPath = join(directory, "socket");
      await once(server.listen(socketPath), "listening");
      const host = new SparkHost(command(socketPath), listener);
      const outcome = await new Promise<Socket | string>((resolve) => {
        server.once("connection", resolve);
        void host.ended.then(resolve);
        timer = setTimeout(() => resolve(host.#explain(`did not start within ${timeoutMs / 1000} s`)), timeoutMs);
      });
      if (typeof outcome !== "string") return host.#connected(outcome, listener);
      host.#signal("SIGTERM");
      throw new VolleyError("NO_EXECUTORS", outcome);
    } finally {
      clearTimeout(timer);
      server.close();
      rmSync(directory, { recursive: true, force: true });
    }
  }

  private constructor([program, ...args]: [string, ...string[]], listener: HostListener) {
    // In a process group of its own, Ctrl-C reaches only the driver, which stops its executors first.
    const child = spawn(program, args, { detached: true, stdio: ["ignore", "pipe", "pipe"] });
    this.#child = child;
    child.unref();
    for (const input of [child.stdout, child.stderr] as Socket[]) {
      createInterface({ input: input.unref() }).on("line", (line) => {
        this.#remember(line);
        listener.printed(line);
      });
    }
    this.ended = new Promise((resolve) => {
      const advice = "set spark.submit or SPARK_HOME, or put spark-submit on the PATH";
      child.on("error", (error) => resolve(`cannot run ${program} (${error.message}); ${advice}`));
      // Python would outlive a JVM that was killed, and keep the output open.
      child.on("exit", () => this.#signal("SIGKILL"));
      child.on("close", (code, signal) => resolve(this.#explain(`ended with ${signal ?? `exit code ${code}`}`)));
    });
  }

  send(order: HostOrder): void {
    this.#socket?.write(`${JSON.stringify(order)}\n`);
  }

  async stop(): Promise<void> {
    this.#socket?.end();
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise((resolve) => {
      timer = setTimeout(() => resolve(this.#signal("SIGKILL")), STOP_TIMEOUT_MS);
    });
    await Promise.race([this.ended, timeout]);
    clearTimeout(timer);
  }

  #connected(socket: Socket, listener: HostListener): this {
    this.#socket = socket.unref();
    createInterface({ input: socket })
      .on("line", (line) => listener.exited(JSON.parse(line) as HostExit))
      // The socket fails only if the script has ended, which `ended` reports.
      .on("error", () => {});
    return this;
  }

  #remember(line: string): void {
    const isNoise = /^\s|^$| INFO /.test(line);
    if (!isNoise && this.#lastLines.push(line.slice(0, 300)) > LINES_KEPT) this.#lastLines.shift();
  }

  #explain(event: string): string {
    return [`spark-submit ${event}`, ...this.#lastLines].join("\n  ");
  }

  #signal(signal: NodeJS.Signals): void {
    if (this.#child.pid === undefined) return;
    try {
      process.kill(-this.#child.pid, signal);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
    }
  }
}
