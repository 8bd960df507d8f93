/**
 * The driver's registry of executors: those starting, those registered, and fenced incarnations, which are rejected.
 */

import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ExecutorAddress, RegisterRequest } from "@volley/engine/wire/messages.js";
import type { CoreEvent } from "../../core/events.js";
import type { ExecutorClient } from "../../net/executor-client.js";
import { HttpError } from "../../net/http-error.js";
import type { ClusterManager, ExecutorExit } from "./cluster-manager.js";
import { ExecutorLink, type LinkHost } from "./executor-link.js";
import { stopExecutors } from "./stop-executors.js";

/** The number of fenced incarnations remembered. Older ones are rejected as unknown, which gets the same response. */
const FENCED_RETAINED_MAX = 10_000;

export interface ExecutorRegistryDependencies {
  readonly applicationId: string;
  readonly secret: string;
  readonly source: ClusterManager | undefined;
  readonly linkHost: LinkHost;
  readonly now: () => number;
  readonly post: (event: CoreEvent) => void;
}

interface ExecutorIdentity {
  readonly executorId: string;
  readonly incarnation: string;
}

export class ExecutorRegistry {
  /** Set before the first executor can register. */
  createClient: ((address: ExecutorAddress) => ExecutorClient) | undefined;
  driverUrl = "";
  readonly #dependencies: ExecutorRegistryDependencies;
  readonly #links = new Map<string, ExecutorLink>();
  readonly #waitingLinks = new Set<ExecutorLink>();
  /** Maps executor id to incarnation for executors that the source has started but that have not registered yet. */
  readonly #starting = new Map<string, string>();
  /** The incarnations of `links`. */
  readonly #incarnations = new Set<string>();
  readonly #fenced = new BoundedMap<string, true>(FENCED_RETAINED_MAX);
  /** Executors being decommissioned. A second request would make one exit immediately. */
  readonly #decommissioning = new Set<string>();
  #executorIds = 0;
  #epochs = 0;
  #stopping = false;

  constructor(parts: ExecutorRegistryDependencies) {
    this.#dependencies = parts;
  }

  get count(): number {
    return this.#links.size;
  }

  links(): Iterable<ExecutorLink> {
    return this.#links.values();
  }

  /** Sends the queued messages. This runs after every event, so it visits only the links that have any. */
  pump(): void {
    for (const link of this.#waitingLinks) link.pump();
  }

  get(executorId: string, incarnation?: string): ExecutorLink | undefined {
    const link = this.#links.get(executorId);
    return link === undefined || (incarnation !== undefined && link.identity.incarnation !== incarnation)
      ? undefined
      : link;
  }

  isRegistered(incarnation: string): boolean {
    return this.#incarnations.has(incarnation);
  }

  startExecutors(count: number): void {
    const { source } = this.#dependencies;
    if (source === undefined || this.#stopping) return;
    for (let started = 0; started < count; started++) this.#startOne(source);
  }

  /** The latest requests are the furthest from starting. */
  withdrawExecutors(count: number): void {
    for (const executorId of [...this.#starting.keys()].slice(-count)) {
      this.#starting.delete(executorId);
      this.#dependencies.source?.end(executorId);
    }
  }

  /**
   * Returns the identity of an executor that is starting on another host. `executorId` is the id under which the
   * cluster manager started it. Without a manager, every executor gets a new id.
   */
  join(executorId: string | undefined): ExecutorIdentity {
    if (this.#stopping) throw new HttpError(410, "CONTEXT_STOPPED", "the application has stopped");
    if (this.#dependencies.source === undefined) return this.#reserveIdentity();
    const incarnation = executorId === undefined ? undefined : this.#starting.get(executorId);
    if (executorId === undefined || incarnation === undefined)
      throw new HttpError(409, "PROTOCOL", "the application's cluster manager did not request this executor");
    return { executorId, incarnation };
  }

  #reserveIdentity(): ExecutorIdentity {
    const executorId = String(this.#executorIds++);
    const incarnation = `${this.#dependencies.applicationId}-${executorId}`;
    this.#starting.set(executorId, incarnation);
    return { executorId, incarnation };
  }

  #startOne(source: ClusterManager): void {
    const { executorId, incarnation } = this.#reserveIdentity();
    const { applicationId, secret } = this.#dependencies;
    let reportedFailure = "";
    try {
      source.start(
        { executorId, incarnation, driverUrl: this.driverUrl, applicationId, secret },
        {
          exited: (death) => {
            const detail = reportedFailure === "" ? death.detail : `${reportedFailure} (${death.detail})`;
            this.exited(executorId, incarnation, { ...death, detail });
          },
          failed: (code, message) => {
            reportedFailure = `${code}: ${message}`;
          },
          pending: (reason) => {
            if (!this.#starting.has(executorId)) return;
            this.#dependencies.post({
              type: "executorPending",
              detail: `executor ${executorId} is pending: ${reason}`,
            });
          },
        },
      );
    } catch (error) {
      const detail = error instanceof Error ? error.message : String(error);
      this.exited(executorId, incarnation, { detail, isOutOfMemory: false });
    }
  }

  /** Records the end of an executor process. On a cluster, both its launcher and the manager may report it. */
  exited(executorId: string, incarnation: string, { detail, isOutOfMemory, crashReport }: ExecutorExit): void {
    if (this.#stopping) return;
    const now = this.#dependencies.now();
    if (this.#starting.get(executorId) === incarnation) {
      this.#starting.delete(executorId);
      this.#dependencies.post({
        type: "executorStartFailed",
        detail: `executor ${executorId} did not start: ${detail}`,
        now,
      });
      return;
    }
    this.#drop(executorId, incarnation);
    const reason = isOutOfMemory ? "outOfMemory" : "exited";
    this.#dependencies.post({
      type: "executorLost",
      executorId,
      incarnation,
      reason,
      detail,
      crashReport: crashReport,
      now,
    });
  }

