/** The work of the leading master during one epoch. Heartbeats stay in memory; only their consequences are stored. */

import { EventEmitter } from "node:events";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { reconcile } from "./core/orders.js";
import { pendingReason } from "./core/placement.js";
import { changesApplication } from "./core/reducer.js";
import {
  type Application,
  type Command,
  type FinalState,
  findApplication,
  findWorker,
  grantedExecutors,
  isActive,
} from "./core/state.js";
import { type ClusterStatus, statusOf } from "./core/status.js";
import { FailureDetector, TICK_MS } from "./failure-detector.js";
import {
  type DriverHeartbeat,
  type DriverReply,
  LONG_POLL_MS,
  type WorkerHeartbeat,
  type WorkerReply,
} from "./protocol.js";
import { type MetadataStore, notLeader } from "./stores/metadata-store.js";

const WORKER_TIMEOUT_MS = 15_000;
/** A driver shares its thread with the user's script, so it may be silent for longer than a worker. */
const DRIVER_TIMEOUT_MS = 30_000;
/** A silent application whose workers are all silent too holds no resources, and the master may be the one cut off. */
const ABANDONED_MS = 3_600_000;
const EPOCH_ENDED = Symbol("epoch ended");

export class Leader {
  readonly #store: MetadataStore;
  readonly #epoch: number;
  readonly #log: (message: string) => void;
  readonly #workers = new FailureDetector(WORKER_TIMEOUT_MS);
  readonly #drivers = new FailureDetector(DRIVER_TIMEOUT_MS);
  /** Emits the id of each worker or application that an order is addressed to. */
  readonly #news = new EventEmitter().setMaxListeners(0);
  readonly #ticker = setInterval(() => void this.#tick(), TICK_MS);
  #isTicking = false;

  constructor(store: MetadataStore, epoch: number, log: (message: string) => void) {
    this.#store = store;
    this.#epoch = epoch;
    this.#log = log;
  }

