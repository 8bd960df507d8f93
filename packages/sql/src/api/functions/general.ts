/** Functions of columns. Each returns what Spark's function of the same name returns, or fails. */

import { copyOfData, type ValueType } from "volley/schema";
import { FILE_NAME_ID } from "../../base/sql-text.js";
import { type Expression, type Interpolated, literal } from "../../expression/node.js";
import type { SparkFunctionName } from "../../spark/function-table.js";
import { stackedColumns, takeNames } from "../../spark/text/stack.js";
import { is, splitAtCommas, type Token, tokenize } from "../../spark/text/tokens.js";
import { isSparkFunction, translate } from "../../spark/text/translate.js";
import { unsupported } from "../../spark/unsupported.js";
import { invalidArgument, namedParameters, requireNames, requireUnquotedValues, templateParts } from "../arguments.js";
import type { ColumnOrName } from "../column.js";
import {
  Column,
  type Comparable,
  type Condition,
  type Declared,
  declaredByAny,
  expressionOf,
  type Missing,
  type NullIn,
  namedColumn,
  nullLiterals,
  type OneOrList,
  operandsOf,
  operate,
  requireColumn,
  type SortKey,
  type SortOrder,
  sparkFunction,
  type TypeOf,
  toColumn,
  type Widen,
  WindowSpec,
} from "../column.js";
import { Identifier, requireInertNames } from "../identifier.js";
import { type ColumnKind, markUsed } from "../lost-conditions.js";
import { recordCall } from "../recorded-calls.js";
import type { Row } from "../row-types.js";

/** Calls a function that returns values of its operands. `adapt` derives the declared type of the result from theirs. */
export function ofValues<T>(
  name: SparkFunctionName,
  given: readonly unknown[],
  adapt = (type: ValueType): ValueType | undefined => type,
): Column<T> {
  const operands = operandsOf(name, given);
  const declared: Declared = (input) => {
    const type = declaredByAny(operands)(input);
    return type && adapt(type);
  };
  return sparkFunction(name, operands, { declared });
}

export function listOf(item: ValueType): ValueType {
  return { kind: "list", item };
}

export function required(type: ValueType): ValueType {
  return { ...type, isOptional: false };
}

/** Returns an option as the keyword that the table of functions expects. */
export function flag(value: unknown, method: string, option: string): Column {
  if (typeof value !== "boolean") throw invalidArgument(method, `true or false as ${option}`, value);
  return new Column(literal(String(value)));
}

/**
 * Returns a column by its name, like `c[name]` in a callback. The type argument is not checked, and an action fails with
 * `SQL_ANALYSIS` if there is no such column. A dot is part of the name if a column has that name. Otherwise it follows the
 * name from `alias`, or else leads to a field, as in `window.start`.
 *
 * @example orders.where(col("total").gt(10))
 * @see PySpark's `functions.col`
 */
export function col<T = Row[string]>(name: string): Column<NoInfer<T>> {
  requireNames([name], "col");
  return namedColumn(name);
}

