/** Shuffles with enough partitions for packed segments, whose map outputs are on two executors. */

import { afterAll, beforeAll, expect, it } from "vitest";
import { VolleyContext } from "volley";

const PARTITIONS = 40;
let vc: VolleyContext;

beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local-cluster[2,1,256]" });
  // A barrier stage starts only when both executors have registered.
  await vc
    .range(0, 2, 1, 2)
    .barrier()
    .mapPartitions((rows) => rows)
    .count();
});
afterAll(() => vc.stop());

it("keeps the order of values when every map task has its own schema", async () => {
  const pairOf = (i: number): [number, object] => [i % 97, { [`field${Math.floor(i / 500)}`]: i, text: `é${i}` }];
  const groups = await vc.range(0, 4_000, 1, 8).map(pairOf).groupByKey(PARTITIONS).collect();
  const expected = new Map<number, object[]>();
  for (const [key, value] of Array.from({ length: 4_000 }, (_, i) => pairOf(i)))
    expected.set(key, [...(expected.get(key) ?? []), value]);
  expect(new Map(groups)).toEqual(expected);
});

it("combines more keys than a task packs", async () => {
  const counts = vc.range(0, 240_000, 1, 4).map((i): [string, number] => [`key ${i % 50_000}`, 1]);
  const histogram = await counts
    .reduceByKey((a, b) => a + b, PARTITIONS)
    .values()
    .countByValue();
  expect(Object.fromEntries(histogram)).toEqual({ 4: 10_000, 5: 40_000 });
});

it("sorts cached records, whose columns are copied", async () => {
  const recordOf = (id: number) => ({ id, rank: (id * 7_919) % 5_003, tags: [`t${id % 3}`], at: new Date(id) });
  const sorted = vc
    .range(0, 5_000, 1, 4)
    .map(recordOf)
    .cache()
    .sortBy(({ rank }) => rank, { numPartitions: PARTITIONS });
  const expected = Array.from({ length: 5_000 }, (_, id) => recordOf(id)).sort((a, b) => a.rank - b.rank);
  expect(await sorted.collect()).toEqual(expected);
});

it("reads a partition that is far larger than the estimate", async () => {
  const pairs = vc.range(0, 60_000, 1, 4).map((i): [number, string] => [i % 20 === 0 ? i : -1, `${i}`.padEnd(200)]);
  const lengths = pairs.groupByKey(PARTITIONS).mapValues((values) => values.length);
  expect([await lengths.lookup(-1), await lengths.count()]).toEqual([[57_000], 3_001]);
});
