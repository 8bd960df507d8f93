/** The methods that users call on a context. They validate their arguments and use the driver's `ContextServices`. */

import { parseMaster } from "@volley/driver/config/master.js";
import type { VolleyOptions } from "@volley/driver/config/volley-options.js";
import { ContextServices } from "@volley/driver/context/context-services.js";
import type { VolleyListener } from "@volley/driver/observe/listener-bus.js";
import { LOG_LEVELS, type LogLevel } from "@volley/driver/observe/observers.js";
import type { RunSummary } from "@volley/driver/observe/run-summary.js";
import { SPARK_LOG_LEVELS, type SparkLogLevel } from "@volley/driver/observe/spark-log-levels.js";
import type { StatusTracker } from "@volley/driver/observe/status-tracker.js";
import type { Driver } from "@volley/driver/runtime/driver.js";
import type { MinPartitions } from "@volley/engine/compiler/prepare-tools.js";
import { rejectSurplusArguments } from "@volley/engine/lib/arguments/argument-count.js";
import { checkOptions } from "@volley/engine/lib/arguments/check-options.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { defaultSplitCount } from "@volley/engine/lib/files/default-splits.js";
import { INSPECT } from "@volley/engine/lib/text/inspect-symbol.js";
import {
  type Accumulator,
  CollectionAccumulator,
  DoubleAccumulator,
  LongAccumulator,
} from "@volley/engine/lineage/accumulator.js";
import type { Broadcast } from "@volley/engine/lineage/broadcast.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import { collect } from "@volley/engine/operators/actions/collect.js";
import { onePerPartition } from "@volley/engine/operators/narrow/map-partitions.js";
import {
  binaryFiles,
  binaryRecords,
  delimitedTextFile,
  objectFile,
  wholeTextFiles,
} from "@volley/engine/operators/sources/files.js";
import { parallelize, sliceOf } from "@volley/engine/operators/sources/parallelize.js";
import { range } from "@volley/engine/operators/sources/range.js";
import { textFile } from "@volley/engine/operators/sources/text-file.js";
import {
  hasRddMethod,
  requireActionOptions,
  requireAnyFunction,
  requireFunction,
  requireInteger,
  requireNumber,
  requirePartitions,
  requireRdd,
  requireSameContext,
  throwInvalid,
} from "@volley/engine/rdd/arguments.js";
import type {
  FileFormat,
  MinPartitionsFor,
  ReadColumnsOptions,
  ReadCsvOptions,
  ReadDeltaOptions,
  ReadIcebergOptions,
  ReadJsonOptions,
  ReadRecordsOptions,
} from "@volley/engine/rdd/file-formats.js";
import { RDD } from "@volley/engine/rdd/rdd.js";
import type { ActionOptions } from "@volley/engine/rdd/rdd-context.js";
import type { Row } from "@volley/engine/rdd/row-types.js";
import { unionNode } from "@volley/engine/rdd/set-operations.js";
import { Resource } from "@volley/engine/runtime/slot/resource.js";
import type { Table } from "apache-arrow";
import { cancelOnReplInterrupt } from "./repl-interrupt.js";
import {
  ENCODING_RULES,
  type EncodingOptions,
  type FileOptions,
  FLAG,
  type Paths,
  pathList,
  type TextFileOptions,
  textFormat,
} from "./source-arguments.js";
import { type ContextParts, startContext } from "./start-context.js";

/** A record must fit in one contiguous buffer. */
const RECORD_BYTES_MAX = 2 ** 30;

declare module "@volley/engine/rdd/rdd-context.js" {
  interface ContextTypes {
    readonly context: VolleyContext;
  }
}

/**
 * The main entry point of a Volley program, equivalent to Spark's SparkContext. It creates RDDs and runs their jobs on
 * executors, on this machine or on a cluster.
 *
 * @example
 * const vc = await VolleyContext.create({ master: "local[*]" });
 * const sum = await vc.parallelize([1, 2, 3]).map((x) => x * 2).sum();
 * await vc.stop();
 */
export class VolleyContext {
  /**
   * The name given to `create`.
   *
   * @see Spark's SparkContext.appName
   */
  readonly appName: string;
  /**
   * The master given to `create`.
   *
   * @see Spark's SparkContext.master
   */
  readonly master: string;
  /**
   * The default number of partitions, which is the total number of executor slots.
   *
   * @see Spark's SparkContext.defaultParallelism
   */
  readonly defaultParallelism: number;
  /** @internal */
  readonly services: ContextServices;
  /** @internal */
  readonly driver: Driver;
  readonly #uiLink: (() => string) | undefined;
  readonly #stop: (reason: string) => Promise<void>;

  private constructor(parts: ContextParts) {
    // Plain JavaScript can call the private constructor, and Spark users are likely to try.
    if (parts?.driver === undefined)
      throwInvalid("create a context with `await VolleyContext.create({ ... })`, not with `new`");
    const { driver, appName, master, parallelism, uiLink, stop } = parts;
    this.services = new ContextServices({
      ...parts,
      context: this,
      isContext: (value) => value instanceof VolleyContext,
    });
    this.driver = driver;
    this.appName = appName;
    this.master = master;
    this.defaultParallelism = parallelism.slots;
    this.#uiLink = uiLink;
    this.#stop = stop;
    cancelOnReplInterrupt(this);
  }

