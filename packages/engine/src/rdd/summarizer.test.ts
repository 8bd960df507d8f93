import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { expect, test } from "vitest";
import { aggregateOf } from "../lib/aggregates.js";
import { KeyMap } from "../lib/keys/key-map.js";
import { HashPartitioner } from "../lineage/partitioner.js";

const vc = new LocalContext();
const day = (n) => new Date(n * 86_400_000);
const upTo = (n) => Array.from({ length: n }, (_, at) => at);
const ranked = [1, 3, null, 3, 1, 2, 3].map((rank, id) => ({ id, rank }));
const rankedAt = (...ids) => ids.map((id) => ranked[id]);

/** Returns the aggregate of the rows by each route, which must agree. */
async function outcomes(rows, aggregate) {
  const describe = (s) => ({ value: aggregate(s) });
  const found = [];
  for (const partitions of [1, 2, 9]) {
    const rdd = vc.parallelize(rows, partitions);
    const pairs = rdd.keyBy(() => "key");
    const partitioner = new HashPartitioner(2);
    found.push(await rdd.summarize(describe));
    found.push(await pairs.summarizeByKey(describe).values().first());
    found.push(await pairs.partitionBy(partitioner).summarizeByKey(describe, partitioner).values().first());
  }
  return found.map(({ value }) => value);
}

test.each([
  [[1, null, undefined], (s) => s.count(), 3],
  [[0, null, undefined, ""], (s) => s.count((x) => x), 2],
  [[true, false], (s) => s.count(), 2],
  [[200, 500, 503, null], (s) => s.countIf((status) => status >= 500), 2],
  [[true, false, null, 0, "", "a"], (s) => s.countIf(), 2],
  [[1, null, 2n, 0.5], (s) => s.sum(), 3.5],
  [[4, undefined, 10n, 1], (s) => s.mean(), 5],
  [[1e9 + 1, null, 1e9 + 3, 1e9 + 5], (s) => s.sampleStdev(), 2],
  [[7, null], (s) => s.sampleStdev(), null],
  [[3, -2n, null, Number.NaN], (s) => s.min(), -2],
  [[3, Number.NaN, 4], (s) => s.max(), Number.NaN],
  [[day(2), null, day(9), day(1)], (s) => s.max(), day(9)],
  [[40, 10, null, 20, 30], (s) => s.quantile(0.5), 25],
  [[40, 9, 100], (s) => s.quantile(0), 9],
  [[40, 9, 100], (s) => s.quantile(1), 100],
  [[1, Number.NEGATIVE_INFINITY], (s) => s.quantile(0.5), Number.NEGATIVE_INFINITY],
  [["a", "b", null, "a", 1, "1", Number.NaN, Number.NaN, 0, -0], (s) => s.countDistinct(), 6],
  [upTo(100), (s) => s.countDistinct((n) => n % 30), 30],
  [[day(1), day(1), [1, 2], [1, 2], { a: 1 }, { a: 1 }, 5, 5], (s) => s.countDistinct(), 4],
  [[null, 0, 5, false, null], (s) => s.first(), 0],
  [[null, 0, 5, false, null], (s) => s.last(), false],
  [[3, null, "b", [1]], (s) => s.list(), [3, "b", [1]]],
  [ranked, (s) => s.top(2, (row) => row.rank), rankedAt(1, 3)],
  [ranked, (s) => s.top(3, (row) => row.rank, { ascending: true }), rankedAt(0, 4, 5)],
  [ranked, (s) => s.top(9, (row) => row.rank), rankedAt(1, 3, 6, 5, 0, 4)],
  [ranked, (s) => s.top(0, (row) => row.rank), []],
  [upTo(100), (s) => s.top(3), [99, 98, 97]],
])("%o gives, for %s, %o", async (rows, aggregate, expected) => {
  expect(await outcomes(rows, aggregate)).toEqual(new Array(9).fill(expected));
});

test("over no values, counts and the sum are 0, lists are empty, and the rest is null", async () => {
  const describe = (s) => ({
    zeros: s.count((x) => x),
    ...Object.fromEntries(["sum", "countDistinct", "list"].map((kind) => [kind, s[kind]()])),
    ...Object.fromEntries(["mean", "sampleStdev", "min", "max", "first", "last"].map((kind) => [kind, s[kind]()])),
    quantile: s.quantile(0.5),
    top: s.top(2),
  });
  const nulls = { mean: null, sampleStdev: null, min: null, max: null, first: null, last: null, quantile: null };
  const expected = { zeros: 0, sum: 0, countDistinct: 0, list: [], top: [], ...nulls };
  expect(await vc.parallelize([], 2).summarize(describe)).toEqual(expected);
  const pairs = vc.parallelize([null, undefined], 2).keyBy(() => 1);
  expect(await pairs.summarizeByKey(describe).collect()).toEqual([[1, expected]]);
});

