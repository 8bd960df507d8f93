/** Spark's functions that take a lambda. The callback runs once, on the driver, and builds the expression for one element. */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import { unlessNull } from "../spark/functions/entry.js";
import { eachItem, once } from "../spark/templates.js";
import { invalidArgument } from "./arguments.js";
import {
  Column,
  type Condition,
  compose,
  type ItemOf,
  type KeyOf,
  type Missing,
  type Result,
  requireColumn,
} from "./column.js";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";

/** The number of callbacks that are running. An inner lambda must not hide the variables of an outer one. */
let depth = 0;

/** The body of a lambda, and the names of its two variables. */
interface Lambda {
  readonly body: Column;
  readonly first: string;
  readonly second: string;
}

/** Runs a callback. `parameters` returns the SQL of its arguments, from the names of the variables. */
function lambda(method: string, callback: unknown, parameters: (first: string, second: string) => string[]): Lambda {
  if (typeof callback !== "function") throw invalidArgument(method, "a function that returns a column", callback);
  refuseIgnoredDefaults(callback, method, "column");
  const first = `${GENERATED_PREFIX}first${depth}`;
  const second = `${GENERATED_PREFIX}second${depth}`;
  const columns = parameters(first, second).map((sql) => new Column(() => sql, { kind: "parameter" }));
  depth++;
  try {
    return { body: requireColumn(callback(...columns), method), first, second };
  } finally {
    depth--;
  }
}

/** Calls one of DuckDB's functions whose lambda takes an element and its position from 1. */
function overItems<T>(
  name: "list_transform" | "list_filter",
  method: string,
  column: Column,
  callback: unknown,
): Column<T> {
  // As in PySpark, a function of one parameter gets no index, which would be the second operand of `log`.
  const takesIndex = typeof callback === "function" && callback.length !== 1;
  const { body, first, second } = lambda(method, callback, (item, position) =>
    takesIndex ? [item, `CAST(${position} - 1 AS INTEGER)`] : [item],
  );
  const { declared } = requireColumn(column, method);
  return compose(
    [column, body],
    (list, sql) => `${name}(${list}, lambda ${first}, ${second}: ${sql})`,
    name === "list_filter" ? { declared } : {},
  );
}

/** Combines the results of a test as OR or AND would: `decisive` if one is that, or else null if one is null. */
function quantified(method: string, column: Column, test: unknown, decisive: boolean): Column<boolean | null> {
  const write = (results: string) =>
    once(
      [results],
      (x) =>
        `CASE WHEN list_contains(${x}, ${decisive}) THEN ${decisive} WHEN list_count(${x}) = len(${x}) THEN ${!decisive} END`,
    );
  return compose([overItems("list_transform", method, column, test)], write, { kind: "condition" });
}

const keyAndValue = (entry: string) => [`struct_extract(${entry}, 'key')`, `struct_extract(${entry}, 'value')`];

/**
 * Returns the result of `f` for each element and its index from 0.
 *
 * @example transform(c.scores, (score) => round(score, 2))
 */
export function transform<T extends readonly unknown[] | Missing, R>(
  column: Column<T>,
  f: (item: Column<ItemOf<NonNullable<T>>>, index: Column<number>) => Column<R>,
): Result<R[], T> {
  return overItems("list_transform", "transform", column, f);
}

/**
 * Keeps the elements for which `test` is true. It also receives the index from 0.
 *
 * @example filter(c.scores, (score) => score.gt(0))
 */
export function filter<T extends readonly unknown[] | Missing>(
  column: Column<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>, index: Column<number>) => Condition,
): Column<T> {
  return overItems("list_filter", "filter", column, test);
}

/**
 * Whether `test` is true for some element. If not, the result is null if the test is null for one.
 *
 * @example exists(c.scores, (score) => score.gt(90))
 */
