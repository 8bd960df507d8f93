/** Typed SQL expressions. A column only holds a tree, which is bound when an action runs. */

import { VolleyError } from "volley";
import { copyOfData, type ValueType } from "volley/schema";
import { LIST_VALUES_MAX } from "../base/limits.js";
import {
  call,
  type Expression,
  type Interpolated,
  interpolate,
  type NameNode,
  stringLiteral,
  template,
} from "../expression/node.js";
import { matchingColumns } from "../frame/columns.js";
import type { Frame } from "../frame/node.js";
import { connect } from "../spark/division.js";
import { OPERATIONS, type OperationName, SPARK_FUNCTIONS, type SparkFunctionName } from "../spark/function-table.js";
import { INPUT_ORDER } from "../spark/functions/aggregate.js";
import type { SparkFunction } from "../spark/functions/entry.js";
import { regexText } from "../spark/regex.js";
import { misplacedId } from "../spark/unsupported.js";
import { declaredField, declaredItem } from "../types/zod-columns.js";
import { invalidArgument, requireNames } from "./arguments.js";
import { Identifier } from "./identifier.js";
import { type ColumnKind, markBuilt, markUsed } from "./lost-conditions.js";
import { takesName } from "./name-operands.js";
import { isInCallback } from "./recorded-calls.js";
import type { Simplify, ValueOf } from "./row-types.js";

/** @internal Returns the type that a zod schema gave the values of an expression over `input`. */
export type Declared = (input: Frame) => ValueType | undefined;

/** @internal The optional parts of a column. */
export interface ColumnParts {
  readonly declared?: Declared;
  readonly kind?: ColumnKind;
  readonly label?: string | undefined;
}

const CONDITION: ColumnParts = { kind: "condition" };

/** @internal The expressions that change or read other rows, which cannot be combined freely. */
export const nodeToKind = new WeakMap<Expression, "generator" | "window">();

/** The JavaScript values of NULL. It is `undefined` in a column that a zod schema declares as optional. */
export type Missing = null | undefined;

/** Turns a literal type, such as `1`, into its primitive type. */
export type Widen<T> = T extends number | bigint ? number : T extends string ? string : T extends boolean ? boolean : T;

/** A column of type `T`, or a JavaScript value of that type, which becomes a query parameter. */
export type Operand<T> = Column<T> | T;

/** A column of type `T`, or the name of a column. */
export type ColumnOrName<T = unknown> = Column<T> | string;

/** A value or a list of values, as PySpark's methods take their columns. */
export type OneOrList<T> = T | readonly T[];

/** A column that `alias` has named. */
export interface Aliased<T, Name extends string> extends Column<T> {
  /** Carries the name for the compiler. It does not exist at run time. */
  readonly aliasName: Name;
}

/** The type of the values of an operand. */
export type TypeOf<O> = O extends Column<infer T> ? T : Widen<O>;

/** `null` if `T` includes `null` or `undefined`. */
export type NullIn<T> = null extends T ? null : undefined extends T ? null : never;

/** The operands that can be compared with a column of type `T`. */
export type Comparable<T> = unknown extends T
  ? unknown
  : NonNullable<T> extends number | bigint
    ? Numeric
    : NonNullable<T> extends Date
      ? Column<Date | string | Missing> | Date | string | null
      : Column<Widen<NonNullable<T>> | Missing> | Widen<NonNullable<T>> | null;

/** A numeric operand. */
export type Numeric = Column<number | bigint | Missing> | number | bigint | null;

/** A text operand. */
export type Textual = Column<string | Missing> | string | null;

/** The keys of a map, the fields of a struct, or the indexes of a list. */
export type KeyOf<T> = unknown extends T
  ? string | number
  : T extends ReadonlyMap<infer K, unknown>
    ? K
    : T extends readonly unknown[] | ReadonlySet<unknown>
      ? number
      : T extends Date | Uint8Array | string | number | bigint | boolean
        ? never
        : keyof T & string;

