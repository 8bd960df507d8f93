/** Methods that return approximate results. */

import type { Sink } from "../compiler/operator.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { KeyMap, mapOfPairs } from "../lib/keys/key-map.js";
import { addToRegisters, estimateDistinct, mergeRegisters, newRegisters } from "../lib/math/hyper-log-log.js";
import { count } from "../operators/actions/count.js";
import { countByKey, countByValue } from "../operators/actions/count-by-key.js";
import { countDistinct } from "../operators/actions/count-distinct.js";
import { mapValues } from "../operators/narrow/map-values.js";
import { combineByKey } from "../operators/shuffle/combine-by-key.js";
import { requireActionOptions, requireNumber } from "./arguments.js";
import { type BoundedDouble, countBounds } from "./bounds.js";
import { type Partitioning, partitionerFor } from "./default-partitioner.js";
import { approximate, type PartialResult, requireApproximation } from "./partial-result.js";
import type { RDD } from "./rdd.js";
import { baseOf, derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { KeyOf, PairsOnly } from "./row-types.js";

/** Spark's limit. A smaller value would need more than 2^32 registers. */
const RELATIVE_SD_MIN = 0.000017;

function requireRelativeSD(relativeSD: number, method: string): void {
  requireNumber(relativeSD, method, "relativeSD", RELATIVE_SD_MIN);
}

export abstract class Approximate<T> extends RddBase {
  /**
   * Returns the number of rows, or an estimate if not all partitions have finished within `timeoutMs`.
   *
   * @example const { value } = await rows.countApprox(100, 0.9)
   * @see Spark's RDD.countApprox
   */
  async countApprox(
    timeoutMs: number,
    confidence = 0.95,
    options?: ActionOptions,
  ): Promise<PartialResult<BoundedDouble>> {
    requireApproximation("countApprox", timeoutMs, confidence, options);
    let rows = 0;
    return approximate(this, {
      sink: count(),
      site: new CallSite("countApprox"),
      timeoutMs,
      options,
      merge: ([n]) => {
        rows += n as number;
      },
      estimate: (done) => countBounds(rows, done, confidence),
    });
  }

  /**
   * Returns the count of each distinct row, or estimates if not all partitions have finished within `timeoutMs`.
   *
   * @example (await words.countByValueApprox(100)).value.get("volley")
   * @see Spark's RDD.countByValueApprox
   */
  async countByValueApprox(
    timeoutMs: number,
    confidence = 0.95,
    options?: ActionOptions,
  ): Promise<PartialResult<Map<T, BoundedDouble>>> {
    return countsApprox<T>(this, countByValue(), "countByValueApprox", timeoutMs, confidence, options);
  }

  /**
   * Returns the number of pairs for each key, or estimates if not all partitions have finished within `timeoutMs`.
   *
   * @example (await pairs.countByKeyApprox(100)).value.get("a")
   * @see Spark's PairRDDFunctions.countByKeyApprox
   */
  async countByKeyApprox(
    this: PairsOnly<T>,
    timeoutMs: number,
    confidence = 0.95,
    options?: ActionOptions,
  ): Promise<PartialResult<Map<KeyOf<T>, BoundedDouble>>> {
    return countsApprox<KeyOf<T>>(baseOf(this), countByKey(), "countByKeyApprox", timeoutMs, confidence, options);
  }

  /**
   * Estimates the number of distinct rows with HyperLogLog, with a relative standard deviation of about `relativeSD`.
   *
   * @example await words.countApproxDistinct(0.01)
   * @throws INVALID_ARGUMENT for a `relativeSD` below 0.000017
   * @see Spark's RDD.countApproxDistinct
   */
  async countApproxDistinct(relativeSD = 0.05, options?: ActionOptions): Promise<number> {
    requireRelativeSD(relativeSD, "countApproxDistinct");
    requireActionOptions(options, "countApproxDistinct");
    const { services, node } = this;
    const registers = newRegisters(relativeSD);
    const parts = await services.jobs.runJob({
      node,
      sink: countDistinct(relativeSD),
      site: new CallSite("countApproxDistinct"),
      options,
    });
    for (const [part] of parts) mergeRegisters(registers, part as Uint8Array);
    return estimateDistinct(registers);
  }

  /**
   * Estimates the number of distinct values for each key and returns `[key, estimate]` pairs.
   *
   * @example visits.countApproxDistinctByKey(0.02) // RDD<[page, about how many visitors]>
   * @see Spark's PairRDDFunctions.countApproxDistinctByKey
   */
  countApproxDistinctByKey(this: PairsOnly<T>, relativeSD = 0.05, by?: Partitioning): RDD<[KeyOf<T>, number]> {
    requireRelativeSD(relativeSD, "countApproxDistinctByKey");
    const partitioner = partitionerFor([baseOf(this)], by, "countApproxDistinctByKey");
    const aggregator = {
      create: undefined,
      zero: { value: newRegisters(relativeSD) },
      mergeValue: addToRegisters,
      mergeCombiners: mergeRegisters,
    };
    return derive(this, new CallSite("countApproxDistinctByKey"), (make, parent) =>
      mapValues(make, combineByKey(make, parent, aggregator, partitioner), estimateDistinct),
    );
  }
}

function countsApprox<K>(
  rdd: RddBase,
  sink: Sink,
  method: string,
  timeoutMs: number,
  confidence: number,
  options: ActionOptions | undefined,
): Promise<PartialResult<Map<K, BoundedDouble>>> {
  requireApproximation(method, timeoutMs, confidence, options);
  const counts = new KeyMap<K, number>();
  return approximate(rdd, {
    sink,
    site: new CallSite(method),
    timeoutMs,
    options,
    merge: (rows) => {
      for (const [key, n] of rows as readonly (readonly [K, number])[]) counts.set(key, (counts.get(key) ?? 0) + n);
    },
    estimate: (done) => mapOfPairs([Array.from(counts, ([key, n]) => [key, countBounds(n, done, confidence)])]),
  });
}