  /** `disconnected` is aborted if the worker closes its connection before the reply. */
  async workerHeartbeat(heartbeat: WorkerHeartbeat, disconnected: AbortSignal): Promise<WorkerReply> {
    const { worker, running, exits, isDraining, wait } = heartbeat;
    this.#workers.heard(worker.id);
    const known = findWorker(this.#store.state, worker.id);
    if (isDraining) {
      if (known !== undefined && !known.isDraining)
        await this.#propose({ type: "workerDraining", workerId: worker.id });
    } else if (known?.state !== "alive") {
      await this.#propose({ type: "workerJoined", worker });
      this.#log(`worker ${worker.id} joined with ${worker.cores} cores and ${worker.memoryMiB} MiB`);
    }
    if (exits.length > 0) await this.#propose({ type: "executorsExited", workerId: worker.id, exits });
    const orders = () => reconcile(this.#store.state, worker.id, running);
    if (wait && orders().length === 0) await this.#waitForNews(worker.id, this.#workers, disconnected);
    this.#checkEpoch();
    return { epoch: this.#epoch, orders: orders() };
  }

  async removeWorker(workerId: string): Promise<void> {
    await this.#propose({ type: "workerLost", workerId });
    this.#log(`worker ${workerId} is gone`);
  }

  async driverHeartbeat({ request, wait }: DriverHeartbeat, disconnected: AbortSignal): Promise<DriverReply> {
    this.#drivers.heard(request.id);
    if (changesApplication(findApplication(this.#store.state, request.id), request))
      await this.#propose({ type: "applicationRequested", request, now: Date.now() });
    const { state, exits } = this.#driverReply(request.id);
    const isQuiet = exits.length === 0 && (state === "waiting" || state === "running");
    if (wait && isQuiet) await this.#waitForNews(request.id, this.#drivers, disconnected);
    this.#checkEpoch();
    return this.#driverReply(request.id);
  }

  /** Has no effect on an application that has already ended. Throws INVALID_ARGUMENT for an unknown one. */
  async endApplication(applicationId: string, state: FinalState): Promise<void> {
    if (findApplication(this.#store.state, applicationId) === undefined)
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `there is no application ${applicationId}; \`volley status\` lists them`,
      );
    await this.#propose({ type: "applicationEnded", applicationId, state });
    this.#log(`application ${applicationId} has ended: ${findApplication(this.#store.state, applicationId)?.state}`);
  }

  async status(address: string): Promise<ClusterStatus> {
    return statusOf(await this.#store.read(), address, this.#epoch);
  }

  stop(): void {
    clearInterval(this.#ticker);
    this.#news.emit(EPOCH_ENDED);
  }

  #driverReply(applicationId: string): DriverReply {
    const cluster = this.#store.state;
    const application = findApplication(cluster, applicationId);
    if (application === undefined) return { state: "failed", exits: [], pending: { executorIds: [], reason: "" } };
    const { state, executors } = application;
    const exits = executors.flatMap(({ id, exit }) => (exit === undefined ? [] : [{ executorId: id, detail: exit }]));
    const executorIds = executors.filter(({ workerId }) => workerId === undefined).map(({ id }) => id);
    const unconfirmedIds = this.#unconfirmedExecutors(application).map(({ id }) => id);
    return { state, exits, pending: { executorIds, reason: pendingReason(cluster, application) }, unconfirmedIds };
  }

  #unconfirmedExecutors(application: Application) {
    return grantedExecutors(application).filter(
      ({ workerId }) => findWorker(this.#store.state, workerId)?.state !== "alive",
    );
  }

  async #propose(command: Command): Promise<void> {
    this.#checkEpoch();
    for (const order of await this.#store.propose(command))
      this.#news.emit(order.type === "notify" ? order.applicationId : order.workerId);
  }

  #checkEpoch(): void {
    if (this.#store.epoch !== this.#epoch) throw notLeader();
  }

  async #waitForNews(id: string, detector: FailureDetector, disconnected: AbortSignal): Promise<void> {
    if (!disconnected.aborted) {
      await new Promise<void>((resolve) => {
        const wake = () => {
          clearTimeout(timer);
          this.#news.off(id, wake).off(EPOCH_ENDED, wake);
          resolve();
        };
        const timer = setTimeout(wake, LONG_POLL_MS);
        this.#news.on(id, wake).on(EPOCH_ENDED, wake);
        disconnected.addEventListener("abort", wake);
      });
    }
    if (disconnected.aborted) detector.disconnected(id);
  }

  async #tick(): Promise<void> {
    if (this.#isTicking) return;
    this.#isTicking = true;
    try {
      await this.#removeSilentClients();
      const now = Date.now();
      if (this.#store.state.workers.some(({ exclusions }) => exclusions?.some(({ until }) => until <= now)))
        await this.#propose({ type: "exclusionsExpired", now });
    } catch (error) {
      // The next tick, or the next leader, tries again.
      this.#log(`could not record a lost worker or driver: ${(error as Error).message}`);
    }
    this.#isTicking = false;
  }

  async #removeSilentClients(): Promise<void> {
    const { workers, applications } = this.#store.state;
    const workerIds = workers.filter(({ state }) => state === "alive").map(({ id }) => id);
    for (const { id } of this.#workers.tick(workerIds)) {
      await this.#propose({ type: "workerSilent", workerId: id });
      this.#log(`worker ${id} does not answer`);
    }
    const active = new Map(applications.filter(isActive).map((application) => [application.id, application]));
    for (const { id, isDisconnected, silentMs } of this.#drivers.tick([...active.keys()])) {
      // Executors exit when their driver is gone. While some remain, the driver may just be cut off from the master.
      const application = active.get(id)!;
      const { length: granted } = grantedExecutors(application);
      const hasExits = application.executors.some(({ exit }) => exit !== undefined);
      const isAbandoned = silentMs > ABANDONED_MS && this.#unconfirmedExecutors(application).length === granted;
      if (granted === 0 || (isDisconnected && hasExits) || isAbandoned) await this.endApplication(id, "failed");
    }
  }
}
