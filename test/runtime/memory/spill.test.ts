/**
 * Shuffles, sorts and caches that exceed memory spill to disk and return the same results, as
 * docs/guide/shuffle-and-memory.md describes.
 */

import { afterAll, beforeAll, expect, it } from "vitest";
import { StorageLevel, VolleyContext } from "volley";

const ROWS = 300_000;

let vc: VolleyContext;
beforeAll(async () => {
  vc = await VolleyContext.create({ master: "local[2]", executorMemoryMiB: 8 });
});
afterAll(() => vc.stop());

/** Every key twice, far apart. */
const keyed = () => vc.range(0, ROWS, 1, 4).map((x) => [`key ${x % (ROWS / 2)}`, x] as [string, number]);

async function spilledBy(action: () => Promise<void>): Promise<number> {
  const before = vc.summary().spilledBytes;
  await action();
  return vc.summary().spilledBytes - before;
}

it("reduceByKey and groupByKey over more keys than fit", async () => {
  const spilled = await spilledBy(async () => {
    const sums = keyed().reduceByKey((a, b) => a + b, 2);
    expect(await sums.count()).toBe(ROWS / 2);
    expect(await sums.values().sum()).toBe((ROWS * (ROWS - 1)) / 2);
    const sizes = keyed()
      .groupByKey(2)
      .map(([, values]) => values.length);
    expect(await sizes.countByValue()).toEqual(new Map([[2, ROWS / 2]]));
    const gaps = keyed()
      .groupByKey(2)
      .map(([, [first = 0, second = 0]]) => second - first);
    expect(await gaps.countByValue()).toEqual(new Map([[ROWS / 2, ROWS / 2]]));
  });
  expect(spilled).toBeGreaterThan(1 << 20);
});

it("reduceByKey gives the answer of a loop for a reducer that cannot merge, also when it spills", async () => {
  const keys = ROWS / 5;
  const spilled = await spilledBy(async () => {
    const totals = vc
      .range(0, ROWS, 1, 4)
      .map((x) => [x % keys, { n: 1, rounds: `${Math.floor(x / keys)}` }])
      .reduceByKey((a, b) => ({ n: a.n + 1, rounds: `(${a.rounds})${b.rounds}` }), 2);
    const counts = await totals.map(([, { n, rounds }]) => `${n} ${rounds}`).countByValue();
    expect(counts).toEqual(new Map([["5 ((((0)1)2)3)4", keys]]));
  });
  expect(spilled).toBeGreaterThan(1 << 20);
});

it("summarizeByKey over more keys than fit keeps the order of the rows", async () => {
  const keys = ROWS / 15;
  const spilled = await spilledBy(async () => {
    const summaries = vc
      .range(0, keys * 4, 1, 2)
      .keyBy((x) => x % keys)
      .summarizeByKey((s) => ({
        last: s.last(),
        all: s.list(),
        tied: s.top(3, () => 0),
        days: s.countDistinct((x) => new Date(x % (2 * keys))),
      }));
    const fromKey = summaries.map(([key, { last, all, tied, days }]) => {
      return `${[last, ...all, ...tied].map((x) => (x - key) / keys)} ${days}`;
    });
    expect(await fromKey.countByValue()).toEqual(new Map([["3,0,1,2,3,0,1,2 2", keys]]));
  });
  expect(spilled).toBeGreaterThan(1 << 20);
});

it("reduceByKey and sortByKey over more byte keys than fit", async () => {
  const keys = ROWS / 5;
  const spilled = await spilledBy(async () => {
    const counts = vc
      .range(0, keys * 2, 1, 2)
      .map((x): [Uint8Array, number] => [Buffer.from(`key ${x % keys}`), 1])
      .reduceByKey((a, b) => a + b, 1);
    const sorted = await counts.sortByKey().collect();
    expect(sorted.map(([key, count]) => `${Buffer.from(key)} ${count}`)).toEqual(
      Array.from({ length: keys }, (_, x) => `key ${x} 2`).sort(),
    );
  });
  expect(spilled).toBeGreaterThan(0);
});

it("reduceByKey of number tuples that are merged element by element", async () => {
  const keys = ROWS / 5;
  const spilled = await spilledBy(async () => {
    const sums = vc
      .range(0, ROWS, 1, 1)
      .map((x): [string, [number, number]] => [`key ${x % keys}`, [x, 1]])
      .reduceByKey(([a, m], [b, n]) => [a + b, m + n], 2);
    const wrong = sums.filter(([key, [sum, count]]) => count !== 5 || sum !== 5 * Number(key.slice(4)) + 10 * 60_000);
    expect([await wrong.count(), await sums.count()]).toEqual([0, keys]);
  });
  expect(spilled).toBeGreaterThan(1 << 20);
});

it("sortBy of more rows than fit is ordered and stable", async () => {
  const spilled = await spilledBy(async () => {
    const sorted = keyed().sortBy(([key]) => key, { numPartitions: 2 });
    const disorder = await sorted
      .mapPartitions((rows) => {
        let wrong = 0;
        let [lastKey, lastValue] = ["", -1];
        for (const [key, value] of rows) {
          if (key < lastKey || (key === lastKey && value < lastValue)) wrong++;
          [lastKey, lastValue] = [key, value];
        }
        return [wrong];
      })
      .collect();
    expect(disorder).toEqual(disorder.map(() => 0));
    expect(await sorted.count()).toBe(ROWS);
  });
  expect(spilled).toBeGreaterThan(1 << 20);
});

it("join of two sides that do not fit", async () => {
  const left = keyed();
  const joined = left.join(left.mapValues((x) => -x));
  expect(
    await joined
      .values()
      .map(([a, b]) => a + b)
      .sum(),
  ).toBe(0);
  expect(await joined.count()).toBe(ROWS * 2);
});

it("a cache that does not fit: MEMORY_ONLY recomputes evicted blocks, MEMORY_AND_DISK reads them back", async () => {
  for (const level of [StorageLevel.MEMORY_ONLY, StorageLevel.MEMORY_AND_DISK, StorageLevel.DISK_ONLY]) {
    const rows = vc
      .range(0, ROWS, 1, 16)
      .map((x) => `row ${x} of a cache that is larger than the memory`)
      .persist(level);
    expect(await rows.count()).toBe(ROWS);
    expect(await rows.filter((row) => row.startsWith("row 299999 ")).count()).toBe(1);
    const cached = vc.driver.cachedBlocks(rows.id);
    const memory = cached.filter(({ where }) => where === "memory").reduce((sum, { bytes }) => sum + bytes, 0);
    expect(memory).toBeLessThanOrEqual(8 << 20);
    if (level === StorageLevel.MEMORY_ONLY) expect(cached.length).toBeLessThan(16);
    else expect(cached.length).toBe(16);
    if (level === StorageLevel.DISK_ONLY) expect(memory).toBe(0);
    await rows.unpersist();
  }
});
