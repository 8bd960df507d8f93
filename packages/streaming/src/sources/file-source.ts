import {
  type FileFormat,
  type ReadColumnsOptions,
  type ReadCsvOptions,
  type ReadRecordsOptions,
  type VolleyContext,
  VolleyError,
} from "volley";
import { FORMAT_OPTIONS, fileSystem, type InputFile, readRecordFiles } from "volley/extend";
import { encodeRecord, readRecord } from "../checkpoint/checksum.js";
import { removeOldEntries, sequenceOf } from "../checkpoint/retention.js";
import { checkFileOptions, requireCount, requirePath } from "../core/arguments.js";
import type { Offset } from "../core/log-records.js";
import { BuiltInSource, type ReaderContext, type SourceReader } from "./source.js";

/** The options of `fileSource`. */
export interface FileSourceOptions {
  /** The largest number of files in one batch. There is no limit by default. */
  readonly maxFilesPerTrigger?: number | undefined;
}

type ReaderOptions<O> = Omit<O, "minPartitions">;

/** The options of a `fileSource` of records: a format, and the options of its reader, such as `csvFile`. */
export type RecordSourceOptions<T> = FileSourceOptions &
  (
    | ({ readonly format: "csv" } & ReaderOptions<ReadCsvOptions<T>>)
    | ({ readonly format: "json" } & ReaderOptions<ReadRecordsOptions<T>>)
    | ({ readonly format: "parquet" | "arrow" } & ReaderOptions<ReadColumnsOptions<T>>)
  );

interface Settings {
  readonly path: string;
  readonly maxFiles: number;
  /** Undefined for lines of text. */
  readonly format: FileFormat | undefined;
  readonly readerOptions: ReadRecordsOptions<unknown>;
}

/** An entry of the source's log. An offset is the name of an entry. */
interface FileEntry {
  readonly files: readonly string[];
  /** The `key=value` directories of each file, which depend on the path that was listed. Text files have none. */
  readonly partitionValues?: readonly InputFile["partitionValues"][];
  /** The files of earlier batches: the name of the previous entry, or their paths if this entry compacts the log. */
  readonly earlier: string | readonly string[];
}

const COMPACTION_INTERVAL = 20;

/**
 * Creates a source of the lines of each new file in a directory, oldest file first. Each file is read once, so write it
 * under another name and rename it when it is complete. Subdirectories, empty files and names that start with `.` or `_`
 * are ignored. Compressed files are decompressed as in `textFile`.
 *
 * @param path a local directory, an `s3://` URL or a glob
 * @throws FILE_NOT_FOUND from `writeStream`, if a local directory does not exist
 * @example readStream(vc, fileSource("logs", { maxFilesPerTrigger: 10 }))
 * @see Spark's FileStreamSource
 */
