/** The frames of `pivot`, `describe`, `summary` and `approxQuantile`. */

import { VolleyError } from "volley";
import { displayedText, GENERATED_PREFIX, quoteString } from "../base/sql-text.js";
import { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { type Bound, call, literal, template } from "../expression/node.js";
import { columnNode, columnsNamed, itemsOf, scopeOf, visibleColumns } from "../frame/columns.js";
import { filter, project } from "../frame/merge.js";
import type { Frame, FrameColumn, Item } from "../frame/node.js";
import { type Field, isFloat, isNumeric, type SqlType } from "../types/sql-type.js";
import { invalidArgument } from "./arguments.js";
import { join } from "./joins.js";
import { itemsNamed } from "./named-fields.js";
import { aggregate, explode } from "./projections.js";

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

/** Hides a column from analysis/written-columns.ts, where its order or its text only serves a display. */
const unchecked = (column: string) => `coalesce(${column}, NULL)`;

/** Runs a query for the distinct values of a column, and returns them in ascending order. */
export async function findPivot(source: QueryNode, column: string, { action }: QueryBuilder): Promise<Pivot> {
  const node: QueryNode = {
    site: source.site,
    inputs: () => [source],
    async build(builder) {
      const input = await builder.resolve(source);
      const values = project(input, [{ name: "v", value: scopeOf(input).find(column, undefined) }]);
      const sql = `SELECT ${displayedText("v")} AS text FROM (SELECT DISTINCT ${unchecked("v")} AS v FROM pivoted) ORDER BY v NULLS FIRST LIMIT ${MAX_PIVOT_VALUES + 1}`;
      return builder.text([{ name: "pivoted", frame: values }], sql);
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
  input: Frame,
  keys: readonly Item[],
  { column, values, isText }: Pivot,
  aggregates: readonly Item[],
  builder: QueryBuilder,
): Promise<Frame> {
  const grouped = aggregate(input, [...keys, ...(await itemsNamed(input, [column], builder))], aggregates);
  const keyCount = grouped.columns.length - aggregates.length - 1;
  const keyItems = itemsOf(grouped).slice(0, keyCount);
  const [pivoted, ...computed] = itemsOf(grouped).slice(keyCount) as [Item, ...Item[]];
  const [{ type }, ...results] = (await builder.describe(grouped)).slice(keyCount) as [Field, ...Field[]];
  // Spark moves only numbers and booleans. With any other aggregate, it computes each cell, also from no rows.
  const fillsCells = results.some((result) => !isNumeric(result.type) && result.type.id !== "BOOLEAN");
  // As in Spark, a sum of integers is a BIGINT. DuckDB needs several times the memory for each cell of 128 bits.
  const isSum = (index: number) => results[index]?.type.id === "HUGEINT" && builder.hasOnlySums(grouped);
  const sources = computed.map(({ value }, index) =>
    isSum(index) ? template([value], (sum) => `CAST(${sum} AS BIGINT)`) : value,
  );
  const items = values.flatMap((value) => {
    // As a DOUBLE, 0.1 equals no FLOAT.
    const isCast = isText || type.id === "FLOAT";
    const isValue = template(
      [pivoted.value, builder.parameters.add(value)],
      (x, constant) => `${x} IS NOT DISTINCT FROM ${isCast ? `CAST(${constant} AS ${type.sql})` : constant}`,
    );
    return computed.map(({ name, declared }, index): Item => {
      const label = aggregates.length === 1 ? String(value) : `${value}_${name}`;
      // With FILTER, DuckDB would keep a copy of every cell's operand for each cell.
      const cell = template(
        [sources[index] as Bound, isValue],
        (x, test) => `any_value(CASE WHEN ${test} THEN ${x} END)`,
        ["aggregate"],
      );
      const filled = template<Bound>(
        [isValue, cell, { kind: "column", id: `${EMPTY}${index}` }],
        (test, found, empty) => `CASE WHEN bool_or(${test}) THEN ${found} ELSE first(${empty}) END`,
      );
      return { name: label || "(empty)", value: fillsCells ? filled : cell, declared };
    });
  });
  if (!fillsCells) return aggregate(grouped, keyItems, items);
  const cells = aggregates.map(({ value }, index) => ({ name: `${EMPTY}${index}`, value }));
  const empty = aggregate(filter(input, literal("FALSE")), [], cells);
  return aggregate(join(grouped, empty, "inner", []), keyItems, items);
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
  input: Frame,
  names: readonly string[],
  fractions: readonly number[],
  builder: QueryBuilder,
): Promise<Frame> {
  const fields = await builder.describe(input);
  const lists = columnsNamed(input, names).map((column) => {
    const { name } = column;
    const { type } = fieldOf(column, fields);
    if (!isNumeric(type))
      throw new VolleyError(
        "SQL_ANALYSIS",
        `approxQuantile takes numbers, but "${name}" is a ${type.sql}. Cast it first`,
      );
    if (fractions.length === 0) return literal("[]");
    return template<Bound>(
      [call("as_double", columnNode(column)), builder.parameters.add(fractions)],
      (x, list) => `coalesce(quantile_disc(nullif(${x}, CAST('NaN' AS DOUBLE)), ${list}), [])`,
    );
  });
  return aggregate(
    input,
    [],
    [{ name: "lists", value: template(lists, (...sql) => `[${sql.join(", ")}]`, ["aggregate"]) }],
  );
}

function fieldOf({ id }: FrameColumn, fields: readonly Field[]): Field {
  return fields.find(({ name }) => name === id) as Field;
}

/** `names` are the columns to describe. Without any, those are the numeric and the text columns. */
export async function describeColumns(
  input: Frame,
  names: readonly string[],
  statistics: readonly string[],
  builder: QueryBuilder,
): Promise<Frame> {
  const fields = await builder.describe(input);
  const isDescribed = ({ type }: Field) => isNumeric(type) || type.id === "VARCHAR";
  const columns =
    names.length > 0
      ? columnsNamed(input, names)
      : visibleColumns(input).filter((column) => isDescribed(fieldOf(column, fields)));
  const lists = columns.map((column): Item => {
    const { type } = fieldOf(column, fields);
    const write = (value: string) =>
      `[${statistics.map((statistic) => `CAST(${statisticOf(value, type, statistic)} AS VARCHAR)`).join(", ")}]`;
    return { name: column.name, value: template([columnNode(column)], write, ["aggregate", "unstable"]) };
  });
  const labels = { name: "summary", value: literal(`[${statistics.map(quoteString).join(", ")}]`) };
  const row = aggregate(input, [], [labels, ...lists]);
  return project(
    row,
    itemsOf(row).map(({ name, value }) => ({ name, value: explode(value) })),
  );
}

function statisticOf(value: string, type: SqlType, statistic: string): string {
  if (/^(count|min|max)$/.test(statistic)) return `${statistic}(${unchecked(value)})`;
  if (statistic.endsWith("distinct")) return `count(DISTINCT ${value})`;
  // As in Spark, text counts where it is a number.
  const isText = type.id === "VARCHAR";
  if (!isNumeric(type) && !isText) return "NULL";
  const number = isText ? `TRY_CAST(${value} AS DOUBLE)` : value;
  if (statistic.endsWith("%")) return `quantile_disc(${number}, ${statistic.slice(0, -1)} * 0.01)`;
  if (statistic === "mean") return `avg(${number})`;
  if (!isFloat(type) && !isText) return `stddev(${number})`;
  // DuckDB's stddev fails on a value that is not finite.
  return `CASE WHEN bool_and(isfinite(${number})) IS FALSE THEN CAST('nan' AS DOUBLE) ELSE stddev(CASE WHEN isfinite(${number}) THEN ${number} END) END`;
}
