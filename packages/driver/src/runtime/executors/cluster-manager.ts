/**
 * The interface between the driver and whatever starts its executors: local processes, Kubernetes, Spark or a
 * standalone master. A manager only starts and ends processes. Scheduling, shuffles and recovery are the same for all.
 * The `external` master has no manager, and its executors connect on their own.
 */

import type { ErrorCode } from "@volley/engine/lib/errors.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";

/** The startup parameters of an executor. The manager adds slots, memory and directories. */
export interface ExecutorStartOptions {
  /** A decimal number that is never reused within the application. */
  readonly executorId: string;
  readonly incarnation: string;
  readonly driverUrl: string;
  readonly applicationId: string;
  readonly secret: string;
}

export interface ExecutorExit {
  /** "exit code 1", "signal SIGKILL". */
  readonly detail: string;
  /** A best guess, made from outside the process. */
  readonly isOutOfMemory: boolean;
  /** The executor's crash report on its memory use. */
  readonly crashReport?: CrashReport | undefined;
}

export interface ExecutorListener {
  /** Called once when the process exits for any reason, or when it turns out that it will never start. */
  exited(death: ExecutorExit): void;
  /** Called when the executor reports why it cannot start or continue. `exited` follows. */
  failed(code: ErrorCode, message: string): void;
  /** Called with the reason why the executor has not started yet. NO_EXECUTORS quotes the latest reason. */
  pending(reason: string): void;
}

export interface ClusterManager {
  /** Starts one executor and returns immediately. */
  start(executor: ExecutorStartOptions, listener: ExecutorListener): void;
  /** Called when an executor has registered. From then on, the driver itself notices if it is lost. */
  registered?(executorId: string): void;
  /** Asks an executor to decommission gracefully. Without this method, the driver asks the executor directly. */
  decommission?(executorId: string): void;
  /** Immediately kills an executor that is hung or lost, or withdraws the request for one that has not started. */
  end(executorId: string): void;
  /** Stops all executors and releases everything that the manager created. Resolves when nothing is left. */
  stopAll(reason: string): Promise<void>;
}
