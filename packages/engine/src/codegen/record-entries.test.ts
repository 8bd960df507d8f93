import { afterEach, describe, expect, it, vi } from "vitest";
import { NumberRecords } from "../task/number-records.js";
import { LocalContext } from "../testing/local-context.js";

const ROWS = 3000;
const KEYS = 70;

/** What a Map of the same functions gives. */
function merged<V, C>(valueOf: (i: number) => V, create: (value: V) => C, merge: (total: C, value: V) => C) {
  const totals = new Map<number, C>();
  for (let i = 0; i < ROWS; i++) {
    const known = totals.get(i % KEYS);
    totals.set(i % KEYS, known === undefined ? create(valueOf(i)) : merge(known, valueOf(i)));
  }
  return [...totals];
}

describe("numbers that a function merges part by part lie side by side", () => {
  const vc = new LocalContext(2);
  const rows = <V>(valueOf: (i: number) => V) =>
    vc.range(0, ROWS, 1, 1).map((i): [number, V] => [i % KEYS, valueOf(i)]);

  it("in objects and arrays, whatever number they are", async () => {
    const odd = (i: number) => [0, -0, Number.NaN, 0.1, 2 ** 53, Number.NEGATIVE_INFINITY, 7][(i * 31) % 7] as number;
    type Stats = { n: number; sum: number; min: number; last: number; first: number };
    const zero: Stats = { n: 0, sum: 0, min: Number.POSITIVE_INFINITY, last: 0, first: 1 };
    const add = (a: Stats, v: number) => ({
      n: a.n + 1,
      sum: a.sum + v,
      min: Math.min(a.min, v),
      last: v,
      first: a.first,
    });
    const stats = rows(odd).aggregateByKey(zero, add, (a, b) => ({
      n: a.n + b.n,
      sum: a.sum + b.sum,
      min: Math.min(a.min, b.min),
      last: b.last,
      first: a.first,
    }));
    expect(await stats.explain()).toContain("t.numberRecords(");
    expect(await stats.collect()).toEqual(merged(odd, (v) => add(zero, v), add));
    const pairs = rows((i): [number, number] => [i / 4, 1]).reduceByKey(([a, m], [b, n]) => [a + b, m + n]);
    expect(await pairs.collect()).toEqual(
      merged(
        (i) => [i / 4, 1] as const,
        (pair) => pair as readonly [number, number],
        ([a, m], [b, n]) => [a + b, m + n] as const,
      ),
    );
  });

  it("until one of them is something else, and after that too", async () => {
    for (const from of [0, KEYS, 2 * KEYS, 5 * KEYS + 3, ROWS - KEYS]) {
      const valueOf = (i: number) => ({ n: 1, last: (i >= from && i % 3 === 0 ? `text ${i}` : i) as number | string });
      const merge = (a: { n: number; last: number | string }, b: { n: number; last: number | string }) => ({
        n: a.n + b.n,
        last: b.last,
      });
      expect(await rows(valueOf).reduceByKey(merge).collect()).toEqual(merged(valueOf, (value) => value, merge));
    }
  });
});

// biome-ignore lint/suspicious/noExplicitAny: the functions meet values of every form
type Any = any;
type Merge = (a: Any, b: Any) => Any;

const WEIGHT = 0.5;
const pairOf = (i: number) => [i / 4, 1];
const meanOf = (i: number) => ({ sum: i / 4, n: 1 });
const addPairs: Merge = (a, b) => [a[0] + b[0], a[1] + b[1]];
const addMeans: Merge = (a, b) => ({ sum: a.sum + b.sum, n: a.n + b.n });
const addToMean: Merge = (a, b) => {
  a.n += b.n;
  a.sum += b.sum;
  return a;
};

