/**
 * A local executor process. It leads its own process group, so Ctrl-C in the terminal reaches only the driver, which
 * stops its executors gracefully, and any processes that user code started die with the group.
 *
 * Windows has neither process groups nor signals that a process can handle. There the executor shares the driver's
 * console and ignores Ctrl-C, and Node ends the children of any process that exits.
 */

import { type ChildProcess, spawn } from "node:child_process";
import type { EventEmitter } from "node:events";
import { Socket } from "node:net";
import { writeIgnoringErrors, writeStderr } from "@volley/driver/observe/write-stderr.js";
import type { ExecutorExit, ExecutorListener } from "@volley/driver/runtime/executors/cluster-manager.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { type ExecutorSize, sharedPools } from "@volley/engine/lib/memory/executor-size.js";
import {
  type ExecutorConfig,
  FromExecutorSchema,
  type SlotSettings,
  type ToExecutor,
} from "@volley/engine/wire/executor-config.js";
import { executorDeath } from "./executor-death.js";
import { ExecutorThread } from "./executor-thread.js";
import { addressSpaceFlags, executorEnvironment, executorNodeFlags } from "./node-flags.js";
import { nodeProgram } from "./other-runtimes.js";
import { writeTaskOutput } from "./task-output.js";

const HAS_PROCESS_GROUPS = process.platform !== "win32";

/** Larger memory budgets can absorb the fragmentation caused by freed buffers. */
const SMALL_BUDGET_MIB = 512;
/** Most columns of a batch are larger than this, and fragmentation from smaller ones costs little. */
const MMAP_THRESHOLD_SMALL_BYTES = 32 << 10;
const MMAP_THRESHOLD_BYTES = 32 << 20;

/**
 * Tunes glibc's allocator. By default each thread has its own arenas, which hold buffers of up to 32 MiB and become
 * fragmented (a quarter of an executor's memory in a large sort). We limit the number of arenas and, when memory is
 * tight, mmap buffers individually so that freeing them returns the memory. Each new buffer then needs fresh pages,
 * which made aggregations over a million keys take 50% longer. If these variables are set in the driver's environment,
 * those values take precedence.
 */
function allocatorSettings({ slots, memoryMiB }: ExecutorSize): Readonly<Record<string, string>> {
  const isSmall = memoryMiB <= SMALL_BUDGET_MIB;
  return {
    MALLOC_ARENA_MAX: String(sharedPools(slots).arenas),
    MALLOC_MMAP_THRESHOLD_: String(isSmall ? MMAP_THRESHOLD_SMALL_BYTES : MMAP_THRESHOLD_BYTES),
    MALLOC_TRIM_THRESHOLD_: String((isSmall ? 1 : 64) << 20),
  };
}

/**
 * Returns where an executor's file descriptor leads. Native code and the programs that tasks start write to it directly. On a
 * terminal, that output passes through this process, which first clears its progress line.
 */
function destinationOf(stream: typeof process.stdout | typeof process.stderr): "pipe" | 1 | 2 {
  if (stream.isTTY && process.stderr.isTTY) return "pipe";
  return stream === process.stdout ? 1 : 2;
}

function startNode(
  args: readonly string[],
  size: ExecutorSize,
  { variables, isOnCluster }: ProcessOptions,
): ChildProcess {
  const { v8Threads, ioThreads } = sharedPools(size.slots);
  const defaults = { ...allocatorSettings(size), UV_THREADPOOL_SIZE: String(ioThreads) };
  const stdout = isOnCluster === true ? process.stderr : process.stdout;
  const flags = [`--v8-pool-size=${v8Threads}`, ...addressSpaceFlags(), ...executorNodeFlags()];
  try {
    const child = spawn(nodeProgram(), [...flags, ...args], {
      detached: HAS_PROCESS_GROUPS,
      stdio: ["ignore", destinationOf(stdout), destinationOf(process.stderr), "ipc"],
      serialization: "json",
      env: { ...defaults, ...executorEnvironment(process.env), ...variables },
    });
    if (child.stdout instanceof Socket) child.stdout.on("data", (bytes) => writeIgnoringErrors(stdout, bytes)).unref();
    if (child.stderr instanceof Socket) child.stderr.on("data", (bytes) => writeStderr(bytes)).unref();
    return child;
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code !== "ERR_ACCESS_DENIED") throw cause;
    throw new VolleyError(
      "NO_EXECUTORS",
      "executors are separate processes, and this process is not permitted to start them; grant permission (--allow-child-process, and --allow-worker for their threads), or run without Node's permission model",
      { cause },
    );
  }
}

