/** Functions of columns. Each returns what Spark's function of the same name returns, or fails. */

import { checkOptions } from "volley/extend";
import { copyOfData, type ValueType } from "volley/schema";
import { replaceCalledNames } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import type { SparkFunctionName } from "../spark/function-table.js";
import { SPARK_TEXT, typed } from "../spark/placeholders.js";
import { isSparkFunction, translate } from "../spark/translate.js";
import { invalidArgument, requireUnquotedValues, templateParts } from "./arguments.js";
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
  type Render,
  type Result,
  renderOperand,
  requireColumn,
  type SortKey,
  sparkFunction,
  type TypeOf,
  type Widen,
  WindowSpec,
} from "./column.js";
import { Identifier, requireInertNames } from "./identifier.js";
import type { Row } from "./row-types.js";
import { type ColumnKind, markUsed } from "./unused-columns.js";

/** Calls a function that returns values of its operands. `adapt` derives the declared type of the result from theirs. */
export function ofValues<T>(
  name: SparkFunctionName,
  operands: readonly unknown[],
  adapt = (type: ValueType): ValueType | undefined => type,
): Column<T> {
  const declared: Declared = (input) => {
    const type = declaredByAny(operands)(input);
    return type && adapt(type);
  };
  return sparkFunction(name, operands, { declared });
}

export function listOf(item: ValueType): ValueType {
  return { kind: "list", item };
}

function required(type: ValueType): ValueType {
  return { ...type, isOptional: false };
}

/** Returns an option as the keyword that the table of functions expects. */
export function flag(value: unknown, method: string, option: string): Column {
  if (typeof value !== "boolean") throw invalidArgument(method, `true or false as ${option}`, value);
  return new Column(() => String(value));
}

/** Returns a constant. A whole number is an integer, any other number a DOUBLE, and a Date an instant. */
export function lit<T>(value: T): Column<Widen<T>> {
  const render = renderOperand(value);
  // In another zone, the query builder chooses the type, because a Date may also stand for a day.
  const isInstant = (builder: QueryBuilder) => value instanceof Date && builder.action.settings.timeZone === "UTC";
  const column = new Column<Widen<T>>((builder) =>
    isInstant(builder) ? `CAST(${render(builder)} AS TIMESTAMPTZ)` : render(builder),
  );
  if (value === null) nullLiterals.add(column);
  return column;
}

/**
 * Returns any expression of DuckDB's SQL. Interpolated columns and identifiers are inserted, and other values
 * become parameters. As in `session.sql`, an array in `IN (...)` is a list, and a comparison with null is an error. The
 * text is read as it is written, with its backslashes, and may call registered functions. The type argument is not checked.
 *
 * @example expr<string>`strftime(${c.day}, ${"%Y-%m"})`
 */
export function expr<T = unknown>(strings: TemplateStringsArray, ...operands: unknown[]): Column<T> {
  return fromText(templateText(templateParts(strings, "expr", "a template literal, as in expr`a + 1`"), operands));
}

/**
 * Returns an expression in the subset of Spark's SQL that `session.sparkSql` accepts, with Spark's meaning. Values are
 * interpolated as in `expr`. The type argument is not checked.
 *
 * @throws SQL_UNSUPPORTED, with the name of the construct, for anything outside the subset. An action throws it for a
 * function that is neither Spark's nor registered.
 * @example orders.where((c) => sparkExpr`country = "FR" and cast(${c.total} as int) > ${least}`)
 * @experimental
 */
export function sparkExpr<T = Row[string]>(strings: TemplateStringsArray, ...operands: unknown[]): Column<T> {
  const parts = templateParts(strings, "sparkExpr", "a template literal, as in sparkExpr`a + 1`");
  const values = operands.map((value) =>
    value instanceof Column || value instanceof Identifier ? value : copyOfData(value),
  );
  const translated = (isRegistered: (name: string) => boolean) => {
    const text = translate({ parts, values, isRegistered, isExpression: (value) => value instanceof Column });
    const kind: ColumnKind = text.generators > 0 ? "generator" : "expression";
    return { kind, text: templateText(text.parts, text.values) };
  };
  // Only an action knows the registered functions. Until then, any unknown name may be one.
  const { kind } = translated((name) => !isSparkFunction(name));
  return fromText(
    (builder) => translated((name) => builder.action.functions.has(name)).text(builder),
    kind,
    SPARK_TEXT,
  );
}

function fromText<T>(text: Render, kind: ColumnKind = "expression", placeholder = ""): Column<T> {
  const finish = (sql: string) => `${placeholder}(${sql})`;
  return new Column((builder) => finish(text(builder)), { call: text, finish, kind });
}

function templateText(parts: readonly string[], operands: readonly unknown[]): Render {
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
  const renders = columns.map(renderOperand);
  return (builder) => {
    const registered = (name: string) => {
      const definition = builder.action.functions.get(name.toLowerCase());
      return definition && builder.function(definition, name);
    };
    const pieces = parts.map((part, index) => replaceCalledNames(part, registered) + (renders[index]?.(builder) ?? ""));
    // The line break ends a trailing comment.
    return `${pieces.join("")}\n`;
  };
}

