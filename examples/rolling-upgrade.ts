/**
 * Upgrades three replicas one at a time to code with a new command, while a client keeps writing. The new command is refused
 * on every replica until the last one has the new code. Pass `paxos` as an argument to use Multi-Paxos instead of Raft.
 */
import { randomUUID } from "node:crypto";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Replica, type StateMachine, startReplica } from "volley/consensus";
import { freeUrls } from "./data/free-urls.ts";

type Counters = Map<string, number>;
type Command = { type: "increment" | "delete"; key: string };
type Code = StateMachine<Counters, Command, string>;

const oldCode: Code = {
  version: 1,
  initial: () => new Map(),
  apply(counters, { type, key }) {
    if (type !== "increment") return { state: counters, result: "unknown command" };
    return { state: counters.set(key, (counters.get(key) ?? 0) + 1), result: "done" };
  },
};

const newCode: Code = {
  ...oldCode,
  version: 2,
  apply(counters, command, version) {
    // The old rules apply during the upgrade, and to the old entries of the log after a restart.
    if (version < 2 || command.type !== "delete") return oldCode.apply(counters, command, version);
    counters.delete(command.key);
    return { state: counters, result: "done" };
  },
};

const protocol = process.argv[2] === "paxos" ? "paxos" : "raft";
const root = await mkdtemp(join(tmpdir(), "volley-upgrade-"));
const peers = await freeUrls(["a", "b", "c"]);
const secret = randomUUID();
const replicas = new Map<string, Replica<Counters, Command, string>>();

async function deploy(id: string, stateMachine: Code) {
  await replicas.get(id)?.close();
  const replica = await startReplica({ id, peers, dir: join(root, id), secret, protocol, stateMachine });
  replicas.set(id, replica);
  return replica;
}

/** Counts visits through one replica for as long as `work` takes, and returns their number. */
async function visitDuring(replica: Replica<Counters, Command, string>, work: Promise<unknown>): Promise<number> {
  let isDone = false;
  const done = work.finally(() => {
    isDone = true;
  });
  let visits = 0;
  for (; !isDone; visits++) await replica.propose({ type: "increment", key: "visits" });
  await done;
  return visits;
}

try {
  let [, , client] = await Promise.all([deploy("a", oldCode), deploy("b", oldCode), deploy("c", oldCode)]);
  await client.propose({ type: "increment", key: "lock" });
  let visits = 0;
  for (const id of Object.keys(peers)) {
    const upgrade = deploy(id, newCode);
    visits += await visitDuring(client, upgrade);
    client = await upgrade;
    while (id === "c" && client.status.version < 2) await sleep(10);
    const result = await client.propose({ type: "delete", key: "lock" });
    console.log(`${id} is upgraded; the group has version ${client.status.version}; delete: ${result}`);
  }
  console.log(`the client has counted ${visits} visits`);
  for (const [id, replica] of replicas)
    console.log(`${id} reads ${await replica.read((counters) => [...counters].join(" "))}`);
} finally {
  await Promise.all(Array.from(replicas.values(), (replica) => replica.close()));
  await rm(root, { recursive: true });
}
