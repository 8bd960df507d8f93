/**
 * Finds the bytes of a logged batch, whose files may have grown, been rotated or been corrected since. A batch that is
 * repeated must have the same rows, because a sink may skip it by its id. So lines that came later are left out.
 */

import { isDeepStrictEqual } from "node:util";
import { VolleyError } from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { type CsvFindings, readRecordFiles } from "volley/formats";
import { supportedCodecOf } from "volley/internal";
import type { Offset } from "../core/log-records.js";
import { identify, isSameFile, isUntouched, type ReadFile, sizeOf } from "./file-identity.js";
import {
  escapeWildcards,
  type FileSettings,
  listDirectory,
  listOutside,
  readsLines,
  refuseLinesOutside,
} from "./file-listing.js";
import type { FileLog } from "./file-log.js";
import { decompressedPart, findRest, loggedPart } from "./grown-files.js";
import { findMoved, isInPlace, isStale, needsNewListing } from "./moved-files.js";
import type { ChangedInput, ReaderContext } from "./source.js";

type OnMissing = (file: ReadFile) => undefined;

export class BatchFiles {
  readonly #query: ReaderContext;
  readonly #settings: FileSettings;
  readonly #log: FileLog;
  /** The files of the entry `name`, as the tasks of the last batch read them. A task fails if those bytes have changed. */
  #lastRead: { readonly name: string; readonly files: readonly ReadFile[] } | undefined;

  /** Where the last read has found its files. */
  #lastListed: readonly (readonly [ReadFile, InputFile])[] = [];

  constructor(query: ReaderContext, settings: FileSettings, log: FileLog) {
    this.#query = query;
    this.#settings = settings;
    this.#log = log;
  }

  forgetLastRead(): void {
    this.#lastRead = undefined;
    this.#lastListed = [];
  }

