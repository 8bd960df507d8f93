import type * as Arrow from "apache-arrow";
import { type ActionOptions, type RDD, StorageLevel, VolleyError } from "volley";
import { CallSite, checkOptions, requirePeer, withCallSite } from "volley/extend";
import { formatTable, requireInteger } from "volley/internal";
import { declareRowType, isRecord } from "volley/schema";
import { displayedText } from "../base/sql-text.js";
import { Cache } from "../execution/cache.js";
import type { QueryBuilder, QueryNode } from "../execution/query-builder.js";
import { call, template } from "../expression/node.js";
import { itemsOf } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import type { Frame, LimitFrame, SetFrame } from "../frame/node.js";
import { arrowSchema } from "../types/arrow-schema.js";
import { structType } from "../types/sql-type.js";
import { valueTypeOf } from "../types/value-types.js";
import type { Columns, GroupKey, KeyColumns } from "./argument-types.js";
import { invalidArgument, requireFractions, requireNames } from "./arguments.js";
import { BaseDataFrame, type Build } from "./base-data-frame.js";
import { type Column, type OneOrList, orderKeyOf, type SortKey, type Widen } from "./column.js";
import { evaluate, keysOf, namesOf } from "./column-arguments.js";
import { inputFilesOf } from "./file-names.js";
import { count } from "./functions/aggregate.js";
import type { GroupedData } from "./grouped-data.js";
import { withFieldColumns } from "./named-fields.js";
import { partitioned, partitionedLike, repartition } from "./partitioning.js";
import * as frames from "./projections.js";
import { recordCall } from "./recorded-calls.js";
import type { FieldPathName, FrameKind, Nullable, Picked, Row, WithBigints } from "./row-types.js";
import { type Fraction, fractionOfStratum, randomRows, rowsWithDraw } from "./sampling.js";
import { setOperation, unitedNames } from "./set-operations.js";
import { describeColumns, type PivotValue, quantiles, requireStatistics } from "./summaries.js";
import { DataFrameWriter } from "./writer.js";

/** The options of the actions that return rows. */
export interface RowOptions extends ActionOptions {
  /** Returns integers wider than 32 bits as bigints. Otherwise one beyond 2^53 is `SQL_UNSAFE_INTEGER`. */
  readonly bigints?: boolean | undefined;
}

/** The type of the rows that an action returns with the options `O`. */
export type RowWith<T, O> = O extends { readonly bigints: true } ? WithBigints<T> : T;

/** An argument of `orderBy`: a name, a column, an order, or a list of those. */
export type SortKeys<T> = OneOrList<SortKey<FieldPathName<T>>>;

/** @internal The DataFrame that has cached a definition, for the statements that know it only as a view. */
export const nodeToCached = new WeakMap<QueryNode, { cache(): unknown; unpersist(): Promise<unknown> }>();

/** Makes the methods of `BaseDataFrame` return a `DataFrame`. */
export interface BatchKind extends FrameKind {
  /** The class, with its type arguments. */
  readonly frame: DataFrame<this["row"], this["qualifiers"]>;
}

/** The options of `show`. */
export interface ShowOptions extends ActionOptions {
  /** Whether to cut values to 40 characters. The default is true. */
  readonly truncate?: boolean | undefined;
}

/**
 * An immutable, lazy table with rows of type `T`. Transformations return a new DataFrame. Only actions read files and
 * report errors of SQL. `Q` has the columns under their qualified names, such as `s.price` after `alias("s")`. See
 * docs/libraries/sql.md.
 *
 * @example await orders.where((c) => c.total.gt(10)).groupBy("country").agg((c) => ({ revenue: sum(c.total) })).show()
 * @see Spark's Dataset
 */
export class DataFrame<T = Row, Q = unknown> extends BaseDataFrame<BatchKind, T, Q> {
  #cache: Cache | undefined;

  /** It is false. */
  get isStreaming(): boolean {
    return false;
  }

