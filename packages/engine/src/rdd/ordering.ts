/** Methods that depend on an ordering of rows or keys: sorting, key ranges, top-k, minimum and maximum. */

import { checkOptions } from "../lib/arguments/check-options.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { compareValues } from "../lib/keys/ordering.js";
import { markDefaultCount } from "../lineage/default-count.js";
import type { RddNode } from "../lineage/node.js";
import { comparatorOnDriver } from "../lineage/on-driver.js";
import { type Compare, RangePartitioner } from "../lineage/partitioner.js";
import { extreme } from "../operators/actions/extreme.js";
import { smallest } from "../operators/actions/smallest.js";
import { filterByRange, rangePartitions } from "../operators/narrow/filter-by-range.js";
import { keyBy, values } from "../operators/narrow/keys-values.js";
import { partitionBy } from "../operators/shuffle/partition-by.js";
import {
  requireActionOptions,
  requireCompare,
  requireInteger,
  requireKey,
  requirePartitions,
  throwInvalid,
  throwInvalidAt,
} from "./arguments.js";
import { concat } from "./collecting.js";
import { estimatedPartitions, type Partitioning, requirePartitioning } from "./default-partitioner.js";
import type { RDD } from "./rdd.js";
import { baseOf, copyOfArgument, derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { Comparator, KeyOf, PairsOnly, Row } from "./row-types.js";

/** Options for sorting by keys of type K. */
export interface SortOptions<K> {
  /** Set to false to sort in descending order. Defaults to true. */
  readonly ascending?: boolean | undefined;
  /** The maximum number of output partitions. Defaults to the input's number of partitions. */
  readonly numPartitions?: number | undefined;
  /**
   * Compares two keys and returns a negative number if `a` comes first. The default orders numbers numerically (NaN
   * last), strings by code unit, arrays element by element, and so on.
   */
  readonly compare?: ((a: K, b: K) => number) | undefined;
}

/** Checks the options of a sort; `names` are the options that the method accepts. */
function requireSortOptions(
  options: SortOptions<never>,
  method: string,
  names: readonly (keyof SortOptions<never>)[] = ["ascending", "numPartitions", "compare"],
): { ascending: boolean; compare: Compare | undefined } {
  if (typeof options === "boolean")
    throwInvalid(`${method} takes its options by name: { ascending: ${String(options)} }`);
  checkOptions(options, method, names);
  const { ascending = true, numPartitions, compare } = options;
  if (typeof ascending !== "boolean") throwInvalid(`${method}: ascending must be true or false`);
  if (numPartitions !== undefined) requirePartitions(numPartitions, method);
  requireCompare(compare, method);
  return { ascending, compare };
}

/** Creates the range partitioner for sorting the pairs of `node`. Its bounds are sampled when an action needs them. */
function createSortPartitioner(
  rdd: RddBase,
  node: RddNode,
  options: SortOptions<never>,
  ascending: boolean,
): RangePartitioner {
  const { numPartitions, compare } = options;
  const source = { node, keyOf: undefined, sameCount: numPartitions === undefined };
  const partitioner = new RangePartitioner(numPartitions ?? estimatedPartitions(rdd), source, ascending, compare);
  return numPartitions === undefined ? markDefaultCount(partitioner) : partitioner;
}

export abstract class Ordering<T> extends RddBase {
  /**
   * Sorts the rows by the result of `key`. Each partition holds a sorted range of keys, and the sort is stable. The
   * ranges are determined by sampling when an action runs.
   *
   * @example counts.sortBy(([, n]) => n, { ascending: false })
   * @throws INVALID_ARGUMENT; UNSUPPORTED_KEY (from the task) for keys without a default order
   * @see Spark's RDD.sortBy
   */
  sortBy<K extends Row>(key: (row: T) => K, options: SortOptions<K> = {}): RDD<T> {
    requireKey(key, "sortBy");
    const order = requireSortOptions(options, "sortBy");
    return derive(this, new CallSite("sortBy"), (make, parent) => {
      const keyed = keyBy(make, parent, key);
      const ranges = createSortPartitioner(this, keyed, options, order.ascending);
      const sharesKeys = this.services.optimizations.has("sharedSortKeys");
      return values(make, partitionBy(make, keyed, ranges, { order, separateKeys: true, sharesKeys }));
    });
  }

  /**
   * Returns the `n` smallest rows in ascending order.
   *
   * @example await numbers.takeOrdered(3) // the three smallest
   * @throws INVALID_ARGUMENT if `n` is negative or not an integer
   * @see Spark's RDD.takeOrdered
   */
  async takeOrdered<C extends (a: T, b: T) => number>(
    n: number,
    compare?: Comparator<C>,
    options?: ActionOptions,
  ): Promise<T[]> {
    return takeSmallest<T>(this, n, compare, false, new CallSite("takeOrdered"), options);
  }

  /**
   * Returns the `n` largest rows in descending order.
   *
   * @example await counts.top(10, ([, a], [, b]) => a - b)
   * @throws INVALID_ARGUMENT
   * @see Spark's RDD.top
   */
  async top<C extends (a: T, b: T) => number>(
    n: number,
    compare?: Comparator<C>,
    options?: ActionOptions,
  ): Promise<T[]> {
    return takeSmallest<T>(this, n, compare, true, new CallSite("top"), options);
  }

  /**
   * Returns the largest row. In a tie, the first one wins.
   *
   * @example await counts.max(([, a], [, b]) => a - b)
   * @throws EMPTY_COLLECTION
   * @see Spark's RDD.max
   */
  async max<C extends (a: T, b: T) => number>(compare?: Comparator<C>, options?: ActionOptions): Promise<T> {
    return findExtreme<T>(this, compare, 1, new CallSite("max"), options);
  }

  /**
   * Returns the smallest row. In a tie, the first one wins.
   *
   * @example await numbers.min()
   * @throws EMPTY_COLLECTION
   * @see Spark's RDD.min
   */
  async min<C extends (a: T, b: T) => number>(compare?: Comparator<C>, options?: ActionOptions): Promise<T> {
    return findExtreme<T>(this, compare, -1, new CallSite("min"), options);
  }

  /**
   * Sorts the pairs by key, so that each partition holds a sorted range of keys. The ranges are determined by sampling
   * when an action runs. If there are few keys, the result may have fewer partitions than requested.
   *
   * @example pairs.sortByKey({ ascending: false })
   * @throws INVALID_ARGUMENT; UNSUPPORTED_KEY (from the task) for keys without a default order
   * @see Spark's OrderedRDDFunctions.sortByKey
   */
  sortByKey(this: PairsOnly<T>, options: SortOptions<KeyOf<T>> = {}): RDD<T> {
    const order = requireSortOptions(options, "sortByKey");
    const rdd = baseOf(this);
    const partitioner = createSortPartitioner(rdd, rdd.node, options, order.ascending);
    return derive(this, new CallSite("sortByKey"), (make, parent) => partitionBy(make, parent, partitioner, { order }));
  }

  /**
   * Partitions the pairs by key and sorts each partition by key. This is cheaper than sorting after `partitionBy`.
   *
   * @param by a Partitioner, or a number of hash partitions
   * @param options the order within each partition: `ascending` and `compare`, as in `sortByKey`
   * @example events.repartitionAndSortWithinPartitions(new ByUser(8)) // keys [user, time]: a secondary sort
   * @see Spark's OrderedRDDFunctions.repartitionAndSortWithinPartitions
   */
  repartitionAndSortWithinPartitions(
    this: PairsOnly<T>,
    by: Partitioning,
    options: Omit<SortOptions<KeyOf<T>>, "numPartitions"> = {},
  ): RDD<T> {
    const partitioner = requirePartitioning([baseOf(this)], by, "repartitionAndSortWithinPartitions");
    const order = requireSortOptions(options, "repartitionAndSortWithinPartitions", ["ascending", "compare"]);
    return derive(this, new CallSite("repartitionAndSortWithinPartitions"), (make, parent) =>
      partitionBy(make, parent, partitioner, { order }),
    );
  }

  /**
   * Returns the pairs whose keys are between `lower` and `upper`, inclusive. If the RDD has a RangePartitioner, as it
   * does after `sortByKey`, only the partitions that may contain such keys are computed.
   *
   * @example sorted.filterByRange("k", "m")
   * @see Spark's OrderedRDDFunctions.filterByRange
   */
  filterByRange(this: PairsOnly<T>, lower: KeyOf<T>, upper: KeyOf<T>): RDD<T> {
    const [from, to] = [lower, upper].map((key) => copyOfArgument(baseOf(this).services, key));
    return derive(this, new CallSite("filterByRange"), (make, parent) => {
      const { partitioner } = parent;
      const ranges = partitioner instanceof RangePartitioner ? partitioner : undefined;
      // A user's comparator may read variables that have changed since the rows were placed.
      const isPruned = ranges !== undefined && ranges.compare === undefined;
      const pruned = isPruned ? rangePartitions(make, parent, ranges, from, to) : parent;
      return filterByRange(make, pruned, { lower: from, upper: to, compare: ranges?.compare });
    });
  }
}

type CompareRows = (a: unknown, b: unknown) => number;

/**
 * Returns the comparator for merging task results on the driver. A single row is compared with itself, so that a user
 * comparator that does not return a number is still detected.
 */
function driverOrder(compare: Compare | undefined, site: CallSite, found: readonly unknown[]): CompareRows {
  if (compare === undefined) return compareValues;
  const order = comparatorOnDriver(compare, site);
  if (found.length === 1) order(found[0], found[0]);
  return order;
}

async function takeSmallest<T>(
  { services, node }: RddBase,
  n: number,
  compare: Compare | undefined,
  descending: boolean,
  site: CallSite,
  options: ActionOptions | undefined,
): Promise<T[]> {
  requireInteger(n, site.operator, "n", 0);
  requireCompare(compare, site.operator);
  requireActionOptions(options, site.operator);
  if (n === 0) return [];
  const rows = concat<T>(await services.jobs.runJob({ node, sink: smallest(n, compare, descending), site, options }));
  const order = driverOrder(compare, site, rows);
  // Rows are boxed because Array.prototype.sort puts `undefined` last without calling the comparator.
  const boxes = rows.map((row) => ({ row }));
  boxes.sort(descending ? (a, b) => order(b.row, a.row) : (a, b) => order(a.row, b.row));
  return boxes.slice(0, n).map(({ row }) => row);
}

async function findExtreme<T>(
  { services, node }: RddBase,
  compare: Compare | undefined,
  sign: 1 | -1,
  site: CallSite,
  options: ActionOptions | undefined,
): Promise<T> {
  requireCompare(compare, site.operator);
  requireActionOptions(options, site.operator);
  const rows = concat<T>(await services.jobs.runJob({ node, sink: extreme(compare, sign), site, options }));
  if (rows.length === 0)
    throwInvalidAt(
      site,
      `${site.operator} was called on an empty RDD; use takeOrdered(1) or top(1) to get an empty array instead`,
      "EMPTY_COLLECTION",
    );
  const order = driverOrder(compare, site, rows);
  return rows.reduce((best, row) => (sign * order(row, best) > 0 ? row : best));
}
