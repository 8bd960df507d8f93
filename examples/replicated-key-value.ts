/**
 * A key-value store on three replicas, each in its own process. The leader is killed while a client is counting, and
 * every increment is still applied exactly once. Pass `paxos` as an argument to use Multi-Paxos instead of Raft.
 */
import { type ChildProcess, fork } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type ReplicaOptions, type StateMachine, startReplica } from "volley/consensus";
import { freeUrls } from "./data/free-urls.ts";

type Store = Map<string, number>;
type Command = { type: "set"; key: string; value: number } | { type: "increment"; key: string };
type Request = Command | { type: "get"; key: string } | { type: "leader" };
type Options = Omit<ReplicaOptions<Store, Command, number>, "stateMachine">;

const stateMachine: StateMachine<Store, Command, number> = {
  initial: () => new Map(),
  apply(store, command) {
    const value = command.type === "set" ? command.value : (store.get(command.key) ?? 0) + 1;
    return { state: store.set(command.key, value), result: value };
  },
};

/** Runs one replica, and answers the parent process's requests. */
async function serve(options: Options): Promise<void> {
  const replica = await startReplica({ ...options, stateMachine });
  const answer = (request: Request) => {
    if (request.type === "get") return replica.read((store) => store.get(request.key) ?? 0);
    if (request.type === "leader") return replica.read(() => replica.status.leader ?? "nobody");
    return replica.propose(request);
  };
  process.on("message", async (request: Request) => process.send?.(await answer(request)));
  process.on("disconnect", () => replica.close());
  process.send?.("ready");
}

async function ask(server: ChildProcess, request: Request | Options): Promise<unknown> {
  server.send(request);
  const [answer] = await once(server, "message");
  return answer;
}

async function demonstrate(protocol: "raft" | "paxos"): Promise<void> {
  const root = await mkdtemp(join(tmpdir(), "volley-key-value-"));
  const peers = await freeUrls(["a", "b", "c"]);
  const secret = randomUUID();
  const servers = new Map(Object.keys(peers).map((id) => [id, fork(fileURLToPath(import.meta.url), ["serve"])]));
  const exits = [...servers.values()].map((server) => once(server, "exit"));
  try {
    await Promise.all(
      [...servers].map(([id, server]) => ask(server, { id, peers, dir: join(root, id), secret, protocol })),
    );
    const leader = String(await ask(servers.get("a")!, { type: "leader" }));
    const survivors = [...servers].filter(([id]) => id !== leader);
    const [, follower] = survivors[0]!;
    const increment = () => ask(follower, { type: "increment", key: "visits" });

    await ask(follower, { type: "set", key: "visits", value: 0 });
    for (let count = 0; count < 100; count++) await increment();
    console.log(`after 100 increments, killing the leader, ${leader}`);
    const killedAt = performance.now();
    servers.get(leader)?.kill("SIGKILL");
    // The follower retries this command until there is a new leader.
    await increment();
    const pauseMs = Math.round(performance.now() - killedAt);
    console.log(`${await ask(follower, { type: "leader" })} leads now; the next increment took ${pauseMs} ms`);
    for (let count = 101; count < 200; count++) await increment();

    for (const [id, server] of survivors) {
      console.log(`${id} reads visits = ${await ask(server, { type: "get", key: "visits" })}`);
    }
  } finally {
    for (const server of servers.values()) server.kill();
    await Promise.all(exits);
    await rm(root, { recursive: true });
  }
}

if (process.argv[2] === "serve") process.once("message", serve);
else await demonstrate(process.argv[2] === "paxos" ? "paxos" : "raft");
