import { type VolleyContext, VolleyError } from "volley";
import { checkOptions, fileSystem, type InputFile } from "volley/extend";
import { encodeRecord, readRecord } from "../checkpoint/checksum.js";
import { removeOldEntries, sequenceOf } from "../checkpoint/retention.js";
import { requireCount, requirePath } from "../core/arguments.js";
import type { Offset } from "../core/log-records.js";
import { BuiltInSource, type ReaderContext, type SourceReader } from "./source.js";

/** The options of `fileSource`. */
export interface FileSourceOptions {
  /** The largest number of files in one batch. There is no limit by default. */
  readonly maxFilesPerTrigger?: number | undefined;
}

/** An entry of the source's log. An offset is the name of an entry. */
interface FileEntry {
  readonly files: readonly string[];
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
export function fileSource(path: string | URL, options: FileSourceOptions = {}): BuiltInSource<string> {
  requirePath(path, "fileSource: the directory");
  checkOptions(options, "fileSource", ["maxFilesPerTrigger"]);
  requireCount(options.maxFilesPerTrigger, "fileSource: maxFilesPerTrigger");
  return new FileSource(String(path), options.maxFilesPerTrigger ?? Number.POSITIVE_INFINITY);
}

class FileSource extends BuiltInSource<string> {
  readonly kind = "fileSource";
  readonly #path: string;
  readonly #maxFiles: number;

  constructor(path: string, maxFiles: number) {
    super();
    this.#path = path;
    this.#maxFiles = maxFiles;
  }

  override async initialOffset(context: VolleyContext): Promise<Offset> {
    // A glob may match files later, and a directory in an object store exists only once it has an object.
    const mayBeMissing = /[*?[{]|^s3a?:/.test(this.#path);
    await listDirectory(context, this.#path, mayBeMissing);
    return null;
  }

  open(context: ReaderContext): SourceReader<string> {
    return new FileReader(context, this.#path, this.#maxFiles);
  }
}

class FileReader implements SourceReader<string> {
  readonly #query: ReaderContext;
  readonly #path: string;
  readonly #maxFiles: number;
  /** The files that were read up to the offset `#position`. */
  #seen = new Set<string>();
  #position: Offset = null;
  /** With `availableNow`, the listing at the start of the query. */
  #frozenListing: readonly InputFile[] | undefined;
  #pending: { readonly name: string; readonly entry: FileEntry } | undefined;

  constructor(query: ReaderContext, path: string, maxFiles: number) {
    this.#query = query;
    this.#path = path;
    this.#maxFiles = maxFiles;
  }

  async limitToAvailable(): Promise<void> {
    this.#frozenListing = await listDirectory(this.#query.context, this.#path, true);
  }

  async poll(start: Offset): Promise<Offset> {
    await this.#seekTo(start);
    const listing = this.#frozenListing ?? (await listDirectory(this.#query.context, this.#path, true));
    // A file that is written in place is empty at first, and reading it then would lose all its lines.
    const files = listing
      .filter(({ path, size }) => size > 0 && !this.#seen.has(path))
      .sort((a, b) => (a.modifiedMs ?? 0) - (b.modifiedMs ?? 0))
      .slice(0, this.#maxFiles)
      .map(({ path }) => path);
    if (files.length === 0) return start;
    const sequence = start === null ? 0 : sequenceOf(start as string) + 1;
    // Compaction forgets the files that no longer exist, so the log is never much larger than the directory's listing.
    const earlier =
      sequence % COMPACTION_INTERVAL === 0
        ? listing.map(({ path }) => path).filter((path) => this.#seen.has(path))
        : (start as string);
    this.#pending = { name: `${sequence}-${this.#query.log.epoch}`, entry: { files, earlier } };
    return this.#pending.name;
  }

  async logBatch(): Promise<void> {
    if (this.#pending === undefined) return;
    const { directory, prefix } = this.#query.log;
    await directory.write(`${prefix}/${this.#pending.name}`, encodeRecord(this.#pending.entry));
    await removeOldEntries(directory, prefix, sequenceOf(this.#pending.name));
  }

  async read(_start: Offset, end: Offset) {
    const { files } = await this.#entry(end as string);
    return this.#query.context.textFile(files.map(escapeWildcards), this.#query.numPartitions);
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
async function listDirectory(context: VolleyContext, path: string, mayBeMissing: boolean): Promise<InputFile[]> {
  try {
    return await fileSystem(context).listFiles(path, { subdirectories: "skip" });
  } catch (error) {
    if (mayBeMissing && VolleyError.is(error, "FILE_NOT_FOUND")) return [];
    throw error;
  }
}

/** `textFile` takes an existing path literally, unless it contains an asterisk. */
function escapeWildcards(path: string): string {
  return path.includes("*") ? path.replace(/[*?[\]{},\\]/g, "\\$&") : path;
}
