/** Decides which files, and which parts of them, make each batch of a `fileSource`, and keeps the log of those batches. */

import { isDeepStrictEqual } from "node:util";
import {
  type EncodingOptions,
  type FileFormat,
  type RDD,
  type ReadCsvOptions,
  type ReadRecordsOptions,
  type VolleyContext,
  VolleyError,
} from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import {
  type CheckedRecords,
  type CsvFindings,
  readRecordFiles,
  readRecordsOrBad,
  sampleRecordFiles,
} from "volley/formats";
import { canonicalEncoding, collectStep, singleByteDecoder, withListedFiles } from "volley/internal";
import type { FrameReader, RowsOfFiles } from "volley/sql";
import { encodeRecord, readRecord } from "../checkpoint/checksum.js";
import { removeOldEntries, sequenceOf } from "../checkpoint/retention.js";
import type { Offset } from "../core/log-records.js";
import { identify, identifyAll, isSameFile, isSampled, isUntouched, type ReadFile, sizeOf } from "./file-identity.js";
import { firstNewLine, hasGrown, hasMoreLines, loggedPart, remainingLines } from "./grown-files.js";
import { markFilePieces } from "./pieces.js";
import { findRenamed, recordsOfRenamed } from "./renamed-files.js";
import type { ChangedInput, ReaderContext, SourceReader } from "./source.js";

export interface FileSettings {
  readonly path: string;
  readonly maxFiles: number;
  readonly ignoreMissingFiles: boolean;
  readonly grownFiles: "reread" | "ignore" | undefined;
  /** Undefined for lines of text. */
  readonly format: FileFormat | undefined;
  readonly readerOptions: ReadRecordsOptions<unknown> & EncodingOptions;
}

/** An entry of the source's log. An offset is the name of an entry. */
interface FileEntry {
  readonly files: readonly ReadFile[];
  /** The files of earlier batches that have been renamed since the previous entry. */
  readonly renamed?: readonly ReadFile[] | undefined;
  /** The earlier versions of `files`, until the sink has told whether it has their rows. */
  readonly offered?: readonly ReadFile[] | undefined;
  /** The `key=value` directories of each file, which depend on the path that was listed. Text files have none. */
  readonly partitionValues?: readonly InputFile["partitionValues"][];
  /** The formats of numbers and dates that the CSV files up to this entry have shown, which later files keep. */
  readonly findings?: CsvFindings | undefined;
  /** The files of earlier batches: the name of the previous entry, or those files if this entry compacts the log. */
  readonly earlier: string | readonly ReadFile[];
}

interface UnreadFile extends Pick<ReadFile, "continues"> {
  readonly file: InputFile;
}

type OnMissing = (file: ReadFile) => undefined;

const COMPACTION_INTERVAL = 20;

export class FileReader implements SourceReader<unknown> {
  readonly #query: ReaderContext;
  readonly #settings: FileSettings;
  /** The files that were read up to the offset `#position`. */
  #seen = new Map<string, ReadFile>();
  /** The changes of `#seen` by renames that no entry up to `#position` has. */
  #renamed: readonly ReadFile[] = [];
  /** The files that others have replaced in `#seen` since the last listing. */
  #replaced: ReadFile[] = [];
  #hasWarnedOfSubdirectory = false;
  #position: Offset = null;
  /** The listing that `limitToAvailable` has fixed. */
  #frozenListing: readonly InputFile[] | undefined;
  #hasMore = false;
  /** Those of the entry at `#position`. */
  #findings: CsvFindings | undefined;
  #pending: { readonly name: string; readonly entry: FileEntry } | undefined;
  /** The files of the entry `name`, as the tasks of the last batch read them. A task fails if those bytes have changed. */
  #lastRead: { readonly name: string; readonly files: readonly ReadFile[] } | undefined;

  constructor(query: ReaderContext, settings: FileSettings) {
    this.#query = query;
    this.#settings = settings;
  }

