/** Spark's functions of groups and windows. */

import { VolleyError } from "volley";
import { typed } from "../placeholders.js";
import { eachItem, once } from "../templates.js";
import { asDouble, entry, isTrue, native, type SparkFunction } from "./entry.js";
import { structOf } from "./nested.js";

const windowed = (name: string, takes = "") => native(name, takes, { kind: "call" });
const withoutNulls = (list: string) => `coalesce(list_filter(${list}, lambda item: item IS NOT NULL), [])`;

function offset(name: string): SparkFunction {
  const write = (x: string, rows = "1", fallback?: string) =>
    `${name}(${x}, ${rows}${fallback === undefined ? "" : `, ${typed("fallback", fallback, x)}`})`;
  return entry("number rank? number?", write, { kind: "call" });
}

function countDistinct(...values: string[]): string {
  if (values.length === 1) return `count(DISTINCT ${typed("distinct_key", ...values)})`;
  const key = (...columns: string[]) =>
    `CASE WHEN ${columns.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${structOf(columns.map((x, index) => [`f${index}`, x]))} END`;
  return `count(DISTINCT ${typed("distinct_key", once(values, key))})`;
}

const AVERAGE = native("avg", "number", { kind: "aggregate", operation: "avg" });
/** By this frame, stable-order.ts finds the windows whose input needs a fixed order. */
const ROW_ID = "(row_number() OVER (ROWS UNBOUNDED PRECEDING) - 1)";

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

function ofNumbers(
  name: string,
  takes = "number",
  more: Partial<SparkFunction> = { kind: "aggregate" },
): SparkFunction {
  return entry(takes, (...values) => `${name}(${values.map(asDouble).join(", ")})`, more);
}

/** DuckDB's correlation is NaN without variance, where Spark's is null. In both, it is NaN if a value is not finite. */
function correlation(call: string): string {
  const nan = "CAST('NaN' AS DOUBLE)";
  return `CASE WHEN isnan(${call.replace("corr", "covar_samp")}) THEN ${nan} ELSE nullif(${call}, ${nan}) END`;
}

function extremeBy(name: string): SparkFunction {
  return entry("value order", (x, key) => `${name}(${x}, ${typed("sort_key", key)})`, { kind: "call" });
}

const IGNORE_NULLS = " IGNORE NULLS";
const nullTreatment = (ignoresNulls: string) => (isTrue(ignoresNulls) ? IGNORE_NULLS : "");

/** DuckDB takes IGNORE NULLS only with OVER, and FILTER only without it. */
function lastOfGroup(call: string): string {
  if (!call.endsWith(`${IGNORE_NULLS})`)) return call;
  const value = call.slice("last(".length, -`${IGNORE_NULLS})`.length);
  return `last(${value}) FILTER (WHERE ${value} IS NOT NULL)`;
}

/**
 * A standardized moment of the population. DuckDB's own functions sum the powers of the values, which loses all digits if
 * the mean is large, so this keeps the values and subtracts their mean first.
 */
function moment(power: number, finish: (ratio: string) => string): SparkFunction {
  const ofList = (call: string) =>
    once([call], (values) => {
      const centered = once([`list_avg(${values})`], (mean) => eachItem(values, (x) => `${x} - ${mean}`));
      const ratio = once([centered], (deviations) => {
        const central = (exponent: number) => `list_avg(${eachItem(deviations, (x) => `pow(${x}, ${exponent})`)})`;
        return `${central(power)} / pow(${central(2)}, ${power / 2})`;
      });
      return `CASE WHEN list_max(${values}) - list_min(${values}) <> 0 THEN ${finish(ratio)} END`;
    });
  return ofNumbers("list", "number", { kind: "aggregate", finish: ofList });
}

const FIRST = entry(
  "value flag?",
  (x, ignoresNulls = "false") => `${isTrue(ignoresNulls) ? "any_value" : "first"}(${x})`,
  {
    kind: "call",
  },
);