  /** Decommissions executors, each at most once. Returns the number of executors affected. */
  decommission(executorIds: Iterable<string>): number {
    const notified = [...new Set(executorIds)].filter((id) => this.#links.has(id) && !this.#decommissioning.has(id));
    for (const executorId of notified) {
      this.#decommissioning.add(executorId);
      const { source } = this.#dependencies;
      if (source?.decommission !== undefined) source.decommission(executorId);
      else this.#requestDecommission(this.#links.get(executorId) as ExecutorLink);
    }
    return notified.length;
  }

  #requestDecommission({ client, identity }: ExecutorLink): void {
    client
      .stop({ epoch: identity.epoch, reason: "it was decommissioned", decommission: true })
      .catch(() => this.#dependencies.source?.end(identity.executorId));
  }

  /** Registers an executor and returns its link. A repeated registration returns the same link. */
  register(request: RegisterRequest): ExecutorLink {
    const { executorId, incarnation } = request;
    if (this.#stopping) throw new HttpError(410, "CONTEXT_STOPPED", "the application has stopped");
    if (this.#fenced.has(key(executorId, incarnation)))
      throw new HttpError(410, "EXECUTOR_LOST", "this executor incarnation was declared lost");
    const present = this.#links.get(executorId);
    if (present?.identity.incarnation === incarnation) return present;
    if (this.#dependencies.source !== undefined && this.#starting.get(executorId) !== incarnation) {
      throw new HttpError(409, "PROTOCOL", "no executor with this id was started");
    }
    if (present !== undefined) this.#replace(present);
    this.#starting.delete(executorId);
    const { host, port, isBesideDriver, slots, memoryBytes, pid } = request;
    const address = { executorId, incarnation, host, port, ...(isBesideDriver && { isBesideDriver }) };
    const client = this.createClient?.(address);
    if (client === undefined) throw new VolleyError("INTERNAL", "an executor registered before the driver was ready");
    const link = new ExecutorLink(
      { ...address, epoch: ++this.#epochs, slots, memoryBytes, pid },
      client,
      this.#dependencies.linkHost,
      this.#waitingLinks,
    );
    this.#links.set(executorId, link);
    this.#incarnations.add(incarnation);
    this.#dependencies.source?.registered?.(executorId);
    this.#dependencies.post({
      type: "executorRegistered",
      executorId,
      incarnation,
      slots,
      host,
      now: this.#dependencies.now(),
    });
    return link;
  }

  #replace(link: ExecutorLink): void {
    const { executorId, incarnation } = link.identity;
    this.#drop(executorId, incarnation);
    this.#dependencies.post({
      type: "executorLost",
      executorId,
      incarnation,
      reason: "replaced",
      detail: "another incarnation registered",
      now: this.#dependencies.now(),
    });
  }

  fence(executorId: string, incarnation: string): void {
    this.#fenced.set(key(executorId, incarnation), true);
  }

  /** Terminates the executor's process if the source started it. */
  end(executorId: string, incarnation: string): void {
    this.#drop(executorId, incarnation);
    this.#dependencies.source?.end(executorId);
  }

  #drop(executorId: string, incarnation: string): void {
    const link = this.get(executorId, incarnation);
    if (link === undefined) return;
    this.#links.delete(executorId);
    this.#incarnations.delete(incarnation);
    this.#decommissioning.delete(executorId);
    link.close();
  }

  get isStopping(): boolean {
    return this.#stopping;
  }

  /** Stops all executors, once `drain` has resolved. None starts from now on. `isRemote` is set if they run on other hosts. */
  async stopAll(reason: string, isRemote: boolean, drain: () => Promise<void>): Promise<void> {
    this.#stopping = true;
    const { source } = this.#dependencies;
    await drain();
    if (isRemote || source === undefined) await stopExecutors(this.links(), reason);
    await source?.stopAll(reason);
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
  }
}

function key(executorId: string, incarnation: string): string {
  return `${executorId}\n${incarnation}`;
}
