/** Spark's aggregate functions. Each also works over a window. */

import { checkOptions } from "volley/extend";
import { requireFractions } from "../arguments.js";
import type { ColumnOrName } from "../column.js";
import { type Column, type Condition, type Missing, sparkFunction, toColumn } from "../column.js";
import type { Row } from "../row-types.js";
import { flag, listOf, ofValues, required } from "./general.js";

/** Counts the values of a column that are not null. Without a column, or with `"*"`, it counts the rows. */
export function count(column?: ColumnOrName): Column<number> {
  const node = column === undefined ? undefined : toColumn(column, "count").node;
  return sparkFunction("count", node?.kind === "name" && node.name === "*" ? [] : [column]);
}

/**
 * Counts the different combinations of values, and leaves out the rows that have a null in any of the columns.
 *
 * @example countDistinct(c.country, c.city)
 */
export function countDistinct(...columns: [ColumnOrName, ...ColumnOrName[]]): Column<number> {
  return sparkFunction(
    "count_distinct",
    columns.map((column) => toColumn(column, "countDistinct")),
  );
}

/** Returns the sum, or null if there are no values. A sum of integers has 128 bits, and is saved as a BIGINT. */
export function sum(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("sum", [column]);
}

/** Returns the arithmetic mean, or null if there are no values. That of decimals is a decimal with four more places. */
export function avg(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("avg", [column]);
}

/** Returns the smallest value, or null if there are none. */
export function min<T = Row[string]>(column: ColumnOrName<T>): Column<T | null> {
  return ofValues("min", [column]);
}

/** Returns the largest value, or null if there are none. */
export function max<T = Row[string]>(column: ColumnOrName<T>): Column<T | null> {
  return ofValues("max", [column]);
}

/** Returns the exact median. For an even number of numbers, it is the mean of the middle two. */
export function median(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("median", [column]);
}

/**
 * Returns the smallest value that has at least `fraction` of the values at or below it. The result is exact, which is
 * within every `accuracy`, and needs memory for all values of a group.
 *
 * @example percentileApprox(c.total, 0.95)
 */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: ColumnOrName<T>,
  fraction: number,
  accuracy?: number,
): Column<T | null>;
/** Returns a value for each of the fractions. */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: ColumnOrName<T>,
  fractions: readonly number[],
  accuracy?: number,
): Column<NonNullable<T>[] | null>;
export function percentileApprox(
  column: ColumnOrName,
  fractions: number | readonly number[],
  accuracy?: number,
): Column {
  return sparkFunction("percentile_approx", [column, requireFractions(fractions, "percentileApprox"), accuracy]);
}

/**
 * Joins the text of the values that are not null, in no particular order. Without values, it is null.
 *
 * @example listagg(c.product, ", ")
 */
export function listagg(column: ColumnOrName, separator?: string): Column<string | null> {
  return sparkFunction("listagg", [column, separator]);
}

/** Returns the sample standard deviation, or null for fewer than two values. */
export function stddev(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev", [column]);
}

/**
 * Returns the values of a group that are not null, in no particular order. Without values, the list is empty.
 *
 * @example collectList(c.product)
 */
export function collectList<T = Row[string]>(column: ColumnOrName<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_list", [column], (type) => listOf(required(type)));
}

/**
 * Like `collectList`, but returns each value once.
 *
 * @example sortArray(collectSet(c.product))
 */
export function collectSet<T = Row[string]>(column: ColumnOrName<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_set", [column], (type) => listOf(required(type)));
}

/**
 * Returns the first value of a window, or any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example first(c.price, { ignoreNulls: true }).over(Window.partitionBy(c.product).orderBy(c.day))
 */
export function first<T = Row[string]>(
  column: ColumnOrName<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "first", ["ignoreNulls"]);
  return ofValues("first", [column, flag(options.ignoreNulls ?? false, "first", "ignoreNulls")]);
}

/**
 * The same as `avg`.
 *
 * @example mean(c.total)
 */
export function mean(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("mean", [column]);
}

/**
 * Returns the product as a DOUBLE, or null if there are no values.
 *
 * @example product(c.total)
 */
export function product(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("product", [column]);
}

/**
 * Returns the sum of the different values, or null if there are none.
 *
 * @example sumDistinct(c.total)
 */
export function sumDistinct(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("sum_distinct", [column]);
}

/**
 * Returns the sample variance, or null for fewer than two values.
 *
 * @example variance(c.total)
 */
export function variance(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("variance", [column]);
}

/**
 * The same as `variance`.
 *
 * @example varSamp(c.total)
 */
export function varSamp(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("var_samp", [column]);
}

/**
 * Returns the population variance, or null if there are no values.
 *
 * @example varPop(c.total)
 */
export function varPop(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("var_pop", [column]);
}

/**
 * The same as `stddev`.
 *
 * @example stddevSamp(c.total)
 */
export function stddevSamp(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev_samp", [column]);
}

/**
 * Returns the population standard deviation, or null if there are no values.
 *
 * @example stddevPop(c.total)
 */
export function stddevPop(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev_pop", [column]);
}

/**
 * Returns the population skewness, or null if all values are equal. It needs memory for all values of a group.
 *
 * @example skewness(c.total)
 */
