import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import type { FileGrants } from "@volley/storage/driver-file-system.js";
import type { ClusterServices } from "../net/cluster-services.js";
import type { ExecutorRegistry } from "./executors/executor-registry.js";

/** What a driver needs in addition when its executors run on other hosts. `cluster/` implements it. */
export interface ClusterSupport {
  readonly files: FileGrants;
  services(registry: ExecutorRegistry, warn: Warn): ClusterServices;
  /** Lets executors have the modules and environment variables that the functions in a closure envelope name. */
  captured(envelope: Uint8Array): void;
  /** Writes what the tasks of an executor have printed to stderr. */
  printTaskOutput(executorId: string, text: string): void;
  addFile(path: string): void;
  addPackage(name: string): void;
  /** Returns the part of the driver's environment that may leave this machine. */
  restrict(environment: StageEnvironment): StageEnvironment;
  /** Synchronously removes temporary files. */
  close(): void;
}