export function fileSource(path: string | URL, options?: FileSourceOptions): BuiltInSource<string>;
/**
 * Creates a source of the records of each new CSV, JSON, Parquet or Arrow file in a directory, oldest file first. The
 * rows are those of `csvFile` and its siblings. `key=value` subdirectories add fields, and the committed batches of a
 * `fileSink` are read too. Other subdirectories, empty files and names that start with `.` or `_` are ignored.
 *
 * @throws INVALID_ARGUMENT from `writeStream`, for an invalid option of the reader
 * @throws INVALID_DATA from the query, for a bad record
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
  checkFileOptions(options, "fileSource", ["maxFilesPerTrigger"], FORMAT_OPTIONS.read);
  const { format, maxFilesPerTrigger, ...readerOptions } = options;
  requireCount(maxFilesPerTrigger, "fileSource: maxFilesPerTrigger");
  return new FileSource({
    path: String(path),
    maxFiles: maxFilesPerTrigger ?? Number.POSITIVE_INFINITY,
    format,
    readerOptions,
  });
}

class FileSource extends BuiltInSource<unknown> {
  readonly kind = "fileSource";
  readonly #settings: Settings;

  constructor(settings: Settings) {
    super();
    this.#settings = settings;
  }

  override async initialOffset(context: VolleyContext): Promise<Offset> {
    // A glob may match files later, and a directory in an object store exists only once it has an object.
    const mayBeMissing = /[*?[{]|^s3a?:/.test(this.#settings.path);
    await listDirectory(context, this.#settings, mayBeMissing);
    return null;
  }

  override check(context: VolleyContext): void {
    const { format, readerOptions } = this.#settings;
    if (format !== undefined) readRecordFiles(context, format, [], "fileSource", readerOptions);
  }

  open(query: ReaderContext): SourceReader<unknown> {
    return new FileReader(query, this.#settings);
  }
}

class FileReader implements SourceReader<unknown> {
  readonly #query: ReaderContext;
  readonly #settings: Settings;
  /** The files that were read up to the offset `#position`. */
  #seen = new Set<string>();
  #position: Offset = null;
  /** With `availableNow`, the listing at the start of the query. */
  #frozenListing: readonly InputFile[] | undefined;
  #pending: { readonly name: string; readonly entry: FileEntry } | undefined;

  constructor(query: ReaderContext, settings: Settings) {
    this.#query = query;
    this.#settings = settings;
  }

  async limitToAvailable(): Promise<void> {
    this.#frozenListing = await listDirectory(this.#query.context, this.#settings, true);
  }

  async poll(start: Offset): Promise<Offset> {
    await this.#seekTo(start);
    const listing = this.#frozenListing ?? (await listDirectory(this.#query.context, this.#settings, true));
    // A file that is written in place is empty at first, and reading it then would lose all its lines.
    const files = listing
      .filter(({ path, size }) => size > 0 && !this.#seen.has(path))
      .sort((a, b) => (a.modifiedMs ?? 0) - (b.modifiedMs ?? 0))
      .slice(0, this.#settings.maxFiles);
    if (files.length === 0) return start;
    const sequence = start === null ? 0 : sequenceOf(start as string) + 1;
    // Compaction forgets the files that no longer exist, so the log is never much larger than the directory's listing.
    const earlier =
      sequence % COMPACTION_INTERVAL === 0
        ? listing.map(({ path }) => path).filter((path) => this.#seen.has(path))
        : (start as string);
    const directories = this.#settings.format && { partitionValues: files.map((file) => file.partitionValues ?? []) };
    const entry = { files: files.map(({ path }) => path), ...directories, earlier };
    this.#pending = { name: `${sequence}-${this.#query.log.epoch}`, entry };
    return this.#pending.name;
  }

  async logBatch(): Promise<void> {
    if (this.#pending === undefined) return;
    const { directory, prefix } = this.#query.log;
    await directory.write(`${prefix}/${this.#pending.name}`, encodeRecord(this.#pending.entry));
    await removeOldEntries(directory, prefix, sequenceOf(this.#pending.name));
  }

  async read(_start: Offset, end: Offset) {
    const { context, numPartitions } = this.#query;
    const { format, readerOptions } = this.#settings;
    const { files, partitionValues } = await this.#entry(end as string);
    const paths = files.map(escapeWildcards);
    if (format === undefined) return context.textFile(paths, numPartitions);
    const listed = await fileSystem(context).listFiles(paths);
    const inputs = listed.map((file, index) => ({ ...file, partitionValues: partitionValues?.[index] }));
    return readRecordFiles(context, format, inputs, "fileSource", { ...readerOptions, minPartitions: numPartitions });
  }

  /** Follows the log backwards from `offset`, to the current position or to a compacted entry. */
  async #seekTo(offset: Offset): Promise<void> {
    const added: (readonly string[])[] = [];
    for (let name = offset; name !== this.#position; ) {
      const { files, earlier } = await this.#entry(name as string);
      added.push(files);
      if (typeof earlier !== "string") {
        this.#seen = new Set(earlier);
        break;
      }
      name = earlier;
    }
    for (const path of added.flat()) this.#seen.add(path);
    this.#position = offset;
    this.#pending = undefined;
  }

  async #entry(name: string): Promise<FileEntry> {
    const { directory, prefix } = this.#query.log;
    return name === this.#pending?.name ? this.#pending.entry : readRecord(directory, `${prefix}/${name}`);
  }
}

/** Returns the files sorted by path. */
async function listDirectory(
  context: VolleyContext,
  { path, format }: Settings,
  mayBeMissing: boolean,
): Promise<InputFile[]> {
  try {
    return await fileSystem(context).listFiles(path, {
      subdirectories: format === undefined ? "skip" : "onlyPartitions",
    });
  } catch (error) {
    if (mayBeMissing && VolleyError.is(error, "FILE_NOT_FOUND")) return [];
    throw error;
  }
}

/** `textFile` takes an existing path literally, unless it contains an asterisk. */
function escapeWildcards(path: string): string {
  return path.includes("*") ? path.replace(/[*?[\]{},\\]/g, "\\$&") : path;
}
