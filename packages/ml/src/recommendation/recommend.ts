/** The best matches of every user or item, found by comparing blocks of factors in pairs. */

import { type RDD, TaskContext, VolleyError } from "volley";
import { showValue } from "volley/extend";
import { compareIds, type Id } from "../data/columns.js";
import { applyKernel, type Consumer, inChunks, withArgs } from "../tasks/kernel.js";
import type { Factor } from "./factorize.js";

/** A recommended item or user. */
export interface Recommendation<Key = Id> {
  /** The item or the user. */
  readonly id: Key;
  /** The predicted rating. */
  readonly rating: number;
}

/** The recommendations for one user or item. */
export interface Recommendations<Key = Id, Recommended = Id> {
  /** The user or the item that they are for. */
  readonly id: Key;
  /** The best first. They may include pairs that were rated in training. */
  readonly recommendations: Recommendation<Recommended>[];
}

interface FactorChunk {
  readonly ids: Id[];
  readonly factors: Float64Array;
}

const FACTORS_PER_CHUNK = 4096;

export function recommendForAll(name: string, own: RDD<Factor>, others: RDD<Factor>, n: number): RDD<Recommendations> {
  if (!Number.isSafeInteger(n) || n < 1)
    throw new VolleyError("INVALID_ARGUMENT", `${name} takes a whole number of at least 1, not ${showValue(n)}`);
  const pack = (factors: RDD<Factor>) => applyKernel(name, factors, packFactors, undefined);
  return pack(own)
    .cartesian(pack(others))
    .flatMap(withArgs(bestInChunk, n))
    .reduceByKey(withArgs(mergeBest, n), own.context.defaultParallelism)
    .map(toRecommendations);
}

function packFactors(_: undefined, emit: (chunk: FactorChunk) => void): Consumer<Factor> {
  return inChunks(FACTORS_PER_CHUNK, (rows) =>
    emit({ ids: rows.map(({ id }) => id), factors: new Float64Array(rows.flatMap(({ features }) => features)) }),
  );
}

function bestFirst(a: Recommendation, b: Recommendation): number {
  return b.rating - a.rating || compareIds(a.id, b.id);
}

function* bestInChunk(n: number, [own, others]: [FactorChunk, FactorChunk]): Generator<[Id, Recommendation[]]> {
  const rank = own.factors.length / own.ids.length;
  for (const [index, id] of own.ids.entries()) {
    TaskContext.get()?.signal.throwIfAborted();
    let best: Recommendation[] = [];
    let cutoff = -Infinity;
    for (let other = 0; other < others.ids.length; other++) {
      let rating = 0;
      for (let i = 0; i < rank; i++) rating += own.factors[index * rank + i]! * others.factors[other * rank + i]!;
      // Sorting only when the list has doubled keeps the cost per candidate low.
      if (rating < cutoff || best.push({ id: others.ids[other]!, rating }) < 2 * n) continue;
      best = mergeBest(n, best, []);
      cutoff = best.at(-1)!.rating;
    }
    yield [id, mergeBest(n, best, [])];
  }
}

function mergeBest(n: number, a: Recommendation[], b: Recommendation[]): Recommendation[] {
  return [...a, ...b].sort(bestFirst).slice(0, n);
}

function toRecommendations([id, recommendations]: [Id, Recommendation[]]): Recommendations {
  return { id, recommendations };
}
