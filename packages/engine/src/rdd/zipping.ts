/** Methods that zip RDDs together or number their rows. */

import { requireArgumentCount } from "../lib/arguments/argument-count.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { zip, zipPartitions } from "../operators/narrow/zip-partitions.js";
import { zipWithIndex, zipWithUniqueId } from "../operators/narrow/zip-with-index.js";
import { requireBoolean, requireFunction, requireSameContext, throwInvalid } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";
import type { Row } from "./row-types.js";

export abstract class Zipping<T> extends RddBase {
  /**
   * Returns `[a, b]` for the rows at the same position in both RDDs. The RDDs must have the same number of partitions
   * and the same number of rows in each partition.
   *
   * @example rows.zip(rows.map(score)) // RDD<[Row, number]>
   * @throws UNEQUAL_PARTITIONS when the action runs
   * @see Spark's RDD.zip
   */
  zip<U>(other: RDD<U>): RDD<[T, U]> {
    requireSameContext([this, other], "zip");
    return derive(this, new CallSite("zip"), (make, parent) => zip(make, parent, other.node));
  }

  /**
   * Calls `f` with one iterator for each RDD, all over the same partition, and returns the rows that `f` produces. The RDDs
   * must have the same number of partitions, but may have different numbers of rows. Pass `preservesPartitioning` if
   * the output is pairs whose keys stay in their partitions; the result then keeps this RDD's partitioner.
   * Do not mutate a row after yielding it.
   *
   * @example a.zipPartitions(b, (as, bs) => [[[...as].length, [...bs].length]])
   * @throws UNEQUAL_PARTITIONS when the action runs
   * @see Spark's RDD.zipPartitions
   */
  zipPartitions<B, U extends Row>(
    b: RDD<B>,
    f: (as: IterableIterator<T>, bs: IterableIterator<B>) => Iterable<U>,
    preservesPartitioning?: boolean,
  ): RDD<U>;
  zipPartitions<B, C, U extends Row>(
    b: RDD<B>,
    c: RDD<C>,
    f: (as: IterableIterator<T>, bs: IterableIterator<B>, cs: IterableIterator<C>) => Iterable<U>,
    preservesPartitioning?: boolean,
  ): RDD<U>;
  zipPartitions<B, C, D, U extends Row>(
    b: RDD<B>,
    c: RDD<C>,
    d: RDD<D>,
    f: (
      as: IterableIterator<T>,
      bs: IterableIterator<B>,
      cs: IterableIterator<C>,
      ds: IterableIterator<D>,
    ) => Iterable<U>,
    preservesPartitioning?: boolean,
  ): RDD<U>;
  zipPartitions(...args: never[]): RDD<never> {
    const count = args.findIndex((arg) => typeof arg === "function");
    const [f, preservesPartitioning = false, ...surplus]: unknown[] = args.slice(count);
    const others = args.slice(0, count) as RddBase[];
    requireFunction(f, "zipPartitions", "other RDDs and then a function");
    requireBoolean(preservesPartitioning, "zipPartitions", "preservesPartitioning");
    requireArgumentCount(args, args.length - surplus.length, "zipPartitions");
    if (others.length === 0) throwInvalid("zipPartitions takes at least one other RDD");
    requireSameContext([this, ...others], "zipPartitions");
    return derive(this, new CallSite("zipPartitions"), (make, parent) =>
      zipPartitions(
        make,
        [parent, ...others.map((other) => other.node)],
        f as (...iterators: never[]) => unknown,
        preservesPartitioning,
      ),
    );
  }

  /**
   * Returns `[row, index]` pairs, numbering the rows from 0 across all partitions. With more than one partition, an
   * action first runs an extra job to count the rows.
   *
   * @example lines.zipWithIndex().filter(([, index]) => index > 0) // without the first line
   * @see Spark's RDD.zipWithIndex
   */
  zipWithIndex(): RDD<[T, number]> {
    return derive(this, new CallSite("zipWithIndex"), zipWithIndex);
  }

  /**
   * Returns `[row, id]` pairs, where row k of partition p gets the id k * n + p and n is the number of partitions. The
   * ids are unique but may have gaps. No job is needed to count the rows.
   *
   * @example rows.zipWithUniqueId().map(([row, id]) => ({ id, ...row }))
   * @see Spark's RDD.zipWithUniqueId
   */
  zipWithUniqueId(): RDD<[T, number]> {
    return derive(this, new CallSite("zipWithUniqueId"), zipWithUniqueId);
  }
}
