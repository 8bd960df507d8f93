/**
 * Rows with clock-based keys land in different partitions when they are recomputed after an executor is lost between
 * two jobs. A consumer that reads in several jobs, or has cached some of the rows, must not see duplicate or missing
 * rows.
 */

import { expect, it } from "vitest";
import { HashPartitioner, type VolleyContext, type VolleyError } from "volley";
import { pidsOf, removed, sharedCluster } from "../../kit/local-cluster.js";

const cluster = sharedCluster();

const ROWS = 4_000;
const ALL = Array.from({ length: ROWS }, (_, index) => index);

const partitionedByClock = (vc: VolleyContext) =>
  vc
    .range(0, ROWS, 1, 4)
    .map((x) => [Math.floor(performance.now() * 1e4) % 97, x] as [number, number])
    .partitionBy(new HashPartitioner(6))
    .values();

async function loseOne(vc: VolleyContext): Promise<void> {
  const loss = removed(vc);
  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  await loss;
}

it("an iterator that has already returned rows fails with NONDETERMINISTIC_OUTPUT", async () => {
  const vc = await cluster();
  const seen: number[] = [];
  const read = async () => {
    for await (const row of partitionedByClock(vc)) if (seen.push(row) === 1) await loseOne(vc);
  };
  expect(await read().catch((error: VolleyError) => error.code)).toBe("NONDETERMINISTIC_OUTPUT");
  expect(new Set(seen).size).toBe(seen.length);
}, 60_000);

it("take restarts", async () => {
  const vc = await cluster();
  let loss: Promise<void> | undefined;
  vc.addListener({
    onJobEnd: () => {
      loss ??= loseOne(vc);
    },
  });
  const rows = await partitionedByClock(vc).take(ROWS);
  await loss;
  expect(rows.toSorted((a, b) => a - b)).toEqual(ALL);
}, 60_000);

it("cached partitions derived from the rows are invalidated with them", async () => {
  const vc = await cluster();
  const rows = partitionedByClock(vc);
  const cached = rows.map((x) => x).cache();
  expect(await cached.count()).toBe(ROWS);
  await loseOne(vc);
  expect(await rows.count()).toBe(ROWS);
  expect((await cached.collect()).toSorted((a, b) => a - b)).toEqual(ALL);
}, 60_000);
