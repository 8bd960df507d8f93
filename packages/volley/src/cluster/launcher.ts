/**
 * Supervises an executor on a cluster host. The boot script downloads this program from the driver and calls `launch`.
 *
 * The executor is a child process, because the locale and the allocator can only be set when a process starts, and
 * because a crashed process can neither report its own end nor remove its files.
 */

import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { listenAddressFor } from "@volley/driver/cluster/addresses.js";
import type { Launch } from "@volley/driver/cluster/boot.js";
import { type BootOptions, DEFAULT_WAIT_MS, STOP_SIGNALS } from "@volley/driver/cluster/boot-options.js";
import { DriverConnection } from "@volley/driver/cluster/driver-connection.js";
import type { ExecutorExit } from "@volley/driver/runtime/executors/cluster-manager.js";
import { type ErrorCode, VolleyError } from "@volley/engine/lib/errors.js";
import { sizeExecutor } from "@volley/engine/lib/memory/executor-size.js";
import { type ExitRequest, type JoinReply, JoinReplySchema } from "@volley/engine/wire/cluster.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import { isLoopback, isWildcard } from "@volley/engine/wire/loopback.js";
import { machineMiB } from "@volley/storage/host/machine-memory.js";
import { removeApplicationDirectory, removeStaleDirectories } from "@volley/storage/local/application-directory.js";
import { ExecutorProcess } from "../local/executor-process.js";

/** The driver also notices a dead executor by its silence, so the report is not worth a long wait. */
const EXIT_REPORT_TIMEOUT_MS = 2_000;
/** An executor that has not exited this long after a stop request is killed. */
const STOP_MS = 2_000;
const REJOIN_PAUSE_MS = 500;
/** Short, because TCP's retransmissions become rare during an outage, while a new connection succeeds at once. */
const REJOIN_TIMEOUT_MS = 5_000;
/** The failures that say nothing against this host: a task brought the executor down, or the network was interrupted. */
const PASSING_FAILURES: readonly unknown[] = ["SLOT_LOST", "EXECUTOR_LOST", "DRIVER_UNREACHABLE", "FETCH_FAILED"];

interface Ending extends ExecutorExit {
  /** The error that the executor reported before it exited. */
  readonly failure: VolleyError | undefined;
}

/** Resolves when the application has ended or the executor was asked to stop. See `runExecutor` for the errors. */
export async function launch(launch: Launch): Promise<void> {
  // A given directory may be shared between hosts, whose processes would all look dead from here.
  if (launch.options.dir === undefined) removeStaleDirectories(dirname(launch.directory));
  let wasSignaled = false;
  const signaled = () => {
    wasSignaled = true;
  };
  for (const signal of STOP_SIGNALS) process.on(signal, signaled);
  try {
    await runExecutors(launch, () => wasSignaled || launch.signal.aborted);
  } finally {
    for (const signal of STOP_SIGNALS) process.off(signal, signaled);
  }
}

/** Without a cluster manager, nothing else replaces an executor, so one that ends for a passing reason is started again. */
async function runExecutors(launch: Launch, isStopped: () => boolean): Promise<void> {
  const { executorId: managedId, waitMs = DEFAULT_WAIT_MS } = launch.options;
  const driver = new DriverConnection(launch.options, launch.secret);
  let rejoinDeadline = 0;
  while (!isStopped()) {
    const joined = await joinApplication(driver, launch).catch((error: unknown) => {
      if (VolleyError.is(error, "DRIVER_UNREACHABLE") && performance.now() < rejoinDeadline) return "retry" as const;
      throw error;
    });
    if (joined === undefined || isStopped()) return;
    if (joined !== "retry") {
      const { failure, ...exit } = await supervise(launch, joined.config, joined.variables);
      const { executorId, incarnation, localDir, remote } = joined.config;
      const silentMs = failure?.code === "DRIVER_UNREACHABLE" ? remote!.driverSilenceMs : 0;
      rejoinDeadline = performance.now() - silentMs + waitMs;
      removeApplicationDirectory(localDir);
      const detail = failure === undefined ? exit.detail : `${failure.code}: ${failure.message}`;
      await reportExit(driver, { ...exit, executorId, incarnation, detail: detail.slice(0, 4096) });
      const hasEnded = failure === undefined ? exit.detail === "exit code 0" : failure.code === "CONTEXT_STOPPED";
      if (isStopped() || hasEnded) return;
      if (managedId !== undefined || !(exit.isOutOfMemory || PASSING_FAILURES.includes(failure?.code)))
        throw failure ?? new VolleyError("EXECUTOR_LOST", `the executor process ended with ${detail}`);
      process.stderr.write(`volley: executor ${executorId} ended (${detail}), and will join again\n`);
    }
    await sleep(REJOIN_PAUSE_MS);
  }
}

