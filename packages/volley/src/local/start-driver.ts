/** The steps of starting a driver that are the same for all masters. */

import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import type { ResolvedOptions } from "@volley/driver/config/options.js";
import { readSecretFile } from "@volley/driver/net/shared-secret.js";
import { Observers } from "@volley/driver/observe/observers.js";
import { writeStderr } from "@volley/driver/observe/write-stderr.js";
import { Driver, type DriverConfig } from "@volley/driver/runtime/driver.js";
import type { UiServer } from "@volley/driver/ui/server.js";

const PROFILE_REPORT = "volley-report.html";

export interface StartedDriver {
  readonly driver: Driver;
  readonly ui: UiServer | undefined;
  /** Stops the driver, the executors and the UI. Idempotent. */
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
  const observers = createObservers(options, config.applicationId);
  const { reportFile, profileFile } = options;
  if ((reportFile ?? profileFile) !== undefined) {
    const { writeFilesAtEnd } = await import("@volley/driver/ui/report-file.js");
    writeFilesAtEnd(observers.log, { reportFile, profileFile });
  }
  const driver = await Driver.start({
    ...config,
    appName: options.appName,
    master: options.master,
    port: options.driverPort,
    heartbeatIntervalMs: options.heartbeatIntervalMs,
    maxResultBytes: options.maxResultSizeMiB * (1 << 20),
    executorEnv: options.executorEnv,
    unconfiguredPackages: options.unconfiguredPackages,
    profile: options.profile || profileFile !== undefined,
    seed: options.seed,
    s3: options.s3,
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
  return {
    driver,
    ui,
    stop: async (reason) => {
      await driver.stop(reason);
      await Promise.all([ui?.close(), metrics?.close()]);
      stopped();
    },
  };
}

/** A profile that nothing shows or saves would be lost. */
function withProfileDestination(options: ResolvedOptions): ResolvedOptions {
  const { profile, uiPort, eventLogDir, reportFile, profileFile, logLevel } = options;
  if (!profile || (uiPort ?? eventLogDir ?? reportFile ?? profileFile) !== undefined) return options;
  if (logLevel !== "silent") writeStderr(`volley: the profile will be in ${resolve(PROFILE_REPORT)}\n`);
  return { ...options, reportFile: PROFILE_REPORT };
}

function createObservers(options: ResolvedOptions, applicationId: string): Observers {
  return new Observers({
    applicationId,
    eventLogDir: options.eventLogDir,
    recordsDetails: (options.uiPort ?? options.eventLogDir ?? options.reportFile) !== undefined,
    progress: options.progress ?? (process.stderr.isTTY === true && process.env.CI === undefined),
    logLevel: options.logLevel,
    eventLogRotation: { fileBytesMax: options.eventLogMaxFileSizeMiB * (1 << 20), filesMax: options.eventLogMaxFiles },
    onDefect: (error) => process.emitWarning(error instanceof Error ? error : String(error), { code: "VOLLEY_DEFECT" }),
  });
}

/** Starts the web UI, which is imported lazily because few applications use it. */
async function openUi(driver: Driver, { insecure, uiSecretFile }: ResolvedOptions, port: number): Promise<UiServer> {
  const { startUi } = await import("@volley/driver/ui/server.js");
  const { config } = driver;
  const { applicationId } = config;
  // Browsers have no pre-shared keys, so without certificates the UI of a cluster stays on loopback.
  const tls = config.tls !== undefined && "cert" in config.tls ? config.tls : undefined;
  const host = config.cluster !== undefined && tls === undefined ? "127.0.0.1" : config.host;
  const cancelJob = (jobId: number, reason: string) => driver.cancelJob(jobId, reason);
  const { events, observers } = driver;
  const view = uiSecretFile === undefined ? driver.secrets.view : readSecretFile(uiSecretFile);
  const secrets = { ...driver.secrets, view };
  const ui = await startUi({ host, port, secrets, tls, insecure, applicationId, events, observers, cancelJob });
  if (driver.observers.logLevel !== "silent") writeStderr(`volley: web UI: ${ui.link()}\n`);
  return ui;
}

async function openMetrics(observers: Observers, options: ResolvedOptions, port: number) {
  const { metricsHost: host, uiSecretFile, allowedHosts = [] } = options;
  const { startMetricsServer } = await import("@volley/driver/ui/metrics-server.js");
  const token = uiSecretFile === undefined ? undefined : readSecretFile(uiSecretFile);
  return startMetricsServer({ host, port, token, allowedHosts, observers });
}
