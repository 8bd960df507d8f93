/** What Volley knows about DuckDB's aggregate functions. One that is not listed is unstable, and needs all rows of a group in one task. */

import { containsType, isNumeric, isOneOf, type SqlType } from "../types/sql-type.js";

export interface Aggregate {
  /** DuckDB's name for it. */
  readonly name: string;
  /** Its other names in DuckDB. */
  readonly synonyms?: readonly string[];
  /** The functions of Spark's SQL that call it, if their names differ. */
  readonly sparkNames?: readonly string[];
  /**
   * `exact` has one right result. `summed` adds up values, so the last bits of a floating-point result depend on their order.
   * `unstable` may depend on the order of the rows in any way.
   */
  readonly result: "exact" | "summed" | "unstable";
  /**
   * How the partial results of tasks combine. Without it, the rows of a group are shuffled to one task.
   * - `itself`: the minimum of minima. DuckDB could not export these states for many types.
   * - `sum`: the sum of counts. DuckDB does not optimize a call that exports a state: it would not turn the count of a column
   *   without nulls into a count of rows, nor drop checks for overflow.
   * - `state`: DuckDB's `EXPORT_STATE`, for a small state. That of `median`, `list` or `string_agg` holds all values and cannot
   *   spill, and combining the states of `last` keeps the value of the first partition.
   */
  readonly tasks?: "itself" | "sum" | "state";
  /** Without it, a stream refuses the aggregate. */
  readonly stream?: Recipe;
}

/** How two partial results combine. "moments" are a count, a mean and a sum of squared deviations. Null is no result. */
export type PartialMerge = "add" | "min" | "max" | "moments";

/** How a stream computes an aggregate from partial results, which are plain values. */
export interface Recipe {
  /** Returns the partial results for an operand. */
  readonly partials: (x: string) => [sql: string, merge: PartialMerge][];
  /** Returns the aggregate, from the merged results. */
  readonly finish: (...partials: string[]) => string;
  readonly accepts: (type: SqlType) => boolean;
}

/** The state holds these as text, which has another order. */
const isUnordered = (type: SqlType) => isOneOf(type, "INTERVAL", "ENUM", "BIT", "BIGNUM", "TIME_TZ", "GEOMETRY");
const isOrdered = (type: SqlType) => !containsType(type, isUnordered);
const isSummable = (type: SqlType) => isNumeric(type) || isOneOf(type, "BOOLEAN", "SQLNULL");

function single(name: string, merge: PartialMerge, accepts: Recipe["accepts"]): Recipe {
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

const AVERAGE: Recipe = {
  partials: (x) => [
    [`sum(${x})`, "add"],
    [`count(${x})`, "add"],
  ],
  finish: (sum, count) => `CAST(${sum} AS DOUBLE) / ${count}`,
  accepts: isSummable,
};

/** Returns one entry for each of the names, which spaces separate. */
function each(names: string, rest: Omit<Aggregate, "name">): Aggregate[] {
  return names.split(/\s+/).map((name) => ({ name, ...rest }));
}

const AGGREGATES: readonly Aggregate[] = [
  {
    name: "count",
    synonyms: ["count_star"],
    sparkNames: ["count_if"],
    result: "exact",
    tasks: "sum",
    stream: single("count", "add", () => true),
  },
  { name: "sum", result: "summed", tasks: "sum", stream: single("sum", "add", isSummable) },
  { name: "avg", synonyms: ["mean"], result: "summed", tasks: "state", stream: AVERAGE },
  { name: "min", result: "exact", tasks: "itself", stream: single("min", "min", isOrdered) },
  { name: "max", result: "exact", tasks: "itself", stream: single("max", "max", isOrdered) },
  { name: "var_pop", result: "summed", tasks: "state", stream: variance(0) },
  { name: "var_samp", synonyms: ["variance"], result: "summed", tasks: "state", stream: variance(1) },
  { name: "stddev_pop", result: "summed", tasks: "state", stream: variance(0, "sqrt") },
  { name: "stddev_samp", synonyms: ["stddev"], result: "summed", tasks: "state", stream: variance(1, "sqrt") },
  { name: "count_if", synonyms: ["countif"], result: "exact", tasks: "state" },
  { name: "median", result: "exact" },
  { name: "quantile_cont", sparkNames: ["percentile"], result: "exact" },
  { name: "quantile_disc", sparkNames: ["percentile_approx"], result: "exact" },
  { name: "list", sparkNames: ["collect_list", "collect_set", "listagg", "skewness", "kurtosis"], result: "unstable" },
  { name: "arg_max_null", sparkNames: ["max_by"], result: "unstable", tasks: "state" },
  { name: "arg_min_null", sparkNames: ["min_by"], result: "unstable", tasks: "state" },
  ...each("bool_and bool_or bit_and bit_or bit_xor", { result: "exact", tasks: "itself" }),
  ...each("product corr covar_pop covar_samp", { result: "summed", tasks: "state" }),
  ...each(
    `first arbitrary any_value sem skewness kurtosis kurtosis_pop favg fsum kahan_sum sumkahan decimal_average sum_no_overflow
    arg_min arg_max argmin argmax min_by max_by arg_min_nulls_last arg_max_nulls_last approx_count_distinct approx_quantile
    approx_top_k regr_avgx regr_avgy regr_count regr_intercept regr_r2 regr_slope regr_sxx regr_sxy regr_syy`,
    { result: "unstable", tasks: "state" },
  ),
];

const NAME_TO_AGGREGATE = new Map(
  AGGREGATES.flatMap((entry) => [entry.name, ...(entry.synonyms ?? [])].map((name) => [name, entry] as const)),
);

/** `name` is one of DuckDB's, in lower case. */
export function aggregateNamed(name: string): Aggregate {
  return NAME_TO_AGGREGATE.get(name) ?? { name, result: "unstable" };
}

export const STREAM_AGGREGATES = AGGREGATES.filter(({ stream }) => stream !== undefined);