  // --- Transformations -----------------------------------------------------------------------------------------------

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
    return this.#sample("sample", seed, () => fraction);
  }

  /**
   * Keeps each row with the fraction of its value in a column, and no rows of the other values. The keys of an object are
   * text, so use a Map for numbers. The seed works as in `sample`.
   *
   * @example orders.sampleBy("country", { FR: 0.5, DE: 0.1 }, 42)
   */
  sampleBy(
    name: FieldPathName<T & Q>,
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
    return this.#sample("sampleBy", seed, (input, builder) => fractionOfStratum(input, name, strata, builder));
  }

  #sample(
    method: string,
    seed: number | undefined,
    fractionOf: (input: Frame, builder: QueryBuilder) => Fraction,
  ): DataFrame<T, Q> {
    if (seed === undefined)
      return this.derive(method, (input, builder) => randomRows(input, fractionOf(input, builder)));
    requireInteger(seed, method, "the seed", Number.MIN_SAFE_INTEGER);
    const build = (input: Frame, builder: QueryBuilder) =>
      rowsWithDraw(input, { seed, from: 0, to: fractionOf(input, builder) }, builder);
    return this.derive(method, build, this.node.names, [this.node]);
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
    const stored = this.derive<T, Q>("randomSplit", (input) => input).cache();
    stored.node.copyOf = this.node;
    recordCall(stored.node, "cache", [this]);
    return weights.map((_, index) => {
      const range = { seed, from: sumTo(index) / sumTo(weights.length), to: sumTo(index + 1) / sumTo(weights.length) };
      const part = stored.derive("randomSplit", (input, builder) => rowsWithDraw(input, range, builder));
      recordCall(part.node, "randomSplit", [this, weights, seed, index]);
      return part;
    });
  }

  /**
   * Returns the rows `count`, `mean`, `stddev`, `min` and `max`, as text, for the named columns or else for all numeric and
   * text columns. The column `summary` has the name of each row.
   *
   * @example await orders.describe("total").show()
   * @see Spark's `Dataset.describe`
   */
  describe(...columns: OneOrList<FieldPathName<T & Q>>[]): DataFrame<Record<string, string | null>> {
    const names = namesOf(columns, "describe");
    return this.derive(
      "describe",
      (input, builder) =>
        describeColumns(withFieldColumns(input, names), names, ["count", "mean", "stddev", "min", "max"], builder),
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
    return this.derive("summary", (input, builder) => describeColumns(input, [], chosen, builder), null);
  }

  /** Shuffles the rows into `numPartitions` partitions, by a hash of the columns or else evenly. */
  repartition(numPartitions: number, ...columns: OneOrList<FieldPathName<T & Q> | Column<unknown>>[]): DataFrame<T, Q>;
  /** Shuffles by a hash of the columns, into the session's `shufflePartitions` or else the context's default parallelism. */
  repartition(...columns: OneOrList<FieldPathName<T & Q> | Column<unknown>>[]): DataFrame<T, Q>;
  repartition(...args: unknown[]): unknown {
    const { settings, context } = this.session;
    const hasCount = typeof args[0] !== "string" && typeof args[0] !== "object";
    if (hasCount) requireInteger(args[0] as number, "repartition", "the number of partitions", 1);
    const keys = keysOf(args.slice(hasCount ? 1 : 0), "repartition");
    return this.derive("repartition", (input, builder) => {
      const count = hasCount ? (args[0] as number) : (settings.shufflePartitions ?? context.defaultParallelism);
      return repartition(input, count, keys, builder);
    });
  }

  /**
   * Joins neighboring partitions until there are at most `numPartitions`, and keeps the order of the rows.
   *
   * @example orders.orderBy("total").coalesce(1)
   */
  coalesce(numPartitions: number): DataFrame<T, Q> {
    requireInteger(numPartitions, "coalesce", "the number of partitions", 1);
    const partitioning = { count: numPartitions, keys: [], coalesces: true };
    return this.derive("coalesce", (input, builder) => partitioned(input, partitioning, builder));
  }

  /** Gives each partition a range of the keys, as `orderBy` does. There are at most `numPartitions`, if that is given. */
  repartitionByRange(numPartitions: number, ...keys: SortKeys<T & Q>[]): DataFrame<T, Q>;
  /** The same as `orderBy`. */
  repartitionByRange(...keys: SortKeys<T & Q>[]): DataFrame<T, Q>;
  repartitionByRange(first: unknown, ...others: unknown[]): unknown {
    if (typeof first === "number") return this.orderBy(...(others as never[])).coalesce(first);
    return this.orderBy(first as never, ...(others as never[]));
  }

  /** Groups by each prefix of the named columns, down to the grand total. The other keys are null in those rows. */
  rollup<U, UQ, K extends FieldPathName<U & UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Nullable<Picked<U, UQ, K>>>;
  /** Also takes the computed keys of `groupBy`. */
  rollup<U, UQ, const Keys extends readonly GroupKey<U & UQ>[]>(
    this: DataFrame<U, UQ>,
    ...keys: Keys
  ): GroupedData<U & UQ, Nullable<KeyColumns<U, UQ, Keys>>>;
  rollup(...keys: unknown[]): unknown {
    return this.group("rollup", keys, "ROLLUP");
  }

  /** Groups by each subset of the named columns. The other keys are null in those rows. */
  cube<U, UQ, K extends FieldPathName<U & UQ>>(
    this: DataFrame<U, UQ>,
    ...names: K[]
  ): GroupedData<U & UQ, Nullable<Picked<U, UQ, K>>>;
  /** Also takes the computed keys of `groupBy`. */
  cube<U, UQ, const Keys extends readonly GroupKey<U & UQ>[]>(
    this: DataFrame<U, UQ>,
    ...keys: Keys
  ): GroupedData<U & UQ, Nullable<KeyColumns<U, UQ, Keys>>>;
  cube(...keys: unknown[]): unknown {
    return this.group("cube", keys, "CUBE");
  }

  /**
   * Sorts by names and columns, in ascending order with nulls first unless a key says otherwise. The order lasts through
   * projections, filters, `limit`, `offset`, `rdd` and `write`.
   *
   * @example orders.orderBy("country", desc("total"))
   */
  orderBy(...keys: SortKeys<T & Q>[]): DataFrame<T, Q>;
  /** Takes the keys from a function. */
  orderBy(keys: (c: Columns<T & Q>) => OneOrList<SortKey<never>>): DataFrame<T, Q>;
  orderBy(...keys: unknown[]): unknown {
    return this.derive("orderBy", sortBy(keys, "orderBy"));
  }

  /** The same as `orderBy`. */
  sort(...keys: SortKeys<T & Q>[]): DataFrame<T, Q>;
  /** Takes the keys from a function. */
  sort(keys: (c: Columns<T & Q>) => OneOrList<SortKey<never>>): DataFrame<T, Q>;
  sort(...keys: unknown[]): unknown {
    return this.derive("sort", sortBy(keys, "sort"));
  }

  /** Sorts the rows of each partition that `repartition` or `coalesce` has made. Otherwise it is the same as `orderBy`. */
  sortWithinPartitions(...keys: SortKeys<T & Q>[]): DataFrame<T, Q>;
  /** Takes the keys from a function. */
  sortWithinPartitions(keys: (c: Columns<T & Q>) => OneOrList<SortKey<never>>): DataFrame<T, Q>;
  sortWithinPartitions(...keys: unknown[]): unknown {
    const sort = sortBy(keys, "sortWithinPartitions");
    return this.derive("sortWithinPartitions", async (input, builder) =>
      partitionedLike(input, await sort(input, builder), builder),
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
    return n === 0 ? this.derive("offset", (input) => input) : this.#limit("OFFSET", n);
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

  /** The same as `union`. */
  unionAll<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<{ [K in keyof T]: T[K] | R[K & keyof R] }> {
    return this.#setOperation("unionAll", "UNION ALL", other);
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

  /** The same as `except`. */
  subtract<R extends SameColumns<T, R>>(other: DataFrame<R>): DataFrame<T, Q> {
    return this.#setOperation("subtract", "EXCEPT", other);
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
    nodeToCached.set(this.node, this);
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
    nodeToCached.delete(this.node);
    if (cache?.keepsVariables) this.#replaceNode();
    this.node.cached = undefined;
    await cache?.release();
    return this;
  }

  /**
   * Computes the rows now, and resolves with a cached copy. This DataFrame itself still sees new files.
   *
   * @example const fixed = await orders.localCheckpoint()
   */
  async localCheckpoint(options: ActionOptions = {}): Promise<DataFrame<T, Q>> {
    const copy = this.derive<T, Q>("localCheckpoint", (input) => input).cache();
    recordCall(copy.node, "cache", [this]);
    await copy.run("localCheckpoint", options, async () => undefined);
    return copy;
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

  /** Returns the first row, or null if there is none. */
  head(): Promise<T | null>;
  /** The same as `take`. */
  head(n: number): Promise<T[]>;
  async head(n?: number): Promise<unknown> {
    return n === undefined ? ((await this.take(1))[0] ?? null) : this.take(n);
  }

  /** Returns the URIs of the files that its readers list now, as `inputFileName` writes them. It leaves out those of tables. */
  async inputFiles(options: ActionOptions = {}): Promise<string[]> {
    return this.run("inputFiles", options, async (query) => inputFilesOf(query.listings()), true);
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
    return this.run("rdd", { signal }, (query) =>
      query.rows(
        bigints,
        (rdd: RDD<RowWith<T, O>>) => declareRowType(rdd, () => valueTypeOf(structType(query.withBigintSums().columns))),
        { keepsRdd: true },
      ),
    );
  }

  /**
   * Like `rdd`, for a writer that stores text exactly. A value that a number or a Date cannot hold is a bigint or text.
   *
   * @internal
   */
  exactRdd({ signal }: ActionOptions): Promise<RDD<unknown>> {
    const form = { keepsRdd: true, keepsDigits: true };
    return this.run("rdd", { signal }, (query) => query.rows(false, (rdd: RDD<unknown>) => rdd, form));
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
    name: FieldPathName<T & Q>,
    fractions: readonly number[],
    relativeError: number,
    options?: ActionOptions,
  ): Promise<number[]>;
  /** Returns the values for each of several columns. */
  approxQuantile(
    names: readonly FieldPathName<T & Q>[],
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
    const frame = this.derive(
      "approxQuantile",
      (input, builder) => quantiles(withFieldColumns(input, names), names, wanted, builder),
      null,
    );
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
   * Returns all rows as an `apache-arrow` table. Columns have the Arrow types of their SQL types, and decimals and
   * timestamps keep all digits. A VARIANT is text, and 128-bit integers must fit in 64 bits.
   */
  async toArrow(options: ActionOptions = {}): Promise<Arrow.Table> {
    return this.run("toArrow", options, async (query) => {
      const schema = arrowSchema(requirePeer<typeof Arrow>("apache-arrow", "toArrow"), query.columns);
      return query
        .withExactValues()
        .rows(true, (rdd) => rdd.toArrow({ schema, signal: options.signal }), { keepsVariants: false });
    });
  }

  /** Prints the first `n` rows as a table. Values are DuckDB's text, with whole numbers as in JavaScript, cut to 40 characters. */
  show(n?: number, options?: ShowOptions | boolean): Promise<void>;
  /** Prints the first 20 rows as a table. A boolean is the option `truncate`. */
  show(options: ShowOptions | boolean): Promise<void>;
  async show(first: number | ShowOptions | boolean = 20, second: ShowOptions | boolean = {}): Promise<void> {
    const hasCount = typeof first !== "boolean" && !isRecord(first);
    if (!hasCount && (!isRecord(second) || Object.keys(second).length > 0))
      throw invalidArgument("show", "one options object", second);
    const [n, given] = hasCount ? [first as number, second] : [20, first as ShowOptions | boolean];
    const all: ShowOptions = typeof given === "boolean" ? { truncate: given } : given;
    checkOptions(all, "show", ["signal", "truncate"]);
    const { truncate = true, ...options } = all;
    if (typeof truncate !== "boolean") throw invalidArgument("show", "true or false as truncate", truncate);
    requireInteger(n, "show", "the number of rows", 0);
    // Unlike a row, a table can have two columns of one name.
    let labels: string[] = [];
    const asStrings = this.limit(n + 1).derive("show", (input) => {
      const items = itemsOf(input).filter(({ isHidden }) => !isHidden);
      labels = items.map(({ name }) => name);
      return project(
        input,
        items.map(({ value }, index) => ({ name: `c${index}`, value: template([value], displayedText) })),
      );
    });
    await asStrings.run("show", options, async (query) => {
      const rows = await query.rows(false, (rdd: RDD<Record<string, string | null>>) => rdd.collect(options));
      const names = query.columns.map(({ name }) => name);
      const cells = rows.map((row) => names.map((name) => row[name] ?? null));
      console.log(await formatTable(labels, cells, n, truncate));
    });
  }

  /**
   * Returns the stages of the query as text, without running them. The first line says whether it is distributed. A line
   * with the word `Fallback` marks each part that
   * has to run in a single task, and says why. Joins and sorts are shown as estimated; measured sizes may change them.
   */
  async explain(options: ActionOptions = {}): Promise<string> {
    return this.run("explain", options, (query) => query.explain(), true);
  }

  /** Saves the rows as files. */
  get write(): DataFrameWriter<T> {
    return new DataFrameWriter(this.session, this.node);
  }

  /** @internal */
  protected create(node: QueryNode): DataFrame {
    return new DataFrame(this.session, node);
  }

  #collect<R>(method: string, options: RowOptions | undefined): Promise<R[]> {
    const { bigints, signal } = rowOptions(options, method);
    return this.run(method, { signal }, (query) => query.rows(bigints, (rdd: RDD<R>) => rdd.collect({ signal })));
  }

  #limit(clause: LimitFrame["clause"], count: number): DataFrame<T, Q> {
    return this.derive(clause.toLowerCase(), (input) => ({
      kind: "limit",
      input,
      clause,
      count,
      columns: input.columns,
    }));
  }

  #setOperation<U, UQ>(method: string, operator: SetFrame["operator"], other: unknown): DataFrame<U, UQ> {
    return this.combine(
      method,
      other,
      (left, right, builder) => setOperation(method, operator, [left, right], builder),
      operator === "UNION ALL BY NAME" ? unitedNames : undefined,
    );
  }
}

function sortBy(given: readonly unknown[], method: string): Build {
  const keys = given.flatMap((key) => (typeof key === "function" ? evaluate(key, method) : key)) as SortKey[];
  if (keys.length === 0) throw new VolleyError("INVALID_ARGUMENT", `${method} takes at least one column`);
  const nodes = keys
    .map(orderKeyOf)
    .map(({ value, direction }) => template([call("sort_key", value)], (sql) => `${sql} ${direction}`));
  return (input, builder) =>
    frames.withWiderRows(input, nodes, builder, (rows, bound) => ({
      kind: "sort",
      input: rows,
      keys: bound,
      columns: rows.columns,
    }));
}

/** The row types that have the columns of `T` and no others. Numbers, strings and so on must stay what they are. */
export type SameColumns<T, R> = string extends keyof T | keyof R
  ? unknown
  : { [K in keyof T]: Widened<T[K]> } & { [K in Exclude<keyof R, keyof T>]: never };

/** The row type of a union in which each side may lack columns of the other. */
export type UnitedByName<L, R> = {
  [K in keyof L | keyof R]: (K extends keyof L ? L[K] : null) | (K extends keyof R ? R[K] : null);
};

/** A column type that also allows null and other literals. */
export type Widened<V> = [V] extends [null] ? unknown : Widen<V> | (V extends bigint ? bigint : never) | null;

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
