/**
 * Splits an aggregation into partial results, which the state of a stream can merge, and the values that follow from them.
 * They are plain values, so that a checkpoint does not depend on the version of DuckDB.
 */

import { GENERATED_PREFIX, quoteName, selectList } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { rowOfNulls } from "../expression/resolve.js";
import { sameName, scopeOf } from "../frame/columns.js";
import type { AggregateFrame } from "../frame/node.js";
import { aggregateNamed, type PartialMerge, type Recipe } from "../logical/aggregates.js";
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
import type { Field } from "../types/sql-type.js";
import { unsupportedAggregate } from "./refusals.js";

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
  readonly merges: readonly PartialMerge[];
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
    analyzer.describe(write(rowOfNulls(input.fields)), bindParameters(builder.parameters.all));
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
  const { name, sparkNames = [name], stream: recipe } = aggregateNamed(node.function_name?.toLowerCase() ?? "");
  const [first, second] = node.arguments ?? [];
  if (recipe === undefined) throw unsupportedAggregate(sparkNames.join(", ").replace(/, (\w+)$/, " or $1"));
  if (second !== undefined) throw unsupportedAggregate(name);
  if (node.distinct) throw unsupportedAggregate(`${name}(DISTINCT …)`);
  const isOfRows = first === undefined || first.expression.class === "STAR";
  const value = isOfRows ? ONE : first.expression;
  if (!node.filter) return { name, recipe, operand: value, column };
  const checks = [{ when_expr: node.filter, then_expr: value }];
  return { name, recipe, operand: { class: "CASE", type: "CASE_EXPR", case_checks: checks, else_expr: NULL }, column };
}
