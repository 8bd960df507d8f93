/** Spark's functions of groups and windows. In SQL text, they are written while the types of their operands are UNKNOWN. */

import type { Trait } from "../../base/traits.js";
import { listType, scalarType } from "../../types/sql-type.js";
import { Operand } from "../operand.js";
import { extremeOf } from "../ordering.js";
import { eachItem, once } from "../templates.js";
import { type Clauses, isTrue, type SparkFunction, signature, unlessNull } from "./entry.js";
import { structOf } from "./nested.js";
import { averageOf, sumOf } from "./operators.js";

type Write = (clauses: Clauses, ...operands: Operand[]) => string;

/** The traits of an aggregate that has one right result, of one that adds up values, and of all others. */
const EXACT: readonly Trait[] = ["aggregate"];
const SUMMED: readonly Trait[] = ["aggregate", "sum"];
const UNSTABLE: readonly Trait[] = ["aggregate", "unstable"];
/** The traits of a window function that tells tied rows apart. */
const BY_POSITION: readonly Trait[] = ["ordered", "unstable"];

function call(takes: string, traits: readonly Trait[], write: Write): SparkFunction {
  return { ...signature(takes), kind: "call", traits, write: (operands, clauses) => write(clauses, ...operands) };
}

/** Like `call`, for a function that may have DISTINCT. */
function aggregate(takes: string, traits: readonly Trait[], write: Write): SparkFunction {
  return { ...call(takes, traits, write), kind: "aggregate" };
}

function plain(name: string): Write {
  return ({ call }, ...operands) => call(name, ...operands);
}

function ofDoubles(name: string): Write {
  return ({ call, apply }, ...operands) => call(name, ...operands.map((x) => apply("as_double", x)));
}

/** Without a window, the call stays bare, so that SQL text can append one. */
function ranking(name: string): Write {
  return ({ call, apply, hasWindow }, ...operands) => {
    const sql = call(name, ...operands);
    return hasWindow ? apply("as_integer", new Operand(sql, scalarType("BIGINT"))) : sql;
  };
}

const withoutNulls = (list: string) => `coalesce(list_filter(${list}, lambda item: item IS NOT NULL), [])`;

function offset(name: string): SparkFunction {
  return call("number rank? number?", BY_POSITION, ({ call, apply }, x, rows?: Operand, fallback?: Operand) =>
    call(name, x, rows ?? "1", ...(fallback === undefined ? [] : [apply("fallback", fallback, x)])),
  );
}

function countDistinct({ call, apply }: Clauses, ...values: Operand[]): string {
  const keys = values.map((value) => apply("distinct_key", value));
  const combined = (...parts: string[]) => structOf(parts.map((x, index) => [`f${index}`, x]));
  return call("count", `DISTINCT ${keys.length === 1 ? keys[0] : unlessNull(keys, combined)}`);
}

/** By this frame, frame/order.ts finds the windows whose input needs a fixed order. */
export const INPUT_ORDER = "ROWS UNBOUNDED PRECEDING";
export const ROW_ID = `(row_number() OVER (${INPUT_ORDER}) - 1)`;

/** DuckDB's correlation is NaN without variance, where Spark's is null. In both, it is NaN if a value is not finite. */
function correlation(clauses: Clauses, x: Operand, y: Operand): string {
  const nan = "CAST('NaN' AS DOUBLE)";
  return `CASE WHEN isnan(${ofDoubles("covar_samp")(clauses, x, y)}) THEN ${nan}
    ELSE nullif(${ofDoubles("corr")(clauses, x, y)}, ${nan}) END`;
}

function extreme(name: string): SparkFunction {
  return aggregate("number | text | list", EXACT, ({ call }, x) => extremeOf((value) => call(name, value), x));
}

function extremeBy(name: string): SparkFunction {
  return call("value order", UNSTABLE, ({ call, apply }, x, key) => call(name, x, apply("sort_key", key)));
}

/** DuckDB takes IGNORE NULLS only with OVER, and FILTER only without it. */
function last({ call, hasWindow }: Clauses, x: Operand, ignoresNulls?: Operand): string {
  if (!isTrue(ignoresNulls)) return call("last", x);
  return hasWindow ? call("last", `${x} IGNORE NULLS`) : `${call("last", x)} FILTER (WHERE ${x} IS NOT NULL)`;
}

function listagg({ call, apply }: Clauses, x: Operand, separator?: Operand): string {
  const strings = apply("as_strings", new Operand(call("list", x), listType(x.type)));
  return `list_aggregate(${strings}, 'string_agg', coalesce(${separator ?? "''"}, ''))`;
}

/**
 * A standardized moment of the population. DuckDB's own functions sum the powers of the values, which loses all digits if
 * the mean is large, so this keeps the values and subtracts their mean first.
 */
