/** The driver's side of `volley://`. It tells the master which executors it wants, and learns which have ended. */

import { lookup } from "node:dns/promises";
import type { ClusterApplication, ClusterBackend } from "@volley/driver/cluster/backend.js";
import type { Address } from "@volley/driver/config/master.js";
import { checkSecret, readSecretFile } from "@volley/driver/net/shared-secret.js";
import type { ExecutorListener, ExecutorStartOptions } from "@volley/driver/runtime/executors/cluster-manager.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";
import { encryptCredentials } from "./credentials.js";
import { HeartbeatLoop } from "./heartbeat-loop.js";
import { MasterClient } from "./master-client.js";
import { type DriverHeartbeat, type DriverReply, hostOf } from "./protocol.js";

const CONNECT_TIMEOUT_MS = 15_000;
/** Long enough for a failover. If the master misses the end, it records the application as failed later. */
const FINISH_TIMEOUT_MS = 4_000;

type Report = Pick<DriverHeartbeat, "request">;

export async function connectStandalone(
  application: ClusterApplication,
  addresses: readonly Address[],
): Promise<ClusterBackend> {
  const backend = new StandaloneBackend(application, addresses, clusterSecret(application));
  await backend.register();
  return backend;
}

function clusterSecret({ options: { secret, secretFile } }: ClusterApplication): string {
  if (secret !== undefined) return checkSecret(secret, "the option secret");
  if (secretFile !== undefined) return readSecretFile(secretFile);
  throw new VolleyError(
    "INVALID_OPTION",
    "a volley:// master needs the cluster's secret: set secretFile or VOLLEY_SECRET_FILE to the file that the master uses",
  );
}

class StandaloneBackend implements ClusterBackend {
  managerHost: string | undefined;
  readonly #application: ClusterApplication;
  readonly #clusterSecret: string;
  readonly #client: MasterClient;
  readonly #loop: HeartbeatLoop<Report, DriverReply>;
  readonly #executors = new Map<string, ExecutorListener>();
  readonly #registeredIds = new Set<string>();
  /** The executors that did not start, until the master has heard of them. */
  readonly #failedIds = new Set<string>();
  #masterHost: string | undefined;
  #credentials = "";
  #sequence = 0;

  constructor(application: ClusterApplication, addresses: readonly Address[], secret: string) {
    this.#application = application;
    this.#clusterSecret = secret;
    this.#client = new MasterClient(addresses, secret);
    this.#loop = new HeartbeatLoop(this.#client, "driver-heartbeat", {
      heartbeat: () => this.#report(),
      replied: (reply, report) => this.#handle(reply, report),
      failed: ({ message }) => {
        application.warn("CLUSTER_PROBLEM", `${message}. Running executors are not affected.`);
        for (const listener of this.#executors.values()) listener.pending(message);
      },
    });
  }

  async register(): Promise<void> {
    try {
      await this.#loop.start(
        Math.min(CONNECT_TIMEOUT_MS, this.#application.options.noExecutorsTimeoutMs ?? CONNECT_TIMEOUT_MS),
      );
    } catch (error) {
      if (!VolleyError.is(error, "MASTER_UNREACHABLE")) throw error;
      throw new VolleyError("NO_EXECUTORS", error.message, { cause: error });
    }
    this.managerHost = hostOf(this.#client.leader!);
    // The master is on this machine, but its workers may not be.
    const named = isLoopback(this.managerHost) ? this.#masterHost : undefined;
    if (named !== undefined && (await lookup(named).then(Boolean, () => false))) this.managerHost = named;
  }

  start(executor: ExecutorStartOptions, listener: ExecutorListener): void {
    const { secret } = this.#application;
    const boot = { ...this.#application.bootOptions(executor), executorId: undefined };
    this.#credentials ||= encryptCredentials({ secret, boot }, this.#clusterSecret);
    this.#executors.set(executor.executorId, listener);
    listener.pending("it was requested from the master");
    this.#changed();
  }

  registered(executorId: string): void {
    this.#registeredIds.add(executorId);
  }

  end(executorId: string): void {
    queueMicrotask(() => this.#exited(executorId, "the driver ended it"));
  }

  async stopAll(): Promise<void> {
    this.#loop.stop();
    const { applicationId } = this.#application;
    try {
      await this.#client.call("end-application", { applicationId, state: "finished" }, { retryMs: FINISH_TIMEOUT_MS });
    } catch (error) {
      this.#application.warn(
        "CLUSTER_PROBLEM",
        `could not report the end of the application: ${(error as Error).message}`,
      );
    }
    this.#client.close();
  }

  /** The master sees the connection close, and ends the application. */
  killNow(): void {}

  #report(): Report {
    const { applicationId: id, options, executorMemoryMiB: memoryMiB } = this.#application;
    const description = { id, name: options.appName, cores: options.executorCores, memoryMiB };
    const executorIds = [...this.#executors.keys()];
    const changing = { sequence: this.#sequence, executorIds, failedExecutorIds: [...this.#failedIds] };
    return { request: { ...description, credentials: this.#credentials, ...changing } };
  }

  #handle({ state, exits, pending, unconfirmedIds = [], masterHost }: DriverReply, { request }: Report): void {
    this.#masterHost = masterHost;
    for (const executorId of request.failedExecutorIds ?? []) this.#failedIds.delete(executorId);
    if (state === "killed" || state === "finished") {
      this.#loop.stop();
      this.#application.stop("the application was killed with `volley kill`");
    } else if (state === "failed") {
      // The master took this driver for dead and has killed its executors. A newer request resumes the application.
      for (const executorId of [...this.#executors.keys()]) this.#exited(executorId, "the master lost the driver");
      this.#changed();
    }
    for (const { executorId, detail } of exits) {
      if (this.#executors.has(executorId) && !this.#registeredIds.has(executorId)) this.#failedIds.add(executorId);
      this.#exited(executorId, detail);
    }
    // The driver has its own heartbeats from a registered executor, which may be healthy.
    for (const executorId of unconfirmedIds) {
      if (!this.#registeredIds.has(executorId)) this.#exited(executorId, "its worker was lost");
    }
    for (const executorId of pending.executorIds) this.#executors.get(executorId)?.pending(pending.reason);
  }

  #exited(executorId: string, detail: string): void {
    const listener = this.#executors.get(executorId);
    if (listener === undefined) return;
    this.#executors.delete(executorId);
    this.#registeredIds.delete(executorId);
    this.#changed();
    listener.exited({ detail, isOutOfMemory: false });
  }

  #changed(): void {
    this.#sequence++;
    this.#loop.update();
  }
}
