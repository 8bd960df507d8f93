/** Functions on vectors return the same results as on arrays of rows, however they are written. */

import { describe, expect, it } from "vitest";
import type { VolleyContext } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";
import { functionOf, MAPS, MERGES, OBJECT_MERGES, PAIR_MERGES, PARTITION_FUNCTIONS } from "./vector-idioms.ts";

type Vector = ArrayLike<number>;
type Pair = [number, unknown];

const numbers = (row: number, length: number) => Array.from({ length }, (_, d) => ((row * 7 + d * 3) % 11) - 4);
const KINDS: readonly [string, (row: number) => Vector][] = [
  ["arrays", (row) => numbers(row, 10)],
  ["typed arrays", (row) => Float64Array.from(numbers(row, 10))],
  ["typed arrays of several lengths", (row) => Int8Array.from(numbers(row, 9 + ((row >> 2) % 3)))],
];

function reducedByKey(pairs: readonly Pair[], merge: (a: unknown, b: unknown) => unknown): Map<number, unknown> {
  const totals = new Map<number, unknown>();
  for (const [key, value] of pairs) totals.set(key, totals.has(key) ? merge(totals.get(key), value) : value);
  return totals;
}

function suite(context: () => VolleyContext): void {
  describe.each(KINDS)("that are %s", (_, vectorOf) => {
    const rows = () => Array.from({ length: 300 }, (_, row) => ({ x: vectorOf(row), y: row % 3 }));
    const cached = () => context().parallelize(rows(), 1).cache();

    it.each(MAPS)("map by %s", async (text) => {
      const [mapped, expected] = [cached().map(functionOf(text)), rows().map(functionOf(text))];
      expect(await mapped.collect()).toEqual(expected);
      for (const merge of MERGES)
        expect(await mapped.reduce(functionOf(merge)), merge).toEqual(expected.reduce(functionOf(merge)));
    });

    it.each([
      ...MERGES.map((merge) => [merge, "@"]),
      ...PAIR_MERGES.map((merge) => [merge, "[@, 1]"]),
      ...OBJECT_MERGES.map((merge) => [merge, "{ g: @, n: 1 }"]),
    ])("merge by key with %s", async (merge = "", value = "") => {
      for (const pair of [
        "[p.y, #p.x#]",
        "[dot(w, p.x) & 3, #p.x#]",
        "[p.y, #mul(p.x, 2)#]",
        "[p.x[1]++ & 1, #p.x#]",
      ]) {
        const text = `(p) => ${pair.replace(/#(.*)#/, value.replace("@", "$$1"))}`;
        const merged = cached().map<Pair>(functionOf(text)).reduceByKey(functionOf(merge), 1);
        expect(await merged.collectAsMap(), text).toEqual(
          reducedByKey(rows().map(functionOf(text)), functionOf(merge)),
        );
      }
    });

    it.each(["mul(p.x, 2)", "p.x.map((v) => v + p.y)", "Float64Array.from(p.x)"])(
      "put %s into objects",
      async (vector) => {
        const make = functionOf(`(p) => ({ g: ${vector}, n: 1 })`);
        // The second is called, since it captures a variable that may change.
        for (const text of [
          "(o) => o.g[o.n * 1] > -3",
          "((at) => { const set = () => { at = 1 }; return (o) => (set(), o.g[at * 1] > -3) })()",
        ]) {
          const [made, expected] = [
            cached().map(make).filter(functionOf(text)),
            () => rows().map(make).filter(functionOf(text)),
          ];
          expect(await made.collect()).toEqual(expected());
          expect(await made.repartition(1).collect()).toEqual(expected());
          for (const merge of OBJECT_MERGES)
            expect(await made.reduce(functionOf(merge)), merge).toEqual(expected().reduce(functionOf(merge)));
        }
      },
    );

    it("aggregate by helpers, which leaves the zero alone", async () => {
      const [zero, step] = [new Float64Array(9), functionOf("(total, p) => add(total, mul(p.x, p.y))")];
      expect(await cached().aggregate(zero, step, functionOf("add"))).toEqual(rows().reduce(step, zero));
      expect(zero).toEqual(new Float64Array(9));
    });

    it.each(PARTITION_FUNCTIONS)("go through partitions by %s", async (text) => {
      expect(await cached().mapPartitions(functionOf(text)).collect()).toEqual([...functionOf(text)(rows())]);
    });
  });
}

// The cases have one partition and test generated code, which is the same on every master.
onEveryMaster("functions on vectors", suite);
