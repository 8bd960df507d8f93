import type * as Arrow from "apache-arrow";
import { type ActionOptions, type RDD, StorageLevel, VolleyError } from "volley";
import { CallSite, checkOptions, requirePeer, withCallSite } from "volley/extend";
import { formatTable, requireInteger } from "volley/internal";
import { copyOfData, declareRowType, isRecord } from "volley/schema";
import { requireDistinct } from "../analysis/schema.js";
import { displayedText, quoteName } from "../base/sql-text.js";
import type { BoundQuery } from "../execution/bound-query.js";
import { Cache } from "../execution/cache.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { call, template } from "../expression/node.js";
import {
  columnsNamed,
  itemsOf,
  matchingColumns,
  missingColumn,
  sameName,
  scopeOf,
  visibleColumns,
} from "../frame/columns.js";
import { filter, project } from "../frame/merge.js";
import type { AggregateFrame, Frame, LimitFrame, SetFrame } from "../frame/node.js";
import { translate } from "../spark/text/translate.js";
import { arrowSchema } from "../types/arrow-schema.js";
import { schemaTree } from "../types/schema-tree.js";
import { structType } from "../types/sql-type.js";
import { valueTypeOf } from "../types/value-types.js";
import { count } from "./aggregate-functions.js";
import { invalidArgument, requireFractions, requireNames } from "./arguments.js";
import {
  Column,
  type Condition,
  type NullIn,
  namedColumn,
  orderKeyOf,
  requireColumn,
  type SortKey,
  type Widen,
} from "./column.js";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";
import { join, joinedNames, joinKind, joinOnKeys } from "./joins.js";
import {
  type DropnaOptions,
  dropMissing,
  type FillValue,
  fillMissing,
  isFillValue,
  replaceValues,
  type SubsetOptions,
} from "./missing-values.js";
import * as frames from "./projections.js";
import type {
  ColumnName,
  Joined,
  JoinedQualifiers,
  JoinKind,
  JoinType,
  Nullable,
  Picked,
  Qualified,
  Row,
  SelectableName,
  SideBySide,
  Simplify,
  WithBigints,
} from "./row-types.js";
import { fractionOfStratum, randomRows, rowsWithDraw } from "./sampling.js";
import { SELECTED_ROWS, selectText } from "./select-text.js";
import type { SessionState } from "./session-state.js";
import { setOperation, unitedNames } from "./set-operations.js";
import { describeColumns, findPivot, type PivotValue, pivot, quantiles, requireStatistics } from "./summaries.js";
import { trackColumns } from "./unused-columns.js";
import { DataFrameWriter } from "./writer.js";

/** The argument of a callback: the columns of a DataFrame, by name. */
export type Columns<T> = { readonly [K in keyof T]-?: Column<T[K]> };

/** The result of a `select` or `agg` callback: the new columns, by name. */
export type Selection = Readonly<Record<string, Column<unknown>>>;

/** The row type of a selection. */
export type Selected<S extends Selection> = { -readonly [K in keyof S]: S[K]["valueType"] } & {};

/** The options of the actions that return rows. */
export interface RowOptions extends ActionOptions {
  /** Returns integers wider than 32 bits as bigints. Otherwise one beyond 2^53 is `SQL_UNSAFE_INTEGER`. */
  readonly bigints?: boolean | undefined;
}

/** The type of the rows that an action returns with the options `O`. */
export type RowWith<T, O> = O extends { readonly bigints: true } ? WithBigints<T> : T;

type Check = (input: Frame, builder: QueryBuilder) => Promise<void>;
type Build = (input: Frame, builder: QueryBuilder) => Frame | Promise<Frame>;

/**
 * An immutable, lazy table with rows of type `T`. Transformations return a new DataFrame. Only actions read files and
 * report errors of SQL. `Q` has the columns under their qualified names, such as `s.price` after `alias("s")`. See
 * docs/libraries/sql.md.
 *
 * @example await orders.where((c) => c.total.gt(10)).groupBy("country").agg((c) => ({ revenue: sum(c.total) })).show()
 * @see Spark's Dataset
 */
export class DataFrame<T = Row, Q = unknown> {
  /** @internal */
  readonly session: SessionState;
  /** @internal */
  node: QueryNode;
  #cache: Cache | undefined;

  /** @internal */
  constructor(session: SessionState, node: QueryNode) {
    this.session = session;
    this.node = node;
  }

  // --- Transformations -----------------------------------------------------------------------------------------------

