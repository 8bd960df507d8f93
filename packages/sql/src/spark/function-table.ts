/**
 * Spark's functions and operators, as DuckDB's SQL. The typed functions, the translator of Spark's SQL and the guide's list
 * all use this table. Where Spark 4 returns a value, an entry must return the same value or fail.
 * docs/internals/sql.md explains how to add one, and how to compare it with Spark.
 */

import { AGGREGATE_FUNCTIONS } from "./functions/aggregate.js";
import type { Clauses, Operation } from "./functions/entry.js";
import { NESTED_FUNCTIONS } from "./functions/nested.js";
import { NUMBER_FUNCTIONS } from "./functions/number.js";
import { OPERATORS } from "./functions/operators.js";
import { TEXT_FUNCTIONS } from "./functions/text.js";
import { TIME_FUNCTIONS } from "./functions/time.js";
import { VALUE_FUNCTIONS } from "./functions/value.js";
import type { Operand } from "./operand.js";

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
export type OperationName = SparkFunctionName | keyof typeof OPERATORS;

/** The functions, and the operators and conversions that users cannot call by name. */
export const OPERATIONS: Readonly<Record<OperationName, Operation>> = { ...SPARK_FUNCTIONS, ...OPERATORS };

export function isOperationName(name: string): name is OperationName {
  return Object.hasOwn(OPERATIONS, name);
}

/** Returns the SQL of a call. `window` is what follows OVER, without its brackets. */
export function writeCall(name: OperationName, operands: readonly Operand[], window?: string): string {
  const over = window === undefined ? "" : ` OVER (${window})`;
  const clauses: Clauses = {
    call: (called, ...values) => `${called}(${values.join(", ")})${over}`,
    apply: (other, ...values) => writeCall(other, values),
    hasWindow: window !== undefined,
  };
  return OPERATIONS[name].write(operands, clauses);
}
