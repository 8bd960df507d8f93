/**
 * [SEEDS=1-5] npm run stress consensus-histories -- [--seconds=20] [--protocol=raft|paxos]
 *
 * Records what clients of a replicated key-value store observe while its processes are killed, suspended, cut off and upgraded,
 * and has Porcupine check that each history is linearizable. It needs Go. The seed fixes the sequence of faults, but
 * not their timing. A control run with stale reads must be judged illegal, which shows that the check can fail.
 */

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { chooseSeeds, SeedProgress } from "../../../kit/seeds.ts";
import { Random } from "../random.js";
import { type Member, StoreCluster } from "../store-cluster.js";

const KEYS = ["k1", "k2", "k3", "k4"];
/** Longer than most faults, so that most commands are retried until their outcome is known. */
const TIMEOUT_MS = 4_000;
const RECOVERY_TIMEOUT_MS = 30_000;

interface Operation {
  readonly client: number;
  readonly op: "get" | "put" | "append";
  readonly key: string;
  readonly value: string;
  readonly call: number;
  readonly return: number;
  /** Absent if the outcome is unknown. */
  readonly output?: string;
}

const EXPECTED_ERRORS = new Set(["NO_QUORUM", "ECONNREFUSED", "ECONNRESET", "EPIPE", "UND_ERR_SOCKET"]);

class Recorder {
  readonly history: Operation[] = [];
  readonly #stale: boolean;
  #lastValue = 0;

  constructor(stale: boolean) {
    this.#stale = stale;
  }

  async perform(client: number, member: Member, op: Operation["op"], key: string, timeoutMs = TIMEOUT_MS) {
    const now = () => Math.round(performance.now() * 1000);
    const input = { client, op, key, value: `${++this.#lastValue} `, call: now() };
    try {
      const output = await member.request({ ...input, timeoutMs, stale: this.#stale });
      this.history.push({ ...input, output, return: now() });
      return true;
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      // An append is refused, and has no effect, until every member has been upgraded.
      if (op === "append" && code === "USER_FUNCTION_FAILED") return true;
      if (!EXPECTED_ERRORS.has(code)) throw error;
      // A failed read has no effect, and neither has a write that was never sent.
      if (op !== "get" && code !== "ECONNREFUSED") this.history.push({ ...input, return: now() });
      return false;
    }
  }
}

/** Injects one fault, usually at the leader, and undoes it after a while. */
async function injectFault(cluster: StoreCluster, random: Random): Promise<string> {
  const { members, cutLinks } = cluster;
  const [leader, anyMember] = [await cluster.leader(), random.pick(members)];
  const victim = random.next() < 0.7 ? leader : anyMember;
  const fault = random.pick(["kill", "kill all", "suspend", "isolate", "deafen", "mute"] as const);
  const killed = fault === "kill all" ? members : fault === "kill" ? [victim] : [];
  await Promise.all(killed.map((member) => member.kill()));
  if (fault === "suspend") victim.signal("SIGSTOP");
  for (const { id } of members) {
    if (fault === "isolate" || fault === "deafen") cutLinks.add(`${id}>${victim.id}`);
    if (fault === "isolate" || fault === "mute") cutLinks.add(`${victim.id}>${id}`);
  }
  await sleep(random.pick([300, 1200, 2000]));
  cutLinks.clear();
  victim.signal("SIGCONT");
  await Promise.all(killed.map((member) => member.start()));
  return fault;
}

async function record(protocol: string, seed: number, seconds: number) {
  const random = new Random(seed);
  const replica = { protocol, snapshotEvery: random.pick([20, 10_000]), electionTimeoutMs: 300 };
  const cluster = await StoreCluster.create({ size: random.pick([3, 3, 5]), replica, hasProxies: true });
  const recorder = new Recorder(false);
  const faults: string[] = [];
  try {
    for (const member of cluster.members) member.version = 1;
    await cluster.start();
    const end = performance.now() + seconds * 1000;
    // Each member has clients that only read. They are not stuck in a write while the member is cut off.
    const clients = [...cluster.members, ...cluster.members, ...cluster.members].map(async (member, client) => {
      const choices = new Random(seed * 100 + client);
      const ops = client < cluster.members.length ? (["get"] as const) : (["get", "put", "append", "append"] as const);
      while (performance.now() < end) {
        const isUp = await recorder.perform(client, member, choices.pick(ops), choices.pick(KEYS));
        await sleep(isUp ? choices.next() * 20 : 200);
      }
    });
    const nemesis = async () => {
      for (const member of cluster.members) {
        await member.kill();
        member.version = 2;
        await member.start();
        faults.push(`upgrade ${member.id}`);
        if (random.next() < 0.5) faults.push(await injectFault(cluster, random));
      }
      for (; performance.now() < end; await sleep(800)) faults.push(await injectFault(cluster, random));
    };
    await Promise.all([...clients, nemesis()]);
    for (const member of cluster.members) {
      for (const key of KEYS) {
        if (!(await recorder.perform(0, member, "get", key, RECOVERY_TIMEOUT_MS)))
          throw new Error(`${member.id} did not recover`);
      }
    }
    await cluster.members[0]?.request({ op: "append", key: "upgraded", value: "yes", timeoutMs: RECOVERY_TIMEOUT_MS });
    return { history: recorder.history, faults };
  } finally {
    await cluster.close();
  }
}

/** Reads from a member that was cut off before a write. Random faults do not always cause a stale read. */
async function recordStaleRead(): Promise<Operation[]> {
  const cluster = await StoreCluster.create({ size: 3, replica: { protocol: "raft" }, hasProxies: true });
  const recorder = new Recorder(true);
  try {
    await cluster.start();
    const leader = await cluster.leader();
    const follower = cluster.members.find((member) => member !== leader);
    assert(follower !== undefined);
    for (const { id } of cluster.members) cluster.cutLinks.add(`${id}>${follower.id}`).add(`${follower.id}>${id}`);
    await recorder.perform(0, leader, "put", "k1", RECOVERY_TIMEOUT_MS);
    await recorder.perform(1, follower, "get", "k1");
    return recorder.history;
  } finally {
    await cluster.close();
  }
}

function judge(history: readonly Operation[], visualization: string[]): string {
  const options = { cwd: join(import.meta.dirname, "checker"), input: JSON.stringify(history) };
  return execFileSync("go", ["run", ".", ...visualization], options)
    .toString()
    .trim();
}

const { values } = parseArgs({
  options: {
    seconds: { type: "string", default: "20" },
    protocol: { type: "string", multiple: true, default: ["raft", "paxos"] },
  },
});
const seconds = Number(values.seconds);
const seeds = chooseSeeds("1");

const control = judge(await recordStaleRead(), []);
console.log(`control with stale reads: ${control} (must be Illegal)`);
if (control !== "Illegal") process.exitCode = 1;

for (const protocol of values.protocol) {
  const progress = new SeedProgress(seeds, `npm run stress consensus-histories -- --protocol=${protocol}`);
  for (const seed of seeds) {
    const { history, faults } = await record(protocol, seed, seconds);
    const visualization = join(tmpdir(), `volley-history-${protocol}-${seed}.html`);
    const verdict = judge(history, [visualization]);
    const unknown = history.filter(({ output }) => output === undefined).length;
    console.log(
      `${protocol} seed ${seed}: ${verdict}; ${history.length} operations, ${unknown} unknown; ${faults.join(", ")}`,
    );
    if (verdict === "Illegal") console.log(`  see ${visualization}`);
    if (verdict !== "Ok") process.exitCode = 1;
    progress.finish(seed, verdict === "Ok");
  }
}