function moment(power: number, finish: (ratio: string) => string): SparkFunction {
  return aggregate("number", SUMMED, (clauses, value) =>
    once([ofDoubles("list")(clauses, value)], (values) => {
      const centered = once([`list_avg(${values})`], (mean) => eachItem(values, (x) => `${x} - ${mean}`));
      const ratio = once([centered], (deviations) => {
        const central = (exponent: number) => `list_avg(${eachItem(deviations, (x) => `pow(${x}, ${exponent})`)})`;
        return `${central(power)} / pow(${central(2)}, ${power / 2})`;
      });
      return `CASE WHEN list_max(${values}) - list_min(${values}) <> 0 THEN ${finish(ratio)} END`;
    }),
  );
}

const statistic = (name: string) => aggregate("number", SUMMED, ofDoubles(name));
const AVERAGE = aggregate("number", SUMMED, ({ call }, x) => averageOf((name) => call(name, x), x.type));
const FIRST = call("value flag?", UNSTABLE, ({ call }, x, ignoresNulls?: Operand) =>
  call(isTrue(ignoresNulls) ? "any_value" : "first", x),
);

export const AGGREGATE_FUNCTIONS = {
  any_value: FIRST,
  // DuckDB's estimate is often off by more than Spark's 5%. The exact count is within every bound.
  approx_count_distinct: call("value deviation?", EXACT, (clauses, x) => countDistinct(clauses, x)),
  avg: AVERAGE,
  // Streams can merge `min` and `max`, which order false first.
  bool_and: aggregate("boolean", EXACT, ({ call }, test) => call("min", `CAST(${test} AS BOOLEAN)`)),
  bool_or: aggregate("boolean", EXACT, ({ call }, test) => call("max", `CAST(${test} AS BOOLEAN)`)),
  collect_list: aggregate("value", UNSTABLE, ({ call }, x) => withoutNulls(call("list", x))),
  collect_set: call("value", UNSTABLE, ({ call, apply }, x) =>
    withoutNulls(call("list", `DISTINCT ${apply("distinct_key", x)}`)),
  ),
  corr: call("number number", SUMMED, correlation),
  count: aggregate("value?", EXACT, plain("count")),
  count_distinct: call("value value...", EXACT, countDistinct),
  count_if: call("boolean", EXACT, ({ call }, test) => call("count", `CASE WHEN ${test} THEN 1 END`)),
  covar_pop: call("number number", SUMMED, ofDoubles("covar_pop")),
  covar_samp: call("number number", SUMMED, ofDoubles("covar_samp")),
  cume_dist: call("", [], plain("cume_dist")),
  dense_rank: call("", [], ranking("dense_rank")),
  first: FIRST,
  grouping: call("key", EXACT, plain("grouping")),
  kurtosis: moment(4, (ratio) => `${ratio} - 3`),
  lag: offset("lag"),
  last: call("value flag?", UNSTABLE, last),
  lead: offset("lead"),
  listagg: aggregate("text separator?", UNSTABLE, listagg),
  max: extreme("max"),
  max_by: extremeBy("arg_max_null"),
  mean: AVERAGE,
  // DuckDB's median of decimals has their scale, which may lose half a unit.
  median: aggregate("finite", EXACT, ({ call }, x) => call("median", `CAST(${x} AS DOUBLE)`)),
  min: extreme("min"),
  min_by: extremeBy("arg_min_null"),
  // Of equally frequent values, DuckDB takes the first. Spark takes any, or the least if the flag is set.
  mode: call("value flag?", EXACT, ({ call, apply }, x) => call("mode", `${x} ORDER BY ${apply("sort_key", x)}`)),
  monotonically_increasing_id: call("", ["window", ...BY_POSITION], () => ROW_ID),
  nth_value: call("value rank flag?", ["unstable"], ({ call }, x, rank, ignoresNulls?: Operand) =>
    call("nth_value", x, isTrue(ignoresNulls) ? `${rank} IGNORE NULLS` : rank),
  ),
  ntile: call("rank", BY_POSITION, ranking("ntile")),
  percent_rank: call("", [], plain("percent_rank")),
  percentile: aggregate("finite fraction", EXACT, ({ call, apply }, x, fraction) =>
    call("quantile_cont", apply("as_double", x), fraction),
  ),
  // The exact percentile is within every accuracy.
  percentile_approx: aggregate("finite fraction accuracy?", EXACT, ({ call, apply }, x, fraction) =>
    call("quantile_disc", apply("percentile_value", x), fraction),
  ),
  product: statistic("product"),
  rank: call("", [], ranking("rank")),
  row_number: call("", BY_POSITION, ranking("row_number")),
  skewness: moment(3, (ratio) => ratio),
  stddev: statistic("stddev"),
  stddev_pop: statistic("stddev_pop"),
  stddev_samp: statistic("stddev_samp"),
  sum: aggregate("number", SUMMED, ({ call }, x) => sumOf(call("sum", x), x.type)),
  sum_distinct: call("number", SUMMED, ({ call }, x) => sumOf(call("sum", `DISTINCT ${x}`), x.type)),
  var_pop: statistic("var_pop"),
  var_samp: statistic("var_samp"),
  variance: statistic("variance"),
} satisfies Record<string, SparkFunction>;
