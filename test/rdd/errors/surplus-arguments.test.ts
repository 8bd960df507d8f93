/** No public method ignores an argument, and row functions may have optional parameters. */

import { expect, it } from "vitest";
import { HashPartitioner, RDD, StatCounter, VolleyContext } from "volley";
import { onEveryMaster } from "../../kit/masters.ts";
import { errorOf } from "./kit.ts";

const call = (target: object, name: string, ...args: unknown[]): unknown =>
  Reflect.apply(Reflect.get(target, name), target, args);

function methodsOf(target: object): string[] {
  if (target === Object.prototype) return [];
  const own = Object.entries(Object.getOwnPropertyDescriptors(target))
    .filter(([name, { value }]) => typeof value === "function" && name !== "constructor" && name !== "toJSON")
    .map(([name]) => name);
  return [...own, ...methodsOf(Object.getPrototypeOf(target))];
}

const anonymous = (source: string) => new Function(`return [${source}][0]`)() as (row: number) => string;

onEveryMaster(
  "arguments",
  (context) => {
    const pairs = () => context().parallelize<[number, number]>([[1, 2]], 1);

    it("every method of every public class rejects a surplus argument", async () => {
      const vc = context();
      const targets = [
        ...[pairs(), pairs().barrier(), vc, vc.statusTracker, vc.broadcast(1), await pairs().countApprox(60_000)],
        ...[vc.longAccumulator(), vc.doubleAccumulator(), vc.collectionAccumulator()],
        ...[new HashPartitioner(2), new StatCounter()],
      ];
      const variadic = ["union", "cogroup", "groupWith", "zipPartitions"];
      for (const target of targets) {
        for (const name of methodsOf(Object.getPrototypeOf(target))) {
          const error = await errorOf(() => call(target, name, ...new Array(8).fill("surplus")));
          expect(error.code, name).toBe("INVALID_ARGUMENT");
          if (target instanceof RDD && variadic.includes(name)) continue;
          expect(error.message).toMatch(new RegExp(`^${name} takes .*, but was called with 8$`));
        }
      }
    });

    it("the limit counts parameters with defaults, and ignores a trailing undefined", async () => {
      expect(() => call(context(), "range", 0, 4, 1, 2, 9)).toThrow("range takes at most 4 arguments");
      expect(await (call(context(), "range", 0, 4, 1, 2, undefined) as RDD<number>).count()).toBe(4);
      expect(JSON.stringify({ rdd: pairs() })).toContain("ParallelCollectionRDD");
    });

    it("methods that return a promise reject instead of throwing", async () => {
      const promises = [
        ...["collect", "unpersist", "getNumPartitions", "explain"].map((name) => call(pairs(), name, {}, true)),
        call(VolleyContext, "create", {}, "local"),
      ];
      await Promise.all(promises.map((promise) => expect(promise).rejects.toMatchObject({ code: "INVALID_ARGUMENT" })));
    });

    it.each<[string, (rdd: RDD<[number, number]>) => unknown]>([
      ["numPartitions", (rdd) => call(rdd, "repartitionAndSortWithinPartitions", 2, { numPartitions: 2 })],
      ["options object", (rdd) => call(rdd, "repartitionAndSortWithinPartitions", 2, Math.max)],
      ["at most 3 arguments", (rdd) => call(rdd, "zipPartitions", rdd, () => [], true, 1)],
      ["preservesPartitioning", (rdd) => call(rdd, "zipPartitions", rdd, () => [], 1)],
      ["preservesPartitioning", (rdd) => call(rdd, "mapPartitions", () => [], { preservesPartitioning: false })],
      ["shuffle", (rdd) => call(rdd, "coalesce", 1, { shuffle: false })],
      ["timeout", (rdd) => call(rdd, "getNumPartitions", { timeout: 1 })],
      ["timeout", (rdd) => call(rdd.context, "runJob", rdd, () => 1, [0], { timeout: 1 })],
    ])("a misplaced argument is named in the error: %s", async (text, run) => {
      expect(await errorOf(() => run(pairs()))).toMatchObject({
        code: "INVALID_ARGUMENT",
        message: expect.stringContaining(text),
      });
    });

    it("a bound method of an accumulator can be given to an operator", async () => {
      const total = context().longAccumulator();
      await context().range(5).foreach(total.add.bind(total));
      expect(total.value).toBe(10);
      const shared = context().broadcast(total.add.bind(total));
      await context()
        .range(5)
        .foreach((n) => shared.value(n));
      expect(total.value).toBe(20);
    });

    it.each([
      "function format(price, currency) { return price + ' ' + currency; }",
      "(price, digits) => price.toFixed(digits)",
      "(price, currency) => price.toLocaleString('en', { currency })",
      "(price, currency) => { if (currency) return price + currency; return String(price); }",
      "(price, options) => price.toFixed(options?.digits)",
      "(price, digits) => (digits > 0 ? price.toFixed(digits) : String(price))",
      "function (price, currency) { return arguments.length > 1 ? price + currency : String(price); }",
      "(price, currency = 'CHF') => price + currency",
    ])("map accepts %s", async (source) => {
      const format = anonymous(source);
      expect(await context().parallelize([1.5, 2], 1).map(format).collect()).toEqual([format(1.5), format(2)]);
    });

    it.each(["(x, i) => ({ x, i })", "(x, index) => index > 0", "(key, value) => value * 2"])(
      "map rejects %s",
      (source) => {
        expect(() => context().range(3).map(anonymous(source))).toThrow(/with only the row/);
      },
    );

    it.each(["mapAsync", "filterAsync", "flatMapAsync"] as const)("%s rejects an index parameter", (method) => {
      expect(() => context().range(3)[method](anonymous("async (x, i) => [i > 0]"))).toThrow(/with only the row/);
    });

    it("reductions reject an index parameter", async () => {
      const [numbers, weighted] = [context().range(3), anonymous("(a, b, i) => a + b * i") as never];
      await expect(numbers.reduce(weighted)).rejects.toThrow(/`i` would be undefined/);
      await expect(numbers.fold(0, weighted)).rejects.toThrow(/`i` would be undefined/);
      await expect(numbers.aggregate(0, weighted, (a, b) => a + b)).rejects.toThrow(/`i` would be undefined/);
      expect(() => numbers.keyBy((x) => x).reduceByKey(weighted)).toThrow(/`i` would be undefined/);
    });
  },
  ["local[2]"],
);
