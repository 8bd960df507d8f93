/** The argument of the callback of `summarize` and `summarizeByKey`, which describes the fields of a summary. */

import { needsRows } from "../compiler/emit/summary.js";
import type { SummaryField } from "../lib/aggregates.js";
import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { checkOptions } from "../lib/arguments/check-options.js";
import { showValue } from "../lib/text/show-value.js";
import { isPlainObject, isReference } from "../lib/values/plain-object.js";
import type { Selector } from "../operators/narrow/select-values.js";
import {
  requireBoolean,
  requireFunction,
  requireInteger,
  requireNumber,
  requireRowFunction,
  throwInvalid,
} from "./arguments.js";

type Numeric = number | bigint | null | undefined;
/** A number, a Date or a Temporal value. */
type Rank = Numeric | Date | { readonly [Symbol.toStringTag]: `Temporal.${string}` };
type NullIfMissing<V> = V extends null | undefined ? null : never;
type Extreme<V> = V extends number | bigint ? number : V extends null | undefined ? null : V;

/** One field of a summary, whose value will have the type R. A method of `Summarizer` creates it. */
export class Aggregate<out R> {
  /** A type-only marker. The field does not exist at run time. */
  declare protected readonly resultType: R;
  /** @internal */
  readonly settings: Omit<SummaryField, "name">;
  /** @internal */
  readonly selector: Selector;

  /** @internal */
  constructor(settings: Omit<SummaryField, "name">, select: unknown) {
    if (select !== undefined) requireRowFunction(select, `s.${settings.kind}`);
    this.settings = settings;
    this.selector = (select as Selector | undefined) ?? (settings.kind === "count" ? "constant" : "row");
  }
}

/** The result for an object of aggregates. */
export type Summary<S> = { -readonly [Name in keyof S]: S[Name] extends Aggregate<infer R> ? R : never };

/**
 * Creates the fields of a summary of rows of type T. `select` returns the value of a row, which by default is the row itself.
 * Null and undefined are skipped, as in SQL. Where numbers are needed, bigints count as numbers while they are exact, and
 * text fails with NOT_A_NUMBER. `Empty` is null if there may be no rows.
 *
 * @example await vc.parallelize([4, null, 10]).summarize((s) => ({ rows: s.count(), mean: s.mean() })) // { rows: 3, mean: 7 }
 */
export class Summarizer<T, Empty = null> {
  /**
   * Counts the values that are neither null nor undefined. Without `select` it counts all rows, like SQL's `count(*)`. A boolean
   * fails with INVALID_DATA, because a condition needs `countIf`.
   */
  count<V>(select?: (row: T) => V extends boolean ? never : V): Aggregate<number> {
    return new Aggregate({ kind: "count" }, select);
  }

  /** Counts the rows that `filter(condition)` would keep, like SQL's `count_if`. */
  countIf(condition?: (row: T) => unknown): Aggregate<number> {
    return new Aggregate({ kind: "countIf" }, condition);
  }

  /** The sum, which is 0 without values. */
  sum(select?: (row: T) => Numeric): Aggregate<number> {
    return new Aggregate({ kind: "sum" }, select);
  }

  /** The arithmetic mean, or null without values. */
  mean<V extends Numeric = Extract<T, Numeric>>(
    select?: (row: T) => V,
  ): Aggregate<NoInfer<number | NullIfMissing<V> | Empty>> {
    return new Aggregate({ kind: "mean" }, select);
  }

  /** The standard deviation with the divisor n - 1. It is null for fewer than two values, like SQL's `stddev_samp`. */
  sampleStdev(select?: (row: T) => Numeric): Aggregate<number | null> {
    return new Aggregate({ kind: "sampleStdev" }, select);
  }

  /** The smallest number or the earliest time, or null without values. NaN is larger than any number, as in SQL. */
  min<V extends Rank = Extract<T, Rank>>(select?: (row: T) => V): Aggregate<NoInfer<Extreme<V> | Empty>> {
    return new Aggregate({ kind: "min" }, select);
  }

  /** The largest number or the latest time, or null without values. NaN is larger than any number, as in SQL. */
  max<V extends Rank = Extract<T, Rank>>(select?: (row: T) => V): Aggregate<NoInfer<Extreme<V> | Empty>> {
    return new Aggregate({ kind: "max" }, select);
  }

  /**
   * The exact quantile for a fraction from 0 to 1, or null without values. It interpolates between two values, like SQL's
   * `percentile_cont`, and holds all numbers of a key in memory.
   */
  quantile<V extends Numeric = Extract<T, Numeric>>(
    fraction: number,
    select?: (row: T) => V,
  ): Aggregate<NoInfer<number | NullIfMissing<V> | Empty>> {
    requireNumber(fraction, "s.quantile", "fraction", 0, 1);
    return new Aggregate({ kind: "quantile", size: fraction }, select);
  }

  /** The exact number of different values, which are compared like keys. It holds those of a key in memory. */
  countDistinct(select?: (row: T) => unknown): Aggregate<number> {
    return new Aggregate({ kind: "countDistinct" }, select);
  }

  /** The first value in the order of the rows, or null without values. */
  first<V = T>(select?: (row: T) => V): Aggregate<NoInfer<NonNullable<V> | NullIfMissing<V> | Empty>> {
    return new Aggregate({ kind: "first" }, select);
  }

  /** The last value in the order of the rows, or null without values. */
  last<V = T>(select?: (row: T) => V): Aggregate<NoInfer<NonNullable<V> | NullIfMissing<V> | Empty>> {
    return new Aggregate({ kind: "last" }, select);
  }

  /** The `n` whole rows with the largest numbers or times, or with `ascending` the smallest. Earlier rows win ties. */
  top(
    n: number,
    select?: (row: T) => Rank,
    options: { readonly ascending?: boolean | undefined } = {},
  ): Aggregate<T[]> {
    requireInteger(n, "s.top", "n", 0);
    checkOptions(options, "s.top", ["ascending"]);
    const { ascending = false } = options;
    requireBoolean(ascending, "s.top", "ascending");
    return new Aggregate({ kind: "top", size: n, ascending }, select);
  }

  /** All values, in the order of the rows. */
  list<V = T>(select?: (row: T) => V): Aggregate<NoInfer<NonNullable<V>>[]> {
    return new Aggregate({ kind: "list" }, select);
  }
}

rejectSurplusArguments(Summarizer);

/** Calls the callback of `method`. The selectors are those of `selectValues`. */
export function describeSummary(describe: unknown, method: string): { fields: SummaryField[]; selectors: Selector[] } {
  const example = "(s) => ({ rows: s.count() })";
  requireFunction(describe, method, `a function such as ${example}`);
  const summary = (describe as (s: Summarizer<unknown>) => unknown)(new Summarizer());
  if (!isReference(summary) || !isPlainObject(summary))
    throwInvalid(`the function of ${method} must return an object of aggregates, as in ${example}`);
  const fields: SummaryField[] = [];
  const selectors: Selector[] = [];
  for (const [name, aggregate] of Object.entries(summary)) {
    if (!(aggregate instanceof Aggregate))
      throwInvalid(
        `${method}: \`${name}\` must be one aggregate, such as s.count(), not ${showValue(aggregate)}. Compute other fields from the result`,
      );
    fields.push({ name, ...aggregate.settings });
    selectors.push(aggregate.selector);
  }
  return { fields, selectors: needsRows(fields) ? [...selectors, "row"] : selectors };
}
