/** A replicated key-value store on real processes, which can be killed, suspended and cut off from each other. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Pool } from "undici";
import type { ReplicaStatus } from "volley/consensus";
import { freePort } from "../../kit/free-port.js";

/** "put" and "append" return the previous value. */
export interface StoreRequest {
  readonly op: "get" | "put" | "append" | "status";
  readonly key?: string;
  readonly value?: string;
  readonly timeoutMs?: number;
  readonly stale?: boolean;
}

export interface StoreClusterOptions {
  readonly size: number;
  /** Further options of `startReplica`. */
  readonly replica: { readonly protocol: string; readonly snapshotEvery?: number; readonly electionTimeoutMs?: number };
  /** Routes each direction between two replicas through a proxy that obeys `cutLinks`. */
  readonly hasProxies?: boolean;
}

export class Member {
  readonly id: string;
  /** The version of the code with which it starts next. */
  version = 2;
  readonly #options: object;
  readonly #pool: Pool;
  #child: ChildProcess | undefined;

  constructor(id: string, clientPort: number, options: object) {
    this.id = id;
    this.#options = { id, clientPort, ...options };
    this.#pool = new Pool(`http://127.0.0.1:${clientPort}`);
  }

  /** `maxFileBlocks` makes writes beyond that file size fail, as they do on a full disk. */
  async start(maxFileBlocks?: number): Promise<void> {
    const limit = maxFileBlocks === undefined ? "" : `ulimit -f ${maxFileBlocks}; `;
    const argument = JSON.stringify({ ...this.#options, version: this.version });
    const command = [process.execPath, join(import.meta.dirname, "store-server.mjs"), argument];
    const child = spawn("sh", ["-c", `${limit}exec "$@"`, "sh", ...command], {
      stdio: ["ignore", "ignore", "pipe", "ipc"],
    });
    child.stderr!.pipe(process.stderr, { end: false });
    this.#child = child;
    await new Promise((resolve, reject) => {
      child.once("message", resolve);
      child.once("exit", (status) => reject(new Error(`replica ${this.id} exited with status ${status}`)));
    });
  }

  signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#child?.kill(name);
  }

  async kill(): Promise<void> {
    if (this.#child?.kill("SIGKILL")) await once(this.#child, "exit");
  }

  /** Rejects with an error whose `code` is that of the VolleyError or of the failed connection. */
  async request<T = string>(request: StoreRequest): Promise<T> {
    const { body } = await this.#pool.request({ method: "POST", path: "/", body: JSON.stringify(request) });
    const { value, error } = (await body.json()) as { value: T; error?: string };
    if (error !== undefined) throw Object.assign(new Error(`replica ${this.id} answered ${error}`), { code: error });
    return value;
  }

  async close(): Promise<void> {
    await Promise.all([this.kill(), this.#pool.destroy()]);
  }
}

export class StoreCluster {
  readonly members: Member[] = [];
  /** Directed links, as "from>to", on which all bytes are silently dropped. */
  readonly cutLinks = new Set<string>();
  readonly #proxies: Server[] = [];
  readonly #dir: string;

  private constructor(dir: string) {
    this.#dir = dir;
  }

  /** Creates the members without starting them. */
  static async create({ size, replica, hasProxies = false }: StoreClusterOptions): Promise<StoreCluster> {
    const cluster = new StoreCluster(await mkdtemp(join(tmpdir(), "volley-store-")));
    const ports = new Map<string, number>();
    for (const id of "abcdefg".slice(0, size)) ports.set(id, await freePort());
    for (const id of ports.keys()) {
      const peers: Record<string, string> = {};
      for (const [to, port] of ports) {
        peers[to] = `http://127.0.0.1:${hasProxies && to !== id ? await cluster.#proxy(`${id}>${to}`, port) : port}`;
      }
      const options = { ...replica, peers, dir: join(cluster.#dir, id), secret: "not a secret" };
      cluster.members.push(new Member(id, await freePort(), options));
    }
    return cluster;
  }

  async start(): Promise<void> {
    await Promise.all(this.members.map((member) => member.start()));
  }

  /** Waits until a member says that it leads. All members must be running. */
  async leader(): Promise<Member> {
    for (const deadline = Date.now() + 30_000; Date.now() < deadline; await sleep(20)) {
      for (const member of this.members) {
        if ((await member.request<ReplicaStatus>({ op: "status" })).role === "leader") return member;
      }
    }
    throw new Error("no leader was elected within 30 s");
  }

  async close(): Promise<void> {
    await Promise.all(this.members.map((member) => member.close()));
    for (const proxy of this.#proxies) proxy.close();
    await rm(this.#dir, { recursive: true });
  }

  async #proxy(link: string, port: number): Promise<number> {
    const server = createServer({ noDelay: true }, (incoming) => {
      const outgoing = connect({ port, host: "127.0.0.1", noDelay: true });
      // Once a connection has lost bytes it stays silent, because TCP never delivers a stream with a hole.
      let isBroken = false;
      incoming.on("data", (chunk) => {
        isBroken ||= this.cutLinks.has(link);
        if (!isBroken) outgoing.write(chunk);
      });
      outgoing.pipe(incoming);
      const closeBoth = () => [incoming.destroy(), outgoing.destroy()];
      for (const socket of [incoming, outgoing]) socket.on("error", closeBoth).on("close", closeBoth);
    });
    this.#proxies.push(server);
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  }
}
