/** The contract between the core and the cluster backends in `volley/cluster`, which is loaded on first use. */

import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { ClusterMaster } from "../config/master.js";
import type { ResolvedOptions } from "../config/options.js";
import type { ClusterManager, ExecutorStartOptions } from "../runtime/executors/cluster-manager.js";
import type { BootOptions } from "./boot-options.js";

/** The application that a backend starts executors for. */
export interface ClusterApplication {
  readonly master: Exclude<ClusterMaster, { kind: "external" }>;
  readonly options: ResolvedOptions;
  /** Lower-case letters, digits and hyphens. */
  readonly applicationId: string;
  /** The memory budget of each executor. A container's limit must be higher, to leave room for Node itself. */
  readonly executorMemoryMiB: number;
  /**
   * The secret generated for this application. Deliver it to each executor in a file or on its standard input, never in
   * arguments, environment variables or logs.
   */
  readonly secret: string;
  /** Returns the boot options of one executor. Add `secretFile` if there is one, then call `bootArguments`. */
  bootOptions(executor: ExecutorStartOptions): BootOptions;
  /** Stops the context because the cluster has ended the application. Running actions reject with `reason`. */
  stop(reason: string): void;
  /** Writes to the application's log. */
  log(level: "debug" | "info" | "error", message: string): void;
  /** Reports a warning to the application. */
  readonly warn: Warn;
}

/** Before `stopAll` is called, the driver has asked every registered executor to stop. */
export interface ClusterBackend extends ClusterManager {
  /** The host of the cluster's master or API server. The default `driverHost` is the local address that leads to it. */
  readonly managerHost: string | undefined;
  /** Synchronously releases whatever it can, because the process is exiting without `stop()`. */
  killNow(): void;
}

/** Connects to the cluster. A rejection fails `VolleyContext.create`, so it should be a VolleyError. */
export type CreateClusterBackend = (application: ClusterApplication) => Promise<ClusterBackend>;
