import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { TaskContext, VolleyContext } from "volley";
import { INSTALL_TIMEOUT_MS } from "../../kit/install.ts";
import { blockUntil } from "../../kit/marker-files.ts";
import { POLLING, type Store, TestCluster } from "./test-cluster.ts";

function newCluster(): TestCluster {
  const cluster = new TestCluster();
  onTestFinished(() => cluster.stop(), POLLING.timeout);
  return cluster;
}

/** Starts a job of two tasks, and resolves when both are running. They block until `finish` is called. */
async function startBlockedJob(vc: VolleyContext, path: string) {
  // Otherwise both tasks could be queued on the first executor.
  await expect.poll(() => vc.statusTracker.getExecutorInfos().length, POLLING).toBe(2);
  const result = vc
    .range(0, 2, 1, 2)
    .map((n) => {
      appendFileSync(`${path}.started`, `${n}\n`);
      blockUntil(`${path}.released`);
      return TaskContext.get()!.attemptNumber;
    })
    .collect();
  const started = () => (existsSync(`${path}.started`) ? readFileSync(`${path}.started`, "utf8").length / 2 : 0);
  await expect.poll(started, POLLING).toBe(2);
  return {
    /** Resolves with the attempt numbers of the two tasks, in ascending order. */
    async finish() {
      writeFileSync(`${path}.released`, "");
      return (await result).sort();
    },
  };
}

it.each<[Store, number]>([
  ["file", 1],
  ["raft", 3],
  ["paxos", 3],
  ["etcd", 2],
])(
  "survives the loss of the leader and of a worker with the %s store",
  { timeout: INSTALL_TIMEOUT_MS },
  async (store, count) => {
    const cluster = newCluster();
    await cluster.startMasters(store, count);
    const [doomedWorker] = await Promise.all([cluster.startWorker(2), cluster.startWorker(2)]);
    await using vc = await VolleyContext.create({ ...cluster.options, logLevel: "silent" });

    const first = await startBlockedJob(vc, join(cluster.directory, "first"));
    const before = await cluster.status();
    expect(before.workers.map(({ coresUsed }) => coresUsed)).toEqual([1, 1]);
    await cluster.killMaster(before.leader);
    expect(await first.finish()).toEqual([0, 0]);

    if (store === "file") await cluster.startMaster(before.leader);
    const after = await cluster.status();
    expect(after.epoch).toBeGreaterThan(before.epoch);
    expect(after.leader === before.leader).toBe(store === "file");
    expect(after).toMatchObject({ workers: before.workers, applications: before.applications });
    await using next = await VolleyContext.create({ ...cluster.options, executors: 1 });
    expect(await next.range(0, 100).sum()).toBe(4950);
    await next.stop();

    const second = await startBlockedJob(vc, join(cluster.directory, "second"));
    doomedWorker.child.kill("SIGKILL");
    const workerStates = async () => (await cluster.status()).workers.map(({ state }) => state).sort();
    await expect.poll(workerStates, POLLING).toEqual(["alive", "lost"]);
    expect(await second.finish()).toEqual([0, 1]);
    await expect.poll(() => vc.statusTracker.getExecutorInfos().length, POLLING).toBe(2);

    await vc.stop();
    expect((await cluster.status()).applications.map(({ state }) => state)).toEqual(["finished", "finished"]);
    await expect.poll(() => readdirSync(cluster.workerDir), POLLING).toEqual([]);
  },
);

it("drains a worker on SIGTERM, so that no task runs twice", { timeout: 2 * POLLING.timeout }, async () => {
  const cluster = newCluster();
  await cluster.startMasters("file", 1);
  const [leaving] = await Promise.all([cluster.startWorker(2), cluster.startWorker(2)]);
  await using vc = await VolleyContext.create({ ...cluster.options, logLevel: "silent" });
  await expect.poll(() => vc.statusTracker.getExecutorInfos().length, POLLING).toBe(2);
  const computed = join(cluster.directory, "computed");
  const sums = vc
    .range(0, 8, 1, 8)
    .map((n) => {
      appendFileSync(computed, ".");
      return [n % 2, n] as [number, number];
    })
    .reduceByKey((a, b) => a + b, 2);
  await sums.count();
  const job = await startBlockedJob(vc, join(cluster.directory, "job"));

  leaving.child.kill("SIGTERM");
  await expect.poll(() => vc.statusTracker.getExecutorInfos().length, POLLING).toBe(3);
  expect(await job.finish()).toEqual([0, 0]);
  const { status, stderr } = await leaving.ended;
  expect([status, stderr.match(/started executor/g)?.length]).toEqual([0, 1]);
  expect(await sums.values().sum()).toBe(28);
  expect(readFileSync(computed, "utf8")).toHaveLength(8);
  expect((await cluster.status()).workers.map(({ state }) => state).sort()).toEqual(["alive", "lost"]);
});

it("rejects the orders of a master with an older epoch", { timeout: 2 * POLLING.timeout }, async () => {
  // Two masters with separate files simulate a leader and a deposed one that does not know it.
  const cluster = newCluster();
  await cluster.startMasters("file", 2);
  const [newer, older] = [...cluster.masters.keys()] as [string, string];
  await cluster.killMaster(older);
  await cluster.status();
  await cluster.killMaster(newer);
  await cluster.startMaster(newer);
  const worker = await cluster.startWorker(2);
  expect((await cluster.status()).epoch).toBeGreaterThan(1);
  await cluster.killMaster(newer);
  rmSync(join(cluster.directory, `m${older.split(":")[1]}`), { recursive: true });
  await cluster.startMaster(older);

  await using vc = await VolleyContext.create({ ...cluster.options, logLevel: "silent" });
  await expect.poll(() => cluster.stateOf(vc.applicationId), POLLING).toBe("running");
  await expect.poll(() => worker.output.stderr, POLLING).toMatch(/rejected orders from epoch 1/);
  expect(worker.output.stderr).not.toMatch(/started executor/);
});
