/** The steps of starting a driver that are the same for all masters. */

import { randomBytes } from "node:crypto";
import { join, resolve } from "node:path";
import { distDirectory } from "@volley/driver/cluster/program.js";
import type { ResolvedOptions } from "@volley/driver/config/options.js";
import { requireAllowedHosts } from "@volley/driver/net/allowed-hosts.js";
import { readSecretFile } from "@volley/driver/net/shared-secret.js";
import { EventLogObjects } from "@volley/driver/observe/event-log-objects.js";
import { Observers } from "@volley/driver/observe/observers.js";
import { Uploader } from "@volley/driver/observe/uploader.js";
import { writeStderr } from "@volley/driver/observe/write-stderr.js";
import type { Driver, DriverConfig } from "@volley/driver/runtime/driver.js";
import type { UiServer } from "@volley/driver/ui/server.js";
import { isCloudUrl } from "@volley/engine/lib/files/locations.js";
import type { StoreOptions } from "@volley/engine/wire/store-settings.js";

const PROFILE_REPORT = "volley-report.html";

export interface StartedDriver {
  readonly driver: Driver;
  readonly ui: UiServer | undefined;
  /** Stops the driver, the executors and the UI. Idempotent. The first call rejects if work that tasks left pending has failed. */
  stop(reason?: string): Promise<void>;
}

/** The settings that depend on the master. */
type MasterConfig = Omit<DriverConfig, "appName" | "master" | "port" | "heartbeatIntervalMs" | "maxResultBytes">;

export function newApplicationId(): string {
  return `app-${Date.now().toString(36)}-${randomBytes(4).toString("hex")}`;
}

/** Resolves as soon as the driver is listening. `stopped` is called after it has stopped. */
export async function startDriver(
  given: ResolvedOptions,
  config: MasterConfig,
  stopped: () => void,
): Promise<StartedDriver> {
  const options = withProfileDestination(given);
  const observers = await createObservers(options, config.applicationId);
  // Local executors have been started, and load their code meanwhile.
  const { Driver } = await import("@volley/driver/runtime/driver.js");
  const driver = await Driver.start({
    ...config,
    appName: options.appName,
    master: options.master,
    port: options.driverPort,
    heartbeatIntervalMs: options.heartbeatIntervalMs,
    maxResultBytes: options.maxResultSizeMiB * (1 << 20),
    executorEnv: options.executorEnv,
    unconfiguredPackages: options.unconfiguredPackages,
    profile: options.profile || options.profileFile !== undefined,
    seed: options.seed,
    stopTimeoutMs: options.stopTimeoutMs,
    stores: storeOptions(options),
    lockTimeoutMs: options.lockTimeoutMs,
    storageRetryTimeoutMs: options.storageRetryTimeoutMs,
    storageRetryMaxDelayMs: options.storageRetryMaxDelayMs,
    speculation: options.speculation,
    insecure: options.insecure,
    observers,
  });
  let ui: UiServer | undefined;
  let metrics: { close(): Promise<void> } | undefined;
  try {
    if (options.uiPort !== undefined) ui = await openUi(driver, options, options.uiPort);
    if (options.metricsPort !== undefined) metrics = await openMetrics(observers, options, options.metricsPort);
  } catch (error) {
    await Promise.all([driver.stop("the web UI or the metrics server did not start"), ui?.close()]);
    throw error;
  }
  // If a process sends itself a signal that has no listener, Node expects it to end, and shuts down the inspector.
  const keepInspector = () => {};
  process.on("SIGCONT", keepInspector);
  return {
    driver,
    ui,
    stop: async (reason) => {
      process.off("SIGCONT", keepInspector);
      await driver.stop(reason);
      await Promise.all([ui?.close(), metrics?.close()]);
      stopped();
      const lateError = driver.unfinished.takeLateError();
      if (lateError !== undefined) throw lateError;
    },
  };
}

function storeOptions({ s3, gcs, azure }: ResolvedOptions): StoreOptions {
  return { s3, gcs, azure };
}

