/**
 * Resolves input paths to splits, as Spark's textFile and wholeTextFiles do. Accepts files, directories (one level deep),
 * globs, URLs, lists and comma-separated strings. Inputs keep the order in which they were written. The files of a
 * directory or glob are sorted by the UTF-16 code units of their full path.
 *
 * Differences from Hadoop: the part of a path that exists is taken literally, even if it contains commas or glob
 * characters, and a hidden file (`_x`, `.x`) is read when it is named explicitly.
 */

import type { ListOptions } from "@volley/engine/compiler/prepare-tools.js";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { defaultSplitCount } from "@volley/engine/lib/files/default-splits.js";
import { isCloudUrl, isHttpUrl, isRemote, withoutSecrets } from "@volley/engine/lib/files/locations.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import { LOOKUPS_MAX, mapBounded } from "../bounded-concurrency.js";
import { parseCloudUrl } from "../cloud/cloud-url.js";
import { describeHttpFile } from "../http/http-store.js";
import { errorCode, type FileStat, type FoundPath, type ListingStore } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { basename, splitAtRoot } from "../paths.js";
import { findBatches, withoutUncommittedBatches } from "./batch-directories.js";
import { checkComplete, rejectMixtures } from "./check-complete.js";
import { codecOf, requireUncompressed } from "./codecs.js";
import { isGlob } from "./glob.js";
import { type WalkOptions, walkGlob } from "./glob-walk.js";
import { isHidden, looksLikeData, skippedWarning } from "./hidden-names.js";
import { absolutePath, joinPath, plainPath, splitAtCommas } from "./input-paths.js";
import { fileNotFound } from "./not-found.js";
import { isPartitionDirectory, partitionValuesOf } from "./partition-directories.js";
import { combineFiles, splitFiles } from "./splits.js";
import { type ListedLogs, notingLogs, rejectLoggedInput, rejectLoggedRoot, tableRoot } from "./table-logs.js";

/**
 * Returns the splits grouped by partition. Rejects with FILE_NOT_FOUND, FILE_UNREADABLE (no permission, not a file, or
 * a nested directory), FILE_UNSUPPORTED (an unsupported compression or table format), INPUT_INCOMPLETE (incomplete saved output) or
 * INVALID_ARGUMENT (no path, an invalid pattern, or an unknown scheme).
 */
export async function listFiles(
  paths: readonly string[],
  options: ListOptions & Pick<FindOptions, "warn" | "downloads">,
  store: ListingStore = localFileStore,
  cloud: ListingStore = store,
): Promise<readonly (readonly FileSplit[])[]> {
  const subdirectories = options.combineSmall ? "skip" : "reject";
  const { raw, includeHidden, warn, downloads } = options;
  const files =
    options.listed ?? (await findFiles(paths, { subdirectories, raw, includeHidden, warn, downloads }, store, cloud));
  if (options.rejectCompressed === true) {
    for (const { path } of files) requireUncompressed(path);
  }
  const given = options.minPartitions;
  const totalBytes = files.reduce((sum, { size }) => sum + size, 0);
  const minPartitions = typeof given === "number" ? given : defaultSplitCount(totalBytes, given);
  if (options.combineSmall) return combineFiles(files, minPartitions, options.openCostBytes);
  return splitFiles(files, minPartitions);
}

interface FindOptions {
  /** What to do with the subdirectories of a directory. "reject" fails, and `ListFilesOptions` describes the others. */
  readonly subdirectories: "reject" | "skip" | "partitions" | "onlyPartitions" | "all";
  readonly raw?: boolean | undefined;
  readonly includeHidden?: boolean | undefined;
  readonly isUnchecked?: boolean | undefined;
  readonly onSkipped?: ((path: string) => void) | undefined;
  /** Whether a stream lists the files. They may yet arrive, so nothing that it skips is an error. */
  readonly isStream?: boolean | undefined;
  /** Returns the directory for the files of HTTP servers without ranges, which is removed with the context. */
  readonly downloads?: (() => string) | undefined;
  /** Receives a warning about a pattern. */
  readonly warn?: ((pattern: string, message: string, code: WarningCode) => void) | undefined;
}

