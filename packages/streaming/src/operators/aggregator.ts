import type { Partitioner, RDD } from "volley";
import { deserialize, serialize } from "volley/extend";

type Combine = (a: unknown, b: unknown) => unknown;

/** Turns rows into a total. `add` and `merge` may modify their first argument. */
export interface Aggregator {
  readonly name: "count" | "reduce" | "aggregate";
  readonly create: (row: unknown) => unknown;
  readonly add: Combine;
  readonly merge: Combine;
}

export const COUNT: Aggregator = {
  name: "count",
  create: () => 1,
  add: (total) => (total as number) + 1,
  merge: (a, b) => (a as number) + (b as number),
};

/** The first row is copied because it may belong to several windows, and `f` may modify its first argument. */
export function reducer(f: Combine): Aggregator {
  return { name: "reduce", create: copyOf, add: f, merge: f };
}

export function directory(zero: unknown, seqOp: Combine, combOp: Combine): Aggregator {
  return { name: "aggregate", create: (row) => seqOp(copyOf(zero), row), add: seqOp, merge: combOp };
}

/** Computes each key's total of one batch, combining on the map side. */
export function combine(pairs: RDD<[unknown, unknown]>, aggregator: Aggregator, partitioner: Partitioner) {
  const { create, add, merge } = aggregator;
  return pairs.combineByKey(create as never, add as never, merge as never, partitioner) as RDD<[unknown, unknown]>;
}

function copyOf(value: unknown): unknown {
  return typeof value === "object" && value !== null ? deserialize(serialize(value)) : value;
}
