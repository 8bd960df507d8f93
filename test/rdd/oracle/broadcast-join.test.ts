/** `broadcastJoin` and `broadcastLeftOuterJoin` return the rows of the shuffle joins without shuffling the left side. */

import { expect, it } from "vitest";
import type { RDD } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";

const ROWS = 4000;
const numbers = Array.from({ length: ROWS }, (_, i) => i);

/** Keys of every kind, some of which only one side has. */
const KEYS: Record<string, (i: number) => unknown> = {
  ints: (i) => i % 50,
  "numbers of all kinds": (i) => [0, -0, Number.NaN, 1.5, 2 ** 40, -3][i % 6],
  "short strings": (i) => `k${i % 50}`,
  "long strings": (i) => `https://example.org/articles/${i % 50}/é`,
  tuples: (i) => [i % 5, `c${i % 10}`],
  objects: (i) => ({ year: i % 5, at: { place: i % 2 } }),
  dates: (i) => new Date(i % 20),
  "of mixed types": (i) => [null, undefined, 1n, 1, "1", true, [1], new Date(1)][i % 8],
};

onEveryMaster("a broadcast join", (context) => {
  const total = (pairs: RDD<[number, number]>) => pairs.reduceByKey((a, b) => a + b);
  const byKey = (pairs: Iterable<readonly [number, number]>) => {
    const sums = new Map<number, number>();
    for (const [key, value] of pairs) sums.set(key, (sums.get(key) ?? 0) + value);
    return [...sums].sort(([a], [b]) => a - b);
  };
  /** Returns the number of rows that are shuffled while `run` executes. */
  const rowsShuffled = async (run: () => Promise<unknown>) => {
    const before = context().summary().shuffleRowsWritten;
    await run();
    return context().summary().shuffleRowsWritten - before;
  };
  const textOf = (key: unknown) => (typeof key === "bigint" ? `${key}n` : `${typeof key}${JSON.stringify(key)}`);

  it.each(Object.keys(KEYS))("finds keys that are %s", async (kind) => {
    const key = KEYS[kind] as (i: number) => unknown;
    const few = numbers.slice(0, 120).filter((i) => i % 4 !== 1);
    const left = context()
      .parallelize(numbers)
      .map((i): [unknown, number] => [key(i), i]);
    const right = context()
      .parallelize(few)
      .map((i): [unknown, { n: number }] => [key(i), { n: i }]);
    const sides = new Map<string, number[]>();
    for (const i of few) sides.set(textOf(key(i) === 0 ? 0 : key(i)), [...(sides.get(textOf(key(i))) ?? []), i]);
    const others = (i: number) => sides.get(textOf(key(i) === 0 ? 0 : key(i))) ?? [];
    const inner = numbers.flatMap((i) => others(i).map((n): [number, number] => [n % 7, i * n]));
    const outer = numbers.flatMap((i) =>
      (others(i).length === 0 ? [-1] : others(i)).map((n): [number, number] => [n % 7, i + n]),
    );
    const joined = total(left.broadcastJoin(right).map(([, [i, { n }]]) => [n % 7, i * n]));
    expect((await joined.collect()).sort(([a], [b]) => a - b)).toEqual(byKey(inner));
    const kept = total(
      left.broadcastLeftOuterJoin(right).map(([, [i, other]]) => [(other?.n ?? -1) % 7, i + (other?.n ?? -1)]),
    );
    expect((await kept.collect()).sort(([a], [b]) => a - b)).toEqual(byKey(outer));
  });

  it("shuffles only the small sides in a chain of joins", async () => {
    const names = context()
      .range(0, 20)
      .map((i): [number, string] => [i, `name ${i}`]);
    const joined = context()
      .range(0, ROWS)
      .map((i): [number, { id: number }] => [i % 30, { id: i }])
      .broadcastJoin(names)
      .map(([key, [{ id }, name]]): [string, number] => [name, id + key])
      .broadcastLeftOuterJoin(names.map(([i, name]): [string, number] => [name, i]))
      .filter(([, [, i]]) => i !== 3);
    const sums = total(joined.map(([, [sum, i]]) => [i ?? -1, sum]));
    const expected = numbers
      .filter((i) => i % 30 < 20 && i % 30 !== 3)
      .map((i): [number, number] => [i % 30, i + (i % 30)]);
    let found: [number, number][] = [];
    const rows = await rowsShuffled(async () => (found = await sums.collect()));
    expect(found.sort(([a], [b]) => a - b)).toEqual(byKey(expected));
    expect(rows).toBeLessThan(ROWS / 10);
    expect(await joined.count()).toBe(expected.length);
    expect(await joined.getNumPartitions()).toBe(3);
    expect((await joined.glom().collect()).length).toBe(3);
  });

  it("accepts rows from asynchronous operators", async () => {
    const left = context()
      .parallelize(numbers)
      .mapAsync(async (i): Promise<[number, number]> => [i % 1000, i]);
    const few = context().parallelize([5, 6, -1].map((i): [number, string] => [i, `n${i}`]));
    const joined = left.broadcastJoin(few).map(([key, [i, name]]) => `${key} ${i} ${name}`);
    const expected = numbers.filter((i) => i % 1000 === 5 || i % 1000 === 6);
    expect((await joined.collect()).sort()).toEqual(expected.map((i) => `${i % 1000} ${i} n${i % 1000}`).sort());
    const others = left.subtractByKey(few).mapAsync(async ([, i]) => i);
    expect(await others.count()).toBe(ROWS - expected.length);
  });

  it("keeps the left side's partitions, row order and partitioner", async () => {
    const left = context()
      .parallelize(numbers)
      .keyBy((i) => i % 10)
      .partitionBy(4);
    const joined = left.broadcastLeftOuterJoin(context().parallelize<[number, string]>([[3, "three"]]));
    const expected = (await left.glom().collect()).map((rows) =>
      rows.map(([key, i]) => [key, [i, key === 3 ? "three" : undefined]]),
    );
    expect(await joined.glom().collect()).toEqual(expected);
    expect(joined.partitioner).toBe(left.partitioner);
  });

  it("handles an empty side, and rejects rows that are not pairs", async () => {
    const [some, none] = [context().parallelize<[number, number]>([[1, 2]]), context().emptyRDD<[number, number]>()];
    expect(await some.broadcastJoin(none).collect()).toEqual([]);
    expect(await none.broadcastJoin(some).collect()).toEqual([]);
    expect(await some.broadcastLeftOuterJoin(none).collect()).toEqual([[1, [2, undefined]]]);
    const notPairs = context().parallelize([1]) as unknown as typeof some;
    await expect(notPairs.broadcastJoin(some).count()).rejects.toMatchObject({ code: "NOT_A_PAIR" });
    await expect(some.broadcastJoin(notPairs).count()).rejects.toMatchObject({ code: "NOT_A_PAIR" });
  });

  it("is never chosen for a plain join, whose partitions hold all rows of a key", async () => {
    const right = context()
      .parallelize(numbers.slice(0, 9))
      .keyBy((i) => i);
    const joined = context()
      .parallelize(numbers)
      .keyBy((i) => i % 10)
      .join(right);
    const keys = joined.mapPartitions((rows) => new Set(Array.from(rows, ([key]) => key)));
    for (let action = 0; action < 2; action++) expect(await keys.count()).toBe(9);
  });

  it("runs the functions of both sides once per action, and reports the row that failed", async () => {
    const [lefts, rights] = [context().longAccumulator(), context().longAccumulator()];
    const right = context()
      .range(0, 10)
      .map((i): [number, number] => {
        rights.add(1);
        return [i, i];
      });
    const joined = context()
      .range(0, 100)
      .map((i): [number, number] => {
        lefts.add(1);
        return [i % 20, i];
      })
      .broadcastJoin(right);
    expect(await total(joined.values()).count()).toBe(50);
    expect([lefts.value, rights.value]).toEqual([100, 10]);
    const failing = joined.map(([key, [a, b]]): [number, number] => {
      if (a === 45) throw new Error("no 45");
      return [key, b];
    });
    await expect(total(failing).collect()).rejects.toMatchObject({
      code: "USER_FUNCTION_FAILED",
      details: { record: "[5, [45, 5]]" },
    });
  });
});
