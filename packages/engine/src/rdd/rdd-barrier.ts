import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { barrierMapPartitions } from "../operators/narrow/barrier.js";
import { requireBoolean, requireFunction } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { derive } from "./rdd-base.js";
import type { Row } from "./row-types.js";

/**
 * An RDD whose next transformation runs in a barrier stage. All tasks of the stage are launched together, and if one
 * fails, all are retried.
 *
 * @see Spark's RDDBarrier
 */
export class RDDBarrier<T> {
  readonly #rdd: RDD<T>;

  /** @internal Created by `RDD.barrier`. */
  constructor(rdd: RDD<T>) {
    this.#rdd = rdd;
  }

  /**
   * Like `RDD.mapPartitions`, but runs in a barrier stage.
   *
   * @example rdd.barrier().mapPartitions((rows) => [[...rows].length])
   * @see Spark's RDDBarrier.mapPartitions
   */
  mapPartitions<U extends Row>(f: (rows: IterableIterator<T>) => Iterable<U>, preservesPartitioning = false): RDD<U> {
    requireFunction(f, "mapPartitions");
    requireBoolean(preservesPartitioning, "mapPartitions", "preservesPartitioning");
    return derive(this.#rdd, new CallSite("mapPartitions"), (make, parent) =>
      barrierMapPartitions(make, parent, { f, withIndex: false }, preservesPartitioning),
    );
  }

  /**
   * Like `RDD.mapPartitionsWithIndex`, but runs in a barrier stage.
   *
   * @example rdd.barrier().mapPartitionsWithIndex((index, rows) => [[index, [...rows].length]])
   * @see Spark's RDDBarrier.mapPartitionsWithIndex
   */
  mapPartitionsWithIndex<U extends Row>(
    f: (index: number, rows: IterableIterator<T>) => Iterable<U>,
    preservesPartitioning = false,
  ): RDD<U> {
    requireFunction(f, "mapPartitionsWithIndex");
    requireBoolean(preservesPartitioning, "mapPartitionsWithIndex", "preservesPartitioning");
    return derive(this.#rdd, new CallSite("mapPartitionsWithIndex"), (make, parent) =>
      barrierMapPartitions(make, parent, { f, withIndex: true }, preservesPartitioning),
    );
  }
}

rejectSurplusArguments(RDDBarrier);