  /** Keeps the named columns, in the given order. */
  select<K extends ColumnName<T>>(...names: K[]): DataFrame<Simplify<Pick<T, K>>, Q>;
  /** After `alias("s")`, a name may also be `s.price`, or `s.*` for all columns of that side. The result has plain names. */
  select<U, UQ, K extends SelectableName<U, UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): DataFrame<Picked<U, UQ, K>, UQ>;
  /**
   * Computes new columns. `{ ...c, x }` keeps the others if their names are known without reading anything. Otherwise it
   * throws `INVALID_ARGUMENT`; `withColumns` always works.
   */
  select<S extends Selection>(columns: (c: Columns<T & Q>) => S): DataFrame<Selected<S>, Q>;
  // Overloads are implemented with `unknown`. Comparing two DataFrame types member by member takes the compiler 25 s.
  select(...args: unknown[]): unknown {
    if (typeof args[0] !== "function" || args.length > 1) {
      requireNames(args, "select", 1);
      return this.#derive(
        "select",
        (input) => frames.narrow(input, frames.itemsNamed(input, args)),
        frames.plainNames(args, this.node.names) ?? null,
      );
    }
    const [columns, check] = this.#selection("select", args[0]);
    return this.#derive(
      "select",
      async (input, builder) => {
        await check(input, builder);
        return frames.narrow(input, await frames.bindItems(columns, input, builder));
      },
      columns.map(([name]) => name),
    );
  }

  /**
   * Computes columns from expressions in the subset of Spark's SQL that `session.sparkSql` accepts. Each may have an
   * alias, or be `*`. The type argument is not checked.
   *
   * @example orders.selectExpr("country", "round(total * 1.2, 2) as gross")
   */
  selectExpr<U = Row>(...expressions: string[]): DataFrame<U> {
    requireNames(expressions, "selectExpr", 1);
    const { functions } = this.session;
    // A line break ends a comment.
    const sparkText = `select ${expressions.join("\n, ")}\nfrom ${SELECTED_ROWS}`;
    const text = translate({ parts: [sparkText], values: [], isRegistered: (name) => functions.has(name) }).parts.join(
      "",
    );
    const query = { text, sparkText, parameters: {}, views: new Map([[SELECTED_ROWS, this.node]]), functions };
    return this.#derive("selectExpr", (input, builder) => selectText(input, query, builder), null);
  }

  /**
   * Renames all columns, in their order. An action fails with `SQL_ANALYSIS` unless there is one name for each.
   *
   * @example orders.select("country", "total").toDF("land", "amount")
   */
  toDF<K extends string>(...names: K[]): DataFrame<Record<K, Row[string]>> {
    requireNames(names, "toDF", 1);
    const build: Build = (input) => {
      const items = itemsOf(input).filter(({ isHidden }) => !isHidden);
      if (items.length !== names.length)
        throw new VolleyError(
          "SQL_ANALYSIS",
          `toDF has ${names.length} names for the columns ${items.map(({ name }) => quoteName(name)).join(", ")}`,
        );
      return project(
        input,
        items.map(({ name, value, declared }, index) => ({ name: names[index] ?? name, value, declared })),
      );
    };
    return this.#derive("toDF", build, names);
  }

  /**
   * Returns `f(this)`, so that your own steps can be part of a chain.
   *
   * @example orders.transform((rows) => rows.limit(10))
   */
  transform<Self, U, UQ>(this: Self, f: (frame: Self) => DataFrame<U, UQ>): DataFrame<U, UQ> {
    if (typeof f !== "function") throw invalidArgument("transform", "a function", f);
    const result = f(this);
    if (result instanceof DataFrame) return result;
    throw invalidArgument("transform", "a function that returns a DataFrame", result);
  }

  /** Replaces the column `name` in place, also if it is written in another case, or appends it. */
  withColumn<K extends string, V>(
    name: K,
    column: (c: Columns<T & Q>) => Column<V>,
  ): DataFrame<Simplify<Omit<T, K> & { [P in K]: V }>, Q> {
    requireNames([name], "withColumn");
    const [value, checkUnused] = trackColumns("withColumn", "columns", () =>
      requireColumn(evaluate(column, "withColumn"), "withColumn"),
    );
    return this.#withColumns("withColumn", [[name, value]], (input, builder) => checkUnused(scopeOf(input), builder));
  }

  /**
   * Replaces or appends several columns. Each is computed from the columns of this DataFrame, not from the others.
   *
   * @example orders.withColumns((c) => ({ net: c.total.div(1.2), large: c.total.gt(100) }))
   * @see Spark's `Dataset.withColumns`
   */
  withColumns<S extends Selection>(
    columns: (c: Columns<T & Q>) => S,
  ): DataFrame<Simplify<Omit<T, keyof S> & Selected<S>>, Q> {
    return this.#withColumns("withColumns", ...this.#selection("withColumns", columns));
  }

  /** Renames a column in place. */
  withColumnRenamed<From extends ColumnName<T>, To extends string>(
    from: From,
    to: To,
  ): DataFrame<Simplify<Omit<T, From> & { [P in To]: T[From] }>, Q> {
    requireNames([from, to], "withColumnRenamed");
    return this.#rename("withColumnRenamed", [[from, to]], [from]);
  }

  /**
   * Renames columns in place, one after the other. A name that the DataFrame lacks is ignored. An action fails with
   * `SQL_ANALYSIS` if two columns get the same name.
   *
   * @example orders.withColumnsRenamed({ country: "land", total: "amount" })
   * @see Spark's `Dataset.withColumnsRenamed`
   */
  withColumnsRenamed<U, const M extends Readonly<Record<string, string>>>(
    this: DataFrame<U>,
    names: M,
  ): DataFrame<{ [K in keyof U as K extends keyof M ? M[K] : K]: U[K] }> {
    if (!isRecord(names) || names instanceof Map)
      throw invalidArgument("withColumnsRenamed", "an object of the new names by the old ones", names);
    const pairs = Object.entries<string>(names);
    requireNames(pairs.flat(), "withColumnsRenamed");
    return this.#rename("withColumnsRenamed", pairs, []);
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
    this: DataFrame<U>,
    ids: Id | readonly Id[],
    values: K | readonly K[] | null,
    nameColumn: Name,
    valueColumn: Value,
  ): DataFrame<Simplify<Pick<U, Id> & Record<Name, string> & Record<Value, U[K]>>> {
    const kept = nameList(ids, "unpivot", 0);
    const turned = values === null ? undefined : nameList(values, "unpivot", 1);
    const added = [nameColumn, valueColumn] as const;
    requireNames([...added], "unpivot");
    return this.#derive(
      "unpivot",
      (input) => frames.unpivot(input, kept, turned, added),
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
  alias<U, Name extends string>(this: DataFrame<U>, name: Name): DataFrame<U, Qualified<U, Name>> {
    requireNames([name], "alias");
    return this.#derive("alias", (input) => frames.alias(input, name));
  }

  /** Removes columns. After a join, `price` removes that column of both sides, and `t.price` that of one. */
  drop<K extends ColumnName<T & Q>>(...names: K[]): DataFrame<Simplify<Omit<T, K>>, Q> {
    requireNames(names, "drop");
    const known = this.node.names;
    const kept = frames.plainNames(names, known) && frames.withoutNames(known, names);
    return this.#derive("drop", (input) => frames.drop(input, names), kept ?? null);
  }

  /**
   * Replaces a struct column in place by its fields, like Spark's `select("name.*")`. An action fails with `SQL_ANALYSIS`
   * if the column is not a struct, or if a field has the name of another column.
   *
   * @example people.unnest("address").select("name", "city")
   */
  unnest<U, K extends ColumnName<U>>(this: DataFrame<U, Q>, name: K): DataFrame<Unnested<U, K>, Q> {
    requireNames([name], "unnest");
    return this.#derive("unnest", (input, builder) => frames.unnest(input, name, builder), null);
  }

  /** Replaces null and NaN in all columns, or those of `subset`, that can hold `value` exactly. Warns of numeric columns that cannot. */
  fillna(value: FillValue, options?: SubsetOptions<ColumnName<T & Q>>): DataFrame<T, Q>;
  /**
   * Replaces null and NaN in the named columns. An action fails with `SQL_ANALYSIS` if a column cannot hold its value.
   *
   * @example orders.fillna({ total: 0 })
   * @see Spark's `DataFrame.fillna`
   */
  fillna<V extends { readonly [K in keyof T]?: FillValue }>(
    values: V,
  ): DataFrame<{ [K in keyof T]: K extends keyof V ? NonNullable<T[K]> : T[K] }, Q>;
  fillna(given: unknown, options: object = {}): unknown {
    const subset = subsetOf(options, "fillna");
    const entries = isFillValue(given) ? undefined : isRecord(given) ? Object.entries(given) : [];
    if (entries !== undefined && (entries.length === 0 || !entries.every(([, value]) => isFillValue(value))))
      throw invalidArgument(
        "fillna",
        "a string, number, bigint, boolean or Date, or an object of them by column",
        given,
      );
    const values = copyOfData(entries === undefined ? (given as FillValue) : new Map(entries as [string, FillValue][]));
    return this.#derive("fillna", (input, builder) => fillMissing(input, values, builder, subset));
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
    options?: SubsetOptions<ColumnName<T & Q>>,
  ): DataFrame<T, Q>;
  /** Replaces each key of a Map, or of an object, by its value. */
  replace(
    replacements: ReadonlyMap<FillValue, FillValue | null> | Readonly<Record<string, string | null>>,
    options?: SubsetOptions<ColumnName<T & Q>>,
  ): DataFrame<T, Q>;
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
    return this.#derive("replace", (input, builder) => replaceValues(input, replacements, builder, subset));
  }

  /**
   * Removes the rows that have null or NaN.
   *
   * @example orders.dropna({ subset: ["total"] })
   * @see Spark's `DataFrame.dropna`
   */
  dropna(options: DropnaOptions<ColumnName<T & Q>> = {}): DataFrame<T, Q> {
    checkOptions(options, "dropna", ["how", "thresh", "subset"]);
    const { how = "any", thresh } = options;
    if (how !== "any" && how !== "all") throw invalidArgument("dropna", '"any" or "all" as how', how);
    if (thresh !== undefined) requireInteger(thresh, "dropna", "thresh", 0);
    const subset = options.subset === undefined ? undefined : ([options.subset].flat() as unknown[]);
    if (subset !== undefined) requireNames(subset, "dropna", 1);
    return this.#derive("dropna", (input, builder) =>
      dropMissing(input, { how, thresh, subset: subset as string[] | undefined }, builder),
    );
  }

  /**
   * Keeps each row with the probability `fraction`. Without a seed, every action draws another sample, unless the result is
   * cached. With a seed, the same rows give the same sample on any master, at the cost of a shuffle and of their order.
   *
   * @example orders.sample(0.01)
   * @see Spark's `Dataset.sample`
   */
  sample(fraction: number, seed?: number): DataFrame<T, Q> {
    if (typeof fraction !== "number" || !(fraction >= 0 && fraction <= 1))
      throw invalidArgument("sample", "a fraction from 0 to 1, and then a seed", fraction);
    if (seed === undefined) return this.#derive("sample", (input) => randomRows(input, fraction));
    requireInteger(seed, "sample", "the seed", Number.MIN_SAFE_INTEGER);
    return this.#derive("sample", (input, builder) => rowsWithDraw(input, { seed, from: 0, to: fraction }, builder));
  }

  /**
   * Keeps each row with the fraction of its value in a column, and no rows of the other values. The keys of an object are
   * text, so use a Map for numbers. The seed works as in `sample`.
   *
   * @example orders.sampleBy("country", { FR: 0.5, DE: 0.1 }, 42)
   */
  sampleBy(
    name: ColumnName<T & Q>,
    fractions: ReadonlyMap<PivotValue, number> | Readonly<Record<string, number>>,
    seed?: number,
  ): DataFrame<T, Q> {
    requireNames([name], "sampleBy");
    if (!(fractions instanceof Map) && !isRecord(fractions))
      throw invalidArgument("sampleBy", "a Map or an object of fractions", fractions);
    const strata: [PivotValue, number][] = fractions instanceof Map ? [...fractions] : Object.entries(fractions);
    requireFractions(
      strata.map(([, fraction]) => fraction),
      "sampleBy",
    );
    if (seed !== undefined) requireInteger(seed, "sampleBy", "the seed", Number.MIN_SAFE_INTEGER);
    return this.#derive("sampleBy", (input, builder) => {
      const to = fractionOfStratum(input, name, strata, builder);
      return seed === undefined ? randomRows(input, to) : rowsWithDraw(input, { seed, from: 0, to }, builder);
    });
  }

  /**
   * Splits the rows at random, in proportion to the weights. Every row is in exactly one part, in every action, because
   * the first action computes this DataFrame once and caches it for all parts. Each part shuffles the rows. This
   * DataFrame itself still sees new files.
   *
   * @example const [train, test] = orders.randomSplit([0.8, 0.2], 42)
   * @see Spark's `Dataset.randomSplit`
   */
  randomSplit<const Weights extends readonly number[]>(
    weights: Weights,
    seed?: number,
  ): { -readonly [K in keyof Weights]: DataFrame<T, Q> };
  randomSplit(weights: readonly number[], seed = Math.floor(Math.random() * 2 ** 32)): unknown {
    const sumTo = (end: number) => weights.slice(0, end).reduce((total, weight) => total + weight, 0);
    const isValid = Array.isArray(weights) && weights.every((weight) => Number.isFinite(weight) && weight >= 0);
    if (!isValid || sumTo(weights.length) === 0)
      throw invalidArgument("randomSplit", "weights that are not negative and not all zero", weights);
    requireInteger(seed, "randomSplit", "the seed", Number.MIN_SAFE_INTEGER);
    // Computing the input again for each part could give other rows, or lists in another order.
    const stored = this.#derive<T, Q>("randomSplit", (input) => input).cache();
    stored.node.copyOf = this.node;
    return weights.map((_, index) => {
      const range = { seed, from: sumTo(index) / sumTo(weights.length), to: sumTo(index + 1) / sumTo(weights.length) };
      return stored.#derive("randomSplit", (input, builder) => rowsWithDraw(input, range, builder));
    });
  }

  /**
   * Returns the rows `count`, `mean`, `stddev`, `min` and `max`, as text, for the named columns or else for all numeric and
   * text columns. The column `summary` has the name of each row.
   *
   * @example await orders.describe("total").show()
   * @see Spark's `Dataset.describe`
   */
  describe(...names: ColumnName<T & Q>[]): DataFrame<Record<string, string | null>> {
    requireNames(names, "describe");
    return this.#derive(
      "describe",
      (input, builder) => describeColumns(input, names, ["count", "mean", "stddev", "min", "max"], builder),
      (names.length > 0 && frames.plainNames(["summary", ...names], this.node.names)) || null,
    );
  }

  /**
   * Like `describe` of all numeric and text columns, with the quartiles too, or with the given statistics: `count`,
   * `count_distinct`, `approx_count_distinct`, `mean`, `stddev`, `min`, `max`, and percentiles such as `"90%"`, which are
   * those of `percentileApprox`.
   *
   * @example await orders.summary("count", "50%", "max").show()
   */
  summary(...statistics: string[]): DataFrame<Record<string, string | null>> {
    const chosen = statistics.length > 0 ? statistics : ["count", "mean", "stddev", "min", "25%", "50%", "75%", "max"];
    requireStatistics(chosen);
    return this.#derive("summary", (input, builder) => describeColumns(input, [], chosen, builder), null);
  }

  /**
   * Keeps the rows for which the condition is true. Combine conditions with `and` and `or`, never with `&&` or `||`.
   *
   * @throws INVALID_ARGUMENT if the function builds a condition and does not use it
   */
  where(condition: (c: Columns<T & Q>) => Condition): DataFrame<T, Q> {
    const [{ node }, checkUnused] = trackColumns("where", "condition", () =>
      requireColumn(evaluate(condition, "where"), "where"),
    );
    return this.#derive("where", async (input, builder) => {
      await checkUnused(scopeOf(input), builder);
      return frames.withWiderRows(input, [node], builder, (rows, conditions) => conditions.reduce(filter, rows));
    });
  }

  /** The same as `where`. */
  filter(condition: (c: Columns<T & Q>) => Condition): DataFrame<T, Q> {
    return this.where(condition);
  }

  /** Removes duplicate rows. */
  distinct(): DataFrame<T, Q> {
    return this.dropDuplicates();
  }

  /**
   * Keeps one row for each combination of the named columns, or of all columns. It is the first in the order of a preceding
   * `orderBy`, or else of the files. After a join or a grouping it is any, but the same in every action.
   */
  dropDuplicates(...names: ColumnName<T & Q>[]): DataFrame<T, Q> {
    requireNames(names, "dropDuplicates");
    const keyNames = names.length === 0 ? ["*"] : names;
    return this.#derive("dropDuplicates", async (rows, builder) => {
      const input = await frames.withComparableKeys(rows, keyNames, builder);
      const keys = new Set(columnsNamed(input, keyNames).map(({ id }) => id));
      return { kind: "distinct", input, keys: [...keys], columns: input.columns };
    });
  }

  /** Shuffles the rows into `numPartitions` partitions, by a hash of the named columns or else evenly. */
  repartition(numPartitions: number, ...names: ColumnName<T & Q>[]): DataFrame<T, Q> {
    requireInteger(numPartitions, "repartition", "the number of partitions", 1);
    requireNames(names, "repartition");
    return this.#derive("repartition", (input, builder) => frames.repartition(input, numPartitions, names, builder));
  }

  /**
   * Joins on equal values of the named columns, which come first in the result and appear once. Null keys match nothing.
   * Both sides may have other columns of the same name. Use `alias` to tell them apart, because rows cannot have both.
   */
  join<L, LQ, R, RQ, K extends ColumnName<L> & ColumnName<R>, How extends JoinType = "inner">(
    this: DataFrame<L, LQ>,
    other: DataFrame<R, RQ>,
    on: K | readonly K[],
    how?: How,
  ): DataFrame<Joined<L, R, K, JoinKind<How>>, JoinedQualifiers<LQ, RQ, JoinKind<How>>>;
  /** Joins on any condition. The result has all columns of both sides, except in a semi or anti join. */
  join<L, LQ, R, RQ, How extends JoinType = "inner">(
    this: DataFrame<L, LQ>,
    other: DataFrame<R, RQ>,
    on: (left: Columns<L & LQ>, right: Columns<R & RQ>) => Condition,
    how?: How,
  ): DataFrame<Joined<L, R, never, JoinKind<How>>, JoinedQualifiers<LQ, RQ, JoinKind<How>>>;
  join(other: unknown, on: unknown, type: JoinType = "inner"): unknown {
    const how = joinKind(type);
    if (typeof on === "function") {
      refuseIgnoredDefaults(on, "join", "rows");
      const [{ node }, checkUnused] = trackColumns("join", "condition", () =>
        requireColumn(on(columnsOf("left"), columnsOf("right")), "join"),
      );
      return this.#combine(
        "join",
        other,
        async (left, right, builder) => {
          const scope = scopeOf(left, right);
          await checkUnused(scope, builder);
          return join(left, right, how, [await builder.bind(node, scope)]);
        },
        (left, right) => joinedNames(left, right, [], how),
      );
    }
    const names = [on].flat();
    requireNames(names, "join", 1);
    return this.#combine(
      "join",
      other,
      (left, right) => joinOnKeys(left, right, how, names),
      (left, right) => joinedNames(left, right, names, how),
    );
  }

  /** Returns every combination of a row of this DataFrame and a row of the other. */
  crossJoin<L, LQ, R, RQ>(
    this: DataFrame<L, LQ>,
    other: DataFrame<R, RQ>,
  ): DataFrame<Simplify<SideBySide<L, R>>, JoinedQualifiers<LQ, RQ, "inner">> {
    return this.#combine(
      "crossJoin",
      other,
      (left, right) => join(left, right, "inner", []),
      (left, right) => joinedNames(left, right, [], "inner"),
    );
  }

  /** Groups by the named columns. Nulls form a group. */
  groupBy<U, UQ, K extends ColumnName<U & UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Picked<U, UQ, K>, UQ> {
    return this.#group("groupBy", names, "");
  }

  /** Groups by each prefix of the named columns, down to the grand total. The other keys are null in those rows. */
  rollup<U, UQ, K extends ColumnName<U & UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Nullable<Picked<U, UQ, K>>> {
    return this.#group("rollup", names, "ROLLUP");
  }

  /** Groups by each subset of the named columns. The other keys are null in those rows. */
  cube<U, UQ, K extends ColumnName<U & UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Nullable<Picked<U, UQ, K>>> {
    return this.#group("cube", names, "CUBE");
  }

  /** Aggregates all rows into one. */
  agg<S extends Selection>(aggregates: (c: Columns<T & Q>) => S): DataFrame<Selected<S>> {
    return this.#group<object, unknown>("agg", [], "").agg(aggregates) as never;
  }

  /**
   * Sorts in ascending order by the named columns, with nulls first. The order lasts through projections, filters, `limit`,
   * `offset`, `rdd` and `write`.
   */
  orderBy(...names: ColumnName<T & Q>[]): DataFrame<T, Q>;
  /** Sorts by expressions. Nulls come first when ascending and last when descending, unless a key says otherwise. */
  orderBy(keys: (c: Columns<T & Q>) => SortKey | readonly SortKey[]): DataFrame<T, Q>;
  orderBy(...args: unknown[]): DataFrame<T, Q> {
    let keys: SortKey[];
    if (typeof args[0] === "function" && args.length === 1) {
      keys = [evaluate(args[0], "orderBy")].flat() as SortKey[];
    } else {
      requireNames(args, "orderBy");
      keys = args.map((name) => namedColumn(name));
    }
    if (keys.length === 0) throw new VolleyError("INVALID_ARGUMENT", "orderBy takes at least one column");
    const nodes = keys
      .map(orderKeyOf)
      .map(({ value, direction }) => template([call("sort_key", value)], (sql) => `${sql} ${direction}`));
    return this.#derive("orderBy", (input, builder) =>
      frames.withWiderRows(input, nodes, builder, (rows, keys) => ({
        kind: "sort",
        input: rows,
        keys,
        columns: rows.columns,
      })),
    );
  }

  /** Keeps the first `n` rows. */
  limit(n: number): DataFrame<T, Q> {
    requireInteger(n, "limit", "the number of rows", 0);
    return this.#limit("LIMIT", n);
  }

  /** Skips the first `n` rows. */
  offset(n: number): DataFrame<T, Q> {
    requireInteger(n, "offset", "the number of rows", 0);
    // `OFFSET 0` would end a stage.
    return n === 0 ? this.#derive("offset", (input) => input) : this.#limit("OFFSET", n);
  }

  /** Appends the rows of the other DataFrames, and keeps duplicates. Columns are matched by name. */
  union<R extends SameColumns<T, R>>(
    other: DataFrame<R>,
    ...more: DataFrame<R>[]
  ): DataFrame<{ [K in keyof T]: T[K] | R[K & keyof R] }> {
    let united = this.#setOperation<{ [K in keyof T]: T[K] | R[K & keyof R] }, unknown>("union", "UNION ALL", other);
    for (const next of more) united = united.#setOperation("union", "UNION ALL", next);
    return united;
  }

  /**
   * The same as `union`. With `allowMissingColumns`, a column that only one side has is null in the rows of the other.
   *
   * @example january.unionByName(february, { allowMissingColumns: true })
   * @see Spark's `Dataset.unionByName`
   */
  unionByName<L, R>(
    this: DataFrame<L>,
    other: DataFrame<R>,
    options: { readonly allowMissingColumns: true },
  ): DataFrame<UnitedByName<L, R>>;
  /** The same as `union`: both sides must have the same columns. */
  unionByName<R extends SameColumns<T, R>>(
    other: DataFrame<R>,
    options?: { readonly allowMissingColumns?: boolean | undefined },
  ): DataFrame<{ [K in keyof T]: T[K] | R[K & keyof R] }>;
  unionByName<R>(other: DataFrame<R>, options: { readonly allowMissingColumns?: boolean | undefined } = {}): unknown {
    checkOptions(options, "unionByName", ["allowMissingColumns"]);
    const { allowMissingColumns = false } = options;
    if (typeof allowMissingColumns !== "boolean")
      throw invalidArgument("unionByName", "true or false as allowMissingColumns", allowMissingColumns);
    if (!allowMissingColumns) return this.#setOperation("unionByName", "UNION ALL", other);
    return this.#setOperation("unionByName", "UNION ALL BY NAME", other);
  }

  /** Returns the distinct rows that both DataFrames have. Columns are matched by name, and null equals null. */
  intersect<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<T, Q> {
    return this.#setOperation("intersect", "INTERSECT", other);
  }

  /** Like `intersect`, but returns each row as often as the side with fewer copies has it. */
  intersectAll<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<T, Q> {
    return this.#setOperation("intersectAll", "INTERSECT ALL", other);
  }

  /** Returns the distinct rows that the other DataFrame does not have. Columns are matched by name. */
  except<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<T, Q> {
    return this.#setOperation("except", "EXCEPT", other);
  }

  /** Like `except`, but each row of the other DataFrame removes only one copy. */
  exceptAll<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<T, Q> {
    return this.#setOperation("exceptAll", "EXCEPT ALL", other);
  }

  // --- Caching and views ---------------------------------------------------------------------------------------------

  /** Calls `persist` with `MEMORY_AND_DISK`. */
  cache(): this {
    return this.persist();
  }

  /**
   * Stores the rows on the executors, as compressed Parquet, when the next action needs them. Returns this DataFrame.
   *
   * @throws STORAGE_LEVEL_SET if a different level is already set; call `unpersist` first
   */
  persist(level: StorageLevel = StorageLevel.MEMORY_AND_DISK): this {
    if (!Object.values(StorageLevel).includes(level)) throw invalidArgument("persist", "a StorageLevel", level);
    if (level === StorageLevel.NONE && this.#cache === undefined) return this;
    const cache = this.#cache ?? new Cache(this.node, level);
    if (cache.level !== level) {
      const advice = `await unpersist() before setting ${level.name}`;
      throw new VolleyError(
        "STORAGE_LEVEL_SET",
        `this DataFrame already has the storage level ${cache.level.name}; ${advice}`,
      );
    }
    this.#cache = cache;
    this.node.cached = ({ action }) => cache.table(action);
    return this;
  }

  /**
   * Removes the cached rows. Later actions compute them again. If the rows come from a `udf`, the DataFrames that were derived
   * before the call compute them from the same variables and files as before.
   */
  async unpersist(): Promise<this> {
    const cache = this.#cache;
    this.#cache = undefined;
    if (cache?.keepsVariables) this.#replaceNode();
    this.node.cached = undefined;
    await cache?.release();
    return this;
  }

  /** Leaves the present node, with its cache, to the DataFrames that were derived from it. */
  #replaceNode(): void {
    const { views } = this.session;
    const node = { ...this.node };
    for (const [name, view] of views) {
      if (view === this.node) views.set(name, node);
    }
    this.node = node;
  }

  /** Names this DataFrame for the SQL text of its session. Names are not case-sensitive. */
  createOrReplaceTempView(name: string): void {
    requireNames([name], "createOrReplaceTempView");
    this.session.views.set(name.toLowerCase(), this.node);
  }

  // --- Actions -------------------------------------------------------------------------------------------------------

  /**
   * Returns all rows as plain objects, with keys in the order of the columns.
   *
   * @throws SQL_PARSE, SQL_ANALYSIS or SQL_UNSUPPORTED for an invalid query, as every action does
   * @throws SQL_EXECUTION, SQL_UNSAFE_INTEGER, FILE_NOT_FOUND, FILE_DAMAGED, USER_FUNCTION_FAILED or CANCELLED
   */
  async collect<const O extends RowOptions = RowOptions>(options?: O): Promise<RowWith<T, O>[]> {
    return this.#collect("collect", options);
  }

  /** Returns the first `n` rows. */
  async take<const O extends RowOptions = RowOptions>(n: number, options?: O): Promise<RowWith<T, O>[]> {
    requireInteger(n, "take", "the number of rows", 0);
    return this.limit(n).#collect("take", options);
  }

  /**
   * Returns the first row.
   *
   * @throws EMPTY_COLLECTION if there are no rows
   */
  async first<const O extends RowOptions = RowOptions>(options?: O): Promise<RowWith<T, O>> {
    const site = new CallSite("first");
    const [row] = await this.limit(1).#collect<RowWith<T, O>>("first", options);
    if (row !== undefined) return row;
    throw withCallSite(new VolleyError("EMPTY_COLLECTION", "first was called on a DataFrame without rows"), site);
  }

  /**
   * Yields the rows in order. Like `RDD.toLocalIterator`, it computes a few partitions ahead of the reader, and leaving the
   * loop cancels them.
   *
   * @example for await (const row of orders.toLocalIterator()) console.log(row)
   */
  toLocalIterator<const O extends RowOptions = RowOptions>(
    options?: O,
  ): AsyncGenerator<RowWith<T, O>, void, undefined> {
    const site = new CallSite("toLocalIterator");
    const { bigints, signal } = rowOptions(options, site.operator);
    const closed = new AbortController();
    const stopped = signal === undefined ? closed.signal : AbortSignal.any([signal, closed.signal]);
    const start = () =>
      this.session.run(this.node, { site, signal: stopped }, (query) =>
        query.rows(bigints, (rdd: RDD<RowWith<T, O>>) => rdd.toLocalIterator({ signal: stopped }), { keepsRdd: true }),
      );
    const rows = (async function* () {
      try {
        yield* await start();
      } catch (error) {
        if (!closed.signal.aborted) throw withCallSite(error, site);
      }
    })();
    // A stream that is destroyed calls this while `next` is pending, and it would wait for that job.
    const close = rows.return.bind(rows);
    rows.return = (value) => {
      closed.abort();
      return close(value);
    };
    return rows;
  }

  /**
   * Runs all stages but the last, and resolves with an RDD of the rows. Each action on the RDD runs that last stage. A save
   * keeps the column types of rows that no function has replaced, as it does for `parquetFile`.
   */
  async rdd<const O extends RowOptions = RowOptions>(options?: O): Promise<RDD<RowWith<T, O>>> {
    const { bigints, signal } = rowOptions(options, "rdd");
    return this.#run("rdd", { signal }, (query) =>
      query.rows(
        bigints,
        (rdd: RDD<RowWith<T, O>>) => declareRowType(rdd, () => valueTypeOf(structType(query.withBigintSums().columns))),
        { keepsRdd: true },
      ),
    );
  }

  /** Returns the number of rows. */
  async count(options: ActionOptions = {}): Promise<number> {
    checkOptions(options, "count", ["signal"]);
    const { count: countAtOnce, cached, origin } = this.node;
    if (countAtOnce !== undefined && cached === undefined) {
      const call = { site: new CallSite("count"), signal: options.signal };
      const known = await this.session.perform(String(origin), call, countAtOnce);
      if (known !== undefined) return known;
    }
    const [row] = await this.agg(() => ({ count: count() })).#collect<{ count: number }>("count", options);
    return (row as { count: number }).count;
  }

  /**
   * Returns the values of a numeric column at the given fractions, without null and NaN, or `[]` if it has no others. They
   * are exact, which is within every `relativeError`, and one task needs memory for the whole column.
   *
   * @example const [median] = await orders.approxQuantile("total", [0.5], 0.01)
   */
  approxQuantile(
    name: ColumnName<T & Q>,
    fractions: readonly number[],
    relativeError: number,
    options?: ActionOptions,
  ): Promise<number[]>;
  /** Returns the values for each of several columns. */
  approxQuantile(
    names: readonly ColumnName<T & Q>[],
    fractions: readonly number[],
    relativeError: number,
    options?: ActionOptions,
  ): Promise<number[][]>;
  async approxQuantile(
    given: unknown,
    fractions: readonly number[],
    relativeError: number,
    options: ActionOptions = {},
  ): Promise<unknown> {
    const names: unknown[] = [given].flat();
    requireNames(names, "approxQuantile", 1);
    checkOptions(options, "approxQuantile", ["signal"]);
    if (!(relativeError >= 0)) throw invalidArgument("approxQuantile", "a relative error of at least 0", relativeError);
    const wanted = [requireFractions(fractions, "approxQuantile")].flat();
    const frame = this.#derive("approxQuantile", (input, builder) => quantiles(input, names, wanted, builder), null);
    const [row] = await frame.#collect<{ lists: number[][] }>("approxQuantile", options);
    return Array.isArray(given) ? row?.lists : row?.lists[0];
  }

  /**
   * Returns whether there are no rows. It stops reading at the first one.
   *
   * @example if (await rejected.isEmpty()) console.log("all rows are valid")
   */
  async isEmpty(options: ActionOptions = {}): Promise<boolean> {
    checkOptions(options, "isEmpty", ["signal"]);
    const counted = this.limit(1).agg(() => ({ count: count() }));
    const [row] = await counted.#collect<{ count: number }>("isEmpty", options);
    return row?.count === 0;
  }

  /**
   * Returns all rows as an `apache-arrow` table. Columns have the Arrow types of their SQL types, and decimals keep all
   * digits. Timestamps have milliseconds, like a Date, and 128-bit integers must fit in 64 bits.
   */
  async toArrow(options: ActionOptions = {}): Promise<Arrow.Table> {
    return this.#run("toArrow", options, async (query) => {
      const schema = arrowSchema(requirePeer<typeof Arrow>("apache-arrow", "toArrow"), query.columns);
      return query.withExactValues().rows(true, (rdd) => rdd.toArrow({ schema, signal: options.signal }));
    });
  }

  /** Prints the first `n` rows as a table. Values are DuckDB's text, with whole numbers as in JavaScript, cut to 40 characters. */
  show(n?: number, options?: ActionOptions): Promise<void>;
  /** Prints the first 20 rows as a table. */
  show(options: ActionOptions): Promise<void>;
  async show(first: number | ActionOptions = 20, second: ActionOptions = {}): Promise<void> {
    const [n, options] = isRecord(first) ? [20, first as ActionOptions] : [first, second];
    if (isRecord(first) && Object.keys(second).length > 0) throw invalidArgument("show", "one options object", second);
    requireInteger(n, "show", "the number of rows", 0);
    // Unlike a row, a table can have two columns of one name.
    let labels: string[] = [];
    const asStrings = this.limit(n + 1).#derive("show", (input) => {
      const items = itemsOf(input).filter(({ isHidden }) => !isHidden);
      labels = items.map(({ name }) => name);
      return project(
        input,
        items.map(({ value }, index) => ({ name: `c${index}`, value: template([value], displayedText) })),
      );
    });
    await asStrings.#run("show", options, async (query) => {
      const rows = await query.rows(false, (rdd: RDD<Record<string, string | null>>) => rdd.collect(options));
      const names = query.columns.map(({ name }) => name);
      const cells = rows.map((row) => names.map((name) => row[name] ?? null));
      console.log(formatTable(labels, cells, n));
    });
  }

  /** Returns the names of the columns, and their types as DuckDB's `DESCRIBE` writes them. */
  async schema(options: ActionOptions = {}): Promise<{ name: string; type: string }[]> {
    return this.#run("schema", options, (query) => query.schema(), true);
  }

  /**
   * Returns the names of the columns.
   *
   * @example for (const name of await orders.columns()) console.log(name)
   */
  async columns<U>(this: DataFrame<U>, options: ActionOptions = {}): Promise<ColumnName<U>[]> {
    return this.#run("columns", options, async (query) => query.columns.map(({ name }) => name as ColumnName<U>), true);
  }

  /**
   * Prints the columns and their nested fields as a tree, with DuckDB's names of the types.
   *
   * @example await orders.printSchema()
   */
  async printSchema(options: ActionOptions = {}): Promise<void> {
    console.log(await this.#run("printSchema", options, async (query) => schemaTree(query.columns), true));
  }

  /**
   * Returns the stages of the query as text, without running them. The first line says whether it is distributed. A line
   * with the word `Fallback` marks each part that
   * has to run in a single task, and says why. Joins and sorts are shown as estimated; measured sizes may change them.
   */
  async explain(options: ActionOptions = {}): Promise<string> {
    return this.#run("explain", options, (query) => query.explain(), true);
  }

  /** Makes `console.log` print the names of the columns. Those of files and of SQL text are known after an action. */
  [Symbol.for("nodejs.util.inspect.custom")](): string {
    const { names } = this.node;
    return `DataFrame [${names?.join(", ") ?? "the columns are known after an action, such as await df.schema()"}]`;
  }

  /** Saves the rows as files. */
  get write(): DataFrameWriter<T> {
    return new DataFrameWriter(this.session, this.node);
  }

  #run<R>(
    method: string,
    options: ActionOptions,
    use: (query: BoundQuery) => Promise<R>,
    isDryRun = false,
  ): Promise<R> {
    checkOptions(options, method, ["signal"]);
    return this.session.run(this.node, { site: new CallSite(method), signal: options.signal, isDryRun }, use);
  }

  #collect<R>(method: string, options: RowOptions | undefined): Promise<R[]> {
    const { bigints, signal } = rowOptions(options, method);
    return this.#run(method, { signal }, (query) => query.rows(bigints, (rdd: RDD<R>) => rdd.collect({ signal })));
  }

  /** `names` are those of the result's columns, or null if they are not known. By default they are unchanged. */
  #derive<U, UQ = unknown>(
    method: string,
    build: Build,
    names: frames.Names | null = this.node.names,
    others: readonly QueryNode[] = [],
  ): DataFrame<U, UQ> {
    const { session, node } = this;
    return new DataFrame(session, {
      site: new CallSite(method),
      names: names ?? undefined,
      origin: node,
      inputs: () => [node, ...others],
      plansInputsApart: method === "repartition",
      build: async (builder) => build(await builder.resolve(node), builder),
    });
  }

  /** Runs a callback that may enumerate the columns. The check fails if it has seen other names than an action finds. */
  #selection(method: string, callback: unknown): [[string, Column][], Check] {
    let listed: frames.Names;
    const list = () => {
      listed = this.node.names;
      return listed;
    };
    const [columns, checkUnused] = trackColumns(method, "columns", () => selectionOf(callback, method, list));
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

  #withColumns<U, UQ>(method: string, columns: readonly (readonly [string, Column])[], check: Check): DataFrame<U, UQ> {
    const added = columns.map(([name]) => name);
    const build: Build = async (input, builder) => {
      await check(input, builder);
      requireDistinct(added);
      return frames.withItems(input, await frames.bindItems(columns, input, builder));
    };
    const { names } = this.node;
    const byLowerCase = names && new Map([...names, ...added].map((name) => [name.toLowerCase(), name]));
    return this.#derive(method, build, byLowerCase && [...byLowerCase.values()]);
  }

  /** `required` are the columns that must exist. */
  #rename<U, UQ>(
    method: string,
    pairs: readonly (readonly [string, string])[],
    required: readonly string[],
  ): DataFrame<U, UQ> {
    const build: Build = (input) => {
      for (const name of required) {
        if (matchingColumns(input.columns, name).length === 0) throw missingColumn(input.columns, name);
      }
      return frames.rename(input, pairs);
    };
    const known = this.node.names;
    const renamed = (old: string) => pairs.reduce((name, [from, to]) => (sameName(name, from) ? to : name), old);
    const isPlain =
      frames.plainNames(
        pairs.map(([from]) => from),
        known,
      ) !== undefined;
    return this.#derive(method, build, (isPlain && known?.map(renamed)) || null);
  }

  #limit(clause: LimitFrame["clause"], count: number): DataFrame<T, Q> {
    return this.#derive(clause.toLowerCase(), (input) => ({
      kind: "limit",
      input,
      clause,
      count,
      columns: input.columns,
    }));
  }

  #combine<U, UQ>(
    method: string,
    other: unknown,
    build: (left: Frame, right: Frame, builder: QueryBuilder) => Frame | Promise<Frame>,
    namesOf = (left: frames.Names, _right: frames.Names) => left,
  ): DataFrame<U, UQ> {
    const node = nodeOf(other, this.session, method);
    return this.#derive(
      method,
      async (left, builder) => build(left, await builder.resolve(node), builder),
      namesOf(this.node.names, node.names) ?? null,
      [node],
    );
  }

  #setOperation<U, UQ>(method: string, operator: SetFrame["operator"], other: unknown): DataFrame<U, UQ> {
    return this.#combine(
      method,
      other,
      (left, right, builder) => setOperation(method, operator, [left, right], builder),
      operator === "UNION ALL BY NAME" ? unitedNames : undefined,
    );
  }

  #group<Keys, KeysQ>(
    method: string,
    names: readonly string[],
    grouping: AggregateFrame["grouping"],
  ): GroupedData<T & Q, Keys, KeysQ> {
    requireNames(names, method);
    return new GroupedData((aggregates, pivoted) => {
      const [columns, checkUnused] = trackColumns("agg", "columns", () => selectionOf(aggregates, "agg"));
      if (pivoted !== undefined && grouping !== "")
        throw new VolleyError("INVALID_ARGUMENT", `pivot follows groupBy, not ${method}`);
      const build: Build = async (rows, builder) => {
        const input = await frames.withComparableKeys(rows, names, builder);
        await checkUnused(scopeOf(input), builder);
        const items = await frames.bindItems(columns, input, builder);
        if (pivoted === undefined) return frames.aggregate(input, frames.itemsNamed(input, names), items, grouping);
        const { column, values } = pivoted;
        const found =
          values === undefined ? await findPivot(this.node, column, builder) : { column, values, isText: false };
        return pivot(input, names, found, items, builder);
      };
      const keys = pivoted === undefined ? frames.plainNames(names, this.node.names) : undefined;
      return this.#derive("agg", build, keys === undefined ? null : [...keys, ...columns.map(([name]) => name)]);
    });
  }
}