  /** Returns the parts of files that the tasks read, and the listed files that have been corrected. */
  async inputsOf(end: Offset, takesBadRecords: boolean): Promise<{ inputs: InputFile[]; changed: InputFile[] }> {
    const { files, partitionValues, findings } = await this.#log.read(end);
    const listed = await this.#listBatch(end, files, (file) => this.#skipMissing(file));
    this.#lastListed = files.flatMap((file, at) => (listed[at] ? [[file, listed[at]] as const] : []));
    const mayHaveFailed = !takesBadRecords && (!this.#log.isPending(end) || end === this.#lastRead?.name);
    const read = [...files];
    const inputs: InputFile[] = [];
    const changed: InputFile[] = [];
    for (const [at, logged] of files.entries()) {
      if (listed[at] === undefined) continue;
      const file = { ...listed[at], partitionValues: partitionValues?.[at] };
      const part = this.#partOf(file, logged);
      const isCut = mayHaveFailed && (part.size < file.size || part.compressed !== undefined);
      if ((await this.#hasLoggedRows(file, logged)) && !(isCut && (await this.#hasBadRecord(part, findings)))) {
        inputs.push(part);
        continue;
      }
      // The batch reads a corrected file as it is now. With its old identity in the log, it would seem new afterwards.
      const rest = await findRest(this.#query, file, logged.continues?.contents);
      const corrected = { ...(await identify(file)), ...(rest?.firstByte !== undefined && { continues: rest }) };
      read[at] = corrected;
      if (rest === undefined || rest.firstByte !== rest.size) inputs.push(this.#partOf(file, corrected));
      changed.push(listed[at]);
    }
    if (changed.length > 0 && (await this.wasRotated())) return this.inputsOf(end, takesBadRecords);
    this.#lastRead = { name: end as string, files: read };
    return { inputs, changed };
  }

  async wasRotated(): Promise<boolean> {
    if (!(await isStale(this.#lastListed.map(([, file]) => file)))) return false;
    const found = await this.#select(
      this.#lastListed.map(([read]) => read),
      () => undefined,
    );
    return this.#lastListed.some(([, { path }], at) => found[at] !== undefined && found[at].path !== path);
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
    const logged = await this.#log.read(name);
    const offered = wasOffered ? (logged.offered ?? logged.files) : files;
    const paths = files.filter((file, at) => !isSameFile(file, offered[at] ?? file)).map(({ path }) => path);
    const entry = { ...logged, files, offered: paths.length > 0 ? offered : undefined };
    if (!isDeepStrictEqual([files, entry.offered], [logged.files, logged.offered])) await this.#log.write(name, entry);
    if (paths.length === 0) return undefined;
    return {
      paths,
      keep: (kept) => this.#log.write(name, { ...entry, files: kept === "read" ? files : offered, offered: undefined }),
    };
  }

  #partOf(file: InputFile, logged: ReadFile): InputFile {
    if (!readsLines(this.#settings)) return file;
    const firstByte = logged.continues?.firstByte;
    if (file.codec === undefined) return { ...loggedPart(this.#query.context, file, logged.contents), firstByte };
    const size = isCompressed(logged) ? logged.continues?.size : sizeOf(logged);
    return size === undefined ? file : { ...decompressedPart(file, size), firstByte };
  }

  /** Whether a file is the logged one, except that it may have been rotated, or have further lines. */
  async #hasLoggedRows(file: InputFile, logged: ReadFile): Promise<boolean> {
    if (isUntouched(file, logged)) return true;
    if (isCompressed(logged)) return file.path !== logged.path && isSameFile(await identify(file), logged);
    const rest = await findRest(this.#query, file, logged.contents);
    if (rest === undefined) return false;
    if (rest.size === sizeOf(logged)) return file.path !== logged.path;
    return readsLines(this.#settings) && rest.firstByte !== undefined;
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

  /** Lists the files of a batch. Those that are missing are undefined, unless `onMissing` throws. */
  async #listBatch(end: Offset, files: readonly ReadFile[], onMissing: OnMissing): Promise<(InputFile | undefined)[]> {
    if (!this.#log.isPending(end)) return this.#select(files, onMissing);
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
  async #select(files: readonly ReadFile[], onMissing: OnMissing, attempt = 1): Promise<(InputFile | undefined)[]> {
    const { context } = this.#query;
    const listing = await listDirectory(context, this.#settings, true);
    const pathToFile = new Map(listing.map((file) => [file.path, file]));
    const moves = await findMoved(this.#query, listing, files);
    const lost: ReadFile[] = [];
    for (const read of files)
      if (!moves.has(read) && !(await isInPlace(pathToFile.get(read.path), read))) lost.push(read);
    if (await needsNewListing(attempt, lost, lost.length > 0 ? listing : []))
      return this.#select(files, onMissing, attempt + 1);
    const outside = lost.length > 0 ? await listOutside(context, this.#settings) : [];
    for (const { file } of (await findMoved(this.#query, outside, lost, pathToFile)).values())
      refuseLinesOutside(this.#query, this.#settings, file);
    // `copytruncate` loses the lines that are written after its copy, so the copy may have only a part of the batch.
    for (const read of lost.filter(({ continues }) => continues !== undefined)) {
      const [move] = (
        await findMoved(this.#query, listing, [{ ...read, contents: read.continues?.contents }])
      ).values();
      if (move?.rest !== undefined) moves.set(read, move);
    }
    return files.map((read) => moves.get(read)?.file ?? pathToFile.get(read.path) ?? onMissing(read));
  }

  #skipMissing({ path }: ReadFile): undefined {
    const problem = `${path}, which belongs to an unfinished batch and has been removed`;
    if (!this.#settings.ignoreMissingFiles) {
      const advice = "Restore it, or skip it by giving fileSource the option ignoreMissingFiles: true";
      throw new VolleyError("FILE_NOT_FOUND", `fileSource cannot read ${problem}. ${advice}`);
    }
    this.#query.warn("STREAM_INPUT_SKIPPED", `skips ${problem}`);
  }
}

function isCompressed({ path }: ReadFile): boolean {
  return supportedCodecOf(path) !== undefined;
}