/** Returns the files that the paths name. Rejects like `listFiles`. */
export async function findFiles(
  paths: readonly string[],
  options: FindOptions,
  store: ListingStore,
  cloud: ListingStore,
): Promise<InputFile[]> {
  if (paths.length === 0) throw new VolleyError("INVALID_ARGUMENT", "the list of input paths is empty");
  const storeOf = (path: string) => (isCloudUrl(path) ? cloud : store);
  const pieces = (
    await mapBounded(paths.flatMap(splitBeforeUrls), LOOKUPS_MAX, (path) => piecesOf(path, storeOf(path)))
  ).flat();
  const files = (await mapBounded(pieces, LOOKUPS_MAX, (piece) => filesOf(piece, options, storeOf(piece)))).flat();
  if (options.raw === true) return files;
  return files.map((file) => (isHttpUrl(file.path) ? file : { ...file, codec: codecOf(file.path) }));
}

/** Implements `FileSystem.describeFiles`, for absolute paths and normalized URLs. */
export function describeFiles(
  paths: readonly string[],
  sizes: readonly (number | undefined)[],
  store: ListingStore,
  cloud: ListingStore,
): Promise<InputFile[]> {
  return mapBounded([...paths.entries()], LOOKUPS_MAX, async ([index, path]) => {
    const size = sizes[index];
    if (size !== undefined && isCloudUrl(path)) return { path, size };
    const itsStore = isCloudUrl(path) ? cloud : store;
    const found = await findPath(path, itsStore);
    if (found === undefined) throw new VolleyError("FILE_NOT_FOUND", `${path} does not exist`, { details: { path } });
    return inputFile(path, found.stat, itsStore);
  });
}

/** A comma before a URL separates two inputs, unless it is in the query of an HTTP URL. */
function splitBeforeUrls(written: string): string[] {
  if (isHttpUrl(written) && written.includes("?")) return [written];
  const pieces: string[] = [];
  for (const part of written.split(","))
    pieces.push(pieces.length === 0 || isRemote(part) ? part : `${pieces.pop()},${part}`);
  return pieces;
}

/** Splits one user-supplied string into its paths and patterns. */
async function piecesOf(written: string, store: ListingStore): Promise<readonly string[]> {
  const isOne =
    isHttpUrl(written) ||
    !written.includes(",") ||
    (await findPath(absolutePath(written), store)) !== undefined ||
    !(await splitAtPattern(written, store)).pattern.includes(",");
  const pieces = isOne ? [written] : splitAtCommas(written);
  if (!pieces.includes("")) return pieces;
  throw new VolleyError("INVALID_ARGUMENT", `an input path is empty (in ${JSON.stringify(written)})`);
}

async function filesOf(piece: string, options: FindOptions, store: ListingStore): Promise<InputFile[]> {
  if (isHttpUrl(piece)) {
    assert(options.downloads !== undefined, "a listing of a URL has a directory for downloads");
    const codec = options.raw === true ? undefined : codecOf(withoutSecrets(piece));
    return [await describeHttpFile(piece, codec, options.downloads)];
  }
  const logs: ListedLogs = new Map();
  const noting = notingLogs(store, logs);
  const skipped = new Set<string>();
  const found = await pathsOf(piece, noting, {
    includeHidden: options.includeHidden,
    onSkipped: (path) => skipped.add(path),
  });
  reportHidden(piece, [...skipped].sort(), found, options);
  if (options.subdirectories !== "skip") await unreadable(piece, rejectPartsOfTables(piece, found, logs, store));
  const directories: string[] = [];
  // A pattern that matches a directory, as `**/*` does, has its own way to the files below.
  const reports = options.subdirectories === "skip" && options.isStream !== true && !piece.includes("**");
  const own = reports ? { ...options, onSkipped: (path: string) => directories.push(path) } : options;
  const files = (await mapBounded(found, LOOKUPS_MAX, (each) => filesAt(each, own, noting))).flat();
  for (const path of directories) options.onSkipped?.(path);
  reportSubdirectories(piece, directories.sort(), files, options);
  if (isCloudUrl(piece) && options.isUnchecked !== true) {
    const start = await startOf(piece, found, store);
    const isPart = found.some(
      ({ path, stat }) => path !== start || (stat?.kind === "directory" && tableRoot(path) !== path),
    );
    if (isPart) await rejectMixtures(start, files, logs, store);
  }
  // A pattern can match both a directory and a file in it.
  const distinct = [...new Map(files.map((file) => [file.path, file])).values()];
  if (!entersSubdirectories(options)) return distinct;
  const { directory } = await splitAtPattern(piece, store);
  return distinct.map((file) => ({ ...file, partitionValues: partitionValuesOf(file.path.slice(directory.length)) }));
}