  async limitToAvailable(): Promise<void> {
    this.#frozenListing = await this.#listNew();
  }

  removeLimit(): void {
    this.#frozenListing = undefined;
  }

  async poll(start: Offset): Promise<Offset> {
    await this.#seekTo(start);
    const listing = this.#frozenListing ?? (await this.#listNew());
    const renamed = await recordsOfRenamed(listing, this.#seen, this.#replaced);
    if (this.#frozenListing === undefined) this.#replaced = [];
    for (const file of renamed) this.#seen.set(file.path, file);
    this.#renamed = this.#renamed.concat(renamed);
    // A file that is written in place is empty at first, and reading it then would lose all its lines.
    const unread: UnreadFile[] = [];
    const copies: ReadFile[] = [];
    for (const file of listing) {
      const part = file.size > 0 ? await this.#unreadPart(file, copies) : undefined;
      if (part !== undefined) unread.push(part);
    }
    this.#warnOfCopies(copies);
    unread.sort((a, b) => (a.file.modifiedMs ?? 0) - (b.file.modifiedMs ?? 0));
    const files = unread.slice(0, this.#settings.maxFiles).map(({ file }) => file);
    this.#hasMore = files.length < unread.length;
    if (files.length === 0) return start;
    const sequence = start === null ? 0 : sequenceOf(start as string) + 1;
    // Compaction forgets the files that no longer exist, so the log is never much larger than the directory's listing.
    const earlier =
      sequence % COMPACTION_INTERVAL === 0
        ? listing.flatMap(({ path }) => this.#seen.get(path) ?? [])
        : (start as string);
    const directories = this.#settings.format && { partitionValues: files.map((file) => file.partitionValues ?? []) };
    const identified = (await identifyAll(files)).map((read, at) => withStart(read, unread[at]?.continues));
    const entry = { files: identified, ...directories, earlier, ...(this.#findings && { findings: this.#findings }) };
    const renames = this.#renamed.length > 0 && { renamed: this.#renamed };
    this.#pending = { name: `${sequence}-${this.#query.log.epoch}`, entry: { ...entry, ...renames } };
    return this.#pending.name;
  }

  async hasMore(): Promise<boolean> {
    return this.#hasMore;
  }

  async replan(_start: Offset, end: Offset): Promise<Offset> {
    const { maxFiles } = this.#settings;
    const { directory, prefix, epoch } = this.#query.log;
    const old = await this.#entry(end as string);
    const files = old.files.slice(0, maxFiles);
    if (files.length === old.files.length) return end;
    // It does not become the pending entry, because its paths come from the log. See `#select`.
    const name = `${sequenceOf(end as string)}-${epoch}`;
    await directory.write(`${prefix}/${name}`, encodeRecord({ ...old, files }));
    return name;
  }

  async logBatch(): Promise<void> {
    if (this.#pending === undefined) return;
    const { directory, prefix } = this.#query.log;
    await directory.write(`${prefix}/${this.#pending.name}`, encodeRecord(this.#pending.entry));
    await removeOldEntries(directory, prefix, sequenceOf(this.#pending.name));
  }

  async read(_start: Offset, end: Offset): Promise<RDD<unknown>> {
    const { context, numPartitions } = this.#query;
    const { format, readerOptions } = this.#settings;
    const inputs = await this.#inputsOf(end);
    if (inputs.length === 0) return context.emptyRDD();
    if (format !== undefined) {
      const options = await this.#optionsOfBatch(end, format, inputs);
      return this.#withPieces(readRecordFiles(context, format, inputs, "fileSource", options), inputs);
    }
    const { encoding, invalidBytes } = readerOptions;
    if (inputs.some(({ firstByte }) => firstByte !== undefined))
      return this.#withPieces(remainingLines(context, inputs, numPartitions, readerOptions), inputs);
    const paths = inputs.map(({ path }) => escapeWildcards(path));
    const lines = context.textFile(paths, { minPartitions: numPartitions, encoding, invalidBytes });
    return this.#withPieces(withListedFiles(lines, inputs), inputs);
  }

  async readWithBadRecords(start: Offset, end: Offset): Promise<CheckedRecords> {
    const { context } = this.#query;
    const { format } = this.#settings;
    const inputs = await this.#inputsOf(end, true);
    if (format === undefined) {
      const records = (await this.read(start, end)).map((row) => ({ row }));
      return { records: await this.#withPieces(records, inputs), withRowType: (rows) => rows };
    }
    const options = await this.#optionsOfBatch(end, format, inputs);
    const checked = readRecordsOrBad(context, format, inputs, "fileSource", options);
    await this.#withPieces(checked.records, inputs);
    return checked;
  }

  /** Like `read`, with the reader of a DataFrame. Returns undefined if all files of the batch have been skipped. */
  async readWith(reader: FrameReader, end: Offset, hasBadRecordSink: boolean): Promise<RowsOfFiles | undefined> {
    const { numPartitions, signal } = this.#query;
    const { path, format, readerOptions: options } = this.#settings;
    const files = await this.#inputsOf(end, hasBadRecordSink);
    if (files.length === 0) return undefined;
    const entry = await this.#entry(end as string);
    const batch = { files, findings: entry.findings, numPartitions, hasBadRecordSink, signal };
    const rows = await reader.read({ path, format: format as "csv" | "json" | "parquet", options }, batch);
    if (rows.findings !== undefined) await this.#logFindings(end, entry, rows.findings);
    return rows;
  }

  async #logFindings(end: Offset, entry: FileEntry, findings: CsvFindings): Promise<void> {
    const { formats = [], withPoints } = entry.findings ?? {};
    if (!isDeepStrictEqual([findings.formats, findings.withPoints], [formats, withPoints]))
      await this.#replaceEntry(end as string, { ...entry, findings });
  }

  /** Logs what the files of the batch add to the known formats, before any of their rows is read. */
  async #optionsOfBatch(end: Offset, format: FileFormat, inputs: readonly InputFile[]) {
    const { context, numPartitions: minPartitions, signal } = this.#query;
    const options = { ...this.#settings.readerOptions, minPartitions };
    if (format !== "csv" || options.schema === undefined) return options;
    const entry = await this.#entry(end as string);
    const call = { context, collect: <T>(rdd: RDD<T>) => collectStep(rdd, signal) };
    const { findings } = await sampleRecordFiles(call, format, inputs, { ...options, findings: entry.findings });
    await this.#logFindings(end, entry, findings);
    return { ...options, findings };
  }

  #withPieces<T>(rows: RDD<T>, files: readonly InputFile[]): Promise<RDD<T>> {
    const totalBytes = files.reduce((sum, { size, firstByte = 0 }) => sum + size - firstByte, 0);
    return markFilePieces(rows, totalBytes, this.#query.signal);
  }

  async hasChanged(): Promise<boolean> {
    if (this.#lastRead === undefined) return false;
    const { name, files } = this.#lastRead;
    const listed = await this.#listBatch(name, files, () => undefined);
    for (const [at, read] of files.entries()) {
      const file = listed[at];
      if (file !== undefined && !(await this.#hasLoggedRows(file, read))) return true;
    }
    return false;
  }

  async logRead(end: Offset, wasOffered: boolean): Promise<ChangedInput | undefined> {
    if (this.#lastRead === undefined || this.#lastRead.name !== end) return undefined;
    const { name, files } = this.#lastRead;
    const logged = await this.#entry(name);
    const offered = wasOffered ? (logged.offered ?? logged.files) : files;
    const paths = files.filter((file, at) => !isSameFile(file, offered[at] ?? file)).map(({ path }) => path);
    const entry = { ...logged, files, offered: paths.length > 0 ? offered : undefined };
    if (!isDeepStrictEqual([files, entry.offered], [logged.files, logged.offered]))
      await this.#replaceEntry(name, entry);
    if (paths.length === 0) return undefined;
    return {
      paths,
      keep: (kept) =>
        this.#replaceEntry(name, { ...entry, files: kept === "read" ? files : offered, offered: undefined }),
    };
  }

  async #replaceEntry(name: string, entry: FileEntry): Promise<void> {
    const { directory, prefix } = this.#query.log;
    await directory.write(`${prefix}/${name}`, encodeRecord(entry));
    if (this.#pending?.name === name) this.#pending = { name, entry };
  }

  /** A subdirectory may be an archive of files that were read, so entering it could repeat their rows. */
  #listNew(): Promise<InputFile[]> {
    return listDirectory(this.#query.context, this.#settings, true, (skipped) => {
      // Such a pattern matches the subdirectory itself.
      if (this.#hasWarnedOfSubdirectory || this.#settings.path.includes("**")) return;
      this.#hasWarnedOfSubdirectory = true;
      this.#query.warn(
        "FILES_SKIPPED",
        `does not read the subdirectory ${skipped}. To read files at any depth, give fileSource a pattern such as ` +
          `${this.#settings.path.replace(/\/+$/, "")}/**/*. To hide a subdirectory, start its name with an underscore`,
      );
    });
  }

  /** A batch that is repeated must have the same rows, because a sink may skip it by its id. So lines that came later are left out. */
  async #inputsOf(end: Offset, takesBadRecords = false): Promise<InputFile[]> {
    const { files, partitionValues, findings } = await this.#entry(end as string);
    const listed = await this.#listBatch(end, files, (file) => this.#skipMissing(file));
    const mayHaveFailed = !takesBadRecords && (end !== this.#pending?.name || end === this.#lastRead?.name);
    const read = [...files];
    const inputs: InputFile[] = [];
    const changed: InputFile[] = [];
    for (const [at, logged] of files.entries()) {
      if (listed[at] === undefined) continue;
      const file = { ...listed[at], partitionValues: partitionValues?.[at] };
      const part = this.#partOf(file, logged);
      const isCut = mayHaveFailed && part.size < file.size;
      if ((await this.#hasLoggedRows(file, logged)) && !(isCut && (await this.#hasBadRecord(part, findings)))) {
        inputs.push(part);
        continue;
      }
      // The batch reads a corrected file as it is now. With its old identity in the log, it would seem new afterwards.
      const stillContinues = await hasGrown(file, logged.continues?.contents);
      const corrected = withStart(await identify(file), stillContinues ? logged.continues : undefined);
      read[at] = corrected;
      inputs.push(this.#partOf(file, corrected));
      changed.push(listed[at]);
    }
    this.#lastRead = { name: end as string, files: read };
    this.#frozenListing &&= withReplacements(this.#frozenListing, changed);
    return inputs;
  }

  #hasLines(file: InputFile): boolean {
    return file.codec === undefined && readsLines(this.#settings);
  }

  #partOf(file: InputFile, { contents, continues }: ReadFile): InputFile {
    const part = this.#hasLines(file) ? loggedPart(this.#query.context, file, contents) : file;
    return { ...part, firstByte: continues?.firstByte };
  }

  /** Whether a file is the logged one, except that it may have been renamed, or have further lines. */
  async #hasLoggedRows(file: InputFile, logged: ReadFile): Promise<boolean> {
    if (isUntouched(file, logged)) return true;
    if (this.#hasLines(file) && (await hasMoreLines(file, logged.contents))) return true;
    return file.path !== logged.path && isSameFile(await identify(file), logged);
  }

  /** Such a part has failed its batch. The later lines may make it valid, for example by closing a quoted field of CSV. */
  async #hasBadRecord(part: InputFile, findings: CsvFindings | undefined): Promise<boolean> {
    const { format, readerOptions } = this.#settings;
    if (format === undefined) return false;
    const { context, signal } = this.#query;
    const options = { ...readerOptions, findings };
    try {
      await readRecordFiles(context, format, [part], "fileSource", options).count({ signal });
      return false;
    } catch (error) {
      if (VolleyError.is(error, "INVALID_DATA")) return true;
      throw error;
    }
  }

  /** Returns the part of a file that is unread, if any. Adds the file that was read to `copies` if this may be a copy of it. */
  async #unreadPart(file: InputFile, copies: ReadFile[]): Promise<UnreadFile | undefined> {
    const read = this.#seen.get(file.path);
    if (read === undefined) return { file };
    if (isUntouched(file, read)) return undefined;
    const current = await identify(file);
    const isSame = isSameFile(current, read);
    if (isSame || (current.contents !== undefined && current.contents === read.contents)) {
      // The next poll need not look at the file again.
      this.#seen.set(file.path, { ...read, ...current, isRenamed: undefined });
      const isReplaced = read.inode === undefined || current.inode !== read.inode;
      if (!isSame && (isReplaced || isSampled(read))) copies.push(read);
      return undefined;
    }
    if (read.contents !== undefined && (await hasGrown(file, read.contents))) {
      const rest = await this.#restOfGrown(file, read.contents);
      // Further growth is still compared with the contents that were read.
      if (rest === undefined) this.#seen.set(file.path, { ...read, ...current, contents: read.contents });
      return rest;
    }
    if (read.isRenamed) return { file };
    this.#query.warn(
      "STREAM_FILE_CHANGED",
      `reads ${file.path} again from its start, because the file was replaced. The rows that it had before are ` +
        "repeated, unless the sink replaces rows by key. To deliver a correction, write only the corrected rows to a " +
        "file with a new name",
    );
    return { file };
  }

  /** `contents` identifies the start of the file, which was read. */
  async #restOfGrown(file: InputFile, contents: string): Promise<UnreadFile | undefined> {
    const { grownFiles } = this.#settings;
    const hasLines = this.#hasLines(file);
    const firstByte = hasLines ? await firstNewLine(file.path, sizeOf({ contents })) : undefined;
    if (firstByte !== undefined)
      return firstByte < file.size ? { file, continues: { contents, firstByte } } : undefined;
    if (grownFiles === undefined) {
      const reason = hasLines
        ? "its last line was unfinished then, or it is UTF-16"
        : "a file of its format cannot be read from the middle";
      this.#query.warn(
        "STREAM_FILE_GROWN",
        `cannot read only the new rows of ${file.path}, which has grown since it was read, because ${reason}. To read all ` +
          'of its rows again, give fileSource the option grownFiles: "reread". To do without the new ones, pass grownFiles: "ignore"',
      );
    }
    return grownFiles === "reread" ? { file } : undefined;
  }

  #warnOfCopies(copies: readonly ReadFile[]): void {
    const sampled = copies.find(isSampled);
    const example = sampled ?? copies[0];
    if (example === undefined) return;
    const others = copies.length > 1 ? ` and ${copies.length - 1} more files` : "";
    const doubt =
      sampled === undefined
        ? ""
        : " Only samples of so large a file are compared, so a correction can look like a copy.";
    this.#query.warn(
      "FILES_SKIPPED",
      `does not read ${example.path}${others} again. It was replaced by a file with the same contents, as after a ` +
        `restore.${doubt} To read it again, copy it to another name`,
    );
  }

  /** Lists the files of a batch. Those that are missing are undefined, unless `onMissing` throws. */
  async #listBatch(end: Offset, files: readonly ReadFile[], onMissing: OnMissing): Promise<(InputFile | undefined)[]> {
    if (end !== this.#pending?.name) return this.#select(files, onMissing);
    const listed = await this.#list(files);
    // Polls compare with the directory's listing, in which a cloud store may give a time more digits.
    const isSame = files.every((file, at) => listed[at] !== undefined && isUntouched(listed[at], file));
    return isSame ? listed : this.#select(files, onMissing);
  }

  /** Returns no files if one is missing. */
  async #list(files: readonly ReadFile[]): Promise<InputFile[]> {
    try {
      return await fileSystem(this.#query.context).listFiles(files.map(({ path }) => escapeWildcards(path)));
    } catch (error) {
      if (VolleyError.is(error, "FILE_NOT_FOUND")) return [];
      throw error;
    }
  }

  /**
   * Like `#list`, for a batch from the log. Executors can write to a checkpoint in an object store, so its paths only
   * select from the source's own files.
   */
  async #select(files: readonly ReadFile[], onMissing: OnMissing): Promise<(InputFile | undefined)[]> {
    const listing = await listDirectory(this.#query.context, this.#settings, true);
    const pathToFile = new Map(listing.map((file) => [file.path, file]));
    const renamed = await findRenamed(listing, files);
    return files.map((file) => renamed.get(file) ?? pathToFile.get(file.path) ?? onMissing(file));
  }

  #skipMissing({ path }: ReadFile): undefined {
    const problem = `${path}, which belongs to an unfinished batch and has been removed`;
    if (!this.#settings.ignoreMissingFiles) {
      const advice = "Restore it, or skip it by giving fileSource the option ignoreMissingFiles: true";
      throw new VolleyError("FILE_NOT_FOUND", `fileSource cannot read ${problem}. ${advice}`);
    }
    this.#query.warn("STREAM_INPUT_SKIPPED", `skips ${problem}`);
  }

  /** Follows the log backwards from `offset`, to the current position or to a compacted entry. */
  async #seekTo(offset: Offset): Promise<void> {
    const added: (readonly ReadFile[])[] = [];
    for (let name = offset; name !== this.#position;) {
      const { files, earlier, findings, renamed = [] } = await this.#entry(name as string);
      if (name === offset) this.#findings = findings;
      // The renames came first, and a compacted entry has their result.
      added.push(files, typeof earlier === "string" ? renamed : []);
      if (typeof earlier !== "string") {
        this.#seen = new Map(earlier.map((file) => [file.path, file]));
        break;
      }
      name = earlier;
    }
    if (added.length > 0) this.#renamed = [];
    for (const file of added.reverse().flat()) {
      const former = this.#seen.get(file.path);
      if (former !== undefined && former.inode !== file.inode) this.#replaced.push(former);
      this.#seen.set(file.path, file);
    }
    this.#position = offset;
    this.#lastRead = undefined;
    this.#pending = undefined;
  }

  async #entry(name: string): Promise<FileEntry> {
    const { directory, prefix } = this.#query.log;
    return name === this.#pending?.name ? this.#pending.entry : readRecord(directory, `${prefix}/${name}`);
  }
}

/** Whether each record is made of whole lines, whose bytes can be read without those before them. */
function readsLines({ format, readerOptions }: FileSettings): boolean {
  const { multiLine, encoding = "utf-8" } = readerOptions as ReadCsvOptions<unknown>;
  const canonical = canonicalEncoding(encoding) ?? encoding;
  if (canonical !== "utf-8" && singleByteDecoder(canonical) === undefined) return false;
  return format === undefined || format === "csv" || (format === "json" && multiLine !== true);
}

function withStart(file: ReadFile, continues: ReadFile["continues"]): ReadFile {
  return continues === undefined ? file : { ...file, continues };
}

function withReplacements<F extends { readonly path: string }>(files: readonly F[], replacements: readonly F[]): F[] {
  const pathToReplacement = new Map(replacements.map((file) => [file.path, file]));
  return files.map((file) => pathToReplacement.get(file.path) ?? file);
}

/** Returns the files sorted by path. */
export async function listDirectory(
  context: VolleyContext,
  { path, format, readerOptions }: FileSettings,
  mayBeMissing: boolean,
  onSkipped?: (path: string) => void,
): Promise<InputFile[]> {
  try {
    return await fileSystem(context).listFiles(path, {
      subdirectories: format === undefined ? "skip" : "onlyPartitions",
      includeHidden: readerOptions.includeHidden,
      isStream: true,
      onSkipped,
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
