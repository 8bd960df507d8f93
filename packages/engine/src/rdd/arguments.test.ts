/** Which arguments are rejected at the call, and with which error code. */

import { LocalContext } from "@volley/testkit/engine/local-context.js";
import { describe, expect, test } from "vitest";
import { VolleyError } from "../lib/errors.js";
import { StorageLevel } from "../lineage/storage-level.js";

const vc = new LocalContext();
const numbers = vc.range(0, 10, 1, 2);
const pairs = numbers.map((x) => [x, x]);
const wrong = (value: unknown) => value as never;

function codeOf(call: () => unknown): string {
  try {
    call();
  } catch (error) {
    return VolleyError.is(error) ? error.code : String(error);
  }
  return "nothing was thrown";
}

describe("transformations throw immediately", () => {
  test.each<[string, () => unknown]>([
    ["map without a function", () => numbers.map(wrong(1))],
    ["zero partitions", () => numbers.repartition(0)],
    ["a fractional partition count", () => numbers.coalesce(1.5)],
    ["negative partitions", () => pairs.reduceByKey((a) => a, -1)],
    ["a partition count that is a string", () => pairs.groupByKey(wrong("4"))],
    ["distinct with zero partitions", () => numbers.distinct(0)],
    ["a negative fraction", () => numbers.sample(false, -0.1)],
    ["a fraction above 1 without replacement", () => numbers.sample(false, 1.1)],
    ["a fraction of NaN", () => numbers.sample(true, Number.NaN)],
    ["negative weights", () => numbers.randomSplit([1, -1])],
    ["all-zero weights", () => numbers.randomSplit([0, 0])],
    ["fractions that are not a Map", () => pairs.sampleByKey(false, wrong({}))],
    ["a window of size 0", () => numbers.sliding(0)],
    ["an invalid partitioner", () => pairs.partitionBy(wrong("3"))],
    ["an argument that is not an RDD", () => pairs.join(wrong([[1, 2]]))],
    ["an RDD of another context", () => numbers.union(new LocalContext().range(0, 1))],
    ["no command", () => numbers.pipe("  ")],
    ["cogroup with four other RDDs", () => pairs.cogroup(pairs, pairs, pairs, wrong(pairs))],
    [
      "zipPartitions without another RDD",
      () => (numbers.zipPartitions as (f: unknown) => unknown).call(numbers, (rows: unknown) => rows),
    ],
    ["a storage level passed as a string", () => numbers.map((x) => x).persist(wrong("MEMORY_ONLY"))],
    ["a concurrency of 0", () => numbers.mapAsync((x) => x, { concurrency: 0 })],
    ["a comparator that is not a function", () => numbers.sortBy((x) => x, { compare: wrong(1) })],
  ])("%s", (_, call) => {
    expect(codeOf(call)).toBe("INVALID_ARGUMENT");
  });

  test("functions that expect an index, like array callbacks", () => {
    const inline = (x: number, index: number) => x * index;
    expect(codeOf(() => numbers.map(wrong((x: number, index: number) => x * index)))).toBe("INVALID_ARGUMENT");
    expect(codeOf(() => numbers.sortBy(wrong(inline)))).toBe("INVALID_ARGUMENT");
    // There is no way to tell that these functions expect an index.
    for (const f of [inline, Number.parseInt, (x: number, _: unknown) => x, (...all: unknown[]) => all])
      expect(() => numbers.map(wrong(f))).not.toThrow();
    expect(() => numbers.sortBy(wrong(Number.parseInt))).not.toThrow();
  });

  test("parameters with transpiled default values do not count as missing arguments", () => {
    const assigned = (x: number, n: number) => {
      if (n === void 0) n = 1;
      return x * n;
    };
    const functions = [assigned, (x: number, n: number) => x * (n ?? 1), (x: number, n: number) => (n ? n : x)];
    for (const f of functions) {
      expect(() => numbers.sortBy(wrong(f))).not.toThrow();
      Object.defineProperty(f, "name", { value: "" });
      expect(() => numbers.map(wrong(f))).not.toThrow();
    }
    expect(codeOf(() => numbers.map(wrong((x: number, { y }: { y: number }) => x + y)))).toBe("INVALID_ARGUMENT");
  });

  test("unknown options", () => {
    expect(codeOf(() => numbers.sortBy((x) => x, wrong({ descending: true })))).toBe("INVALID_ARGUMENT");
  });

  test("async functions, with a hint at the alternative", () => {
    expect(() => numbers.map(async (x) => x)).toThrow(/mapAsync/);
    expect(codeOf(() => numbers.filter(async () => true))).toBe("PROMISE_IN_SYNC_FUNCTION");
    expect(codeOf(() => pairs.reduceByKey(wrong(async (a: number) => a)))).toBe("PROMISE_IN_SYNC_FUNCTION");
    expect(codeOf(() => numbers.mapPartitions(wrong(async function* () {})))).toBe("PROMISE_IN_SYNC_FUNCTION");
  });
});

