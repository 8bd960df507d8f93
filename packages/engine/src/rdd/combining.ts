/** Key-value transformations that group or aggregate the values of each key. */

import { countsInField } from "../analysis/merge-functions.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { selectValues } from "../operators/narrow/select-values.js";
import { combineByKey } from "../operators/shuffle/combine-by-key.js";
import { groupByKey } from "../operators/shuffle/group-by-key.js";
import { summarizeByKey } from "../operators/shuffle/summarize-by-key.js";
import { rejectIndexParameter, requireBoolean, requireFunction } from "./arguments.js";
import { type Partitioning, partitionerFor } from "./default-partitioner.js";
import { checkCounting } from "./merge-checks.js";
import { ownZero } from "./own-zero.js";
import type { RDD } from "./rdd.js";
import { baseOf, copyOfArgument, derive, RddBase } from "./rdd-base.js";
import type { KeyOf, Loose, LooseValues, LooseZero, PairsOnly, Row, ValueOf } from "./row-types.js";
import { type Aggregate, describeSummary, type Summarizer, type Summary } from "./summarizer.js";

type Merge = (a: never, b: never) => unknown;

export abstract class Combining<T> extends RddBase {
  /**
   * Computes counts, sums, means, quantiles, top rows and other aggregates of each key's values in one pass, and returns
   * `[key, summary]` pairs. `describe` runs once, on the driver, and names the fields of a summary. Values are combined on
   * the map side first. See docs/guide/summaries.md. Not in Spark.
   *
   * @param by the number of partitions, or a Partitioner; defaults to this RDD's partitioner or number of partitions
   * @example pairs.summarizeByKey((s) => ({ n: s.count(), median: s.quantile(0.5), largest: s.top(3) }))
   * @throws NOT_A_PAIR, NOT_A_NUMBER, UNSUPPORTED_KEY (from the task)
   */
  summarizeByKey<S extends Record<string, Aggregate<unknown>>>(
    this: PairsOnly<T>,
    describe: (s: Summarizer<ValueOf<T>, never>) => S,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, Summary<S>]> {
    const { fields, selectors } = describeSummary(describe, "summarizeByKey");
    const partitioner = partitionerFor([baseOf(this)], by, "summarizeByKey");
    return derive(this, new CallSite("summarizeByKey"), (make, parent) =>
      summarizeByKey(make, selectValues(make, parent, { selectors, isKeyed: true }), { fields, partitioner }),
    );
  }

  /**
   * Merges the values of each key with `f`, which should be associative, and returns `[key, value]` pairs. Values are
   * combined on the map side first, so a map task sends one value per key. There is no shuffle if the RDD is already
   * partitioned by the target partitioner. A function that counts with `a.n + 1` and never reads `b.n` cannot merge partial
   * results. Every value is then shuffled, and `f` gets them one by one, in the order of the rows.
   *
   * @param by the number of partitions, or a Partitioner; defaults to this RDD's partitioner or number of partitions
   * @example words.map((word) => [word, 1]).reduceByKey((a, b) => a + b)
   * @throws NOT_A_PAIR, UNSUPPORTED_KEY (from the task)
   * @throws MERGE_DEPENDS_ON_PARTITIONS if partial results are merged, and `f` is found not to be associative
   * @see Spark's PairRDDFunctions.reduceByKey
   */
  reduceByKey(
    this: LooseValues<T>,
    f: (a: Loose<ValueOf<T>>, b: Loose<ValueOf<T>>) => Loose<ValueOf<T>>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, Loose<ValueOf<T>>]>;
  reduceByKey(
    this: PairsOnly<T>,
    f: (a: ValueOf<T>, b: ValueOf<T>) => ValueOf<T>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, ValueOf<T>]>;
  reduceByKey(this: RddBase, f: Merge, by?: Partitioning): RDD<never> {
    requireFunction(f, "reduceByKey");
    rejectIndexParameter(f, "reduceByKey", 2);
    const partitioner = partitionerFor([baseOf(this)], by, "reduceByKey");
    const site = new CallSite("reduceByKey");
    const neverMerges = countsInField(f);
    const refusal = neverMerges ? undefined : checkCounting(this, f, site);
    const aggregator = {
      create: undefined,
      mergeValue: f,
      mergeCombiners: f,
      ...(neverMerges && { neverMerges }),
      ...(refusal && { refusal }),
    };
    return derive(this, site, (make, parent) => combineByKey(make, parent, aggregator, partitioner, !neverMerges));
  }

  /**
   * Groups the values of each key into one array and returns `[key, values]` pairs. This shuffles every row and holds
   * all values of a key in memory, so prefer `summarizeByKey` or `reduceByKey` for aggregations.
   *
   * @example vc.parallelize([["a", 1], ["b", 2], ["a", 3]]).groupByKey() // ["a", [1, 3]], ["b", [2]]
   * @see Spark's PairRDDFunctions.groupByKey
   */
  groupByKey(this: PairsOnly<T>, by?: Partitioning): RDD<[KeyOf<T>, ValueOf<T>[]]> {
    const partitioner = partitionerFor([baseOf(this)], by, "groupByKey");
    return derive(this, new CallSite("groupByKey"), (make, parent) => groupByKey(make, parent, partitioner));
  }