/** A profile must be shown somewhere, and an event log alone does not show it. */
function withProfileDestination(options: ResolvedOptions): ResolvedOptions {
  const { profile, uiPort, reportFile, profileFile, logLevel } = options;
  if (!profile || (uiPort ?? reportFile ?? profileFile) !== undefined) return options;
  if (logLevel !== "silent") writeStderr(`volley: the profile will be in ${resolve(PROFILE_REPORT)}\n`);
  return { ...options, reportFile: PROFILE_REPORT };
}

async function createObservers(options: ResolvedOptions, applicationId: string): Promise<Observers> {
  const { eventLogDir, reportFile, profileFile } = options;
  const isUploaded = (path: string | undefined): path is string => path !== undefined && isCloudUrl(path);
  const uploader = [eventLogDir, reportFile, profileFile].some(isUploaded)
    ? new Uploader(storeOptions(options), join(distDirectory(), "upload.cjs"), (message) =>
        observers.printWarning("STORAGE_PROBLEM", message),
      )
    : undefined;
  const rotation = { fileBytesMax: options.eventLogMaxFileSizeMiB * (1 << 20), filesMax: options.eventLogMaxFiles };
  const observers: Observers = new Observers({
    applicationId,
    eventLogDir: isUploaded(eventLogDir) ? undefined : eventLogDir,
    uploader,
    recordsDetails: (options.uiPort ?? options.eventLogDir ?? options.reportFile) !== undefined,
    progress: options.progress ?? (process.stderr.isTTY === true && process.env.CI === undefined),
    logLevel: options.logLevel,
    warnings: options.warnings,
    jobLog: { isLocal: options.master.startsWith("local"), maxTaskAttempts: options.maxTaskAttempts, eventLogDir },
    eventLogRotation: rotation,
    onDefect: (error) => process.emitWarning(error instanceof Error ? error : String(error), { code: "VOLLEY_DEFECT" }),
  });
  if (isUploaded(eventLogDir)) {
    const objects = new EventLogObjects(eventLogDir, applicationId, uploader!, rotation);
    await objects.create();
    observers.log.subscribeStore(objects);
  }
  if ((reportFile ?? profileFile) !== undefined) {
    const { writeFilesAtEnd } = await import("@volley/driver/ui/report-file.js");
    await writeFilesAtEnd(observers.log, { reportFile, profileFile }, uploader);
  }
  return observers;
}

/** Starts the web UI, which is imported lazily because few applications use it. */
async function openUi(driver: Driver, options: ResolvedOptions, port: number): Promise<UiServer> {
  const { insecure, uiSecretFile, uiHost, allowedHosts } = options;
  const { startUi } = await import("@volley/driver/ui/server.js");
  const { config } = driver;
  const { applicationId } = config;
  // Browsers have no pre-shared keys, so without certificates the UI of a cluster stays on loopback.
  const tls = config.tls !== undefined && "cert" in config.tls ? config.tls : undefined;
  const host = uiHost ?? (config.cluster !== undefined && tls === undefined ? "127.0.0.1" : config.host);
  const cancelJob = (jobId: number, reason: string) => driver.cancelJob(jobId, reason);
  const { events, observers } = driver;
  const view = uiSecretFile === undefined ? driver.secrets.view : readSecretFile(uiSecretFile);
  const secrets = { ...driver.secrets, view };
  if (uiHost !== undefined) requireAllowedHosts(uiHost, allowedHosts, "uiHost", "allowedHosts");
  const server = { host, port, allowedHosts, secrets, tls, insecure, applicationId };
  const ui = await startUi({
    ...server,
    events,
    observers,
    cancelJob,
    describeTask: (taskId) => driver.inspector.describe(taskId),
  });
  if (driver.observers.logLevel !== "silent") writeStderr(`volley: web UI: ${ui.link()}\n`);
  return ui;
}

async function openMetrics(observers: Observers, options: ResolvedOptions, port: number) {
  const host = options.metricsHost ?? (options.master.startsWith("local") ? "127.0.0.1" : "0.0.0.0");
  const { uiSecretFile, allowedHosts = [] } = options;
  const { startMetricsServer } = await import("@volley/driver/ui/metrics-server.js");
  const token = uiSecretFile === undefined ? undefined : readSecretFile(uiSecretFile);
  return startMetricsServer({ host, port, token, allowedHosts, observers });
}
