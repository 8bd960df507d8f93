/**
 * Entry point of an executor process, and the only module that reads its environment. A local master starts it with an
 * IPC channel and sends the configuration, including secrets, as a message.
 *
 * The first slot thread starts as soon as its settings arrive, while the HTTP modules load. A local master sends those
 * settings ahead, while its driver is still starting to listen.
 */

import { rmdirSync } from "node:fs";
import { constants } from "node:os";
import { parentPort } from "node:worker_threads";
import type { Failure } from "@volley/engine/lib/errors.js";
import { memoryLimits } from "@volley/engine/lib/memory/executor-size.js";
import type { ExecutorConfig, FromExecutor, SlotSettings } from "@volley/engine/wire/executor-config.js";
import { machineMiB } from "@volley/storage/host/machine-memory.js";
import { removeDirectorySync } from "@volley/storage/local/remove-directory.js";
import type { Executor, ExecutorDependencies } from "./executor.js";
import { OutputRelay } from "./pool/output-relay.js";
import { ProgramStore } from "./pool/program-store.js";
import { SlotPool } from "./pool/slot-pool.js";
import { actAsChildProcess, isDebugged } from "./shared/debugging.js";
import { failureOf } from "./shared/failure.js";
import { MEMORY_BYTES } from "./shared/slot-messages.js";

/** Resolved relative to this file after bundling, so this file must not end up in a shared chunk. */
const SLOT_ENTRY = new URL("./slot.cjs", import.meta.url);

const KILL_GRACE_MS = 1_000;
/**
 * Terminating a thread outside native code takes a few milliseconds, or a few hundred to free a multi-gigabyte heap on
 * a busy machine. After this limit the process exits, and its replacement takes a second or two to start, so recovery
 * is complete within six seconds of the cancellation.
 */
const TERMINATE_LIMIT_MS = 1_500;
/** A parent that sends no configuration for this long is assumed not to be a master. */
const CONFIG_LIMIT_MS = 30_000;

let executor: Executor | undefined;
let output: OutputRelay | undefined;
let started = false;
let prepared: Promise<Prepared> | undefined;

if (parentPort !== null) actAsChildProcess(parentPort);

process.on("message", (message) => {
  const { type, config } = message as { type?: unknown; config?: unknown };
  if (type === "stop") return stopNow();
  if (type === "leave") return leave();
  if (type === "outputWritten") return output?.confirm();
  if (type === "prepare") prepared ??= prepare(config as SlotSettings);
  if (type !== "config" || started) return;
  started = true;
  clearTimeout(configTimeout);
  start(config as ExecutorConfig).catch((error: unknown) => fail(failureOf(error)));
});
const configTimeout = isDebugged() ? undefined : setTimeout(() => exitEarly(1), CONFIG_LIMIT_MS);

// The IPC channel closes within milliseconds of the driver's exit, however the driver died.
process.on("disconnect", stopNow);
process.on("SIGTERM", leave);
process.on("SIGHUP", stopNow);
// The driver handles Ctrl-C and stops its executors itself.
process.on("SIGINT", () => undefined);
// A pipe whose reader has exited must not stop the executor.
process.stdout.on("error", () => undefined);
process.stderr.on("error", () => undefined);
process.on("uncaughtException", (error) => fail(failureOf(error)));
process.on("unhandledRejection", (error) => fail(failureOf(error)));

// If the driver died while this file was loading, "disconnect" fired before the listener was added.
if (process.send !== undefined && !process.connected) exitEarly(0);
if (process.send === undefined) {
  process.stderr.write("volley: executors are started by a master; this program cannot be run on its own\n");
  process.exit(1);
}

interface Prepared extends Pick<ExecutorDependencies, "pool" | "programs" | "memoryCells" | "limits"> {
  readonly Executor: typeof Executor;
}

