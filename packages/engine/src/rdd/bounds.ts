/**
 * Estimates counts, means and sums from a subset of the partitions, like Spark's CountEvaluator, MeanEvaluator and
 * SumEvaluator.
 */

import { normalQuantile, studentQuantile } from "../lib/math/quantiles.js";
import type { StatCounter } from "../lineage/stat-counter.js";

/** Above this sample size, the mean is assumed to be normally distributed (as in Spark). */
const NORMAL_FROM = 100;

/**
 * An estimate with a confidence interval from `low` to `high`.
 *
 * @see Spark's BoundedDouble
 */
export interface BoundedDouble {
  /** The most probable value. */
  readonly mean: number;
  /** The lower bound of the confidence interval. */
  readonly low: number;
  /** The upper bound of the confidence interval. */
  readonly high: number;
  /** The probability (0 to 1) that the true value is between `low` and `high`. It is 1 for an exact result. */
  readonly confidence: number;
}

function exactly(value: number): BoundedDouble {
  return { mean: value, low: value, high: value, confidence: 1 };
}

const UNKNOWN: BoundedDouble = {
  mean: 0,
  low: Number.NEGATIVE_INFINITY,
  high: Number.POSITIVE_INFINITY,
  confidence: 0,
};

/**
 * Estimates the total count from the `count` seen in the fraction `done` of the partitions. The remainder follows a
 * negative binomial distribution, which is approximated by a normal distribution.
 */
export function countBounds(count: number, done: number, confidence: number): BoundedDouble {
  if (done >= 1) return exactly(count);
  if (done === 0 || count === 0) return { mean: 0, low: 0, high: Number.POSITIVE_INFINITY, confidence: 0 };
  const rest = (count * (1 - done)) / done;
  const deviation = Math.sqrt(rest / done);
  const width = normalQuantile((1 + confidence) / 2) * deviation;
  return {
    mean: count + rest,
    low: count + Math.max(0, Math.floor(rest - width)),
    high: count + Math.ceil(rest + width),
    confidence,
  };
}

function widthFactor(count: number, confidence: number): number {
  const probability = (1 + confidence) / 2;
  return count > NORMAL_FROM ? normalQuantile(probability) : studentQuantile(probability, count - 1);
}

export function meanBounds(counter: StatCounter, done: number, confidence: number): BoundedDouble {
  if (done >= 1) return exactly(counter.mean);
  if (done === 0 || counter.count === 0) return UNKNOWN;
  if (counter.count === 1) return { ...UNKNOWN, mean: counter.mean, confidence };
  const width = widthFactor(counter.count, confidence) * Math.sqrt(counter.sampleVariance / counter.count);
  return { mean: counter.mean, low: counter.mean - width, high: counter.mean + width, confidence };
}

/** Estimates the sum as the estimated count times the estimated mean, treating them as independent variables. */
export function sumBounds(counter: StatCounter, done: number, confidence: number): BoundedDouble {
  if (done >= 1) return exactly(counter.sum);
  if (done === 0 || counter.count === 0) return UNKNOWN;
  const { count, mean } = counter;
  const countEstimate = (count + 1 - done) / done;
  const countVariance = ((count + 1) * (1 - done)) / (done * done);
  const sum = mean * countEstimate;
  if (count === 1) return { ...UNKNOWN, mean: sum, confidence };
  const meanVariance = counter.sampleVariance / count;
  const variance =
    mean * mean * countVariance + countEstimate * countEstimate * meanVariance + meanVariance * countVariance;
  const width = widthFactor(count, confidence) * Math.sqrt(variance);
  return { mean: sum, low: sum - width, high: sum + width, confidence };
}
