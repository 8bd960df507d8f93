/** Actions that aggregate all rows into one value. Partition results are merged in partition order. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { checkedAt } from "../lib/call-sites/call-site-errors.js";
import { onDriver } from "../lineage/on-driver.js";
import { aggregate } from "../operators/actions/aggregate.js";
import { countByValue } from "../operators/actions/count-by-key.js";
import { reduce } from "../operators/actions/reduce.js";
import { summarize, summaryOf } from "../operators/actions/summarize.js";
import { selectValues } from "../operators/narrow/select-values.js";
import {
  rejectIndexParameter,
  requireActionOptions,
  requireFunction,
  throwInvalid,
  throwInvalidAt,
} from "./arguments.js";
import { concat } from "./collecting.js";
import { addCounts } from "./key-value.js";
import { checkCounting, checkZero, mergeOfReduced, refuseMerge } from "./merge-checks.js";
import { ownZero } from "./own-zero.js";
import { RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { Loose, LooseRows, LooseZero, Row } from "./row-types.js";
import { type Aggregate, describeSummary, type Summarizer, type Summary } from "./summarizer.js";

type Merge = (a: never, b: never) => unknown;

export abstract class Aggregating<T> extends RddBase {
  /**
   * Computes counts, sums, means, quantiles, top rows and other aggregates of all rows in one pass. `describe` runs once, on
   * the driver, and names the fields of the result. See docs/guide/summaries.md. Not in Spark.
   *
   * @example await numbers.summarize((s) => ({ n: s.count(), mean: s.mean(), p90: s.quantile(0.9) }))
   * @throws NOT_A_NUMBER if an aggregate of numbers receives text, or a bigint that a number cannot hold exactly
   */
  async summarize<S extends Record<string, Aggregate<unknown>>>(
    describe: (s: Summarizer<T>) => S,
    options?: ActionOptions,
  ): Promise<Summary<S>> {
    const { fields, selectors } = describeSummary(describe, "summarize");
    requireActionOptions(options, "summarize");
    const site = new CallSite("summarize");
    const { jobs, lineage } = this.services;
    const node = selectValues(lineage.nodeFactoryAt(site), this.node, { selectors, isKeyed: false });
    const states = concat<unknown[]>(await jobs.runJob({ node, sink: summarize(fields), site, options }));
    return checkedAt(site, () => summaryOf(fields, states)) as Summary<S>;
  }

  /**
   * Reduces the rows with `f`, which should be associative. Each partition is reduced on its executor, and the results
   * are then merged in partition order.
   *
   * @example await numbers.reduce((a, b) => a + b)
   * @throws EMPTY_COLLECTION when there are no rows
   * @see Spark's RDD.reduce
   */
  reduce(this: LooseRows<T>, f: (a: Loose<T>, b: Loose<T>) => Loose<T>, options?: ActionOptions): Promise<Loose<T>>;
  reduce(this: RddBase, f: (a: T, b: T) => T, options?: ActionOptions): Promise<T>;
  async reduce(this: RddBase, f: Merge, options?: ActionOptions): Promise<never> {
    requireFunction(f, "reduce");
    rejectIndexParameter(f, "reduce", 2);
    // An empty object could be meant as an initial value, so only an object with `signal` counts as options.
    if (options !== undefined && (typeof options !== "object" || options === null || !("signal" in options)))
      throwInvalid(
        "reduce does not take an initial value; use aggregate(zero, addRow, mergeResults), as in aggregate(0, (sum, row) => sum + row.price, (a, b) => a + b)",
      );
    requireActionOptions(options, "reduce");
    const site = new CallSite("reduce");
    const counting = checkCounting(this, f, site);
    const totals = concat<unknown>(
      await this.services.jobs.runJob({ node: this.node, sink: reduce(f), site, options }),
    );
    refuseMerge(this.services, counting, totals);
    if (totals.length === 0)
      throwInvalidAt(
        site,
        "reduce was called on an empty RDD; use aggregate to provide an initial value",
        "EMPTY_COLLECTION",
      );
    return mergeOfReduced(this.services, f, site).all(totals) as never;
  }

  /**
   * Aggregates the rows with `op`, starting from a copy of `zero` in each partition (including empty ones) and from
   * another copy when merging the partition results. `zero` must therefore be neutral: the action fails if merging a
   * partition's result into it changes that result. A single partition needs no merge, so unlike in Spark it gives the result of a loop.
   *
   * @example await numbers.fold(0, (a, b) => a + b)
   * @see Spark's RDD.fold
   */
  fold(
    this: LooseRows<T>,
    zero: Loose<T>,
    op: (a: Loose<T>, b: Loose<T>) => Loose<T>,
    options?: ActionOptions,
  ): Promise<Loose<T>>;
  fold(this: RddBase, zero: T, op: (a: T, b: T) => T, options?: ActionOptions): Promise<T>;
  async fold(this: RddBase, zero: unknown, op: Merge, options?: ActionOptions): Promise<never> {
    requireFunction(op, "fold", "a function after the initial value, as in fold(zero, op)");
    rejectIndexParameter(op, "fold", 2);
    requireActionOptions(options, "fold");
    return (await aggregateRows(this, zero, op, op, new CallSite("fold"), options)) as never;
  }

  /**
   * Folds each partition into a copy of `zero` with `seqOp`, then merges the partition results into another copy with
   * `combOp`.
   *
   * @example await numbers.aggregate([0, 0], ([sum, n], x) => [sum + x, n + 1], (a, b) => [a[0] + b[0], a[1] + b[1]])
   * @see Spark's RDD.aggregate
   */
  async aggregate<U extends Row>(
    zero: U,
    seqOp: (total: LooseZero<U, T>, row: T) => LooseZero<U, T>,
    combOp: (a: LooseZero<U, T>, b: LooseZero<U, T>) => LooseZero<U, T>,
    options?: ActionOptions,
  ): Promise<LooseZero<U, T>> {
    for (const f of [seqOp, combOp])
      requireFunction(f, "aggregate", "two functions after the initial value, as in aggregate(zero, seqOp, combOp)");
    rejectIndexParameter(seqOp, "aggregate", 2);
    requireActionOptions(options, "aggregate");
    return (await aggregateRows(this, zero, seqOp, combOp, new CallSite("aggregate"), options)) as LooseZero<U, T>;
  }

  /**
   * Returns the count of each distinct row, as a Map that compares keys by value.
   *
   * @example (await words.countByValue()).get("volley")
   * @see Spark's RDD.countByValue
   */
  async countByValue(options?: ActionOptions): Promise<Map<T, number>> {
    requireActionOptions(options, "countByValue");
    const { services, node } = this;
    return addCounts(
      await services.jobs.runJob({ node, sink: countByValue(), site: new CallSite("countByValue"), options }),
    );
  }
}

async function aggregateRows(
  rdd: RddBase,
  zero: unknown,
  seqOp: Merge,
  combOp: Merge,
  site: CallSite,
  options: ActionOptions | undefined,
): Promise<unknown> {
  const { services, node } = rdd;
  const own = ownZero(zero, [seqOp, combOp]);
  // Copy the zero value now, like any captured value, so that later mutations have no effect.
  const start = checkedAt(site, () => services.cloneValue(own));
  const isFold = site.operator === "fold";
  const counting = isFold ? checkCounting(rdd, combOp, site) : undefined;
  const totals = concat<unknown>(await services.jobs.runJob({ node, sink: aggregate(own, seqOp), site, options }));
  const merge = onDriver(combOp, site);
  // The only partition has begun with the zero, and so has the result of a loop.
  if (isFold && totals.length === 1) return totals[0];
  refuseMerge(services, counting, totals);
  if (isFold && counting === undefined) checkZero(services, start, merge, totals, site);
  return totals.reduce(merge, start);
}