/** Returns a constant. A whole number is an integer, any other number a DOUBLE, and a Date an instant. */
export function lit<T>(value: T): Column<Widen<T>> {
  const node = expressionOf(value);
  const column = new Column<Widen<T>>(node.kind === "value" ? { ...node, source: "lit" } : node);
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
  const text = templateText(templateParts(strings, "expr", "a template literal, as in expr`a + 1`"), operands);
  return new Column({ kind: "text", isSpark: false, read: () => text });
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
export function sparkExpr<T = Row[string]>(strings: TemplateStringsArray, ...operands: unknown[]): Column<T>;
/**
 * Returns an expression in that subset from a string, with the values of its `:name` parameters. The text is code, so pass
 * what others have typed as a parameter. It may end with `AS name`. In `select`, it may be `stack(...) AS (a, b)`.
 *
 * @example orders.where(sparkExpr("total > :least", { least: 10 }))
 * @experimental
 */
export function sparkExpr<T = Row[string]>(text: string, parameters?: Readonly<Record<string, unknown>>): Column<T>;
export function sparkExpr(source: string | TemplateStringsArray, ...given: unknown[]): Column {
  const copy = (value: unknown) => (value instanceof Column || value instanceof Identifier ? value : copyOfData(value));
  if (typeof source !== "string")
    return sparkColumn(templateParts(source, "sparkExpr", "a string or a template literal"), given.map(copy), {});
  const parameters = Object.entries(namedParameters(given, "sparkExpr"));
  const values = Object.fromEntries(parameters.map(([name, value]) => [name, copy(value)]));
  const tokens = tokenize([source]);
  if (is(tokens[0], "stack") && tokens[1]?.kind === "(") return stackOf(source, tokens.slice(1), values) as never;
  const [keyword, name] = tokens.slice(-2);
  const label = is(keyword, "as") && (name?.kind === "word" || name?.kind === "name") ? name.text : undefined;
  const text = label === undefined ? source : source.slice(0, keyword?.start);
  return sparkColumn([text], [], values, label ?? text);
}

/** Returns the columns of `stack` by their names, for `select`. They are fields of one generator. */
function stackOf(source: string, [list, ...rest]: Token[], parameters: Readonly<Record<string, unknown>>): object {
  const columns = stackedColumns(splitAtCommas(list?.children ?? []), takeNames(rest));
  if (rest.length > 0) throw unsupported("stack inside an expression");
  const textOf = (value?: Token[]) => (value === undefined ? "NULL" : source.slice(value[0]?.start, value.at(-1)?.end));
  const lists = columns.map(([, values]) => `array(${values.map(textOf).join(", ")})`);
  const row = sparkColumn<Row>([`explode(arrays_zip(${lists.join(", ")}))`], [], parameters);
  const fields = columns.map((_, index) => row.getField(String(index)));
  const alias = (...names: string[]) => {
    if (names.length !== fields.length) throw invalidArgument("alias", `${fields.length} names for this stack`, names);
    return Object.fromEntries(names.map((name, index) => [name, fields[index]]));
  };
  const named = alias(...columns.map(([name]) => name));
  return Object.setPrototypeOf(named, { alias });
}

/** @internal Returns an expression in Spark's SQL, with the values between its parts and those of its `:name` parameters. */
export function sparkColumn<T>(
  parts: readonly string[],
  values: readonly unknown[],
  parameters: Readonly<Record<string, unknown>>,
  label = parts.join("?"),
): Column<T> {
  const translated = (isRegistered: (name: string) => boolean) => {
    const text = translate({
      parts,
      values,
      parameters,
      isRegistered,
      hasOneInput: true,
      isExpression: (value) => value instanceof Column,
    });
    const kind: ColumnKind = text.generators > 0 ? "generator" : "expression";
    return { kind, text: templateText(text.parts, text.values) };
  };
  // Only an action knows the registered functions. Until then, any unknown name may be one.
  const { kind } = translated((name) => !isSparkFunction(name));
  const node: Expression = { kind: "text", isSpark: true, read: (isRegistered) => translated(isRegistered).text };
  return new Column(recordCall(node, "sparkExpr", [parts, values, parameters]), { kind, label });
}

/** Identifiers become part of the text, and the items of an array in `IN (...)` each become an operand. */
function templateText(written: readonly string[], values: readonly unknown[]): Interpolated<Expression> {
  requireUnquotedValues(written, "expr");
  requireInertNames(written, values, "expr");
  const parts = written.slice(0, 1);
  const operands: Expression[] = [];
  const append = (text: string) => parts.push(`${parts.pop()}${text}`);
  const add = (value: unknown, isChecked: boolean) => {
    operands.push(isChecked ? { kind: "value", value, source: "text" } : expressionOf(value));
    parts.push("");
  };
  for (const [index, value] of values.entries()) {
    const [before = "", after = ""] = written.slice(index, index + 2);
    if (value instanceof Identifier) append(value.sql);
    else if (Array.isArray(value) && /\bin\s*\(\s*$/i.test(before) && /^\s*\)/.test(after)) {
      if (value.length === 0) append("SELECT NULL WHERE FALSE");
      for (const [position, item] of value.entries()) {
        if (position > 0) append(", ");
        add(item, item === null);
      }
    } else add(value, value === null || typeof value === "string");
    append(after);
  }
  return { parts, operands };
}

/** `null` if all operands can be null. */
export type NullInAll<Operands> = Operands extends readonly [infer First, ...infer Rest]
  ? NullIn<TypeOf<First>> & NullInAll<Rest>
  : null;

/** The type of a function that returns one of its operands, and null only if all of them are null. */
export type OneOf<T, Rest> =
  (NonNullable<T> extends bigint ? bigint : Widen<NonNullable<T>>) | (NullIn<T> & NullInAll<Rest>);

/** Returns the first operand that is not null. */
export function coalesce<T = Row[string], Rest extends (Comparable<T> | string)[] = []>(
  first: ColumnOrName<T>,
  ...rest: Rest
): Column<OneOf<T, Rest>> {
  return ofValues("coalesce", [first, ...rest], required);
}

/**
 * Returns the largest of two or more operands, and skips nulls.
 *
 * @example greatest(c.price, c.cost, 0)
 */
export function greatest<
  T = Row[string],
  Rest extends [Comparable<T> | string, ...(Comparable<T> | string)[]] = [string],
>(first: ColumnOrName<T>, ...rest: Rest): Column<OneOf<T, Rest>> {
  return ofValues("greatest", [first, ...rest], required);
}

/**
 * Returns the smallest of two or more operands, and skips nulls.
 *
 * @example least(c.price, c.cost, 0)
 */
export function least<T = Row[string], Rest extends [Comparable<T> | string, ...(Comparable<T> | string)[]] = [string]>(
  first: ColumnOrName<T>,
  ...rest: Rest
): Column<OneOf<T, Rest>> {
  return ofValues("least", [first, ...rest], required);
}

/** The same as `coalesce` of two operands. */
export function ifnull<T = Row[string], O extends Comparable<T> | string = string>(
  first: ColumnOrName<T>,
  second: O,
): Column<OneOf<T, [O]>> {
  return ofValues("ifnull", [first, second], required);
}

/**
 * Returns null if both operands are equal, and otherwise the first.
 *
 * @example nullif(c.total, lit(0))
 */
export function nullif<T = Row[string]>(column: ColumnOrName<T>, other: Comparable<T> | string): Column<T | null> {
  return ofValues("nullif", [column, other]);
}

/** The same as `Column.isNotNull`. */
export function isnotnull(column: ColumnOrName): Column<boolean> {
  return sparkFunction("isnotnull", [column], { kind: "condition" });
}

/** The same as `Column.isNull`. */
export function isnull(column: ColumnOrName): Column<boolean> {
  return sparkFunction("isnull", [column], { kind: "condition" });
}

/** A `CASE` expression. Until `otherwise` is called, it is null for the rows that pass no test. */
export class CaseWhen<T> extends Column<T | null> {
  /** Conditions and values in turn. */
  readonly #branches: readonly unknown[];

  /** @internal */
  constructor(branches: readonly unknown[]) {
    const { node, declared } = requireColumn(caseOf([...branches, null]), "when");
    super(node, { declared });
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
  return operate("CASE", operands, {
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
  partitionBy: (...columns: OneOrList<ColumnOrName>[]): WindowSpec => wholeWindow().partitionBy(...columns),
  /** See `WindowSpec.orderBy`. */
  orderBy: (...keys: OneOrList<SortKey>[]): WindowSpec => wholeWindow().orderBy(...keys),
  /** The start of the partition, for `rowsBetween` and `rangeBetween`. */
  unboundedPreceding: Number.NEGATIVE_INFINITY,
  /** The end of the partition. */
  unboundedFollowing: Number.POSITIVE_INFINITY,
  /** The current row, and in `rangeBetween` also its peers. */
  currentRow: 0,
};

/**
 * Returns a random UUID of version 4 for each row, as text. A task that is retried repeats its values.
 *
 * @example orders.withColumn("key", () => uuid())
 */
export function uuid(): Column<string> {
  return sparkFunction("uuid", []);
}

/**
 * Returns the URI of each row's file, such as `file:///data/a%20b.csv`, for the rows of `read.csv`, `read.json` and
 * `read.parquet`. After a join, a union, a grouping, a cache or a SQL query, an action fails with `SQL_UNSUPPORTED`.
 *
 * @example session.read.csv("orders/").withColumn("file", () => inputFileName())
 * @see PySpark's `functions.input_file_name`
 */
export function inputFileName(): Column<string> {
  return new Column({ kind: "column", id: FILE_NAME_ID });
}

/**
 * Fails the action with `SQL_EXECUTION` and this message, if a row reaches it.
 *
 * @example when(c.total.ge(0), c.total).otherwise(raiseError("a total is negative"))
 */
export function raiseError(message: Column<string | Missing> | string): Column<never> {
  return sparkFunction("raise_error", [message instanceof Column ? message : lit(message)]);
}

/** The same as `Column.asc`. */
export function asc(column: ColumnOrName): SortOrder {
  return toColumn(column, "asc").asc();
}

/** The same as `Column.ascNullsFirst`. */
export function ascNullsFirst(column: ColumnOrName): SortOrder {
  return toColumn(column, "ascNullsFirst").ascNullsFirst();
}

/** The same as `Column.ascNullsLast`. */
export function ascNullsLast(column: ColumnOrName): SortOrder {
  return toColumn(column, "ascNullsLast").ascNullsLast();
}

/** The same as `Column.desc`. */
export function desc(column: ColumnOrName): SortOrder {
  return toColumn(column, "desc").desc();
}

/** The same as `Column.descNullsFirst`. */
export function descNullsFirst(column: ColumnOrName): SortOrder {
  return toColumn(column, "descNullsFirst").descNullsFirst();
}

/** The same as `Column.descNullsLast`. */
export function descNullsLast(column: ColumnOrName): SortOrder {
  return toColumn(column, "descNullsLast").descNullsLast();
}

/**
 * Returns the DataFrame as it is, because a side of a join is broadcast by its measured size.
 *
 * @example orders.join(broadcast(orders.select("id")), "id")
 */
export function broadcast<Frame extends { readonly isStreaming: boolean }>(frame: Frame): Frame {
  return frame;
}

function wholeWindow(): WindowSpec {
  return recordCall(new WindowSpec(), "Window", []);
}