/** The type of the elements of a list, of the values of a map, or of the field `K` of a struct. */
export type ItemOf<T, K = never> = unknown extends T
  ? T
  : T extends ReadonlyMap<unknown, infer Value>
    ? Value
    : T extends Iterable<infer Element>
      ? Element
      : T[K & keyof T];

/** The fields of a struct, or of the structs in a list. */
export type FieldName<T> = unknown extends T
  ? string
  : T extends readonly (infer Item)[]
    ? keyof NonNullable<Item> & string
    : keyof T & string;

/** The type of the field `K` of a struct, or of the list of that field for a list of structs. */
export type FieldOf<T, K> = unknown extends T
  ? T
  : T extends readonly (infer Item)[]
    ? (NonNullable<Item>[K & keyof NonNullable<Item>] | NullIn<Item>)[]
    : T[K & keyof T];

/** A column that can be used as a condition. */
export type Condition = Column<boolean | Missing>;

/** The result of an operator that returns NULL if an operand is NULL. */
export type Result<R, A, O = never> = Column<R | NullIn<A> | NullIn<TypeOf<O>>>;

/** @internal */
export interface OrderKey {
  readonly value: Expression;
  /** For example `DESC NULLS LAST`. */
  readonly direction: string;
}

/** A sort key with a direction, as returned by `asc`, `desc`, `nullsFirst` and `nullsLast`. */
export class SortOrder {
  readonly #key: Expression;
  readonly #direction: "ASC" | "DESC";
  readonly #nulls: "FIRST" | "LAST" | undefined;

  /** @internal */
  constructor(key: Expression, direction: "ASC" | "DESC", nulls?: "FIRST" | "LAST") {
    this.#key = key;
    this.#direction = direction;
    this.#nulls = nulls;
  }

