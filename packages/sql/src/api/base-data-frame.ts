import { type ActionOptions, VolleyError } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import { parseDuration, requireInteger } from "volley/internal";
import { copyOfData, isRecord } from "volley/schema";
import { requireDistinct } from "../analysis/schema.js";
import { quoteName } from "../base/sql-text.js";
import type { BoundQuery } from "../execution/bound-query.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { columnsNamed, findColumn, itemsOf, sameName, scopeOf, visibleColumns } from "../frame/columns.js";
import { filter } from "../frame/merge.js";
import type { AggregateFrame, Frame } from "../frame/node.js";
import { forgetOrigin, newOrigin } from "../frame/origins.js";
import { misplacedStream, notOnStreams } from "../incremental/refusals.js";
import { translate } from "../spark/text/translate.js";
import { sparkTypeName } from "../spark/type-names.js";
import { noGlobalViews } from "../spark/unsupported.js";
import { deltaFieldsOf } from "../types/delta-types.js";
import { schemaTree } from "../types/schema-tree.js";
import type {
  Aggregates,
  Columns,
  GroupKey,
  KeyColumns,
  RowCondition,
  Selected,
  Selection,
  Unnested,
} from "./argument-types.js";
import { invalidArgument, requireNames } from "./arguments.js";
import { Column, type Condition, namedColumn, type OneOrList, requireColumn } from "./column.js";
import {
  aggregatesOf,
  columnOf,
  columnsOf,
  conditionOf,
  type Key,
  keysOf,
  nameOfKey,
  namesOf,
  requireOneGenerator,
  unknownColumns,
} from "./column-arguments.js";
import type { DataFrame } from "./data-frame.js";
import { inEarlierOrder } from "./earlier-order.js";
import { withFileNameFor } from "./file-names.js";
import { withKeys } from "./group-keys.js";
import { GroupedData, ofAllNumbers } from "./grouped-data.js";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";
import { join, joinedNames, joinKind, joinOnKeys } from "./joins.js";
import { refuseConjunction, trackColumns } from "./lost-conditions.js";
import {
  type DropnaOptions,
  dropMissing,
  type FillValue,
  fillMissing,
  isFillValue,
  replaceValues,
  type SubsetOptions,
} from "./missing-values.js";
import { usingFields, withFieldColumns } from "./named-fields.js";
import * as frames from "./projections.js";
import { callBack } from "./recorded-calls.js";
import type {
  ColumnName,
  FieldPathName,
  FrameKind,
  FrameOf,
  Joined,
  JoinedQualifiers,
  JoinKind,
  JoinType,
  Picked,
  Qualified,
  Row,
  SelectableName,
  SideBySide,
  Simplify,
  Untyped,
  WithColumns,
  Without,
} from "./row-types.js";
import { SELECTED_ROWS, selectText } from "./select-text.js";
import type { SqlSession } from "./session.js";
import type { SessionState } from "./session-state.js";
import { findPivot, pivot } from "./summaries.js";

/** @internal */
export type Combine = (left: Frame, right: Frame, builder: QueryBuilder) => Frame | Promise<Frame>;

type Check = (input: Frame, builder: QueryBuilder) => Promise<void>;

/** @internal Returns the frame of a transformation from that of its input. */
export type Build = (input: Frame, builder: QueryBuilder) => Frame | Promise<Frame>;

/**
 * The methods that a `DataFrame` shares with a `StreamingDataFrame`. Each transformation returns the class on which it is
 * called.
 */
export abstract class BaseDataFrame<Kind extends FrameKind, T, Q> {
  /** @internal */
  readonly session: SessionState;
  /** @internal */
  node: QueryNode;

  /** @internal */
  constructor(session: SessionState, node: QueryNode) {
    this.session = session;
    this.node = node;
  }

  /** Whether the rows come from a stream. */
  abstract get isStreaming(): boolean;

  /** The session that it belongs to. */
  get sparkSession(): SqlSession {
    return this.session.owner;
  }

  /**
   * Returns the column of this DataFrame with that name, also after a join with another that has the same name. An action
   * fails with `SQL_ANALYSIS` if a step has changed the column, or if both sides of a join are derived from this DataFrame.
   *
   * @example orders.join(other, orders.col("id").eq(other.col("id"))).select(orders.col("*"))
   */
  col<U, UQ, K extends FieldPathName<U & UQ> | "*">(
    this: FrameOf<Kind, U, UQ>,
    name: K,
  ): Column<K extends keyof U ? U[K] : Row[string]>;
  col(name: string): Column {
    requireNames([name], "col");
    this.node.qualifier ??= newOrigin();
    return namedColumn(`${this.node.qualifier}.${name}`);
  }

