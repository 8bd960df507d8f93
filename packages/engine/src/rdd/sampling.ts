/** Random sampling. The same seed and rows produce the same sample on any executor. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { mixSeed, Prng } from "../lib/math/prng.js";
import { collect } from "../operators/actions/collect.js";
import { count } from "../operators/actions/count.js";
import { poissonSample, sampleInterval } from "../operators/narrow/sample.js";
import { requireActionOptions, requireInteger, requireNumber, throwInvalid } from "./arguments.js";
import { concat } from "./collecting.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import { type RowsOfAction, readTwice } from "./read-twice.js";
import { fractionForSampleSize } from "./sample-size.js";

/** The maximum number of attempts in takeSample. Each has about a 1 in 10,000 chance of drawing too few rows. */
const DRAWS_MAX = 50;

function requireReplacement(value: unknown, method: string): asserts value is boolean {
  if (typeof value !== "boolean") throwInvalid(`${method}: withReplacement must be true or false`);
}

export abstract class Sampling<T> extends RddBase {
  /**
   * Returns a random sample. Without replacement, each row is kept with probability `fraction` (0 to 1). With
   * replacement, the number of copies of each row follows a Poisson distribution with mean `fraction`. Preserves the
   * partitioner.
   *
   * A seed selects the same rows only from the same partitions, and their default number depends on the machine. To get
   * the same rows on another machine, set the option `defaultParallelism`, or give the source a number of partitions.
   *
   * @example rows.sample(false, 0.01, 42) // about one row in a hundred, the same ones each time
   * @throws INVALID_ARGUMENT for a negative fraction, or one above 1 without replacement
   * @see Spark's RDD.sample
   */
  sample(withReplacement: boolean, fraction: number, seed: number = this.services.nextSeed()): RDD<T> {
    requireReplacement(withReplacement, "sample");
    requireNumber(fraction, "sample", "fraction", 0, withReplacement ? Number.MAX_SAFE_INTEGER : 1);
    requireNumber(seed, "sample", "seed", Number.NEGATIVE_INFINITY);
    return derive(this, new CallSite("sample"), (make, parent) =>
      withReplacement ? poissonSample(make, parent, seed, fraction) : sampleInterval(make, parent, seed, 0, fraction),
    );
  }

  /**
   * Randomly splits the rows into one RDD per weight, in proportion to the weights. Each row is in exactly one split.
   *
   * A seed gives the same splits only for the same partitions, and their default number depends on the machine. To get
   * the same splits on another machine, set the option `defaultParallelism`, or give the source a number of partitions.
   *
   * @example const [train, test] = rows.randomSplit([0.8, 0.2], 42)
   * @throws INVALID_ARGUMENT if a weight is negative or the weights sum to 0
   * @see Spark's RDD.randomSplit
   */
  randomSplit<const W extends readonly number[]>(
    weights: W,
    seed: number = this.services.nextSeed(),
  ): { -readonly [I in keyof W]: RDD<T> } {
    if (!Array.isArray(weights) || weights.length === 0) throwInvalid("randomSplit takes an array of weights");
    for (const weight of weights) requireNumber(weight, "randomSplit", "a weight", 0, Number.MAX_VALUE);
    requireNumber(seed, "randomSplit", "seed", Number.NEGATIVE_INFINITY);
    const sum = (weights as readonly number[]).reduce((total, weight) => total + weight, 0);
    if (!(sum > 0 && sum < Number.POSITIVE_INFINITY)) throwInvalid("randomSplit: the weights must have a positive sum");
    const site = new CallSite("randomSplit");
    let cumulativeWeight = 0;
    return weights.map((weight, index) => {
      const from = cumulativeWeight / sum;
      cumulativeWeight += weight;
      const until = index === weights.length - 1 ? 1 : cumulativeWeight / sum;
      return derive<T>(this, site, (make, parent) => sampleInterval(make, parent, seed, from, until));
    }) as { -readonly [I in keyof W]: RDD<T> };
  }

  /**
   * Returns exactly `n` random rows in random order, or all rows if sampling without replacement and there are fewer
   * than `n`. Runs a job to count the rows first.
   *
   * @example await rows.takeSample(false, 10, 42)
   * @throws INVALID_ARGUMENT for a negative number
   * @see Spark's RDD.takeSample
   */
  async takeSample(
    withReplacement: boolean,
    n: number,
    seed: number = this.services.nextSeed(),
    options?: ActionOptions,
  ): Promise<T[]> {
    requireReplacement(withReplacement, "takeSample");
    requireInteger(n, "takeSample", "n", 0);
    requireNumber(seed, "takeSample", "seed", Number.NEGATIVE_INFINITY);
    requireActionOptions(options, "takeSample");
    if (n === 0) return [];
    const { services } = this;
    const site = new CallSite("takeSample");
    const action = {};
    const countRows = ({ node }: RowsOfAction) => services.jobs.runJob({ node, sink: count(), site, options, action });
    return readTwice(this, site, countRows, async ({ node }, counts) => {
      const total = counts.reduce((sum, rows) => sum + (rows[0] as number), 0);
      if (total === 0) return [];
      const random = new Prng(seed);
      const draw = async (from: RddBase["node"]) =>
        concat<T>(
          await services.jobs.runJob({ node: from, sink: { ...collect(), isUncounted: true }, site, options, action }),
        );
      if (!withReplacement && n >= total) return shuffled(await draw(node), random);
      const fraction = fractionForSampleSize(n, total, withReplacement);
      const make = services.lineage.nodeFactoryAt(site);
      for (let attempt = 0; attempt < DRAWS_MAX; attempt++) {
        const attemptSeed = mixSeed(seed, attempt);
        const sampled = withReplacement
          ? poissonSample(make, node, attemptSeed, fraction)
          : sampleInterval(make, node, attemptSeed, 0, fraction);
        const rows = await draw(sampled);
        if (rows.length >= n) return shuffled(rows, random).slice(0, n);
      }
      return throwInvalid(
        `takeSample drew too few rows ${DRAWS_MAX} times: the rows change from one job to the next`,
        "NONDETERMINISTIC_OUTPUT",
      );
    });
  }
}

/** Shuffles the rows in place (Fisher-Yates). */
function shuffled<T>(rows: T[], random: Prng): T[] {
  for (let last = rows.length - 1; last > 0; last--) {
    const other = random.nextInt(last + 1);
    [rows[last], rows[other]] = [rows[other] as T, rows[last] as T];
  }
  return rows;
}
