/**
 * The positions that a function can take in a job, each with its array equivalent. The stage compiler has separate code
 * for each.
 */

import type { RDD } from "@volley/engine/rdd/rdd.js";

// biome-ignore lint/suspicious/noExplicitAny: nothing is known of functions and rows
type Any = any;
export type AnyFunction = (...args: Any[]) => Any;

export interface Use {
  readonly job: (rows: RDD<Any>, f: AnyFunction) => Promise<unknown>;
  readonly expected: (rows: Any[], f: AnyFunction) => unknown;
}

const keyed = (rows: RDD<Any>) => rows.map((row): [number, Any] => [0, row]);
const mapped: Use["expected"] = (rows, f) => rows.map((row) => f(row));
const reduced: Use["expected"] = (rows, f) => rows.reduce((a, b) => f(a, b));

/** Throws for values that operators reject. */
function listOf(value: Any): unknown[] {
  if (typeof value === "string") throw new TypeError("a string is not a list");
  return [...value];
}

/** Throws if the function inspects the iterator itself, which has a different class in a task. */
function onlyIterable(rows: readonly unknown[]): Iterable<unknown> {
  const reject = () => {
    throw new TypeError("only iteration is allowed");
  };
  const iterator = rows.values();
  return new Proxy(iterator, {
    ownKeys: reject,
    has: reject,
    get: (_, key) => (key === Symbol.iterator ? () => iterator : reject()),
  });
}

function keyOf(value: unknown): unknown {
  if (typeof value === "object" || Object.is(value, -0)) throw new TypeError("a Set compares such keys differently");
  return value;
}

export const UNARY_USES: Readonly<Record<string, Use>> = {
  map: { job: (rows, f) => rows.map(f).collect(), expected: mapped },
  "map twice": { job: (rows, f) => rows.map(f).map(f).collect(), expected: (rows, f) => rows.map((row) => f(f(row))) },
  "map into a shuffle": { job: (rows, f) => rows.map(f).repartition(1).collect(), expected: mapped },
  "map to keys": {
    job: async (rows, f) => new Set(await rows.map(f).distinct(1).collect()),
    expected: (rows, f) => new Set(rows.map((row) => keyOf(f(row)))),
  },
  filter: { job: (rows, f) => rows.filter(f).collect(), expected: (rows, f) => rows.filter((row) => f(row)) },
  flatMap: {
    job: (rows, f) => rows.flatMap(f).collect(),
    expected: (rows, f) => rows.flatMap((row) => listOf(f(row))),
  },
  "mapValues of a cache": { job: (rows, f) => keyed(rows).cache().mapValues(f).values().collect(), expected: mapped },
  "mapValues of groups": {
    job: (rows, f) => keyed(rows).groupByKey(1).mapValues(f).values().collect(),
    expected: (rows, f) => [f(rows)],
  },
  "map of groups": {
    job: (rows, f) => keyed(rows).groupByKey(1).map(f).collect(),
    expected: (rows, f) => [f([0, rows])],
  },
  mapPartitions: {
    job: (rows, f) => rows.cache().mapPartitions(f).collect(),
    expected: (rows, f) => listOf(f(onlyIterable(rows))),
  },
};

export const BINARY_USES: Readonly<Record<string, Use>> = {
  reduce: { job: (rows, f) => rows.reduce(f), expected: reduced },
  reduceByKey: { job: (rows, f) => keyed(rows).reduceByKey(f, 1).values().first(), expected: reduced },
  "reduceByKey of a cache": {
    job: (rows, f) => keyed(rows).cache().reduceByKey(f, 1).values().first(),
    expected: reduced,
  },
  combineByKey: {
    job: (rows, f) =>
      keyed(rows)
        .combineByKey((row) => row, f, f, 1)
        .values()
        .first(),
    expected: reduced,
  },
};
