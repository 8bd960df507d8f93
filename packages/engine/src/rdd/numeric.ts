/** Actions on RDDs of numbers. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { StatCounter, type StatState } from "../lineage/stat-counter.js";
import { extremes } from "../operators/actions/extremes.js";
import { histogram } from "../operators/actions/histogram.js";
import { stats } from "../operators/actions/stats.js";
import { sum } from "../operators/actions/sum.js";
import { requireActionOptions, requireInteger, throwInvalid, throwInvalidAt } from "./arguments.js";
import { type BoundedDouble, meanBounds, sumBounds } from "./bounds.js";
import { approximate, type PartialResult, requireApproximation } from "./partial-result.js";
import { baseOf, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import { type RowsOfAction, readTwice } from "./read-twice.js";
import type { NumbersOnly } from "./row-types.js";

/** The maximum number of histogram buckets. More boundaries than this are impractical for the driver to distribute. */
const BUCKETS_MAX = 10_000_000;

async function statsOf(rdd: unknown, method: string, options: ActionOptions | undefined): Promise<StatCounter> {
  requireActionOptions(options, method);
  const { services, node } = baseOf(rdd);
  const parts = await services.jobs.runJob({ node, sink: stats(), site: new CallSite(method), options });
  const all = new StatCounter();
  for (const [state] of parts) all.merge(StatCounter.ofState(state as StatState));
  return all;
}

export abstract class Numeric<T> extends RddBase {
  /**
   * Returns the sum, or 0 for an empty RDD. Partition sums are added in partition order.
   *
   * @example await vc.range(0, 5).sum() // 10
   * @throws NOT_A_NUMBER (from the task)
   * @see Spark's DoubleRDDFunctions.sum
   */
  async sum(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    requireActionOptions(options, "sum");
    const { services, node } = baseOf(this);
    const sums = await services.jobs.runJob({ node, sink: sum(), site: new CallSite("sum"), options });
    return sums.reduce((total, rows) => total + (rows[0] as number), 0);
  }

  /**
   * Computes the count, mean, sum, minimum, maximum and variances in one pass.
   *
   * @example const { count, mean, stdev } = await numbers.stats()
   * @see Spark's DoubleRDDFunctions.stats
   */
  async stats(this: NumbersOnly<T>, options?: ActionOptions): Promise<StatCounter> {
    return statsOf(this, "stats", options);
  }

  /**
   * Returns the mean, or 0 for an empty RDD.
   *
   * @example await vc.range(0, 5).mean() // 2
   * @see Spark's DoubleRDDFunctions.mean
   */
  async mean(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "mean", options)).mean;
  }

  /**
   * Returns the population variance (dividing by N), or NaN for an empty RDD.
   *
   * @example await vc.range(0, 5).variance() // 2
   * @see Spark's DoubleRDDFunctions.variance
   */
  async variance(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "variance", options)).variance;
  }

  /**
   * Returns the population standard deviation, the square root of `variance`.
   *
   * @example await numbers.stdev()
   * @see Spark's DoubleRDDFunctions.stdev
   */
  async stdev(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "stdev", options)).stdev;
  }

  /**
   * Returns the sample variance (dividing by N - 1), or NaN if there are fewer than two rows.
   *
   * @example await vc.range(0, 5).sampleVariance() // 2.5
   * @see Spark's DoubleRDDFunctions.sampleVariance
   */
  async sampleVariance(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "sampleVariance", options)).sampleVariance;
  }

  /**
   * Returns the sample standard deviation, the square root of `sampleVariance`.
   *
   * @example await numbers.sampleStdev()
   * @see Spark's DoubleRDDFunctions.sampleStdev
   */
  async sampleStdev(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "sampleStdev", options)).sampleStdev;
  }

  /**
   * Alias for `variance`.
   *
   * @example await numbers.popVariance()
   * @see Spark's DoubleRDDFunctions.popVariance
   */
  async popVariance(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "popVariance", options)).popVariance;
  }

  /**
   * Alias for `stdev`.
   *
   * @example await numbers.popStdev()
   * @see Spark's DoubleRDDFunctions.popStdev
   */
  async popStdev(this: NumbersOnly<T>, options?: ActionOptions): Promise<number> {
    return (await statsOf(this, "popStdev", options)).popStdev;
  }

  /**
   * Computes a histogram. Given a number of buckets, returns `[boundaries, counts]` for that many equal-width buckets
   * between the minimum and the maximum. Given ascending boundaries, returns only the counts. Each bucket includes its
   * lower boundary, and the last also includes its upper boundary. Values outside the boundaries are ignored.
   *
   * @example await rdd.histogram([0, 10, 20]) // counts of [0, 10) and [10, 20]
   * @throws INVALID_ARGUMENT; EMPTY_COLLECTION if a number of buckets is given and the RDD is empty
   * @see Spark's DoubleRDDFunctions.histogram
   */
  histogram(
    this: NumbersOnly<T>,
    buckets: number,
    options?: ActionOptions,
  ): Promise<[boundaries: number[], counts: number[]]>;
  histogram(this: NumbersOnly<T>, boundaries: readonly number[], options?: ActionOptions): Promise<number[]>;
  async histogram(this: RddBase, buckets: number | readonly number[], options?: ActionOptions): Promise<never> {
    requireActionOptions(options, "histogram");
    const site = new CallSite("histogram");
    const action = {};
    if (typeof buckets !== "number") {
      requireBoundaries(buckets);
      return (await countBuckets(this, [...buckets], false, site, options, action)) as never;
    }
    requireInteger(buckets, "histogram", "the number of buckets", 1, BUCKETS_MAX);
    return readTwice(
      this,
      site,
      (rows) => findExtremes(rows, site, options, action),
      async (rows, [min, max]) => {
        const boundaries = evenBoundaries(min, max, buckets);
        return [boundaries, await countBuckets(rows, boundaries, true, site, options, action)] as never;
      },
    );
  }

  /**
   * Returns the sum, or an estimate if not all partitions have finished within `timeoutMs`.
   *
   * @example const { value, isFinal } = await numbers.sumApprox(200) // value: { mean, low, high, confidence }
   * @see Spark's DoubleRDDFunctions.sumApprox
   */
  async sumApprox(
    this: NumbersOnly<T>,
    timeoutMs: number,
    confidence = 0.95,
    options?: ActionOptions,
  ): Promise<PartialResult<BoundedDouble>> {
    return approximateStats(this, "sumApprox", sumBounds, timeoutMs, confidence, options);
  }

  /**
   * Returns the mean, or an estimate if not all partitions have finished within `timeoutMs`.
   *
   * @example const sofar = await numbers.meanApprox(200); const all = await sofar.final()
   * @see Spark's DoubleRDDFunctions.meanApprox
   */
  async meanApprox(
    this: NumbersOnly<T>,
    timeoutMs: number,
    confidence = 0.95,
    options?: ActionOptions,
  ): Promise<PartialResult<BoundedDouble>> {
    return approximateStats(this, "meanApprox", meanBounds, timeoutMs, confidence, options);
  }
}