  /**
   * Combines the values of each key and returns `[key, combiner]` pairs. `create` turns a key's first value in a
   * partition into a combiner, `mergeValue` adds a value to a combiner, and `mergeCombiners` merges combiners from
   * different partitions.
   *
   * @param mapSideCombine if false, every value is shuffled and all merging happens on the reduce side
   * @example pairs.combineByKey((v) => [v], (list, v) => [...list, v], (a, b) => [...a, ...b])
   * @see Spark's PairRDDFunctions.combineByKey
   */
  combineByKey<C extends Row>(
    this: PairsOnly<T>,
    create: (value: ValueOf<T>) => C,
    mergeValue: (combiner: Loose<C>, value: ValueOf<T>) => Loose<C>,
    mergeCombiners: (a: Loose<C>, b: Loose<C>) => Loose<C>,
    by?: Partitioning,
    mapSideCombine = true,
  ): RDD<[KeyOf<T>, Loose<C>]> {
    for (const f of [create, mergeValue, mergeCombiners]) requireFunction(f, "combineByKey", "three functions");
    requireBoolean(mapSideCombine, "combineByKey", "mapSideCombine");
    const partitioner = partitionerFor([baseOf(this)], by, "combineByKey");
    const aggregator = { create, mergeValue, mergeCombiners };
    return derive(this, new CallSite("combineByKey"), (make, parent) =>
      combineByKey(make, parent, aggregator, partitioner, mapSideCombine),
    );
  }

  /**
   * Aggregates the values of each key and returns `[key, result]` pairs. `seqOp` folds values into a copy of `zero`
   * within each partition, and `combOp` merges the partition results. `zero` is cloned for each key, so it is safe to
   * mutate.
   *
   * @example pairs.aggregateByKey([0, 0], ([sum, n], v) => [sum + v, n + 1], (a, b) => [a[0] + b[0], a[1] + b[1]])
   * @see Spark's PairRDDFunctions.aggregateByKey
   */
  aggregateByKey<U extends Row>(
    this: PairsOnly<T>,
    zero: U,
    seqOp: (total: LooseZero<U, ValueOf<T>>, value: ValueOf<T>) => LooseZero<U, ValueOf<T>>,
    combOp: (a: LooseZero<U, ValueOf<T>>, b: LooseZero<U, ValueOf<T>>) => LooseZero<U, ValueOf<T>>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, LooseZero<U, ValueOf<T>>]> {
    for (const f of [seqOp, combOp]) requireFunction(f, "aggregateByKey", "two functions");
    return foldIntoZero(this, "aggregateByKey", zero, seqOp, combOp, by);
  }

  /**
   * Merges the values of each key with `op` and returns `[key, result]` pairs. Each key starts from a copy of `zero` in
   * each partition, and `op` also merges the results of partitions. Volley warns if merging one into `zero` changes it.
   *
   * @example pairs.foldByKey(0, (a, b) => a + b)
   * @see Spark's PairRDDFunctions.foldByKey
   */
  foldByKey(
    this: LooseValues<T>,
    zero: Loose<ValueOf<T>>,
    op: (a: Loose<ValueOf<T>>, b: Loose<ValueOf<T>>) => Loose<ValueOf<T>>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, Loose<ValueOf<T>>]>;
  foldByKey(
    this: PairsOnly<T>,
    zero: ValueOf<T>,
    op: (a: ValueOf<T>, b: ValueOf<T>) => ValueOf<T>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, ValueOf<T>]>;
  foldByKey(this: RddBase, zero: unknown, op: Merge, by?: Partitioning): RDD<never> {
    requireFunction(op, "foldByKey");
    return foldIntoZero(this, "foldByKey", zero, op, op, by);
  }
}

function foldIntoZero<U>(
  rdd: unknown,
  method: string,
  zero: unknown,
  seqOp: Merge,
  combOp: Merge,
  by: Partitioning | undefined,
): RDD<U> {
  const partitioner = partitionerFor([baseOf(rdd)], by, method);
  const value = copyOfArgument(baseOf(rdd).services, ownZero(zero, [seqOp, combOp]));
  const site = new CallSite(method);
  const refusal = checkCounting(baseOf(rdd), combOp, site);
  const checksZero = method === "foldByKey";
  const aggregator = {
    create: undefined,
    zero: { value },
    checksZero,
    mergeValue: seqOp,
    mergeCombiners: combOp,
    ...(refusal && { refusal }),
  };
  return derive(rdd, site, (make, parent) => combineByKey(make, parent, aggregator, partitioner));
}