interface ProcessOptions {
  /** Environment variables to add. */
  readonly variables?: NodeJS.ProcessEnv | undefined;
  /** Whether this process is a launcher and not the driver. All output then goes to its log, which is stderr. */
  readonly isOnCluster?: boolean | undefined;
  /** Whether the executor is a thread of this process, for debugging. */
  readonly isInThread?: boolean | undefined;
}

export type ProcessListener = Pick<ExecutorListener, "exited" | "failed">;

export class ExecutorProcess {
  readonly #child: ChildProcess | ExecutorThread;
  readonly ended: Promise<void>;
  #watch: ProcessListener | undefined;
  /** How the process ended, kept in case it exits before `watch` is set. */
  #endedWith: ExecutorExit | undefined;
  #localDir: string | undefined;

  /**
   * Starts a Node process that runs `entry` and waits for its configuration. If the driver is gone before configuring
   * it, the process removes `applicationDir`, provided that it is empty.
   */
  constructor(entry: string, applicationDir: string, size: ExecutorSize, options: ProcessOptions = {}) {
    this.#child =
      options.isInThread === true
        ? new ExecutorThread(entry, applicationDir, options.variables ?? {})
        : startNode([entry, applicationDir], size, options);
    this.#child.unref();
    this.#child.channel?.unref();
    const events: EventEmitter = this.#child;
    this.ended = new Promise((resolve) => {
      const end = (death: ExecutorExit) => {
        this.killGroup();
        this.#ended(death);
        resolve();
      };
      events.once("exit", (code, signal) => end(executorDeath(code, signal, this.#localDir)));
      // There is no "exit" event if the process could not be spawned.
      events.once("error", (error) => {
        if (this.#child.pid === undefined) end({ detail: error.message, isOutOfMemory: false });
      });
    });
    events.on("message", (message) => this.#onMessage(message));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** By default, the parent may exit while the executor is running. */
  keepParentAlive(): void {
    this.#child.ref();
  }

  /** Lets the executor start its first slot and load its server before it is configured. */
  prepare(config: SlotSettings): void {
    this.#send({ type: "prepare", config });
  }

  configure(config: ExecutorConfig, watch: ProcessListener): void {
    this.#watch = watch;
    this.#localDir = config.localDir;
    if (this.#endedWith !== undefined) watch.exited(this.#endedWith);
    else this.#send({ type: "config", config });
  }

  stop(reason: string): void {
    this.#send({ type: "stop", reason });
  }

  /** Decommissions the executor. Processes started by its tasks keep running until the tasks end. */
  leave(): void {
    this.#send({ type: "leave" });
  }

  terminate(): void {
    this.#signalGroup("SIGTERM");
  }

  killGroup(): void {
    this.#signalGroup("SIGKILL");
  }

  #send(message: ToExecutor): void {
    if (!this.#child.connected) return;
    // Send errors are ignored: a closed channel means that the process is exiting, which is handled separately.
    this.#child.send(message, () => {});
  }

  #onMessage(message: unknown): void {
    const parsed = FromExecutorSchema.safeParse(message);
    if (!parsed.success) return;
    if (parsed.data.type === "failed") {
      this.#watch?.failed(parsed.data.code, parsed.data.message);
    } else {
      void writeTaskOutput(parsed.data.chunks).then(() => this.#send({ type: "outputWritten" }));
    }
  }

  #ended(death: ExecutorExit): void {
    if (this.#endedWith !== undefined) return;
    this.#endedWith = death;
    this.#watch?.exited(death);
  }

  #signalGroup(signal: NodeJS.Signals): void {
    if (this.#child instanceof ExecutorThread) return this.#child.kill();
    const { pid } = this.#child;
    if (pid === undefined) return;
    if (!HAS_PROCESS_GROUPS) return void this.#child.kill(signal);
    try {
      process.kill(-pid, signal);
    } catch (error) {
      // ESRCH: the group is empty. EPERM: only processes that switched to another user remain, and we cannot kill
      // those.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== "ESRCH" && code !== "EPERM") throw error;
    }
  }
}
