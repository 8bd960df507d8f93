/** `startReplica` through its public API, with several replicas in this process. */

import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { request } from "undici";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { VolleyError } from "volley";
import { type Replica, type ReplicaOptions, startReplica } from "volley/consensus";
import { Authority } from "../../kit/certificates.js";
import { freePort } from "../../kit/free-port.js";

/** A list of all commands. The result is the list's new length. A command that is an Error is thrown. */
type Options = ReplicaOptions<unknown[], unknown, number>;
type List = Replica<unknown[], unknown, number>;
const stateMachine: Options["stateMachine"] = {
  initial: () => [],
  apply(state, command) {
    if (Object.prototype.toString.call(command) === "[object Error]") throw command;
    return { state, result: state.push(command) };
  },
};

let root: string;
let urls: Record<"a" | "b" | "c" | "d", string>;
let running: Pick<List, "close">[];

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "volley-replica-"));
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  urls = { a: await url(), b: await url(), c: await url(), d: await url() };
  running = [];
});
afterEach(async () => {
  await Promise.all(running.map((replica) => replica.close()));
  await rm(root, { recursive: true });
});

async function start(id: string, options: Partial<Options> = {}): Promise<List> {
  const peers = { a: urls.a, b: urls.b, c: urls.c };
  const defaults = { id, peers, dir: join(root, id), secret: "sëcret\n", electionTimeoutMs: 200, stateMachine };
  const replica = await startReplica({ ...defaults, ...options });
  running.push(replica);
  return replica;
}

const startAlone = (options: Partial<Options> = {}) => start("a", { peers: { a: urls.a }, ...options });

/** Starts three replicas and returns them with the leader first. */
async function startThree(options: Partial<Options> = {}): Promise<[List, List, List]> {
  const replicas = await Promise.all(["a", "b", "c"].map((id) => start(id, options)));
  await Promise.all(replicas.map(contents));
  const leads = (replica: List) => Number(replica.status.role === "leader");
  return replicas.sort((a, b) => leads(b) - leads(a)) as [List, List, List];
}

const contents = (replica: List) => replica.read((state) => state);
const range = (count: number) => Array.from({ length: count }, (_, index) => index);
const failure = (code: string, text = "") => ({ code, message: expect.stringContaining(text) });