  /** @internal */
  get key(): OrderKey {
    const nulls = this.#nulls ?? (this.#direction === "ASC" ? "FIRST" : "LAST");
    return { value: this.#key, direction: `${this.#direction} NULLS ${nulls}` };
  }

  /** Sorts in ascending order. */
  asc(): SortOrder {
    return new SortOrder(this.#key, "ASC", this.#nulls);
  }

  /** Sorts in descending order. */
  desc(): SortOrder {
    return new SortOrder(this.#key, "DESC", this.#nulls);
  }

  /** Puts nulls before all other values. That is the default in ascending order. */
  nullsFirst(): SortOrder {
    return new SortOrder(this.#key, this.#direction, "FIRST");
  }

  /** Puts nulls after all other values. That is the default in descending order. */
  nullsLast(): SortOrder {
    return new SortOrder(this.#key, this.#direction, "LAST");
  }
}

/** A column or its name, sorted in ascending order with nulls first, or a `SortOrder`. */
export type SortKey<Name extends string = string> = Name | Column<unknown> | SortOrder;

/** The partitioning, order and frame of a window function. Start with `Window.partitionBy` or `Window.orderBy`. */
export class WindowSpec {
  readonly #partitions: readonly Expression[];
  readonly #order: readonly OrderKey[];
  readonly #frame: string;

  /** @internal */
  constructor(partitions: readonly Expression[] = [], order: readonly OrderKey[] = [], frame = "") {
    this.#partitions = partitions;
    this.#order = order;
    this.#frame = frame;
  }

  /** Computes the function separately for each combination of values. Without it, all rows go to one task. */
  partitionBy(...columns: OneOrList<ColumnOrName>[]): WindowSpec {
    return new WindowSpec(
      columns.flat().map((column) => toColumn(column, "partitionBy").node),
      this.#order,
      this.#frame,
    );
  }

  /** Orders the rows of each partition. The frame then ends at the current row and its peers, unless one is set. */
  orderBy(...keys: OneOrList<SortKey>[]): WindowSpec {
    return new WindowSpec(this.#partitions, keys.flat().map(orderKeyOf), this.#frame);
  }

  /**
   * Sets the frame, in rows relative to the current row, with both ends included. `-Infinity` and `Infinity` are the
   * ends of the partition.
   *
   * @example Window.partitionBy(c.city).orderBy(c.day).rowsBetween(-6, 0)
   */
  rowsBetween(from: number, to: number): WindowSpec {
    return new WindowSpec(this.#partitions, this.#order, frame("ROWS", from, to));
  }

  /**
   * Sets the frame, in differences from the current row's value of the only sort key, with both ends included. For a date,
   * they are days.
   *
   * @example Window.orderBy(c.seconds).rangeBetween(-3600, Window.currentRow)
   */
  rangeBetween(from: number, to: number): WindowSpec {
    return new WindowSpec(this.#partitions, this.#order, frame("RANGE", from, to));
  }

  /** @internal Returns a call over this window. */
  around(node: Expression): Expression {
    const followsIds = this.#followsIds();
    const { parts, operands } = followsIds ? { parts: [INPUT_ORDER], operands: [] } : this.#clauses();
    if (node.kind === "text") {
      const read: typeof node.read = (isRegistered) => {
        const own = node.read(isRegistered);
        // The line break ends a trailing comment.
        const joined = [...own.parts.slice(0, -1), `${own.parts.at(-1)}\n OVER (${parts[0]}`, ...parts.slice(1)];
        return { parts: joined.with(-1, `${joined.at(-1)})`), operands: [...own.operands, ...operands] };
      };
      return { ...node, read };
    }
    const entry: Partial<SparkFunction> | undefined = node.kind === "call" ? OPERATIONS[node.name] : undefined;
    if (node.kind !== "call" || entry?.kind === undefined || entry.kind === "generator")
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "over follows an aggregate or a window function, as in sum(c.total).over(window)",
      );
    const name = followsIds && /^(dense_)?rank$/.test(node.name) ? "row_number" : node.name;
    const separatesTies = followsIds || this.#frame.startsWith("ROWS");
    const window = template(
      operands,
      (...sql) => interpolate(parts, sql),
      separatesTies ? ["ordered", "unstable"] : [],
    );
    const directions = [...this.#partitions.map(() => ""), ...this.#order.map(({ direction }) => direction)];
    return { kind: "window", name, operands: [...node.operands, window], ...(operands.length > 0 && { directions }) };
  }

  /** Whether it is ordered by generated ids. */
  #followsIds(): boolean {
    const isId = (node: Expression): boolean =>
      (node.kind === "call" && node.name === "monotonically_increasing_id") ||
      ("operands" in node && node.operands.some(isId));
    const keys = [...this.#partitions, ...this.#order.map(({ value }) => value)];
    if (!keys.some(isId)) return false;
    const [key] = this.#order;
    const isBare = key?.value.kind === "call" && key.value.operands.length === 0 && key.direction === "ASC NULLS FIRST";
    if (isBare && keys.length === 1 && this.#frame === "") return true;
    throw misplacedId();
  }

  #clauses(): Interpolated<Expression> {
    const before = (keyword: string, keys: readonly unknown[]) =>
      keys.map((_, index) => (index === 0 ? ` ${keyword} ` : ", "));
    const starts = [...before("PARTITION BY", this.#partitions), ...before("ORDER BY", this.#order), ` ${this.#frame}`];
    const ends = ["", ...this.#partitions.map(() => ""), ...this.#order.map(({ direction }) => ` ${direction}`)];
    return {
      parts: starts.map((start, index) => ends[index] + start),
      operands: [...this.#partitions, ...this.#order.map(({ value }) => call("sort_key", value))],
    };
  }
}

function frame(unit: "ROWS" | "RANGE", from: number, to: number): string {
  const method = `${unit.toLowerCase()}Between`;
  return `${unit} BETWEEN ${frameBound(from, method)} AND ${frameBound(to, method)}`;
}

function frameBound(offset: number, method: string): string {
  const isUnbounded = Math.abs(offset) === Number.POSITIVE_INFINITY;
  if (!isUnbounded && !Number.isSafeInteger(offset)) throw invalidArgument(method, "integers or ±Infinity", offset);
  if (offset === 0) return "CURRENT ROW";
  return `${isUnbounded ? "UNBOUNDED" : Math.abs(offset)} ${offset < 0 ? "PRECEDING" : "FOLLOWING"}`;
}

/**
 * An expression whose values have the JavaScript type `T`. Operators follow Spark: nearly all of them return NULL if an
 * operand is NULL, and a filter drops the rows for which its condition is NULL.
 *
 * @example orders.where((c) => c.total.gt(10).and(c.country.isin("FR", "DE")))
 */
export class Column<out T = unknown> {
  /** Carries the type of the values for the compiler. It does not exist at run time. */
  declare readonly valueType: T;
  /** @internal */
  readonly node: Expression;
  /** @internal */
  readonly declared: Declared;
  /** @internal The name that `alias` has given it. */
  readonly label: string | undefined;

  /** @internal */
  constructor(node: Expression, { declared = () => undefined, kind = "expression", label }: ColumnParts = {}) {
    this.node = node;
    this.declared = declared;
    this.label = label;
    if (kind === "generator" || kind === "window") nodeToKind.set(node, kind);
    markBuilt(this, kind);
  }

  /**
   * A column has no value on the driver, so it cannot be part of a template string or of JavaScript's arithmetic.
   *
   * @throws INVALID_ARGUMENT always
   */
  [Symbol.toPrimitive](): never {
    throw new VolleyError(
      "INVALID_ARGUMENT",
      "a column is not a JavaScript value, so template strings and operators such as + and > do not work on it. " +
        "Use its methods, such as plus and gt, or concat(...), or the tag expr`...`",
    );
  }

  /**
   * Names the column for `select`, `agg`, `groupBy` and `struct`.
   *
   * @example orders.groupBy("country").agg(sum("total").alias("revenue"))
   */
  alias<Name extends string>(name: Name): Aliased<T, Name>;
  /** Names the columns of `sparkExpr("stack(...)")`. */
  alias(...names: [string, string, ...string[]]): Column<T>;
  alias(name: string, ...others: string[]): Column<T> {
    if (others.length > 0) throw invalidArgument("alias", "one name for one column", [name, ...others]);
    requireNames([name], "alias");
    markUsed(this);
    return new Column(this.node, { declared: this.declared, label: name });
  }

  /** `=`. A comparison with NULL is NULL; see `eqNullSafe` and `isNull`. */
  eq<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, "=", requireNotNull(other, "eq", "isNull"));
  }

  /** `<>` */
  ne<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, "<>", requireNotNull(other, "ne", "isNotNull"));
  }

  /** `<` */
  lt<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, "<", other);
  }

  /** `<=` */
  le<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, "<=", other);
  }

  /** `>` */
  gt<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, ">", other);
  }

  /** `>=` */
  ge<A, O extends Comparable<A>>(this: Column<A>, other: O): Result<boolean, A, O> {
    return infix(this, ">=", other);
  }

  /** `IS NOT DISTINCT FROM`: like `eq`, but NULL equals NULL and the result is never NULL. */
  eqNullSafe<A>(this: Column<A>, other: Comparable<A>): Column<boolean> {
    return infix(this, "IS NOT DISTINCT FROM", other);
  }

  /** `AND` */
  and<A extends boolean | Missing, O extends Condition | null>(this: Column<A>, other: O): Result<boolean, A, O> {
    return connective("AND", this, other);
  }

  /** `OR` */
  or<A extends boolean | Missing, O extends Condition | null>(this: Column<A>, other: O): Result<boolean, A, O> {
    return connective("OR", this, other);
  }

  /** `NOT` */
  not<A extends boolean | Missing>(this: Column<A>): Result<boolean, A> {
    return compose([this], (value) => `(NOT ${value})`, CONDITION);
  }

  /** `+`. An integer overflow is `SQL_EXECUTION`. */
  plus<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return infix(this, "+", other);
  }

  /** `-` */
  minus<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return infix(this, "-", other);
  }