describe("actions reject", () => {
  test.each<[string, string, () => Promise<unknown>]>([
    ["INVALID_ARGUMENT", "takeOrdered of a negative number", () => numbers.takeOrdered(-1)],
    ["INVALID_ARGUMENT", "takeSample of a negative number", () => numbers.takeSample(false, -1)],
    ["INVALID_ARGUMENT", "a depth of 0", () => numbers.treeReduce((a, b) => a + b, 0)],
    ["INVALID_ARGUMENT", "no buckets", () => numbers.histogram(0)],
    ["INVALID_ARGUMENT", "buckets that do not ascend", () => numbers.histogram([1, 1])],
    ["INVALID_ARGUMENT", "a confidence above 1", () => numbers.countApprox(10, 2)],
    ["INVALID_ARGUMENT", "a deviation of 0", () => numbers.countApproxDistinct(0)],
    ["INVALID_ARGUMENT", "an invalid signal", () => numbers.collect({ signal: wrong("now") })],
    ["INVALID_ARGUMENT", "an unknown option", () => numbers.count(wrong({ timeout: 1 }))],
    ["INVALID_ARGUMENT", "no path", () => numbers.saveAsTextFile("")],
    ["INVALID_ARGUMENT", "an unknown compression", () => numbers.saveAsTextFile("x", wrong({ compression: "zip" }))],
    ["EMPTY_COLLECTION", "reduce of an empty RDD", () => vc.parallelize([] as number[], 2).reduce((a) => a)],
    ["EMPTY_COLLECTION", "treeReduce of an empty RDD", () => vc.parallelize([] as number[], 2).treeReduce((a) => a)],
    ["EMPTY_COLLECTION", "histogram of an empty RDD", () => vc.parallelize([] as number[], 2).histogram(2)],
    [
      "NOT_A_PAIR",
      "rows that are not pairs",
      () =>
        vc
          .parallelize([[1, 2, 3]], 1)
          .keyBy((x) => x)
          .keys()
          .countByKey.call(wrong(numbers)),
    ],
    ["NOT_A_NUMBER", "rows that are not numbers", () => numbers.sum.call(wrong(vc.parallelize(["1"], 1)))],
    ["NOT_ITERABLE", "flatMap of numbers", () => numbers.flatMap(wrong((x: number) => x)).collect()],
    [
      "PROMISE_IN_SYNC_FUNCTION",
      "a promise from a plain function",
      () => numbers.map((x) => Promise.resolve(x)).collect(),
    ],
    ["UNEQUAL_PARTITIONS", "a zip of unequal RDDs", () => numbers.zip(vc.range(0, 10, 1, 3)).collect()],
    ["UNEQUAL_PARTITIONS", "a zip of unequal partitions", () => numbers.zip(vc.range(0, 9, 1, 2)).collect()],
    [
      "UNSUPPORTED_KEY",
      "keys without value semantics",
      () =>
        numbers
          .map((x) => [new Map([[x, x]]), 1])
          .reduceByKey((a) => a)
          .collect(),
    ],
    ["INVALID_ARGUMENT", "a key without a fraction", () => pairs.sampleByKey(false, new Map()).collect()],
    [
      "USER_FUNCTION_FAILED",
      "an error while merging on the driver",
      () => numbers.fold(0, (a, b) => (a === 10 ? fail() : a + b)),
    ],
  ])("%s: %s", async (code, _, call) => {
    await expect(call()).rejects.toMatchObject({ code });
  });
});

function fail(): never {
  throw new RangeError("ten is too much");
}

describe("storage levels", () => {
  test("cannot be changed before unpersist", async () => {
    const rdd = vc.range(0, 3).cache();
    expect(rdd.cache()).toBe(rdd);
    expect(rdd.getStorageLevel()).toBe(StorageLevel.MEMORY_ONLY);
    expect(codeOf(() => rdd.persist(StorageLevel.DISK_ONLY))).toBe("STORAGE_LEVEL_SET");
    await rdd.unpersist();
    expect(rdd.persist(StorageLevel.DISK_ONLY).getStorageLevel()).toBe(StorageLevel.DISK_ONLY);
    expect(codeOf(() => rdd.checkpoint())).toBe("CHECKPOINT_DIR_UNSET");
  });
});