const RECORDS: readonly [string, (i: number) => unknown, Merge][] = [
  ["arrays", pairOf, addPairs],
  ["objects", meanOf, addMeans],
  ["objects that are changed, in another order than they have", meanOf, addToMean],
  [
    "arrays that are changed in part",
    (i) => [i, 7, i % 13],
    (a, b) => {
      if (b[2] <= a[2]) return a;
      a[2] = b[2];
      return a;
    },
  ],
  [
    "statements, several exits and what is captured",
    meanOf,
    (a, b) => {
      const n = a.n + b.n;
      if (n % 2 === 0) return { sum: a.sum, n };
      return { sum: a.sum * WEIGHT + b.sum, n };
    },
  ],
  [
    "arrays that are lists in a block",
    (i) => Array.from({ length: 9 }, (_, place) => i + place),
    (a, b) => [a[0] + b[0], a[2], a[1], a[3], b[4], a[5], a[6], a[7], a[8] + b[8]],
  ],
];

/** With the order of properties, which `toEqual` overlooks. */
const textOf = (pairs: unknown) =>
  JSON.stringify(pairs, (_, value) => (typeof value === "bigint" || value === undefined ? `${value}` : value));

describe("a table of records", () => {
  afterEach(() => vi.restoreAllMocks());
  const reduced = (valueOf: (i: number) => unknown, merge: Merge) =>
    new LocalContext(1)
      .range(0, ROWS, 1, 1)
      .map((i): [number, unknown] => [i % KEYS, valueOf(i)])
      .reduceByKey(merge, 1);
  const expectAsMap = async (valueOf: (i: number) => unknown, merge: Merge) =>
    expect(textOf(await reduced(valueOf, merge).collect())).toBe(textOf(merged(valueOf, (value) => value, merge)));

  it.each(RECORDS)("holds no objects for %s", async (_, valueOf, merge) => {
    const [objects, column] = [
      vi.spyOn(NumberRecords.prototype, "objects"),
      vi.spyOn(NumberRecords.prototype, "column"),
    ];
    await expectAsMap(valueOf, merge);
    expect(column).toHaveBeenCalled();
    expect(objects).not.toHaveBeenCalled();
  });

  it.each<[string, (i: number) => unknown, Merge, unknown]>([
    ["a longer array", pairOf, addPairs, [1, 2, 3]],
    ["a shorter array", pairOf, addPairs, [1]],
    ["a text in an array", pairOf, addPairs, ["a", 1]],
    ["a text for an array", pairOf, addPairs, "ab"],
    ["another order", meanOf, addToMean, { n: 1, sum: 2 }],
    ["one more property", meanOf, addToMean, { sum: 2, n: 1, unit: "m" }],
    ["one less", meanOf, addMeans, { sum: 2 }],
    ["a text in an object", meanOf, addToMean, { sum: "a", n: 1 }],
    ["null in an object", meanOf, addMeans, { sum: null, n: 1 }],
  ])("goes on with objects when it meets %s", async (_, valueOf, merge, odd) => {
    for (const at of [0, 1, KEYS - 1, KEYS, ROWS - 1])
      await expectAsMap((i) => (i === at ? structuredClone(odd) : valueOf(i)), merge);
  });

  it("gives the one value of a key as it came", async () => {
    const values = [
      [pairOf(1), Float64Array.of(1, 2)],
      [Object.assign([1, 2], { unit: "m" })],
      [pairOf(1), Object.assign([1, 2], { index: 3 })],
      [meanOf(1), Object.assign(Object.create(null), meanOf(2))],
    ];
    for (const [index, own] of values.entries()) {
      const pairs = [...own.entries()];
      const merge = index < 3 ? addPairs : addMeans;
      const given = await new LocalContext(1).parallelize(pairs, 1).reduceByKey(merge, 1).collect();
      expect(given).toStrictEqual(pairs);
      expect(given.map(([, value]) => Object.keys(value))).toEqual(own.map((value) => Object.keys(value)));
    }
  });

  it("is none where a function may see the record again, or change its form", async () => {
    const seen: Any[] = [];
    const others: Merge[] = [
      (a, b) => {
        a.sum += b.sum + seen.push(a);
        return a;
      },
      (a, b) => {
        a.sum += b.sum;
        seen.push(() => a.n);
        return a;
      },
      (a, b) => {
        a.sum += b.sum;
        delete a.n;
        return a;
      },
      (a, b) => {
        a.sum += b.sum;
        return a.n > 9 ? b : a;
      },
    ];
    for (const merge of others) expect(await reduced(meanOf, merge).explain()).not.toContain("t.numberRecords(");
  });
});
