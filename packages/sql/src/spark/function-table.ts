/**
 * Spark's functions, as DuckDB's SQL. The typed functions, the translator of Spark's SQL and the guide's list all use this
 * table. Where Spark 4 returns a value, an entry must return the same value or fail. After changing one, run
 * `npm run record functions`, which asks Spark about the kinds of operands that it takes, and test/sql/spark/samples.long.test.ts.
 */

import { AGGREGATE_FUNCTIONS } from "./functions/aggregate.js";
import { NESTED_FUNCTIONS } from "./functions/nested.js";
import { NUMBER_FUNCTIONS } from "./functions/number.js";
import { TEXT_FUNCTIONS } from "./functions/text.js";
import { TIME_FUNCTIONS } from "./functions/time.js";
import { VALUE_FUNCTIONS } from "./functions/value.js";

/** The functions by Spark's SQL name. The name of a typed function is the same in camel case. */
export const SPARK_FUNCTIONS = {
  ...TEXT_FUNCTIONS,
  ...TIME_FUNCTIONS,
  ...NUMBER_FUNCTIONS,
  ...VALUE_FUNCTIONS,
  ...NESTED_FUNCTIONS,
  ...AGGREGATE_FUNCTIONS,
};

export type SparkFunctionName = keyof typeof SPARK_FUNCTIONS;
