/** Spark's aggregate functions. Each also works over a window. */

import { checkOptions } from "volley/extend";
import { requireFractions } from "../arguments.js";
import { type Column, type Condition, declaredByAny, type Missing, requireColumn, sparkFunction } from "../column.js";
import { flag, listOf, ofValues, required } from "./general.js";

/** Counts the values of a column that are not null. Without a column, or with `"*"`, it counts the rows. */
export function count(column?: Column<unknown> | "*"): Column<number> {
  return sparkFunction("count", column === "*" ? [] : [column]);
}

/**
 * Counts the different combinations of values, and leaves out the rows that have a null in any of the columns.
 *
 * @example countDistinct(c.country, c.city)
 */
export function countDistinct(...columns: [Column<unknown>, ...Column<unknown>[]]): Column<number> {
  return sparkFunction(
    "count_distinct",
    columns.map((column) => requireColumn(column, "countDistinct")),
  );
}

/** Returns the sum, or null if there are no values. A sum of integers has 128 bits, and is saved as a BIGINT. */
export function sum(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("sum", [column]);
}

/** Returns the arithmetic mean, or null if there are no values. That of decimals is a decimal with four more places. */
export function avg(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("avg", [column]);
}

/** Returns the smallest value, or null if there are none. */
export function min<T>(column: Column<T>): Column<T | null> {
  return ofValues("min", [requireColumn(column, "min")]);
}

/** Returns the largest value, or null if there are none. */
export function max<T>(column: Column<T>): Column<T | null> {
  return ofValues("max", [requireColumn(column, "max")]);
}

/** Returns the exact median. For an even number of numbers, it is the mean of the middle two. */
export function median(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("median", [column]);
}

/**
 * Returns the smallest value that has at least `fraction` of the values at or below it. The result is exact, which is
 * within every `accuracy`, and needs memory for all values of a group.
 *
 * @example percentileApprox(c.total, 0.95)
 */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: Column<T>,
  fraction: number,
  accuracy?: number,
): Column<T | null>;
/** Returns a value for each of the fractions. */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: Column<T>,
  fractions: readonly number[],
  accuracy?: number,
): Column<NonNullable<T>[] | null>;
export function percentileApprox(column: Column, fractions: number | readonly number[], accuracy?: number): Column {
  return sparkFunction("percentile_approx", [column, requireFractions(fractions, "percentileApprox"), accuracy]);
}

/**
 * Joins the text of the values that are not null, in no particular order. Without values, it is null.
 *
 * @example listagg(c.product, ", ")
 */
export function listagg(column: Column<unknown>, separator?: string): Column<string | null> {
  return sparkFunction("listagg", [requireColumn(column, "listagg"), separator]);
}

/** Returns the sample standard deviation, or null for fewer than two values. */
export function stddev(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev", [column]);
}

/**
 * Returns the values of a group that are not null, in no particular order. Without values, the list is empty.
 *
 * @example collectList(c.product)
 */
export function collectList<T>(column: Column<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_list", [column], (type) => listOf(required(type)));
}

/**
 * Like `collectList`, but returns each value once.
 *
 * @example sortArray(collectSet(c.product))
 */
export function collectSet<T>(column: Column<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_set", [column], (type) => listOf(required(type)));
}

/**
 * Returns the first value of a window, or any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example first(c.price, { ignoreNulls: true }).over(Window.partitionBy(c.product).orderBy(c.day))
 */
export function first<T>(
  column: Column<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "first", ["ignoreNulls"]);
  return ofValues("first", [
    requireColumn(column, "first"),
    flag(options.ignoreNulls ?? false, "first", "ignoreNulls"),
  ]);
}

/**
 * The same as `avg`.
 *
 * @example mean(c.total)
 */
export function mean(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("mean", [column]);
}

/**
 * Returns the product as a DOUBLE, or null if there are no values.
 *
 * @example product(c.total)
 */
export function product(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("product", [column]);
}

/**
 * Returns the sum of the different values, or null if there are none.
 *
 * @example sumDistinct(c.total)
 */
export function sumDistinct(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("sum_distinct", [column]);
}

/**
 * Returns the sample variance, or null for fewer than two values.
 *
 * @example variance(c.total)
 */
export function variance(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("variance", [column]);
}

/**
 * The same as `variance`.
 *
 * @example varSamp(c.total)
 */
export function varSamp(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("var_samp", [column]);
}

/**
 * Returns the population variance, or null if there are no values.
 *
 * @example varPop(c.total)
 */
export function varPop(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("var_pop", [column]);
}

/**
 * The same as `stddev`.
 *
 * @example stddevSamp(c.total)
 */