/** Reports the names with an underscore that a pattern matches, unless the user has said what becomes of them. */
function reportHidden(
  piece: string,
  skipped: readonly string[],
  found: readonly FoundPath[],
  options: FindOptions,
): void {
  if (skipped.length === 0 || options.includeHidden !== undefined) return;
  const names = found.map(({ path }) => basename(path));
  const data = options.isStream === true ? [] : skipped.filter((path) => looksLikeData(basename(path), names));
  const message = skippedWarning(`the pattern ${piece}`, data.length > 0 ? data : skipped);
  options.warn?.(piece, message, data.length > 0 ? "FILES_LEFT_OUT" : "FILES_SKIPPED");
}

function reportSubdirectories(
  piece: string,
  skipped: readonly string[],
  files: readonly InputFile[],
  options: FindOptions,
): void {
  const [first] = skipped;
  if (first === undefined) return;
  const message =
    `reading ${piece} skips its subdirectories, such as ${first}${files.length === 0 ? ", and finds no file" : ""}. ` +
    "To read them, end the path with /**/*";
  options.warn?.(piece, message, files.length === 0 ? "FILES_LEFT_OUT" : "FILES_SKIPPED");
}

/** A partition directory or a pattern must not bypass the log of a table. A file that is named exactly may. */
async function rejectPartsOfTables(
  piece: string,
  found: readonly FoundPath[],
  logs: ListedLogs,
  store: ListingStore,
): Promise<void> {
  for (const [table, names] of logs) {
    if (names.length > 0 && found.some(({ path }) => path.startsWith(`${table}/`)))
      await rejectLoggedInput(table, names, store);
  }
  const start = await startOf(piece, found, store);
  if (tableRoot(start) !== start) await rejectLoggedRoot(tableRoot(start), store);
}

/** Returns the directory in which a pattern starts, or else the path itself. */
async function startOf(piece: string, found: readonly FoundPath[], store: ListingStore): Promise<string> {
  const path = absolutePath(piece);
  return found.some((other) => other.path !== path) ? (await splitAtPattern(piece, store)).directory : path;
}

function entersSubdirectories({ subdirectories }: FindOptions): boolean {
  return subdirectories !== "reject" && subdirectories !== "skip";
}

/** The existing files and directories that a path or pattern names. */
async function pathsOf(piece: string, store: ListingStore, options: WalkOptions): Promise<readonly FoundPath[]> {
  const path = absolutePath(piece);
  const named = await findPath(path, store);
  if (named !== undefined && !plainPath(piece).includes("*")) return [named];
  if (isGlob(plainPath(piece))) {
    const { directory, pattern } = await splitAtPattern(piece, store);
    const walk = () => walkGlob(pattern, directory, store, options);
    const found = await unreadable(path, withoutUncommittedBatches(walk, store)).catch((error: unknown) => {
      // An existing name need not be a valid pattern.
      if (named !== undefined && VolleyError.is(error, "INVALID_ARGUMENT")) return [];
      throw error;
    });
    if (named !== undefined && found.some((other) => other.path !== path)) throw ambiguous(path);
    if (found.length > 0) return found;
  }
  if (named !== undefined) return [named];
  throw await fileNotFound(path, piece, store);
}

/**
 * Splits a path before the first name that has glob characters or commas and does not exist as written. The names
 * before it are taken literally. A name with `*` always starts the pattern.
 */
async function splitAtPattern(written: string, store: ListingStore): Promise<{ directory: string; pattern: string }> {
  const { root, names } = splitRoot(plainPath(written));
  let directory = root;
  let count = 0;
  for (const name of names) {
    const isSpecial = isGlob(name) || name.includes(",");
    if (name.includes("*") || (isSpecial && (await findPath(joinPath(directory, name), store)) === undefined)) break;
    directory = joinPath(directory, name);
    count++;
  }
  return { directory, pattern: names.slice(count).join("/") };
}