describe.each(["raft", "paxos"] as const)("%s", (protocol) => {
  it("takes commands on any replica, and a read on any other sees them", async () => {
    const replicas = await startThree({ protocol });
    for (const count of range(9)) {
      expect(await replicas[count % 3]!.propose(count)).toBe(count + 1);
      expect(await contents(replicas[(count + 1) % 3]!)).toEqual(range(count + 1));
    }
    expect(replicas[0].status).toMatchObject({
      members: ["a", "b", "c"],
      appliedIndex: replicas[0].status.commitIndex,
    });
  });

  it("applies each command exactly once when the leader stops among many concurrent commands", async () => {
    const [leader, first, second] = await startThree({ protocol, snapshotEvery: 400 });
    const { signal } = new AbortController();
    const results = range(1200).map((command) => (command % 2 ? first : second).propose(command, { signal }));
    await results[0];
    await leader.close();
    const positions = await Promise.all(results);
    const list = await contents(first);
    expect(positions.map((position) => list[position - 1])).toEqual(range(1200));
    expect(list).toHaveLength(1200);
    expect(await contents(second)).toEqual(list);
  });

  it("compacts its log, and sends a snapshot to a replica that has fallen behind", async () => {
    const options = { protocol, snapshotEvery: 5 };
    const [leader, follower] = await startThree(options);
    await follower.close();
    for (const command of range(30)) await leader.propose(command);
    const restarted = await start(follower.status.id, options);
    expect(await restarted.propose(30)).toBe(31);
    expect(await contents(restarted)).toEqual(range(31));
    await restarted.close();
    expect((await readdir(join(root, follower.status.id))).filter((name) => name.startsWith("snapshot"))).toHaveLength(
      1,
    );
  });

  it("refuses a member whose directory was emptied, also on a follower that lacks its last command", async () => {
    const [leader, emptied, lagging] = await startThree({ protocol });
    const restart = ({ status }: List) => start(status.id, { protocol });
    await lagging.close();
    await leader.propose("acknowledged");
    await Promise.all([leader.close(), emptied.close()]);
    await rm(join(root, emptied.status.id), { recursive: true });

    const survivor = await restart(lagging);
    // Its first attempt must not make it acceptable.
    for (const _attempt of range(2))
      await expect((await restart(emptied)).closed).rejects.toMatchObject(failure("DATA_DIR_MISMATCH", "was emptied"));
    await restart(leader);
    expect(await contents(survivor)).toEqual(["acknowledged"]);
  });

  it("without a majority, rejects writes and linearizable reads but serves stale reads, also after a restart", async () => {
    const [leader, ...followers] = await startThree({ protocol });
    await leader.propose("kept");
    await Promise.all(followers.map((follower) => follower.close()));
    await expect(leader.read(String, { timeoutMs: 100 })).rejects.toMatchObject(failure("NO_QUORUM"));
    const error = await leader.propose("lost", { timeoutMs: 100 }).catch((reason) => reason);
    expect(error).toBeInstanceOf(VolleyError);
    expect(error).toMatchObject(failure("NO_QUORUM", "may still take effect"));
    const cancelled = leader.propose("lost", { signal: AbortSignal.timeout(20) });
    await expect(cancelled).rejects.toMatchObject(failure("CANCELLED", "may still take effect"));
    const pending = expect(leader.propose("lost")).rejects.toMatchObject(failure("REPLICA_CLOSED", "may still"));
    await Promise.all([leader.close(), pending, leader.closed]);
    await expect(leader.propose("late")).rejects.toMatchObject(failure("REPLICA_CLOSED"));
    const restarted = await start(leader.status.id, { protocol });
    expect(await restarted.read((state) => state, { stale: true })).toEqual(["kept"]);
  });
});

describe("commands and results", () => {
  it("are copied as by structuredClone, through the log and through snapshots", async () => {
    const commands = [new Map([[1n, new Date(5)]]), Float64Array.of(-0, Number.NaN), undefined, "x".repeat(3 << 20)];
    const replica = await startAlone({ snapshotEvery: 3 });
    for (const command of commands) await replica.propose(command);
    (await contents(replica)).length = 0;
    await replica.close();
    expect(await contents(await startAlone())).toEqual(commands);
  });

  it("an exception in apply rejects that command only, and watchers see it", async () => {
    const [leader, follower] = await startThree();
    const events = leader.watch();
    const rejected = { ...failure("USER_FUNCTION_FAILED", "too low"), cause: { name: "RangeError" } };
    await expect(follower.propose(new RangeError("too low"))).rejects.toMatchObject(rejected);
    expect(await leader.propose("next")).toBe(1);
    await leader.close();
    const commands = [];
    for await (const event of events) if (event.type === "command") commands.push(event);
    expect(commands).toMatchObject([{ error: expect.stringContaining("too low") }, { command: "next", result: 1 }]);
  });

  it.each([
    ["PROMISE_IN_SYNC_FUNCTION", "asynchronous", () => Promise.reject(new Error("never seen"))],
    ["USER_FUNCTION_FAILED", "{ state, result }", () => undefined],
    ["USER_FUNCTION_FAILED", "its result", (state: unknown) => ({ state, result: () => {} })],
  ])("a faulty apply gives %s: %s", async (code, text, apply) => {
    const replica = await startAlone({ stateMachine: { ...stateMachine, apply: apply as never } });
    await expect(replica.propose(1)).rejects.toMatchObject(failure(code, text));
    expect(await contents(replica)).toEqual([]);
  });

  it("a state that cannot be snapshotted stops the replica", async () => {
    const apply = () => ({ state: [() => {}], result: 0 });
    const warn = vi.spyOn(process, "emitWarning").mockImplementationOnce(() => {});
    const replica = await startAlone({ stateMachine: { ...stateMachine, apply }, snapshotEvery: 2 });
    await replica.propose(1);
    await expect(replica.closed).rejects.toMatchObject(failure("USER_FUNCTION_FAILED", "structuredClone"));
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('replica "a" has stopped'), {
      type: "VolleyWarning",
      code: "REPLICA_STOPPED",
    });
  });

  it("that cannot be replicated are rejected at once", async () => {
    const replica = await start("a");
    await expect(replica.propose(() => {})).rejects.toMatchObject(failure("INVALID_ARGUMENT", "structuredClone"));
    await expect(replica.propose(new Uint8Array(17 << 20))).rejects.toMatchObject(
      failure("INVALID_ARGUMENT", "16 MiB"),
    );
    await expect(replica.propose(1, { timeoutMs: -1 })).rejects.toMatchObject(failure("INVALID_OPTION", "timeoutMs"));
    await expect(replica.propose(1, { signal: AbortSignal.abort() })).rejects.toMatchObject(failure("CANCELLED"));
  });
});

