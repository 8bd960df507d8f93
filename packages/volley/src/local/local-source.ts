/** Runs the executors of a local master as processes that share one application directory, and cleans up both. */

import { join } from "node:path";
import type { ClusterManager, ExecutorStartOptions } from "@volley/driver/runtime/executors/cluster-manager.js";
import { within } from "@volley/driver/runtime/executors/within.js";
import { slotPreloads } from "@volley/engine/closure/known-values.js";
import type { SlotSettings } from "@volley/engine/wire/executor-config.js";
import type { Certificates } from "@volley/engine/wire/tls.js";
import {
  applicationDirectoryName,
  createApplicationDirectory,
  removeApplicationDirectory,
  removeStaleDirectories,
} from "@volley/storage/local/application-directory.js";
import { ExecutorProcess, type ProcessListener } from "./executor-process.js";
import { driverTerminals } from "./task-output.js";

/**
 * How long an executor gets to exit after a stop request, after SIGTERM and after SIGKILL. In total, stop() takes less
 * than two seconds beyond the wait for pending work.
 */
const STOP_MS = 900;
const TERMINATE_MS = 400;
const KILL_MS = 500;

export interface LocalSourceOptions {
  /** The path of the executor entry script. */
  readonly entry: string;
  readonly slots: number;
  readonly memoryMiB: number;
  readonly decommissionMs: number;
  /** Loopback address that executors listen on. */
  readonly host: string;
  readonly tls?: Certificates | undefined;
  /** Whether executors run as threads of this process. */
  readonly debug?: boolean | undefined;
  /** The directory in which the application directory is created. */
  readonly parentDir: string;
}

export class LocalSource implements ClusterManager {
  readonly directory: string;
  readonly #options: LocalSourceOptions;
  readonly #running = new Map<string, ExecutorProcess>();
  /** Prestarted processes that have not been configured yet, by the ids that the driver gives out first. */
  readonly #waiting = new Map<string, ExecutorProcess>();

  /** Starts `prestarted` processes immediately, so that they load in parallel with the driver's server. */
  constructor(options: LocalSourceOptions, prestarted: number) {
    this.#options = options;
    this.directory = join(options.parentDir, applicationDirectoryName());
    try {
      for (let index = 0; index < prestarted; index++) this.#waiting.set(String(index), this.#startExecutor());
      removeStaleDirectories(options.parentDir);
      // Created last: the executors already know the path, so they can remove it if this process is killed.
      createApplicationDirectory(this.directory);
      for (const [executorId, each] of this.#waiting) each.prepare(this.#slotSettings(executorId));
    } catch (error) {
      for (const each of this.#waiting.values()) each.killGroup();
      throw error;
    }
  }

  #startExecutor(): ExecutorProcess {
    const { entry, slots, memoryMiB } = this.#options;
    return new ExecutorProcess(entry, this.directory, { slots, memoryMiB }, { isInThread: this.#options.debug });
  }

  #slotSettings(executorId: string): SlotSettings {
    return {
      executorId,
      slots: this.#options.slots,
      memoryBytes: this.#options.memoryMiB * (1 << 20),
      terminals: driverTerminals(),
      preloads: slotPreloads,
      localDir: join(this.directory, `executor-${executorId}`),
    };
  }

  start(request: ExecutorStartOptions, watch: ProcessListener): void {
    const { decommissionMs, host, tls } = this.#options;
    const started = this.#waiting.get(request.executorId) ?? this.#startExecutor();
    this.#waiting.delete(request.executorId);
    this.#running.set(request.executorId, started);
    void started.ended.then(() => {
      if (this.#running.get(request.executorId) === started) this.#running.delete(request.executorId);
    });
    started.configure(
      {
        ...this.#slotSettings(request.executorId),
        driverUrl: request.driverUrl,
        applicationId: request.applicationId,
        secret: request.secret,
        incarnation: request.incarnation,
        host,
        ...(tls === undefined ? {} : { tls }),
        decommissionMs,
        applicationDir: this.directory,
      },
      watch,
    );
  }

  decommission(executorId: string): void {
    this.#running.get(executorId)?.leave();
  }

  end(executorId: string): void {
    this.#running.get(executorId)?.killGroup();
  }

  async stopAll(reason: string): Promise<void> {
    const all = this.#all();
    for (const each of all) each.stop(reason);
    const gone = Promise.all(all.map((each) => each.ended));
    if (!(await within(gone, STOP_MS))) {
      for (const each of this.#all()) each.terminate();
      if (!(await within(gone, TERMINATE_MS))) {
        for (const each of this.#all()) each.killGroup();
        await within(gone, KILL_MS);
      }
    }
    removeApplicationDirectory(this.directory);
  }

  /** Synchronously kills the executors and removes the directory, for use at process exit. */
  killNow(): void {
    for (const each of this.#all()) each.killGroup();
    removeApplicationDirectory(this.directory);
  }

  /** Process ids of the executors, for tests and `volley doctor`. */
  pids(): readonly number[] {
    return this.#all().flatMap((each) => each.pid ?? []);
  }

  #all(): readonly ExecutorProcess[] {
    return [...this.#running.values(), ...this.#waiting.values()];
  }
}
