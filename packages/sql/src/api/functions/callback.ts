/** Spark's functions that take a lambda. The callback runs once, on the driver, and builds the expression for one element. */

import { GENERATED_PREFIX } from "../../base/sql-text.js";
import { type ColumnNode, type Expression, type LambdaNode, template } from "../../expression/node.js";
import { unlessNull } from "../../spark/functions/entry.js";
import { eachItem, once } from "../../spark/templates.js";
import { invalidArgument } from "../arguments.js";
import {
  Column,
  type ColumnParts,
  type Condition,
  compose,
  type ItemOf,
  type KeyOf,
  type Missing,
  type Result,
  requireColumn,
} from "../column.js";
import { refuseIgnoredDefaults } from "../ignored-defaults.js";

/** The number of callbacks that are running. An inner lambda must not hide the variables of an outer one. */
let depth = 0;

/** The body of a lambda, and the names of its two variables. */
interface Lambda {
  readonly body: Expression;
  readonly first: string;
  readonly second: string;
}

/** Runs a callback. `parameters` returns its arguments, from the variables. */
function lambda(
  method: string,
  callback: unknown,
  parameters: (first: ColumnNode, second: ColumnNode) => Expression[],
): Lambda {
  if (typeof callback !== "function") throw invalidArgument(method, "a function that returns a column", callback);
  refuseIgnoredDefaults(callback, method, "column");
  const first = `${GENERATED_PREFIX}first${depth}`;
  const second = `${GENERATED_PREFIX}second${depth}`;
  const nodes = parameters({ kind: "column", id: first }, { kind: "column", id: second });
  depth++;
  try {
    const columns = nodes.map((node) => new Column(node, { kind: "parameter" }));
    return { body: requireColumn(callback(...columns), method).node, first, second };
  } finally {
    depth--;
  }
}

function withLambda<T>(node: Omit<LambdaNode<Expression>, "kind">, parts?: ColumnParts): Column<T> {
  return new Column({ kind: "lambda", ...node }, parts);
}

const field = (struct: Expression, key: string | number) =>
  template([struct], (sql) => `struct_extract(${sql}, ${typeof key === "string" ? `'${key}'` : key})`);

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
    takesIndex ? [item, template([position], (sql) => `CAST(${sql} - 1 AS INTEGER)`)] : [item],
  );
  const { node, declared } = requireColumn(column, method);
  return withLambda(
    {
      operands: [node],
      body,
      variables: (list) => ({ [first]: `(${list})[1]`, [second]: "CAST(1 AS BIGINT)" }),
      write: (list, sql) => `${name}(${list}, lambda ${first}, ${second}: ${sql})`,
    },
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

/** Runs a callback of a key and a value. `write` receives the SQL of the entries, the variable, and the SQL of the result. */
function overEntries<T>(
  method: string,
  column: Column,
  callback: unknown,
  write: (entries: string, entry: string, result: string) => string,
  parts?: ColumnParts,
): Column<T> {
  const { body, first } = lambda(method, callback, (entry) => [field(entry, "key"), field(entry, "value")]);
  return withLambda(
    {
      operands: [requireColumn(column, method).node],
      body,
      variables: (map) => ({ [first]: `map_entries(${map})[1]` }),
      write: (map, sql) => `map_from_entries(${write(`map_entries(${map})`, first, sql)})`,
    },
    parts,
  );
}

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
    field(state, "total"),
    field(next, "item"),
  ]);
  const last = lambda("aggregate", finish ?? ((total: Column) => total), (state) => [field(state, "total")]);
  const list = requireColumn(column, "aggregate").node;
  // DuckDB converts each result to the type of the elements, so the total and the elements are kept in one struct.
  const state = (total: string, item: string) => `struct_pack(total := ${total}, item := ${item})`;
  const having = (variable: string, sql: string, inner: string) =>
    `list_transform([${sql}], lambda ${variable}: ${inner})[1]`;
  const firstState = (items: string, start: string) => state(start, `(${items})[1]`);
  const merging = (start: Expression, write: (items: string, start: string, merged: string) => string): Expression => ({
    kind: "lambda",
    operands: [list, start],
    body,
    variables: (items, total) => ({ [first]: firstState(items, total), [second]: firstState(items, total) }),
    write,
  });
  const widened = merging(requireColumn(initial, "aggregate").node, (items, start, merged) => {
    const initialState = firstState(items, start);
    return `CASE WHEN FALSE THEN ${having(first, initialState, having(second, initialState, merged))} ELSE ${start} END`;
  });
  const folded = merging(widened, (value, given, merged) =>
    once([value, given], (items, start) => {
      const states = `list_concat([${state(start, "NULL")}], ${eachItem(items, (item) => state("NULL", item))})`;
      return `CASE WHEN ${items} IS NOT NULL THEN list_reduce(${states}, lambda ${first}, ${second}: ${state(merged, "NULL")}) END`;
    }),
  );
  return withLambda({
    operands: [folded],
    body: last.body,
    variables: (result) => ({ [last.first]: result }),
    write: (result, finished) => having(last.first, result, `CASE WHEN ${last.first} IS NOT NULL THEN ${finished} END`),
  });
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
  const { body, first } = lambda("zipWith", f, (pair) => [field(pair, 1), field(pair, 2)]);
  const pairs = (...lists: string[]) => unlessNull(lists, (x, y) => `list_zip(${x}, ${y})`);
  return withLambda({
    operands: [requireColumn(column, "zipWith").node, requireColumn(other, "zipWith").node],
    body,
    variables: (left, right) => ({ [first]: `${pairs(left, right)}[1]` }),
    write: (left, right, sql) => `list_transform(${pairs(left, right)}, lambda ${first}: ${sql})`,
  });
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
  const { declared } = requireColumn(column, "mapFilter");
  const write = (entries: string, entry: string, sql: string) => `list_filter(${entries}, lambda ${entry}: ${sql})`;
  return overEntries("mapFilter", column, test, write, { declared });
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
  const write = (entries: string, entry: string, sql: string) =>
    `list_transform(${entries}, lambda ${entry}: struct_pack(key := struct_extract(${entry}, 'key'), value := ${sql}))`;
  return overEntries("transformValues", column, f, write);
}
