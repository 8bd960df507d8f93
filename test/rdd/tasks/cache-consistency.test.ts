/** A persisted partition has one value. Rows hold UUIDs, so a second computation shows as different rows. */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { StorageLevel, TaskContext, type VolleyContext } from "volley";
import { startCluster } from "../../kit/local-cluster.js";
import { appears, blockUntil, temporaryDirectory } from "../../kit/marker-files.js";
import { onEveryMaster } from "../../kit/masters.js";

/** Slow enough for concurrent jobs to overlap. */
function slowId(): string {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
  return randomUUID();
}

const ids = (vc: VolleyContext, partitions = 1) => vc.range(0, 3 * partitions, 1, partitions).map(slowId);

/** Returns true for the first caller with this path, in any process. */
function isFirst(path: string): boolean {
  try {
    writeFileSync(path, "", { flag: "wx" });
    return true;
  } catch {
    return false;
  }
}

onEveryMaster("concurrent actions on a persisted RDD", (context) => {
  it.each(["MEMORY_ONLY", "DISK_ONLY", "MEMORY_AND_DISK_2"] as const)("compute it once at %s", async (level) => {
    const computed = context().longAccumulator();
    const rows = ids(context(), 3)
      .map((id) => {
        computed.add(1);
        return id;
      })
      .persist(StorageLevel[level]);
    const [head, first, second] = await Promise.all([rows.take(1), rows.collect(), rows.collect()]);
    expect([head, second, await rows.collect()]).toEqual([first.slice(0, 1), first, first]);
    expect(computed.value).toBe(9);
  });

  it("keep a cache that is filled again before its unpersist has ended", async () => {
    const other = context().range(0, 2);
    const rows = context()
      .range(0, 2)
      .map(() => randomUUID());
    for (let round = 0; round < 10; round++) {
      await Promise.all([other.cache().count(), rows.cache().count()]);
      // The second removal is queued while the first is being sent.
      const removals = [other.unpersist(), rows.unpersist()];
      const first = await rows.cache().collect();
      await Promise.all(removals);
      expect(await rows.collect()).toEqual(first);
    }
  });

  it("agree when the rows are computed asynchronously, and within one job", async () => {
    const rows = ids(context())
      .mapAsync(async (id) => id)
      .cache();
    const both = await rows.union(rows).collect();
    expect(both.slice(3)).toEqual(both.slice(0, 3));
  });

  it("do not deadlock when they need two partitions in opposite orders", async () => {
    const left = ids(context()).cache();
    const right = ids(context()).cache();
    const [forward, backward] = await Promise.all([left.zip(right).collect(), right.zip(left).collect()]);
    expect(backward).toEqual(forward.map(([a, b]) => [b, a]));
  });

  it("agree with a local checkpoint that is requested later", async () => {
    const rows = ids(context(), 2).cache();
    const before = await rows.collect();
    rows.localCheckpoint();
    expect(await Promise.all([rows.collect(), rows.collect()])).toEqual([before, before]);
    expect([rows.isCheckpointed, await rows.collect()]).toEqual([true, before]);
  });

  it("agree with a reliable checkpoint", async () => {
    context().setCheckpointDir(temporaryDirectory());
    const rows = ids(context(), 3).cache();
    rows.checkpoint();
    const [, all] = await Promise.all([rows.take(1), rows.collect()]);
    await rows.unpersist();
    expect([rows.isCheckpointed, await rows.collect()]).toEqual([true, all]);
  });

  it("take over from a cancelled task, and never see its incomplete partition", async () => {
    const started = join(temporaryDirectory(), "started");
    const rows = context()
      .range(0, 3, 1, 1)
      .mapPartitionsAsync(async (numbers, { signal }) => {
        if (!isFirst(started)) return numbers;
        await sleep(60_000, undefined, { signal }).catch(() => "the function gives up without an error");
        return [];
      })
      .cache();
    const controller = new AbortController();
    const cancelled = rows.collect({ signal: controller.signal });
    await appears(started);
    const waiting = rows.collect();
    controller.abort();
    await expect(cancelled).rejects.toMatchObject({ code: "CANCELLED" });
    expect(await waiting).toEqual([0, 1, 2]);
  });

  it.each(["thread", "process"])("take over when the computing %s dies", async (victim) => {
    const directory = temporaryDirectory();
    const rows = ids(context())
      .map((id) => {
        if (!isFirst(join(directory, "started"))) return id;
        blockUntil(join(directory, "waiting"));
        return victim === "thread" ? process.exit(1) : String(process.kill(process.pid, "SIGKILL"));
      })
      .cache();
    const first = rows.collect();
    await appears(join(directory, "started"));
    const second = rows.mapPartitions((all) => {
      writeFileSync(join(directory, "waiting"), "");
      return all;
    });
    // A local master does not repeat a task that has called `process.exit`, so its job fails. The other still needs the rows.
    const [taken, ofFirst] = await Promise.all([second.collect(), first.catch(({ code }) => code)]);
    expect(ofFirst).toEqual(victim === "process" ? taken : "SLOT_LOST");
    expect(await rows.collect()).toEqual(taken);
  });
});

it("a speculative attempt overtakes the owner of a partition, which then uses the stored rows", async () => {
  const vc = await startCluster({ speculation: true });
  const directory = temporaryDirectory();
  const isLastPartition = () => TaskContext.get()?.partitionId === 3;
  const rows = vc
    .range(0, 4, 1, 4)
    .map(() => {
      if (isLastPartition() && TaskContext.get()?.attemptNumber === 0) blockUntil(join(directory, "stored"));
      return randomUUID();
    })
    .cache();
  const seen = await rows
    .map((id) => {
      if (isLastPartition() && TaskContext.get()?.attemptNumber === 1) {
        writeFileSync(join(directory, "stored"), "");
        writeFileSync(join(directory, id), "");
        blockUntil(join(directory, "finished"));
      }
      return id;
    })
    .collect();
  writeFileSync(join(directory, "finished"), "");
  expect(existsSync(join(directory, seen[3] as string))).toBe(true);
  expect(await rows.collect()).toEqual(seen);
});

it("a copy that cannot be read is removed when another executor computes the partition again", async () => {
  const localDir = temporaryDirectory();
  const vc = await startCluster({ localDir });
  const rows = ids(vc).persist(StorageLevel.DISK_ONLY);
  await rows.count();
  const [holderId] = await rows.preferredLocations(0);
  const holderPid = vc.driver.executors().find(({ executorId }) => executorId === holderId)?.pid;
  const name = readdirSync(localDir, { recursive: true, encoding: "utf8" }).find((path) => /rdd_\d+_0$/.test(path));
  const file = join(localDir, name as string);
  writeFileSync(file, readFileSync(file).fill(7));
  // The barrier puts one task on each executor, and only the task without a local copy reads the partition.
  const recomputed = await rows
    .union(rows)
    .barrier()
    .mapPartitions((all) => (process.pid === holderPid ? [] : all))
    .collect();
  await vi.waitUntil(() => !existsSync(file), { timeout: 30_000 });
  expect(await rows.preferredLocations(0)).not.toContain(holderId);
  expect(await rows.collect()).toEqual(recomputed);
});