  /** Keeps the named columns, in the given order. Untyped rows stay untyped. */
  select<K extends ColumnName<T>>(...names: K[]): FrameOf<Kind, Simplify<Pick<T, K> & Untyped<T>>, Q>;
  /**
   * After `alias("s")`, a name may also be `s.price`, or `s.*` for all columns of that side. Likewise, `window.start` is a
   * field of a struct, and `data.*` all of them. A literal name wins, then a qualifier. The result has plain names.
   */
  select<U, UQ, K extends SelectableName<U, UQ>>(
    this: FrameOf<Kind, U, UQ>,
    ...names: K[]
  ): FrameOf<Kind, Picked<U, UQ, K>, UQ>;
  /**
   * Computes new columns. `{ ...c, x }` keeps the others if their names are known without reading anything. Otherwise it
   * throws `INVALID_ARGUMENT`; `withColumns` always works.
   */
  select<S extends Selection>(columns: (c: Columns<T & Q>) => S): FrameOf<Kind, Selected<S>, Q>;
  /**
   * Takes names, columns and lists of those together. A column is named by its `alias`, or else as in Spark.
   *
   * @example orders.select("country", col("total").times(1.2).alias("gross"))
   */
  select<
    U,
    UQ,
    const Keys extends readonly (GroupKey<U & UQ> | OneOrList<SelectableName<U, UQ> | "*" | Column<unknown>>)[],
  >(this: FrameOf<Kind, U, UQ>, ...keys: Keys): FrameOf<Kind, Simplify<KeyColumns<U, UQ, Keys> & Untyped<U>>, UQ>;
  // Overloads are implemented with `unknown`. Comparing two DataFrame types member by member takes the compiler 25 s.
  select(...args: unknown[]): unknown {
    const [keys, check] = this.#selection("select", args);
    const hasStar = keys.some((key) => typeof key === "string" && key.endsWith("*"));
    const build: Build = async (input, builder) => {
      await check(input, builder);
      return frames.withBoundItems(keys, input, builder, (rows, items) =>
        frames.narrow(rows, hasStar ? items : frames.placed(items)),
      );
    };
    return this.derive("select", build, this.#namesOfKeys(keys));
  }

  /**
   * Computes columns from expressions in the subset of Spark's SQL that `session.sparkSql` accepts. Each may have an
   * alias, or be `*`. The type argument is not checked.
   *
   * @example orders.selectExpr("country", "round(total * 1.2, 2) as gross")
   */
  selectExpr<U = Row>(...given: OneOrList<string>[]): FrameOf<Kind, U> {
    const expressions = given.flat();
    requireNames(expressions, "selectExpr", 1);
    const { functions } = this.session;
    // A line break ends a comment.
    const sparkText = `select ${expressions.join("\n, ")}\nfrom ${SELECTED_ROWS}`;
    const isRegistered = (name: string) => functions.has(name);
    const textFor = (starColumns: readonly string[]) =>
      translate({ parts: [sparkText], values: [], isRegistered, starColumns, hasOneInput: true }).parts.join("");
    // What is not supported fails now, although only an action knows the columns.
    textFor([]);
    const query = { sparkText, parameters: {}, views: new Map([[SELECTED_ROWS, this.node]]), functions };
    const build: Build = (input, builder) =>
      selectText(input, { ...query, text: textFor(visibleColumns(input).map(({ name }) => name)) }, builder);
    return this.derive("selectExpr", build, null);
  }

  /**
   * Renames all columns, in their order. An action fails with `SQL_ANALYSIS` unless there is one name for each.
   *
   * @example orders.select("country", "total").toDF("land", "amount")
   */
  toDF<K extends string>(...names: K[]): FrameOf<Kind, Record<K, Row[string]>> {
    requireNames(names, "toDF", 1);
    const build: Build = (input) => {
      const items = itemsOf(input).filter(({ isHidden }) => !isHidden);
      if (items.length !== names.length)
        throw new VolleyError(
          "SQL_ANALYSIS",
          `toDF has ${names.length} names for the columns ${items.map(({ name }) => quoteName(name)).join(", ")}`,
        );
      return frames.narrow(
        input,
        items.map(({ name, value, declared }, index) => ({
          name: names[index] ?? name,
          value,
          declared,
          isPlaced: true,
        })),
      );
    };
    return this.derive("toDF", build, names);
  }

  /** Replaces the column `name` in place, also if it is written in another case, or appends it. */
  withColumn<K extends string, V>(
    name: K,
    column: Column<V> | ((c: Columns<T & Q>) => Column<V>),
  ): FrameOf<Kind, WithColumns<T, Record<K, V>>, Q> {
    requireNames([name], "withColumn");
    const [value, checkUnused] = trackColumns("withColumn", "columns", () => columnOf(column, "withColumn"));
    requireOneGenerator([[name, value]], "withColumn");
    return this.#withColumns("withColumn", [[name, value]], (input, builder) => checkUnused(scopeOf(input), builder));
  }

  /**
   * Replaces or appends several columns. Each is computed from the columns of this DataFrame, not from the others.
   *
   * @example orders.withColumns((c) => ({ net: c.total.div(1.2), large: c.total.gt(100) }))
   * @see Spark's `Dataset.withColumns`
   */
  withColumns<S extends Selection>(
    columns: S | ((c: Columns<T & Q>) => S),
  ): FrameOf<Kind, WithColumns<T, Selected<S>>, Q> {
    return this.#withColumns("withColumns", ...this.#selection("withColumns", [columns]));
  }

  /** Renames a column in place. A name that the DataFrame lacks is ignored. */
  withColumnRenamed<From extends ColumnName<T>, To extends string>(
    from: From,
    to: To,
  ): FrameOf<Kind, Simplify<Omit<T, From> & { [P in To]: T[From] }>, Q> {
    requireNames([from, to], "withColumnRenamed");
    return this.#rename("withColumnRenamed", [[from, to]]);
  }

  /**
   * Renames columns in place, one after the other. A name that the DataFrame lacks is ignored. An action fails with
   * `SQL_ANALYSIS` if two columns get the same name.
   *
   * @example orders.withColumnsRenamed({ country: "land", total: "amount" })
   * @see Spark's `Dataset.withColumnsRenamed`
   */
  withColumnsRenamed<U, const M extends Readonly<Record<string, string>>>(
    this: FrameOf<Kind, U>,
    names: M,
  ): FrameOf<Kind, { [K in keyof U as K extends keyof M ? M[K] : K]: U[K] }>;
  withColumnsRenamed(names: Readonly<Record<string, string>>): unknown {
    if (!isRecord(names) || names instanceof Map)
      throw invalidArgument("withColumnsRenamed", "an object of the new names by the old ones", names);
    const pairs = Object.entries<string>(names);
    requireNames(pairs.flat(), "withColumnsRenamed");
    return this.#rename("withColumnsRenamed", pairs);
  }

  /**
   * Turns columns into rows. Each row gives one row for each of `values`, with the `ids`, the name of that column, and its
   * value, even if that is null. If `values` is null, they are all other columns. An action fails unless they have a common type.
   *
   * @example orders.unpivot("country", ["id", "total"], "measure", "value")
   * @see Spark's `Dataset.unpivot`
   */
  unpivot<
    U,
    Id extends ColumnName<U>,
    Name extends string,
    Value extends string,
    K extends ColumnName<U> = Exclude<ColumnName<U>, Id>,
  >(
    this: FrameOf<Kind, U>,
    ids: OneOrList<Id | Column<unknown>>,
    values: OneOrList<K | Column<unknown>> | null,
    nameColumn: Name,
    valueColumn: Value,
  ): FrameOf<Kind, Simplify<Pick<U, Id> & Record<Name, string> & Record<Value, U[K]>>>;
  unpivot(ids: unknown, values: unknown, nameColumn: string, valueColumn: string): unknown {
    const kept = namesOf(ids, "unpivot", 0);
    const turned = values === null ? undefined : namesOf(values, "unpivot", 1);
    const added = [nameColumn, valueColumn] as const;
    requireNames([...added], "unpivot");
    return this.derive(
      "unpivot",
      (input) => frames.unpivot(withFieldColumns(input, [...kept, ...(turned ?? [])]), kept, turned, added),
      frames.plainNames([...kept, ...added], this.node.names) ?? null,
    );
  }

  /**
   * Qualifies all columns, so that `name.column` means this side's column after a join. It renames nothing: rows and files
   * have the plain names.
   *
   * @example orders.alias("a").join(orders.alias("b"), (a, b) => a.total.lt(b.total)).select("a.country", "b.total")
   * @see Spark's `Dataset.alias`
   */
  alias<U, Name extends string>(this: FrameOf<Kind, U>, name: Name): FrameOf<Kind, U, Qualified<U, Name>>;
  alias(name: string): unknown {
    requireNames([name], "alias");
    return this.derive("alias", (input) => frames.alias(input, name));
  }

  /**
   * Removes columns, and ignores the names that it lacks. After a join, `price` removes that column of both sides, and
   * `t.price` or `other.col("price")` that of one.
   */
  drop<K extends ColumnName<T & Q> = never>(
    ...columns: OneOrList<K | Column<unknown>>[]
  ): FrameOf<Kind, Without<T, K>, Q> {
    const names = namesOf(columns, "drop");
    const known = this.node.names;
    const kept = frames.plainNames(names, known) && frames.withoutNames(known, names);
    return this.derive("drop", (input, builder) => frames.drop(input, names, builder), kept ?? null);
  }

  /**
   * Replaces a struct column in place by its fields, like Spark's `select("name.*")`. An action fails with `SQL_ANALYSIS`
   * if the column is not a struct, or if a field has the name of another column.
   *
   * @example people.unnest("address").select("name", "city")
   */
  unnest<U, K extends ColumnName<U>>(this: FrameOf<Kind, U, Q>, name: K): FrameOf<Kind, Unnested<U, K>, Q>;
  unnest(name: string): unknown {
    requireNames([name], "unnest");
    return this.derive("unnest", (input, builder) => frames.unnest(input, name, builder), null);
  }

  /** PySpark's names for `fillna`, `dropna` and `replace`. */
  get na(): {
    fill: BaseDataFrame<Kind, T, Q>["fillna"];
    drop: BaseDataFrame<Kind, T, Q>["dropna"];
    replace: BaseDataFrame<Kind, T, Q>["replace"];
  } {
    const bound = (method: "fillna" | "dropna" | "replace") => (this[method] as () => void).bind(this) as never;
    return { fill: bound("fillna"), drop: bound("dropna"), replace: bound("replace") };
  }

  /** Replaces null and NaN in all columns, or those of `subset`, that can hold `value` exactly. A null in a numeric column that cannot is `DEFAULT_IGNORED`. */
  fillna(
    value: FillValue,
    options?: SubsetOptions<ColumnName<T & Q>> | OneOrList<ColumnName<T & Q>>,
  ): FrameOf<Kind, T, Q>;
  /**
   * Replaces null and NaN in the named columns. An action fails with `SQL_ANALYSIS` if a column cannot hold its value.
   *
   * @example orders.fillna({ total: 0 })
   * @see Spark's `DataFrame.fillna`
   */
  fillna<V extends { readonly [K in keyof T]?: FillValue }>(
    values: V,
  ): FrameOf<Kind, { [K in keyof T]: K extends keyof V ? NonNullable<T[K]> : T[K] }, Q>;
  fillna(given: unknown, options: unknown = {}): unknown {
    const subset = subsetOf(options, "fillna");
    const entries = isFillValue(given) ? undefined : isRecord(given) ? Object.entries(given) : [];
    if (entries !== undefined && (entries.length === 0 || !entries.every(([, value]) => isFillValue(value))))
      throw invalidArgument(
        "fillna",
        "a string, number, bigint, boolean or Date, or an object of them by column",
        given,
      );
    const values = copyOfData(entries === undefined ? (given as FillValue) : new Map(entries as [string, FillValue][]));
    return this.derive("fillna", (input, builder) => fillMissing(input, values, builder, subset));
  }

  /**
   * Replaces a value by another or by null, in all columns that can hold it, or in those of `subset`. An action fails with
   * `SQL_ANALYSIS` if such a column cannot hold the new value.
   *
   * @example orders.replace("FR", "France", { subset: ["country"] })
   * @see Spark's `DataFrame.replace`
   */
  replace(
    old: FillValue | readonly FillValue[],
    value: FillValue | null | readonly (FillValue | null)[],
    options?: SubsetOptions<ColumnName<T & Q>> | OneOrList<ColumnName<T & Q>>,
  ): FrameOf<Kind, T, Q>;
  /** Replaces each key of a Map, or of an object, by its value. */
  replace(
    replacements: ReadonlyMap<FillValue, FillValue | null> | Readonly<Record<string, string | null>>,
    options?: SubsetOptions<ColumnName<T & Q>> | OneOrList<ColumnName<T & Q>>,
  ): FrameOf<Kind, T, Q>;
  replace(first: unknown, second?: unknown, third?: unknown): unknown {
    const hasPairs = first instanceof Map || (isRecord(first) && !isFillValue(first));
    const subset = subsetOf((hasPairs ? second : third) ?? {}, "replace");
    const olds = [first].flat();
    let pairs: unknown[][] = olds.map((old, index) => [old, Array.isArray(second) ? second[index] : second]);
    if (hasPairs) pairs = first instanceof Map ? [...first] : Object.entries(first);
    const isPair = ([old, value]: unknown[]) => isFillValue(old) && (value === null || isFillValue(value));
    if (!pairs.every(isPair) || (Array.isArray(second) && second.length !== olds.length))
      throw invalidArgument("replace", "strings, numbers, booleans or Dates, and a new value or null for each", first);
    const replacements = copyOfData(new Map(pairs as [FillValue, FillValue | null][]));
    return this.derive("replace", (input, builder) => replaceValues(input, replacements, builder, subset));
  }

  /**
   * Removes the rows that have null or NaN.
   *
   * @example orders.dropna({ subset: ["total"] })
   * @see Spark's `DataFrame.dropna`
   */
  dropna(given: DropnaOptions<FieldPathName<T & Q>> | "any" | "all" = {}): FrameOf<Kind, T, Q> {
    const options = typeof given === "string" ? { how: given } : given;
    checkOptions(options, "dropna", ["how", "thresh", "subset"]);
    const { how = "any", thresh } = options;
    if (how !== "any" && how !== "all") throw invalidArgument("dropna", '"any" or "all" as how', how);
    if (thresh !== undefined) requireInteger(thresh, "dropna", "thresh", 0);
    const names = options.subset === undefined ? undefined : namesOf(options.subset, "dropna", 1);
    return this.derive("dropna", (input, builder) =>
      usingFields(input, names ?? [], (rows) => dropMissing(rows, { how, thresh, subset: names }, builder)),
    );
  }

  /**
   * Keeps the rows for which the condition is true. Combine conditions with `and` and `or`, never with `&&` or `||`.
   * Text is code, as in `sparkExpr`.
   *
   * @example orders.where("total > 10").where(col("country").eq("FR"))
   * @throws INVALID_ARGUMENT if the function builds a condition and does not use it, or if `&&` has made the argument
   */
  where(condition: RowCondition<T & Q>): FrameOf<Kind, T, Q> {
    const [{ node }, checkUnused] = trackColumns("where", "condition", () => conditionOf(condition, "where"));
    refuseConjunction();
    return this.derive("where", async (input, builder) => {
      await checkUnused(scopeOf(input), builder);
      return frames.withWiderRows(input, [node], builder, (rows, conditions) => conditions.reduce(filter, rows));
    });
  }

  /** The same as `where`. */
  filter(condition: RowCondition<T & Q>): FrameOf<Kind, T, Q> {
    return this.where(condition);
  }

  /** Removes duplicate rows. */
  distinct(): FrameOf<Kind, T, Q> {
    return this.dropDuplicates();
  }

  /**
   * Keeps one row for each combination of the named columns, or of all columns. It is the first in the order of a preceding
   * `orderBy`, or else of the files. After a join or a grouping of unsorted rows it is any, but the same in every action.
   */
  dropDuplicates(...columns: OneOrList<ColumnName<T & Q>>[]): FrameOf<Kind, T, Q> {
    const names = namesOf(columns, "dropDuplicates");
    const keyNames = names.length === 0 ? ["*"] : names;
    return this.derive("dropDuplicates", async (rows, builder) => {
      const keys = [...new Set(columnsNamed(rows, keyNames).map(({ id }) => id))];
      const chooses = keys.length < visibleColumns(rows).length;
      const input = await frames.withComparableKeys(
        chooses ? await inEarlierOrder(rows, builder) : rows,
        keys,
        builder,
      );
      return { kind: "distinct", input, keys, columns: input.columns };
    });
  }

  /**
   * Declares a timestamp column as the event time of a stream. As in Spark, it does nothing to a DataFrame, so that one
   * function can transform both.
   *
   * @experimental
   */
  withWatermark(name: ColumnName<T & Q>, delay: number | string): FrameOf<Kind, T, Q> {
    requireNames([name], "withWatermark");
    parseDuration(delay, "withWatermark");
    return this.derive("withWatermark", (input) => {
      findColumn(input.columns, name);
      return input;
    });
  }

  /**
   * Joins on equal values of the named columns, which come first in the result and appear once. Null keys match nothing.
   * Both sides may have other columns of the same name. Use `alias` to tell them apart, because rows cannot have both.
   */
  join<L, LQ, R, RQ, K extends ColumnName<L> & ColumnName<R>, How extends JoinType = "inner">(
    this: FrameOf<Kind, L, LQ>,
    other: DataFrame<R, RQ>,
    on: K | readonly K[],
    how?: How,
  ): FrameOf<Kind, Joined<L, R, K, JoinKind<How>>, JoinedQualifiers<LQ, RQ, JoinKind<How>>>;
  /** Joins on any condition, or on all of a list. The result has all columns of both sides, except in a semi or anti join. */
  join<L, LQ, R, RQ, How extends JoinType = "inner">(
    this: FrameOf<Kind, L, LQ>,
    other: DataFrame<R, RQ>,
    on: OneOrList<Condition> | ((left: Columns<L & LQ>, right: Columns<R & RQ>) => Condition),
    how?: How,
  ): FrameOf<Kind, Joined<L, R, never, JoinKind<How>>, JoinedQualifiers<LQ, RQ, JoinKind<How>>>;
  join(other: unknown, on: unknown, type: JoinType = "inner"): unknown {
    const how = joinKind(type);
    const given = [on].flat();
    if (typeof on !== "function" && !(given[0] instanceof Column)) {
      requireNames(given, "join", 1);
      return this.#join("join", other, how, given, (left, right) => joinOnKeys(left, right, how, given));
    }
    if (typeof on === "function") refuseIgnoredDefaults(on, "join", "rows");
    const [conditions, checkUnused] = trackColumns("join", "condition", () =>
      (typeof on === "function" ? [callBack(on, columnsOf("left"), columnsOf("right"))] : given).map((each) =>
        requireColumn(each, "join"),
      ),
    );
    return this.#join("join", other, how, [], async (left, right, builder) => {
      const scope = scopeOf(left, right);
      await checkUnused(scope, builder);
      return join(left, right, how, await Array.fromAsync(conditions, ({ node }) => builder.bind(node, scope)));
    });
  }

  /** Returns every combination of a row of this DataFrame and a row of the other. */
  crossJoin<L, LQ, R, RQ>(
    this: FrameOf<Kind, L, LQ>,
    other: DataFrame<R, RQ>,
  ): FrameOf<Kind, Simplify<SideBySide<L, R>>, JoinedQualifiers<LQ, RQ, "inner">>;
  crossJoin(other: unknown): unknown {
    return this.#join("crossJoin", other, "inner", [], (left, right) => join(left, right, "inner", []));
  }

  /** Groups by the named columns or fields. Nulls form a group. */
  groupBy<U, UQ, K extends FieldPathName<U & UQ>>(
    this: FrameOf<Kind, U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Picked<U, UQ, K>, UQ, Kind>;
  /**
   * A key may also be computed, as in `select`. A time window is named `window`. The aggregates read
   * the columns of this DataFrame, also where a key has the name of one.
   *
   * @example orders.groupBy("country", (c) => ({ large: c.total.gt(100) })).count()
   */
  groupBy<U, UQ, const Keys extends readonly GroupKey<U & UQ>[]>(
    this: FrameOf<Kind, U, UQ>,
    ...keys: Keys
  ): GroupedData<U & UQ, Simplify<KeyColumns<U, UQ, Keys>>, UQ, Kind>;
  groupBy(...keys: unknown[]): unknown {
    return this.group("groupBy", keys, "");
  }

  /** Aggregates all rows into one. */
  agg<S extends Selection>(aggregates: (c: Columns<T & Q>) => S): FrameOf<Kind, Selected<S>>;
  /** Also takes columns, as `GroupedData.agg` does. */
  agg<U, const Given extends readonly Aggregates[]>(
    this: FrameOf<Kind, U>,
    ...aggregates: Given
  ): FrameOf<Kind, Simplify<KeyColumns<U, unknown, Given> & Untyped<U>>>;
  agg(...aggregates: unknown[]): unknown {
    return this.group<object, unknown>("agg", [], "").agg(...(aggregates as never[]));
  }

  /**
   * Returns the name of each column with Spark's name for its type, such as "bigint" or "array<string>".
   *
   * @example const strings = (await orders.dtypes()).filter(([, type]) => type === "string")
   */
  async dtypes(options: ActionOptions = {}): Promise<[name: string, type: string][]> {
    const columns = await this.run("dtypes", options, async (query) => query.withBigintSums().columns, true);
    return deltaFieldsOf(columns).map(({ name, type }) => [name, sparkTypeName(type)]);
  }

  /** Returns the names of the columns, and their types as DuckDB's `DESCRIBE` writes them. */
  async schema(options: ActionOptions = {}): Promise<{ name: string; type: string }[]> {
    return this.run("schema", options, (query) => query.schema(), true);
  }

  /**
   * Returns the names of the columns.
   *
   * @example for (const name of await orders.columns()) console.log(name)
   */
  columns<U>(this: FrameOf<Kind, U>, options?: ActionOptions): Promise<ColumnName<U>[]>;
  async columns(options: ActionOptions = {}): Promise<string[]> {
    return this.run("columns", options, async (query) => query.columns.map(({ name }) => name), true);
  }

  /**
   * Prints the columns and their nested fields as a tree, with DuckDB's names of the types.
   *
   * @example await orders.printSchema()
   */
  async printSchema(options: ActionOptions = {}): Promise<void> {
    console.log(await this.run("printSchema", options, async (query) => schemaTree(query.columns), true));
  }

  /** @internal PySpark has this method, so a call in JavaScript gets advice. */
  createGlobalTempView(_name: string): never {
    throw noGlobalViews();
  }

  /** @internal Likewise. */
  createOrReplaceGlobalTempView(_name: string): never {
    throw noGlobalViews();
  }

  /** Makes `console.log` print the names of the columns. Those of files and of SQL text are known after an action. */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    const { names } = this.node;
    return `${this.constructor.name} [${names?.join(", ") ?? "the columns are known after an action, such as await df.schema()"}]`;
  }

  /** @internal */
  protected run<R>(
    method: string,
    options: ActionOptions,
    use: (query: BoundQuery) => Promise<R>,
    isDryRun = false,
  ): Promise<R> {
    checkOptions(options, method, ["signal"]);
    return this.session.run(this.node, { site: new CallSite(method), signal: options.signal, isDryRun }, use);
  }

  /** @internal `names` are those of the result's columns, or null if they are not known. By default they are unchanged. */
  protected derive<U, UQ = unknown>(
    method: string,
    build: Build,
    names: frames.Names | null = this.node.names,
    others: readonly QueryNode[] = [],
  ): FrameOf<Kind, U, UQ> {
    const { node } = this;
    const frame = this.create({
      site: new CallSite(method),
      names: names ?? undefined,
      origin: node,
      inputs: () => [node, ...others],
      plansInputsApart: ["repartition", "coalesce", "sortWithinPartitions"].includes(method),
      build: async (builder) => build(await builder.resolve(node), builder),
    });
    return frame as FrameOf<Kind, U, UQ>;
  }

  /** Returns the names of the columns of some keys, or null if only an action finds them. */
  #namesOfKeys(keys: readonly Key[]): string[] | null {
    const written = keys.filter((key) => typeof key === "string");
    return frames.plainNames(written, this.node.names) === undefined ? null : keys.map(nameOfKey);
  }

  /** A callback among the arguments may enumerate the columns. The check fails if it has seen other names than an action finds. */
  #selection(method: string, given: readonly unknown[]): [Key[], Check] {
    let listed: frames.Names;
    const list = () => {
      listed = this.node.names;
      return listed;
    };
    const [columns, checkUnused] = trackColumns(method, "columns", () => keysOf(given, method, list));
    requireNames(columns.map(nameOfKey), method, 1);
    const check: Check = async (input, builder) => {
      if (
        listed !== undefined &&
        listed.join("\0") !==
          visibleColumns(input)
            .map(({ name }) => name)
            .join("\0")
      )
        throw unknownColumns();
      await checkUnused(scopeOf(input), builder);
    };
    return [columns, check];
  }

  #withColumns<U, UQ>(method: string, columns: readonly Key[], check: Check): FrameOf<Kind, U, UQ> {
    const added = columns.map(nameOfKey);
    const build: Build = async (input, builder) => {
      await check(input, builder);
      requireDistinct(added);
      return frames.withBoundItems(columns, input, builder, frames.withItems);
    };
    const { names } = this.node;
    const byLowerCase = names && new Map([...names, ...added].map((name) => [name.toLowerCase(), name]));
    return this.derive(method, build, byLowerCase && [...byLowerCase.values()]);
  }

  #rename<U, UQ>(method: string, pairs: readonly (readonly [string, string])[]): FrameOf<Kind, U, UQ> {
    const known = this.node.names;
    const renamed = (old: string) => pairs.reduce((name, [from, to]) => (sameName(name, from) ? to : name), old);
    const isPlain =
      frames.plainNames(
        pairs.map(([from]) => from),
        known,
      ) !== undefined;
    return this.derive(
      method,
      (input, builder) => frames.rename(input, pairs, builder),
      (isPlain && known?.map(renamed)) || null,
    );
  }

  #join(
    method: string,
    other: unknown,
    how: Parameters<typeof join>[2],
    keys: readonly string[],
    build: Combine,
  ): unknown {
    const own = this.node;
    const node = nodeOf(other, this.session, method);
    const ofSides: Combine = (left, right, builder) =>
      own === node
        ? build(left, right, builder)
        : build(forgetOrigin(left, node.qualifier), forgetOrigin(right, own.qualifier), builder);
    return this.combine(method, other, ofSides, (left, right) => joinedNames(left, right, keys, how));
  }

  /** @internal */
  protected combine<U, UQ>(
    method: string,
    other: unknown,
    build: Combine,
    namesOfBoth = (left: frames.Names, _right: frames.Names) => left,
  ): FrameOf<Kind, U, UQ> {
    const node = this.otherSide(other, method);
    return this.derive(
      method,
      async (left, builder) => build(left, await builder.resolve(node), builder),
      namesOfBoth(this.node.names, node.names) ?? null,
      [node],
    );
  }

  /** @internal */
  protected group<Keys, KeysQ>(
    method: string,
    given: readonly unknown[],
    grouping: AggregateFrame["grouping"],
  ): GroupedData<T & Q, Keys, KeysQ, Kind> {
    const [keys, checkKeys] = trackColumns(method, "columns", () => keysOf(given, method));
    return new GroupedData((aggregates, pivoted) => {
      const [columns, checkUnused] = trackColumns("agg", "columns", () =>
        typeof aggregates === "string" ? undefined : keysOf(aggregates.flatMap(aggregatesOf), "agg"),
      );
      if (columns !== undefined) requireNames(columns.map(nameOfKey), "agg", 1);
      if (pivoted !== undefined && this.isStreaming) throw notOnStreams("pivot");
      if (pivoted !== undefined && grouping !== "")
        throw new VolleyError("INVALID_ARGUMENT", `pivot follows groupBy, not ${method}`);
      const build: Build = async (ungrouped, builder) => {
        await checkKeys(scopeOf(ungrouped), builder);
        const { rows, keyItems } = await withKeys(ungrouped, keys, builder);
        await checkUnused(scopeOf(rows), builder);
        const items = await frames.bindItems(
          columns ?? (await ofAllNumbers(aggregates as string, ungrouped, builder)),
          rows,
          builder,
        );
        const input = await withFileNameFor(frames.valuesOf(items), rows, builder);
        if (pivoted === undefined) return frames.aggregate(input, keyItems, items, grouping);
        const { column, values } = pivoted;
        const found =
          values === undefined ? await findPivot(this.node, column, builder) : { column, values, isText: false };
        return pivot(input, keyItems, found, items, builder);
      };
      return this.derive("agg", build, pivoted || !columns ? null : this.#namesOfKeys([...keys, ...columns]));
    });
  }

  /** @internal Returns an instance of this class for a node. */
  protected abstract create(node: QueryNode): unknown;

  /** @internal Returns the node through which a join or a set operation reads its other side. */
  protected otherSide(other: unknown, method: string): QueryNode {
    return nodeOf(other, this.session, method);
  }
}

/** Returns the definition of a DataFrame that is used in a query of `session`. */
export function nodeOf(frame: unknown, session: SessionState, method: string): QueryNode {
  if (!(frame instanceof BaseDataFrame)) throw invalidArgument(method, "a DataFrame", frame);
  if (frame.isStreaming) throw misplacedStream(method);
  if (frame.session.context === session.context) return frame.node;
  throw new VolleyError("INVALID_ARGUMENT", `${method}: the DataFrames belong to different contexts`);
}

function subsetOf(given: unknown, method: string): string[] | undefined {
  const options = typeof given === "string" || Array.isArray(given) ? { subset: given } : (given as object);
  checkOptions(options, method, ["subset"]);
  if (!("subset" in options) || options.subset === undefined) return undefined;
  return namesOf(options.subset, method, 1);
}
