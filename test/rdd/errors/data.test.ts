/**
 * Rows that do not fit an operator, and functions that return invalid values: the action rejects with the user's source
 * line and the row.
 */

import { fileURLToPath } from "node:url";
import { Partitioner, type RDD, type VolleyContext } from "volley";
import { errorSuite } from "./kit.ts";

const FILE = fileURLToPath(import.meta.url);

const wrong = (value: unknown) => value as never;

class Numbered {
  #id = 1;
  get id() {
    return this.#id;
  }
}

class Tally extends Map<string, number> {
  #hits = 0;
  get hits() {
    return this.#hits;
  }
}

class OutOfRange extends Partitioner {
  constructor() {
    super(2);
  }
  getPartition() {
    return 2;
  }
}

errorSuite("data", FILE, (rejects) => {
  rejects("zip of unequal numbers of partitions", { code: "UNEQUAL_PARTITIONS", says: /zip.*2.*3|3.*2/s }, (vc) =>
    vc
      .range(0, 9, 1, 2)
      .zip(vc.range(0, 9, 1, 3))
      .collect(),
  );
  rejects("zip of unequal numbers of rows", { code: "UNEQUAL_PARTITIONS", says: /zip/, points: "place" }, (vc) =>
    vc
      .range(0, 9, 1, 2)
      .zip(vc.range(0, 8, 1, 2))
      .collect(),
  );
  rejects(
    "zipPartitions of unequal numbers of partitions",
    { code: "UNEQUAL_PARTITIONS", says: /zipPartitions/ },
    (vc) =>
      vc
        .range(0, 9, 1, 2)
        .zipPartitions(vc.range(0, 9, 1, 3), (a) => a)
        .collect(),
  );

  rejects("first of an empty RDD", { code: "EMPTY_COLLECTION", says: /first was called on an empty RDD/ }, (vc) =>
    vc.emptyRDD<number>().first(),
  );
  rejects(
    "reduce of an empty RDD",
    { code: "EMPTY_COLLECTION", says: /use aggregate to provide an initial value/ },
    (vc) =>
      vc
        .range(0, 9)
        .filter((x) => x > 9)
        .reduce((a, b) => a + b),
  );
  rejects("treeReduce of an empty RDD", { code: "EMPTY_COLLECTION", says: /treeReduce/ }, (vc) =>
    vc.emptyRDD<number>().treeReduce((a, b) => a + b),
  );
  rejects("max of an empty RDD", { code: "EMPTY_COLLECTION", says: /max was called on an empty RDD/ }, (vc) =>
    vc.emptyRDD<number>().max(),
  );
  rejects("min of an empty RDD", { code: "EMPTY_COLLECTION", says: /min was called on an empty RDD/ }, (vc) =>
    vc.emptyRDD<number>().min(),
  );
  rejects("histogram of an empty RDD", { code: "EMPTY_COLLECTION", says: /histogram/ }, (vc) =>
    vc.emptyRDD<number>().histogram(3),
  );
  rejects("histogram of an infinity", { code: "INVALID_ARGUMENT", says: /pass explicit boundaries/ }, (vc) =>
    vc.parallelize([1, Number.POSITIVE_INFINITY]).histogram(3),
  );

  rejects("a promise from map", { code: "PROMISE_IN_SYNC_FUNCTION", says: /mapAsync/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .map((x) => Promise.resolve(x))
      .count(),
  );
  rejects(
    "a promise from map, followed by take",
    { code: "PROMISE_IN_SYNC_FUNCTION", says: /a promise.*mapAsync/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .map((x) => Promise.resolve(x))
        .take(1),
  );
  rejects("a promise from filter", { code: "PROMISE_IN_SYNC_FUNCTION", says: /filterAsync/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .filter((x) => Promise.resolve(x))
      .collect(),
  );
  rejects("a promise from flatMap", { code: "PROMISE_IN_SYNC_FUNCTION", says: /flatMapAsync/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .flatMap(wrong((x: number) => Promise.resolve([x])))
      .collect(),
  );
  rejects("a promise from reduce", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    vc.range(0, 9).reduce(wrong((a: number) => Promise.resolve(a))),
  );
  rejects("a promise from reduceByKey", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    pairs(vc)
      .reduceByKey(wrong((a: number) => Promise.resolve(a)))
      .collect(),
  );
  rejects("a promise from mapValues", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    pairs(vc)
      .mapValues((x) => Promise.resolve(x))
      .collect(),
  );
  rejects("a promise from foreach", { code: "PROMISE_IN_SYNC_FUNCTION", says: /foreachAsync/, points: "place" }, (vc) =>
    vc.range(0, 9).foreach((x) => Promise.resolve(x)),
  );
  rejects("a promise from a comparator", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    vc.range(0, 9).max(wrong(() => Promise.resolve(1))),
  );
  rejects(
    "a promise from mapPartitions",
    { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .mapPartitions(wrong(() => Promise.resolve([1])))
        .collect(),
  );
  rejects("a promise from groupBy", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/i, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .groupBy(wrong((x: number) => Promise.resolve(x)))
      .collect(),
  );
  rejects("a promise from sortBy", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .sortBy(wrong((x: number) => Promise.resolve(x)))
      .collect(),
  );
  rejects("a promise from aggregate", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    vc.range(0, 9).aggregate(
      0,
      wrong((x: number) => Promise.resolve(x)),
      (a, b) => a + b,
    ),
  );
  rejects("a promise from runJob", { code: "PROMISE_IN_SYNC_FUNCTION", says: /promise/, points: "place" }, (vc) =>
    vc.runJob(vc.range(0, 9), () => Promise.resolve(1)),
  );
  rejects("an async function for map", { code: "PROMISE_IN_SYNC_FUNCTION", says: /use mapAsync/ }, (vc) =>
    vc.range(0, 9).map(async (x) => x),
  );
  rejects("an async function for reduceByKey", { code: "PROMISE_IN_SYNC_FUNCTION", says: /mapAsync first/ }, (vc) =>
    pairs(vc).reduceByKey(wrong(async (a: number) => a)),
  );
  rejects("an async function for foreachPartition", { code: "PROMISE_IN_SYNC_FUNCTION", says: /synchronous/ }, (vc) =>
    pairs(vc).foreachPartition(async () => 1),
  );

  rejects("flatMap that returns a number", { code: "NOT_ITERABLE", says: /flatMap/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .flatMap(wrong((x: number) => x))
      .collect(),
  );
  rejects(
    "mapPartitions that returns a number",
    { code: "NOT_ITERABLE", says: /mapPartitions/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .mapPartitions(wrong(() => 1))
        .collect(),
  );
  rejects(
    "rows that are not pairs",
    { code: "NOT_A_PAIR", says: /needs \[key, value\] rows, but received/, points: "place" },
    (vc) => (vc.parallelize(wrong([1, 2])) as RDD<[number, number]>).reduceByKey(wrong((a: number) => a)).collect(),
  );
  rejects(
    "a two-character string is not a pair",
    { code: "NOT_A_PAIR", says: /needs \[key, value\] rows, but received/, points: "place" },
    (vc) => (vc.parallelize(wrong(["ab"])) as RDD<[string, string]>).mapValues((x) => x).collect(),
  );
  rejects(
    "keys() of rows that are not pairs",
    { code: "NOT_A_PAIR", says: /needs \[key, value\] rows, but received/, points: "place" },
    (vc) => (vc.parallelize(wrong([{ a: 1 }])) as RDD<[string, string]>).keys().collect(),
  );
  rejects(
    "countByKey of triples",
    { code: "NOT_A_PAIR", says: /needs \[key, value\] rows, but received/, points: "stack" },
    (vc) => (vc.parallelize(wrong([[1, 2, 3]])) as RDD<[number, number]>).countByKey(),
  );
  rejects("sum of strings", { code: "NOT_A_NUMBER", says: /number/, points: "stack" }, (vc) =>
    (vc.parallelize(["a"]) as unknown as RDD<number>).sum(),
  );
  rejects("stats of null", { code: "NOT_A_NUMBER", says: /number/, points: "stack" }, (vc) =>
    (vc.parallelize([null]) as unknown as RDD<number>).stats(),
  );
  rejects("a class instance as key", { code: "UNSUPPORTED_KEY", says: /key/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .map((x) => [new Map([[x, x]]), x])
      .groupByKey()
      .collect(),
  );
  rejects("a function as key", { code: "UNSUPPORTED_KEY", says: /key/, points: "place" }, (vc) =>
    vc
      .range(0, 9)
      .keyBy(() => () => 1)
      .reduceByKey((a) => a)
      .collect(),
  );
  rejects(
    "distinct of rows without value semantics",
    { code: "UNSUPPORTED_KEY", says: /key|row/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .map((x) => new Set([x]))
        .distinct()
        .collect(),
  );
  rejects("sortBy a symbol", { code: "ROW_NOT_TRANSFERABLE", says: /symbol/, points: "place" }, (vc) =>
    vc
      .range(0, 9, 1, 2)
      .sortBy(() => Symbol("x"))
      .collect(),
  );
  rejects("lookup of a Map", { code: "UNSUPPORTED_KEY", says: /key/ }, (vc) => pairs(vc).lookup(wrong(new Map())));
  rejects("lookup of a Map under a partitioner", { code: "UNSUPPORTED_KEY", says: /key/ }, (vc) =>
    pairs(vc).groupByKey(2).lookup(wrong(new Map())),
  );
  rejects(
    "a partitioner that returns an out-of-range partition",
    { code: "INVALID_PARTITIONER", says: /partition 2|2/, points: "place" },
    (vc) => pairs(vc).partitionBy(new OutOfRange()).collect(),
  );

  rejects(
    "a function as a row",
    { code: "ROW_NOT_TRANSFERABLE", says: /a function.*map it to plain data first/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .map(() => () => 1)
        .collect(),
  );
  rejects("a symbol in a row", { code: "ROW_NOT_TRANSFERABLE", says: /symbol/i, points: "stack" }, (vc) =>
    vc
      .range(0, 9)
      .map((x) => ({ a: [x, Symbol("x")] }))
      .collect(),
  );
  rejects("a WeakMap in a row", { code: "ROW_NOT_TRANSFERABLE", says: /WeakMap/, points: "stack" }, (vc) =>
    vc
      .range(0, 9)
      .map(() => new WeakMap())
      .cache()
      .count(),
  );
  rejects("a promise inside a row", { code: "ROW_NOT_TRANSFERABLE", says: /promise/i, points: "stack" }, (vc) =>
    vc
      .range(0, 9)
      .map((x) => ({ later: Promise.resolve(x) }))
      .collect(),
  );
  rejects(
    "a class with a private field, back on the driver",
    { code: "ROW_NOT_TRANSFERABLE", says: /Numbered.*#id.*use an ordinary field/, points: "place" },
    (vc) =>
      vc
        .range(0, 2)
        .map(() => new Numbered())
        .collect(),
  );
  rejects(
    "a class with private members that extends Map, as a row",
    { code: "ROW_NOT_TRANSFERABLE", says: /Tally.*#hits.*use an ordinary field/, points: "place" },
    (vc) =>
      vc
        .range(0, 2)
        .map(() => new Tally())
        .collect(),
  );
  rejects("parallelize of functions", { code: "ROW_NOT_TRANSFERABLE", says: /function/ }, (vc) =>
    vc.parallelize(wrong([() => 1])).count(),
  );
  rejects(
    "parallelize of a class with private members that extends Map",
    { code: "ROW_NOT_TRANSFERABLE", says: /Tally.*#hits/ },
    (vc) => vc.parallelize([new Tally()]).count(),
  );
  rejects(
    "a user's own error",
    {
      code: "USER_FUNCTION_FAILED",
      says: /the function passed to map threw RangeError: no 7/,
      prints: /record: 7/,
      points: "place",
    },
    (vc) =>
      vc
        .range(0, 9)
        .map((x) => {
          if (x === 7) throw new RangeError("no 7");
          return x;
        })
        .count(),
  );
  rejects(
    "a thrown value that is not an Error",
    { code: "USER_FUNCTION_FAILED", says: /plain text/, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .map(() => {
          throw "plain text";
        })
        .count(),
  );
  rejects(
    "a merge that throws on the driver",
    { code: "USER_FUNCTION_FAILED", says: /reduce threw Error: on the driver/, points: "place" },
    (vc) =>
      vc.range(0, 3, 1, 3).reduce(() => {
        throw new Error("on the driver");
      }),
  );
  rejects(
    "a rejection in mapAsync",
    { code: "USER_FUNCTION_FAILED", says: /mapAsync threw Error: late/, prints: /record: /, points: "place" },
    (vc) =>
      vc
        .range(0, 9)
        .mapAsync(async () => {
          throw new Error("late");
        })
        .count(),
  );
  rejects("a program that fails", { code: "PROCESS_FAILED", says: /false|status/, points: "stack" }, (vc) =>
    vc.range(0, 9).pipe("false").count(),
  );
  rejects("a program that does not exist", { code: "PROCESS_FAILED", says: /no-such-program/, points: "stack" }, (vc) =>
    vc.range(0, 9).pipe("no-such-program").count(),
  );
});

function pairs(vc: VolleyContext): RDD<[string, number]> {
  return vc.parallelize(
    [
      ["a", 1],
      ["a", 2],
      ["b", 2],
    ] as [string, number][],
    2,
  );
}
