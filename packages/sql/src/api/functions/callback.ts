/** Spark's functions that take a lambda. The callback runs once, on the driver, and builds the expression for one element. */

import { GENERATED_PREFIX } from "../../base/sql-text.js";
import { type Callback, LAMBDAS, type LambdaFunctionName, type Tree } from "../../spark/lambdas.js";
import { invalidArgument } from "../arguments.js";
import type { ColumnOrName } from "../column.js";
import {
  Column,
  type ColumnParts,
  type Condition,
  type ItemOf,
  type KeyOf,
  type Missing,
  type Result,
  requireColumn,
  toColumn,
} from "../column.js";
import { refuseIgnoredDefaults } from "../ignored-defaults.js";
import type { Row } from "../row-types.js";

/** The number of callbacks that are running. An inner lambda must not hide the variables of an outer one. */
let depth = 0;

/** Returns the call of a function of `LAMBDAS`. The last `given` are the user's callbacks. */
function withCallbacks<T>(
  name: LambdaFunctionName,
  method: string,
  given: readonly unknown[],
  parts?: ColumnParts,
): Column<T> {
  const { operands: count, write } = LAMBDAS[name];
  const columns = given.slice(0, count).map((column) => toColumn(column, method));
  const callbacks = given.slice(count).map((callback) => lambdaOf(method, callback));
  const declared = name.endsWith("filter") ? columns[0]?.declared : undefined;
  return new Column(
    write(
      columns.map(({ node }) => node as Tree),
      callbacks,
    ),
    { ...parts, ...(declared && { declared }) },
  );
}

function lambdaOf(method: string, callback: unknown): Callback {
  if (typeof callback !== "function") throw invalidArgument(method, "a function that returns a column", callback);
  refuseIgnoredDefaults(callback, method, "column");
  return (parameters, hasIndex) => {
    const first = `${GENERATED_PREFIX}first${depth}`;
    const second = `${GENERATED_PREFIX}second${depth}`;
    const nodes = parameters({ kind: "column", id: first }, { kind: "column", id: second });
    // As in PySpark, a function of one parameter gets no index, which would be the second operand of `log`.
    const passed = hasIndex && callback.length === 1 ? nodes.slice(0, 1) : nodes;
    depth++;
    try {
      const columns = passed.map((node) => new Column(node, { kind: "parameter" }));
      return { body: requireColumn(callback(...columns), method).node as Tree, first, second };
    } finally {
      depth--;
    }
  };
}

/**
 * Returns the result of `f` for each element and its index from 0.
 *
 * @example transform(c.scores, (score) => round(score, 2))
 */
export function transform<T extends readonly unknown[] | Missing = Row[string], R = Row[string]>(
  column: ColumnOrName<T>,
  f: (item: Column<ItemOf<NonNullable<T>>>, index: Column<number>) => Column<R>,
): Result<R[], T> {
  return withCallbacks("transform", "transform", [column, f]);
}

/**
 * Keeps the elements for which `test` is true. It also receives the index from 0.
 *
 * @example filter(c.scores, (score) => score.gt(0))
 */
export function filter<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>, index: Column<number>) => Condition,
): Column<T> {
  return withCallbacks("filter", "filter", [column, test]);
}

/**
 * Whether `test` is true for some element. If not, the result is null if the test is null for one.
 *
 * @example exists(c.scores, (score) => score.gt(90))
 */
export function exists<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<boolean | null> {
  return withCallbacks("exists", "exists", [column, test], { kind: "condition" });
}

/**
 * Whether `test` is true for all elements. Unless it is false for one, the result is null if the test is null for one.
 *
 * @example forall(c.scores, (score) => score.gt(0))
 */
export function forall<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<boolean | null> {
  return withCallbacks("forall", "forall", [column, test], { kind: "condition" });
}

/**
 * Folds a list from the left, and passes the result to `finish`. The total has the common type of `initial` and of the
 * first result of `merge`, so `lit(0)` can start a sum of doubles.
 *
 * @example aggregate(c.scores, lit(0), (total, score) => total.plus(score))
 */
export function aggregate<T extends readonly unknown[] | Missing = Row[string], A = Row[string], R = A>(
  column: ColumnOrName<T>,
  initial: ColumnOrName<A>,
  merge: (total: Column<A>, item: Column<ItemOf<NonNullable<T>>>) => Column<NoInfer<A> | Missing>,
  finish?: (total: Column<A>) => Column<R>,
): Column<R | null> {
  return withCallbacks("aggregate", "aggregate", [column, initial, merge, ...(finish === undefined ? [] : [finish])]);
}

/**
 * Returns the result of `f` for the elements at each position. The shorter list is filled with nulls.
 *
 * @example zipWith(c.scores, c.weights, (score, weight) => score.times(weight))
 */
export function zipWith<
  T extends readonly unknown[] | Missing = Row[string],
  O extends readonly unknown[] | Missing = Row[string],
  R = Row[string],
>(
  column: ColumnOrName<T>,
  other: ColumnOrName<O>,
  f: (left: Column<ItemOf<NonNullable<T>> | null>, right: Column<ItemOf<NonNullable<O>> | null>) => Column<R>,
): Result<R[], T | O> {
  return withCallbacks("zip_with", "zipWith", [column, other, f]);
}

/**
 * Keeps the entries of a map for which `test` is true.
 *
 * @example mapFilter(c.prices, (_, price) => price.gt(0))
 */
export function mapFilter<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
  test: (key: Column<KeyOf<NonNullable<T>>>, value: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<T> {
  return withCallbacks("map_filter", "mapFilter", [column, test]);
}

/**
 * Replaces each value of a map by the result of `f`.
 *
 * @example transformValues(c.prices, (_, price) => price.times(2))
 */
export function transformValues<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string], R = Row[string]>(
  column: ColumnOrName<T>,
  f: (key: Column<KeyOf<NonNullable<T>>>, value: Column<ItemOf<NonNullable<T>>>) => Column<R>,
): Result<Map<KeyOf<NonNullable<T>>, R>, T> {
  return withCallbacks("transform_values", "transformValues", [column, f]);
}
