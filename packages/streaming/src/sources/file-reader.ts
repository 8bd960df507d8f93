/**
 * Plans and reads the batches of a `fileSource`. `SeenFiles` decides what is unread, `FileLog` keeps that decision in the
 * checkpoint, and `BatchFiles` finds the bytes of a logged batch again.
 *
 * @see Spark's FileStreamSource
 */

import { isDeepStrictEqual } from "node:util";
import type { FileFormat, RDD } from "volley";
import type { InputFile } from "volley/extend";
import {
  type CheckedRecords,
  type CsvFindings,
  readRecordFiles,
  readRecordsOrBad,
  sampleRecordFiles,
} from "volley/formats";
import { collectStep, withListedFiles } from "volley/internal";
import type { FrameReader, RowsOfFiles } from "volley/sql";
import { sequenceOf } from "../checkpoint/retention.js";
import type { Offset } from "../core/log-records.js";
import { BatchFiles } from "./batch-files.js";
import { escapeWildcards, type FileSettings, listDirectory } from "./file-listing.js";
import { type FileEntry, FileLog } from "./file-log.js";
import { remainingLines } from "./grown-files.js";
import { markFilePieces } from "./pieces.js";
import { formerNames } from "./rotated-names.js";
import { SeenFiles } from "./seen-files.js";
import type { ChangedInput, ReaderContext, SourceReader } from "./source.js";

export class FileReader implements SourceReader<unknown> {
  readonly #query: ReaderContext;
  readonly #settings: FileSettings;
  readonly #log: FileLog;
  readonly #seen: SeenFiles;
  readonly #batchFiles: BatchFiles;
  #hasWarnedOfSubdirectory = false;
  /** The listing that `limitToAvailable` has fixed. */
  #frozenListing: readonly InputFile[] | undefined;
  #hasMore = false;
  /** Those of the last committed batch. */
  #findings: CsvFindings | undefined;

  constructor(query: ReaderContext, settings: FileSettings) {
    this.#query = query;
    this.#settings = settings;
    this.#log = new FileLog(query.log);
    this.#seen = new SeenFiles(query, settings);
    this.#batchFiles = new BatchFiles(query, settings, this.#log);
  }

  async limitToAvailable(): Promise<void> {
    this.#frozenListing = await this.#listNew();
  }

  removeLimit(): void {
    this.#frozenListing = undefined;
  }

  async poll(start: Offset): Promise<Offset> {
    for (const entry of await this.#log.advance(start)) {
      this.#seen.add(entry);
      this.#findings = entry.findings;
    }
    this.#batchFiles.forgetLastRead();
    const { listing, files, identified, hasMore } = await this.#nextBatch();
    this.#hasMore = hasMore;
    if (files.length === 0) return start;
    const { renamed } = this.#seen;
    const entry = {
      files: identified,
      ...(this.#settings.format && { partitionValues: files.map((file) => file.partitionValues ?? []) }),
      ...(this.#findings && { findings: this.#findings }),
      ...(renamed.length > 0 && { renamed }),
    };
    return this.#log.plan(start, entry, () => this.#seen.existing(listing));
  }

  async #nextBatch() {
    for (let attempt = 1; ; attempt++) {
      const listing = this.#frozenListing ?? (await this.#listNew());
      const batch = await this.#seen.nextBatch(listing, this.#frozenListing === undefined, attempt);
      if (batch !== undefined) return { listing, ...batch };
      if (this.#frozenListing === undefined) continue;
      // The limit follows its files through a rotation, but admits no others.
      const paths = new Set(listing.map(({ path }) => path));
      const isAdmitted = ({ path }: InputFile) => [path, ...formerNames(path)].some((name) => paths.has(name));
      this.#frozenListing = (await this.#listNew()).filter(isAdmitted);
    }
  }

  async hasMore(): Promise<boolean> {
    return this.#hasMore;
  }

  async replan(_start: Offset, end: Offset): Promise<Offset> {
    const old = await this.#log.read(end);
    const files = old.files.slice(0, this.#settings.maxFiles);
    if (files.length === old.files.length) return end;
    // It does not become the pending entry, because its paths come from the log. See `#select` of `BatchFiles`.
    const name = this.#log.nameOf(sequenceOf(end as string));
    await this.#log.write(name, { ...old, files });
    return name;
  }

  logBatch(): Promise<void> {
    return this.#log.writePending();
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
    if (inputs.some(({ firstByte, compressed }) => (firstByte ?? compressed) !== undefined))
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
    const entry = await this.#log.read(end);
    const batch = { files, findings: entry.findings, numPartitions, hasBadRecordSink, signal };
    const rows = await reader.read({ path, format: format as "csv" | "json" | "parquet", options }, batch);
    if (rows.findings !== undefined) await this.#logFindings(end, entry, rows.findings);
    return rows;
  }

  async #logFindings(end: Offset, entry: FileEntry, findings: CsvFindings): Promise<void> {
    const { formats = [], withPoints } = entry.findings ?? {};
    if (!isDeepStrictEqual([findings.formats, findings.withPoints], [formats, withPoints]))
      await this.#log.write(end, { ...entry, findings });
  }

  /** Logs what the files of the batch add to the known formats, before any of their rows is read. */
  async #optionsOfBatch(end: Offset, format: FileFormat, inputs: readonly InputFile[]) {
    const { context, numPartitions: minPartitions, signal } = this.#query;
    const options = { ...this.#settings.readerOptions, minPartitions };
    if (format !== "csv" || options.schema === undefined) return options;
    const entry = await this.#log.read(end);
    const call = { context, collect: <T>(rdd: RDD<T>) => collectStep(rdd, signal) };
    const { findings } = await sampleRecordFiles(call, format, inputs, { ...options, findings: entry.findings });
    await this.#logFindings(end, entry, findings);
    return { ...options, findings };
  }

  #withPieces<T>(rows: RDD<T>, files: readonly InputFile[]): Promise<RDD<T>> {
    const totalBytes = files.reduce((sum, { size, firstByte = 0 }) => sum + size - firstByte, 0);
    return markFilePieces(rows, totalBytes, this.#query.signal);
  }

  hasChanged(): Promise<boolean> {
    return this.#batchFiles.hasChanged();
  }

  wasRotated(): Promise<boolean> {
    return this.#batchFiles.wasRotated();
  }

  logRead(end: Offset, wasOffered: boolean): Promise<ChangedInput | undefined> {
    return this.#batchFiles.logRead(end, wasOffered);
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

  async #inputsOf(end: Offset, takesBadRecords = false): Promise<InputFile[]> {
    const { inputs, changed } = await this.#batchFiles.inputsOf(end, takesBadRecords);
    const pathToChanged = new Map(changed.map((file) => [file.path, file]));
    this.#frozenListing &&= this.#frozenListing.map((file) => pathToChanged.get(file.path) ?? file);
    return inputs;
  }
}
