/**
 * Splits an aggregation into partial results, which the state of a stream can merge, and the values that follow from them.
 * They are plain values, so that a checkpoint does not depend on the version of DuckDB.
 */

import { GENERATED_PREFIX, quoteName, selectList } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { rowOfNulls } from "../expression/resolve.js";
import { sameName, scopeOf } from "../frame/columns.js";
import type { AggregateFrame } from "../frame/node.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  NULL,
  ONE,
  rewrite,
  type SelectTree,
  selectTree,
} from "../logical/syntax-tree.js";
import { bindParameters } from "../types/parameters.js";
import { containsType, type Field, isNumeric, isOneOf, type SqlType } from "../types/sql-type.js";
import { unsupportedAggregate } from "./refusals.js";

/** How two partial results combine. "moments" are a count, a mean and a sum of squared deviations. Null is no result. */
export type Merge = "add" | "min" | "max" | "moments";

interface Recipe {
  /** Returns the partial results for an operand. */
  readonly partials: (x: string) => [sql: string, merge: Merge][];
  /** Returns the aggregate, from the merged results. */
  readonly finish: (...partials: string[]) => string;
  readonly accepts: (type: SqlType) => boolean;
}

/** The state holds these as text, which has another order. */
const isUnordered = (type: SqlType) => isOneOf(type, "INTERVAL", "ENUM", "BIT", "BIGNUM", "TIME_TZ", "GEOMETRY");
const isSummable = (type: SqlType) => isNumeric(type) || isOneOf(type, "BOOLEAN", "SQLNULL");

function single(name: string, merge: Merge, accepts: Recipe["accepts"]): Recipe {
  return { partials: (x) => [[`${name}(${x})`, merge]], finish: (result) => result, accepts };
}

/** `lostDegrees` is subtracted from the count. */
function variance(lostDegrees: number, outer = ""): Recipe {
  return {
    partials: (x) => [
      [`CASE WHEN count(${x}) > 0 THEN [count(${x}), avg(${x}), var_pop(${x}) * count(${x})]::DOUBLE[] END`, "moments"],
    ],
    finish: (moments) => `${outer}(${moments}[3] / nullif(${moments}[1] - ${lostDegrees}, 0))`,
    accepts: isSummable,
  };
}

/** By the name of DuckDB's function. */
const RECIPES: Readonly<Record<string, Recipe>> = {
  count: single("count", "add", () => true),
  sum: single("sum", "add", isSummable),
  min: single("min", "min", (type) => !containsType(type, isUnordered)),
  max: single("max", "max", (type) => !containsType(type, isUnordered)),
  avg: {
    partials: (x) => [
      [`sum(${x})`, "add"],
      [`count(${x})`, "add"],
    ],
    finish: (sum, count) => `CAST(${sum} AS DOUBLE) / ${count}`,
    accepts: isSummable,
  },
  var_pop: variance(0),
  var_samp: variance(1),
  stddev_pop: variance(0, "sqrt"),
  stddev_samp: variance(1, "sqrt"),
};

const SYNONYMS: Readonly<Record<string, string>> = {
  count_star: "count",
  mean: "avg",
  variance: "var_samp",
  stddev: "stddev_samp",
  // Errors name the functions of Spark's SQL that become these.
  list: "collect_list, collect_set, listagg, skewness or kurtosis",
  quantile_cont: "percentile",
  quantile_disc: "percentile_approx",
  arg_max_null: "max_by",
  arg_min_null: "min_by",
};

/** One aggregate function in a column of the result. */
interface Call {
  readonly name: string;
  readonly recipe: Recipe;
  /** It is null for the rows that a FILTER leaves out. */
  readonly operand: ExpressionTree;
  readonly column: string;
}

export interface SplitAggregation {
  /** Returns a row for each group: the keys, the number of its rows, and the partial results. */
  readonly partialSql: string;
  /** The columns of that query. */
  readonly fields: readonly Field[];
  readonly merges: readonly Merge[];
  /** Returns the query of the result, given one with the keys and the merged results under the names of `fields`. */
  finalSql(merged: string): string;
  /** Describes the meaning of the partial results. */
  readonly signature: string;
}