/** The row types that have the columns of `T` and no others. Numbers, strings and so on must stay what they are. */
export type SameColumns<T, R> = string extends keyof T | keyof R
  ? unknown
  : { [K in keyof T]: Widened<T[K]> } & { [K in Exclude<keyof R, keyof T>]: never };

/** The row type after `unnest`. The fields of a struct that may be null may be null too. */
export type Unnested<T, K extends keyof T> = string extends keyof T
  ? T
  : Simplify<Omit<T, K> & { [F in keyof NonNullable<T[K]>]: NonNullable<T[K]>[F] | NullIn<T[K]> }>;

/** The row type of a union in which each side may lack columns of the other. */
export type UnitedByName<L, R> = {
  [K in keyof L | keyof R]: (K extends keyof L ? L[K] : null) | (K extends keyof R ? R[K] : null);
};

/** A column type that also allows null and other literals. */
export type Widened<V> = [V] extends [null] ? unknown : Widen<V> | (V extends bigint ? bigint : never) | null;

/** @internal Returns the DataFrame of the aggregates that a callback selects. */
type Aggregate = (
  aggregates: unknown,
  pivoted?: { readonly column: string; readonly values: readonly PivotValue[] | undefined },
) => DataFrame<never>;

/** Rows that are grouped by the columns of `Keys`. The keys come first in the result. */
export class GroupedData<T, Keys, Q = unknown> {
  readonly #aggregate: Aggregate;

