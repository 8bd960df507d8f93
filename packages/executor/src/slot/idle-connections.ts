/**
 * Tells the connections on which a client waits for an answer from those that are merely open. HTTP clients do that themselves,
 * but those of databases and brokers keep Node alive until they are closed.
 */

import { Socket } from "node:net";
import { WeakList } from "./weak-list.js";

/** A write that has had no answer for this long needs none, like an acknowledgement or a line for a log server. */
const ANSWER_MS_MAX = 5_000;
const HTTP_REQUEST = /^[A-Z]+ \S+ HTTP\/1\.[01]\r\n/;

interface Traffic {
  readonly isHttp: boolean;
  /** `bytesRead` at the last write, and at the last look. */
  readAtWrite: number;
  readAtLook: number;
  writtenMs: number;
}

const now = performance.now.bind(performance);

export class IdleConnections {
  readonly #sockets = new WeakList<Socket>();
  readonly #socketToTraffic = new WeakMap<Socket, Traffic>();

  constructor() {
    afterEachCall("connect", (socket) => this.#sockets.add(socket));
    afterEachCall("write", (socket, chunk) => this.#onWrite(socket, chunk));
  }

  /** Call it regularly. A connection that has received data since the last call counts as busy. */
  referenceOnlyBusy(): void {
    const all = [...new Set(this.#sockets)].filter((socket) => !socket.destroyed);
    const ofHttp = all.filter((socket) => this.#socketToTraffic.get(socket)?.isHttp === true);
    // HTTPS through a proxy has a plain socket with the same port beneath it.
    const httpPorts = new Set(ofHttp.map(({ localPort }) => localPort ?? Number.NaN));
    const open = all.filter((socket) => !ofHttp.includes(socket) && !httpPorts.has(socket.localPort ?? -1));
    const busy = open.filter((socket) => this.#isBusy(socket));
    // A socket that has been upgraded to TLS shares its handle with the new one, so the busy ones come last.
    for (const socket of open) socket.unref();
    for (const socket of busy) socket.ref();
  }

  #onWrite(socket: Socket, chunk: unknown): void {
    let traffic = this.#socketToTraffic.get(socket);
    if (traffic === undefined) {
      const start = chunk instanceof Buffer ? chunk.toString("latin1", 0, 1 << 14) : chunk;
      traffic = {
        isHttp: typeof start === "string" && HTTP_REQUEST.test(start),
        readAtWrite: 0,
        readAtLook: 0,
        writtenMs: 0,
      };
      this.#socketToTraffic.set(socket, traffic);
      // One that has taken over a plain socket has not called `connect`.
      if ("encrypted" in socket) this.#sockets.add(socket);
    }
    traffic.readAtWrite = socket.bytesRead;
    traffic.writtenMs = now();
  }

  #isBusy(socket: Socket): boolean {
    const traffic = this.#socketToTraffic.get(socket);
    if (traffic === undefined) return socket.connecting;
    const isReceiving = traffic.readAtLook !== socket.bytesRead;
    traffic.readAtLook = socket.bytesRead;
    const awaitsAnswer = traffic.readAtWrite === socket.bytesRead && now() - traffic.writtenMs < ANSWER_MS_MAX;
    return socket.connecting || socket.writableLength > 0 || isReceiving || awaitsAnswer;
  }
}

function afterEachCall(name: "connect" | "write", listener: (socket: Socket, first: unknown) => void): void {
  const method = Socket.prototype[name];
  Object.assign(Socket.prototype, {
    [name](this: Socket, ...args: unknown[]): unknown {
      const result: unknown = Reflect.apply(method, this, args);
      listener(this, args[0]);
      return result;
    },
  });
}