/** `input` is the query of the frame's input, which only a task can run. `keys` are columns of it. */
export async function splitAggregation(
  frame: AggregateFrame,
  input: { readonly sql: string; readonly fields: readonly Field[] },
  keys: readonly Field[],
  builder: QueryBuilder,
): Promise<SplitAggregation> {
  const { analyzer } = builder.action;
  const printed: string[] = [];
  for (const value of frame.values) printed.push(await builder.sqlOf(value, scopeOf(frame.input)));
  const { select_list: items } = (await analyzer.parse(`SELECT ${printed.join(", ")}`)) as SelectTree;
  const calls: Call[] = [];
  const results = items.map((item, index) =>
    rewrite(item, (node) => {
      if (!isExpression(node) || !analyzer.functions.aggregates.has(node.function_name?.toLowerCase() ?? "")) return;
      calls.push(callOf(node, frame.columns[index]?.name ?? ""));
      return columnReference(valueName(calls.length - 1));
    }),
  );
  const print = async (trees: readonly ExpressionTree[]) =>
    (await analyzer.print(trees.map((tree) => selectTree(tree)))).map((sql) => sql.slice("SELECT ".length));

  const keyNames = keys.map(({ name }) => quoteName(name));
  const operands = (await print(calls.map(({ operand }) => operand))).map(
    (sql, index) => `${sql} AS ${valueName(index)}`,
  );
  const operandsOf = (rows: string) => `SELECT ${selectList([...keyNames, ...operands])} FROM (${rows})`;
  const describe = (write: (rows: string) => string) =>
    analyzer.describe(write(rowOfNulls(input.fields)), bindParameters(builder.parameters));
  const types = (await describe(operandsOf)).slice(keys.length);
  const signatures = calls.map(({ name, recipe, operand, column }, index) => {
    const { type } = types[index] as Field;
    if (!recipe.accepts(type)) throw unsupportedAggregate(`${name} of the type ${type.sql}`);
    const names = findAll(operand, isExpression).flatMap(({ column_names: path = [] }) => path);
    const read = frame.input.columns.filter(({ id }) => names.some((other) => sameName(other, id)));
    return `${column}: ${name}(${[...read.map((each) => each.name).sort(), type.sql].join(" ")})`;
  });
  const partials = calls.map(({ recipe }, index) => recipe.partials(valueName(index)));
  const partialItems = partials.flatMap((some, call) =>
    some.map(([sql], index) => `${sql} AS ${valueName(call)}${index}`),
  );
  const partialsOf = (rows: string) =>
    `SELECT ${[...keyNames, "count(*)", ...partialItems].join(", ")} FROM (${operandsOf(rows)}) GROUP BY ${keyNames.join(", ") || "()"}`;
  const values = calls.map(({ recipe }, call) => {
    const names = (partials[call] ?? []).map((_, index) => `${valueName(call)}${index}`);
    return `${recipe.finish(...names)} AS ${valueName(call)}`;
  });
  const resultItems = (await print(results)).map(
    (sql, index) => `${sql} AS ${quoteName(frame.columns[index]?.id ?? "")}`,
  );
  return {
    partialSql: partialsOf(input.sql),
    fields: await describe(partialsOf),
    merges: partials.flat().map(([, merge]) => merge),
    signature: signatures.join(", "),
    finalSql: (merged) =>
      `SELECT ${resultItems.join(", ")} FROM (SELECT ${selectList([...keyNames, ...values])} FROM (${merged}))`,
  };
}

function valueName(call: number): string {
  return `${GENERATED_PREFIX}aggregate${call}_`;
}

function callOf(node: ExpressionTree, column: string): Call {
  const written = node.function_name?.toLowerCase() ?? "";
  const name = SYNONYMS[written] ?? written;
  const recipe = RECIPES[name];
  const [first, second] = node.arguments ?? [];
  if (recipe === undefined || second !== undefined) throw unsupportedAggregate(name);
  if (node.distinct) throw unsupportedAggregate(`${name}(DISTINCT …)`);
  const isOfRows = first === undefined || first.expression.class === "STAR";
  const value = isOfRows ? ONE : first.expression;
  if (!node.filter) return { name, recipe, operand: value, column };
  const checks = [{ when_expr: node.filter, then_expr: value }];
  return { name, recipe, operand: { class: "CASE", type: "CASE_EXPR", case_checks: checks, else_expr: NULL }, column };
}
