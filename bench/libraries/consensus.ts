/**
 * npm run bench consensus -- [--seconds=5] [--kills=5]
 *
 * Measures commits per second and failover time of three replicas, next to a three-member etcd on the same disk. The
 * etcd binary is taken from the ETCD variable or the PATH. Both stores get the same load: 100-byte values, sent to the
 * leader as JSON over HTTP by clients that each wait for their previous write. For etcd that is its JSON gateway.
 */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { Pool } from "undici";
import { freePort } from "../../test/kit/free-port.ts";
import { StoreCluster } from "../../test/libraries/consensus/store-cluster.ts";

const { values } = parseArgs({
  options: { seconds: { type: "string", default: "5" }, kills: { type: "string", default: "5" } },
});
const ETCD = process.env.ETCD ?? "etcd";
const VALUE = "v".repeat(100);
const WARM_UP_SECONDS = 3;

type Put = (key: string) => Promise<unknown>;

async function commitsPerSecond(put: Put, clients: number, seconds: number): Promise<number> {
  const start = performance.now();
  let commits = 0;
  const client = async (key: string) => {
    for (; performance.now() - start < seconds * 1000; commits++) await put(key);
  };
  await Promise.all(Array.from({ length: clients }, (_, index) => client(`key-${index}`)));
  return Math.round((commits * 1000) / (performance.now() - start));
}

async function throughput(put: Put): Promise<Record<string, number>> {
  const seconds = Number(values.seconds);
  await commitsPerSecond(put, 64, WARM_UP_SECONDS);
  return {
    "commits/s, 1 client": await commitsPerSecond(put, 1, seconds),
    "commits/s, 64 clients": await commitsPerSecond(put, 64, seconds),
  };
}

async function measureVolley(protocol: string): Promise<Record<string, number>> {
  const cluster = await StoreCluster.create({ size: 3, replica: { protocol } });
  try {
    await cluster.start();
    let leader = await cluster.leader();
    const rates = await throughput((key) => leader.request({ op: "put", key, value: VALUE }));
    const failoversMs: number[] = [];
    while (failoversMs.length < Number(values.kills)) {
      const survivor = cluster.members.find((member) => member !== leader)!;
      const killedAt = performance.now();
      await leader.kill();
      await survivor.request({ op: "put", key: "failover", value: VALUE });
      failoversMs.push(Math.round(performance.now() - killedAt));
      await leader.start();
      await leader.request({ op: "get", key: "failover" });
      leader = await cluster.leader();
    }
    failoversMs.sort((a, b) => a - b);
    return { ...rates, "failover ms, median": failoversMs[failoversMs.length >> 1]!, worst: failoversMs.at(-1)! };
  } finally {
    await cluster.close();
  }
}

async function post<T>(pool: Pool, path: string, request: object): Promise<T> {
  const { statusCode, body } = await pool.request({ method: "POST", path, body: JSON.stringify(request) });
  if (statusCode !== 200) throw new Error(`etcd answered ${statusCode}: ${await body.text()}`);
  return (await body.json()) as T;
}

async function etcdLeader(pools: readonly Pool[]): Promise<Pool> {
  let lastError: unknown;
  for (const deadline = Date.now() + 60_000; Date.now() < deadline; await sleep(100)) {
    for (const pool of pools) {
      try {
        const status = await post<{ header: { member_id: string }; leader?: string }>(
          pool,
          "/v3/maintenance/status",
          {},
        );
        if (status.leader === status.header.member_id) return pool;
      } catch (error) {
        lastError = error;
      }
    }
  }
  throw new Error("etcd elected no leader within 60 s", { cause: lastError });
}

async function measureEtcd(): Promise<Record<string, number>> {
  const root = await mkdtemp(join(tmpdir(), "volley-etcd-"));
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const members: { name: string; peer: string; client: string }[] = [];
  for (const name of ["a", "b", "c"]) members.push({ name, peer: await url(), client: await url() });
  const children = members.map(({ name, peer, client }) => {
    const flags = [
      `--name=${name}`,
      `--data-dir=${join(root, name)}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-client-urls=${client}`,
      `--advertise-client-urls=${client}`,
      `--initial-cluster=${members.map((member) => `${member.name}=${member.peer}`)}`,
      "--log-level=error",
    ];
    return spawn(ETCD, flags, { stdio: "ignore" });
  });
  const pools = members.map(({ client }) => new Pool(client));
  try {
    const leader = await etcdLeader(pools);
    const value = btoa(VALUE);
    return await throughput((key) => post(leader, "/v3/kv/put", { key: btoa(key), value }));
  } finally {
    await Promise.all(children.map((child) => child.kill("SIGKILL") && once(child, "exit")));
    await Promise.all(pools.map((pool) => pool.destroy()));
    await rm(root, { recursive: true });
  }
}

const results: Record<string, Record<string, number>> = {};
for (const protocol of ["raft", "paxos"]) results[protocol] = await measureVolley(protocol);
const version = spawnSync(ETCD, ["--version"], { encoding: "utf8" }).stdout?.split("\n")[0];
if (version === undefined) console.log("etcd was not found; install it or set ETCD to its path");
else results[version] = await measureEtcd();
console.table(results);
