import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { isRunning } from "../kit/script-process.js";
import { clusterContract } from "./contract.js";

const POLLING = { timeout: 30_000 };

it("adds executors for a backlog, removes all idle ones, and starts one again for the next job", async () => {
  const dynamicAllocation = { minExecutors: 0, maxExecutors: 2, idleTimeoutMs: 500 };
  await using vc = await VolleyContext.create({ master: "local-cluster[1,1,256]", dynamicAllocation, progress: false });
  const count = () => vc.statusTracker.getExecutorInfos().length;
  // A barrier stage cannot start until there is a second executor.
  const pids = await vc
    .range(0, 2, 1, 2)
    .barrier()
    .mapPartitions(() => [process.pid])
    .collect();
  expect(new Set(pids).size).toBe(2);
  const sums = vc
    .range(0, 100, 1, 4)
    .map((n) => [n % 2, n] as [number, number])
    .reduceByKey((a, b) => a + b);
  await sums.count();
  await expect.poll(count, { timeout: 20_000 }).toBe(0);
  await expect.poll(() => pids.filter(isRunning), POLLING).toEqual([]);
  expect(Object.fromEntries(await sums.collect())).toEqual({ 0: 2450, 1: 2500 });
});

const seenPids = new Set<number>();

clusterContract("local-cluster", {
  options: () => ({ master: "local-cluster[2,1,256]" }),
  leftovers: (vc) => {
    for (const { pid } of vc.driver.executors()) seenPids.add(pid);
    return [...seenPids].filter(isRunning).map((pid) => `process ${pid}`);
  },
});
