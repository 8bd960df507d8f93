/** A local checkpoint is the only copy of its RDD. Memory pressure must not evict it, and its loss must be reported. */

import { expect, it } from "vitest";
import { StorageLevel, type VolleyContext, type VolleyError } from "volley";
import { pidsOf, removed, sharedCluster, startCluster } from "../../kit/local-cluster.js";
import { CallCounter } from "../../kit/marker-files.ts";

const cluster = sharedCluster();

const ROWS = 150_000;
const SUM = (ROWS * (ROWS - 1)) / 2;

/** About 40 MB. */
const largeRows = (vc: VolleyContext) =>
  vc.range(0, ROWS, 1, 12).map((x) => ({ x, text: `${x}-${"abcdefghij".repeat(20)}` }));

it("spills to disk under memory pressure even if the RDD was MEMORY_ONLY, whether or not it was already computed", async () => {
  const vc = await startCluster({ master: "local-cluster[2,1,16]" });
  for (const countedBefore of [false, true]) {
    const rows = largeRows(vc).cache();
    if (countedBefore) expect(await rows.count()).toBe(ROWS);
    rows.localCheckpoint();
    expect(rows.getStorageLevel()).toBe(StorageLevel.MEMORY_AND_DISK);
    expect(await rows.count()).toBe(ROWS);
    expect(rows.isCheckpointed).toBe(true);
    for (let round = 0; round < 2; round++) expect(await rows.map(({ x }) => x).sum()).toBe(SUM);
    expect(vc.getPersistentRDDs().has(rows.id)).toBe(true);
    await rows.unpersist();
  }
}, 90_000);

it("stays when the RDD is unpersisted, because its lineage is gone", async () => {
  const vc = await cluster();
  const computed = new CallCounter();
  const rows = vc
    .range(0, 100, 1, 4)
    .map((x) => {
      computed.add();
      return x;
    })
    .localCheckpoint();
  expect(await rows.sum()).toBe(4_950);
  expect([rows.isCheckpointed, computed.value]).toEqual([true, 100]);
  await rows.unpersist();
  expect([rows.isCheckpointed, vc.getPersistentRDDs().has(rows.id)]).toEqual([true, false]);
  expect(await rows.sum()).toBe(4_950);
  expect(computed.value).toBe(100);
}, 40_000);

it("is not created if the RDD is unpersisted first", async () => {
  const vc = await cluster();
  const rows = vc.range(0, 100, 1, 4).localCheckpoint();
  await rows.unpersist();
  for (let round = 0; round < 2; round++) expect(await rows.sum()).toBe(4_950);
  expect(rows.isCheckpointed).toBe(false);
}, 40_000);

it("fails the job with a clear error if it is lost with its executor", async () => {
  const vc = await cluster();
  const rows = vc.range(0, 100, 1, 4).localCheckpoint();
  expect(await rows.sum()).toBe(4_950);
  const loss = removed(vc);
  process.kill(pidsOf(vc)[0]!, "SIGKILL");
  await loss;
  const error = await rows.sum().catch((reason: VolleyError) => reason);
  expect(error).toMatchObject({
    code: "BLOCK_LOST",
    message: expect.stringMatching(/was lost with its executor, and a local checkpoint has no lineage/),
  });
  await rows.unpersist();
  await expect(rows.sum()).rejects.toMatchObject({ code: "BLOCK_LOST" });
}, 40_000);