  /** `*` */
  times<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return infix(this, "*", other);
  }

  /** `/`, which gives a double even for integers. With a decimal and no double, it gives a decimal with Spark's digits. */
  div<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return infix(this, "/", other);
  }

  /** `%`. The result has the sign of this column. */
  mod<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return infix(this, "%", other);
  }

  /**
   * The AND of the bits of two integers.
   *
   * @example c.flags.bitwiseAnd(4)
   */
  bitwiseAnd<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return sparkFunction("bitwise_and", [this, other]);
  }

  /**
   * The OR of the bits of two integers.
   *
   * @example c.flags.bitwiseOr(4)
   */
  bitwiseOr<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return sparkFunction("bitwise_or", [this, other]);
  }

  /**
   * The exclusive OR of the bits of two integers.
   *
   * @example c.flags.bitwiseXor(4)
   */
  bitwiseXor<A extends number | bigint | Missing, O extends Numeric>(this: Column<A>, other: O): Result<number, A, O> {
    return sparkFunction("bitwise_xor", [this, other]);
  }

  /** `IS NULL` */
  isNull(): Column<boolean> {
    return compose([this], (value) => `(${value} IS NULL)`, CONDITION);
  }

  /** `IS NOT NULL` */
  isNotNull(): Column<boolean> {
    return compose([this], (value) => `(${value} IS NOT NULL)`, CONDITION);
  }

  /** `IN`. Without values, the result is false. */
  isin<A, O extends Comparable<A>[]>(this: Column<A>, ...values: O): Result<boolean, A, O[number]>;
  /** As in PySpark, a single array is the list of values. */
  isin<A, O extends Comparable<A>>(this: Column<A>, values: readonly O[]): Result<boolean, A, O>;
  isin(...given: unknown[]): Column {
    const values: unknown[] = given.length === 1 && Array.isArray(given[0]) ? given[0] : given;
    if (values.length === 0) return compose([this], () => "FALSE", CONDITION);
    if (values.length > LIST_VALUES_MAX)
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `isin takes at most ${LIST_VALUES_MAX} values, but got ${values.length}. Make them a DataFrame, and use a semi join`,
      );
    return operate("IN", [this, ...values], CONDITION);
  }

  /** `BETWEEN`, which includes both bounds. */
  between<A, L extends Comparable<A>, H extends Comparable<A>>(
    this: Column<A>,
    low: L,
    high: H,
  ): Result<boolean, A, L | H> {
    return operate("BETWEEN", [this, low, high], CONDITION);
  }

  /** `LIKE`. In the pattern, `%` matches any text, `_` matches one character, and a backslash escapes the next one. */
  like<A extends string | Missing, O extends Textual>(this: Column<A>, pattern: O): Result<boolean, A, O> {
    // Only without an escape can DuckDB turn a pattern into a range or a search for a substring.
    const clause = typeof pattern === "string" && !pattern.includes("\\") ? "" : " ESCAPE '\\'";
    return compose([this, pattern], (text, like) => `(${text} LIKE ${like}${clause})`, CONDITION);
  }

  /**
   * Like `like`, but ignores case.
   *
   * @example c.name.ilike("ada%")
   */
  ilike<A extends string | Missing, O extends Textual>(this: Column<A>, pattern: O): Result<boolean, A, O> {
    const operands = [this, pattern].map((operand) => operate("lower", [operand]));
    return compose(operands, (text, like) => `(${text} LIKE ${like} ESCAPE '\\')`, CONDITION);
  }

  /**
   * Whether a part of the text matches a regular expression. See `split` for the syntax.
   *
   * @example c.zip.rlike(/^\d{5}$/)
   */
  rlike<A extends string | Missing>(this: Column<A>, regex: string | RegExp): Result<boolean, A> {
    return sparkFunction("rlike", [this, regexText(regex)], CONDITION);
  }

  /**
   * Whether the text begins with another text.
   *
   * @example c.path.startsWith("/api/")
   */
  startsWith<A extends string | Missing, O extends Textual>(this: Column<A>, text: O): Result<boolean, A, O> {
    return sparkFunction("startswith", [this, text], CONDITION);
  }

  /**
   * Whether the text ends with another text.
   *
   * @example c.email.endsWith(".org")
   */
  endsWith<A extends string | Missing, O extends Textual>(this: Column<A>, text: O): Result<boolean, A, O> {
    return operate("endswith", [this, text], CONDITION);
  }

  /**
   * Whether the text contains another text.
   *
   * @example c.message.contains("timeout")
   */
  contains<A extends string | Missing, O extends Textual>(this: Column<A>, text: O): Result<boolean, A, O> {
    return sparkFunction("contains", [this, text], CONDITION);
  }

  /**
   * The same as `substring`.
   *
   * @example c.zip.substr(1, 2)
   */
  substr<A extends string | Missing>(
    this: Column<A>,
    start: Operand<number>,
    size: Operand<number>,
  ): Result<string, A> {
    return sparkFunction("substring", [this, start, size]);
  }

  /**
   * Converts to a type, which has Spark's or DuckDB's name. As in Spark, a cast to an integer truncates, and gives the Unix
   * seconds of a timestamp. `timestamp` is an instant, `timestamp_ntz` has no zone, and `decimal` is `decimal(10, 0)`. A
   * value that cannot be converted, such as the text "1.5" to an integer, is `SQL_EXECUTION`.
   *
   * @example c.price.cast("decimal(10, 2)")
   */
  cast<A, Type extends string>(this: Column<A>, type: Type): Result<ValueOf<Type>, A> {
    requireNames([type], "cast");
    return operate("column_cast", [this, constant(type)]);
  }

  /** The same as `cast`. */
  astype<A, Type extends string>(this: Column<A>, type: Type): Result<ValueOf<Type>, A> {
    return this.cast(type);
  }

  /**
   * Like `cast`, but a value that cannot be converted becomes null. That includes the text "4.99" as an integer, which
   * Spark 3 read as 4. For that result, write `tryCast("decimal(38, 18)").tryCast("int")`.
   *
   * @example c.age.tryCast("int")
   */
  tryCast<Type extends string>(type: Type): Column<ValueOf<Type> | null> {
    requireNames([type], "tryCast");
    return operate("try_cast", [this, constant(type)]);
  }

  /** Returns a field of a struct, or the list of that field for a list of structs. */
  getField<A, K extends FieldName<NonNullable<A>>>(this: Column<A>, name: K): Result<FieldOf<NonNullable<A>, K>, A> {
    requireNames([name], "getField");
    return operate("field", [this, constant(name)], {
      declared: (input) => declaredField(this.declared(input), name),
    });
  }

  /**
   * Replaces a field of a struct in place, or appends it. A dot in the name reaches into a nested struct. A null struct
   * stays null.
   *
   * @example c.address.withField("country", lit("FR"))
   */
  withField<A extends object | Missing, K extends string, V>(
    this: Column<A>,
    name: K,
    value: Column<V>,
  ): Result<K extends `${string}.${string}` ? NonNullable<A> : Simplify<Omit<NonNullable<A>, K> & { [P in K]: V }>, A> {
    requireNames([name], "withField");
    return operate("set_field", [this, constant(name), requireColumn(value, "withField")]);
  }

  /**
   * Removes fields of a struct, and ignores the names that it lacks. A dot in a name reaches into a nested struct.
   *
   * @example c.address.dropFields("zip")
   */
  dropFields<A extends object | Missing, K extends string>(
    this: Column<A>,
    ...names: K[]
  ): Result<Simplify<Omit<NonNullable<A>, K>>, A> {
    requireNames(names, "dropFields", 1);
    return new Column(
      names.reduce((struct, name) => call("drop_field", struct, stringLiteral(name)), expressionOf(this)),
    );
  }

  /**
   * Returns the element of a list at an index from 0, the value of a key in a map, or a field of a struct. It is null if
   * the list or the map has none.
   *
   * @example split(c.name, " ").getItem(0)
   */
  getItem<A, K extends KeyOf<NonNullable<A>>>(this: Column<A>, key: K): Column<ItemOf<NonNullable<A>, K> | null> {
    const declared: Declared = (input) =>
      declaredItem(this.declared(input)) ?? declaredField(this.declared(input), String(key));
    if (typeof key === "string") return operate("element", [this, key], { declared });
    if (!Number.isSafeInteger(key) && typeof key !== "bigint")
      throw invalidArgument("getItem", "an integer or a string (elementAt also takes a column)", key);
    return operate("item", [this, key], { declared });
  }

  /** Sorts in ascending order, with nulls first. */
  asc(): SortOrder {
    return new SortOrder(expressionOf(this), "ASC");
  }

  /** Sorts in descending order, with nulls last. */
  desc(): SortOrder {
    return this.asc().desc();
  }

  /** Sorts in ascending order, with nulls first. */
  nullsFirst(): SortOrder {
    return this.asc().nullsFirst();
  }

  /** Sorts in ascending order, with nulls last. */
  nullsLast(): SortOrder {
    return this.asc().nullsLast();
  }

  /** The same as `asc`. */
  ascNullsFirst(): SortOrder {
    return this.nullsFirst();
  }

  /** The same as `nullsLast`. */
  ascNullsLast(): SortOrder {
    return this.nullsLast();
  }

  /** Sorts in descending order, with nulls first. */
  descNullsFirst(): SortOrder {
    return this.desc().nullsFirst();
  }

  /** The same as `desc`. */
  descNullsLast(): SortOrder {
    return this.desc();
  }

  /**
   * Evaluates an aggregate or a window function over a window.
   *
   * @example rank().over(Window.partitionBy(c.country).orderBy(c.total.desc()))
   */
  over(window: WindowSpec): Column<T> {
    if (!(window instanceof WindowSpec))
      throw invalidArgument("over", "a window, such as Window.partitionBy(c.key)", window);
    markUsed(this);
    return new Column(window.around(this.node), { declared: this.declared, kind: "window" });
  }
}

