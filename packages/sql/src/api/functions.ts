/** Functions of columns. Each is the DuckDB function of the same name, unless its comment names another. */

import type { ValueType } from "volley/schema";
import { declaredItem } from "../types/zod-columns.js";
import { invalidArgument, requireUnquotedValues } from "./arguments.js";
import {
  Column,
  type Comparable,
  type Condition,
  compose,
  type Declared,
  declaredByAny,
  type Missing,
  type NullIn,
  type Numeric,
  nullLiterals,
  type Operand,
  type Result,
  renderOperand,
  requireColumn,
  type SortKey,
  type TypeOf,
  type Widen,
  WindowSpec,
} from "./column.js";
import { Identifier, requireInertNames } from "./identifier.js";
import { markUsed } from "./unused-columns.js";

function call<T>(name: string, ...operands: unknown[]): Column<T> {
  return compose(operands, (...sql) => `${name}(${sql.join(", ")})`);
}

/** A string would be a constant here, whereas users of Spark mean the name of a column. */
function ofColumn<T>(name: string, column: unknown, ...optional: unknown[]): Column<T> {
  return call(name, requireColumn(column, name), ...optional.filter((operand) => operand !== undefined));
}

/** Calls a function that returns values of its operands. `adapt` derives the declared type of the result from theirs. */
function ofValues<T>(
  name: string,
  operands: readonly unknown[],
  adapt = (type: ValueType): ValueType | undefined => type,
): Column<T> {
  const declared: Declared = (input) => {
    const type = declaredByAny(operands)(input);
    return type && adapt(type);
  };
  return compose(operands, (...sql) => `${name}(${sql.join(", ")})`, { declared });
}

/** Returns a constant. A whole number is an integer, any other number a DOUBLE, and a Date a TIMESTAMP. */
export function lit<T>(value: T): Column<Widen<T>> {
  const column = new Column<Widen<T>>(renderOperand(value));
  if (value === null) nullLiterals.add(column);
  return column;
}

/**
 * Returns any expression of DuckDB's SQL. Interpolated columns and identifiers are inserted, and other values
 * become parameters. As in `session.sql`, an array in `IN (...)` is a list, and a comparison with null is an error. The
 * type argument is not checked.
 *
 * @example expr<string>`strftime(${c.day}, ${"%Y-%m"})`
 */
export function expr<T = unknown>(strings: TemplateStringsArray, ...operands: unknown[]): Column<T> {
  if (!Array.isArray(strings)) throw invalidArgument("expr", "a template literal, as in expr`a + 1`", strings);
  const parts = strings.map((part, index) => part ?? strings.raw[index]);
  requireUnquotedValues(parts, "expr");
  requireInertNames(parts, operands, "expr");
  const checked = (value: string | null) => new Column((builder) => builder.checkedParameter(value));
  const columns = operands.map((operand, index) => {
    if (operand instanceof Identifier) return new Column(() => operand.sql);
    if (operand === null || typeof operand === "string") return checked(operand);
    if (!Array.isArray(operand) || !/\bin\s*\(\s*$/i.test(parts[index]!) || !/^\s*\)/.test(parts[index + 1]!))
      return operand;
    const items = operand.map((item) => renderOperand(item === null ? checked(item) : item));
    return new Column((builder) => items.map((item) => item(builder)).join(", ") || "SELECT NULL WHERE FALSE");
  });
  // The line break ends a trailing comment.
  const inner = compose(columns, (...sql) => `${parts.map((part, index) => part + (sql[index] ?? "")).join("")}\n`);
  const render = renderOperand(inner);
  return new Column((builder) => `(${render(builder)})`, { call: render });
}

/** Counts the rows, or the values of a column that are not null. */
export function count(column?: Column<unknown>): Column<number> {
  return column === undefined ? call("count") : ofColumn("count", column);
}

