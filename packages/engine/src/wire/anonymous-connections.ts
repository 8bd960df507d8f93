/**
 * Limits the connections of a server that have not presented the secret yet. Authenticated connections have no limit,
 * because their number grows with the cluster. The server's timeouts close idle connections of both kinds.
 */

/** The part of `net.Socket` that this module uses. */
interface Connection {
  readonly remoteAddress?: string | undefined;
  readonly remotePort?: number | undefined;
  readonly localAddress?: string | undefined;
  once(event: "close", listener: () => void): unknown;
  destroy(): unknown;
}

/** Leaves room for a large cluster whose executors all connect at the same moment. */
const ANONYMOUS_MAX = 4_096;

export class AnonymousConnections {
  /** Oldest first. The key is the peer's address, because with TLS a request has another socket object. */
  readonly #peerToConnection = new Map<string, Connection>();
  readonly #max: number;

  constructor(max = ANONYMOUS_MAX) {
    this.#max = max;
  }

  /** At the limit, the oldest connection is closed, so that idle sockets cannot lock out a real peer. */
  opened(connection: Connection): void {
    const peer = peerOf(connection);
    this.#peerToConnection.get(peer)?.destroy();
    this.#peerToConnection.delete(peer);
    this.#peerToConnection.set(peer, connection);
    connection.once("close", () => {
      if (this.#peerToConnection.get(peer) === connection) this.#peerToConnection.delete(peer);
    });
    if (this.#peerToConnection.size <= this.#max) return;
    const [oldestPeer, oldest] = this.#peerToConnection.entries().next().value!;
    this.#peerToConnection.delete(oldestPeer);
    oldest.destroy();
  }

  authenticated(connection: Connection): void {
    if (this.#peerToConnection.size > 0) this.#peerToConnection.delete(peerOf(connection));
  }
}

function peerOf({ remoteAddress, remotePort, localAddress }: Connection): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
