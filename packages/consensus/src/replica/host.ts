import type { IncomingMessage, ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import { warnInProcess } from "@volley/engine/lib/process-warnings.js";
import {
  type Addressed,
  type ConsensusNode,
  DEFAULT_TUNING,
  type Ready,
  type Snapshot,
  type Stored,
} from "../core/consensus-node.js";
import { allMembers, membershipOf, type NodeId } from "../core/membership.js";
import { MultiPaxosNode } from "../core/paxos/multi-paxos-node.js";
import { RaftNode } from "../core/raft/raft-node.js";
import { isVolleyError, messageOf, volleyError } from "../errors.js";
import { Administrator, type PeerCode } from "./administrator.js";
import { Applier } from "./applier.js";
import { Client, type Submit } from "./client.js";
import { CodeVersions, codeOf } from "./code-versions.js";
import { DirectoryIds } from "./directory-ids.js";
import type { RequestOptions } from "./options.js";
import { caveat, RequestQueue } from "./request-queue.js";
import type { Settings } from "./settings.js";
import { type Recovered, Storage } from "./storage/storage.js";
import type { LeaderReply, LeaderRequest, PeerMessage } from "./transport/messages.js";
import { Transport } from "./transport/transport.js";
import { type ReplicaEvent, Watchers } from "./watchers.js";

/** Hashing blocks the replica, so a larger state is hashed only when the replica closes. */
const HASHED_BYTES_MAX = 4 << 20;
const HASH_INTERVAL_MS = 10_000;

type Batch = Ready<Addressed, unknown, Snapshot>;

/**
 * Runs a consensus node with a real clock, disk and network. Events (ticks, messages, requests) go to the node as they
 * occur. A single loop takes the node's output and persists, sends and applies it, in that order. Events that occur
 * during a sync share the next one.
 */
export class Host {
  readonly settings: Settings;
  readonly node: ConsensusNode;
  readonly client: Client;
  readonly applier: Applier;
  readonly watchers = new Watchers<ReplicaEvent<unknown, unknown>>();
  /** Resolves, with the failure if there was one, once the host has stopped and released everything. */
  readonly stopped: Promise<Error | undefined>;
  readonly #storage: Storage;
  readonly #versions: CodeVersions;
  readonly #transport: Transport;
  readonly #requests: RequestQueue;
  readonly #administrator: Administrator | undefined;
  #resolveStopped!: (outcome: Promise<Error | undefined>) => void;
  #stopping: { readonly failure: Error | undefined } | undefined;
  #ticker: NodeJS.Timeout | undefined;
  #loop: Promise<void> | undefined;
  #hashedAtMs = performance.now();
  #known: { readonly leader: NodeId | undefined; readonly term: number } = { leader: undefined, term: 0 };

  private constructor(settings: Settings, { storage, stored, incarnation, founders, writer }: Recovered) {
    const { id, peers, protocol, timeoutMs } = settings;
    const membership = membershipOf(founders, new Map([...peers].filter(([peer]) => founders.includes(peer))));
    // The directory's identity guarantees that the stored records are of this protocol.
    const options = { id, membership, random: Math.random, stored: stored as Stored<never, never> };
    const node = protocol === "raft" ? new RaftNode(options) : new MultiPaxosNode(options);
    this.settings = settings;
    this.node = node;
    this.#storage = storage;
    const directoryIds = new DirectoryIds(id, storage);
    const versions = new CodeVersions(id, codeOf(settings.stateMachine), node);
    versions.checkLog(writer);
    this.#versions = versions;
    this.#transport = new Transport({
      ...settings,
      founders,
      directoryIds,
      versions,
      fail: (error) => this.#fail(error),
    });
    this.#requests = new RequestQueue(timeoutMs, () => this.#diagnose());
    const code: PeerCode = {
      problemOf: (peer) => versions.problemOf(peer, this.applier.version ?? 0),
      forget: (peer) => versions.forget(peer),
    };
    this.#administrator = node instanceof RaftNode ? new Administrator(node, this.#reply, code) : undefined;
    this.client = new Client(id, incarnation, this.#requests, this.#submit);
    this.applier = new Applier(settings, this.client, this.watchers, storage.stateHash);
    this.applier.apply(stored.snapshot, []);
    this.stopped = new Promise((resolve) => {
      this.#resolveStopped = resolve;
    });
  }

  /** Resolves once the host listens and has applied the entries that its storage shows to be committed. */
  static async start(settings: Settings): Promise<Host> {
    const { id, protocol, peers, dir, join } = settings;
    const founders = join ? [] : [...peers.keys()].sort();
    const recovered = await Storage.open(dir, { id, protocol, founders, code: codeOf(settings.stateMachine) });
    let host: Host;
    try {
      host = new Host(settings, recovered);
    } catch (error) {
      await recovered.storage.close();
      throw error;
    }
    try {
      host.wake();
      await host.#loop;
      host.checkRunning();
      await host.#transport.listen(host.#receive);
    } catch (error) {
      host.#fail(error);
      throw await host.stopped;
    }
    host.#ticker = setInterval(host.#tick, settings.electionTimeoutMs / DEFAULT_TUNING.electionTicks);
    void host.stopped.then((failure) => {
      // A follower may have no pending request that could report the failure.
      if (failure !== undefined) warnInProcess("REPLICA_STOPPED", `replica "${id}" has stopped: ${failure.message}`);
    });
    return host;
  }

  /** Throws the reason why the host has stopped, if it has. */
  checkRunning(): void {
    if (this.#stopping === undefined) return;
    throw this.#stopping.failure ?? volleyError("REPLICA_CLOSED", `replica "${this.settings.id}" is closed`);
  }

  /** Resolves with the result of a command. A new group begins with the version that its running members support. */
  propose(command: Uint8Array, options: RequestOptions): Promise<unknown> {
    return this.client.propose(command, options, () => this.applier.founding(this.#versions.commonVersion));
  }

  handleRequest(request: IncomingMessage, response: ServerResponse): void {
    if (this.#stopping === undefined) this.#transport.handleRequest(request, response);
    else response.writeHead(503).end("the replica has stopped");
  }

  /** Makes sure that the loop runs. It must be called after every event. */
  wake(): void {
    this.#loop ??= this.#run();
  }

  stop(failure?: Error): void {
    if (this.#stopping !== undefined) return;
    this.#stopping = { failure };
    clearInterval(this.#ticker);
    this.#requests.rejectAll((operation) => {
      const message = `the replica stopped before ${operation.name} completed${caveat(operation)}`;
      if (!isVolleyError(failure)) return volleyError("REPLICA_CLOSED", message);
      return volleyError(failure.code, `${message}: ${failure.message}`, failure.cause);
    });
    this.#resolveStopped(this.#release().catch(asVolleyError));
  }

  // The loop

  async #run(): Promise<void> {
    try {
      for (;;) {
        // Yielding lets the callers that the previous batch has resumed add their next requests to this one.
        await nextTurn();
        const ready = this.#stopping === undefined ? this.#nextBatch() : undefined;
        if (ready === undefined) return;
        await this.#storage.save(ready);
        if (this.#stopping === undefined) this.#sendAndApply(ready);
        this.node.advance();
        if (performance.now() - this.#hashedAtMs > HASH_INTERVAL_MS && this.applier.bytes <= HASHED_BYTES_MAX)
          this.#saveStateHash().catch((error: unknown) => this.#fail(error));
      }
    } catch (error) {
      this.#fail(error);
    } finally {
      this.#loop = undefined;
    }
  }

  #nextBatch(): Batch | undefined {
    this.#transport.setAddresses(this.node.status.membership.addresses);
    this.#observeLeader();
    this.#raiseVersion();
    this.#requests.admit();
    this.#administrator?.work();
    return this.node.ready();
  }

  #raiseVersion(): void {
    this.#versions.raiseIfSupported(this.applier.version ?? 0);
  }

  #sendAndApply(ready: Batch): void {
    for (const message of ready.messages) this.#transport.send(message.to, { kind: "protocol", message });
    this.applier.apply(ready.snapshot, ready.committed);
    for (const { id, index } of ready.reads) {
      const [from, requestId] = JSON.parse(id) as [NodeId, string];
      this.#reply(from, { kind: "done", requestId, index });
    }
    const snapshot = this.applier.snapshotIfDue();
    if (snapshot !== undefined) this.node.compact(snapshot.index, snapshot.data);
  }

  #observeLeader(): void {
    const { leader, term } = this.node.status;
    if (leader === this.#known.leader && (leader === undefined || term === this.#known.term)) return;
    this.#known = { leader, term };
    this.watchers.emit(() => ({ type: "leader", leader, term }));
    this.#requests.retryAll();
  }

  // Events

  readonly #tick = (): void =>
    this.#handleEvent(() => {
      this.node.tick();
      this.#requests.tick();
      this.#administrator?.tick();
    });

  readonly #receive = (from: NodeId, message: PeerMessage): void =>
    this.#handleEvent(() => {
      if (message.kind === "protocol") this.node.step(message.message);
      else if (message.kind === "done" || message.kind === "invalid") this.client.handleReply(message);
      else this.#serve(from, message);
    });

  #handleEvent(handle: () => void): void {
    if (this.#stopping !== undefined) return;
    try {
      handle();
      this.wake();
    } catch (error) {
      this.#fail(error);
    }
  }

  // Requests, which are served by the leader wherever they were made

  readonly #submit: Submit = (request) => {
    const { leader } = this.node.status;
    if (leader === undefined) return "refused";
    if (leader === this.settings.id) return this.#serve(leader, request) ? "taken" : "refused";
    this.#transport.send(leader, request);
    return "forwarded";
  };

  /** Returns whether the request was taken. Otherwise it is dropped, and its sender tries again. */
  #serve(from: NodeId, request: LeaderRequest): boolean {
    if (request.kind === "propose") {
      // The first command of the last member to be upgraded already gets the new rules.
      this.#raiseVersion();
      return this.node.propose(request.data);
    }
    if (request.kind === "read") return this.node.requestRead(JSON.stringify([from, request.requestId]));
    if (this.node.status.role !== "leader") return false;
    this.#administrator?.add(from, request.requestId, request.desiredState);
    return true;
  }

  readonly #reply = (to: NodeId, reply: LeaderReply): void => {
    if (to === this.settings.id) this.client.handleReply(reply);
    else this.#transport.send(to, reply);
  };

  #diagnose(): string {
    const { id } = this.settings;
    const { leader, membership } = this.node.status;
    let situation = `Replica "${id}" knows no leader; a majority of ${membership.voters.join(", ")} must be connected.`;
    if (leader !== undefined) situation = `The last known leader is "${leader}".`;
    if (!allMembers(membership).includes(id)) situation = `Replica "${id}" is not a member of the cluster.`;
    return [situation, ...this.#transport.problems.map((problem) => `  cannot reach ${problem}`)].join("\n");
  }

  // Stopping

  #fail(error: unknown): void {
    const failure = asVolleyError(error);
    // A write can also fail while the host is closing, and must then be the last one.
    if (this.#stopping !== undefined) this.#stopping = { failure: this.#stopping.failure ?? failure };
    this.stop(failure);
  }

  async #release(): Promise<Error | undefined> {
    try {
      await Promise.all([this.#loop, this.#transport.close()]);
      if (this.#stopping?.failure === undefined) {
        await this.#saveCommitIndex();
        await this.#saveStateHash();
      }
      return this.#stopping?.failure;
    } finally {
      this.watchers.end(this.#stopping?.failure);
      await this.#storage.close();
    }
  }

  async #saveStateHash(): Promise<void> {
    this.#hashedAtMs = performance.now();
    const hash = this.applier.hashIfNewer();
    if (hash !== undefined) await this.#storage.saveStateHash(hash);
  }

  /** A tick makes the node store its commit index, so that the next start recovers everything that was applied. */
  async #saveCommitIndex(): Promise<void> {
    this.node.tick();
    const ready = this.node.ready();
    if (ready !== undefined) await this.#storage.save(ready);
  }
}

function asVolleyError(error: unknown): Error {
  return isVolleyError(error) ? error : volleyError("INTERNAL", `the replica failed: ${messageOf(error)}`, error);
}
