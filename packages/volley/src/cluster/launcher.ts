/**
 * Supervises an executor on a cluster host. The boot script downloads this program from the driver and calls `launch`.
 *
 * The executor is a child process, because the locale and the allocator can only be set when a process starts, and
 * because a crashed process can neither report its own end nor remove its files.
 */

import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { Launch } from "@volley/driver/cluster/boot.js";
import { DriverConnection } from "@volley/driver/cluster/driver-connection.js";
import type { ExecutorExit } from "@volley/driver/runtime/executors/cluster-manager.js";
import { type ErrorCode, VolleyError } from "@volley/engine/lib/errors.js";
import { type ExitRequest, type JoinReply, JoinReplySchema } from "@volley/engine/wire/cluster.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { isWildcard } from "@volley/engine/wire/loopback.js";
import { removeApplicationDirectory, removeStaleDirectories } from "@volley/storage/application-directory.js";
import { ExecutorProcess } from "../local/executor-process.js";

/** The driver also notices a dead executor by its silence, so the report is not worth a long wait. */
const EXIT_REPORT_TIMEOUT_MS = 2_000;
/** An executor that has not exited this long after a stop request is killed. */
const STOP_MS = 2_000;

interface Ending extends ExecutorExit {
  /** The error that the executor reported before it exited. */
  readonly failure: VolleyError | undefined;
  readonly wasRequested: boolean;
}

/** Resolves when the application has ended or the executor was asked to stop. See `runExecutor` for the errors. */
export async function launch(launch: Launch): Promise<void> {
  const driver = new DriverConnection(launch.options, launch.secret);
  // A given directory may be shared between hosts, whose processes would all look dead from here.
  if (launch.options.dir === undefined) removeStaleDirectories(dirname(launch.directory));
  while (!launch.signal.aborted) {
    const joined = await joinApplication(driver, launch);
    if (joined === undefined) return;
    const { failure, wasRequested, ...exit } = await supervise(launch, joined.config, joined.variables);
    const { executorId, incarnation, localDir } = joined.config;
    removeApplicationDirectory(localDir);
    const detail = failure === undefined ? exit.detail : `${failure.code}: ${failure.message}`;
    await reportExit(driver, { ...exit, executorId, incarnation, detail: detail.slice(0, 4096) });
    const hasEnded = failure === undefined ? exit.detail === "exit code 0" : failure.code === "CONTEXT_STOPPED";
    if (wasRequested || hasEnded) return;
    // Without a cluster manager, nothing else would replace an executor that one task has brought down.
    const restarts = launch.options.executorId === undefined && (exit.isOutOfMemory || failure?.code === "SLOT_LOST");
    if (!restarts) throw failure ?? new VolleyError("EXECUTOR_LOST", `the executor process ended with ${detail}`);
  }
}

/** Returns undefined if the application has ended. */
async function joinApplication(driver: DriverConnection, { options, directory, root }: Launch) {
  let reply: JoinReply;
  let localAddress: string;
  try {
    const response = await driver.request("/v1/join", { executorId: options.executorId });
    reply = JoinReplySchema.parse(JSON.parse(response.body.toString()));
    localAddress = response.localAddress;
  } catch (error) {
    const isClosed = ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";
    if (isClosed || VolleyError.is(error, "CONTEXT_STOPPED")) return undefined;
    throw error;
  }
  const config: ExecutorConfig = {
    driverUrl: driver.url,
    applicationId: reply.applicationId,
    executorId: reply.executorId,
    incarnation: reply.incarnation,
    secret: driver.bearer,
    tls: driver.tls,
    insecure: options.insecure,
    host: options.host === undefined || isWildcard(options.host) ? localAddress : options.host,
    bindHost: options.host,
    port: options.port,
    slots: options.cores ?? reply.slots,
    memoryBytes: (options.memoryMiB ?? reply.memoryMiB) * (1 << 20),
    decommissionMs: reply.decommissionMs,
    remote: { driverSilenceMs: reply.driverSilenceMs, root },
    localDir: join(directory, `executor-${reply.executorId}`),
    applicationDir: directory,
  };
  return { config, variables: reply.variables };
}

/** Runs one executor process to its end, and passes signals on to it. */
async function supervise(
  { signal }: Launch,
  config: ExecutorConfig,
  variables: JoinReply["variables"],
): Promise<Ending> {
  const entry = fileURLToPath(new URL("./executor.cjs", import.meta.url));
  const child = new ExecutorProcess(entry, config.applicationDir, config.memoryBytes / (1 << 20), variables);
  let failure: VolleyError | undefined;
  let wasRequested = false;
  let killTimer: NodeJS.Timeout | undefined;
  const decommission = () => {
    wasRequested = true;
    child.leave();
  };
  const stop = () => {
    wasRequested = true;
    child.stop("its launcher was stopped");
    killTimer ??= setTimeout(() => child.killGroup(), STOP_MS);
  };
  process.on("SIGTERM", decommission).on("SIGINT", stop).on("SIGHUP", stop);
  signal.addEventListener("abort", stop);
  child.keepParentAlive();
  const exit = await new Promise<ExecutorExit>((exited) => {
    const failed = (code: ErrorCode, message: string) => {
      failure = new VolleyError(code, message);
    };
    child.configure(config, { exited, failed });
    if (signal.aborted) stop();
  });
  clearTimeout(killTimer);
  process.off("SIGTERM", decommission).off("SIGINT", stop).off("SIGHUP", stop);
  signal.removeEventListener("abort", stop);
  return { ...exit, failure, wasRequested };
}

async function reportExit(driver: DriverConnection, exit: ExitRequest): Promise<void> {
  try {
    await driver.request("/v1/exit", exit, EXIT_REPORT_TIMEOUT_MS);
  } catch (error) {
    // The driver is usually gone by now.
    if (!VolleyError.is(error)) throw error;
  }
}
