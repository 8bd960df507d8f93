/** A master process: its store, its servers, and its `Leader` while it leads. */

import { hostname } from "node:os";
import { listenAddressFor } from "@volley/driver/cluster/addresses.js";
import { checkSecret } from "@volley/driver/net/shared-secret.js";
import { isWildcard } from "@volley/engine/wire/loopback.js";
import type { FastifyInstance } from "fastify";
import { clusterStatus } from "./administration.js";
import type { ClusterStatus } from "./core/status.js";
import { Leader } from "./leader.js";
import { type MasterOptions, masterSettings, type StoreSettings } from "./master-options.js";
import { createMasterServer, listen, type MasterServices } from "./master-server.js";
import { createStatusPage } from "./status-page.js";
import { ConsensusStore } from "./stores/consensus-store.js";
import { EtcdStore } from "./stores/etcd-store.js";
import { type MetadataStore, notLeader } from "./stores/metadata-store.js";

const STATUS_PAGE_TIMEOUT_MS = 2_000;

/** A running master of a standalone cluster. */
export interface RunningMaster {
  /** The address for the `volley://` URL, as `host:port`. */
  readonly address: string;
  /** The URL of the status page. */
  readonly uiUrl: string;
  /** Resolves after `close`. Rejects if the store fails, for example with STORAGE_FAILED on a full disk. */
  readonly closed: Promise<void>;
  /** Stops the master. Running jobs are not affected. */
  close(): Promise<void>;
}

/**
 * Starts a master of a standalone cluster in this process, as `volley master` does. Resolves once it listens, without
 * waiting for an election. Rejects with INVALID_OPTION, LISTEN_FAILED, DATA_DIR_IN_USE, DATA_DIR_MISMATCH, LOG_DAMAGED or
 * STORAGE_FAILED, or with NO_QUORUM if etcd does not answer.
 */
export async function startMaster(options: MasterOptions): Promise<RunningMaster> {
  const master = new Master(checkSecret(options.secret), options.log ?? (() => {}));
  try {
    return await master.start(options);
  } catch (error) {
    await master.close();
    throw error;
  }
}

class Master implements MasterServices {
  store: MetadataStore | undefined;
  address = "";
  readonly #secret: string;
  readonly #log: (message: string) => void;
  readonly #server: FastifyInstance;
  readonly #statusPage: FastifyInstance;
  /** Where this process reaches its own server, which behind a NAT is not `address`. */
  #localAddress = "";
  #leader: Leader | undefined;

  constructor(secret: string, log: (message: string) => void) {
    this.#secret = secret;
    this.#log = log;
    this.#server = createMasterServer(secret, this);
    // Going through the protocol lets a follower show the leader's view.
    this.#statusPage = createStatusPage(secret, () =>
      clusterStatus({ master: `volley://${this.#localAddress}`, secret, timeoutMs: STATUS_PAGE_TIMEOUT_MS }),
    );
  }

  async start(options: MasterOptions): Promise<RunningMaster> {
    const { host, port, store: settings } = masterSettings(options);
    const boundPort = await listen(this.#server, await listenAddressFor(host), port);
    this.#localAddress = `${isWildcard(host) ? "localhost" : advertisedHost(host)}:${boundPort}`;
    const { advertiseHost = host, advertisePort = boundPort } = options;
    this.address =
      "peers" in settings ? settings.peers[settings.id]! : `${advertisedHost(advertiseHost)}:${advertisePort}`;
    const uiPort = await listen(this.#statusPage, "127.0.0.1", options.uiPort ?? 0);
    const store = await this.#openStore(settings);
    this.store = store;
    store.watch(() => this.#epochChanged(store));
    this.#epochChanged(store);
    const closed = store.closed.finally(() => this.close());
    return { address: this.address, uiUrl: `http://127.0.0.1:${uiPort}/`, closed, close: () => this.close() };
  }

  leader(): Leader {
    if (this.#leader === undefined) throw notLeader();
    return this.#leader;
  }

  status(): Promise<ClusterStatus> {
    return this.leader().status(this.address);
  }

  async close(): Promise<void> {
    this.#leader?.stop();
    await Promise.allSettled([this.#server.close(), this.#statusPage.close(), this.store?.close()]);
  }

  #openStore(settings: StoreSettings): Promise<MetadataStore> {
    const secret = this.#secret;
    const address = this.address;
    if (settings.kind === "etcd") return EtcdStore.open({ ...settings, address, secret, log: this.#log });
    if (settings.kind !== "file") return ConsensusStore.open({ ...settings, protocol: settings.kind, secret });
    return ConsensusStore.open({ ...settings, protocol: "raft", id: "file", peers: { file: address }, secret });
  }

  #epochChanged(store: MetadataStore): void {
    const { epoch } = store;
    if (this.#leader !== undefined) this.#log("this master no longer leads");
    this.#leader?.stop();
    this.#leader = epoch === undefined ? undefined : new Leader(store, epoch, this.#log);
    if (epoch !== undefined) this.#log(`this master leads in epoch ${epoch}`);
  }
}

function advertisedHost(host: string): string {
  if (isWildcard(host)) return hostname();
  return host.includes(":") ? `[${host}]` : host;
}
