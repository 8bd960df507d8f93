import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { sharedContext } from "volley/testing";

const site = (operator: string) => expect.stringMatching(new RegExp(`^${operator} at advice\\.test\\.ts:\\d+$`));
const containing = (pattern: RegExp) => expect.stringMatching(pattern);

async function adviceOf(vc: VolleyContext, run: () => Promise<unknown>) {
  const before = vc.summary().advice.length;
  await run();
  return vc.summary().advice.slice(before);
}

// The long task mostly waits, so it runs in a context of its own while the other tests run.
const waiting = sharedContext({ beforeAll, afterAll }, { master: "local[2]" });
let longStage: ReturnType<typeof adviceOf>;
beforeAll(() => {
  const wait = () => new Promise<void>((resolve) => setTimeout(resolve, 5_100));
  longStage = adviceOf(waiting.vc, () => waiting.vc.parallelize([1], 1).foreachAsync(wait));
});

describe("with enough memory", () => {
  const shared = sharedContext({ beforeAll, afterAll });
  const pairs = (rows: number, keyOf: (n: number) => string) =>
    shared.vc.range(0, rows, 1, 2).map((n): [string, { n: number }] => [keyOf(n), { n }]);

  it("names a skewed key once, in the summary and in an event", async () => {
    const { vc } = shared;
    const events: unknown[] = [];
    vc.addListener({ onEvent: (event) => void (event.kind === "advice" && events.push(event)) });
    const skewed = pairs(100_000, (n) => (n % 2 === 0 ? "bot" : `user${n}`));
    const run = () => skewed.groupByKey(16).count();
    const advice = await adviceOf(vc, () => run().then(run));
    const message = containing(/key "bot" has about (4[3-9]|5[0-7])% of 100,000 /);
    expect(advice).toEqual([{ rule: "skewed-key", message, site: site("groupByKey"), stageId: expect.any(Number) }]);
    expect(events).toMatchObject(advice);
    expect(String(vc.summary())).toContain(advice[0]?.message);
  });

  it("accepts even keys, and skew that is combined before the shuffle", async () => {
    const advice = await adviceOf(shared.vc, async () => {
      await pairs(100_000, (n) => `user${n % 32}`)
        .groupByKey(16)
        .count();
      await pairs(100_000, () => "bot")
        .reduceByKey((a) => a, 16)
        .count();
    });
    expect(advice).toEqual([]);
  });

  it("names broadcastJoin for a small side that the join does not preserve", async () => {
    const [large, small] = [pairs(100_000, String), pairs(100, String)];
    const advice = await adviceOf(shared.vc, async () => {
      await small.join(large).count();
      await large.leftOuterJoin(small).count();
      await small.leftOuterJoin(large).count();
      await large.join(large).count();
    });
    expect(advice).toMatchObject([
      { rule: "small-join-side", site: site("join"), message: containing(/100,000 rows.*left side.*broadcastJoin/) },
      { site: site("leftOuterJoin"), message: containing(/right side.*broadcastLeftOuterJoin/) },
    ]);
  });

  it("reports groupByKey followed by a reduction, but not by other uses of the groups", async () => {
    const small = pairs(10, (n) => String(n % 2));
    const advice = await adviceOf(shared.vc, async () => {
      await small
        .groupByKey()
        .mapValues((rows) => rows.reduce((sum, { n }) => sum + n, 0))
        .collect();
      await small
        .groupByKey()
        .map(([key, rows]) => [key, rows.length])
        .collect();
    });
    const message = containing(/^All 10 values \([\d.]+ \w*B\) were shuffled/);
    const expected = { rule: "group-then-reduce", site: site("groupByKey"), message };
    expect(advice).toMatchObject([expected, expected]);
    const middle = () =>
      small
        .groupByKey()
        .mapValues((rows) => rows[rows.length >> 1]?.n ?? 0)
        .collect();
    expect(await adviceOf(shared.vc, middle)).toEqual([]);
    const cached = small.groupByKey().cache();
    expect(await adviceOf(shared.vc, () => cached.mapValues((rows) => rows.length).collect())).toEqual([]);
    await cached.unpersist();
  });

  it("names the variable that makes a closure large, and accepts a broadcast", async () => {
    const { vc } = shared;
    const table = new Float64Array(1 << 18).map(Math.random);
    const advice = await adviceOf(vc, () =>
      vc
        .range(0, 2)
        .map((n) => table[n] ?? 0)
        .collect(),
    );
    expect(advice).toEqual([
      { rule: "large-closure", message: containing(/`table` takes 2\.0 MiB/), site: site("map") },
    ]);
    const lookUp = (n: number): number => (n < 0 ? lookUp(-n) : (table[n] ?? 0));
    const indirect = vc.range(0, 2).map((n) => lookUp(n));
    expect(await adviceOf(vc, () => indirect.collect())).toMatchObject([{ message: containing(/broadcast\(table\)/) }]);
    const broadcast = vc.broadcast(table);
    expect(
      await adviceOf(vc, () =>
        vc
          .range(0, 2)
          .map((n) => broadcast.value[n] ?? 0)
          .collect(),
      ),
    ).toEqual([]);
  });

  it("reports a thousand tiny tasks, but not the same rows in a few tasks", async () => {
    const count = (partitions: number) => adviceOf(shared.vc, () => shared.vc.range(0, 1_000, 1, partitions).count());
    expect(await count(8)).toEqual([]);
    expect(await count(1_000)).toMatchObject([
      { rule: "too-many-partitions", message: containing(/1,000 tasks/), site: site("count") },
    ]);
  });

  it("does not mistake unpersist for eviction", async () => {
    const cached = pairs(100, String).cache();
    const advice = await adviceOf(shared.vc, async () => {
      await cached.count();
      await cached.unpersist();
      await cached.cache().count();
    });
    expect(advice).toEqual([]);
  });
});

