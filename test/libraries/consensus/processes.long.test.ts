import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterEach, expect, it } from "vitest";
import { StoreCluster } from "./store-cluster.js";

let cluster: StoreCluster | undefined;
afterEach(async () => {
  await cluster?.close();
  cluster = undefined;
});

it.each(["raft", "paxos"])(
  "%s keeps every acknowledged command when all replicas are killed at once",
  async (protocol) => {
    cluster = await StoreCluster.create({ size: 3, replica: { protocol, snapshotEvery: 25 } });
    const { members } = cluster;
    await cluster.start();
    const acknowledged: string[] = [];
    let killed: Promise<unknown> | undefined;
    const writers = [...members, ...members].map(async (member, writer) => {
      for (let count = 0; ; count++) {
        await member.request({ op: "append", key: "list", value: `${writer}.${count} ` });
        if (acknowledged.push(`${writer}.${count}`) === 90) killed = Promise.all(members.map((each) => each.kill()));
      }
    });
    await Promise.allSettled(writers);
    await killed;
    expect(acknowledged.length).toBeGreaterThanOrEqual(90);

    await Promise.all(members.slice(1).map((member) => member.start()));
    const stored = (await members[1]!.request({ op: "get", key: "list" })).trim().split(" ");
    expect(stored).toEqual(expect.arrayContaining(acknowledged));
    expect(new Set(stored).size).toBe(stored.length);
  },
);

it("a replica that cannot write stops with STORAGE_FAILED, and recovers when it can again", async () => {
  cluster = await StoreCluster.create({ size: 1, replica: { protocol: "raft" } });
  const member = cluster.members[0]!;
  await member.start(16);
  await member.request({ op: "put", key: "k", value: "fits" });
  const failure = { code: "STORAGE_FAILED" };
  await expect(member.request({ op: "put", key: "k", value: "x".repeat(50_000) })).rejects.toMatchObject(failure);
  await expect(member.request({ op: "get", key: "k", stale: true })).rejects.toMatchObject(failure);
  await member.kill();
  await member.start();
  expect(await member.request({ op: "get", key: "k" })).toBe("fits");
});

it("the example's store keeps working after its leader is killed", async () => {
  const example = join(import.meta.dirname, "../../../examples/replicated-key-value.ts");
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--import", "tsx", example]);
  expect(stderr).toBe("");
  expect(stdout).toMatch(/killing the leader, (\w)\n(?!\1)\w leads now.*\n(\w reads visits = 200\n){2}$/);
});

it.each(["raft", "paxos"])("the example upgrades %s replicas without losing a write", async (protocol) => {
  const example = join(import.meta.dirname, "../../../examples/rolling-upgrade.ts");
  const { stdout, stderr } = await promisify(execFile)(process.execPath, ["--import", "tsx", example, protocol]);
  expect(stderr).toBe("");
  expect(stdout).toMatch(
    /^(.*version 1; delete: unknown command\n){2}.*version 2; delete: done\n.* (\d+) visits\n(\w reads visits,\2\n){3}$/,
  );
});