/** Returns a column of the input. In a join or a merge, `side` is the input that has it. */
export function namedColumn<T>(name: string, more?: Pick<NameNode, "side" | "isOperand">): Column<T> {
  return new Column(
    { kind: "name", name, ...more },
    {
      kind: "reference",
      declared: ({ columns }) => matchingColumns(columns, name)[0]?.declared,
    },
  );
}

/** Returns the tree of a column. Any other value becomes a parameter. */
export function expressionOf(operand: unknown): Expression {
  if (operand instanceof Column) return requireColumn(operand, "an expression").node;
  if (
    operand === undefined ||
    typeof operand === "function" ||
    operand instanceof SortOrder ||
    operand instanceof Identifier
  ) {
    throw invalidArgument("an expression", "columns and values (use null for NULL)", operand);
  }
  return { kind: "value", value: copyOfData(operand) };
}

/** Returns a column whose SQL `write` builds from the SQL of the operands, whatever their types are. */
export function compose<T>(
  operands: readonly unknown[],
  write: (...sql: string[]) => string,
  parts?: ColumnParts,
): Column<T> {
  return new Column(template(operands.map(expressionOf), write), parts);
}

function connective<T>(operator: "AND" | "OR", left: unknown, right: unknown): Column<T> {
  if (typeof right === "boolean")
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${operator.toLowerCase()} takes a column, not ${right}. JavaScript's === and !== do not work on columns: write a.eq(b) and a.ne(b). For a constant, write lit(${right})`,
    );
  const node = template([left, right].map(expressionOf), (first, second) => connect(operator, first, second));
  return new Column({ ...node, associative: operator }, CONDITION);
}

