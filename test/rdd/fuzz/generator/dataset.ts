/** An RDD in a generated program, and the basic steps from which the others are built. */

import type { Functions, Input } from "./functions.ts";
import { BOOLEAN, rowShape, type Shape, termsIn } from "./shapes.ts";

export interface Dataset extends Input {
  readonly code: string;
  /** Whether all rows are in one partition, in a specified order. */
  readonly isSequential: boolean;
}

export type Step = (f: Functions, rdd: Dataset) => Dataset;

export const chain = (code: string, ...calls: string[]) => [code, ...calls].join("\n  .");

/** Appends operators that keep the partitions and the order of rows. */
export function narrow(rdd: Dataset, shape: Shape, ...calls: string[]): Dataset {
  return { ...rdd, code: chain(rdd.code, ...calls), shape };
}

/** Appends operators after which the partition and position of a row are unspecified. */
export function shuffled(rdd: Dataset, shape: Shape, ...calls: string[]): Dataset {
  return { code: chain(rdd.code, ...calls), shape, effects: "trace", isSequential: false };
}

/** The input of a function for which the number of calls is unspecified. */
export const pure = (shape: Shape): Input => ({ shape, effects: "none" });

export const derivedShape = (f: Functions, from: Shape) => rowShape(f.choices, termsIn("", from));

export const mapTo = (f: Functions, rdd: Dataset, to: Shape) => narrow(rdd, to, `map(${f.unary(rdd, to)})`);

export const map: Step = (f, rdd) => mapTo(f, rdd, derivedShape(f, rdd.shape));

export const filter: Step = (f, rdd) => narrow(rdd, rdd.shape, `filter(${f.unary(rdd, BOOLEAN)})`);

export const cache: Step = (f, rdd) => {
  f.boundary();
  return rdd.code.endsWith("cache()") ? rdd : narrow(rdd, rdd.shape, "cache()");
};

/** For operators that may compute their input more than once, which would repeat its effects. */
export const computedOnce: Step = (f, rdd) => (f.hasEffects ? cache(f, rdd) : rdd);

/** Assigns the RDD to a variable, so that it can be used twice. */
export const named: Step = (f, rdd) => ({ ...rdd, code: f.names.declare(rdd.code) });

/** The input of an aggregation: rows of the given shape, straight from a function or from a cache. */
export function prepared(f: Functions, rdd: Dataset, to: Shape): Dataset {
  const mapped = mapTo(f, rdd, to);
  const result = f.choices.favors("caches") ? f.choices.pick(cache, cache, filter)(f, mapped) : mapped;
  f.boundary();
  return result;
}