function approximateStats(
  rdd: unknown,
  method: string,
  bounds: (counter: StatCounter, done: number, confidence: number) => BoundedDouble,
  timeoutMs: number,
  confidence: number,
  options: ActionOptions | undefined,
): Promise<PartialResult<BoundedDouble>> {
  requireApproximation(method, timeoutMs, confidence, options);
  const counter = new StatCounter();
  return approximate(baseOf(rdd), {
    sink: stats(),
    site: new CallSite(method),
    timeoutMs,
    options,
    merge: ([state]) => void counter.merge(StatCounter.ofState(state as StatState)),
    estimate: (done) => bounds(counter, done, confidence),
  });
}

function requireBoundaries(boundaries: unknown): asserts boundaries is readonly number[] {
  if (!Array.isArray(boundaries) || boundaries.length < 2)
    throwInvalid("histogram takes a number of buckets, or at least two boundaries");
  for (const [index, boundary] of boundaries.entries()) {
    if (typeof boundary !== "number" || Number.isNaN(boundary)) throwInvalid("histogram: boundaries must be numbers");
    if (index > 0 && boundary <= boundaries[index - 1])
      throwInvalid("histogram: boundaries must be strictly ascending");
  }
}

async function findExtremes(
  { services, node }: RowsOfAction,
  site: CallSite,
  options: ActionOptions | undefined,
  action: object,
): Promise<readonly [number, number]> {
  const parts = await services.jobs.runJob({ node, sink: { ...extremes(), isUncounted: true }, site, options, action });
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const [row] of parts as readonly (readonly (readonly [number, number])[])[]) {
    if (row === undefined) continue;
    min = Math.min(min, row[0]);
    max = Math.max(max, row[1]);
  }
  if (min === Number.POSITIVE_INFINITY && max === Number.NEGATIVE_INFINITY)
    throwInvalidAt(site, "histogram was called on an empty RDD; pass explicit boundaries instead", "EMPTY_COLLECTION");
  if (!Number.isFinite(min) || !Number.isFinite(max))
    throwInvalidAt(site, "histogram: the rows contain an infinity or NaN; pass explicit boundaries instead");
  return [min, max];
}

function evenBoundaries(min: number, max: number, buckets: number): number[] {
  if (min === max) return [min, min];
  const span = max - min;
  return [...Array.from({ length: buckets }, (_, index) => min + (index * span) / buckets), max];
}

async function countBuckets(
  { services, node }: RowsOfAction,
  boundaries: readonly number[],
  even: boolean,
  site: CallSite,
  options: ActionOptions | undefined,
  action: object,
): Promise<number[]> {
  const counts = new Array<number>(boundaries.length - 1).fill(0);
  for (const [part] of await services.jobs.runJob({ node, sink: histogram(boundaries, even), site, options, action })) {
    for (const [index, count] of (part as readonly number[]).entries()) counts[index] = counts[index]! + count;
  }
  return counts;
}
