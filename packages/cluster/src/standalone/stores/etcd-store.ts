/**
 * The `etcd` store. The leader holds a key with a lease. The revision that created this key is the epoch and the
 * condition of every write. The state is one JSON value, which only the leader reads and writes.
 */

import { hkdfSync } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { reduce } from "../core/reducer.js";
import { type ClusterState, type Command, initialState, type Order } from "../core/state.js";
import { EtcdClient } from "./etcd-client.js";
import { type MetadataStore, notLeader } from "./metadata-store.js";

/** The shortest lease that etcd grants with its default election timeout. */
const LEASE_SECONDS = 2;
/** How often the leader renews its lease and the others look for a vacancy. */
const POLL_MS = 300;
const START_TIMEOUT_MS = 10_000;
/** The version of the stored JSON. */
const FORMAT = 1;

export interface EtcdStoreOptions {
  readonly endpoints: readonly string[];
  /** This master's address, as `host:port`. */
  readonly address: string;
  readonly secret: string;
  log(message: string): void;
}

export class EtcdStore implements MetadataStore {
  leader: string | undefined;
  epoch: number | undefined;
  state = initialState();
  readonly closed: Promise<void>;
  readonly #options: EtcdStoreOptions;
  readonly #etcd: EtcdClient;
  readonly #leaderKey: string;
  readonly #stateKey: string;
  readonly #listeners: (() => void)[] = [];
  #lease: string | undefined;
  #stateRevision = 0;
  /** Each write depends on the one before it. */
  #lastWrite: Promise<unknown> = Promise.resolve();
  #isClosing = false;

  /** Rejects with NO_QUORUM if etcd does not answer within 10 seconds. */
  static async open(options: EtcdStoreOptions): Promise<EtcdStore> {
    const etcd = new EtcdClient(options.endpoints);
    for (const deadline = performance.now() + START_TIMEOUT_MS; ; await sleep(POLL_MS)) {
      try {
        await etcd.get("volley/");
        return new EtcdStore(etcd, options);
      } catch (error) {
        if (performance.now() > deadline) throw error;
      }
    }
  }

  private constructor(etcd: EtcdClient, options: EtcdStoreOptions) {
    this.#etcd = etcd;
    this.#options = options;
    // Clusters with different secrets can share one etcd.
    const name = Buffer.from(hkdfSync("sha256", options.secret, "", "volley etcd prefix 1", 8)).toString("hex");
    this.#leaderKey = `volley/${name}/leader`;
    this.#stateKey = `volley/${name}/state`;
    this.closed = this.#run();
  }

  propose(command: Command): Promise<readonly Order[]> {
    const { epoch } = this;
    const write = this.#lastWrite.then(() => this.#write(command, epoch));
    // The caller handles the rejection.
    this.#lastWrite = write.catch(() => {});
    return write;
  }

  async read(): Promise<ClusterState> {
    const held = await this.#etcd.get(this.#leaderKey);
    if (held === undefined || held.revision !== this.epoch) throw notLeader();
    return this.state;
  }

  watch(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.closed;
  }

  async #write(command: Command, epoch: number | undefined): Promise<readonly Order[]> {
    if (epoch === undefined || epoch !== this.epoch) throw notLeader();
    const { state, orders } = reduce(this.state, command);
    const conditions = [
      { key: this.#leaderKey, createdAt: epoch },
      { key: this.#stateKey, modifiedAt: this.#stateRevision },
    ];
    try {
      const revision = await this.#etcd.putIf(conditions, this.#stateKey, JSON.stringify({ format: FORMAT, ...state }));
      if (revision === undefined || epoch !== this.epoch) throw notLeader();
      this.#stateRevision = revision;
      this.state = state;
      return orders;
    } catch (error) {
      // The write may have happened. The next leader, which may be this master, reads the state again.
      if (epoch === this.epoch) await this.#resign();
      throw error;
    }
  }

  async #run(): Promise<void> {
    let wasAvailable = true;
    while (!this.#isClosing) {
      try {
        if (this.#lease === undefined) await this.#campaign();
        else if (!(await this.#etcd.renewLease(this.#lease))) await this.#resign();
        wasAvailable = true;
      } catch (error) {
        if (!VolleyError.is(error, "NO_QUORUM")) throw error;
        if (wasAvailable) this.#options.log(error.message);
        wasAvailable = false;
        await this.#resign();
      }
      await sleep(POLL_MS);
    }
    await this.#resign();
  }

  async #campaign(): Promise<void> {
    this.leader = (await this.#etcd.get(this.#leaderKey))?.value;
    if (this.leader !== undefined) return;
    const { address } = this.#options;
    this.#lease = await this.#etcd.grantLease(LEASE_SECONDS);
    const isVacant = { key: this.#leaderKey, createdAt: 0 };
    const epoch = await this.#etcd.putIf([isVacant], this.#leaderKey, address, this.#lease);
    if (epoch === undefined) return this.#resign();
    const stored = await this.#etcd.get(this.#stateKey);
    this.state = stored === undefined ? initialState() : parseState(stored.value);
    this.#stateRevision = stored?.revision ?? 0;
    this.leader = address;
    this.#setEpoch(epoch);
  }

  async #resign(): Promise<void> {
    const lease = this.#lease;
    this.#lease = undefined;
    this.leader = undefined;
    this.#setEpoch(undefined);
    // Revoking only saves the successor some waiting. If it fails, the lease expires by itself.
    if (lease !== undefined) await this.#etcd.revokeLease(lease).catch(() => {});
  }

  #setEpoch(epoch: number | undefined): void {
    if (epoch === this.epoch) return;
    this.epoch = epoch;
    for (const listener of this.#listeners) listener();
  }
}

function parseState(text: string): ClusterState {
  const { format = FORMAT, ...state } = JSON.parse(text) as ClusterState & { format?: number };
  if (format === FORMAT) return state;
  throw new VolleyError(
    "DATA_DIR_MISMATCH",
    `the state in etcd has format ${format}, but this Volley reads format ${FORMAT}; run the newer version that wrote it`,
  );
}
