/** Spark's functions of groups and windows. */

import { VolleyError } from "volley";
import { typed } from "../placeholders.js";
import { once } from "../templates.js";
import { entry, isTrue, MANY, native, type SparkFunction } from "./entry.js";
import { structOf } from "./nested.js";

const aggregate = (name: string) => native(name, 1, 1, { kind: "aggregate" });
const windowed = (name: string, operands = 0) => native(name, operands, operands, { kind: "call" });
const withoutNulls = (list: string) => `coalesce(list_filter(${list}, lambda item: item IS NOT NULL), [])`;

function offset(name: string): SparkFunction {
  const write = (x: string, rows = "1", fallback?: string) =>
    `${name}(${x}, ${rows}${fallback === undefined ? "" : `, ${typed("fallback", fallback, x)}`})`;
  return entry(1, 3, write, { kind: "call" });
}

function countDistinct(...values: string[]): string {
  if (values.length === 1) return `count(DISTINCT ${typed("distinct_key", ...values)})`;
  const key = (...columns: string[]) =>
    `CASE WHEN ${columns.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${structOf(columns.map((x, index) => [`f${index}`, x]))} END`;
  return `count(DISTINCT ${typed("distinct_key", once(values, key))})`;
}

const AVERAGE = native("avg", 1, 1, { kind: "aggregate", operation: "avg" });
const ROW_ID = "(row_number() OVER () - 1)";

/**
 * Appends a window to a call. DuckDB cannot nest `monotonically_increasing_id` in a window, but a window without an
 * order already has the order of those ids.
 *
 * @throws SQL_UNSUPPORTED
 */
export function overWindow(call: string, window: string): string {
  if (!window.includes(ROW_ID)) return `${call} OVER ${window}`;
  if (
    /^\(order by (asc )?nulls first ?\)$/i.test(
      window.replace(typed("sort_key", ROW_ID), ROW_ID).replace(`${ROW_ID} `, ""),
    )
  )
    return `${call.replace(/^(dense_)?rank\(/, "row_number(")} OVER (ROWS UNBOUNDED PRECEDING)`;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "monotonically_increasing_id can be in a window only as its whole, ascending order. Add it as a column first",
  );
}

export const AGGREGATE_FUNCTIONS = {
  avg: AVERAGE,
  collect_list: native("list", 1, 1, { kind: "aggregate", finish: withoutNulls }),
  collect_set: entry(1, 1, (x) => `list(DISTINCT ${typed("distinct_key", x)})`, { kind: "call", finish: withoutNulls }),
  corr: native("corr", 2, 2, { kind: "call", finish: (call) => `nullif(${call}, CAST('NaN' AS DOUBLE))` }),
  count: native("count", 0, 1, { kind: "aggregate" }),
  count_distinct: entry(1, MANY, countDistinct, { kind: "call" }),
  first: entry(1, 2, (x, ignoresNulls = "false") => `${isTrue(ignoresNulls) ? "any_value" : "first"}(${x})`, {
    kind: "call",
  }),
  grouping: windowed("grouping", 1),
  listagg: entry(1, 2, (x) => `list(${x})`, {
    kind: "aggregate",
    finish: (list, separator = "''") =>
      `list_aggregate(${typed("strings", list)}, 'string_agg', coalesce(${separator}, ''))`,
  }),
  max: native("max", 1, 1, { kind: "aggregate", operation: "min_or_max" }),
  mean: AVERAGE,
  // DuckDB's median of decimals has their scale, which may lose half a unit.
  median: entry(1, 1, (x) => `median(CAST(${x} AS DOUBLE))`, { kind: "aggregate" }),
  min: native("min", 1, 1, { kind: "aggregate", operation: "min_or_max" }),
  // The exact percentile is within every accuracy.
  percentile_approx: entry(2, 3, (x, fraction) => `quantile_disc(${typed("percentile_value", x)}, ${fraction})`, {
    kind: "aggregate",
  }),
  stddev: aggregate("stddev"),
  sum: native("sum", 1, 1, { kind: "aggregate", operation: "sum" }),
  variance: aggregate("variance"),

  dense_rank: windowed("dense_rank"),
  lag: offset("lag"),
  lead: offset("lead"),
  monotonically_increasing_id: entry(0, 0, () => ROW_ID, { kind: "call" }),
  ntile: windowed("ntile", 1),
  rank: windowed("rank"),
  row_number: windowed("row_number"),
} satisfies Record<string, SparkFunction>;
