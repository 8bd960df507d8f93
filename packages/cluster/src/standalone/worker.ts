/** A worker offers a host's cores and memory to the master, and starts and kills executors on its orders. */

import { randomBytes } from "node:crypto";
import { accessSync, constants, mkdirSync } from "node:fs";
import { availableParallelism, hostname, totalmem } from "node:os";
import { checkSecret } from "@volley/driver/net/shared-secret.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ClusterConnection } from "./administration.js";
import { keyOf } from "./core/orders.js";
import type { ExecutorExit, ExecutorKey, LaunchOrder, WorkerOffer } from "./core/state.js";
import { decryptCredentials } from "./credentials.js";
import { HeartbeatLoop } from "./heartbeat-loop.js";
import { MasterClient, standaloneAddresses } from "./master-client.js";
import type { WorkerHeartbeat, WorkerReply } from "./protocol.js";
import { WorkerExecutor } from "./worker-executor.js";

const JOIN_TIMEOUT_MS = 60_000;
/** A driver is listening before it asks for executors, so one that does not answer is gone or unreachable. */
const DRIVER_WAIT_MS = 15_000;
const SYSTEM_MEMORY_MIB = 1024;

/** The options of `startWorker`. They correspond to those of `volley worker`. */
export interface WorkerOptions extends ClusterConnection {
  /** The cores to offer. Default: all. */
  readonly cores?: number | undefined;
  /** The memory to offer, in MiB. Default: all but 1024, and at least 1024. */
  readonly memoryMiB?: number | undefined;
  /** The address that executors listen on. Default: the address that leads to each executor's driver. */
  readonly host?: string | undefined;
  /** The first of the consecutive ports that executors listen on, one each. Default: free ports. */
  readonly port?: number | undefined;
  /** The address that others dial to reach the executors, if a NAT translates it. */
  readonly advertiseHost?: string | undefined;
  /** The port that a NAT translates to `port`. The following ports must be translated in the same way. */
  readonly advertisePort?: number | undefined;
  /** The directory for the executors' temporary files. Default: the system's. */
  readonly dir?: string | undefined;
  /** Receives a line for each notable event. By default, they are discarded. */
  readonly log?: ((message: string) => void) | undefined;
}

/** A running worker of a standalone cluster. It does not keep the process alive by itself. */
export interface RunningWorker {
  /** The worker's id in the cluster's status. */
  readonly id: string;
  /** The master that accepted the worker, as `host:port`. */
  readonly master: string;
  /**
   * Takes no more executors, lets the running ones finish their tasks and migrate their blocks, and then leaves the
   * cluster. Each executor has its application's `decommissionTimeoutMs` for that.
   */
  drain(): Promise<void>;
  /** Leaves the cluster and stops the executors. Their tasks run again elsewhere. */
  close(): Promise<void>;
}

/**
 * Starts a worker of a standalone cluster in this process, as `volley worker` does. Resolves once the master has
 * accepted it; from then on it outlasts any outage of the masters. Rejects with INVALID_OPTION,
 * TLS_REFUSED if the secret is wrong, or MASTER_UNREACHABLE.
 */
export async function startWorker(options: WorkerOptions): Promise<RunningWorker> {
  const worker = new Worker({ ...options, secret: checkSecret(options.secret) });
  const master = await worker.join();
  return { id: worker.offer.id, master, drain: () => worker.drain(), close: () => worker.close() };
}

type Report = Omit<WorkerHeartbeat, "wait">;

class Worker {
  readonly offer: WorkerOffer;
  readonly #options: WorkerOptions;
  readonly #log: (message: string) => void;
  readonly #client: MasterClient;
  readonly #loop: HeartbeatLoop<Report, WorkerReply>;
  readonly #executors = new Map<
    string,
    { readonly key: ExecutorKey; readonly process: WorkerExecutor; readonly portOffset: number }
  >();
  /** Exits that the master has not acknowledged. */
  readonly #exits = new Map<string, ExecutorExit>();
  #epoch = 0;
  #isDraining = false;