test("a field may have any name", async () => {
  const names = ["__proto__", 'a"b', "then"];
  const pairs = vc.parallelize([[1, 1]]).summarizeByKey((s) => Object.fromEntries(names.map((n) => [n, s.count()])));
  expect(await pairs.map(([, summary]) => Object.keys(summary)).first()).toEqual(names);
});

test.each([
  [["9", "10"], (s) => s.max(), /the max `value` needs numbers or dates, but received .9.*schema/],
  [["9"], (s) => s.top(1), /needs numbers or dates/],
  [["9"], (s) => s.sum(), /needs numbers/],
  [[true], (s) => s.mean(), /Pass a selector/],
  [[day(1)], (s) => s.quantile(0.5), /needs numbers/],
  [[2n ** 53n + 1n], (s) => s.min(), /9007199254740993n is too large/],
  [[2n ** 52n, 2n ** 52n + 1n], (s) => s.sum(), /its total is too large/],
])("%o is refused by %s", async (rows, aggregate, message) => {
  const describe = (s) => ({ value: aggregate(s) });
  const error = { code: "NOT_A_NUMBER", message: expect.stringMatching(message) };
  const rdd = vc.parallelize(rows, 2);
  await expect(rdd.summarize(describe)).rejects.toMatchObject(error);
  const pairs = rdd.keyBy(() => 1);
  await expect(pairs.summarizeByKey(describe).collect()).rejects.toMatchObject(error);
});

test.each([
  [{ n: "count" }, /takes a function such as/],
  [(s) => s.count(), /must return an object of aggregates/],
  [(s) => [s.count()], /must return an object of aggregates/],
  [() => {}, /must return an object of aggregates/],
  [(s) => ({ mean: s.sum() / s.count() }), /`mean` must be one aggregate/],
  [(s) => ({ n: s.sum("price") }), /s.sum takes a function/],
  [(s) => ({ n: s.sum(async (x) => x) }), /synchronous/],
  [(s) => ({ n: s.quantile(90) }), /fraction/],
  [(s) => ({ n: s.top((x) => x) }), /n must be/],
  [(s) => ({ n: s.top(1, (a, b) => a - b) }), /only the row/],
  [(s) => ({ n: s.top(1, undefined, { descending: true }) }), /descending/],
  [(s) => ({ n: s.first(undefined, true) }), /at most 1 argument/],
])("the description %s is refused at once", (describe, message) => {
  expect(() => vc.parallelize([[1, 1]]).summarizeByKey(describe)).toThrow(message);
});

const instant = (n) => day(n).toTemporalInstant();

test.each([
  [[200, 500], (s) => s.count((status) => status >= 500), /the count `value` .*false.*s\.countIf/],
  [[day(9), instant(1)], (s) => s.max(), /the max `value` cannot compare .*Date.*toTemporalInstant/],
  [[instant(1), day(9)], (s) => s.min(), /the min `value` cannot compare/],
  [[instant(1), day(9)], (s) => s.top(1), /the top `value` cannot compare/],
])("%o would give a wrong answer for %s", async (rows, aggregate, message) => {
  const describe = (s) => ({ value: aggregate(s) });
  for (const partitions of [1, 2]) {
    const rdd = vc.parallelize(rows, partitions);
    await expect(rdd.summarize(describe)).rejects.toThrow(message);
    const pairs = rdd.keyBy(() => 1);
    await expect(pairs.summarizeByKey(describe).collect()).rejects.toThrow(message);
  }
});

test("the limit of countDistinct names the aggregate and the remedy", () => {
  const full = Object.defineProperty(new KeyMap([["known", true]]), "size", { value: 2 ** 24 });
  const { add } = aggregateOf({ name: "users", kind: "countDistinct" });
  expect(add(full, "known", null)).toBe(full);
  expect(() => add(full, "new", null)).toThrow(/countDistinct `users`.*16777216.*distinct\(\).*countApproxDistinct/);
});
