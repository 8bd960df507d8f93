/** Key-value methods that process pairs individually or return them to the driver. */

import { countsInField } from "../analysis/merge-functions.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { mapOfPairs } from "../lib/keys/key-map.js";
import { onDriver } from "../lineage/on-driver.js";
import { type Partitioner, RangePartitioner } from "../lineage/partitioner.js";
import { collectPairs } from "../operators/actions/collect-pairs.js";
import { countByKey } from "../operators/actions/count-by-key.js";
import { lookup } from "../operators/actions/lookup.js";
import { reduceByKeyLocally } from "../operators/actions/reduce-by-key-locally.js";
import { keys, values } from "../operators/narrow/keys-values.js";
import { flatMapValues, mapValues } from "../operators/narrow/map-values.js";
import { partitionBy } from "../operators/shuffle/partition-by.js";
import { requireActionOptions, requireFunction, requireRowFunction, throwInvalid } from "./arguments.js";
import { concat } from "./collecting.js";
import { type Partitioning, requirePartitioning } from "./default-partitioner.js";
import { checkCounting, mergeOfReduced, refuseMerge } from "./merge-checks.js";
import type { RDD } from "./rdd.js";
import { baseOf, copyOfArgument, derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { KeyOf, Loose, LooseValues, PairsOnly, Row, ValueOf } from "./row-types.js";

export abstract class KeyValue<T> extends RddBase {
  /**
   * Returns the key of each pair, including duplicates.
   *
   * @example vc.parallelize([["a", 1], ["b", 2]]).keys() // "a", "b"
   * @throws NOT_A_PAIR (from the task)
   * @see Spark's PairRDDFunctions.keys
   */
  keys(this: PairsOnly<T>): RDD<KeyOf<T>> {
    return derive(this, new CallSite("keys"), keys);
  }

  /**
   * Returns the value of each pair.
   *
   * @example vc.parallelize([["a", 1], ["b", 2]]).values() // 1, 2
   * @see Spark's PairRDDFunctions.values
   */
  values(this: PairsOnly<T>): RDD<ValueOf<T>> {
    return derive(this, new CallSite("values"), values);
  }

  /**
   * Returns `[key, f(value)]` for each pair. Unlike `map`, this preserves the partitioner.
   *
   * @example pairs.mapValues((n) => n * 2)
   * @see Spark's PairRDDFunctions.mapValues
   */
  mapValues<U extends Row>(this: PairsOnly<T>, f: (value: ValueOf<T>) => U): RDD<[KeyOf<T>, U]> {
    requireRowFunction(f, "mapValues");
    return derive(this, new CallSite("mapValues"), (make, parent) => mapValues(make, parent, f));
  }

  /**
   * Applies `f` to each value and pairs the key with every element of the returned iterable. Preserves the partitioner.
   *
   * @example vc.parallelize([["a", "x y"]]).flatMapValues((text) => text.split(" ")) // ["a", "x"], ["a", "y"]
   * @see Spark's PairRDDFunctions.flatMapValues
   */
  flatMapValues<U extends Row>(this: PairsOnly<T>, f: (value: ValueOf<T>) => Iterable<U>): RDD<[KeyOf<T>, U]> {
    requireRowFunction(f, "flatMapValues");
    return derive(this, new CallSite("flatMapValues"), (make, parent) => flatMapValues(make, parent, f));
  }

  /**
   * Partitions the pairs by key. Returns this RDD if it already has an equal partitioner.
   *
   * @param by a Partitioner, or a number of partitions `n`, which means `new HashPartitioner(n)`
   * @example const links = pairs.partitionBy(8).cache() // joins with it shuffle only the other side
   * @throws INVALID_PARTITIONER (from the task) if the partitioner returns an invalid partition index
   * @see Spark's PairRDDFunctions.partitionBy
   */
  partitionBy(this: PairsOnly<T>, by: Partitioning): RDD<T> {
    const rdd = baseOf(this);
    const partitioner = requirePartitioning([rdd], by, "partitionBy");
    const { partitioner: own } = rdd.node;
    if (own?.equals(partitioner) === true) return this as unknown as RDD<T>;
    return derive(this, new CallSite("partitionBy"), (make, parent) => partitionBy(make, parent, partitioner));
  }

  /**
   * Returns all pairs as a Map that compares keys by value. For duplicate keys, the last value wins.
   *
   * @example (await pairs.collectAsMap()).get("a")
   * @see Spark's PairRDDFunctions.collectAsMap
   */
  async collectAsMap(this: PairsOnly<T>, options?: ActionOptions): Promise<Map<KeyOf<T>, ValueOf<T>>> {
    requireActionOptions(options, "collectAsMap");
    const { services, node } = baseOf(this);
    const parts = await services.jobs.runJob({
      node,
      sink: collectPairs(),
      site: new CallSite("collectAsMap"),
      options,
    });
    return mapOfPairs<KeyOf<T>, ValueOf<T>>(parts);
  }

  /**
   * Returns the number of pairs for each key, as a Map that compares keys by value.
   *
   * @example await vc.parallelize([["a", 1], ["a", 2]]).countByKey() // Map { "a" => 2 }
   * @see Spark's PairRDDFunctions.countByKey
   */
  async countByKey(this: PairsOnly<T>, options?: ActionOptions): Promise<Map<KeyOf<T>, number>> {
    requireActionOptions(options, "countByKey");
    const { services, node } = baseOf(this);
    return addCounts(
      await services.jobs.runJob({ node, sink: countByKey(), site: new CallSite("countByKey"), options }),
    );
  }

  /**
   * Returns the values for `key`, in order. If the RDD has a known partitioner, only the key's partition is computed.
   *
   * @example await pairs.lookup("a")
   * @see Spark's PairRDDFunctions.lookup
   */
  async lookup(this: PairsOnly<T>, key: KeyOf<T>, options?: ActionOptions): Promise<ValueOf<T>[]> {
    requireActionOptions(options, "lookup");
    const { services, node } = baseOf(this);
    const { partitioner } = node;
    const site = new CallSite("lookup");
    const copy = copyOfArgument(services, key);
    const isUsable = partitioner !== undefined && services.plans.isUnchanged(partitioner, site);
    const partitions = (numPartitions: number) => {
      const known =
        numPartitions > 0 &&
        isUsable &&
        (!(partitioner instanceof RangePartitioner) || partitioner.bounds !== undefined);
      return known
        ? [partitionOfKey(copy, partitioner, site)]
        : Array.from({ length: numPartitions }, (_, index) => index);
    };
    return concat(await services.jobs.runJob({ node, sink: lookup(copy), partitions, site, options }));
  }

  /**
   * Merges the values of each key with `f` and returns the result to the driver as a Map that compares keys by value.
   * Each partition is reduced on its executor first.
   *
   * @example await counts.reduceByKeyLocally((a, b) => a + b)
   * @see Spark's PairRDDFunctions.reduceByKeyLocally
   */
  reduceByKeyLocally(
    this: LooseValues<T>,
    f: (a: Loose<ValueOf<T>>, b: Loose<ValueOf<T>>) => Loose<ValueOf<T>>,
    options?: ActionOptions,
  ): Promise<Map<KeyOf<T>, Loose<ValueOf<T>>>>;
  reduceByKeyLocally(
    this: PairsOnly<T>,
    f: (a: ValueOf<T>, b: ValueOf<T>) => ValueOf<T>,
    options?: ActionOptions,
  ): Promise<Map<KeyOf<T>, ValueOf<T>>>;
  async reduceByKeyLocally(
    this: RddBase,
    f: (a: never, b: never) => unknown,
    options?: ActionOptions,
  ): Promise<Map<never, never>> {
    requireFunction(f, "reduceByKeyLocally");
    requireActionOptions(options, "reduceByKeyLocally");
    const { services, node } = baseOf(this);
    const site = new CallSite("reduceByKeyLocally");
    let counting = countsInField(f) ? checkCounting(baseOf(this), f, site) : undefined;
    const parts = await services.jobs.runJob({ node, sink: reduceByKeyLocally(f), site, options });
    const { first, next } = mergeOfReduced(services, f, site);
    const merge = (total: unknown, sent: unknown) => {
      refuseMerge(services, counting, [total, sent]);
      counting = undefined;
      return next(total, sent);
    };
    return mapOfPairs(parts, merge, first) as Map<never, never>;
  }
}

/** Calls the partitioner on the driver and returns the validated partition index of a key. */
function partitionOfKey(key: unknown, partitioner: Partitioner, site: CallSite): number {
  const { numPartitions } = partitioner;
  const partition = onDriver((of: Partitioner, what: unknown) => of.getPartition(what), site)(partitioner, key);
  if (Number.isInteger(partition) && (partition as number) >= 0 && (partition as number) < numPartitions)
    return partition as number;
  return throwInvalid(
    `getPartition returned ${String(partition)}; it must return an integer from 0 to ${numPartitions - 1}`,
    "INVALID_PARTITIONER",
  );
}

/** Sums the `[key, count]` rows of several partitions into one Map. */
export function addCounts<K>(parts: readonly (readonly unknown[])[]): Map<K, number> {
  return mapOfPairs<K, number>(parts, (a, b) => a + b);
}
