import type {
  EncodingOptions,
  FileFormat,
  RDD,
  ReadColumnsOptions,
  ReadCsvOptions,
  ReadJsonOptions,
  VolleyContext,
} from "volley";
import { NO_FINDINGS, readRecordFiles } from "volley/formats";
import { isCloudUrl } from "volley/internal";
import type { ZodSchema } from "volley/schema";
import { checkFileOptions, requireCount, requireOneOf, requirePath } from "../core/arguments.js";
import type { Offset } from "../core/log-records.js";
import { type FileSettings, listDirectory } from "./file-listing.js";
import { FileReader } from "./file-reader.js";
import { BuiltInSource, locationOf, type ReaderContext, type SourceReader } from "./source.js";

/** The options of `fileSource`. */
export interface FileSourceOptions {
  /** The largest number of files in one batch. There is no limit by default. */
  readonly maxFilesPerTrigger?: number | undefined;
  /** Skips, with a warning, the files of an unfinished batch that have been removed. By default they fail the query. */
  readonly ignoreMissingFiles?: boolean | undefined;
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
  /**
   * What to do with a file that has grown after an unfinished line, or that is compressed or binary and has grown: read all
   * of its rows again, or none of the new ones. By default it fails the query. Of other files, the new lines are read.
   * `"ignore"` also does without the last lines of a log that is rotated to a name outside the pattern.
   */
  readonly grownFiles?: "reread" | "ignore" | undefined;
}

type ReaderOptions<O> = Omit<O, "minPartitions">;

/** The options of a `fileSource` of records: a format, and the options of its reader, such as `csvFile`. */
export type RecordSourceOptions<T> = FileSourceOptions &
  (
    | ({ readonly format: "csv" } & ReaderOptions<ReadCsvOptions<T>>)
    | ({ readonly format: "json" } & ReaderOptions<ReadJsonOptions<T>>)
    | ({ readonly format: "parquet" | "arrow" } & ReaderOptions<ReadColumnsOptions<T>>)
  );

/**
 * Creates a source of the lines of each new file in a directory, oldest file first. Of a local file that grows, the new
 * lines are read, also after it is renamed or rotated. Write any other file under another name, and rename it when it is complete.
 * Subdirectories are ignored with a warning, as are, silently,
 * empty files and names that start with `.` or `_`. A file that replaces another is new, unless it has the same contents. Compressed files are decompressed as in `textFile`.
 *
 * @param path a local directory, an `s3://` URL or a glob
 * @throws FILE_NOT_FOUND from `writeStream`, if a local directory does not exist
 * @example readStream(vc, fileSource("logs", { maxFilesPerTrigger: 10 }))
 * @see Spark's FileStreamSource
 */
export function fileSource(path: string | URL, options?: FileSourceOptions & EncodingOptions): BuiltInSource<string>;
/**
 * Creates a source of the records of each new CSV, JSON, Parquet or Arrow file in a directory, oldest file first. The
 * rows are those of `csvFile` and its siblings. `key=value` subdirectories add fields, and the committed batches of a
 * `fileSink` are read too. Other subdirectories cause a warning; a pattern for any depth reads them.
 *
 * @throws INVALID_ARGUMENT for an invalid option of the reader; from `writeStream`, if options do not fit together
 * @throws INVALID_DATA from the query, for a bad record, unless the query has a `badRecordSink`
 * @example readStream(vc, fileSource("orders", { format: "csv", schema: z.object({ total: z.number() }) }))
 */
export function fileSource<T = Record<string, unknown>>(
  path: string | URL,
  options: RecordSourceOptions<T>,
): BuiltInSource<T>;
export function fileSource(
  path: string | URL,
  options: FileSourceOptions & { readonly format?: FileFormat } = {},
): BuiltInSource<unknown> {
  requirePath(path, "fileSource: the directory");
  checkFileOptions("read", options, "fileSource", {
    without: ["minPartitions"],
    own: {
      maxFilesPerTrigger: undefined,
      ignoreMissingFiles: undefined,
      includeHidden: undefined,
      grownFiles: undefined,
      ...(options?.format === undefined && { encoding: undefined, invalidBytes: undefined }),
    },
  });
  const { format, maxFilesPerTrigger, ignoreMissingFiles = false, grownFiles, ...readerOptions } = options;
  if (grownFiles !== undefined) requireOneOf(grownFiles, "fileSource: grownFiles", ["reread", "ignore"]);
  requireOneOf(ignoreMissingFiles, "fileSource: ignoreMissingFiles", [true, false]);
  requireOneOf(options.includeHidden ?? false, "fileSource: includeHidden", [true, false]);
  requireCount(maxFilesPerTrigger, "fileSource: maxFilesPerTrigger");
  return new FileSource({
    path: String(path),
    maxFiles: maxFilesPerTrigger ?? Number.POSITIVE_INFINITY,
    ignoreMissingFiles,
    grownFiles,
    format,
    readerOptions,
  });
}

/** Whether a source has the records of files that `session.read` can read, without a schema or a choice of columns. */
export function hasPlainFiles(source: BuiltInSource<unknown>): boolean {
  return source instanceof FileSource && source.hasPlainFiles;
}

class FileSource extends BuiltInSource<unknown> {
  readonly kind = "fileSource";
  override readonly startsOver = true;
  override readonly locations: readonly string[];
  override readonly schemas: readonly (ZodSchema | undefined)[];
  readonly hasPlainFiles: boolean;
  readonly #settings: FileSettings;

  constructor(settings: FileSettings) {
    super();
    const { format, readerOptions } = settings;
    const { schema, columns } = readerOptions as ReadColumnsOptions<unknown>;
    this.hasPlainFiles = format !== undefined && format !== "arrow" && schema === undefined && columns === undefined;
    // A checkpoint of `*.log` stays valid for `*.log*`, which also matches the rotated logs.
    const location = locationOf(settings.path);
    this.locations = [...new Set([location, location.replace(/(?<=[^/\\*])\*$/, "")])];
    this.#settings = settings;
    this.schemas = [schema as ZodSchema | undefined];
  }

  override async initialOffset(context: VolleyContext): Promise<Offset> {
    // A glob may match files later, and a directory in an object store exists only once it has an object.
    const mayBeMissing = /[*?[{]/.test(this.#settings.path) || isCloudUrl(this.#settings.path);
    await listDirectory(context, this.#settings, mayBeMissing);
    return null;
  }

  override check(context: VolleyContext): void {
    const { format, readerOptions } = this.#settings;
    if (format !== undefined) readRecordFiles(context, format, [], "fileSource", readerOptions);
    // The options of text are checked when an RDD is created.
    else if (readerOptions.encoding ?? readerOptions.invalidBytes) context.textFile(this.#settings.path, readerOptions);
  }

  override async typedRows(context: VolleyContext): Promise<RDD<unknown> | undefined> {
    const { format, readerOptions } = this.#settings;
    if (format === undefined) return undefined;
    const files = (await listDirectory(context, this.#settings, true)).filter(({ size }) => size > 0);
    return readRecordFiles(context, format, files, "fileSource", { ...readerOptions, findings: NO_FINDINGS });
  }

  open(query: ReaderContext): SourceReader<unknown> {
    return new FileReader(query, this.#settings);
  }
}
