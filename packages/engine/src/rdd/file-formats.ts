/**
 * The options of the CSV, JSON, Parquet and Arrow methods, and the link to their implementation. That is a separate
 * bundle, `packages/formats`, which is loaded on first use so that other programs start without it.
 */

import type * as Arrow from "apache-arrow";
import type { Parallelism } from "../lib/files/default-splits.js";
import type { IcebergOptions } from "./iceberg-options.js";
import type { ContextOfRdds, SaveOptions } from "./rdd-context.js";
import type { SaveResult } from "./save-result.js";

/** The formats of files of records. */
export type FileFormat = "csv" | "json" | "parquet" | "arrow";

/** A zod 4 schema whose output is `T`, such as `z.object({ id: z.number() })`. */
export interface RowSchema<T = unknown> {
  /** zod's internal properties. */
  readonly _zod: {
    /** The type that the schema produces. */
    readonly output: T;
  };
}

/** A record that a reader has skipped. */
export interface BadRecord {
  /** The file. */
  readonly path: string;
  /** For CSV and JSON, the byte offset of the record in the decompressed file. For Parquet and Arrow, its row index. */
  readonly offset: number;
  /** The record, truncated to 4,096 characters. */
  readonly text: string;
  /** Why the record is not valid, with the field and its value. */
  readonly reason: string;
}

/** Fails the job at a bad record, skips the record, or skips it and adds it to a `collectionAccumulator`. */
export type BadRecordsOption = "fail" | "skip" | { add(record: BadRecord): void };

/** The options of `jsonFile`, which the other readers also have. */
export interface ReadRecordsOptions<T> {
  /** Picks fields by name, converts and validates them, and determines the type of the RDD. */
  readonly schema?: RowSchema<T> | undefined;
  /** The default is "fail". An accumulator receives at most 1,000 records per partition. */
  readonly badRecords?: BadRecordsOption | undefined;
  /** The approximate minimum number of partitions. Compressed files are never split. */
  readonly minPartitions?: number | undefined;
  /** Adds a field of this name with the absolute path or the URL of each row's file. Name it in `schema` to give it a type. */
  readonly pathColumn?: string | undefined;
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
}

/** The options that `jsonFile` and `csvFile` share. */
export interface ReadTextRecordsOptions<T> extends ReadRecordsOptions<T> {
  /** An encoding of `textFile`. The default is UTF-8, or what a byte order mark says. Of others, only single-byte ones are split. */
  readonly encoding?: string | undefined;
  /** The zone of the times that have none and that `schema` reads as instants, such as "America/New_York". The default is UTC. */
  readonly timeZone?: string | undefined;
  /** Whether a value may span lines, and the elements of an array are rows. By default, the start of each file decides. */
  readonly multiLine?: boolean | undefined;
}

/** The options of `jsonFile`. */
export interface ReadJsonOptions<T> extends ReadTextRecordsOptions<T> {
  /** The key of the array whose elements are the rows, such as "features", or the keys that lead to it. One task reads each file. */
  readonly rowsAt?: string | readonly string[] | undefined;
}

/** What the readers of CSV otherwise find out from the files. */
export interface CsvLayoutOptions {
  /** The number of rows above the header, including empty ones. By default, a schema's names are searched in 20 rows. */
  readonly skip?: number | undefined;
  /** The number of lines at the end that are no rows, such as totals. By default, only final rows of bare separators are. */
  readonly footer?: number | undefined;
  /** The decimal mark of numbers, which may then also have groups of digits and a currency. */
  readonly decimal?: "." | "," | undefined;
  /** The `strptime` format of dates, such as "%m/%d/%Y". The default is ISO 8601, or the one format that the first rows have. */
  readonly dateFormat?: string | undefined;
  /** Like `dateFormat`, for timestamps, such as "%m/%d/%Y %H:%M". */
  readonly timestampFormat?: string | undefined;
}

