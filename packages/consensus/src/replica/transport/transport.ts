import type { IncomingMessage, ServerResponse } from "node:http";
import type { FastifyInstance } from "fastify";
import type { NodeId } from "../../core/membership.js";
import { volleyError } from "../../errors.js";
import type { CodeVersions } from "../code-versions.js";
import type { DirectoryIds } from "../directory-ids.js";
import { DIRECTORY_REFUSED, type Envelope, type PeerMessage } from "./messages.js";
import { PeerLink } from "./peer-link.js";
import type { Security } from "./security.js";
import { type Refusal, startServer } from "./server.js";

export interface TransportOptions {
  readonly id: NodeId;
  readonly protocol: string;
  readonly founders: readonly NodeId[];
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly security: Security;
  readonly listen: boolean;
  readonly dir: string;
  readonly directoryIds: DirectoryIds;
  readonly versions: Pick<CodeVersions, "own" | "learn">;
  /** Stops the replica. */
  fail(error: unknown): void;
}

const STOPPED: Refusal = { status: 503, reason: "the replica has stopped" };

/** Best-effort delivery of messages between replicas over HTTP. */
export class Transport {
  readonly #options: TransportOptions;
  readonly #links = new Map<NodeId, PeerLink>();
  /** The sources of a peer's address, in order of precedence: the `peers` option, the log, and the peer itself. */
  readonly #configured: Map<NodeId, string>;
  #replicated: ReadonlyMap<NodeId, string> = new Map();
  readonly #announced = new Map<NodeId, string>();
  #server: FastifyInstance | undefined;
  #isClosed = false;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#configured = new Map(options.peers);
  }

  /** Describes the peers that the last request did not reach. */
  get problems(): string[] {
    return [...this.#links].flatMap(([id, { url, problem }]) => (problem ? [`"${id}" at ${url}: ${problem}`] : []));
  }

  async listen(receive: (from: NodeId, message: PeerMessage) => void): Promise<void> {
    this.#server = await startServer({
      ...this.#options,
      url: this.#ownUrl,
      receive: async (sender, messages) => {
        const refusal = await this.#admit(sender);
        if (refusal !== undefined) return refusal;
        this.#announced.set(sender.from, sender.fromUrl);
        this.#options.versions.learn(sender.from, sender.code);
        for (const message of messages) receive(sender.from, message);
        return undefined;
      },
    });
    this.#announceDirectoryIds();
  }

  handleRequest(request: IncomingMessage, response: ServerResponse): void {
    this.#server!.routing(request, response);
  }

  /** Adopts the addresses of the current membership. */
  setAddresses(addresses: ReadonlyMap<NodeId, string>): void {
    if (addresses === this.#replicated) return;
    for (const id of this.#replicated.keys()) {
      // A removed member may be added again at another address.
      if (!addresses.has(id)) this.#configured.delete(id);
    }
    this.#replicated = addresses;
  }

  send(to: NodeId, message: PeerMessage): void {
    this.#linkTo(to)?.send(message);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#server?.close(), ...[...this.#links.values()].map((link) => link.close())]);
  }

  async #admit({ from, directoryIds: list }: Omit<Envelope, "messages">): Promise<Refusal | undefined> {
    if (this.#isClosed) return STOPPED;
    const { id, directoryIds, fail } = this.#options;
    const conflict = directoryIds.findConflict(from, list);
    if (conflict !== undefined) {
      if (conflict === id) this.#refusedBy(from);
      const reason = `"${id}" and "${from}" know "${conflict}" with different data directories, so it has lost its data`;
      return { status: conflict === from ? DIRECTORY_REFUSED : 421, reason };
    }
    if (directoryIds.learn(list)) this.#announceDirectoryIds();
    try {
      await directoryIds.saved;
      return undefined;
    } catch (error) {
      fail(error);
      return STOPPED;
    }
  }

  #announceDirectoryIds(): void {
    for (const peer of this.#replicated.keys()) {
      if (peer !== this.#options.id) this.#linkTo(peer)?.flush();
    }
  }

  #refusedBy(peer: NodeId): void {
    const { id, dir, protocol, fail } = this.#options;
    const advice =
      protocol === "raft"
        ? `Restore the original directory, or remove "${id}" from the cluster and add a member with a new id`
        : "Restore the original directory, or start a new cluster, because a Paxos cluster cannot replace a member";
    const problem = `"${peer}" knows replica "${id}" with another data directory, so ${dir} was emptied or replaced`;
    fail(volleyError("DATA_DIR_MISMATCH", `${problem}. Rejoining could lose acknowledged commands. ${advice}`));
  }

  #linkTo(to: NodeId): PeerLink | undefined {
    const url = this.#configured.get(to) ?? this.#replicated.get(to) ?? this.#announced.get(to);
    if (url === undefined || this.#isClosed) return undefined;
    const known = this.#links.get(to);
    if (known?.url === url) return known;
    void known?.close();
    const { id, protocol, founders, security, directoryIds, versions } = this.#options;
    const header = () => ({
      protocol,
      founders,
      from: id,
      fromUrl: this.#ownUrl,
      to,
      directoryIds: directoryIds.list,
      code: versions.own,
    });
    const link = new PeerLink(url, { header, refused: () => this.#refusedBy(to) }, security);
    this.#links.set(to, link);
    return link;
  }

  get #ownUrl(): string {
    return this.#options.peers.get(this.#options.id)!;
  }
}