/** Returns a call of any entry of the table of functions. */
export function operate<T>(name: OperationName, operands: readonly unknown[], parts?: ColumnParts): Column<T> {
  return new Column({ kind: "call", name, operands: operands.map(expressionOf) }, parts);
}

/** Returns a string that is part of the SQL, such as the name of a type. */
export function constant(text: string): Column<string> {
  return new Column(stringLiteral(text));
}

/**
 * Replaces each string by a column where PySpark takes it as a name. In a callback, where `c.name` is at hand, a string
 * stays text, unless the function `needsColumn` and has none.
 */
export function withNames(
  given: readonly unknown[],
  isName: (index: number) => boolean,
  needsColumn = true,
): unknown[] {
  const areText = isInCallback() && (!needsColumn || given.some((operand) => operand instanceof Column));
  return given.map((value, index) => {
    if (typeof value !== "string" || !isName(index)) return value;
    return areText ? new Column({ kind: "value", value, mayBeName: true }) : namedColumn(value, { isOperand: true });
  });
}

/** Returns the operands of one of Spark's functions. A function of any number of columns also takes one list of them. */
export function operandsOf(name: SparkFunctionName, given: readonly unknown[]): unknown[] {
  const isList = given.length === 1 && SPARK_FUNCTIONS[name].operands[1] === Number.POSITIVE_INFINITY;
  return withNames(isList ? given.flat() : given, (index) => takesName(name, index));
}

