/**
 * The `raft`, `paxos` and `file` stores. The `file` store is a Raft cluster with one member, which amounts to a locked,
 * checksummed and synced log with snapshots.
 */

import type { IncomingMessage, ServerResponse } from "node:http";
import { pskOf } from "@volley/driver/net/shared-secret.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { type Replica, type StateMachine, startReplica } from "volley/consensus";
import { reduce } from "../core/reducer.js";
import { type ClusterState, type Command, initialState, type Order } from "../core/state.js";
import { type MetadataStore, notLeader } from "./metadata-store.js";

const REQUEST_TIMEOUT_MS = 5_000;
const SNAPSHOT_EVERY = 1_000;

/** The epoch is counted in the log, because two Paxos leaders can have the same round. */
interface Replicated {
  readonly epoch: number;
  readonly cluster: ClusterState;
}
type Entry =
  { readonly type: "takeOver" } | { readonly type: "command"; readonly epoch: number; readonly command: Command };
/** `orders` is missing if the command's epoch was not the latest. */
type Outcome = { readonly epoch: number; readonly orders?: readonly Order[] };

export interface ConsensusStoreOptions {
  readonly protocol: "raft" | "paxos";
  readonly id: string;
  /** The masters' addresses by id, as `host:port`. */
  readonly peers: Readonly<Record<string, string>>;
  readonly dir: string;
  readonly secret: string;
}

export class ConsensusStore implements MetadataStore {
  epoch: number | undefined;
  readonly closed: Promise<void>;
  readonly #replica: Replica<Replicated, Entry, Outcome>;
  readonly #peers: ConsensusStoreOptions["peers"];
  readonly #listeners: (() => void)[] = [];
  #replicated: Replicated = { epoch: 0, cluster: initialState() };

  /** Rejects with the errors of `startReplica`. */
  static async open({ protocol, id, peers, dir, secret }: ConsensusStoreOptions): Promise<ConsensusStore> {
    const replica = await startReplica({
      id,
      peers: Object.fromEntries(Object.entries(peers).map(([peer, address]) => [peer, `https://${address}`])),
      dir,
      secret,
      protocol,
      tls: pskOf(secret),
      listen: false,
      timeoutMs: REQUEST_TIMEOUT_MS,
      snapshotEvery: SNAPSHOT_EVERY,
      stateMachine: STATE_MACHINE,
    });
    return new ConsensusStore(replica, peers);
  }

  private constructor(replica: Replica<Replicated, Entry, Outcome>, peers: ConsensusStoreOptions["peers"]) {
    this.#replica = replica;
    this.#peers = peers;
    this.closed = Promise.all([this.#followLeadership(), replica.closed]).then(() => undefined);
  }

  get leader(): string | undefined {
    const { leader } = this.#replica.status;
    return leader === undefined ? undefined : this.#peers[leader];
  }

  get state(): ClusterState {
    return this.#replicated.cluster;
  }

  async propose(command: Command): Promise<readonly Order[]> {
    if (this.epoch === undefined) throw notLeader();
    const { orders } = await this.#replica.propose({ type: "command", epoch: this.epoch, command });
    await this.#refresh();
    if (orders === undefined) throw notLeader();
    return orders;
  }

  async read(): Promise<ClusterState> {
    const { epoch, cluster } = await this.#replica.read((replicated) => replicated);
    if (epoch !== this.epoch) throw notLeader();
    return cluster;
  }

  watch(listener: () => void): void {
    this.#listeners.push(listener);
  }

  handleRequest(request: IncomingMessage, response: ServerResponse): void {
    this.#replica.handleRequest(request, response);
  }

  close(): Promise<void> {
    return this.#replica.close();
  }

  async #followLeadership(): Promise<void> {
    const events = this.#replica.watch();
    try {
      await this.#updateLeadership();
      for await (const _event of events) await this.#updateLeadership();
    } catch (error) {
      if (!VolleyError.is(error, "REPLICA_CLOSED")) throw error;
    } finally {
      this.#setEpoch(undefined);
    }
  }

  /** A deposed leader's delayed `takeOver` can end the epoch of the real leader, which then takes over again. */
  async #updateLeadership(): Promise<void> {
    await this.#refresh();
    while (this.#replica.status.role === "leader") {
      if (this.epoch === this.#replicated.epoch) return;
      this.#setEpoch(undefined);
      try {
        const { epoch } = await this.#replica.propose({ type: "takeOver" });
        await this.#refresh();
        if (this.#replica.status.role === "leader") this.#setEpoch(epoch);
      } catch (error) {
        if (!VolleyError.is(error, "NO_QUORUM")) throw error;
      }
    }
    this.#setEpoch(undefined);
  }

  async #refresh(): Promise<void> {
    this.#replicated = await this.#replica.read((replicated) => replicated, { stale: true });
  }

  #setEpoch(epoch: number | undefined): void {
    if (epoch === this.epoch) return;
    this.epoch = epoch;
    for (const listener of this.#listeners) listener();
  }
}

const STATE_MACHINE: StateMachine<Replicated, Entry, Outcome> = {
  // Raise it with any change to `reduce` or to the state, and keep the earlier rules for the earlier versions.
  version: 1,
  initial: () => ({ epoch: 0, cluster: initialState() }),
  // Replicas compare the source of this function, and each build gives its variables other names. A bound one has no source.
  apply: applyEntry.bind(undefined),
};

function applyEntry({ epoch, cluster }: Replicated, entry: Entry): { state: Replicated; result: Outcome } {
  if (entry.type === "takeOver") return { state: { epoch: epoch + 1, cluster }, result: { epoch: epoch + 1 } };
  if (entry.epoch !== epoch) return { state: { epoch, cluster }, result: { epoch } };
  const { state, orders } = reduce(cluster, entry.command);
  return { state: { epoch, cluster: state }, result: { epoch, orders } };
}
