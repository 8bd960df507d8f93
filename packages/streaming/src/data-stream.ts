import { type AsyncOptions, type RDD, type RowSchema, VolleyContext } from "volley";
import { CallSite, checkOptions, type RddLike, userFunctionError } from "volley/extend";
import { checkAsyncOptions, mapValuesAsync, parseDuration, requireAnyFunction, showValue } from "volley/internal";
import type { Row, RowOf, Schema, SqlSession, StoredAs } from "volley/sql";
import { invalidArgument, requireOneOf, requireText } from "./core/arguments.js";
import type { Duration } from "./core/duration.js";
import type { KafkaRow } from "./kafka/frame-columns.js";
import type { KafkaRecord } from "./kafka/read-range.js";
import { KeyedStream, parseTimeToLive, type StateOptions } from "./keyed-stream.js";
import { afterDelay, deduplicate, deduplicateWithinWatermark } from "./operators/deduplicate.js";
import { assignEventTime, type RowFunction, type Timed } from "./operators/event-time.js";
import { intervalJoin } from "./operators/join.js";
import type { TableRow } from "./operators/table-changes.js";
import { tableJoin } from "./operators/table-join.js";
import { requireOrder } from "./query/row-order.js";
import { type Parents, type SourceNode, type StreamNode, withoutEventTime } from "./query/stream-plan.js";
import { type StreamingQuery, startQuery } from "./query/streaming-query.js";
import { parseWatermarkOptions, type WatermarkOptions } from "./query/watermark-options.js";
import { parseWriteOptions, type WriteStreamOptions } from "./query/write-options.js";
import { CustomSourceAdapter } from "./sources/custom-source.js";
import { returnedRdd } from "./sources/returned-rdd.js";
import { BuiltInSource, type CustomSource, type Source } from "./sources/source.js";
import type { StreamingDataFrame } from "./streaming-data-frame.js";
import { streamingFrame } from "./streaming-frame-class.js";
import { LookupTable, StreamTable } from "./table.js";

/** The options of a stream-stream join. */
export interface JoinOptions<L, R, K> {
  /** Returns the key of a left row. */
  readonly leftKey: (row: L) => K;
  /** Returns the key of a right row. */
  readonly rightKey: (row: R) => K;
  /** How much earlier than the left row a matching right row may be, inclusive. */
  readonly before: Duration;
  /** How much later than the left row a matching right row may be, inclusive. */
  readonly after: Duration;
  /** "left" also emits `[left, undefined]` for a left row that can no longer match. The default is "inner". */
  readonly joinType?: "inner" | "left" | undefined;
}

/** The options of the join of a stream with a table. */
export interface TableJoinOptions<T, K> {
  /** Returns the key that a row looks up. */
  readonly key: (row: T) => K | null | undefined;
  /** "left" also emits `[row, undefined]` if the table does not have the key. The default is "inner". */
  readonly joinType?: "inner" | "left" | undefined;
}

/** One node per source object, so that a query reads a source once even if it was passed to `readStream` twice. */
const sourceNodes = new WeakMap<object, SourceNode>();

/**
 * Creates a stream of a source's rows. Nothing is read until `writeStream` starts a query.
 *
 * @example const words = readStream(vc, fileSource("books")).flatMap((line) => line.split(" "))
 * @see Spark's SparkSession.readStream
 */
export function readStream<T, O = unknown>(context: VolleyContext, source: Source<T, O>): DataStream<T> {
  if (!(context instanceof VolleyContext))
    throw invalidArgument(`readStream takes a VolleyContext and a source, not ${showValue(context)}`);
  const node = sourceNodes.get(source) ?? { kind: "source", parents: [], delayMs: undefined, source: adapt(source) };
  sourceNodes.set(source, node);
  return new DataStream(context, node);
}

function adapt(source: unknown): BuiltInSource<unknown> {
  if (source instanceof BuiltInSource) return source;
  const custom = source as CustomSource<unknown> | undefined;
  if (typeof custom?.latestOffset === "function" && typeof custom.getBatch === "function")
    return new CustomSourceAdapter(custom);
  throw invalidArgument(
    `readStream takes a source, such as fileSource(directory) or { latestOffset, getBatch }, not ${showValue(source)}`,
  );
}

/**
 * An immutable description of rows that keep arriving. It can be started any number of times. Functions that take a row
 * run on the executors, and their captured variables are read for each batch.
 *
 * @see Spark's streaming Dataset
 */