  /** @internal */
  constructor(aggregate: Aggregate) {
    this.#aggregate = aggregate;
  }

  /**
   * Returns one row per group, with the keys and the given aggregates.
   *
   * @example orders.groupBy("country").agg((c) => ({ n: count(), revenue: sum(c.total) }))
   */
  agg<S extends Selection>(aggregates: (c: Columns<T>) => S): DataFrame<Simplify<Keys & Selected<S>>, Q> {
    return this.#aggregate(aggregates) as never;
  }

  /** Returns one row per group, with the keys and the number of rows as `count`. */
  count(): DataFrame<Simplify<Keys & { count: number }>, Q> {
    return this.#aggregate(() => ({ count: count() })) as never;
  }

  /**
   * Turns each value of a column into a column of the result. Without `values`, every action first runs a query for
   * them, and fails with `SQL_ANALYSIS` if there are more than 1,000.
   *
   * @example orders.groupBy("id").pivot("country", ["FR", "DE"]).agg((c) => ({ total: sum(c.total) }))
   * @see Spark's `RelationalGroupedDataset.pivot`
   */
  pivot(column: ColumnName<T>, values?: readonly PivotValue[]): PivotedData<T, Keys> {
    requireNames([column], "pivot");
    const isValue = (value: unknown) =>
      value === null || ["string", "number", "bigint", "boolean"].includes(typeof value);
    if (values !== undefined && !(Array.isArray(values) && values.length > 0 && values.every(isValue)))
      throw invalidArgument("pivot", "an array of strings, numbers, booleans or null as values", values);
    const pivoted = { column, values: values && [...values] };
    return new PivotedData((aggregates) => this.#aggregate(aggregates, pivoted));
  }
}

/**
 * Groups whose aggregates become one column for each value of a pivot column. A group without that value has null.
 * As in Spark, if an aggregate is not a number or a boolean, that group has the aggregates of no rows, such as 0 and `[]`.
 */
export class PivotedData<T, Keys> {
  readonly #aggregate: Aggregate;