export const AGGREGATE_FUNCTIONS = {
  any_value: FIRST,
  // DuckDB's estimate is often off by more than Spark's 5%. The exact count is within every bound.
  approx_count_distinct: entry("value deviation?", (x) => countDistinct(x), { kind: "call" }),
  avg: AVERAGE,
  collect_list: native("list", "value", { kind: "aggregate", finish: withoutNulls }),
  collect_set: entry("value", (x) => `list(DISTINCT ${typed("distinct_key", x)})`, {
    kind: "call",
    finish: withoutNulls,
  }),
  corr: ofNumbers("corr", "number number", { kind: "call", finish: correlation }),
  count: native("count", "value?", { kind: "aggregate" }),
  count_distinct: entry("value value...", countDistinct, { kind: "call" }),
  count_if: entry("boolean", (test) => `count(CASE WHEN ${test} THEN 1 END)`, { kind: "call" }),
  covar_pop: ofNumbers("covar_pop", "number number", { kind: "call" }),
  covar_samp: ofNumbers("covar_samp", "number number", { kind: "call" }),
  cume_dist: windowed("cume_dist"),
  dense_rank: windowed("dense_rank"),
  first: FIRST,
  grouping: windowed("grouping", "key"),
  kurtosis: moment(4, (ratio) => `${ratio} - 3`),
  lag: offset("lag"),
  last: entry("value flag?", (x, ignoresNulls = "false") => `last(${x}${nullTreatment(ignoresNulls)})`, {
    kind: "call",
    finish: lastOfGroup,
  }),
  lead: offset("lead"),
  listagg: entry("text separator?", (x) => `list(${x})`, {
    kind: "aggregate",
    finish: (list, separator = "''") =>
      `list_aggregate(${typed("strings", list)}, 'string_agg', coalesce(${separator}, ''))`,
  }),
  max: native("max", "number | text | list", { kind: "aggregate", operation: "min_or_max" }),
  max_by: extremeBy("arg_max_null"),
  mean: AVERAGE,
  // DuckDB's median of decimals has their scale, which may lose half a unit.
  median: entry("finite", (x) => `median(CAST(${x} AS DOUBLE))`, { kind: "aggregate" }),
  min: native("min", "number | text | list", { kind: "aggregate", operation: "min_or_max" }),
  min_by: extremeBy("arg_min_null"),
  // Of equally frequent values, DuckDB takes the first. Spark takes any, or the least if the flag is set.
  mode: entry("value flag?", (x) => `mode(${x} ORDER BY ${typed("sort_key", x)})`, { kind: "call" }),
  monotonically_increasing_id: entry("", () => ROW_ID, { kind: "call" }),
  nth_value: entry(
    "value rank flag?",
    (x, rank, ignoresNulls = "false") => `nth_value(${x}, ${rank}${nullTreatment(ignoresNulls)})`,
    { kind: "call" },
  ),
  ntile: windowed("ntile", "rank"),
  percent_rank: windowed("percent_rank"),
  percentile: entry("finite fraction", (x, fraction) => `quantile_cont(${asDouble(x)}, ${fraction})`, {
    kind: "aggregate",
  }),
  // The exact percentile is within every accuracy.
  percentile_approx: entry(
    "finite fraction accuracy?",
    (x, fraction) => `quantile_disc(${typed("percentile_value", x)}, ${fraction})`,
    {
      kind: "aggregate",
    },
  ),
  product: ofNumbers("product"),
  rank: windowed("rank"),
  row_number: windowed("row_number"),
  skewness: moment(3, (ratio) => ratio),
  stddev: ofNumbers("stddev"),
  stddev_pop: ofNumbers("stddev_pop"),
  stddev_samp: ofNumbers("stddev_samp"),
  sum: native("sum", "number", { kind: "aggregate", operation: "sum" }),
  sum_distinct: entry("number", (x) => `sum(DISTINCT ${x})`, { kind: "call", operation: "sum" }),
  var_pop: ofNumbers("var_pop"),
  var_samp: ofNumbers("var_samp"),
  variance: ofNumbers("variance"),
} satisfies Record<string, SparkFunction>;
