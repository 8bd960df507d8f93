import type { Partitioner, RDD } from "volley";
import { copyRow } from "volley/internal";
import { isRecord } from "volley/schema";

type Combine = (a: unknown, b: unknown) => unknown;

/** Turns rows into a total. `add` and `merge` may modify their first argument. */
export interface Aggregator {
  readonly name: "count" | "reduce" | "aggregate";
  /** The name, with the type of the totals if that is known. A restart must not change it. */
  readonly signature: string;
  readonly create: (row: unknown) => unknown;
  readonly add: Combine;
  readonly merge: Combine;
}

export const COUNT: Aggregator = {
  name: "count",
  signature: "count",
  create: () => 1,
  add: (total) => (total as number) + 1,
  merge: (a, b) => (a as number) + (b as number),
};

export function reducer(f: Combine): Aggregator {
  return { name: "reduce", signature: "reduce", create: (row) => row, add: f, merge: f };
}

export function folding(zero: unknown, seqOp: Combine, combOp: Combine): Aggregator {
  return {
    name: "aggregate",
    signature: `aggregate(${describeShape(zero)})`,
    create: (row) => seqOp(copyRow(zero), row),
    add: seqOp,
    merge: combOp,
  };
}

/** Computes each key's total of one batch, combining on the map side. */
export function combine(pairs: RDD<[unknown, unknown]>, aggregator: Aggregator, partitioner: Partitioner) {
  const { create, add, merge } = aggregator;
  // Unlike combineByKey, this checks that the function can merge partial results.
  if (aggregator.name === "reduce") return pairs.reduceByKey(merge, partitioner);
  return pairs.combineByKey(create as never, add as never, merge as never, partitioner) as RDD<[unknown, unknown]>;
}

/** Describes the structure of a zero. Its collections are empty, so they say nothing about their elements. */
function describeShape(zero: unknown): string {
  if (typeof zero !== "object" || zero === null) return zero === null ? "null" : typeof zero;
  if (Array.isArray(zero)) return `[${zero.map(describeShape).join(", ")}]`;
  if (!isRecord(zero)) return zero.constructor.name;
  const fields = Object.keys(zero).sort();
  return `{${fields.map((name) => `${name}: ${describeShape(zero[name])}`).join(", ")}}`;
}
