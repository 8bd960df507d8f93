/**
 * Recomputes map outputs of spilled hash tables after results based on the first outputs have been delivered. When a
 * table spills depends on the free memory, but the result must not. If the keys do differ, everything is recomputed,
 * including results, unless they cannot be undone.
 */

import { expect, it } from "vitest";
import { type RDD, type VolleyContext, VolleyError } from "volley";
import { pidsOf, removed, startCluster } from "../../kit/local-cluster.js";

const ROWS = 300_000;
const MAPPERS = 8;
const REDUCERS = 8;

/** Sums of the rows of each partition; one of the executors is killed when two of the last stage's tasks have ended, after `mapTasks`. */
async function sumsWithALoss(vc: VolleyContext, pairs: RDD<[unknown, number]>, mapTasks = MAPPERS): Promise<number[]> {
  let spilledBytes = 0;
  let tasksLeft = mapTasks + 2;
  const loss = removed(vc);
  vc.addListener({
    onTaskEnd: ({ outcome, metrics }) => {
      spilledBytes += metrics?.spilledBytes ?? 0;
      if (outcome === "succeeded" && --tasksLeft === 0) process.kill(pidsOf(vc)[0]!, "SIGKILL");
    },
  });
  const sums = await vc.runJob(pairs, (rows) => {
    let sum = 0;
    for (const [, value] of rows) sum += value;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    return sum;
  });
  await loss;
  expect(spilledBytes).toBeGreaterThan(0);
  return sums;
}

const start = (mebibytes = 16) => startCluster({ master: `local-cluster[2,2,${mebibytes}]`, logLevel: "error" });

it("a program whose keys depend only on its rows gets the correct result", async () => {
  const vc = await start();
  const pairs = vc
    .range(0, ROWS, 1, MAPPERS)
    .flatMap((x) => [
      [`key number ${(x * 7919) % ROWS}`, x] as [string, number],
      [`key number ${(x * 104_729 + 5) % ROWS}`, 1] as [string, number],
    ]);
  const sums = await sumsWithALoss(
    vc,
    pairs.reduceByKey((a, b) => a + b, REDUCERS),
  );
  expect(sums).toHaveLength(REDUCERS);
  expect(sums.reduce((a, b) => a + b, 0)).toBe((ROWS * (ROWS - 1)) / 2 + ROWS);
}, 90_000);

it("so does a program that repartitions a spilled table's rows by their order", async () => {
  // An executor's memory holds one table but not two, so recomputed tables, which run alone, do not spill.
  const vc = await start(64);
  const tables = 4;
  const sums = vc
    .range(0, ROWS, 1, MAPPERS)
    .flatMap((x) => [
      [`key number ${x}`, x * 0.1] as [string, number],
      [`key number ${(x * 7919) % ROWS}`, 0.1] as [string, number],
    ])
    .reduceByKey((a, b) => a + b, tables)
    .repartition(REDUCERS);
  const answer = await sumsWithALoss(vc, sums, MAPPERS + tables);
  expect(answer).toHaveLength(REDUCERS);
  expect(answer.reduce((a, b) => a + b, 0)).toBeCloseTo((ROWS * (ROWS - 1)) / 20 + ROWS / 10, 0);
}, 90_000);

it("a program with clock-based keys gets each row once, and fails if its results cannot be undone", async () => {
  const vc = await start();
  const counts = vc
    .range(0, ROWS, 1, MAPPERS)
    .map((x) => [`key number ${x} at ${x % 1_000 === 0 ? performance.now() : 0}`, 1] as [string, number])
    .reduceByKey((a, b) => a + b, REDUCERS);
  const sums = await sumsWithALoss(vc, counts);
  expect(sums.reduce((a, b) => a + b, 0)).toBe(ROWS);

  let tasksLeft = 2;
  const loss = removed(vc);
  vc.addListener({
    onTaskEnd: () => {
      if (--tasksLeft === 0) process.kill(pidsOf(vc)[0]!, "SIGKILL");
    },
  });
  const error = await counts
    .foreachPartition(() => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    })
    .catch((reason: unknown) => reason);
  await loss;
  expect(VolleyError.is(error, "NONDETERMINISTIC_OUTPUT"), String(error)).toBe(true);
}, 90_000);