  /** @internal */
  constructor(aggregate: Aggregate) {
    this.#aggregate = aggregate;
  }

  /** The columns are named like the values. With several aggregates, the names are `<value>_<aggregate>`. */
  agg(aggregates: (c: Columns<T>) => Selection): DataFrame<Keys & Row> {
    return this.#aggregate(aggregates) as never;
  }

  /** Counts the rows of each group and value. */
  count(): DataFrame<Keys & Row> {
    return this.#aggregate(() => ({ count: count() })) as never;
  }
}

/** Returns the definition of a DataFrame that is used in a query of `session`. */
export function nodeOf(frame: unknown, session: SessionState, method: string): QueryNode {
  if (!(frame instanceof DataFrame)) throw invalidArgument(method, "a DataFrame", frame);
  if (frame.session.context === session.context) return frame.node;
  throw new VolleyError("INVALID_ARGUMENT", `${method}: the DataFrames belong to different contexts`);
}

function subsetOf(options: object, method: string): string[] | undefined {
  checkOptions(options, method, ["subset"]);
  if (!("subset" in options) || options.subset === undefined) return undefined;
  return nameList(options.subset, method, 1);
}

/** Returns one name, or an array of at least `least` names, as a new array. */
function nameList(given: unknown, method: string, least: number): string[] {
  const names: unknown[] = [given].flat();
  requireNames(names, method, least);
  return names;
}

function unknownColumns(): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    "the columns cannot be listed or spread here, because only an action finds their names. Use withColumns to keep " +
      "all columns, drop to remove some, or await columns() for the names",
  );
}