  /**
   * Starts a driver and its executors. Resolves without waiting for the executors; the first job waits until one is
   * available. The default master is `local[*]`, which is one executor process with one slot per core. Rejects with
   * INVALID_OPTION, LISTEN_FAILED or NO_EXECUTORS.
   *
   * @example await using vc = await VolleyContext.create({ master: "local-cluster[2,1,512]", appName: "words" })
   * @see Spark's SparkContext's constructor
   */
  static async create(options: VolleyOptions = {}): Promise<VolleyContext> {
    return new VolleyContext(await startContext(options, new CallSite("create")));
  }

  /**
   * The default `minPartitions` for tiny files: `defaultParallelism`, but at most 2. Larger inputs get one partition
   * per 16 KiB up to 8, and then one per 4 MiB up to `defaultParallelism`. Each executor gets at least one.
   *
   * @see Spark's SparkContext.defaultMinPartitions
   */
  get defaultMinPartitions(): number {
    return this.services.defaultMinPartitions;
  }

  /**
   * The address at which executors reach the driver, as `host:port`. Pass it to `volley executor --driver`.
   *
   * @see Spark's spark.driver.host and spark.driver.port
   */
  get driverAddress(): string {
    return this.driver.url.replace(/^https?:\/\//, "");
  }

  /**
   * The application's id, which is used in the names of its directories, its files and its event log.
   *
   * @see Spark's SparkContext.applicationId
   */
  get applicationId(): string {
    return this.driver.config.applicationId;
  }

  /**
   * A single-use link to the web UI. Each access returns a new link. Undefined if the `uiPort` option is not set, and
   * after `stop()`.
   *
   * @see Spark's SparkContext.uiWebUrl
   */
  get uiWebUrl(): string | undefined {
    return this.driver.isStopped ? undefined : this.#uiLink?.();
  }

  /** @internal Returns a one-line description: `VolleyContext local[2] "words" (app-...)`. */
  toString(): string {
    return `VolleyContext ${this.master} ${JSON.stringify(this.appName)} (${this.driver.config.applicationId})`;
  }

  /** @internal `console.log` and JSON show the one-line description, so that the driver's secrets are not printed. */
  [INSPECT](): string {
    return this.toString();
  }

  /** @internal */
  toJSON(): string {
    return this.toString();
  }

  // --- Sources -------------------------------------------------------------------------------------------------------

  /**
   * Returns an RDD of the elements of an array or other iterable, split into `numSlices` partitions of about equal
   * size. As in PySpark, the rows are copied by this call, so the array and its objects may be changed afterwards. A row
   * that cannot be serialized fails the action that reads it with ROW_NOT_TRANSFERABLE.
   *
   * @example vc.parallelize([1, 2, 3], 2)
   * @see Spark's SparkContext.parallelize
   */
  parallelize<T extends Row>(data: Iterable<T>, numSlices?: number): RDD<T> {
    const hasDefaultSlices = numSlices === undefined;
    const slices = hasDefaultSlices ? this.defaultParallelism : numSlices;
    requirePartitions(slices, "parallelize");
    if (
      typeof data === "string" ||
      data === null ||
      data === undefined ||
      typeof data[Symbol.iterator] !== "function"
    ) {
      if (hasRddMethod(data)) throwInvalid("parallelize takes rows, not a DataFrame; convert it with await df.rdd()");
      throwInvalid(
        `parallelize takes an array or another iterable of rows, not ${typeof data === "string" ? "a string; split it first" : String(data)}`,
      );
    }
    const rdd = this.#source<T>("parallelize", (make) => parallelize(make, slices, hasDefaultSlices));
    this.services.sources.copy(rdd.node.id, Array.isArray(data) ? data : Array.from(data), slices, rdd.node.site);
    return rdd;
  }

  /**
   * Returns an RDD of the numbers from `start` (inclusive) to `end` (exclusive), in increments of `step`. A single
   * argument is taken as `end`, and the range starts at 0.
   *
   * @example vc.range(0, 10, 2) // 0, 2, 4, 6, 8
   * @see Spark's SparkContext.range
   */
  range(start: number, end?: number, step = 1, numSlices?: number): RDD<number> {
    const hasDefaultSlices = numSlices === undefined;
    const slices = hasDefaultSlices ? this.defaultParallelism : numSlices;
    const [from, until] = end === undefined ? [0, start] : [start, end];
    for (const [name, value] of Object.entries({ start: from, end: until, step })) {
      requireNumber(value, "range", name, -Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER);
    }
    if (step === 0) throwInvalid("range: step must not be 0");
    requirePartitions(slices, "range");
    const count = Math.max(0, Math.ceil((until - from) / step));
    if (!Number.isSafeInteger(count))
      throwInvalid(`range: ${count} rows are more than numbers can count; take a larger step`);
    return this.#source("range", (make) =>
      range(make, { start: from, step, count, numSlices: slices, hasDefaultSlices }),
    );
  }

  /**
   * Returns an RDD with no rows and no partitions.
   *
   * @example await vc.emptyRDD<number>().sum() // 0
   * @see Spark's SparkContext.emptyRDD
   */
  emptyRDD<T = never>(): RDD<T> {
    return this.#source("emptyRDD", (make) => parallelize(make, 0));
  }

