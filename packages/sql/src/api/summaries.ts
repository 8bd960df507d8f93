/** The SQL of `pivot`, `describe`, `summary` and `approxQuantile`. */

import { VolleyError } from "volley";
import { displayedText, GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode, Resolved } from "../execution/query-builder.js";
import { typed } from "../spark/placeholders.js";
import { type Field, isFloat, isNumeric } from "../types/sql-type.js";
import { invalidArgument } from "./arguments.js";
import { aggregate, type Item, itemsOf, positionOf, selectFrom } from "./transformations.js";

/** A value of a pivot column. */
export type PivotValue = string | number | bigint | boolean | null;

export interface Pivot {
  readonly column: string;
  readonly values: readonly PivotValue[];
  /** Whether the values are DuckDB's text of the column's values. */
  readonly isText: boolean;
}

/** More values are nearly always a mistake, and DuckDB would take minutes to plan their columns. */
const MAX_PIVOT_VALUES = 1000;
const EMPTY = `${GENERATED_PREFIX}empty_`;

/** Runs a query for the distinct values of a column, and returns them in ascending order. */
export async function findPivot(source: QueryNode, column: string, { action }: QueryBuilder): Promise<Pivot> {
  const node: QueryNode = {
    site: source.site,
    async build(builder) {
      const input = await builder.resolve(source);
      const values = `SELECT DISTINCT ${itemsOf(input, [column])[0]![1]} AS v FROM (${input.sql})`;
      const sql = `SELECT ${displayedText("v")} AS text FROM (${values}) ORDER BY v NULLS FIRST LIMIT ${MAX_PIVOT_VALUES + 1}`;
      return { sql, names: ["text"] };
    },
  };
  const query = await BoundQuery.of(node, action.isDryRun ? { ...action, isDryRun: false } : action);
  const rows = await query.rows<{ text: string | null }, { text: string | null }[]>(false, (rdd) =>
    rdd.collect({ signal: action.signal }),
  );
  if (rows.length <= MAX_PIVOT_VALUES) return { column, values: rows.map(({ text }) => text), isText: true };
  throw new VolleyError(
    "SQL_ANALYSIS",
    `pivot: "${column}" has more than ${MAX_PIVOT_VALUES} values. List those that you need`,
  );
}

/** Aggregates by the keys and the pivot column, and then moves each result into the column of its value. */
export async function pivot(
  input: Resolved,
  keys: readonly string[],
  { column, values, isText }: Pivot,
  aggregates: readonly Item[],
  builder: QueryBuilder,
): Promise<Resolved> {
  const grouped = aggregate(input, [...keys, column], "", aggregates);
  const columns = await builder.describe(input.sql);
  const { type } = columns[positionOf(column, input)]!;
  const results = (await builder.describe(grouped.sql)).slice(keys.length + 1);
  // Spark moves only numbers and booleans. With any other aggregate, it computes each cell, also from no rows.
  const fillsCells = results.some((result) => !isNumeric(result.type) && result.type.id !== "BOOLEAN");
  const items = values.flatMap((value) => {
    // As a DOUBLE, 0.1 equals no FLOAT.
    const constant =
      isText || type.id === "FLOAT" ? `CAST(${builder.parameter(value)} AS ${type.sql})` : builder.parameter(value);
    const isValue = `${quoteName(column)} IS NOT DISTINCT FROM ${constant}`;
    return aggregates.map(([name, , declared], index): Item => {
      const label = aggregates.length === 1 ? String(value) : `${value}_${name}`;
      const cell = `first(${quoteName(name)}) FILTER (WHERE ${isValue})`;
      const filled = `CASE WHEN bool_or(${isValue}) THEN ${cell} ELSE first(${EMPTY}${index}) END`;
      return [label || "(empty)", fillsCells ? filled : cell, declared];
    });
  });
  if (!fillsCells) return aggregate(grouped, keys, "", items);
  const nulls = columns.map(({ type }, index) => `CAST(NULL AS ${type.sql}) AS ${quoteName(input.names[index] ?? "")}`);
  const cells = aggregates.map(([, sql], index) => `${sql} AS ${EMPTY}${index}`);
  const empty = `SELECT ${cells.join(", ")} FROM (SELECT ${nulls.join(", ")} WHERE FALSE)`;
  return aggregate({ ...grouped, sql: `SELECT * FROM (${grouped.sql}), (${empty})` }, keys, "", items);
}