export function skewness(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("skewness", [column]);
}

/**
 * Returns the population excess kurtosis, or null if all values are equal. It needs memory for all values of a group.
 *
 * @example kurtosis(c.total)
 */
export function kurtosis(column: ColumnOrName<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("kurtosis", [column]);
}

/**
 * Returns Pearson's correlation of the rows that have both values, or null if one of them does not vary.
 *
 * @example corr(c.price, c.total)
 */
export function corr(
  x: ColumnOrName<number | bigint | Missing>,
  y: ColumnOrName<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("corr", [x, y]);
}

/**
 * Returns the population covariance of the rows that have both values, or null if there are none.
 *
 * @example covarPop(c.price, c.total)
 */
export function covarPop(
  x: ColumnOrName<number | bigint | Missing>,
  y: ColumnOrName<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("covar_pop", [x, y]);
}

/**
 * Returns the sample covariance of the rows that have both values, or null for fewer than two.
 *
 * @example covarSamp(c.price, c.total)
 */
export function covarSamp(
  x: ColumnOrName<number | bigint | Missing>,
  y: ColumnOrName<number | bigint | Missing>,
): Column<number | null> {
  return sparkFunction("covar_samp", [x, y]);
}

/**
 * Returns the last value of a window, or any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example last(c.price, { ignoreNulls: true }).over(Window.partitionBy(c.product).orderBy(c.day))
 */
export function last<T = Row[string]>(
  column: ColumnOrName<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "last", ["ignoreNulls"]);
  return ofValues("last", [column, flag(options.ignoreNulls ?? false, "last", "ignoreNulls")]);
}

/**
 * Returns the value of a row with the largest key. Rows whose key is null are skipped.
 *
 * @example maxBy(c.product, c.total)
 */
export function maxBy<T = Row[string]>(column: ColumnOrName<T>, key: ColumnOrName): Column<T | null> {
  const values = toColumn(column, "maxBy");
  return sparkFunction("max_by", [values, toColumn(key, "maxBy")], { declared: values.declared });
}

/**
 * Returns the value of a row with the smallest key. Rows whose key is null are skipped.
 *
 * @example minBy(c.product, c.total)
 */
export function minBy<T = Row[string]>(column: ColumnOrName<T>, key: ColumnOrName): Column<T | null> {
  const values = toColumn(column, "minBy");
  return sparkFunction("min_by", [values, toColumn(key, "minBy")], { declared: values.declared });
}

/**
 * Counts the different values that are not null. The result is exact, which is within every relative standard deviation
 * `rsd`.
 *
 * @example approxCountDistinct(c.country)
 */
export function approxCountDistinct(column: ColumnOrName, rsd?: number): Column<number> {
  return sparkFunction("approx_count_distinct", [column, rsd]);
}

/**
 * Counts the rows for which the condition is true.
 *
 * @example countIf(c.total.gt(100))
 */
export function countIf(test: Condition | string): Column<number> {
  return sparkFunction("count_if", [test]);
}

/**
 * After `rollup` or `cube`, returns 1 in the rows that total over this key, and otherwise 0.
 *
 * @example orders.rollup("country").agg((c) => ({ isTotal: grouping(c.country), n: count() }))
 */
export function grouping(key: ColumnOrName): Column<number> {
  return sparkFunction("grouping", [key]);
}

/**
 * Returns the exact percentile as a DOUBLE, interpolated between the nearest values. It needs memory for all values of a
 * group.
 *
 * @example percentile(c.total, 0.95)
 */
export function percentile(column: ColumnOrName<number | bigint | Missing>, fraction: number): Column<number | null>;
/** Returns a value for each of the fractions. */
export function percentile(
  column: ColumnOrName<number | bigint | Missing>,
  fractions: readonly number[],
): Column<number[] | null>;
export function percentile(column: ColumnOrName, fractions: number | readonly number[]): Column {
  return sparkFunction("percentile", [column, requireFractions(fractions, "percentile")]);
}

/**
 * Returns any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example anyValue(c.name, { ignoreNulls: true })
 */
export function anyValue<T = Row[string]>(
  column: ColumnOrName<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "anyValue", ["ignoreNulls"]);
  return ofValues("any_value", [column, flag(options.ignoreNulls ?? false, "anyValue", "ignoreNulls")]);
}

/**
 * Returns the most frequent value other than null, or null if there is none. Of several, it returns the least, as Spark's
 * `mode` does with `deterministic`.
 *
 * @example mode(c.name)
 */
export function mode<T = Row[string]>(column: ColumnOrName<T>): Column<T | null> {
  return ofValues("mode", [column]);
}

/** The same as `collectList`. */
export function arrayAgg<T = Row[string]>(column: ColumnOrName<T>): Column<NonNullable<T>[]> {
  return collectList(column);
}

/**
 * Whether all values that are not null are true. Without values, it is null.
 *
 * @example boolAnd(c.total.gt(0))
 */
export function boolAnd(test: Condition | string): Column<boolean | null> {
  return sparkFunction("bool_and", [test]);
}

/**
 * Whether some value is true. Without values, it is null.
 *
 * @example boolOr(c.total.gt(100))
 */
export function boolOr(test: Condition | string): Column<boolean | null> {
  return sparkFunction("bool_or", [test]);
}