  /**
   * Returns `[path, line]` for each line of text files. The path is absolute, or a URL without its secrets.
   *
   * @example vc.textFile("logs/today.log", { withPath: true }).countByKey()
   */
  textFile(paths: Paths, options: TextFileOptions & { readonly withPath: true }): RDD<[path: string, line: string]>;
  /**
   * Returns the lines of text files. `paths` is a path, a glob (`* ? [ab] {a,b}`, and `**` for any depth), a directory, or
   * a list of these. Files are read in the order of their names and split into at least about `minPartitions`
   * partitions. Compressed files (.gz, .bz2, .deflate, .br, .zst) are not split, and empty files have no partition.
   * The second argument is `minPartitions` or `{ minPartitions, encoding, invalidBytes, lineSep }`; see docs/guide/files.md.
   *
   * @example vc.textFile(["logs/2026-*.gz", "logs/today.log"])
   * @example vc.textFile("logs/today.log", { encoding: "latin1", lineSep: "\n\n" })
   * @throws FILE_NOT_FOUND, FILE_UNSUPPORTED or FILE_DAMAGED, when an action runs
   * @see Spark's SparkContext.textFile
   */
  textFile(paths: Paths, options?: number | (TextFileOptions & { readonly withPath?: false | undefined })): RDD<string>;
  textFile(
    paths: Paths,
    options: number | (TextFileOptions & { readonly withPath?: boolean | undefined }) = {},
  ): RDD<string> | RDD<[path: string, line: string]> {
    const given = typeof options === "object" && options !== null ? options : { minPartitions: options };
    const params = this.#fileParams(paths, given, "textFile", {
      ...ENCODING_RULES,
      lineSep: undefined,
      withPath: FLAG,
    });
    const format = { ...textFormat(given, "textFile"), ...(given.withPath && { withPath: true }) };
    const isDefault = Object.keys(format).length === 0;
    return this.#source<string>("textFile", (make) =>
      isDefault
        ? textFile(make, params)
        : delimitedTextFile(make, { ...params, encoding: "utf-8", lineSep: undefined, ...format }),
    );
  }

  /**
   * Returns the records of CSV files as objects. Without a schema, every field is a string or null. `paths` is as in
   * `textFile`, and `key=value` directories add fields. Large files are split exactly, even if quoted fields contain
   * line breaks. See docs/guide/formats.md.
   *
   * @example vc.csvFile("flights/*.csv", { schema: z.object({ delay: z.number().nullable() }), nullValue: "NA" })
   * @throws INVALID_DATA from the action, for a bad record, an unclosed quote or a missing column
   * @see RFC 4180, and Spark's DataFrameReader.csv
   */
  csvFile<T = Record<string, string | null>>(paths: Paths, options: ReadCsvOptions<T> = {}): RDD<T> {
    return this.#records("csv", paths, options);
  }

  /**
   * Returns the values of JSON Lines files, which have one value per line, or the elements of each file's array, which
   * `rowsAt` finds inside a document. `paths` is as in `csvFile`. A schema converts strings to bigints and Dates. See docs/guide/formats.md.
   *
   * @example vc.jsonFile("events/", { schema: z.object({ id: z.bigint(), at: z.date() }), badRecords: "skip" })
   * @throws INVALID_DATA from the action, for a line that is not valid JSON or that the schema rejects
   * @see Spark's DataFrameReader.json
   */
  jsonFile<T = unknown>(paths: Paths, options: ReadJsonOptions<T> = {}): RDD<T> {
    return this.#records("json", paths, options);
  }

  /**
   * Returns the rows of Parquet files as objects, reading only the columns that `columns` or the schema names. `paths`
   * is as in `csvFile`, and files are split between row groups. An int64 is a bigint, a decimal is a string, and a date
   * or timestamp is a Date. See docs/guide/formats.md.
   *
   * @example vc.parquetFile("sales/", { columns: ["year", "total"] })
   * @throws FILE_DAMAGED from the action, for a truncated file
   * @throws INVALID_DATA from the action, for a bad record, a missing column or files whose schemas differ
   * @see Spark's DataFrameReader.parquet
   */
  parquetFile<T = Record<string, unknown>>(paths: Paths, options: ReadColumnsOptions<T> = {}): RDD<T> {
    return this.#records("parquet", paths, options);
  }

  /**
   * Returns the rows of Arrow IPC files (Feather 2) or streams as objects. Files are split between record batches. The
   * options, values and errors are those of `parquetFile`. Not in Spark.
   *
   * @example vc.arrowFile("points/*.arrow", { schema: z.object({ x: z.number() }) })
   * @see The IPC formats of Apache Arrow
   */
  arrowFile<T = Record<string, unknown>>(paths: Paths, options: ReadColumnsOptions<T> = {}): RDD<T> {
    return this.#records("arrow", paths, options);
  }

  /**
   * Returns the rows of a Delta Lake table, on disk or in a cloud store, with the values of `parquetFile`. Partition columns have
   * their declared types, and columns that were added later are null in older rows. The first action reads the log, and
   * later actions of this RDD see the same version. See docs/guide/delta-lake.md.
   *
   * @example vc.deltaTable("warehouse/orders", { version: 4, columns: ["id", "day"] })
   * @throws INVALID_ARGUMENT from the action, if `partitions` names a column that is not a partition column
   * @throws FILE_NOT_FOUND from the action, if the table or the version does not exist, or its files have been vacuumed
   * @throws PATH_NOT_ALLOWED from the action, if the log names a file outside the table and `allowedRoots`
   * @throws FILE_UNSUPPORTED from the action, if the table needs a reader feature that Volley does not have
   * @see Spark's `read.format("delta")`, and Delta Lake's PROTOCOL.md
   */
  deltaTable<T = Record<string, unknown>>(path: string | URL, options: ReadDeltaOptions<T> = {}): RDD<T> {
    const method = "deltaTable";
    const minPartitions = this.#minPartitionsFor(options?.minPartitions, method);
    const location: unknown = path instanceof URL ? path.href : path;
    if (typeof location !== "string" || location === "") throwInvalid(`${method} takes the path of one table`);
    return this.services.files.formats().readDelta(this, location, minPartitions, options) as RDD<T>;
  }

  /**
   * Returns the rows of an Apache Iceberg table, with the values of `parquetFile`. With `catalog`, `table` is a name such
   * as "shop.orders". Otherwise it is the path of a metadata file. The first action reads the metadata, and later actions
   * of this RDD see the same snapshot. It needs the package `avsc`. See docs/guide/iceberg.md.
   *
   * @example vc.icebergTable("orders/metadata/v1.metadata.json", { columns: ["id", "day"] })
   * @throws FILE_NOT_FOUND from the action, if the table, the snapshot or one of its files does not exist
   * @throws UNAUTHORIZED from the action, if the catalog or the storage denies access
   * @throws PATH_NOT_ALLOWED from the action, if the metadata names a file outside the table and `allowedRoots`
   * @throws FILE_UNSUPPORTED from the action, if the table uses a feature that Volley does not have
   * @throws FILE_DAMAGED from the action, if the metadata is not valid
   * @see Spark's `read.format("iceberg")`, and the Iceberg Table Spec
   */
  icebergTable<T = Record<string, unknown>>(table: string | URL, options: ReadIcebergOptions<T> = {}): RDD<T> {
    const method = "icebergTable";
    const minPartitions = this.#minPartitionsFor(options?.minPartitions, method);
    const name: unknown = table instanceof URL ? table.href : table;
    if (typeof name !== "string" || name === "") throwInvalid(`${method} takes the name or the path of one table`);
    return this.services.files.formats().readIceberg(this, name, minPartitions, options) as RDD<T>;
  }

  #minPartitions(given: number | undefined, method: string): MinPartitions {
    if (given === undefined) return this.services.parallelism;
    requireInteger(given, method, "minPartitions", 1);
    return given;
  }

  #minPartitionsFor(given: number | undefined, method: string): MinPartitionsFor {
    const wanted = this.#minPartitions(given, method);
    return typeof wanted === "number" ? () => wanted : defaultSplitCount;
  }

  /** `ownRules` are for the options that the method has besides those of `FileOptions`. */
  #fileParams(paths: Paths, options: number | FileOptions, method: string, ownRules = {}) {
    const given = typeof options === "object" && options !== null ? options : { minPartitions: options };
    checkOptions(given, method, {
      minPartitions: undefined,
      ...ownRules,
      includeHidden: FLAG,
    });
    const minPartitions = this.#minPartitions(given.minPartitions, method);
    const { includeHidden } = given;
    return { paths: pathList(paths, method), minPartitions, ...(includeHidden !== undefined && { includeHidden }) };
  }

  #records<T>(format: FileFormat, paths: Paths, options: ReadRecordsOptions<T>): RDD<T> {
    const method = `${format}File`;
    const minPartitions = this.#minPartitionsFor(options?.minPartitions, method);
    return this.services.files
      .formats()
      .readRecords(this, format, pathList(paths, method), minPartitions, options) as RDD<T>;
  }

  /**
   * Returns a `[path, text]` pair for each file. Intended for many small files, which are grouped into at most about
   * `minPartitions` partitions.
   *
   * @example vc.wholeTextFiles("pages/").mapValues((html) => html.length)
   * @see Spark's SparkContext.wholeTextFiles
   */
  wholeTextFiles(
    paths: Paths,
    options: number | (FileOptions & EncodingOptions) = {},
  ): RDD<[path: string, text: string]> {
    const params = this.#fileParams(paths, options, "wholeTextFiles", ENCODING_RULES);
    const format = textFormat(Object(options), "wholeTextFiles");
    return this.#source("wholeTextFiles", (make) => wholeTextFiles(make, { ...params, ...format }));
  }

  /**
   * Returns a `[path, bytes]` pair for each file, with the contents as a Uint8Array.
   *
   * @example vc.binaryFiles("images/*.png").mapValues((bytes) => bytes.length)
   * @see Spark's SparkContext.binaryFiles
   */
  binaryFiles(paths: Paths, options: number | FileOptions = {}): RDD<[path: string, bytes: Uint8Array]> {
    const params = this.#fileParams(paths, options, "binaryFiles");
    return this.#source("binaryFiles", (make) => binaryFiles(make, params));
  }

  /**
   * Returns a Uint8Array for each record of `recordLength` bytes. Fails with FILE_DAMAGED if a file's size is not a
   * multiple of the record length.
   *
   * @example vc.binaryRecords("points.bin", 16).map((bytes) => new DataView(bytes.buffer, bytes.byteOffset).getFloat64(0))
   * @see Spark's SparkContext.binaryRecords
   */
  binaryRecords(paths: Paths, recordLength: number, options: FileOptions = {}): RDD<Uint8Array> {
    requireInteger(recordLength, "binaryRecords", "recordLength", 1, RECORD_BYTES_MAX);
    const params = this.#fileParams(paths, options, "binaryRecords");
    return this.#source("binaryRecords", (make) => binaryRecords(make, { ...params, recordLength }));
  }

  /**
   * Reads the rows written by `saveAsObjectFile`, with one partition per file.
   *
   * @example vc.objectFile<[string, number]>("out/counts")
   * @see Spark's SparkContext.objectFile
   */
  objectFile<T>(paths: Paths): RDD<T> {
    return this.#source("objectFile", (make) => objectFile(make, pathList(paths, "objectFile")));
  }

  /**
   * Concatenates several RDDs, in order.
   *
   * @example vc.union([monday, tuesday, wednesday])
   * @see Spark's SparkContext.union
   */
  union<T>(rdds: readonly RDD<T>[]): RDD<T> {
    if (!Array.isArray(rdds)) throwInvalid("union takes an array of RDDs");
    if (rdds.length === 0) return this.emptyRDD();
    requireSameContext(rdds, "union");
    const nodes: RddNode[] = rdds.map((rdd) => rdd.node);
    return this.#source("union", (make) =>
      unionNode(make, nodes, (node) => this.services.lineage.knownPartitions(node)),
    );
  }

  /**
   * Returns an RDD of the rows of a database cursor, a stream or any other iterable. Not in Spark.
   *
   * The first action reads the source to its end before any task starts, even for `take(3)`. The driver keeps up to 16 MiB
   * of its rows in memory and the rest under `localDir`. Partitions are runs of consecutive rows: `numSlices` of them, or
   * by default four times `defaultParallelism` if there are enough rows, and more to keep each within 32 MiB.
   *
   * If the read fails or is cancelled, an iterable fails all later actions too. A function is called again by the next
   * action, and never after one complete read. Its `signal` is aborted when the last action that waits for it is cancelled.
   *
   * @example vc.fromAsyncIterable(createInterface({ input: process.stdin }))
   * @throws INVALID_ARGUMENT if `source` is neither an iterable nor a function. Actions reject with USER_FUNCTION_FAILED if
   * the source throws, ROW_NOT_TRANSFERABLE for a row that cannot be serialized, and OUTPUT_FAILED if the disk is full.
   */
  fromAsyncIterable<T extends Row>(
    source:
      | AsyncIterable<T>
      | Iterable<T>
      | ((options: {
          readonly signal: AbortSignal;
        }) => AsyncIterable<T> | Iterable<T> | PromiseLike<AsyncIterable<T> | Iterable<T>>),
    numSlices?: number,
  ): RDD<T> {
    if (numSlices !== undefined) requirePartitions(numSlices, "fromAsyncIterable");
    this.services.assertRunning();
    return new RDD<T>(this.services, this.services.cursorNode(source, numSlices, new CallSite("fromAsyncIterable")));
  }

  /**
   * Returns an RDD with one plain object for each row of an `apache-arrow` Table, split into `numSlices` partitions of
   * about equal size. The call copies the columns, so later changes to the table have no effect. Not in Spark.
   *
   * 64-bit integers become bigints, decimals exact strings, dates and timestamps Dates,
   * binary values Uint8Arrays, lists arrays, structs objects and maps Maps. Nulls are `null`. See docs/guide/arrow.md.
   *
   * @typeParam T the type of the rows, which is not checked against the table's schema
   * @example vc.fromArrow<{ id: number }>(tableFromArrays({ id: Int32Array.of(1, 2, 3) }), 2).map((row) => row.id)
   * @throws INVALID_ARGUMENT if `table` is not a Table, or has a union or interval column or duplicate field names
   */
  fromArrow<T extends object = Record<string, unknown>>(table: Table, numSlices?: number): RDD<T> {
    const hasDefaultSlices = numSlices === undefined;
    const slices = hasDefaultSlices ? this.defaultParallelism : numSlices;
    requirePartitions(slices, "fromArrow");
    const rows = this.services.files.formats().tableRows(table);
    const rdd = this.#source<T>("fromArrow", (make) => parallelize(make, slices, hasDefaultSlices));
    this.services.sources.serveLazily(rdd.node.id, slices, sliceOf.bind(undefined, rows, slices));
    return rdd;
  }

  #source<T>(name: string, node: (make: NodeFactory) => RddNode): RDD<T> {
    this.services.assertRunning();
    return new RDD<T>(this.services, node(this.services.lineage.nodeFactoryAt(new CallSite(name))));
  }

  // --- Shared variables and added code -------------------------------------------------------------------------------

  /**
   * Creates a broadcast variable. The value is captured immediately and sent to each executor once, when a function
   * there first reads `.value`. All of the executor's slots share it.
   *
   * @example const table = vc.broadcast(new Map(entries)); orders.map((o) => [o.id, table.value.get(o.user)])
   * @see Spark's SparkContext.broadcast
   */
  broadcast<T>(value: T): Broadcast<T> {
    this.services.assertRunning();
    return this.services.closures.shared.broadcast(value);
  }

  /**
   * Runs `run` once on the driver, and once in each slot before its next task. It resolves when the first slot has run it, so it
   * waits for a free one. If that fails, it disposes of the driver's value and rejects, and other jobs are not affected.
   *
   * Use it to configure packages and to create
   * clients. A function that captures an object or function of the result gets its slot's own value. `dispose` runs on
   * the driver and in each slot when the context stops. Not in Spark.
   *
   * @example const { names } = await vc.setup(() => ({ names: new Intl.DisplayNames("en", { type: "region" }) }))
   */
  async setup<T>(run: () => T, dispose?: (value: Awaited<T>) => unknown): Promise<Awaited<T>> {
    this.services.assertRunning();
    requireAnyFunction(run, "setup");
    if (dispose !== undefined) requireAnyFunction(dispose, "setup");
    return await this.services.setup(run, dispose, new CallSite("setup"));
  }

  /**
   * Declares a value that is expensive to create, such as a model or a client. Each slot calls `create` when a function
   * first calls `get()`, and keeps the value across tasks and jobs. `dispose` runs when the context stops. If `create`
   * fails, so does the task, regardless of `retry` and `onError`, and the next task tries again. Not in Spark.
   *
   * @example const model = vc.resource(() => loadModel(), (m) => m.dispose()); texts.mapAsync(async (t) => (await model.get()).embed(t))
   */
  resource<T>(create: () => T, dispose?: (value: Awaited<T>) => unknown): Resource<T> {
    this.services.assertRunning();
    requireAnyFunction(create, "resource");
    if (dispose !== undefined) requireAnyFunction(dispose, "resource");
    return new Resource(`vc.resource ${this.services.closures.shared.nextId()}`, create, dispose);
  }

  /**
   * Creates an integer accumulator that tasks add to and the driver reads. In actions, each task's updates are counted
   * once, even if the task is retried.
   *
   * @example const bad = vc.longAccumulator("bad lines"); await lines.foreach((line) => { if (line === "") bad.add(1); }); bad.value
   * @see Spark's SparkContext.longAccumulator
   */
  longAccumulator(name?: string): LongAccumulator {
    return this.register(new LongAccumulator(), name);
  }

  /**
   * Creates an accumulator that tracks the sum, count and average of numbers.
   *
   * @example const loss = vc.doubleAccumulator("loss")
   * @see Spark's SparkContext.doubleAccumulator
   */
  doubleAccumulator(name?: string): DoubleAccumulator {
    return this.register(new DoubleAccumulator(), name);
  }

  /**
   * Creates an accumulator that collects the values that tasks add into a list.
   *
   * @example const examples = vc.collectionAccumulator<string>("examples")
   * @see Spark's SparkContext.collectionAccumulator
   */
  collectionAccumulator<T>(name?: string): CollectionAccumulator<T> {
    return this.register(new CollectionAccumulator<T>(), name);
  }

  /**
   * Registers a custom accumulator (a subclass of `Accumulator`) so that tasks can use it.
   *
   * @example const longest = vc.register(new Longest(), "longest")
   * @see Spark's SparkContext.register
   */
  register<A extends Accumulator<never, unknown>>(accumulator: A, name?: string): A {
    this.services.assertRunning();
    return this.services.closures.shared.register(accumulator, name);
  }

  /**
   * Declares a file that functions on executors will read, and returns the absolute path to read it from. On a
   * cluster, the file or directory is copied to every executor, and a function that captures the path gets that of the copy.
   *
   * @example const path = vc.addFile("table.json"); rows.mapPartitions((rows) => lookUp(rows, readFileSync(path, "utf8")))
   * @throws FILE_NOT_FOUND, FILE_UNREADABLE
   * @see Spark's SparkContext.addFile
   */
  addFile(path: string): string {
    this.services.assertRunning();
    const absolute = this.services.addedCode.addFile(path);
    this.driver.config.cluster?.addFile(absolute);
    return absolute;
  }

  /**
   * Declares a package that functions on executors will import. The package must be installed. A cluster needs
   * this only for packages that are imported by a computed name.
   *
   * @example vc.addPackage("sharp")
   * @throws INVALID_ARGUMENT when it is not
   * @see Spark's SparkContext.addPyFile
   */
  addPackage(specifier: string): void {
    this.services.assertRunning();
    this.services.addedCode.addPackage(specifier);
    this.driver.config.cluster?.addPackage(specifier);
  }

  // --- Jobs ----------------------------------------------------------------------------------------------------------

  /**
   * Runs `f` on the rows of each partition (or of the given partitions) and returns the results in the same order.
   *
   * @example await vc.runJob(rdd, (rows) => [...rows].length)
   * @see Spark's SparkContext.runJob
   */
  async runJob<T, U>(
    rdd: RDD<T>,
    f: (rows: Iterator<T> & Iterable<T>) => U,
    partitions?: readonly number[],
    options?: ActionOptions,
  ): Promise<U[]> {
    requireRdd(rdd, "runJob");
    requireFunction(f, "runJob");
    requireActionOptions(options, "runJob");
    const site = new CallSite("runJob");
    const node = onePerPartition(this.services.lineage.nodeFactoryAt(site), rdd.node, f as never);
    const results = await this.services.jobs.runJob({
      node,
      sink: collect(),
      partitions: Array.isArray(partitions) ? [...partitions] : partitions,
      site,
      options,
    });
    return results.map(([value]) => value as U);
  }

  /**
   * Assigns subsequent jobs in this async context to a group, which can be cancelled with `cancelJobGroup`. The
   * description is put before the names of these jobs in the web UI and in events.
   *
   * @example vc.setJobGroup("nightly", "the nightly report")
   * @see Spark's SparkContext.setJobGroup
   */
  setJobGroup(group: string, description?: string): void {
    if (typeof group !== "string") throwInvalid("setJobGroup takes the group's name");
    this.services.scope.setGroup(group);
    this.setLocalProperty("spark.job.description", description);
  }

  /**
   * Clears the job group for subsequent jobs in this async context.
   *
   * @example vc.clearJobGroup()
   * @see Spark's SparkContext.clearJobGroup
   */
  clearJobGroup(): void {
    this.services.scope.setGroup(undefined);
    this.setLocalProperty("spark.job.description", undefined);
  }

  /**
   * Cancels the running jobs of a group. Their actions reject with CANCELLED.
   *
   * @example vc.cancelJobGroup("nightly", "it is day")
   * @see Spark's SparkContext.cancelJobGroup
   */
  cancelJobGroup(group: string, reason = `the job group ${JSON.stringify(group)} was cancelled`): void {
    this.services.runner.cancel((job) => job.group === group, reason);
  }

  /**
   * Adds a tag to subsequent jobs in this async context, for use with `cancelJobsWithTag`. Tags cannot contain commas.
   *
   * @example vc.addJobTag("exploring")
   * @see Spark's SparkContext.addJobTag
   */
  addJobTag(tag: string): void {
    this.services.scope.addTag(tag);
  }

  /**
   * Removes a tag from subsequent jobs in this async context.
   *
   * @example vc.removeJobTag("exploring")
   * @see Spark's SparkContext.removeJobTag
   */
  removeJobTag(tag: string): void {
    this.services.scope.removeTag(tag);
  }

  /**
   * Removes all tags from subsequent jobs in this async context.
   *
   * @example vc.clearJobTags()
   * @see Spark's SparkContext.clearJobTags
   */
  clearJobTags(): void {
    this.services.scope.clearTags();
  }

  /**
   * Returns the job tags set in this async context.
   *
   * @example vc.getJobTags().has("exploring")
   * @see Spark's SparkContext.getJobTags
   */
  getJobTags(): Set<string> {
    return new Set(this.services.scope.tags);
  }

  /**
   * Cancels the running jobs that have a tag. Their actions reject with CANCELLED.
   *
   * @example vc.cancelJobsWithTag("exploring")
   * @see Spark's SparkContext.cancelJobsWithTag
   */
  cancelJobsWithTag(tag: string, reason = `the jobs with the tag ${JSON.stringify(tag)} were cancelled`): void {
    this.services.runner.cancel((job) => job.tags.includes(tag), reason);
  }

  /**
   * Cancels a job by its id, as reported by `statusTracker` and to listeners.
   *
   * @example for (const id of vc.statusTracker.getActiveJobIds()) vc.cancelJob(id)
   * @see Spark's SparkContext.cancelJob
   */
  cancelJob(jobId: number, reason?: string): void {
    this.driver.cancelJob(jobId, reason);
  }

  /**
   * Cancels all running jobs.
   *
   * @example vc.cancelAllJobs()
   * @see Spark's SparkContext.cancelAllJobs
   */
  cancelAllJobs(reason = "all jobs were cancelled"): void {
    this.services.runner.cancel(() => true, reason);
  }

  /**
   * Sets a property for jobs in this async context. Passing undefined removes the property.
   *
   * @example vc.setLocalProperty("spark.scheduler.pool", "background")
   * @see Spark's SparkContext.setLocalProperty
   */
  setLocalProperty(name: string, value: string | undefined): void {
    this.services.scope.setProperty(name, value);
  }

  /**
   * Returns a local property of this async context, or undefined if it is not set.
   *
   * @example vc.getLocalProperty("spark.scheduler.pool")
   * @see Spark's SparkContext.getLocalProperty
   */
  getLocalProperty(name: string): string | undefined {
    return this.services.scope.property(name);
  }

  /**
   * Sets the directory for `checkpoint()`. It is a local path or a URL such as `s3://...`, and each
   * application writes to its own subdirectory.
   *
   * @example vc.setCheckpointDir("checkpoints")
   * @see Spark's SparkContext.setCheckpointDir
   */
  setCheckpointDir(path: string): void {
    if (typeof path !== "string" || path === "") throwInvalid("setCheckpointDir takes a directory's path");
    this.services.persistence.checkpointDir = path;
  }

  /**
   * Returns the directory set by `setCheckpointDir`, or undefined if none has been set.
   *
   * @example vc.getCheckpointDir()
   * @see Spark's SparkContext.getCheckpointDir
   */
  getCheckpointDir(): string | undefined {
    return this.services.persistence.checkpointDir;
  }

  /**
   * Returns the persisted RDDs that the application still references, keyed by id.
   *
   * @example for (const rdd of vc.getPersistentRDDs().values()) await rdd.unpersist()
   * @see Spark's SparkContext.getPersistentRDDs
   */
  getPersistentRDDs(): Map<number, RDD<unknown>> {
    return this.services.persistence.getPersistentRDDs();
  }

  // --- Executors -----------------------------------------------------------------------------------------------------

  /**
   * Requests additional executors on top of the current target. Returns false if the number of executors is fixed:
   * `local` and `local[n]` always have one, and Volley does not start the executors of `external`.
   *
   * @example vc.requestExecutors(2)
   * @see Spark's SparkContext.requestExecutors
   */
  requestExecutors(numAdditionalExecutors: number): boolean {
    this.services.assertRunning();
    if (!Number.isInteger(numAdditionalExecutors) || numAdditionalExecutors < 0)
      throwInvalid(`requestExecutors takes a number of executors, not ${String(numAdditionalExecutors)}`);
    if (!this.#canResize()) return false;
    this.driver.requestExecutors(numAdditionalExecutors);
    return true;
  }

  /**
   * Decommissions executors without replacing them (use `requestExecutors` to add new ones). Running tasks may finish,
   * and cached partitions and map outputs migrate to the remaining executors, for at most `decommissionTimeoutMs`.
   * Returns false if none of the executors exists, or if the master is `local`, `local[n]` or `external`.
   *
   * @example vc.killExecutors(vc.statusTracker.getExecutorInfos().slice(1).map((executor) => executor.executorId))
   * @see Spark's SparkContext.killExecutors
   */
  killExecutors(executorIds: readonly string[]): boolean {
    this.services.assertRunning();
    if (!Array.isArray(executorIds)) throwInvalid("killExecutors takes a list of executors' ids");
    return this.#canResize() && this.driver.decommission(executorIds) > 0;
  }

  /**
   * Decommissions one executor. See `killExecutors`.
   *
   * @example vc.killExecutor("1")
   * @see Spark's SparkContext.killExecutor
   */
  killExecutor(executorId: string): boolean {
    return this.killExecutors([executorId]);
  }

  #canResize(): boolean {
    const { kind } = parseMaster(this.driver.config.master);
    return kind !== "local" && kind !== "external";
  }

  // --- Monitoring ----------------------------------------------------------------------------------------------------

  /**
   * Reports the status of running and recent jobs and stages.
   *
   * @see Spark's SparkContext.statusTracker
   */
  get statusTracker(): StatusTracker {
    return this.driver.observers.status;
  }

  /**
   * Registers a listener for subsequent events. Its methods are called in event order, outside the scheduler.
   *
   * @example vc.addListener({ onStageCompleted: (event) => console.log(event) })
   * @see Spark's SparkContext.addSparkListener
   */
  addListener(listener: VolleyListener): void {
    if (typeof listener !== "object" || listener === null)
      throwInvalid("addListener takes an object with methods such as onJobStart");
    this.driver.observers.listeners.addListener(listener);
  }

  /**
   * Removes a listener, so that it receives no further events.
   *
   * @example vc.removeListener(listener)
   * @see Spark's SparkContext.removeSparkListener
   */
  removeListener(listener: VolleyListener): void {
    this.driver.observers.listeners.removeListener(listener);
  }

  /**
   * Returns the totals so far: jobs, stages, tasks, seconds, and bytes read, shuffled, cached and spilled. Convert the
   * result to a string for a short, readable report. Not in Spark.
   *
   * @example console.log(String(vc.summary()))
   */
  summary(): RunSummary {
    return this.driver.observers.summary();
  }

  /**
   * Sets the level of Volley's own logging on stderr: "silent", "error", "warn", "info" or "debug". Spark's names for
   * these levels ("OFF", "ERROR", ...) are also accepted.
   *
   * @example vc.setLogLevel("debug")
   * @see Spark's SparkContext.setLogLevel
   */
  setLogLevel(level: LogLevel | SparkLogLevel): void {
    const known = SPARK_LOG_LEVELS[level as SparkLogLevel] ?? level;
    if (!LOG_LEVELS.includes(known)) {
      throwInvalid(`setLogLevel takes one of ${[...LOG_LEVELS, ...Object.keys(SPARK_LOG_LEVELS)].join(", ")}`);
    }
    this.driver.observers.logLevel = known;
  }

  // --- Shutdown ------------------------------------------------------------------------------------------------------

  /**
   * Shuts down the executors and the server and removes all temporary files. Running jobs reject. Further calls wait
   * for the same shutdown. It first waits for the writes, requests and timers that tasks left pending, as Node does.
   *
   * @throws SLOT_LOST if such work has failed, or PENDING_WORK_CUT_OFF if it takes longer than a stated `stopTimeoutMs`
   * @example await vc.stop()
   * @see Spark's SparkContext.stop
   */
  async stop(): Promise<void> {
    await this.#stop("the context was stopped");
  }

  /**
   * The same as `stop`, for `await using`. Not in Spark.
   *
   * @example await using vc = await VolleyContext.create()
   */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

rejectSurplusArguments(VolleyContext);
