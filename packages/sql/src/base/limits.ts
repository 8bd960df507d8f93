/** The limits of a query, which docs/guide/limits.md lists. Past them, DuckDB or the planner would overflow a stack. */

import { VolleyError } from "volley";

/** Of brackets in Spark's SQL, and of the operators of a column. DuckDB has the same limit. */
export const NESTING_MAX = 1000;
/** Of the columns that are inferred from a file. */
export const COLUMNS_MAX = 10_000;
export const LIST_VALUES_MAX = 50_000;

export function nestedTooDeeply(subject: string, advice: string): VolleyError {
  return new VolleyError(
    "SQL_UNSUPPORTED",
    `${subject} is nested more than ${NESTING_MAX} levels deep, which is the limit. ${advice}`,
  );
}

export function queryTooDeep(): VolleyError {
  return nestedTooDeeply(
    "the query",
    "Divide a long expression among several calls of withColumn, and a long chain of steps with localCheckpoint",
  );
}