const STATISTIC = /^(count|(approx_)?count_distinct|mean|stddev|min|max|(100|\d\d?(\.\d+)?)%)$/;

export function requireStatistics(statistics: readonly string[]): void {
  for (const name of statistics) {
    if (!STATISTIC.test(name))
      throw invalidArgument(
        "summary",
        'count, count_distinct, mean, stddev, min, max or a percentile such as "75%"',
        name,
      );
  }
}

/** Returns one row, whose column `lists` has the quantiles of each named column. */
export async function quantiles(
  input: Resolved,
  names: readonly string[],
  fractions: readonly number[],
  builder: QueryBuilder,
): Promise<Resolved> {
  const columns = await builder.describe(input.sql);
  const lists = names.map((name) => {
    const { type } = columns[positionOf(name, input)] as Field;
    if (!isNumeric(type))
      throw new VolleyError(
        "SQL_ANALYSIS",
        `approxQuantile takes numbers, but "${name}" is a ${type.sql}. Cast it first`,
      );
    const value = `nullif(${typed("double", quoteName(name))}, CAST('NaN' AS DOUBLE))`;
    return fractions.length === 0 ? "[]" : `coalesce(quantile_disc(${value}, ${builder.parameter(fractions)}), [])`;
  });
  return aggregate(input, [], "", [["lists", `[${lists.join(", ")}]`]]);
}

/** `names` are the columns to describe. Without any, those are the numeric and the text columns. */
export async function describeColumns(
  input: Resolved,
  names: readonly string[],
  statistics: readonly string[],
  builder: QueryBuilder,
): Promise<Resolved> {
  const columns = await builder.describe(input.sql);
  const positions =
    names.length > 0
      ? names.map((name) => positionOf(name, input))
      : columns.flatMap(({ type }, index) => (isNumeric(type) || type.id === "VARCHAR" ? [index] : []));
  const lists = positions.map((position): Item => {
    const name = input.names[position]!;
    const { type } = columns[position]!;
    const value = quoteName(name);
    // As in Spark, text counts where it is a number.
    const isText = type.id === "VARCHAR";
    const number = isText ? `TRY_CAST(${value} AS DOUBLE)` : value;
    // DuckDB's stddev fails on a value that is not finite.
    const deviation =
      isFloat(type) || isText
        ? `CASE WHEN bool_and(isfinite(${number})) IS FALSE THEN CAST('nan' AS DOUBLE) ELSE stddev(CASE WHEN isfinite(${number}) THEN ${number} END) END`
        : `stddev(${number})`;
    const write = (statistic: string) => {
      if (/^(count|min|max)$/.test(statistic)) return `${statistic}(${value})`;
      if (statistic.endsWith("distinct")) return `count(DISTINCT ${value})`;
      if (!isNumeric(type) && !isText) return "NULL";
      if (statistic.endsWith("%")) return `quantile_disc(${number}, ${statistic.slice(0, -1)} * 0.01)`;
      return statistic === "mean" ? `avg(${number})` : deviation;
    };
    return [name, `[${statistics.map((statistic) => `CAST(${write(statistic)} AS VARCHAR)`).join(", ")}]`];
  });
  const row = aggregate(input, [], "", [["summary", `[${statistics.map(quoteString).join(", ")}]`], ...lists]);
  return selectFrom(
    itemsOf(row).map(([name, sql]) => [name, `unnest(${sql})`]),
    `(${row.sql})`,
  );
}