export function exists<T extends readonly unknown[] | Missing>(
  column: Column<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<boolean | null> {
  return quantified("exists", column, test, true);
}

/**
 * Whether `test` is true for all elements. Unless it is false for one, the result is null if the test is null for one.
 *
 * @example forall(c.scores, (score) => score.gt(0))
 */
export function forall<T extends readonly unknown[] | Missing>(
  column: Column<T>,
  test: (item: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<boolean | null> {
  return quantified("forall", column, test, false);
}

/**
 * Folds a list from the left, and passes the result to `finish`. The total has the common type of `initial` and of the
 * first result of `merge`, so `lit(0)` can start a sum of doubles.
 *
 * @example aggregate(c.scores, lit(0), (total, score) => total.plus(score))
 */
export function aggregate<T extends readonly unknown[] | Missing, A, R = A>(
  column: Column<T>,
  initial: Column<A>,
  merge: (total: Column<A>, item: Column<ItemOf<NonNullable<T>>>) => Column<NoInfer<A> | Missing>,
  finish?: (total: Column<A>) => Column<R>,
): Column<R | null> {
  const { body, first, second } = lambda("aggregate", merge, (state, next) => [
    `struct_extract(${state}, 'total')`,
    `struct_extract(${next}, 'item')`,
  ]);
  const last = lambda("aggregate", finish ?? ((total: Column) => total), (total) => [total]);
  const operands = [requireColumn(column, "aggregate"), requireColumn(initial, "aggregate"), body, last.body];
  return compose(operands, (value, given, merged, finished) =>
    once([value, given], (list, start) => {
      const state = (total: string, item: string) => `struct_pack(total := ${total}, item := ${item})`;
      const having = (variable: string, sql: string, inner: string) =>
        `list_transform([${sql}], lambda ${variable}: ${inner})[1]`;
      // DuckDB converts each result to the type of the elements, so the total and the elements are kept in one struct.
      const initialState = state(start, `${list}[1]`);
      const widened = `CASE WHEN FALSE THEN ${having(first, initialState, having(second, initialState, merged))} ELSE ${start} END`;
      const states = `list_concat([${state(widened, "NULL")}], ${eachItem(list, (item) => state("NULL", item))})`;
      const folded = `list_reduce(${states}, lambda ${first}, ${second}: ${state(merged, "NULL")})`;
      return `CASE WHEN ${list} IS NOT NULL THEN ${having(last.first, `struct_extract(${folded}, 'total')`, finished)} END`;
    }),
  );
}

/**
 * Returns the result of `f` for the elements at each position. The shorter list is filled with nulls.
 *
 * @example zipWith(c.scores, c.weights, (score, weight) => score.times(weight))
 */
export function zipWith<T extends readonly unknown[] | Missing, O extends readonly unknown[] | Missing, R>(
  column: Column<T>,
  other: Column<O>,
  f: (left: Column<ItemOf<NonNullable<T>> | null>, right: Column<ItemOf<NonNullable<O>> | null>) => Column<R>,
): Result<R[], T | O> {
  const { body, first } = lambda("zipWith", f, (pair) => [`struct_extract(${pair}, 1)`, `struct_extract(${pair}, 2)`]);
  return compose(
    [requireColumn(column, "zipWith"), requireColumn(other, "zipWith"), body],
    (left, right, sql) =>
      `list_transform(${unlessNull([left, right], (x, y) => `list_zip(${x}, ${y})`)}, lambda ${first}: ${sql})`,
  );
}

/**
 * Keeps the entries of a map for which `test` is true.
 *
 * @example mapFilter(c.prices, (_, price) => price.gt(0))
 */
export function mapFilter<T extends ReadonlyMap<unknown, unknown> | Missing>(
  column: Column<T>,
  test: (key: Column<KeyOf<NonNullable<T>>>, value: Column<ItemOf<NonNullable<T>>>) => Condition,
): Column<T> {
  const { body, first } = lambda("mapFilter", test, keyAndValue);
  const { declared } = requireColumn(column, "mapFilter");
  return compose(
    [column, body],
    (map, sql) => `map_from_entries(list_filter(map_entries(${map}), lambda ${first}: ${sql}))`,
    { declared },
  );
}

/**
 * Replaces each value of a map by the result of `f`.
 *
 * @example transformValues(c.prices, (_, price) => price.times(2))
 */
export function transformValues<T extends ReadonlyMap<unknown, unknown> | Missing, R>(
  column: Column<T>,
  f: (key: Column<KeyOf<NonNullable<T>>>, value: Column<ItemOf<NonNullable<T>>>) => Column<R>,
): Result<Map<KeyOf<NonNullable<T>>, R>, T> {
  const { body, first } = lambda("transformValues", f, keyAndValue);
  const entry = (value: string) => `struct_pack(key := struct_extract(${first}, 'key'), value := ${value})`;
  return compose(
    [requireColumn(column, "transformValues"), body],
    (map, sql) => `map_from_entries(list_transform(map_entries(${map}), lambda ${first}: ${entry(sql)}))`,
  );
}
