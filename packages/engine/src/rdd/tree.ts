/**
 * Actions that merge partition results in several rounds on the executors, so that the driver receives only a few
 * values regardless of the number of partitions.
 */

import { CallSite } from "../lib/call-sites/call-site.js";
import { checkedAt } from "../lib/call-sites/call-site-errors.js";
import type { NodeFactory, RddNode } from "../lineage/node.js";
import { onDriver } from "../lineage/on-driver.js";
import { aggregate } from "../operators/actions/aggregate.js";
import { collect } from "../operators/actions/collect.js";
import { reduce } from "../operators/actions/reduce.js";
import { type Fold, foldByPartition } from "../operators/shuffle/fold-by-partition.js";
import { requireActionOptions, requireFunction, requireInteger, throwInvalidAt } from "./arguments.js";
import { concat } from "./collecting.js";
import { estimatedPartitions } from "./default-partitioner.js";
import { checkCounting, mergeOfReduced, refuseMerge } from "./merge-checks.js";
import { ownZero } from "./own-zero.js";
import { RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { Loose, LooseRows, LooseZero, Row } from "./row-types.js";

type Merge = (a: never, b: never) => unknown;

/** More rounds than this cost more than they save, whatever the number of partitions. */
const DEPTH_MAX = 32;

export abstract class Tree<T> extends RddBase {
  /**
   * Like `reduce`, but merges partition results in a tree of `depth` levels (2 by default).
   *
   * @example await vectors.treeReduce(addVectors)
   * @throws EMPTY_COLLECTION; INVALID_ARGUMENT for a depth below 1
   * @see Spark's RDD.treeReduce
   */
  treeReduce(
    this: LooseRows<T>,
    f: (a: Loose<T>, b: Loose<T>) => Loose<T>,
    depth?: number,
    options?: ActionOptions,
  ): Promise<Loose<T>>;
  treeReduce(this: RddBase, f: (a: T, b: T) => T, depth?: number, options?: ActionOptions): Promise<T>;
  async treeReduce(this: RddBase, f: Merge, depth = 2, options?: ActionOptions): Promise<never> {
    requireFunction(f, "treeReduce");
    requireInteger(depth, "treeReduce", "depth", 1, DEPTH_MAX);
    requireActionOptions(options, "treeReduce");
    const site = new CallSite("treeReduce");
    const counting = checkCounting(this, f, site);
    const make = this.services.lineage.nodeFactoryAt(site);
    // Only the driver sees whether a function that cannot merge would have to.
    const levels = counting === undefined ? depth : 1;
    const { node, isMerged } = buildMergeTree(make, this, levels, { f, zero: undefined }, { f, zero: undefined });
    const totals = concat<unknown>(
      await this.services.jobs.runJob({ node, sink: isMerged ? collect() : reduce(f), site, options }),
    );
    refuseMerge(this.services, counting, totals);
    if (totals.length === 0)
      throwInvalidAt(
        site,
        "treeReduce was called on an empty RDD; use treeAggregate to provide an initial value",
        "EMPTY_COLLECTION",
      );
    return mergeOfReduced(this.services, f, site).all(totals) as never;
  }

  /**
   * Like `aggregate`, but merges partition results in a tree of `depth` levels (2 by default).
   *
   * @example await points.treeAggregate(zeros(100), (sum, point) => addTo(sum, gradient(point)), addTo)
   * @throws INVALID_ARGUMENT for a depth below 1
   * @see Spark's RDD.treeAggregate
   */
  async treeAggregate<U extends Row>(
    zero: U,
    seqOp: (total: LooseZero<U, T>, row: T) => LooseZero<U, T>,
    combOp: (a: LooseZero<U, T>, b: LooseZero<U, T>) => LooseZero<U, T>,
    depth = 2,
    options?: ActionOptions,
  ): Promise<LooseZero<U, T>> {
    for (const f of [seqOp, combOp]) requireFunction(f, "treeAggregate", "two functions");
    requireInteger(depth, "treeAggregate", "depth", 1, DEPTH_MAX);
    requireActionOptions(options, "treeAggregate");
    const site = new CallSite("treeAggregate");
    const { services } = this;
    const make = services.lineage.nodeFactoryAt(site);
    const own = ownZero(zero, [seqOp, combOp]);
    const start = checkedAt(site, () => services.cloneValue<unknown>(own));
    const folded = { value: own };
    const unchanged = services.cloneValue(start);
    const { node, isMerged } = buildMergeTree(
      make,
      this,
      depth,
      { f: seqOp, zero: folded },
      { f: combOp, zero: folded },
    );
    const sink = isMerged ? collect() : aggregate(own, seqOp);
    const totals = concat<unknown>(await services.jobs.runJob({ node, sink, site, options }));
    const merge = onDriver(combOp, site);
    return totals.reduce((all, total) => merge(all, merge(services.cloneValue(unchanged), total)), start) as LooseZero<
      U,
      T
    >;
  }
}

/**
 * Returns the number of partitions after each round on the executors. As in Spark, it stops when another round would
 * save nothing.
 */
function rounds(numPartitions: number, depth: number): number[] {
  const scale = Math.max(Math.ceil(numPartitions ** (1 / depth)), 2);
  const counts: number[] = [];
  let count = numPartitions;
  while (count > scale + Math.ceil(count / scale)) {
    count = Math.floor(count / scale);
    counts.push(count);
  }
  return counts;
}

/**
 * Returns the node after all merge rounds on the executors. In each round, partition p is merged into partition p
 * modulo the next round's partition count. If no round is worthwhile, returns the RDD's own node.
 */
function buildMergeTree(
  make: NodeFactory,
  rdd: RddBase,
  depth: number,
  rows: Fold,
  merge: Fold,
): { readonly node: RddNode; readonly isMerged: boolean } {
  const counts = rounds(estimatedPartitions(rdd), depth);
  const node = counts.reduce(
    (parent, numPartitions, round) =>
      foldByPartition(make, parent, { numPartitions, merge, rows: round === 0 ? rows : undefined }),
    rdd.node,
  );
  return { node, isMerged: counts.length > 0 };
}