/**
 * Returns a call of one of Spark's functions. Optional operands at the end may be undefined.
 *
 * @throws INVALID_ARGUMENT if no operand is a column or a name
 */
export function sparkFunction<T>(
  name: SparkFunctionName,
  given: readonly unknown[],
  parts: ColumnParts = {},
): Column<T> {
  const { operands: range, constant: fixed, kind }: SparkFunction = SPARK_FUNCTIONS[name];
  const method = name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());
  const operands = operandsOf(name, given);
  const isOptional = () => operands.length > range[0] && Number.isFinite(range[1]);
  while (isOptional() && operands.at(-1) === undefined) operands.pop();
  if (operands.length < range[0]) throw invalidArgument(method, `at least ${range[0]} operands`, operands.length);
  if (operands.length > 0 && !operands.some((operand) => operand instanceof Column))
    throw invalidArgument(method, "a column or its name, such as c.name or lit(1)", operands[0]);
  if (fixed !== undefined && fixed.index < operands.length) {
    const text = literalOf(operands[fixed.index]);
    if (typeof text !== "string") throw invalidArgument(method, "a constant pattern or unit", text);
    operands.splice(fixed.index, 1, ...fixed.convert(text).map((each) => (fixed.shapesSql ? constant(each) : each)));
  }
  return operate(name, operands, kind === "generator" ? { ...parts, kind } : parts);
}

