/**
 * With an executor that never finishes its tasks, speculative attempts on another executor complete the job, and each
 * task counts once.
 */

import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { pidsOf, startCluster } from "../../kit/local-cluster.js";

const TASKS = 12;
const ALL = Array.from({ length: TASKS }, (_, index) => index);

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "speculation-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Rows of a stage whose tasks never end on one of the two executors, and how many of them ended. */
function slowOnOne(vc: VolleyContext) {
  const [slowPid] = pidsOf(vc);
  const counted = vc.longAccumulator();
  const rows = vc.range(0, TASKS, 1, TASKS).map((x) => {
    counted.add(1);
    while (process.pid === slowPid);
    return x;
  });
  return { rows, counted };
}

it("a result, a shuffle and files have each row once", async () => {
  const vc = await startCluster({ speculation: true });
  // After short tasks, executors receive many tasks at once. Those queued behind the endless task must not wait
  // forever.
  await vc.range(0, TASKS, 1, TASKS).collect();
  const { rows, counted } = slowOnOne(vc);
  expect(await rows.collect()).toEqual(ALL);
  expect(counted.value).toBe(TASKS);
  const sums = await rows
    .map((x) => [x % 2, x] as [number, number])
    .reduceByKey((a, b) => a + b)
    .collectAsMap();
  expect([sums.get(0), sums.get(1)]).toEqual([30, 36]);
  const target = join(directory, "out");
  await rows.saveAsTextFile(target);
  const parts = readdirSync(target).filter((name) => name.startsWith("part-"));
  expect(parts.sort().map((name) => Number(readFileSync(join(target, name), "utf8")))).toEqual(ALL);
  expect(readdirSync(target)).toHaveLength(TASKS + 1);
});