  constructor(options: WorkerOptions) {
    this.#options = options;
    this.#log = options.log ?? (() => {});
    this.offer = offerOf(options);
    if (options.advertisePort !== undefined && !options.port)
      throw new VolleyError("INVALID_OPTION", "--advertise-port needs --port");
    this.#client = new MasterClient(standaloneAddresses(options.master), options.secret);
    if (options.dir !== undefined) prepareDirectory(options.dir);
    this.#loop = new HeartbeatLoop(this.#client, "worker-heartbeat", {
      heartbeat: () => this.#report(),
      replied: (reply, report) => this.#follow(reply, report),
      failed: (error) => this.#log(error.message),
    });
  }

  async join(): Promise<string> {
    await this.#loop.start(this.#options.timeoutMs ?? JOIN_TIMEOUT_MS);
    return this.#client.leader!;
  }

  async drain(): Promise<void> {
    this.#isDraining = true;
    this.#loop.update();
    const executors = [...this.#executors.values()].map(({ process }) => process);
    if (executors.length > 0) this.#log(`draining ${executors.length} executors`);
    for (const executor of executors) executor.decommission();
    await Promise.all(executors.map(({ exited }) => exited));
    await this.close();
  }

  async close(): Promise<void> {
    this.#loop.stop();
    const executors = [...this.#executors.values()].map(({ process }) => process);
    for (const executor of executors) executor.stop();
    const departure = this.#client.call("remove-worker", { workerId: this.offer.id }, { retryMs: 0 });
    // If the master misses the departure, it notices the silence.
    await Promise.allSettled([departure, ...executors.map(({ exited }) => exited)]);
    this.#client.close();
  }

  /** An executor that is being killed is left out, so that the master does not repeat the order. */
  #report(): Report {
    const running = [...this.#executors.values()].filter(({ process }) => !process.isStopping).map(({ key }) => key);
    return { worker: this.offer, running, exits: [...this.#exits.values()], isDraining: this.#isDraining };
  }

  #follow({ epoch, orders }: WorkerReply, report: Report): void {
    if (epoch < this.#epoch) {
      this.#client.passOverLeader();
      const advice = "if the masters' state was deleted, restart this worker";
      throw new Error(`rejected orders from epoch ${epoch}, which is older than epoch ${this.#epoch}; ${advice}`);
    }
    this.#epoch = epoch;
    for (const exit of report.exits) this.#exits.delete(keyOf(exit));
    for (const order of orders) {
      const key = keyOf(order);
      if (order.type === "kill") this.#executors.get(key)?.process.stop();
      else if (!this.#executors.has(key) && !this.#exits.has(key)) this.#launch(order);
    }
  }

  #launch({ applicationId, executorId, cores, memoryMiB, credentials }: LaunchOrder): void {
    const key = { applicationId, executorId };
    if (this.#isDraining) return this.#exited({ ...key, detail: "its worker is shutting down" });
    const { host, port, advertiseHost, advertisePort, dir } = this.#options;
    const taken = new Set([...this.#executors.values()].map(({ portOffset }) => portOffset));
    let portOffset = 0;
    while (taken.has(portOffset)) portOffset++;
    const ports = { port: port && port + portOffset, advertisePort: advertisePort && advertisePort + portOffset };
    try {
      const { secret, boot } = decryptCredentials(credentials, this.#options.secret);
      const options = {
        ...boot,
        executorId,
        cores,
        memoryMiB,
        host,
        advertiseHost,
        ...ports,
        dir,
        waitMs: DRIVER_WAIT_MS,
      };
      const process = new WorkerExecutor(options, secret);
      this.#executors.set(keyOf(key), { key, process, portOffset });
      this.#log(`started executor ${keyOf(key)}`);
      void process.exited.then((detail) => this.#exited({ ...key, detail }));
    } catch (error) {
      this.#exited({ ...key, detail: `the worker could not start it: ${(error as Error).message}`.slice(0, 500) });
    }
  }

  #exited(exit: ExecutorExit): void {
    this.#executors.delete(keyOf(exit));
    this.#exits.set(keyOf(exit), exit);
    this.#log(`executor ${keyOf(exit)} ended with ${exit.detail}`);
    this.#loop.update();
  }
}

function offerOf({
  advertiseHost,
  host = hostname(),
  cores = availableParallelism(),
  memoryMiB = spareMemoryMiB(),
}: WorkerOptions) {
  if (![cores, memoryMiB].every((value) => Number.isInteger(value) && value > 0))
    throw new VolleyError("INVALID_OPTION", "a worker's cores and memoryMiB must be positive integers");
  return { id: `worker-${randomBytes(4).toString("hex")}`, host: advertiseHost ?? host, cores, memoryMiB };
}

function spareMemoryMiB(): number {
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.max(SYSTEM_MEMORY_MIB, Math.floor(bytes / (1 << 20)) - SYSTEM_MEMORY_MIB);
}

function prepareDirectory(dir: string): void {
  try {
    mkdirSync(dir, { recursive: true });
    accessSync(dir, constants.W_OK);
  } catch (cause) {
    throw new VolleyError("INVALID_OPTION", `the worker cannot write to ${dir}: ${(cause as Error).message}`, {
      cause,
    });
  }
}
