/** The behaviour that every cluster backend must have. Each backend's test file calls `clusterContract`. */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { TaskContext, VolleyContext, type VolleyOptions } from "volley";

export interface BackendUnderTest {
  /** Returns options that result in two executors with one slot each. */
  options(): VolleyOptions | Promise<VolleyOptions>;
  /** Starts the two executors, for a master that does not start them itself. */
  startExecutors?(vc: VolleyContext): void | Promise<void>;
  /** Returns the processes, pods, files or other things that still exist for the application. */
  leftovers(vc: VolleyContext): readonly string[] | Promise<readonly string[]>;
  /** The limit for each step, including the start of an executor. Defaults to 60 seconds. */
  readonly timeoutMs?: number;
}

/** Defines the contract's tests. They share one context and run in order. */
export function clusterContract(name: string, backend: BackendUnderTest): void {
  const timeout = backend.timeoutMs ?? 60_000;
  const polling = { timeout, interval: 200 };
  const isManaged = backend.startExecutors === undefined;

  describe(`the cluster contract on ${name}`, { timeout: 2 * timeout }, () => {
    let vc: VolleyContext;
    let directory: string;
    const executorIds = () => vc.statusTracker.getExecutorInfos().map(({ executorId }) => executorId);
    const waitForExecutors = (count: number) => expect.poll(() => executorIds().length, polling).toBe(count);

    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), "cluster-contract-"));
      vc = await VolleyContext.create({ progress: false, noExecutorsTimeoutMs: timeout, ...(await backend.options()) });
      await backend.startExecutors?.(vc);
    }, timeout);
    afterAll(async () => {
      await vc?.stop();
      rmSync(directory, { recursive: true, force: true });
    }, timeout);

    it("starts the requested executors", () => waitForExecutors(2));

    it("runs a job with a shuffle, a cache and a broadcast", async () => {
      const names = vc.broadcast(["zero", "one", "two"]);
      const pairs = vc
        .range(0, 3000, 1, 4)
        .map((n) => [names.value[n % 3]!, n] as [string, number])
        .cache();
      const sums = await pairs.reduceByKey((a, b) => a + b).collect();
      expect(Object.fromEntries(sums)).toEqual({ zero: 1_498_500, one: 1_499_500, two: 1_500_500 });
      expect(await pairs.count()).toBe(3000);
    });

    it("uses an npm package of the project", async () => {
      const types = vc.parallelize(["1 + 1", "f()"], 2).mapAsync(async (source) => {
        const { parseExpressionAt } = await import("acorn");
        return parseExpressionAt(source, 0, { ecmaVersion: 2022 }).type;
      });
      expect(await types.collect()).toEqual(["BinaryExpression", "CallExpression"]);
    });

    it("saves to the driver's disk and reads from it", async () => {
      const output = join(directory, "numbers");
      await vc.range(0, 1000, 1, 3).saveAsTextFile(output);
      const parts = readdirSync(output).filter((file) => file.startsWith("part-"));
      const text = parts.map((file) => readFileSync(join(output, file), "utf8")).join("");
      expect(text).toBe(Array.from({ length: 1000 }, (_, n) => `${n}\n`).join(""));
      expect(await vc.textFile(output).map(Number).sum()).toBe(499_500);
    });

    it("returns the right answer when an executor is killed in the middle of a job", async () => {
      const before = executorIds();
      const counts = vc
        .range(0, 4000, 1, 4)
        .map((n) => [n % 4, 1] as [number, number])
        .reduceByKey((a, b) => a + b, 4)
        .mapPartitions((pairs) => {
          const task = TaskContext.get();
          if (task?.partitionId === 1 && task.attemptNumber === 0) process.kill(process.pid, "SIGKILL");
          return pairs;
        });
      expect(Object.fromEntries(await counts.collect())).toEqual({ 0: 1000, 1: 1000, 2: 1000, 3: 1000 });
      expect(before.filter((id) => !executorIds().includes(id))).toHaveLength(1);
      await waitForExecutors(isManaged ? 2 : 1);
    });

    it.runIf(isManaged)("removes and adds executors on request", async () => {
      expect(vc.killExecutors(executorIds().slice(0, 1))).toBe(true);
      await waitForExecutors(1);
      expect(vc.requestExecutors(1)).toBe(true);
      await waitForExecutors(2);
    });

    it.skipIf(isManaged)("reports that it cannot add or remove executors", () => {
      expect([vc.requestExecutors(1), vc.killExecutors(executorIds())]).toEqual([false, false]);
    });

    it("leaves nothing behind", async () => {
      expect(await backend.leftovers(vc)).not.toEqual([]);
      await vc.stop();
      await expect.poll(() => backend.leftovers(vc), polling).toEqual([]);
    });
  });
}