/** Any name is a column, because the names may not be known until an action runs. `list` returns them if they are. */
export function columnsOf(side?: string, list = (): frames.Names => undefined): object {
  const get = (_: object, name: string | symbol) => (typeof name === "string" ? namedColumn(name, side) : undefined);
  const ownKeys = () => {
    const names = list();
    if (names === undefined) throw unknownColumns();
    return [...new Set(names)];
  };
  return new Proxy({}, { get, ownKeys, getOwnPropertyDescriptor: () => ({ enumerable: true, configurable: true }) });
}

function evaluate(callback: unknown, method: string, list?: () => frames.Names): unknown {
  if (typeof callback !== "function")
    throw invalidArgument(method, "a function of the columns, such as (c) => c.total", callback);
  refuseIgnoredDefaults(callback, method, "rows");
  return callback(columnsOf(undefined, list));
}

function selectionOf(callback: unknown, method: string, list?: () => frames.Names): [string, Column][] {
  const selection = evaluate(callback, method, list);
  if (!isRecord(selection) || selection instanceof Column) {
    throw invalidArgument(
      method,
      "a function that returns named columns, such as (c) => ({ total: c.total })",
      selection,
    );
  }
  requireNames(Object.keys(selection), method, 1);
  return Object.entries(selection).map(([name, column]) => [name, requireColumn(column, method)]);
}

function rowOptions(
  given: RowOptions | undefined,
  method: string,
): { bigints: boolean; signal: AbortSignal | undefined } {
  const options = given === undefined ? {} : given;
  checkOptions(options, method, ["bigints", "signal"]);
  const { bigints = false, signal } = options;
  if (typeof bigints !== "boolean") throw invalidArgument(method, "a boolean as bigints", bigints);
  return { bigints, signal };
}
