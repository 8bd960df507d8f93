/** The best matches of every user or item, found by comparing blocks of factors in pairs. */

import { RDD, TaskContext, VolleyError } from "volley";
import { checkOptions } from "volley/extend";
import { showValue, warnOnce } from "volley/internal";
import { compareIds, type Id, idKey, readId } from "../data/columns.js";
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
  /** The best first. Without `exclude`, they may include pairs that were rated in training. */
  readonly recommendations: Recommendation<Recommended>[];
}

/** The options of `recommendForAllUsers` and its siblings. */
export interface RecommendOptions<Row> {
  /** Rows with the columns of users and items, such as those given to `fit`. None of their pairs is recommended. */
  readonly exclude?: RDD<Row> | undefined;
}

/** The side for which to recommend, and the side to recommend from. */
export interface Sides {
  readonly own: RDD<Factor>;
  readonly ownCol: string;
  readonly others: RDD<Factor>;
  readonly otherCol: string;
}

/** A factor, and the ids of the other side that it must not be recommended. */
type Candidate = Factor & { readonly excluded?: Id[] };

interface FactorChunk {
  readonly ids: Id[];
  readonly factors: Float64Array;
  readonly excluded: Id[][];
}

const FACTORS_PER_CHUNK = 4096;

export function recommend(
  name: string,
  sides: Sides,
  n: number,
  options: RecommendOptions<unknown> = {},
): RDD<Recommendations> {
  if (!Number.isSafeInteger(n) || n < 1)
    throw new VolleyError("INVALID_ARGUMENT", `${name} takes a whole number of at least 1, not ${showValue(n)}`);
  checkOptions(options, name, {
    exclude: [(value) => value instanceof RDD, "an RDD. For a DataFrame, pass await df.rdd()"],
  });
  const { own, ownCol, others, otherCol } = sides;
  const excluded = options.exclude?.map(withArgs(readPair, [ownCol, otherCol] as const));
  const candidates = excluded === undefined ? own : own.keyBy(keyOfFactor).cogroup(excluded).flatMap(withExcluded);
  const pack = (factors: RDD<Candidate>) => applyKernel(name, factors, packFactors, undefined);
  return pack(candidates)
    .cartesian(pack(others))
    .flatMap(withArgs(bestInChunk, n))
    .reduceByKey(withArgs(mergeBest, n), own.context.defaultParallelism)
    .map(toRecommendations);
}

/** Returns the factors of the ids in `subset`, each once. Its rows are ids, or have them in `column`. */
export function factorsOfSubset(factors: RDD<Factor>, subset: RDD<unknown>, column: string): RDD<Factor> {
  return factors
    .keyBy(keyOfFactor)
    .cogroup(subset.map(withArgs(markId, column)))
    .flatMap(ifMarked);
}

function keyOfFactor({ id }: Factor): Id {
  return idKey(id);
}

function markId(column: string, row: unknown): [Id, true] {
  return [readId(typeof row === "object" ? row : { [column]: row }, column), true];
}

function ifMarked([, [factors, marks]]: [Id, [Factor[], true[]]]): Factor[] {
  return marks.length > 0 ? factors : [];
}

function readPair([ownCol, otherCol]: readonly [string, string], row: unknown): [Id, Id] {
  return [readId(row, ownCol), readId(row, otherCol)];
}

function withExcluded([, [factors, excluded]]: [Id, [Factor[], Id[]]]): Candidate[] {
  return factors.map((factor) => ({ ...factor, excluded }));
}

function packFactors(_: undefined, emit: (chunk: FactorChunk) => void): Consumer<Candidate> {
  return inChunks(FACTORS_PER_CHUNK, (rows) =>
    emit({
      ids: rows.map(({ id }) => id),
      factors: new Float64Array(rows.flatMap(({ features }) => features)),
      excluded: rows.map(({ excluded = [] }) => excluded),
    }),
  );
}

function bestFirst(a: Recommendation, b: Recommendation): number {
  return b.rating - a.rating || compareIds(a.id, b.id);
}

function* bestInChunk(n: number, [own, others]: [FactorChunk, FactorChunk]): Generator<[Id, Recommendation[]]> {
  const rank = own.factors.length / own.ids.length;
  const keyToPosition = new Map(others.ids.map((id, position) => [idKey(id), position]));
  warnOfOtherType(own.excluded.find((ids) => ids.length > 0)?.[0], others.ids);
  // For each of the others, the index of the last factor that excludes it.
  const excludedFor = new Int32Array(others.ids.length).fill(-1);
  for (const [index, id] of own.ids.entries()) {
    TaskContext.get()?.signal.throwIfAborted();
    for (const excluded of own.excluded[index] ?? []) {
      const position = keyToPosition.get(excluded);
      if (position !== undefined) excludedFor[position] = index;
    }
    let best: Recommendation[] = [];
    let cutoff = -Infinity;
    for (let other = 0; other < others.ids.length; other++) {
      if (excludedFor[other] === index) continue;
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

/** Ids from a CSV file are often strings where those of the model are numbers, and then nothing would be left out. */
function warnOfOtherType(excluded: Id | undefined, known: readonly Id[]): void {
  if (excluded === undefined || known.some((id) => (typeof id === "string") === (typeof excluded === "string"))) return;
  const types =
    typeof excluded === "string"
      ? "strings, but those of the model are numbers"
      : "numbers, but those of the model are strings";
  warnOnce(
    "TYPES_DIFFER",
    `The ids in exclude are ${types}, so they exclude nothing. Convert one side, as in Number(id) or String(id).`,
  );
}

function mergeBest(n: number, a: Recommendation[], b: Recommendation[]): Recommendation[] {
  return [...a, ...b].sort(bestFirst).slice(0, n);
}

function toRecommendations([id, recommendations]: [Id, Recommendation[]]): Recommendations {
  return { id, recommendations };
}
