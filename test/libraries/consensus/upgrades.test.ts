/** New code in a state machine cannot silently split the replicas. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { type Replica, type StateMachine, startReplica } from "volley/consensus";
import { freePort } from "../../kit/free-port.js";
import { warningWith } from "../../kit/warnings.ts";

type Account = StateMachine<number, number, string>;

/** Version 1 allows an overdraft, and version 2 refuses it. */
const LENIENT: Account = {
  version: 1,
  initial: () => 0,
  apply: (balance, change) => ({ state: balance + change, result: "ok" }),
};
const STRICT: Account = {
  version: 2,
  initial: () => 0,
  apply(balance, change, version) {
    if (version >= 2 && balance + change < 0) return { state: balance, result: "refused" };
    return { state: balance + change, result: "ok" };
  },
};
const IDS = ["a", "b", "c"];

describe.each(["raft", "paxos"] as const)("%s", (protocol) => {
  const replicas = new Map<string, Replica<number, number, string>>();
  const peers: Record<string, string> = {};
  let root: string;
  let warnings: string[];

  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), "volley-upgrade-"));
    for (const id of IDS) peers[id] = `http://127.0.0.1:${await freePort()}`;
    warnings = [];
    vi.spyOn(process, "emitWarning").mockImplementation(
      (warning, options) => void warnings.push(`${warning} [${(options as { code?: string } | undefined)?.code}]`),
    );
  });
  afterEach(async () => {
    await Promise.all(Array.from(replicas.values(), (replica) => replica.close()));
    vi.restoreAllMocks();
    await rm(root, { recursive: true });
  });

  async function deploy(id: string, stateMachine: Account, snapshotEvery = 10_000) {
    await replicas.get(id)?.close();
    const options = { id, peers, protocol, dir: join(root, id), secret: "secret", electionTimeoutMs: 200 };
    const replica = await startReplica({ ...options, stateMachine, snapshotEvery });
    replicas.set(id, replica);
    return replica;
  }
  const deployAll = (machine: Account, snapshotEvery?: number) =>
    Promise.all(IDS.map((id) => deploy(id, machine, snapshotEvery)));
  const balances = () => Promise.all(Array.from(replicas.values(), (replica) => replica.read((balance) => balance)));

  it("keeps the state with which the group began, although new code has another", async () => {
    const [a] = await deployAll(STRICT);
    expect(await a?.propose(-50)).toBe("refused");
    await deploy("a", { ...STRICT, version: 3, initial: () => 100 });
    expect(await balances()).toEqual([0, 0, 0]);
  });

  it("a new group begins with the version of its code", async () => {
    const [a] = await Promise.all([deploy("a", STRICT), deploy("b", STRICT)]);
    expect([await a.propose(-5), a.status.version]).toEqual(["refused", 2]);
  });

  it.each([3, 10_000])(
    "follows the old rules until all are upgraded, and after a restart (snapshots: %i)",
    async (every) => {
      await deployAll(LENIENT, every);
      const a = await deploy("a", STRICT, every);
      expect(await a.propose(-1)).toBe("ok");
      await deploy("b", STRICT, every);
      await replicas.get("c")?.close();
      expect([await a.propose(-2), a.status.version]).toEqual(["ok", 1]);
      await deploy("c", STRICT, every);
      await expect.poll(() => a.status.version).toBe(2);
      expect(await a.propose(-4)).toBe("refused");
      await deployAll(STRICT, every);
      expect(await balances()).toEqual([-3, -3, -3]);
      expect(warnings).toEqual([]);
    },
  );

  it.each([1, 10_000])("older code stops, and loses nothing (snapshots: %i)", async (every) => {
    const mismatch = { code: "VERSION_MISMATCH", message: expect.stringMatching(/version 2, but .* version 1/) };
    const [a] = await Promise.all([deploy("a", STRICT, every), deploy("b", STRICT, every)]);
    for (const change of [5, -9, 1]) await a.propose(change);
    const late = await deploy("c", LENIENT, every);
    await expect(late.closed).rejects.toMatchObject(mismatch);
    await expect(late.read((balance) => balance, { stale: true })).rejects.toMatchObject(mismatch);
    await deploy("c", STRICT, every);
    await expect(deploy("a", LENIENT, every)).rejects.toMatchObject(mismatch);
    await deploy("a", STRICT, every);
    expect(await balances()).toEqual([6, 6, 6]);
  });

  it.runIf(protocol === "raft")("refuses a new member with older code, and accepts it after its upgrade", async () => {
    const [a] = await deployAll(STRICT);
    await a?.propose(1);
    const url = `http://127.0.0.1:${await freePort()}`;
    const options = { id: "d", join: true, peers: { ...peers, d: url }, dir: join(root, "d"), secret: "secret" };
    const old = await startReplica({ ...options, stateMachine: LENIENT });
    await expect(a?.addMember("d", url)).rejects.toThrow(/version 1, but the group has the version 2/);
    await Promise.allSettled([old.close(), old.closed, replicas.get("c")?.close()]);
    expect([await a?.propose(1), a?.status.members]).toEqual(["ok", IDS]);
    const upgraded = await startReplica({ ...options, stateMachine: STRICT });
    replicas.set("d", upgraded);
    await a?.addMember("d", url);
    expect(await upgraded.read((balance) => balance)).toBe(2);
    replicas.delete("d");
    await upgraded.close();
  });

  it.each([undefined, 1])("under the version %s, warns of other code in the log and in a peer", async (version) => {
    const [a] = await deployAll({ ...LENIENT, version });
    await a?.propose(1);
    await balances();
    await deploy("b", { ...LENIENT, version });
    await balances();
    expect(warnings).toEqual([]);
    await deploy("b", { ...STRICT, version });
    expect(warnings).toContainEqual(
      warningWith("REPLICA_CODE_DIFFERS", 'replica "b" differs from the one that wrote its log'),
    );
    await expect.poll(() => warnings.join()).toContain('replica "a" differs from that of "b"');
  });
});
