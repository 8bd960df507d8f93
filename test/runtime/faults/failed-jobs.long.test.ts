/**
 * A failed or cancelled job leaves no shuffle data on the executors, even while its RDD is alive, and none that a later
 * job could mix with its own. A shuffle that was once complete is recomputed with its original values, even by a later
 * job.
 */

import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { VolleyContext, VolleyError } from "volley";
import { pidsOf, removed, sharedCluster, startCluster } from "../../kit/local-cluster.js";

const cluster = sharedCluster();

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "failed-jobs-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const codeOf = (job: Promise<unknown>) =>
  job.then(
    () => "done",
    (error: VolleyError) => error.code,
  );

/** Executors of 4 MiB, so that map outputs go to disk. */
const startSmall = () => startCluster({ master: "local-cluster[2,1,4]", localDir: directory });

const blocksOnDisk = () =>
  readdirSync(directory, { recursive: true, withFileTypes: true }).filter(
    (entry) => entry.isFile() && entry.parentPath.endsWith("blocks"),
  ).length;

/** Removals are sent with the next message, so this runs jobs to trigger messages. */
async function untilNoBlocks(vc: VolleyContext): Promise<number> {
  for (let round = 0; round < 100 && blocksOnDisk() > 0; round++) await vc.range(0, 4, 1, 4).count();
  return blocksOnDisk();
}

const text = (x: number) => `${x}-${"abcdefghij".repeat(20)}`;

it("map outputs of a failed job are removed even though its RDD is still referenced", async () => {
  const vc = await startSmall();
  const failing = vc
    .range(0, 50_000, 1, 8)
    .map((x) => {
      if (x === 49_999) throw new Error("the last row");
      return [x % 1_000, text(x)] as [number, string];
    })
    .groupByKey(2);
  let most = 0;
  vc.addListener({
    onTaskEnd: () => {
      most = Math.max(most, blocksOnDisk());
    },
  });
  expect(await codeOf(failing.count())).toBe("USER_FUNCTION_FAILED");
  expect(most).toBeGreaterThan(0);
  expect(await untilNoBlocks(vc)).toBe(0);
  expect(await codeOf(failing.count())).toBe("USER_FUNCTION_FAILED");
  expect(await untilNoBlocks(vc)).toBe(0);
}, 60_000);

it("map outputs of a cancelled job are removed, including those of tasks that finish later", async () => {
  const vc = await startSmall();
  const slow = vc
    .range(0, 100_000, 1, 16)
    .map((x) => [x % 1_000, text(x)] as [number, string])
    .groupByKey(2);
  const abort = new AbortController();
  let ended = 0;
  vc.addListener({
    onTaskEnd: () => {
      if (++ended === 5) abort.abort();
    },
  });
  expect(await codeOf(slow.count({ signal: abort.signal }))).toBe("CANCELLED");
  expect(await untilNoBlocks(vc)).toBe(0);
  expect(await slow.count()).toBe(1_000);
}, 60_000);

it("a later job recomputes the whole shuffle with the current captured values", async () => {
  const vc = await cluster();
  let version = 1;
  let fails = true;
  const sums = vc
    .range(0, 8, 1, 8)
    .map((x) => {
      if (fails && x === 7) throw new Error("not yet");
      return [x % 4, version] as [number, number];
    })
    .reduceByKey((a, b) => a + b, 2);
  expect(await codeOf(sums.collect())).toBe("USER_FUNCTION_FAILED");
  fails = false;
  version = 10;
  expect(new Map(await sums.collect())).toEqual(new Map([0, 1, 2, 3].map((key) => [key, 20])));
}, 40_000);

it("a completed shuffle is recomputed with the originally captured values, by any job", async () => {
  const vc = await cluster();
  let version = 1;
  const sums = vc
    .range(0, 8, 1, 8)
    .map((x) => [x % 4, version] as [number, number])
    .reduceByKey((a, b) => a + b, 2);
  const expected = new Map([0, 1, 2, 3].map((key) => [key, 2]));
  expect(new Map(await sums.collect())).toEqual(expected);
  const loss = removed(vc);
  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  await loss;
  version = 10;
  expect(new Map(await sums.collect())).toEqual(expected);
}, 40_000);

it("an existing shuffle is read and recovered even if its parent has been checkpointed since", async () => {
  const vc = await cluster();
  vc.setCheckpointDir(directory);
  const reduced = vc
    .range(0, 100, 1, 4)
    .map((x) => [x % 7, x] as [number, number])
    .reduceByKey((a, b) => a + b, 3)
    .map(([key, sum]) => [key % 2, sum] as [number, number]);
  reduced.checkpoint();
  const grouped = reduced.groupByKey(2).mapValues((values) => values.reduce((a, b) => a + b, 0));
  const sumOf = (key: number) =>
    Array.from({ length: 100 }, (_, x) => ((x % 7) % 2 === key ? x : 0)).reduce((a, b) => a + b);
  const expected = new Map([0, 1].map((key) => [key, sumOf(key)]));
  expect(new Map(await grouped.collect())).toEqual(expected);
  expect(reduced.isCheckpointed).toBe(true);
  expect(new Map(await grouped.collect())).toEqual(expected);
  const loss = removed(vc);
  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  await loss;
  expect(new Map(await grouped.collect())).toEqual(expected);
}, 40_000);

it("an action continues when another action that shares its sort sampling is cancelled", async () => {
  const vc = await cluster();
  const sorted = vc
    .range(0, 200, 1, 4)
    .map((x) => {
      for (const until = performance.now() + 5; performance.now() < until;);
      return 200 - x;
    })
    .sortBy((x) => x, { numPartitions: 3 });
  const abort = new AbortController();
  const outcomes = Promise.all([
    codeOf(sorted.count({ signal: abort.signal })),
    sorted.count(),
    sorted.collect(),
    codeOf(sorted.count({ signal: abort.signal })),
  ]);
  await new Promise<void>((resolve) => vc.addListener({ onTaskStart: () => resolve() }));
  abort.abort();
  expect(await outcomes).toEqual(["CANCELLED", 200, Array.from({ length: 200 }, (_, x) => x + 1), "CANCELLED"]);
}, 40_000);
