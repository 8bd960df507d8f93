/** An entry of the table of functions, and the common ways to write one. */

import { VolleyError } from "volley";
import { typed } from "../placeholders.js";
import { once } from "../templates.js";
import type { OperationName } from "../typed-operations.js";

export interface SparkFunction {
  /**
   * The kinds of the operands, such as `text count?`. `?` marks an optional operand, `...` any number of them, and `|`
   * separates alternatives. test/sql/spark/samples.ts has values of each kind, on which the entry is compared with Spark.
   */
  readonly takes: string;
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
  /** The first column of a generator that returns two. `sql` is then the second. */
  readonly position?: (list: string) => string;
  /** An aggregate is one call, which may have `DISTINCT`. A generator returns several rows. "call" is any other aggregate or window function. */
  readonly kind?: "aggregate" | "generator" | "call";
}

export function entry(takes: string, sql: SparkFunction["sql"], more: Partial<SparkFunction> = {}): SparkFunction {
  const alternatives = takes.split("|").map((kinds) => kinds.split(" ").filter(Boolean));
  const least = Math.min(...alternatives.map((kinds) => kinds.filter((kind) => /\w$/.test(kind)).length));
  const most = takes.includes("...") ? Number.POSITIVE_INFINITY : Math.max(...alternatives.map(({ length }) => length));
  return { takes, operands: [least, most], sql, ...more };
}

/** A function that DuckDB has under `name`, with the same meaning. */
export function native(name: string, takes: string, more: Partial<SparkFunction> = {}): SparkFunction {
  return entry(takes, (...operands) => `${name}(${operands.join(", ")})`, more);
}

export function byType(name: OperationName, takes: string): SparkFunction {
  return entry(takes, (...operands) => typed(name, ...operands));
}

/** Converts a result to Spark's `int`. */
export const integer = (x: string) => `CAST(${x} AS INTEGER)`;

/** These convert an operand as Spark's implicit casts do. */
export const asInteger = (x: string) => integer(typed("truncated", x));
export const asBigint = (x: string) => `CAST(${typed("truncated", x)} AS BIGINT)`;
export const asDouble = (x: string) => typed("double", x);

/** Like `once`, but the result is null if an operand is. */
export function unlessNull<const Operands extends readonly string[]>(
  operands: Operands,
  write: (...operands: { -readonly [K in keyof Operands]: string }) => string,
): string {
  return once(
    operands,
    (...values) => `CASE WHEN ${values.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${write(...values)} END`,
  );
}

export function isTrue(flag: string): boolean {
  if (/^(true|false)$/i.test(flag)) return flag.toLowerCase() === "true";
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the last operand of first, last, nth_value, months_between and sort_array must be true or false",
  );
}
