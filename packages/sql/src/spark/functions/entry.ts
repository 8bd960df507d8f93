/** An entry of the table of functions, and the common ways to write one. */

import { VolleyError } from "volley";
import type { Trait } from "../../base/traits.js";
import type { SqlType } from "../../types/sql-type.js";
import { truncated } from "../conversions.js";
import type { Operand, Sql } from "../operand.js";
import { once, type Repeatable } from "../templates.js";

/** What an aggregate or a window function needs to know of the place where it is called. */
export interface Clauses {
  /** Returns a call of one of DuckDB's functions, with the DISTINCT, FILTER and OVER that the user has written. */
  call(name: string, ...operands: Sql[]): string;
  /** Applies another entry of the table, such as a conversion. In SQL text, that has to wait for the types. */
  apply(name: ConversionName, ...operands: Operand[]): string;
  readonly hasWindow: boolean;
}

type ConversionName =
  "as_double" | "as_integer" | "as_strings" | "distinct_key" | "fallback" | "percentile_value" | "sort_key";

/** An entry that Volley calls itself, such as an operator. */
export interface Operation {
  readonly write: (operands: readonly Operand[], clauses: Clauses) => string;
  /** What the call does besides computing a value from its operands. It may depend on their number. */
  readonly traits?: readonly Trait[] | ((operandCount: number) => readonly Trait[]);
  /** Returns the type of the result, as far as arithmetic needs it. A long sum then needs only the types of its terms. */
  readonly resultType?: (...operands: Operand[]) => SqlType;
  /** In SQL text, returns the expression whose type counts as that of the operand. */
  readonly typedBy?: (sql: string) => string;
  /** Whether the result is a boolean, although DuckDB may not accept the operands as they are. */
  readonly isComparison?: boolean;
  /** Whether no SQL serves all types of the first operand. If SQL text fails to bind, that type is then found first. */
  readonly needsType?: boolean;
}

/** An entry that users call by its name. */
export interface SparkFunction extends Operation {
  /**
   * The kinds of the operands, such as `text count?`. `?` marks an optional operand, `...` any number of them, and `|`
   * separates alternatives. test/sql/spark/samples.ts has values of each kind, on which the entry is compared with Spark.
   */
  readonly takes: string;
  /** The least and the greatest number of operands. */
  readonly operands: readonly [number, number];
  /** The operand that must be constant text. `write` receives the results of `convert` in its place. */
  readonly constant?: {
    readonly index: number;
    readonly convert: (text: string) => string[];
    /** Whether `write` needs the results themselves, as string constants. Otherwise they may be parameters. */
    readonly shapesSql?: boolean;
  };
  /** The first column of a generator that returns two. `write` returns the second. */
  readonly position?: (list: string) => string;
  /** An aggregate may have `DISTINCT`. A generator returns several rows. "call" is any other aggregate or window function. */
  readonly kind?: "aggregate" | "generator" | "call";
}

type Write = (...operands: Operand[]) => string;

export function operation(write: Write, more: Partial<Operation> = {}): Operation {
  return { write: (operands) => write(...operands), ...more };
}

export function entry(takes: string, write: Write, more: Partial<SparkFunction> = {}): SparkFunction {
  return { ...signature(takes), ...operation(write), ...more };
}

export function signature(takes: string): Pick<SparkFunction, "takes" | "operands"> {
  const alternatives = takes.split("|").map((kinds) => kinds.split(" ").filter(Boolean));
  const least = Math.min(...alternatives.map((kinds) => kinds.filter((kind) => /\w$/.test(kind)).length));
  const most = takes.includes("...") ? Number.POSITIVE_INFINITY : Math.max(...alternatives.map(({ length }) => length));
  return { takes, operands: [least, most] };
}

/** A function that DuckDB has under `name`, with the same meaning. */
export function native(name: string, takes: string, more: Partial<SparkFunction> = {}): SparkFunction {
  return entry(takes, (...operands) => `${name}(${operands.join(", ")})`, more);
}

/** Converts a result to Spark's `int`. */
export const integer = (x: Sql) => `CAST(${x} AS INTEGER)`;

/** These convert an operand as Spark's implicit casts do. */
export const asInteger = (x: Operand) => integer(truncated(x));
export const asBigint = (x: Operand) => `CAST(${truncated(x)} AS BIGINT)`;

/** Like `once`, but the result is null if an operand is. */
export function unlessNull<const Operands extends readonly Sql[]>(
  operands: Operands,
  write: (...operands: Repeatable<Operands>) => string,
): string {
  return once(
    operands,
    (...values) => `CASE WHEN ${values.map((x) => `${x} IS NOT NULL`).join(" AND ")} THEN ${write(...values)} END`,
  );
}

export function isTrue(flag: Operand | undefined, byDefault = false): boolean {
  if (flag === undefined) return byDefault;
  if (/^(true|false)$/i.test(flag.sql)) return flag.sql.toLowerCase() === "true";
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "the last operand of first, last, nth_value, months_between and sort_array must be true or false",
  );
}