/** The options of `csvFile`. */
export interface ReadCsvOptions<T> extends ReadTextRecordsOptions<T>, CsvLayoutOptions {
  /** Whether each file begins with the column names (the default). If not, they are the schema's, or `_c0`, `_c1`... */
  readonly header?: boolean | undefined;
  /** The field separator, one ASCII character. By default, each file's header shows a comma, a semicolon, a tab or a bar. */
  readonly sep?: string | undefined;
  /** The quote, one ASCII character, or "" for no quoting. The default is a double quote. */
  readonly quote?: string | undefined;
  /** The character before a quote inside a quoted field. The default is the quote; Spark writes a backslash. */
  readonly escape?: string | undefined;
  /**
   * The text of null, or a list of such strings, unless it is quoted or the schema forbids null. The default is the empty string.
   * In numbers and dates, a blank field is always null.
   */
  readonly nullValue?: string | readonly string[] | undefined;
  /** Whether quoted fields may contain line breaks (the default). False saves one pass over files that are split. */
  readonly multiLine?: boolean | undefined;
}

/** The options of `parquetFile` and `arrowFile`. */
export interface ReadColumnsOptions<T> extends ReadRecordsOptions<T> {
  /** Reads only these columns. A schema has the same effect. */
  readonly columns?: readonly string[] | undefined;
}

/** The value of a partition column. Text such as "2026-01-05" also stands for a value of another type. */
export type PartitionValue = string | number | bigint | boolean | Date | null;

/** Selects the partitions in which each of the named columns has the given value, or one of the given values. */
export type PartitionSelection = Readonly<Record<string, PartitionValue | readonly PartitionValue[]>>;

/** The options of `deltaTable` and `session.read.delta` that concern the table's log. */
export interface DeltaLogOptions {
  /** The number of the commit as of which the table is read. The default is the latest. */
  readonly version?: number | undefined;
  /**
   * Reads the last version that was committed at or before this time, instead of `version`. Text is in ISO 8601, and is UTC
   * if it has no offset.
   */
  readonly timestamp?: Date | string | undefined;
  /**
   * The other directories in which the table may have files, such as the source of a shallow clone. By default, reading
   * fails with PATH_NOT_ALLOWED if the log names a file outside the table's own directory.
   */
  readonly allowedRoots?: readonly (string | URL)[] | undefined;
  /** Reads only these partitions, as in `{ day: ["2026-01-05", "2026-01-06"] }`. */
  readonly partitions?: PartitionSelection | undefined;
}

/** The options of `deltaTable`. */
export interface ReadDeltaOptions<T>
  extends Omit<ReadColumnsOptions<T>, "pathColumn" | "includeHidden">,
    DeltaLogOptions {}

/** The options of `icebergTable`. */
export interface ReadIcebergOptions<T>
  extends Omit<ReadColumnsOptions<T>, "pathColumn" | "includeHidden">,
    IcebergOptions {}

/** The options of `saveAsArrowFile`, which the other writers also have. */
export interface SaveRecordsOptions<Compression = "gzip"> extends SaveOptions {
  /** Validates the rows, and determines the columns and their types. Without it, the first rows determine them. */
  readonly schema?: RowSchema | undefined;
  /** The fields that are stored as `key=value` directories instead of in the files, outermost first. */
  readonly partitionBy?: string | readonly string[] | undefined;
  /** The compression. Parquet compresses its pages, by default with "snappy". Other files get the extension `.gz`. */
  readonly compression?: Compression | undefined;
  /**
   * Saves one ordinary file at the path, instead of a directory of parts. The rows are computed in parallel and keep their
   * order, and one task writes them. It cannot be combined with `partitionBy` or with the modes that keep existing rows.
   */
  readonly singleFile?: boolean | undefined;
}

/** The options of `saveAsJsonFile`. */
export interface SaveJsonOptions extends SaveRecordsOptions {
  /** Saves one JSON array instead of JSON Lines. It needs `singleFile`. */
  readonly array?: boolean | undefined;
}

/** The options of `saveAsParquetFile`. */
export type SaveParquetOptions = SaveRecordsOptions<"snappy" | "gzip" | "zstd" | "none">;

