/**
 * Joins and cogroups of key-value RDDs. An input that is already partitioned by the target partitioner is not shuffled.
 */

import { CallSite } from "../lib/call-sites/call-site.js";
import { Partitioner } from "../lineage/partitioner.js";
import { broadcastJoin, cogroup, join, subtractByKey } from "../operators/shuffle/cogroup.js";
import { requireSameContext, throwInvalid } from "./arguments.js";
import { hashPartitionerFor, type Partitioning, partitionerFor } from "./default-partitioner.js";
import type { RDD } from "./rdd.js";
import { baseOf, derive, RddBase } from "./rdd-base.js";
import type { KeyOf, PairsOnly, Row, ValueOf } from "./row-types.js";

type Other<T, W> = RDD<readonly [KeyOf<T>, W]>;

/** The maximum number of other RDDs in a cogroup, as in Spark. */
const COGROUP_OTHERS_MAX = 3;

export abstract class Joining<T> extends RddBase {
  /**
   * Performs an inner join. Returns `[key, [v, w]]` for each combination of a value `v` in this RDD and a value `w` in
   * `other` with the same key.
   *
   * @param by the number of partitions, or a Partitioner; defaults to the larger of the inputs' partitioners if it is
   * large enough, and otherwise to the larger input's number of partitions
   * @example users.join(orders) // RDD<[id, [User, Order]]>
   * @see Spark's PairRDDFunctions.join
   */
  join<W extends Row>(this: PairsOnly<T>, other: Other<T, W>, by?: Partitioning): RDD<[KeyOf<T>, [ValueOf<T>, W]]> {
    return createJoin(this, other, by, "join", { left: false, right: false });
  }

