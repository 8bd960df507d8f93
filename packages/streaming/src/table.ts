/** Tables, which have one value per key and change while a query runs. */

import { HashPartitioner, type RDD, type VolleyContext } from "volley";
import { CallSite, checkOptions, type RddLike } from "volley/extend";
import { requireAnyFunction } from "volley/internal";
import { invalidArgument, requireOneOf } from "./core/arguments.js";
import { type Duration, parsePositiveDuration } from "./core/duration.js";
import type { RowFunction } from "./operators/event-time.js";
import { lastValues, mergedChanges } from "./operators/table-changes.js";
import type { Parents, StreamNode, TableLoader } from "./query/stream-plan.js";
import { type StreamingQuery, startQuery } from "./query/streaming-query.js";
import { parseWriteOptions, type WriteStreamOptions } from "./query/write-options.js";

/** What a batch has done to one key of a table. */
export interface TableChange<K, V> {
  /** The key that `toTable` returned. */
  key: K;
  /** The key's last value, or null if the key was deleted. */
  value: V | null;
  /** Only for a `TableSink`: the batch deleted the key before it gave it this value, so no older field remains. */
  wasDeleted?: true;
  /** @internal The fields that were undefined in the last of several rows that had them. `value` has an earlier value, if any. */
  undefinedFields?: string[];
}

/**
 * A sink that takes the values of a table as its rows, such as `postgresSink`. It gets `TableChange`s, and `isTable` in
 * its context. It leaves a column as it is if a value lacks that field, so a value has the fields of all of its key's
 * rows in the batch.
 */
export interface TableSink {
  /** Marks the sink. */
  readonly acceptsTables?: true;
}

/**
 * The last value of each key of a stream, as returned by `toTable`. Join a stream with it, or write its changes.
 *
 * @see Kafka Streams' KTable
 */
export class StreamTable<K, V> {
  /** @internal */
  readonly context: VolleyContext;
  /** @internal Its rows are `TableRow`s, in the order of the changes. */
  readonly node: StreamNode;

  readonly #site = new CallSite("toTable");

  /** @internal */
  constructor(context: VolleyContext, node: StreamNode) {
    this.context = context;
    this.node = node;
  }

  /**
   * Starts a query that writes one `{ key, value }` for each key that a batch has changed. The value of a deleted key is
   * null. `postgresSink` and `deltaSink` upsert the values and delete such keys, and `kafkaSink` writes tombstones.
   *
   * @throws the errors of a stream's `writeStream`, and INVALID_ARGUMENT for the output mode "complete"
   * @example await customers.writeStream({ sink: postgresSink({ url, table: "customers", key: "id" }), checkpointLocation })
   */
  async writeStream(
    options: Omit<WriteStreamOptions<TableChange<K, V>>, "sink"> & {
      readonly sink: WriteStreamOptions<TableChange<K, V>>["sink"] | TableSink;
    },
  ): Promise<StreamingQuery> {
    const settings = parseWriteOptions({ outputMode: "update", ...options } as WriteStreamOptions<unknown>);
    if (settings.outputMode === "complete")
      throw invalidArgument('a table writes only its changes, so it cannot run in outputMode "complete"');
    const partitioner = new HashPartitioner(settings.numPartitions ?? this.context.defaultParallelism);
    const changesOf = (rows: RDD<[unknown, unknown]>) =>
      (options.sink as TableSink).acceptsTables
        ? mergedChanges(rows, partitioner)
        : lastValues(rows, partitioner).map(([key, value]) => ({ key, value }));
    const apply = ([rows]: Parents) => this.#site.attribute(() => changesOf(rows as RDD<[unknown, unknown]>));
    const output = {
      kind: "stateless",
      keepsPartitions: false,
      returnsInputRows: false,
      parents: [this.node],
      delayMs: undefined,
      apply,
    } as const;
    return startQuery(this.context, output, { ...settings, isTable: true });
  }
}

/** The options of `tableOf`. */
export interface TableOfOptions<K, V> {
  /** Returns the key of a row. Different rows with the same key fail the query, unless `keep` is set. */
  readonly key: (row: V) => K;
  /** Of several rows with the same key, the last one counts. */
  readonly keep?: "last" | undefined;
  /** The first batch after this much time loads the table again. By default, each run of a query loads it once. */
  readonly refresh?: Duration | undefined;
}

/** A table that a query loads from an RDD, as returned by `tableOf`. Join a stream with it. */
export class LookupTable<K, V> {
  /** @internal */
  readonly loader: TableLoader;
  /** Only carries the types of the keys and rows. It has no value. */
  declare readonly entryType?: [K, V];

  /** @internal */
  constructor(loader: TableLoader) {
    this.loader = loader;
  }
}

/**
 * Creates a table of the rows of files or of a database. A query calls `load` on the driver for each refresh, and
 * partitions and caches the rows, which must be plain data. If a refresh fails, the query warns and keeps the old rows.
 *
 * @param load creates a new RDD or DataFrame in each call, so that its files are listed again
 * @throws the error of the first load, from the query
 * @example tableOf(() => vc.jsonFile("customers", { schema: Customer }), { key: (row) => row.id, refresh: "10 minutes" })
 */
export function tableOf<K, V>(
  load: () => RddLike<V> | PromiseLike<RddLike<V>>,
  options: TableOfOptions<K, V>,
): LookupTable<K, V> {
  requireAnyFunction(load, "tableOf");
  checkOptions(options, "tableOf", ["key", "refresh", "keep"]);
  const { key, refresh, keep } = options;
  if (keep !== undefined) requireOneOf(keep, "tableOf: keep", ["last"]);
  requireAnyFunction(key, "tableOf: key");
  const refreshMs =
    refresh === undefined ? Number.POSITIVE_INFINITY : parsePositiveDuration(refresh, "tableOf: refresh");
  return new LookupTable({
    load,
    key: key as RowFunction,
    refreshMs,
    keepsLast: keep === "last",
    site: new CallSite("tableOf"),
  });
}