describe("with little memory", () => {
  const shared = sharedContext({ beforeAll, afterAll }, { master: "local[1]", executorMemoryMiB: 4 });

  it("reports an RDD that was evicted and computed again", async () => {
    const [first, second] = [1, 2].map(() =>
      shared.vc
        .range(0, 360_000, 1, 8)
        .map(() => Math.random())
        .cache(),
    );
    const advice = await adviceOf(shared.vc, async () => {
      for (const rdd of [first, second, first]) await rdd?.sum();
    });
    const message = containing(/^\d+ cached partitions .* \d+ had to be computed/);
    expect(advice).toEqual([{ rule: "cache-eviction", message, site: site("map") }]);
  });

  it("reports an RDD that does not fit in the cache, once a second job needs it", async () => {
    const large = shared.vc
      .range(0, 1_000_000, 1, 1)
      .map(() => Math.random())
      .cache();
    expect(await adviceOf(shared.vc, () => large.sum())).toEqual([]);
    expect(await adviceOf(shared.vc, () => large.sum())).toEqual([
      { rule: "cache-eviction", message: containing(/does not fit in memory: 2 times/), site: site("map") },
    ]);
  });

  it("reports spills, but not an aggregation that fits in memory", async () => {
    const aggregate = (keys: number) => {
      const pairs = shared.vc.range(0, keys, 1, 1).map((n): [string, number] => [`a long key number ${n}`, n]);
      return adviceOf(shared.vc, () => pairs.reduceByKey((a, b) => a + b, 1).count());
    };
    expect(await aggregate(1_000)).toEqual([]);
    expect(await aggregate(300_000)).toContainEqual(
      expect.objectContaining({ rule: "spill", message: containing(/spilled [\d.]+ MiB/) }),
    );
  });
});

it("reports a long stage that leaves slots idle, but not a short one", async () => {
  expect(await longStage).toMatchObject([
    { rule: "too-few-partitions", message: containing(/1 of 2 slots/), site: site("foreachAsync") },
  ]);
  expect(await adviceOf(waiting.vc, () => waiting.vc.parallelize([1], 1).count())).toEqual([]);
});
