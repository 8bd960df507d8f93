/** Set and multiset operations on RDDs. Rows are compared by value, like keys. */

import { CallSite } from "../lib/call-sites/call-site.js";
import type { NodeFactory, RddNode } from "../lineage/node.js";
import { HashPartitioner } from "../lineage/partitioner.js";
import { cartesian } from "../operators/narrow/cartesian.js";
import { keys } from "../operators/narrow/keys-values.js";
import { partitionerAwareUnion, union } from "../operators/narrow/union.js";
import { commonKeys, subtractByKey } from "../operators/shuffle/cogroup.js";
import { distinct, distinctLocally } from "../operators/shuffle/distinct.js";
import { rowAsKey } from "../operators/shuffle/row-as-key.js";
import { requirePartitions, requireSameContext } from "./arguments.js";
import { estimatedPartitions, hashPartitionerFor, type Partitioning, partitionerFor } from "./default-partitioner.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";

export abstract class SetOperations<T> extends RddBase {
  /**
   * Returns the distinct rows.
   *
   * @param numPartitions defaults to this RDD's number of partitions, in which case a known partitioner is preserved
   * and there is no shuffle
   * @example vc.parallelize([1, 2, 1]).distinct() // 1, 2 in some order
   * @throws UNSUPPORTED_KEY (from the task) for rows that cannot be compared by value
   * @see Spark's RDD.distinct
   */
  distinct(numPartitions?: number): RDD<T> {
    if (numPartitions !== undefined) requirePartitions(numPartitions, "distinct");
    const { partitioner } = this.node;
    const local =
      partitioner !== undefined && (numPartitions ?? estimatedPartitions(this)) === partitioner.numPartitions;
    const by = numPartitions === undefined ? hashPartitionerFor([this]) : new HashPartitioner(numPartitions);
    return derive(this, new CallSite("distinct"), (make, parent) =>
      local ? distinctLocally(make, parent) : distinct(make, parent, by),
    );
  }

  /**
   * Returns the rows of this RDD followed by the rows of the others, including duplicates. The partitions of all inputs
   * are concatenated, unless they all have the same partitioner. In that case the result keeps that partitioner and its
   * number of partitions.
   *
   * @example a.union(b, c)
   * @see Spark's RDD.union
   */
  union<U>(...others: readonly RDD<U>[]): RDD<T | U> {
    requireSameContext([this, ...others], "union");
    return derive(this, new CallSite("union"), (make, parent) =>
      unionNode(make, [parent, ...others.map((other) => other.node)], (node) =>
        this.services.lineage.knownPartitions(node),
      ),
    );
  }

  /**
   * Returns the distinct rows that occur in both RDDs.
   *
   * @param by defaults to the larger input's number of partitions
   * @example vc.parallelize([1, 2, 2]).intersection(vc.parallelize([2, 3])) // 2
   * @see Spark's RDD.intersection
   */
  intersection(other: RDD<T>, by?: Partitioning): RDD<T> {
    requireSameContext([this, other], "intersection");
    const partitioner =
      by === undefined ? hashPartitionerFor([this, other]) : partitionerFor([this], by, "intersection");
    return derive(this, new CallSite("intersection"), (make, parent) =>
      commonKeys(make, rowAsKey(make, parent), rowAsKey(make, other.node), partitioner),
    );
  }

  /**
   * Returns the rows that do not occur in `other`. Duplicates are kept.
   *
   * @param by defaults to this RDD's number of partitions
   * @example vc.parallelize([1, 2, 2]).subtract(vc.parallelize([1])) // 2, 2
   * @see Spark's RDD.subtract
   */
  subtract(other: RDD<T>, by?: Partitioning): RDD<T> {
    requireSameContext([this, other], "subtract");
    const partitioner = by === undefined ? hashPartitionerFor([this]) : partitionerFor([this], by, "subtract");
    return derive(this, new CallSite("subtract"), (make, parent) =>
      keys(make, subtractByKey(make, rowAsKey(make, parent), rowAsKey(make, other.node), partitioner)),
    );
  }

  /**
   * Returns the Cartesian product: `[a, b]` for every row `a` of this RDD and `b` of `other`. The result has n * m
   * partitions, where n and m are the partition counts of the inputs; the row counts multiply in the same way.
   *
   * @example vc.parallelize([1, 2]).cartesian(vc.parallelize(["a", "b"])) // [1, "a"], [1, "b"], [2, "a"], [2, "b"]
   * @see Spark's RDD.cartesian
   */
  cartesian<U>(other: RDD<U>): RDD<[T, U]> {
    requireSameContext([this, other], "cartesian");
    return derive(this, new CallSite("cartesian"), (make, parent) => cartesian(make, parent, other.node));
  }
}

/**
 * Builds a union like `SparkContext.union`. Inputs known to have no partitions are skipped, and co-partitioned inputs
 * are merged partition by partition.
 */
export function unionNode(
  make: NodeFactory,
  nodes: readonly RddNode[],
  known: (node: RddNode) => number | undefined,
): RddNode {
  const nonEmpty = nodes.filter((node) => known(node) !== 0);
  const partitioner = nonEmpty[0]?.partitioner;
  const isCopartitioned =
    partitioner !== undefined && nonEmpty.every((node) => node.partitioner?.equals(partitioner) === true);
  return isCopartitioned ? partitionerAwareUnion(make, nonEmpty) : union(make, nonEmpty);
}