/** Counts the different values that are not null: `count(DISTINCT column)`. */
export function countDistinct(column: Column<unknown>): Column<number> {
  return compose([requireColumn(column, "countDistinct")], (value) => `count(DISTINCT ${value})`);
}

/** Returns the sum, or null if there are no values. A sum of integers is a 128-bit integer. */
export function sum(column: Column<number | bigint | Missing>): Column<number | null> {
  return ofColumn("sum", column);
}

/** Returns the arithmetic mean, or null if there are no values. */
export function avg(column: Column<number | bigint | Missing>): Column<number | null> {
  return ofColumn("avg", column);
}

/** Returns the smallest value, or null if there are none. */
export function min<T>(column: Column<T>): Column<T | null> {
  return ofValues("min", [requireColumn(column, "min")]);
}

/** Returns the largest value, or null if there are none. */
export function max<T>(column: Column<T>): Column<T | null> {
  return ofValues("max", [requireColumn(column, "max")]);
}

/** Returns the exact median. For an even number of numbers, it is the mean of the middle two. */
export function median<T>(column: Column<T>): Column<(T extends bigint ? number : T) | null> {
  return ofValues("median", [requireColumn(column, "median")]);
}

/** Returns the sample standard deviation, or null for fewer than two values. */
export function stddev(column: Column<number | bigint | Missing>): Column<number | null> {
  return ofColumn("stddev", column);
}

/** Returns the values of a group, including nulls, in no particular order. Unlike DuckDB's `list`, it is never null. */
export function collectList<T>(column: Column<T>): Column<T[]> {
  const list = requireColumn(
    ofValues("list", [requireColumn(column, "collectList")], (item) => ({ kind: "list", item })),
    "collectList",
  );
  const finish = (sql: string) => `coalesce(${sql}, [])`;
  return new Column((builder) => finish(list.render(builder)), { call: list.render, finish, declared: list.declared });
}

/** `null` if all operands can be null. */
export type NullInAll<Operands> = Operands extends readonly [infer First, ...infer Rest]
  ? NullIn<TypeOf<First>> & NullInAll<Rest>
  : null;

/** Returns the first operand that is not null. */
export function coalesce<T, Rest extends Comparable<T>[]>(
  first: Column<T>,
  ...rest: Rest
): Column<(NonNullable<T> extends bigint ? bigint : Widen<NonNullable<T>>) | (NullIn<T> & NullInAll<Rest>)> {
  return ofValues("coalesce", [first, ...rest], (type) => ({ ...type, isOptional: false }));
}

/** Converts to lower case. */
export function lower<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return ofColumn("lower", column);
}

/** Converts to upper case. */
export function upper<T extends string | Missing>(column: Column<T>): Result<string, T> {
  return ofColumn("upper", column);
}

/** Returns the number of code points of a string, or the number of elements of a list. */
export function length<T extends string | readonly unknown[] | Missing>(column: Column<T>): Result<number, T> {
  return ofColumn("length", column);
}

/** Returns `size` characters, or all of them, from the position `start`. The first character has position 1. */
export function substring<T extends string | Missing>(
  column: Column<T>,
  start: Operand<number>,
  size?: Operand<number>,
): Result<string, T> {
  return ofColumn("substring", column, start, size);
}

/** Joins the operands as text, and skips nulls. */
export function concat(
  ...operands: (
    | Column<string | number | bigint | boolean | Date | Missing>
    | string
    | number
    | bigint
    | boolean
    | Date
    | null
  )[]
): Column<string> {
  return call("concat", ...operands);
}

/** Rounds half away from zero, to `digits` decimal places (0 by default). */
export function round<T extends number | bigint | Missing>(
  column: Column<T>,
  digits?: Exclude<Numeric, null>,
): Result<number, T> {
  return ofColumn("round", column, digits);
}

/** Returns the absolute value. */
export function abs<T extends number | bigint | Missing>(column: Column<T>): Result<number, T> {
  return ofColumn("abs", column);
}