/** Counts the rows, or the values of a column that are not null. */
export function count(column?: Column<unknown>): Column<number> {
  return sparkFunction("count", [column]);
}

/**
 * Counts the different combinations of values, and leaves out the rows that have a null in any of the columns.
 *
 * @example countDistinct(c.country, c.city)
 */
export function countDistinct(...columns: [Column<unknown>, ...Column<unknown>[]]): Column<number> {
  return sparkFunction(
    "count_distinct",
    columns.map((column) => requireColumn(column, "countDistinct")),
  );
}

/** Returns the sum, or null if there are no values. A sum of integers has 128 bits, and is saved as a BIGINT. */
export function sum(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("sum", [column]);
}

/** Returns the arithmetic mean, or null if there are no values. That of decimals is a decimal with four more places. */
export function avg(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("avg", [column]);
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
export function median(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("median", [column]);
}

/**
 * Returns the smallest value that has at least `fraction` of the values at or below it. The result is exact, which is
 * within every `accuracy`, and needs memory for all values of a group.
 *
 * @example percentileApprox(c.total, 0.95)
 */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: Column<T>,
  fraction: number,
  accuracy?: number,
): Column<T | null>;
/** Returns a value for each of the fractions. */
export function percentileApprox<T extends number | bigint | Date | Missing>(
  column: Column<T>,
  fractions: readonly number[],
  accuracy?: number,
): Column<NonNullable<T>[] | null>;
export function percentileApprox(column: Column, fractions: number | readonly number[], accuracy?: number): Column {
  if (![fractions].flat().every((fraction) => fraction >= 0 && fraction <= 1))
    throw invalidArgument("percentileApprox", "fractions from 0 to 1", fractions);
  return sparkFunction("percentile_approx", [column, fractions, accuracy]);
}

/**
 * Joins the text of the values that are not null, in no particular order. Without values, it is null.
 *
 * @example listagg(c.product, ", ")
 */
export function listagg(column: Column<unknown>, separator?: string): Column<string | null> {
  return sparkFunction("listagg", [requireColumn(column, "listagg"), separator]);
}

/** Returns the sample standard deviation, or null for fewer than two values. */
export function stddev(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("stddev", [column]);
}

/**
 * Returns the values of a group that are not null, in no particular order. Without values, the list is empty.
 *
 * @example collectList(c.product)
 */
export function collectList<T>(column: Column<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_list", [column], (type) => listOf(required(type)));
}

/**
 * Like `collectList`, but returns each value once.
 *
 * @example sortArray(collectSet(c.product))
 */
export function collectSet<T>(column: Column<T>): Column<NonNullable<T>[]> {
  return ofValues("collect_set", [column], (type) => listOf(required(type)));
}

/**
 * Returns the first value of a window, or any value of a group. With `ignoreNulls`, it is null only if all values are.
 *
 * @example first(c.price, { ignoreNulls: true }).over(Window.partitionBy(c.product).orderBy(c.day))
 */
export function first<T>(
  column: Column<T>,
  options: { readonly ignoreNulls?: boolean | undefined } = {},
): Column<T | null> {
  checkOptions(options, "first", ["ignoreNulls"]);
  return ofValues("first", [
    requireColumn(column, "first"),
    flag(options.ignoreNulls ?? false, "first", "ignoreNulls"),
  ]);
}

/** `null` if all operands can be null. */
export type NullInAll<Operands> = Operands extends readonly [infer First, ...infer Rest]
  ? NullIn<TypeOf<First>> & NullInAll<Rest>
  : null;

/** The type of a function that returns one of its operands, and null only if all of them are null. */
export type OneOf<T, Rest> =
  | (NonNullable<T> extends bigint ? bigint : Widen<NonNullable<T>>)
  | (NullIn<T> & NullInAll<Rest>);

/** Returns the first operand that is not null. */
export function coalesce<T, Rest extends Comparable<T>[]>(first: Column<T>, ...rest: Rest): Column<OneOf<T, Rest>> {
  return ofValues("coalesce", [first, ...rest], required);
}

/**
 * Returns the largest of two or more operands, and skips nulls.
 *
 * @example greatest(c.price, c.cost, 0)
 */
export function greatest<T, Rest extends [Comparable<T>, ...Comparable<T>[]]>(
  first: Column<T>,
  ...rest: Rest
): Column<OneOf<T, Rest>> {
  return ofValues("greatest", [first, ...rest], required);
}

/**
 * Returns the smallest of two or more operands, and skips nulls.
 *
 * @example least(c.price, c.cost, 0)
 */
export function least<T, Rest extends [Comparable<T>, ...Comparable<T>[]]>(
  first: Column<T>,
  ...rest: Rest
): Column<OneOf<T, Rest>> {
  return ofValues("least", [first, ...rest], required);
}

