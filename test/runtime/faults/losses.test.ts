/**
 * Recovery from executor loss: how soon the loss is detected, how the executor is replaced, and which data is
 * recomputed.
 */

import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { VolleyError } from "volley";
import { added, pidsOf, removed, startCluster } from "../../kit/local-cluster.js";
import { CallCounter } from "../../kit/marker-files.ts";
import { isRunning } from "../../kit/script-process.js";

it("a killed executor is detected by its exit and replaced", async () => {
  const vc = await startCluster();
  const [pid] = pidsOf(vc) as [number];
  const loss = removed(vc);
  const replacement = added(vc);
  process.kill(pid, "SIGKILL");
  expect((await loss).reason).toBe("exited");
  await replacement;
  expect(pidsOf(vc)).toHaveLength(2);
  expect(pidsOf(vc)).not.toContain(pid);
  expect(await vc.range(0, 10, 1, 4).sum()).toBe(45);
}, 40_000);

it("a hung executor is removed after the timeout and does not return", async () => {
  const vc = await startCluster({ executorLossTimeoutMs: 2_000, heartbeatIntervalMs: 200 });
  const [pid] = pidsOf(vc) as [number];
  const loss = removed(vc);
  const replacement = added(vc);
  process.kill(pid, "SIGSTOP");
  const job = vc
    .range(0, 100, 1, 4)
    .map((x) => [x % 3, x])
    .groupByKey()
    .count();
  const { after } = await loss;
  expect(after).toBeGreaterThan(1_000);
  expect(await job).toBe(3);
  await replacement;
  expect(isRunning(pid)).toBe(false);
}, 40_000);

it("only the map outputs and cached partitions of the lost executor are recomputed", async () => {
  const vc = await startCluster();
  const mapped = vc.longAccumulator();
  const cachedRows = vc.longAccumulator();
  const cachedPartitions = new CallCounter();
  const mappedPartitions = new CallCounter();
  const cached = vc
    .range(0, 8_000, 1, 8)
    .map((x) => {
      if (x % 1_000 === 0) cachedPartitions.add();
      cachedRows.add(1);
      return x;
    })
    .cache();
  const groups = cached
    .map((x) => {
      if (x % 1_000 === 0) mappedPartitions.add();
      mapped.add(1);
      return [x % 10, x];
    })
    .groupByKey(4)
    .mapValues((values) => values.reduce((a, b) => a + b, 0));
  const answer = async () => new Map(await groups.collect());
  const expected = new Map(
    Array.from({ length: 10 }, (_, key) => [
      key,
      Array.from({ length: 800 }, (_, i) => key + 10 * i).reduce((a, b) => a + b),
    ]),
  );
  expect(await answer()).toEqual(expected);
  expect(await answer()).toEqual(expected);
  expect([cachedRows.value, mapped.value]).toEqual([8_000, 8_000]);
  const loss = removed(vc);
  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  await loss;
  expect(await answer()).toEqual(expected);
  // Some partitions were recomputed, but not all, and they add nothing to the accumulators.
  for (const { value } of [cachedPartitions, mappedPartitions]) {
    expect(value).toBeGreaterThan(8);
    expect(value).toBeLessThan(16);
  }
  expect([cachedRows.value, mapped.value]).toEqual([8_000, 8_000]);
}, 40_000);

it("repeated loss of all executors fails with EXECUTOR_LOST and the source location", async () => {
  const vc = await startCluster();
  const error = await vc
    .range(0, 2, 1, 2)
    .map(() => process.kill(process.pid, "SIGKILL"))
    .count()
    .catch((reason: VolleyError) => reason);
  expect(error).toMatchObject({
    code: "EXECUTOR_LOST",
    message: expect.stringMatching(/partition [01] of stage.*failed 4 times.*SIGKILL/s),
    details: { place: { file: import.meta.filename } },
  });
  expect(await vc.range(0, 10, 1, 4).sum()).toBe(45);
}, 60_000);

it("a task that always kills its executor fails its own job, but not a job running on the same executor", async () => {
  const directory = mkdtempSync(join(tmpdir(), "losses-"));
  try {
    const vc = await startCluster({ master: "local-cluster[1,2,256]" }, 1);
    const ended = join(directory, "ended");
    const bystander = vc.range(0, 1, 1, 1).map((x) => {
      writeFileSync(join(directory, `begun-${process.pid}`), "");
      const until = performance.now() + 300;
      while (performance.now() < until);
      writeFileSync(ended, "");
      return x;
    });
    const deadly = vc.range(0, 1, 1, 1).map(() => {
      // Waits until the other task runs on this executor, which may never happen.
      const until = performance.now() + 1_000;
      while (!existsSync(join(directory, `begun-${process.pid}`)) && !existsSync(ended) && performance.now() < until);
      return process.kill(process.pid, "SIGKILL");
    });
    const outcomes = await Promise.allSettled([bystander.count(), deadly.count()]);
    expect(outcomes).toMatchObject([{ value: 1 }, { reason: { code: "EXECUTOR_LOST" } }]);
  } finally {
    rmSync(directory, { recursive: true });
  }
}, 60_000);
