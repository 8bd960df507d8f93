import type { SparkFunctionName } from "./function-table.js";

/**
 * The other names of the functions in the table. They are those that Spark's `FunctionRegistry` maps to the same
 * expression, and `now` and `curdate`.
 */
export const SYNONYMS: ReadonlyMap<string, SparkFunctionName> = new Map([
  ["approx_percentile", "percentile_approx"],
  ["array_agg", "collect_list"],
  ["cardinality", "size"],
  ["ceiling", "ceil"],
  ["char_length", "length"],
  ["character_length", "length"],
  ["curdate", "current_date"],
  ["date_diff", "datediff"],
  ["dateadd", "date_add"],
  ["datepart", "date_part"],
  ["first_value", "first"],
  ["last_value", "last"],
  ["lcase", "lower"],
  ["len", "length"],
  ["now", "current_timestamp"],
  ["position", "locate"],
  ["printf", "format_string"],
  ["random", "rand"],
  ["regexp", "rlike"],
  ["regexp_like", "rlike"],
  ["sha", "sha1"],
  ["sign", "signum"],
  ["std", "stddev"],
  ["string_agg", "listagg"],
  ["ucase", "upper"],
]);