describe("Raft administration", () => {
  it("adds a member, which is a learner until it has caught up, and then counts toward the majority", async () => {
    const [leader, first, second] = await startThree({ snapshotEvery: 4 });
    for (const command of range(12)) await leader.propose(command);
    const added = first.addMember("d", urls.d);
    await vi.waitUntil(() => leader.status.members.includes("d"), { timeout: 30_000 });
    const joiner = await start("d", { peers: { d: urls.d }, join: true });
    expect(joiner.status.role).toBe("learner");
    await added;
    await first.removeMember(leader.status.id);
    await Promise.all([leader.close(), second.close()]);
    expect(await joiner.propose(12)).toBe(13);
    expect(joiner.status.members).toEqual([first.status.id, second.status.id, "d"].sort());
  });

  it("replaces a member that has lost its data, at the same URL", async () => {
    const [leader, follower, lost] = await startThree();
    const id = lost.status.id as keyof typeof urls;
    await leader.propose("before");
    await lost.close();
    await leader.removeMember(id);
    const replacement = await start("d", { peers: { d: urls[id] }, join: true });
    await leader.addMember("d", urls[id]);
    await follower.close();
    await replacement.propose("after");
    expect(await contents(replacement)).toEqual(["before", "after"]);
  });

  it("lets a follower and the leader remove themselves, but not the last voter", async () => {
    const [leader, follower, last] = await startThree();
    await follower.removeMember(follower.status.id);
    await leader.removeMember(leader.status.id);
    await Promise.all([leader.close(), follower.close()]);
    expect(await last.propose("alone")).toBe(1);
    await expect(last.removeMember(last.status.id)).rejects.toMatchObject(failure("INVALID_ARGUMENT", "last voting"));
  });

  it("transfers leadership, which watchers see", async () => {
    const [, target, other] = await startThree();
    const events = other.watch({ signal: AbortSignal.timeout(30_000) });
    await other.transferLeadership(target.status.id);
    expect(other.status.leader).toBe(target.status.id);
    for await (const event of events) if (event.type === "leader" && event.leader === target.status.id) break;
  });

  it("rejects impossible changes", async () => {
    const replica = await startAlone();
    const invalid = (text: string) => failure("INVALID_ARGUMENT", text);
    await expect(replica.removeMember("z")).rejects.toMatchObject(invalid("not a member"));
    await expect(replica.transferLeadership("z")).rejects.toMatchObject(invalid("not a member"));
    await expect(replica.addMember("a", urls.b)).rejects.toMatchObject(invalid("already a member"));
    await expect(replica.addMember("b", urls.a)).rejects.toMatchObject(invalid("already a member"));
    await expect(replica.addMember("b", "http://example.com:1")).rejects.toMatchObject(invalid("tls"));
    await expect((await start("b", { protocol: "paxos" })).removeMember("a")).rejects.toMatchObject(invalid("fixed"));
  });
});