export class DataStream<T> {
  readonly #context: VolleyContext;
  readonly #node: StreamNode;

  /** @internal */
  constructor(context: VolleyContext, node: StreamNode) {
    this.#context = context;
    this.#node = node;
  }

  /**
   * Names the source or the stateful operator that this stream comes directly from. A restarted query finds the offsets
   * or the state by that name, wherever the part has moved in the code.
   *
   * @throws INVALID_ARGUMENT if the last step is neither `readStream` nor a stateful operator
   * @example clicks.groupByKey((click) => click.page).count().name("views per page")
   * @see Flink's DataStream.uid
   */
  name(name: string): DataStream<T> {
    requireText(name, "name");
    const node = this.#node;
    if (node.kind !== "source" && node.kind !== "stateful")
      throw invalidArgument("name must directly follow readStream or a stateful operator, such as count or join");
    return this.#derive({ ...node, name });
  }

  /** Applies `f` to each row. The result keeps the row's event time. */
  map<U>(f: (row: T) => U): DataStream<U> {
    requireAnyFunction(f, "map");
    return this.#mapRows(
      (rows) => rows.map(f as never),
      (pairs) => pairs.mapValues(f as never),
      { returnsInputRows: false, f },
    );
  }

  /** Keeps the rows for which `f` returns a truthy value. */
  filter<U extends T>(f: (row: T) => row is U): DataStream<U>;
  filter(f: (row: T) => unknown): DataStream<T>;
  filter(f: (row: T) => unknown): DataStream<T> {
    requireAnyFunction(f, "filter");
    return this.#mapRows(
      (rows) => rows.filter(f),
      (pairs) => pairs.filter((pair) => f(pair[1])),
      { returnsInputRows: true, f },
    );
  }

  /** Replaces each row with the rows that `f` returns. They all have the row's event time. */
  flatMap<U>(f: (row: T) => Iterable<U>): DataStream<U> {
    requireAnyFunction(f, "flatMap");
    return this.#mapRows(
      (rows) => rows.flatMap(f as never),
      (pairs) => pairs.flatMapValues(f as never),
      { returnsInputRows: false, f },
    );
  }

  /** Like `map`, for an asynchronous function, with the options of `RDD.mapAsync`. A rate limit holds across batches. */
  mapAsync<U, E = never>(
    f: (row: T, attempt: { readonly signal: AbortSignal }) => U | PromiseLike<U>,
    options: AsyncOptions<T, E> = {},
  ): DataStream<U | NoInfer<E>> {
    requireAnyFunction(f, "mapAsync");
    checkAsyncOptions(options, "mapAsync");
    return this.#mapRows(
      (rows) => rows.mapAsync(f as never, options as AsyncOptions),
      (pairs) => mapValuesAsync(pairs as never, f, options) as never,
      { returnsInputRows: false, f },
    );
  }

  /** Returns the rows of both streams. The result has event time only if both streams do. */
  union<U = T>(other: DataStream<U>): DataStream<T | U> {
    const nodes = [this.#node, this.#nodeOf(other, "union")];
    const delays = nodes.flatMap((node) => node.delayMs ?? []);
    const hasEventTime = delays.length === nodes.length;
    return this.#derive({
      kind: "stateless",
      keepsPartitions: true,
      returnsInputRows: true,
      parents: hasEventTime ? nodes : nodes.map(withoutEventTime),
      delayMs: hasEventTime ? Math.max(...delays) : undefined,
      apply: (rdds) => this.#context.union([...rdds]),
    });
  }

  /**
   * Applies any RDD code to each batch. `f` runs on the driver, and may return a DataFrame. The result has no event time.
   *
   * The files of an RDD that was created outside `f` are listed only once. To join files that change, use `tableOf`.
   *
   * @example orders.transform((rdd) => rdd.sortBy((order) => order.total))
   */
  transform<U>(f: (rdd: RDD<T>) => RddLike<U> | PromiseLike<RddLike<U>>): DataStream<U> {
    requireAnyFunction(f, "transform");
    const apply = async ([rdd]: Parents) => {
      let result: unknown;
      try {
        result = await f(rdd as RDD<T>);
      } catch (error) {
        throw userFunctionError("transform", error);
      }
      return returnedRdd(result as RddLike<unknown>, "the function given to transform");
    };
    return this.#derive({
      kind: "stateless",
      keepsPartitions: false,
      // The RDD that `f` returns tells its own types.
      returnsInputRows: false,
      parents: [withoutEventTime(this.#node)],
      delayMs: undefined,
      functions: [f],
      transformSite: new CallSite("transform"),
      apply,
    });
  }

  /**
   * Gives each row an event time. A batch's watermark is the largest event time of the earlier batches minus `delay`.
   * Over Kafka, it is the least such time of the partitions that are not idle.
   * If several inputs have watermarks, the query uses the least. After a join or custom state, the watermark also waits
   * for the rows that this operator can still emit.
   *
   * @param eventTime returns epoch milliseconds or a Date
   * @param delay how far a row may lag behind the latest one without being dropped
   * @throws INVALID_DATA from the query, if `eventTime` returns anything else
   * @example clicks.withWatermark((click) => click.at, "10 minutes")
   * @see Spark's Dataset.withWatermark
   */
  withWatermark(eventTime: (row: T) => number | Date, delay: Duration, options: WatermarkOptions = {}): DataStream<T> {
    requireAnyFunction(eventTime, "withWatermark");
    const settings = parseWatermarkOptions(delay, options);
    return this.#derive({
      ...settings,
      kind: "watermark",
      parents: [withoutEventTime(this.#node)],
      assign(rows, observer) {
        const assign = assignEventTime.bind(undefined, eventTime as RowFunction, observer);
        return settings.site.attribute(() => rows.mapPartitionsWithIndex(assign) as RDD<unknown>);
      },
    });
  }

  /**
   * Keeps the first row of each key. Without `timeToLive`, keys are remembered forever, so the state keeps growing.
   *
   * @see Spark's Dataset.dropDuplicates
   */
  dropDuplicates(key: (row: T) => unknown, options: StateOptions = {}): DataStream<T> {
    requireAnyFunction(key, "dropDuplicates");
    const { delayMs } = this.#node;
    const operator = deduplicate(key as RowFunction, delayMs !== undefined, parseTimeToLive(options, "dropDuplicates"));
    return this.#derive({
      kind: "stateful",
      site: new CallSite("dropDuplicates"),
      functions: [key],
      parents: [this.#node],
      delayMs,
      operator,
    });
  }

  /**
   * Keeps the first row of each key, and forgets the key once the watermark reaches that row's time plus the watermark's
   * delay. Late rows are dropped.
   *
   * @see Spark's Dataset.dropDuplicatesWithinWatermark
   */
  dropDuplicatesWithinWatermark(key: (row: T) => unknown): DataStream<T> {
    requireAnyFunction(key, "dropDuplicatesWithinWatermark");
    const { delayMs } = this.#node;
    const operator = deduplicateWithinWatermark(key as RowFunction, afterDelay.bind(undefined, delayMs ?? 0));
    return this.#derive({
      kind: "stateful",
      site: new CallSite("dropDuplicatesWithinWatermark"),
      functions: [key],
      parents: [this.#node],
      delayMs,
      operator,
    });
  }

  /**
   * Turns the stream into a table of the last value of each key, in the order of the source's partition. A value that is
   * null or undefined deletes its key. Rows without a key are ignored, with a warning. After a window, it keeps each key's
   * latest window.
   *
   * @throws INVALID_ARGUMENT if the rows have no order: after a join of two streams, custom state, a union of two streams
   *   of one source, or, from the query, after a `transform` that shuffles without sorting
   * @example const customers = records.toTable((record) => record.key, (record) => record.value)
   * @see Kafka Streams' KStream.toTable
   */
  toTable<K, V>(key: (row: T) => K, value: (row: T) => V): StreamTable<NonNullable<K>, NonNullable<V>> {
    requireAnyFunction(key, "toTable: key");
    requireAnyFunction(value, "toTable: value");
    const tableInput = this.#node;
    const order = requireOrder(tableInput);
    const hasEventTime = tableInput.delayMs !== undefined;
    const toTableRow = (given: unknown): TableRow => {
      const [time, row] = hasEventTime ? (given as Timed<T>) : [0, given as T];
      return order === "rows" ? [key(row), value(row)] : [key(row), value(row), order === "windows" ? time : 0];
    };
    const site = new CallSite("toTable");
    return new StreamTable(this.#context, {
      kind: "stateless",
      keepsPartitions: true,
      returnsInputRows: false,
      parents: [tableInput],
      delayMs: undefined,
      tableInput,
      functions: [key, value],
      apply: ([rdd]) => site.attribute(() => rdd.map(toTableRow as never)),
    });
  }

  /**
   * Emits `[row, value]` for each row whose key is in a table from `toTable` or `tableOf`. A row sees every change of
   * the table that was written before it, and gets its own copy of the value. The result keeps the rows' order and event
   * time. A key that is null or undefined, or has such a part, matches nothing.
   *
   * @example orders.join(customers, { key: (order) => order.customerId, joinType: "left" })
   * @see Kafka Streams' KStream-KTable join
   */
  join<K, V>(
    table: StreamTable<K, V> | LookupTable<K, V>,
    options: TableJoinOptions<T, NoInfer<K>> & { joinType?: "inner" | undefined },
  ): DataStream<[T, V]>;
  join<K, V>(
    table: StreamTable<K, V> | LookupTable<K, V>,
    options: TableJoinOptions<T, NoInfer<K>>,
  ): DataStream<[T, V | undefined]>;
  /**
   * Emits `[left, right]` for rows with equal keys whose event times are close, as soon as both have arrived. Both
   * streams need `withWatermark`, and the query must be in append mode. The result has no event time. A row whose key
   * is null or undefined, or has such a part, matches nothing.
   *
   * @example ads.join(clicks, { leftKey: (ad) => ad.id, rightKey: (click) => click.adId, before: 0, after: "1 hour" })
   * @see Spark's stream-stream joins
   */
  join<R, K>(
    right: DataStream<R>,
    options: JoinOptions<T, R, K> & { joinType?: "inner" | undefined },
  ): DataStream<[T, R]>;
  join<R, K>(right: DataStream<R>, options: JoinOptions<T, R, K>): DataStream<[T, R | undefined]>;
  join<R, K>(
    right: DataStream<R> | StreamTable<K, R> | LookupTable<K, R>,
    given: JoinOptions<T, R, K> | TableJoinOptions<T, K>,
  ): DataStream<[T, R | undefined]> {
    if (right instanceof StreamTable || right instanceof LookupTable)
      return this.#joinTable(right, given as TableJoinOptions<T, K>);
    const options = given as JoinOptions<T, R, K>;
    const parents = [this.#node, this.#nodeOf(right, "join")];
    checkOptions(options, "join", ["leftKey", "rightKey", "before", "after", "joinType"]);
    const { leftKey, rightKey, before, after, joinType = "inner" } = options;
    requireAnyFunction(leftKey, "join: leftKey");
    requireAnyFunction(rightKey, "join: rightKey");
    requireOneOf(joinType, "join: joinType", ["inner", "left"]);
    const operator = intervalJoin(leftKey as RowFunction, rightKey as RowFunction, {
      beforeMs: parseDuration(before, "join: before"),
      afterMs: parseDuration(after, "join: after"),
      joinType,
    });
    return this.#derive({
      kind: "stateful",
      site: new CallSite("join"),
      functions: [leftKey, rightKey],
      parents,
      delayMs: undefined,
      operator,
    });
  }

  /**
   * Groups the rows for totals, windows or custom state. Keys are compared by value, as in RDDs.
   *
   * @example clicks.groupByKey((click) => click.page).count()
   * @see Spark's Dataset.groupByKey
   */
  groupByKey<K>(key: (row: T) => K, options: StateOptions = {}): KeyedStream<K, T> {
    requireAnyFunction(key, "groupByKey");
    const timeToLiveMs = parseTimeToLive(options, "groupByKey");
    return new KeyedStream({
      node: this.#node,
      key: key as RowFunction,
      timeToLiveMs,
      site: new CallSite("groupByKey"),
      derive: (node) => this.#derive(node),
    });
  }

  /**
   * Returns the rows as a streaming DataFrame with the output of a zod schema. The query fails with `INVALID_DATA` if the
   * schema rejects a row. The result has no event time, until `withWatermark` names a column.
   *
   * @experimental
   */
  toDF<Output>(session: SqlSession, schema: RowSchema<Output>): StreamingDataFrame<Output>;
  /**
   * Returns a streaming DataFrame of objects, with the columns of the schema. As in `createDataFrame`, a value that does not
   * fit its type is `INVALID_DATA`, and other fields are left out.
   *
   * @example lines.map((value) => ({ value })).toDF(session, { value: "varchar" })
   * @experimental
   */
  toDF<const S extends Schema>(session: SqlSession, schema: S): StreamingDataFrame<RowOf<S>>;
  /**
   * Like that, with a schema in Spark's DDL. The type argument is not checked.
   *
   * @experimental
   */
  toDF<U = Row>(session: SqlSession, schema: string): StreamingDataFrame<U>;
  /**
   * Gives the unchanged records of `kafkaSource` the columns that they have in Spark. Keys and values are bytes, or text in
   * the format "string".
   *
   * @experimental
   */
  toDF<K, V>(this: DataStream<KafkaRecord<K, V>>, session: SqlSession): StreamingDataFrame<KafkaRow<K, V>>;
  /**
   * Takes the columns from the source: a Delta table, Parquet files that exist already, or files with a schema.
   *
   * @experimental
   */
  toDF<U>(this: DataStream<U>, session: SqlSession): StreamingDataFrame<StoredAs<U>>;
  toDF(session: SqlSession, schema?: unknown): StreamingDataFrame {
    const stream = {
      context: this.#context,
      node: withoutEventTime(this.#node),
      derive: <U>(node: StreamNode) => this.#derive<U>(node),
    };
    return streamingFrame(stream, session, schema);
  }

  /**
   * Starts a query that writes this stream to a sink, or continues the query that `checkpointLocation` describes.
   *
   * @throws INVALID_ARGUMENT if an operator lacks `withWatermark`, or cannot run in the output mode
   * @throws CHECKPOINT_REQUIRED if each run would append the same stored rows again
   * @throws CHECKPOINT_IN_USE if a running query uses the local checkpoint
   * @throws CHECKPOINT_MISMATCH if the checkpoint has other sources, stateful operators, windows or partitions
   * @throws FILE_DAMAGED if the checkpoint is damaged
   * @example const query = await counts.writeStream({ sink: fileSink("out"), checkpointLocation: "state" })
   * @see Spark's DataStreamWriter.start
   */
  async writeStream(options: WriteStreamOptions<T>): Promise<StreamingQuery> {
    return startQuery(this.#context, this.#node, parseWriteOptions(options));
  }

  #joinTable<K, V, U>(table: StreamTable<K, V> | LookupTable<K, V>, options: TableJoinOptions<T, K>): DataStream<U> {
    checkOptions(options, "join with a table", ["key", "joinType"]);
    const { key, joinType = "inner" } = options;
    requireAnyFunction(key, "join: key");
    requireOneOf(joinType, "join: joinType", ["inner", "left"]);
    const { delayMs } = this.#node;
    const site = new CallSite("join");
    const join = { key: key as RowFunction, isOuter: joinType === "left", hasEventTime: delayMs !== undefined };
    if (table instanceof LookupTable)
      return this.#derive({ kind: "lookup", site, parents: [this.#node], delayMs, table: table.loader, join });
    if (table.context !== this.#context) throw invalidArgument("join: the table belongs to another context");
    return this.#derive({
      kind: "stateful",
      site,
      functions: [key],
      parents: [this.#node, table.node],
      delayMs,
      operator: tableJoin(join),
    });
  }

  #derive<U>(node: StreamNode): DataStream<U> {
    return new DataStream(this.#context, node);
  }

  /** Adds a row operator, which has one form for plain rows and one for rows with event time. */
  #mapRows<U>(
    plain: (rows: RDD<T>) => unknown,
    timed: (pairs: RDD<Timed<T>>) => unknown,
    { returnsInputRows, f }: { returnsInputRows: boolean; f: unknown },
  ): DataStream<U> {
    const { delayMs } = this.#node;
    const create = (delayMs === undefined ? plain : timed) as (rdd: RDD<unknown>) => RDD<unknown>;
    // The RDDs are created for each batch, when the user's call is no longer on the stack.
    const site = new CallSite("stream");
    const apply = ([rdd]: Parents) => site.attribute(() => create(rdd));
    return this.#derive({
      kind: "stateless",
      keepsPartitions: true,
      returnsInputRows,
      functions: [f],
      parents: [this.#node],
      delayMs,
      apply,
    });
  }

  #nodeOf<U>(other: DataStream<U>, method: string): StreamNode {
    if (!(other instanceof DataStream))
      throw invalidArgument(
        `${method} takes a stream, not ${showValue(other)}. To use an RDD, call tableOf or transform`,
      );
    if (other.#context !== this.#context) throw invalidArgument(`${method}: the streams belong to different contexts`);
    return other.#node;
  }
}