  /**
   * Performs a left outer join. A row of this RDD with no matching key in `other` produces `[key, [v, undefined]]`.
   *
   * @example users.leftOuterJoin(orders).filter(([, [, order]]) => order === undefined) // users without orders
   * @see Spark's PairRDDFunctions.leftOuterJoin
   */
  leftOuterJoin<W extends Row>(
    this: PairsOnly<T>,
    other: Other<T, W>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T>, W | undefined]]> {
    return createJoin(this, other, by, "leftOuterJoin", { left: true, right: false });
  }

  /**
   * Returns the rows of `join` without shuffling this RDD (a broadcast hash join). Every task reads all of `small`
   * into a hash table, so use this only if `small` is much smaller than this RDD.
   * The result has the partitions and the partitioner of this RDD. A table that exceeds the task's memory spills.
   *
   * Throws INVALID_ARGUMENT if `small` is not an RDD of this context. The job fails with NOT_A_PAIR if a row of either
   * side is not a pair.
   *
   * @example orders.broadcastJoin(users) // RDD<[id, [Order, User]]>
   * @see Spark's broadcast join hint in SQL; its RDD API has no such method
   */
  broadcastJoin<W extends Row>(this: PairsOnly<T>, small: Other<T, W>): RDD<[KeyOf<T>, [ValueOf<T>, W]]> {
    return createBroadcastJoin(this, small, "broadcastJoin", false);
  }

  /**
   * Returns the rows of `leftOuterJoin` without shuffling this RDD. See `broadcastJoin`.
   *
   * @example orders.broadcastLeftOuterJoin(users) // [id, [order, undefined]] for an order without a user
   * @see Spark's broadcast join hint in SQL; its RDD API has no such method
   */
  broadcastLeftOuterJoin<W extends Row>(
    this: PairsOnly<T>,
    small: Other<T, W>,
  ): RDD<[KeyOf<T>, [ValueOf<T>, W | undefined]]> {
    return createBroadcastJoin(this, small, "broadcastLeftOuterJoin", true);
  }

  /**
   * Performs a right outer join. A row of `other` with no matching key in this RDD produces `[key, [undefined, w]]`.
   *
   * @example users.rightOuterJoin(orders) // every order, with its user if there is one
   * @see Spark's PairRDDFunctions.rightOuterJoin
   */
  rightOuterJoin<W extends Row>(
    this: PairsOnly<T>,
    other: Other<T, W>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T> | undefined, W]]> {
    return createJoin(this, other, by, "rightOuterJoin", { left: false, right: true });
  }

  /**
   * Performs a full outer join. Unmatched rows of both RDDs are kept, with `undefined` for the missing side.
   *
   * @example monday.fullOuterJoin(tuesday) // [id, [a, undefined]], [id, [a, b]], [id, [undefined, b]]
   * @see Spark's PairRDDFunctions.fullOuterJoin
   */
  fullOuterJoin<W extends Row>(
    this: PairsOnly<T>,
    other: Other<T, W>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T> | undefined, W | undefined]]> {
    return createJoin(this, other, by, "fullOuterJoin", { left: true, right: true });
  }

  /**
   * Groups this RDD and up to three others by key. Returns `[key, [values in this RDD, values in other, ...]]` for each
   * key that occurs in any of them. The optional last argument is the number of partitions or a Partitioner.
   *
   * @example users.cogroup(orders, visits) // RDD<[id, [User[], Order[], Visit[]]]>
   * @see Spark's PairRDDFunctions.cogroup
   */
  cogroup<W extends Row>(
    this: PairsOnly<T>,
    other: Other<T, W>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T>[], W[]]]>;
  cogroup<W1 extends Row, W2 extends Row>(
    this: PairsOnly<T>,
    other1: Other<T, W1>,
    other2: Other<T, W2>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T>[], W1[], W2[]]]>;
  cogroup<W1 extends Row, W2 extends Row, W3 extends Row>(
    this: PairsOnly<T>,
    other1: Other<T, W1>,
    other2: Other<T, W2>,
    other3: Other<T, W3>,
    by?: Partitioning,
  ): RDD<[KeyOf<T>, [ValueOf<T>[], W1[], W2[], W3[]]]>;
  cogroup(this: RddBase, ...others: never[]): RDD<never> {
    return createCogroup(this, others, "cogroup");
  }

  /**
   * Alias for `cogroup`.
   *
   * @example users.groupWith(orders)
   * @see Spark's PairRDDFunctions.groupWith
   */
  groupWith<W extends Row>(this: PairsOnly<T>, other: Other<T, W>): RDD<[KeyOf<T>, [ValueOf<T>[], W[]]]>;
  groupWith<W1 extends Row, W2 extends Row>(
    this: PairsOnly<T>,
    other1: Other<T, W1>,
    other2: Other<T, W2>,
  ): RDD<[KeyOf<T>, [ValueOf<T>[], W1[], W2[]]]>;
  groupWith<W1 extends Row, W2 extends Row, W3 extends Row>(
    this: PairsOnly<T>,
    other1: Other<T, W1>,
    other2: Other<T, W2>,
    other3: Other<T, W3>,
  ): RDD<[KeyOf<T>, [ValueOf<T>[], W1[], W2[], W3[]]]>;
  groupWith(this: RddBase, ...others: never[]): RDD<never> {
    return createCogroup(this, others, "groupWith");
  }

  /**
   * Returns the pairs whose keys do not occur in `other`. Duplicates are kept.
   *
   * @param by defaults to this RDD's partitioner or number of partitions
   * @example users.subtractByKey(blocked)
   * @see Spark's PairRDDFunctions.subtractByKey
   */
  subtractByKey<W extends Row>(this: PairsOnly<T>, other: Other<T, W>, by?: Partitioning): RDD<T> {
    const rdd = baseOf(this);
    requireSameContext([rdd, other], "subtractByKey");
    const partitioner =
      by === undefined
        ? (rdd.node.partitioner ?? hashPartitionerFor([rdd]))
        : partitionerFor([rdd], by, "subtractByKey");
    return derive(this, new CallSite("subtractByKey"), (make, parent) =>
      subtractByKey(make, parent, other.node, partitioner),
    );
  }
}

function createJoin<U>(
  self: unknown,
  other: RddBase,
  by: Partitioning | undefined,
  method: string,
  keep: { left: boolean; right: boolean },
): RDD<U> {
  const rdd = baseOf(self);
  requireSameContext([rdd, other], method);
  const partitioner = partitionerFor([rdd, other], by, method);
  return derive(self, new CallSite(method), (make, parent) => join(make, parent, other.node, partitioner, keep));
}

function createBroadcastJoin<U>(self: unknown, small: RddBase, method: string, keepLeft: boolean): RDD<U> {
  requireSameContext([baseOf(self), small], method);
  return derive(self, new CallSite(method), (make, parent) => broadcastJoin(make, parent, small.node, keepLeft));
}

function createCogroup(self: unknown, args: readonly unknown[], method: string): RDD<never> {
  const rdd = baseOf(self);
  const last = args.at(-1);
  const hasBy = last === undefined || typeof last === "number" || last instanceof Partitioner;
  const others = (hasBy ? args.slice(0, -1) : args) as readonly RddBase[];
  if (others.length < 1 || others.length > COGROUP_OTHERS_MAX)
    throwInvalid(`${method} takes one to ${COGROUP_OTHERS_MAX} other RDDs`);
  requireSameContext([rdd, ...others], method);
  const partitioner = partitionerFor([rdd, ...others], hasBy ? (last as Partitioning | undefined) : undefined, method);
  return derive(self, new CallSite(method), (make, parent) =>
    cogroup(make, [parent, ...others.map((other) => other.node)], partitioner),
  );
}