describe("peers", () => {
  it("rejects requests without the secret", async () => {
    const replica = await startAlone();
    for (const headers of [{}, { authorization: "Bearer wrong" }]) {
      const response = await request(`${urls.a}/consensus/v3/messages`, { method: "POST", headers, body: "x" });
      expect([response.statusCode, await response.body.text()]).toEqual([401, expect.stringContaining("UNAUTHORIZED")]);
    }
    expect(await replica.propose(1)).toBe(1);
  });

  it.each([
    ["secret", () => ({ secret: "another" }), "UNAUTHORIZED"],
    ["set of peers", () => ({ peers: { b: urls.b } }), "another cluster"],
    ["protocol", () => ({ protocol: "paxos" }) as const, 'belongs to paxos replica "b"'],
  ])("a peer with another %s is not part of the majority, and timeouts say why", async (_, options, text) => {
    const [replica] = await Promise.all([start("a"), start("b", options())]);
    const attempt = () => replica.propose(1, { timeoutMs: 100 }).catch((error) => error);
    await expect.poll(attempt, { timeout: 30_000 }).toMatchObject(failure("NO_QUORUM", text));
  });

  it("works over mutual TLS, and excludes a replica with a certificate from another authority", async () => {
    const [trusted, foreign] = [new Authority("trusted"), new Authority("foreign")];
    const peers = Object.fromEntries((["a", "b", "c"] as const).map((id) => [id, urls[id].replace("http", "https")]));
    const tlsOf = (issuer: Authority) => ({ ...issuer.issue({ names: ["127.0.0.1"] }), ca: trusted.cert });
    const stranger = await start("c", { peers, tls: tlsOf(foreign) });
    const [a, b] = await Promise.all(["a", "b"].map((id) => start(id, { peers, tls: tlsOf(trusted) })));
    await a!.propose("private");
    expect(await contents(b!)).toEqual(["private"]);
    expect(stranger.status).toMatchObject({ term: 0, commitIndex: 0 });
  });
});

describe("startReplica", () => {
  it.each([
    [{ secret: undefined }, "secret"],
    [{ id: "z" }, "an entry for this replica"],
    [{ protocol: "zab" }, "protocol"],
    [{ snapshotEvery: 0 }, "snapshotEvery"],
    [{ snapshotEvry: 1 }, "snapshotEvry"],
    [{ stateMachine: {} }, "initial and apply"],
    [{ protocol: "paxos", join: true }, "fixed members"],
    [{ peers: { a: "127.0.0.1:7101" } }, "http://host:port"],
    [{ peers: { a: "http://0.0.0.0:7101" } }, "set tls"],
    [{ peers: { a: "https://127.0.0.1:7101" } }, "needs the option tls"],
    [{ peers: { a: "http://127.0.0.1:7101", b: "http://127.0.0.1:7101/" } }, "two replicas"],
    [{ tls: { key: "nothing", cert: "nothing", ca: "nothing" } }, "readable file"],
  ])("rejects %j", async (options, text) => {
    await expect(start("a", options as never)).rejects.toMatchObject(failure("INVALID_OPTION", text));
  });

  it("names a busy port or directory, and releases what it had acquired", async () => {
    await startAlone();
    const onPortOf = (url: string, dir: string) => start("b", { peers: { b: url }, dir: join(root, dir) });
    await expect(onPortOf(urls.b, "a")).rejects.toMatchObject(failure("DATA_DIR_IN_USE"));
    await expect(onPortOf(urls.a, "b")).rejects.toMatchObject(failure("LISTEN_FAILED", urls.a));
    expect(await (await onPortOf(urls.b, "b")).propose(1)).toBe(1);
  });
});
