/**
 * Decommissioning (SIGTERM): the executor finishes its tasks and migrates its blocks, and no migrated block is
 * recomputed.
 */

import { describe, expect, it } from "vitest";
import { StorageLevel, type VolleyContext, type VolleyError } from "volley";
import { added, pidsOf, removed, startCluster } from "../../kit/local-cluster.js";
import { CallCounter } from "../../kit/marker-files.ts";
import { isRunning } from "../../kit/script-process.js";

/** Resolves when the executor reports a running task. A task that the driver has launched may still be in transit. */
const untilRunningTask = (vc: VolleyContext, executorId: string) =>
  new Promise<void>((resolve) =>
    vc.addListener({
      onEvent: (event) => {
        if (event.kind === "executorStatus" && event.executorId === executorId && event.runningTasks > 0) resolve();
      },
    }),
  );

/** Groups whose map side and cached parents count what they compute. */
function counted(vc: VolleyContext, level: StorageLevel) {
  const [cachedRows, mapped] = [new CallCounter(), new CallCounter()];
  const cached = vc
    .range(0, 8_000, 1, 8)
    .map((x) => {
      cachedRows.add();
      return x;
    })
    .persist(level);
  const groups = cached
    .map((x) => {
      mapped.add();
      return [x % 10, x];
    })
    .groupByKey(4)
    .mapValues((values) => values.reduce((a, b) => a + b, 0));
  const expected = new Map(
    Array.from({ length: 10 }, (_, key) => [
      key,
      Array.from({ length: 800 }, (_, i) => key + 10 * i).reduce((a, b) => a + b),
    ]),
  );
  return {
    counts: () => [cachedRows.value, mapped.value],
    cached,
    check: async () => expect(new Map(await groups.collect())).toEqual(expected),
  };
}

describe("an executor removed with killExecutors", () => {
  it("migrates its blocks to the others, and is not replaced until an executor is requested", async () => {
    const vc = await startCluster();
    const { counts, cached, check } = counted(vc, StorageLevel.MEMORY_ONLY);
    await check();
    const [first, second] = vc.statusTracker.getExecutorInfos().map(({ executorId }) => executorId) as [string, string];
    const loss = removed(vc);
    const addedIds: string[] = [];
    vc.addListener({ onExecutorAdded: ({ executorId }) => addedIds.push(executorId) });
    expect([vc.killExecutors([first, first, "nobody"]), vc.killExecutor(first)]).toEqual([true, false]);
    expect((await loss).reason).toBe("decommissioned");
    await check();
    expect(await cached.sum()).toBe(31_996_000);
    expect(counts()).toEqual([8_000, 8_000]);
    const another = added(vc);
    expect([vc.driver.executors().map(({ executorId }) => executorId), addedIds]).toEqual([[second], []]);
    expect(vc.requestExecutors(1)).toBe(true);
    await another;
    expect(addedIds).toHaveLength(1);
  }, 40_000);
});

describe("an executor that gets SIGTERM", () => {
  it.each([StorageLevel.MEMORY_ONLY, StorageLevel.MEMORY_AND_DISK, StorageLevel.DISK_ONLY])(
    "migrates cached partitions ($name) and map outputs to another executor, and exits",
    async (level) => {
      // An executor that waited for this timeout would outlast the test.
      const vc = await startCluster({ decommissionTimeoutMs: 600_000 });
      const { counts, cached, check } = counted(vc, level);
      await check();
      expect(counts()).toEqual([8_000, 8_000]);
      const [pid] = pidsOf(vc) as [number];
      const loss = removed(vc);
      const replacement = added(vc);
      process.kill(pid, "SIGTERM");
      expect((await loss).reason).toBe("decommissioned");
      await replacement;
      expect(pidsOf(vc)).not.toContain(pid);
      // The shuffle is read from its new location.
      await check();
      expect(await cached.sum()).toBe(31_996_000);
      expect(counts()).toEqual([8_000, 8_000]);
    },
    40_000,
  );

  it("migrates its blocks to its replacement if it was the only executor", async () => {
    const vc = await startCluster({}, 1);
    const { counts, cached, check } = counted(vc, StorageLevel.MEMORY_ONLY);
    await check();
    const loss = removed(vc);
    process.kill(pidsOf(vc)[0]!, "SIGTERM");
    expect((await loss).reason).toBe("decommissioned");
    await check();
    expect(await cached.sum()).toBe(31_996_000);
    expect(counts()).toEqual([8_000, 8_000]);
  }, 40_000);

  it("finishes the running task and returns the queued ones", async () => {
    const vc = await startCluster({ heartbeatIntervalMs: 100 });
    const job = vc
      .range(0, 8, 1, 8)
      .map((x) => {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 500);
        return x;
      })
      .collect();
    const ends: string[] = [];
    vc.addListener({ onTaskEnd: ({ executorId, outcome }) => ends.push(`${executorId} ${outcome}`) });
    await untilRunningTask(vc, "0");
    const loss = removed(vc);
    process.kill(pidsOf(vc)[0]!, "SIGTERM");
    expect((await loss).reason).toBe("decommissioned");
    expect(await job).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
    expect(ends.filter((end) => end.endsWith("failed"))).toEqual([]);
    // One task was running there when the signal arrived.
    expect(ends.filter((end) => end === "0 succeeded").length).toBeGreaterThanOrEqual(1);
  }, 40_000);

  it("is removed after the timeout, without counting a failure against its task", async () => {
    const vc = await startCluster({
      ...{ decommissionTimeoutMs: 1_000, maxTaskAttempts: 1, heartbeatIntervalMs: 100 },
      speculation: false,
    });
    const { pid, executorId } = vc.driver.executors()[0] as { pid: number; executorId: string };
    const job = vc
      .range(0, 2, 1, 2)
      .map((x) => {
        while (process.pid === pid);
        return x;
      })
      .collect();
    await untilRunningTask(vc, executorId);
    const loss = removed(vc);
    process.kill(pid, "SIGTERM");
    const { reason, after } = await loss;
    expect(reason).toBe("decommissioned");
    expect(after).toBeGreaterThan(900);
    expect(await job).toEqual([0, 1]);
    await expect.poll(() => isRunning(pid)).toBe(false);
  }, 40_000);

  it("exits immediately on a second signal, or when the context is stopped", async () => {
    const vc = await startCluster({ decommissionTimeoutMs: 600_000, heartbeatIntervalMs: 100 });
    const job = vc
      .range(0, 2, 1, 2)
      .map(() => {
        for (;;);
      })
      .count();
    const failed = job.catch((error: VolleyError) => error.code);
    await Promise.all(vc.driver.executors().map(({ executorId }) => untilRunningTask(vc, executorId)));
    const [first, second] = pidsOf(vc) as [number, number];
    const loss = removed(vc);
    const leaves = new Promise<void>((resolve) =>
      vc.addListener({ onEvent: ({ kind }) => kind === "executorDecommissioning" && resolve() }),
    );
    process.kill(first, "SIGTERM");
    await leaves;
    process.kill(first, "SIGTERM");
    await loss;
    process.kill(second, "SIGTERM");
    await vc.stop();
    expect(await failed).toBe("CANCELLED");
    expect([first, second].filter(isRunning)).toEqual([]);
  }, 40_000);
});