export function stddevSamp(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev_samp", [column]);
}

/**
 * Returns the population standard deviation, or null if there are no values.
 *
 * @example stddevPop(c.total)
 */
export function stddevPop(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev_pop", [column]);
}

/**
 * Returns the population skewness, or null if all values are equal. It needs memory for all values of a group.
 *
 * @example skewness(c.total)
 */
export function skewness(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("skewness", [column]);
}

/**
 * Returns the population excess kurtosis, or null if all values are equal. It needs memory for all values of a group.
 *
 * @example kurtosis(c.total)
 */
export function kurtosis(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("kurtosis", [column]);
}

/**
 * Returns Pearson's correlation of the rows that have both values, or null if one of them does not vary.
 *
 * @example corr(c.price, c.total)
 */
export function corr(
  x: Column<number | bigint | Missing>,
  y: Column<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("corr", [x, y]);
}

/**
 * Returns the population covariance of the rows that have both values, or null if there are none.
 *
 * @example covarPop(c.price, c.total)
 */
export function covarPop(
  x: Column<number | bigint | Missing>,
  y: Column<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("covar_pop", [x, y]);
}

/**
 * Returns the sample covariance of the rows that have both values, or null for fewer than two.
 *
 * @example covarSamp(c.price, c.total)
 */
export function covarSamp(
  x: Column<number | bigint | Missing>,
  y: Column<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("covar_samp", [x, y]);
}

/**
 * Returns the last value of a window, or any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example last(c.price, { ignoreNulls: true }).over(Window.partitionBy(c.product).orderBy(c.day))
 */
export function last<T>(
  column: Column<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "last", ["ignoreNulls"]);
  return ofValues("last", [requireColumn(column, "last"), flag(options.ignoreNulls ?? false, "last", "ignoreNulls")]);
}

/**
 * Returns the value of a row with the largest key. Rows whose key is null are skipped.
 *
 * @example maxBy(c.product, c.total)
 */
export function maxBy<T>(column: Column<T>, key: Column<unknown>): Column<T | null> {
  return sparkFunction("max_by", [column, key], { declared: declaredByAny([column]) });
}

/**
 * Returns the value of a row with the smallest key. Rows whose key is null are skipped.
 *
 * @example minBy(c.product, c.total)
 */
export function minBy<T>(column: Column<T>, key: Column<unknown>): Column<T | null> {
  return sparkFunction("min_by", [column, key], { declared: declaredByAny([column]) });
}

/**
 * Counts the different values that are not null. The result is exact, which is within every relative standard deviation
 * `rsd`.
 *
 * @example approxCountDistinct(c.country)
 */
export function approxCountDistinct(column: Column<unknown>, rsd?: number): Column<number> {
  return sparkFunction("approx_count_distinct", [column, rsd]);
}

/**
 * Counts the rows for which the condition is true.
 *
 * @example countIf(c.total.gt(100))
 */
export function countIf(test: Condition): Column<number> {
  return sparkFunction("count_if", [test]);
}

/**
 * After `rollup` or `cube`, returns 1 in the rows that total over this key, and otherwise 0.
 *
 * @example orders.rollup("country").agg((c) => ({ isTotal: grouping(c.country), n: count() }))
 */
export function grouping(key: Column<unknown>): Column<number> {
  return sparkFunction("grouping", [key]);
}

/**
 * Returns the exact percentile as a DOUBLE, interpolated between the nearest values. It needs memory for all values of a
 * group.
 *
 * @example percentile(c.total, 0.95)
 */
export function percentile(column: Column<number | bigint | Missing>, fraction: number): Column<number | null>;
/** Returns a value for each of the fractions. */
export function percentile(
  column: Column<number | bigint | Missing>,
  fractions: readonly number[],
): Column<number[] | null>;
export function percentile(column: Column, fractions: number | readonly number[]): Column {
  return sparkFunction("percentile", [column, requireFractions(fractions, "percentile")]);
}

/**
 * Returns any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example anyValue(c.name, { ignoreNulls: true })
 */
export function anyValue<T>(
  column: Column<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "anyValue", ["ignoreNulls"]);
  return ofValues("any_value", [
    requireColumn(column, "anyValue"),
    flag(options.ignoreNulls ?? false, "anyValue", "ignoreNulls"),
  ]);
}

/**
 * Returns the most frequent value other than null, or null if there is none. Of several, it returns the least, as Spark's
 * `mode` does with `deterministic`.
 *
 * @example mode(c.name)
 */
export function mode<T>(column: Column<T>): Column<T | null> {
  return ofValues("mode", [requireColumn(column, "mode")]);
}