/** The options of `saveAsDeltaTable`. */
export interface SaveDeltaOptions extends SaveOptions {
  /** Validates the rows, and gives new columns their types. Without it, the first rows determine those. */
  readonly schema?: RowSchema | undefined;
  /** The partition columns of a new table. An existing table keeps its own, and any others are an error. */
  readonly partitionBy?: string | readonly string[] | undefined;
  /** With the mode "overwrite", replaces only these partitions, even if they get no rows. All rows must belong to them. */
  readonly replaceWhere?: PartitionSelection | undefined;
  /** Whether fields that the table lacks become new nullable columns, or fields of its structs. The default is false. */
  readonly mergeSchema?: boolean | undefined;
  /**
   * With the mode "overwrite", also replaces the table's columns by those of the rows, and its partition columns by
   * `partitionBy`, which then defaults to none. It cannot be combined with `replaceWhere`. The default is false.
   */
  readonly overwriteSchema?: boolean | undefined;
  /**
   * Makes the save safe to repeat. The commit records this non-empty string as the `appId` of a `txn` action. If the table
   * already has the key, the save writes nothing and returns the current version.
   */
  readonly idempotencyKey?: string | undefined;
}

/** The result of a change to a Delta table. */
export interface DeltaCommit {
  /** The version that the change created or, if there was nothing to change, the version that it found. */
  readonly version: number;
}

/** One commit in the log of a Delta table. */
export interface DeltaHistoryEntry {
  /** The version that the commit created. */
  readonly version: number;
  /** The time of the commit, as the reading option `timestamp` understands it. */
  readonly timestamp: Date;
  /** Such as "WRITE", "STREAMING UPDATE", "MERGE", "DELETE" or "OPTIMIZE". Null if the writer did not record it. */
  readonly operation: string | null;
  /** What the writer recorded of its arguments, such as `mode`. */
  readonly operationParameters: Readonly<Record<string, unknown>>;
  /** The counts that the writer recorded. Volley's are `numAddedFiles`, `numRemovedFiles` and `numOutputRows`, as text. */
  readonly operationMetrics: Readonly<Record<string, unknown>>;
  /** The program that wrote the commit. Null if it did not record that. */
  readonly engineInfo: string | null;
}

/** The options of `saveAsCsvFile`. */
export interface SaveCsvOptions extends SaveRecordsOptions {
  /** Whether each file begins with the column names. The default is true. */
  readonly header?: boolean | undefined;
  /** The field separator, one ASCII character. The default is a comma. */
  readonly sep?: string | undefined;
  /** The text of null and undefined. A value with the same text is quoted. The default is the empty string. */
  readonly nullValue?: string | undefined;
  /** Writes a byte order mark, and an apostrophe before each string that a spreadsheet would compute, such as `=1+1`. */
  readonly forSpreadsheet?: boolean | undefined;
}

/** @internal Returns the `minPartitions` of a source once the size of its files is known. */
export type MinPartitionsFor = (totalBytes: number, parallelism: Parallelism) => number;

/** @internal The exports of `volley/formats` that implement the methods of contexts and RDDs. They check the options. */
export interface Formats {
  readRecords(
    context: ContextOfRdds,
    format: FileFormat,
    paths: readonly string[],
    minPartitionsFor: MinPartitionsFor,
    options: object,
  ): unknown;
  readDelta(context: ContextOfRdds, path: string, minPartitionsFor: MinPartitionsFor, options: object): unknown;
  readIceberg(context: ContextOfRdds, table: string, minPartitionsFor: MinPartitionsFor, options: object): unknown;
  saveRecords(rdd: object, format: FileFormat, path: string, options: SaveOptions): Promise<SaveResult>;
  saveAsDeltaTable(rdd: object, path: string, options: SaveDeltaOptions): Promise<DeltaCommit & SaveResult>;
  tableBuilder(
    schema: unknown,
    importArrow: () => Promise<typeof Arrow> | undefined,
    source: { readonly rdd: object; readonly site: object; readonly signal: AbortSignal | undefined },
  ): Promise<(readPartitions: () => Iterable<readonly unknown[]>) => Arrow.Table>;
  tableRows(table: Arrow.Table): { length: number; slice(start?: number, end?: number): unknown[] };
}