/** Returns the value of `lit(value)`, which PySpark needs for some patterns, and any other operand as it is. */
export function literalOf(operand: unknown): unknown {
  if (!(operand instanceof Column) || operand.node.kind !== "value") return operand;
  markUsed(operand);
  return operand.node.value;
}

/** For an expression that returns one of its operands. */
export function declaredByAny(operands: readonly unknown[]): Declared {
  return (input) =>
    operands.map((operand) => (operand instanceof Column ? operand.declared(input) : undefined)).find(Boolean);
}

/** @internal The results of `lit(null)`. */
export const nullLiterals = new WeakSet<Column>();

function requireNotNull(operand: unknown, method: string, instead: string): unknown {
  if (operand !== null && !nullLiterals.has(operand as Column)) return operand;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${method}(null) is never true in SQL. Use ${instead}(), or eqNullSafe for a value that may be null`,
  );
}

function infix<T>(left: unknown, operator: OperationName, right: unknown): Column<T> {
  return operate(operator, [left, right], "+-*/%".includes(operator) ? {} : CONDITION);
}

/** Every use of a column passes through here. */
export function requireColumn(value: unknown, method: string): Column {
  if (!(value instanceof Column)) {
    // PySpark takes the name of a column here. The advice `lit` would make it a constant.
    const example =
      typeof value === "string" && /^[\w. ]{1,60}$/.test(value) ? `col("${value}")` : "c.total.gt(10) or lit(1)";
    throw invalidArgument(method, `a column, such as ${example}`, value);
  }
  markUsed(value);
  return value;
}

/** Like `requireColumn`, where a string can only be a name. */
export function toColumn(value: unknown, method: string): Column {
  return requireColumn(typeof value === "string" ? namedColumn(value) : value, method);
}

export function orderKeyOf(key: SortKey): OrderKey {
  return (key instanceof SortOrder ? key : toColumn(key, "orderBy").asc()).key;
}