/** Returns the year. A TIMESTAMPTZ is read in the session's time zone. */
export function year<T extends Date | Missing>(column: Column<T>): Result<number, T> {
  return ofColumn("year", column);
}

/** Returns the month, from 1 to 12. A TIMESTAMPTZ is read in the session's time zone. */
export function month<T extends Date | Missing>(column: Column<T>): Result<number, T> {
  return ofColumn("month", column);
}

/** Returns one row per element of a list, and none for an empty or null list: DuckDB's `unnest`. */
export function explode<T>(column: Column<readonly T[] | Missing>): Column<T> {
  return ofValues("unnest", [requireColumn(column, "explode")], declaredItem);
}

/** Numbers the rows of a window partition from 1. Call `over` on the result. */
export function rowNumber(): Column<number> {
  return call("row_number");
}

/** Ranks the rows of a window partition from 1, with gaps after ties. Call `over` on the result. */
export function rank(): Column<number> {
  return call("rank");
}

/** Ranks the rows of a window partition from 1, without gaps. Call `over` on the result. */
export function denseRank(): Column<number> {
  return call("dense_rank");
}

/** Returns the value `offset` rows earlier in the window partition, or else `fallback`. Call `over` on the result. */
export function lag<T>(column: Column<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lag", [requireColumn(column, "lag"), offset, ...(fallback === undefined ? [] : [fallback])]);
}

/** Returns the value `offset` rows later in the window partition, or else `fallback`. Call `over` on the result. */
export function lead<T>(column: Column<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lead", [requireColumn(column, "lead"), offset, ...(fallback === undefined ? [] : [fallback])]);
}

/** A `CASE` expression. Until `otherwise` is called, it is null for the rows that pass no test. */
export class CaseWhen<T> extends Column<T | null> {
  /** Conditions and values in turn. */
  readonly #branches: readonly unknown[];

  /** @internal */
  constructor(branches: readonly unknown[]) {
    const { render, declared } = requireColumn(caseOf([...branches, null]), "when");
    super(render, { declared });
    this.#branches = branches;
  }

  /** Adds a branch for the rows that pass no earlier test. */
  when<O extends CaseValue<T>>(test: Condition, value: O): CaseWhen<T | TypeOf<O>> {
    markUsed(this);
    return new CaseWhen([...this.#branches, requireColumn(test, "when"), value]);
  }

  /** Sets the value of the rows that pass no test. */
  otherwise<O extends CaseValue<T>>(value: O): Column<T | TypeOf<O>> {
    markUsed(this);
    return caseOf([...this.#branches, value]);
  }
}

/** The operands that can follow branches of type `T`. */
export type CaseValue<T> = [T] extends [null] ? unknown : Comparable<T>;

function caseOf<T>(operands: readonly unknown[]): Column<T> {
  const keyword = (index: number) => (index === operands.length - 1 ? "ELSE" : index % 2 === 0 ? "WHEN" : "THEN");
  return compose(
    operands,
    (...sql) => `(CASE ${sql.map((text, index) => `${keyword(index)} ${text}`).join(" ")} END)`,
    {
      declared: declaredByAny(operands.filter((_, index) => keyword(index) !== "WHEN")),
    },
  );
}

/**
 * Starts a `CASE` expression.
 *
 * @example when(c.total.gt(100), "large").when(c.total.gt(10), "medium").otherwise("small")
 */
export function when<O>(test: Condition, value: O): CaseWhen<TypeOf<O>> {
  return new CaseWhen([requireColumn(test, "when"), value]);
}

/**
 * Starts the definition of a window for `Column.over`.
 *
 * @see Spark's Window
 */
export const Window = {
  /** See `WindowSpec.partitionBy`. */
  partitionBy: (...columns: Column<unknown>[]): WindowSpec => new WindowSpec().partitionBy(...columns),
  /** See `WindowSpec.orderBy`. */
  orderBy: (...keys: SortKey[]): WindowSpec => new WindowSpec().orderBy(...keys),
};