async function prepare(config: SlotSettings): Promise<Prepared> {
  const memoryCells = new Int32Array(new SharedArrayBuffer(MEMORY_BYTES));
  const programs = new ProgramStore();
  // Starting the threads needs only a few fields. The whole configuration is validated before any other use.
  const size = {
    slots: Math.min(Math.max(1, Math.trunc(Number(config.slots))), 4_096),
    memoryMiB: Number(config.memoryBytes) / 2 ** 20,
  };
  const limits = memoryLimits(size, machineMiB(), config.slotHeapMiB);
  if (config.terminals !== undefined)
    output = new OutputRelay(config.terminals, (chunks) => void notifyParent({ type: "output", chunks }));
  const pool = new SlotPool(
    {
      entry: SLOT_ENTRY,
      executorId: String(config.executorId),
      localDir: String(config.localDir),
      remoteRoot: config.remote === undefined ? undefined : String(config.remote.root),
      output,
      preloads: config.preloads,
      slots: size.slots,
      memory: memoryCells,
      heapMiB: limits.heapMiB,
      youngMiB: limits.youngMiB,
      killGraceMs: KILL_GRACE_MS,
      terminateLimitMs: TERMINATE_LIMIT_MS,
    },
    programs,
  );
  const { Executor } = await import("./executor.js");
  return { Executor, pool, programs, memoryCells, limits };
}

async function start(config: ExecutorConfig): Promise<void> {
  const { Executor, limits, ...parts } = await (prepared ?? prepare(config));
  const { ExecutorConfigSchema } = await import("@volley/engine/wire/executor-config.js");
  const checked = ExecutorConfigSchema.parse(config);
  executor = new Executor({
    ...parts,
    config: checked,
    // Under a debugger, the memory of this process includes the driver's.
    limits: isDebugged() ? { ...limits, rssLimitBytes: Number.POSITIVE_INFINITY } : limits,
    isDriverAlive: () => process.connected,
    ended: (failure, threadsEnded) => {
      // A launcher that was killed cannot remove the program and the packages.
      if (checked.remote !== undefined && !process.connected) removeDirectorySync(checked.applicationDir);
      ended(failure, threadsEnded);
    },
  });
  if (!process.connected) return executor.stop();
  await executor.start();
}

/** A failure to send is ignored: it means that the parent is gone, which ends this process anyway. */
function notifyParent(message: FromExecutor): Promise<void> {
  return new Promise((resolve) => process.send?.(message, undefined, undefined, () => resolve()));
}

function leave(): void {
  if (executor === undefined) exitEarly(0);
  else executor.leave();
}

function stopNow(): void {
  if (executor === undefined) exitEarly(0);
  else executor.stop();
}

/** Exits before there is an Executor to clean up. The driver may have created the application directory and died. */
function exitEarly(status: number): never {
  const [, , applicationDir] = process.argv;
  try {
    if (applicationDir !== undefined) rmdirSync(applicationDir);
  } catch {
    // The directory does not exist, or other executors still use it. The last one to stop removes it.
  }
  process.exit(status);
}

function fail(failure: Failure): void {
  if (executor === undefined) ended(failure, true);
  else executor.stop(failure);
}

/**
 * Kills this process together with the programs that its tasks started. The driver normally does that when an executor
 * exits, so this is only needed when the driver has died.
 */
function killProcessGroup(): void {
  try {
    process.kill(-process.pid, constants.signals.SIGKILL);
  } catch {
    // This process does not lead a process group, or the platform has none.
  }
}

function ended(failure: Failure | undefined, threadsEnded: boolean): void {
  const exit = () => {
    if (!process.connected) killProcessGroup();
    // process.exit would wait for a thread in native code.
    if (threadsEnded || isDebugged()) process.exit(failure === undefined ? 0 : 1);
    process.kill(process.pid, constants.signals.SIGKILL);
  };
  if (failure === undefined || !process.connected || process.send === undefined) return exit();
  const message: FromExecutor = { type: "failed", code: failure.code, message: failure.message };
  process.send(message, undefined, undefined, exit);
}