function splitRoot(path: string): { root: string; names: string[] } {
  if (!isCloudUrl(path)) {
    const { root = absolutePath("."), rest } = splitAtRoot(path);
    return { root, names: rest.split("/") };
  }
  const { root, key } = parseCloudUrl(path);
  return { root, names: key.split("/") };
}

/** Shell scripts create files such as `*.txt` by accident. Reading only that file would silently skip the others. */
function ambiguous(path: string): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    `${path} is ambiguous: it exists, and as a pattern it also matches other files. ` +
      "Write \\* for a literal * to read only this path, or rename it to use the pattern",
    { details: { path } },
  );
}

/** Returns undefined if the path does not exist. */
async function findPath(path: string, store: ListingStore): Promise<FoundPath | undefined> {
  const stat = await unreadable(path, store.stat(path));
  return stat !== undefined || (await unreadable(path, store.occupied(path))) ? { path, stat } : undefined;
}

async function filesAt({ path, stat }: FoundPath, options: FindOptions, store: ListingStore): Promise<InputFile[]> {
  if (stat?.kind !== "directory") return [await inputFile(path, stat, store)];
  const names = [...(await unreadable(path, store.list(path)))].sort();
  await store.checkListed?.(path);
  // Callers that skip every subdirectory want files, not a table.
  if (options.subdirectories !== "skip") await unreadable(path, rejectLoggedInput(path, names, store));
  // As in Spark, a partition directory is not hidden by a key that starts with an underscore.
  const isVisible = (name: string) =>
    !isHidden(name, options.includeHidden) || (entersSubdirectories(options) && isPartitionDirectory(name));
  const batches =
    options.subdirectories === "skip" ? undefined : await unreadable(path, findBatches(path, names, store));
  const entries = names.filter((name) => isVisible(name) && batches?.get(name) !== false);
  const filesOfEntry = (name: string) =>
    filesInEntry(joinPath(path, name), batches?.has(name) === true, options, store);
  const files = (await mapBounded(entries, LOOKUPS_MAX, filesOfEntry)).flat();
  if (options.isUnchecked !== true) await checkComplete(path, names, files, store);
  const skipped = names.filter((name) => !isVisible(name) && looksLikeData(name, entries));
  if (skipped.length > 0 && options.includeHidden === undefined)
    options.warn?.(path, skippedWarning(`reading ${path}`, skipped), "FILES_SKIPPED");
  return files;
}

/** Returns nothing for skipped entries: subdirectories (for wholeTextFiles) and files deleted since the listing. */
async function filesInEntry(
  path: string,
  isBatch: boolean,
  options: FindOptions,
  store: ListingStore,
): Promise<InputFile[]> {
  const found = await findPath(path, store);
  if (found === undefined) return [];
  if (found.stat?.kind !== "directory") return [await inputFile(path, found.stat, store)];
  const { subdirectories } = options;
  if (isBatch || subdirectories === "all" || (entersSubdirectories(options) && isPartitionDirectory(basename(path))))
    return filesAt(found, options, store);
  if (subdirectories === "skip" || subdirectories === "onlyPartitions") {
    options.onSkipped?.(path);
    return [];
  }
  throw new VolleyError(
    "FILE_UNREADABLE",
    `${path} is a directory: directories are read one level deep. Select its files with a pattern such as ${joinPath(path, "*")}, or use ** for any depth`,
    { details: { path } },
  );
}

async function inputFile(path: string, stat: FileStat | undefined, store: ListingStore): Promise<InputFile> {
  if (stat?.kind !== "file") {
    const why = stat === undefined ? "it is a broken link" : `${basename(path)} is not a regular file`;
    throw new VolleyError("FILE_UNREADABLE", `cannot read ${path}: ${why}`, { details: { path } });
  }
  if (stat.isPublic !== true) await unreadable(path, store.checkReadable(path));
  const { size, version, modifiedMs, inodeStamp } = stat;
  return { path, size, version, modifiedMs, inodeStamp };
}

/** Converts a file system error from `step` to FILE_UNREADABLE. */
async function unreadable<T>(path: string, step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (cause) {
    const code = errorCode(cause);
    if (VolleyError.is(cause) || code === undefined) throw cause;
    const why = code === "EACCES" || code === "EPERM" ? "permission denied" : (cause as Error).message;
    throw new VolleyError("FILE_UNREADABLE", `cannot read ${path}: ${why}`, { cause, details: { path } });
  }
}
