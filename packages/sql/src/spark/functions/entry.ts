/** An entry of the table of functions, and the common ways to write one. */

import { VolleyError } from "volley";
import { typed } from "../placeholders.js";
import type { OperationName } from "../typed-operations.js";

export interface SparkFunction {
  /** The least and the greatest number of operands. */
  readonly operands: readonly [number, number];
  readonly sql: (...operands: string[]) => string;
  /** The operand that must be constant text. `sql` receives the results of `convert` in its place. */
  readonly constant?: {
    readonly index: number;
    readonly convert: (text: string) => string[];
    /** Whether `sql` needs the results themselves, as string constants. Otherwise they may be parameters. */
    readonly shapesSql?: boolean;
  };
  /** Wraps the call after `FILTER` and `OVER` have been appended to it. It also receives the operands after the first. */
  readonly finish?: (call: string, ...others: string[]) => string;
  /** The typed operation around the finished call. */
  readonly operation?: "sum" | "avg" | "min_or_max";
  /** An aggregate is one call, which may have `DISTINCT`. A generator returns several rows. "call" is any other aggregate or window function. */
  readonly kind?: "aggregate" | "generator" | "call";
}

export const MANY = Number.POSITIVE_INFINITY;
export function entry(
  least: number,
  most: number,
  sql: SparkFunction["sql"],
  more: Partial<SparkFunction> = {},
): SparkFunction {
  return { operands: [least, most], sql, ...more };
}

/** A function that DuckDB has under `name`, with the same meaning. */
export function native(name: string, least = 1, most = least, more: Partial<SparkFunction> = {}): SparkFunction {
  return entry(least, most, (...operands) => `${name}(${operands.join(", ")})`, more);
}

export const integer = (x: string) => `CAST(${x} AS INTEGER)`;
export const byType = (name: OperationName, least = 1, most = least) =>
  entry(least, most, (...operands) => typed(name, ...operands));
export function isTrue(flag: string): boolean {
  if (/^(true|false)$/i.test(flag)) return flag.toLowerCase() === "true";
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the last operand of first, months_between and sort_array must be true or false",
  );
}