/** Rounds half away from zero, to a constant number of places (0 by default). A double counts as its shortest text, so 1.005 becomes 1.01. */
export function round<T extends number | bigint | Missing>(
  column: Column<T>,
  digits?: Exclude<Numeric, null>,
): Result<number, T> {
  return sparkFunction("round", [column, digits]);
}

/** Returns the absolute value. */
export function abs<T extends number | bigint | Missing>(column: Column<T>): Result<number, T> {
  return sparkFunction("abs", [column]);
}

/**
 * Rounds down to a BIGINT.
 *
 * @example floor(c.age.div(10))
 */
export function floor<T extends number | bigint | Missing>(column: Column<T>): Result<number, T> {
  return sparkFunction("floor", [column]);
}

/**
 * Rounds up to a BIGINT.
 *
 * @example ceil(c.age.div(10))
 */
export function ceil<T extends number | bigint | Missing>(column: Column<T>): Result<number, T> {
  return sparkFunction("ceil", [column]);
}

/**
 * Returns `base` to the power of `exponent`, as a DOUBLE.
 *
 * @example pow(c.radius, 2)
 */
export function pow<A extends Numeric, B extends Numeric>(base: A, exponent: B): Result<number, TypeOf<A>, B> {
  return sparkFunction("pow", [base, exponent]);
}

/**
 * Returns the natural logarithm, or null for a value that is not positive.
 *
 * @example log(c.income)
 */
export function log(column: Column<number | bigint | Missing>): Column<number | null>;
/**
 * Returns the logarithm to a base, or null for a value that is not positive.
 *
 * @example log(2, c.size)
 */
export function log(base: Numeric, column: Column<number | bigint | Missing>): Column<number | null>;
export function log(first: Numeric, second?: Numeric): Column<number | null> {
  return sparkFunction("log", [first, second]);
}

/**
 * Returns the logarithm to the base 10, or null for a value that is not positive.
 *
 * @example log10(c.population)
 */
export function log10(column: Column<number | bigint | Missing>): Column<number | null> {
  return sparkFunction("log10", [column]);
}

/**
 * Divides like `div`, but returns null if the divisor is 0.
 *
 * @example tryDivide(c.clicks, c.views)
 */
export function tryDivide(dividend: Numeric, divisor: Numeric): Column<number | null> {
  return sparkFunction("try_divide", [dividend, divisor]);
}

/**
 * Returns the remainder, which is not negative if the divisor is positive.
 *
 * @example pmod(c.offset, 24)
 */
export function pmod<A extends Numeric, B extends Numeric>(dividend: A, divisor: B): Result<number, TypeOf<A>, B> {
  return sparkFunction("pmod", [dividend, divisor]);
}

/**
 * Divides integers or decimals, and drops the fraction, like Spark's operator `div`. The method `div` is `/` instead.
 *
 * @example div(c.seconds, 60)
 */
export function div<A extends Numeric, B extends Numeric>(dividend: A, divisor: B): Result<number, TypeOf<A>, B> {
  return sparkFunction("div", [dividend, divisor]);
}

/**
 * Gives each row another BIGINT, from 0 and increasing with the order of the rows. All rows pass through one task. Unless
 * the rows are sorted or cached, another action may number them differently.
 *
 * @example orders.withColumn("key", () => monotonicallyIncreasingId())
 */
export function monotonicallyIncreasingId(): Column<number> {
  return sparkFunction("monotonically_increasing_id", []);
}

/** Numbers the rows of a window partition from 1. Call `over` on the result. */
export function rowNumber(): Column<number> {
  return sparkFunction("row_number", []);
}

/** Ranks the rows of a window partition from 1, with gaps after ties. Call `over` on the result. */
export function rank(): Column<number> {
  return sparkFunction("rank", []);
}

/** Ranks the rows of a window partition from 1, without gaps. Call `over` on the result. */
export function denseRank(): Column<number> {
  return sparkFunction("dense_rank", []);
}

/** Returns the value `offset` rows earlier in the window partition, or else `fallback`. Call `over` on the result. */
export function lag<T>(column: Column<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lag", [requireColumn(column, "lag"), offset, fallback]);
}

/** Returns the value `offset` rows later in the window partition, or else `fallback`. Call `over` on the result. */
export function lead<T>(column: Column<T>, offset = 1, fallback?: Comparable<T>): Column<T | null> {
  return ofValues("lead", [requireColumn(column, "lead"), offset, fallback]);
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
  const isValue = (index: number) => index % 2 === 1 || index === operands.length - 1;
  return compose(operands, (...sql) => typed("CASE", ...sql), {
    declared: declaredByAny(operands.filter((_, index) => isValue(index))),
  });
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
  /** The start of the partition, for `rowsBetween` and `rangeBetween`. */
  unboundedPreceding: Number.NEGATIVE_INFINITY,
  /** The end of the partition. */
  unboundedFollowing: Number.POSITIVE_INFINITY,
  /** The current row, and in `rangeBetween` also its peers. */
  currentRow: 0,
};