/** Returns undefined if the application has ended. */
async function joinApplication(driver: DriverConnection, { options, directory, root }: Launch) {
  let reply: JoinReply;
  let localAddress: string;
  try {
    const request = { executorId: options.executorId, nodeVersion: process.versions.node };
    const response = await driver.request("/v1/join", request, driver.applicationId ? REJOIN_TIMEOUT_MS : undefined);
    reply = JoinReplySchema.parse(JSON.parse(response.body.toString()));
    localAddress = response.localAddress;
  } catch (error) {
    const isClosed = ((error as Error).cause as NodeJS.ErrnoException | undefined)?.code === "ECONNREFUSED";
    if (isClosed || VolleyError.is(error, "CONTEXT_STOPPED")) return undefined;
    throw error;
  }
  driver.applicationId = reply.applicationId;
  const { slots, memoryMiB } = sizeExecutor({
    machineMiB: machineMiB(),
    slots: options.cores ?? reply.slots,
    memoryMiB: options.memoryMiB ?? reply.memoryMiB,
    isOnCluster: true,
  });
  const config: ExecutorConfig = {
    driverUrl: driver.url,
    applicationId: reply.applicationId,
    executorId: reply.executorId,
    incarnation: reply.incarnation,
    secret: driver.bearer,
    tls: driver.tls,
    insecure: options.insecure,
    ...(await addressesOf(options, localAddress, reply.driverHost)),
    port: options.port,
    advertisedPort: options.advertisePort,
    slots,
    memoryBytes: memoryMiB * (1 << 20),
    decommissionMs: reply.decommissionMs,
    remote: { driverSilenceMs: reply.driverSilenceMs, root },
    localDir: join(directory, `executor-${reply.executorId}`),
    applicationDir: directory,
  };
  return { config, variables: reply.variables };
}

/** Chooses where the executor listens, and the host that it announces. `localAddress` is the one that leads to the driver. */
async function addressesOf({ host, advertiseHost }: BootOptions, localAddress: string, driverHost: string | undefined) {
  const bindHost = host === undefined ? undefined : await listenAddressFor(host);
  const everywhere = localAddress.includes(":") ? "::" : "0.0.0.0";
  if (advertiseHost !== undefined) return { host: advertiseHost, bindHost: bindHost ?? everywhere };
  if (host !== undefined && !isWildcard(host)) return { host, bindHost };
  // Other machines can reach this driver, so they must also be able to reach an executor on its machine.
  if (isLoopback(localAddress) && driverHost !== undefined)
    return { host: driverHost, bindHost: bindHost ?? everywhere, isBesideDriver: true };
  return { host: localAddress, bindHost };
}

/** Runs one executor process to its end, and passes signals on to it. */
async function supervise(
  { signal }: Launch,
  config: ExecutorConfig,
  variables: JoinReply["variables"],
): Promise<Ending> {
  const entry = fileURLToPath(new URL("./executor.cjs", import.meta.url));
  const size = { slots: config.slots, memoryMiB: config.memoryBytes / (1 << 20) };
  const child = new ExecutorProcess(entry, config.applicationDir, size, { variables, isOnCluster: true });
  let failure: VolleyError | undefined;
  let killTimer: NodeJS.Timeout | undefined;
  const decommission = () => child.leave();
  const stop = () => {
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
  return { ...exit, failure };
}

async function reportExit(driver: DriverConnection, exit: ExitRequest): Promise<void> {
  try {
    await driver.request("/v1/exit", exit, EXIT_REPORT_TIMEOUT_MS);
  } catch (error) {
    // The driver is usually gone by now.
    if (!VolleyError.is(error)) throw error;
  }
}
