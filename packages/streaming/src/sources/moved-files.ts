/** Finds the bytes that were read of a local file under another name, such as those of `app.log` in `app.log.1.gz`. */

import { stat } from "node:fs/promises";
import type { InputFile } from "volley/extend";
import { systemPath } from "volley/internal";
import { identify, inodeNumber, isUntouched, modifiedMsOf, type ReadFile, type Rest, sizeOf } from "./file-identity.js";
import { findRest, hasGrown } from "./grown-files.js";
import { formerNames, withoutCompression } from "./rotated-names.js";
import type { ReaderContext } from "./source.js";

export interface Move {
  readonly file: InputFile;
  /** Undefined if the file was only renamed. */
  readonly rest?: Rest;
}

/** A compressed file keeps the time of its source, but perhaps only in whole seconds, which FAT rounds to even ones. */
const TIME_TOLERANCE_MS = 2000;
/** A rotation has only a few steps. Files that never stop changing must not stop the query. */
const LISTINGS_MAX = 10;

/**
 * Returns the listed file of each read one that has left its place. It has the same inode and start, or else a rotated name
 * and all the bytes that were read. If a log was replaced under its own name, a compressed file may have any name, as winston's
 * `app1.log.gz` does. Of two of `files` with one path, the later one describes that path.
 *
 * @param inside the source's own files, if `listing` has those outside its pattern
 */
export async function findMoved(
  query: ReaderContext,
  listing: readonly InputFile[],
  files: readonly ReadFile[],
  inside?: ReadonlyMap<string, InputFile>,
): Promise<Map<ReadFile, Move>> {
  const pathToFile = new Map(listing.map((file) => [file.path, file]));
  const present = files.filter((read) => read.inode !== undefined && !read.isRenamed);
  const moves = await findRenamed(pathToFile, present);
  const renamed = new Set(Array.from(moves.values(), ({ file }) => file));
  const pathToReads = Map.groupBy(present, ({ path }) => path);
  const unknown = listing.filter((file) => {
    const read = pathToReads.get(file.path)?.at(-1);
    const isBeingCompressed = file.codec !== undefined && pathToFile.has(withoutCompression(file.path));
    return !(read && isUntouched(file, read)) && !renamed.has(file) && !isBeingCompressed;
  });
  const changed = present.filter((read) => {
    const file = (inside ?? pathToFile).get(read.path);
    return file !== undefined && file.codec === undefined && !isUntouched(file, read);
  });
  // Logs may begin alike. The first to be rotated is the oldest or has the highest number, and the longest match is the best.
  for (const file of unknown.reverse().sort(byAge)) {
    const named = formerNames(file.path).flatMap((name) => pathToReads.get(name) ?? []);
    const candidates = file.codec === undefined ? named : [...new Set([...named, ...changed])];
    if (candidates.length === 0 || (await isInPlace(file, pathToReads.get(file.path)?.at(-1)))) continue;
    for (const read of candidates.sort((a, b) => sizeOf(b.unread ?? b) - sizeOf(a.unread ?? a))) {
      const isTooOld = file.codec !== undefined && (file.modifiedMs ?? 0) < modifiedMsOf(read) - TIME_TOLERANCE_MS;
      if (isTooOld || moves.has(read) || (await isInPlace(pathToFile.get(read.path), read))) continue;
      const rest = await findRest(query, file, (read.unread ?? read).contents);
      // What follows the bytes of a copy is a later copy, whose lines are read in the original.
      if (rest === undefined || (read.isCopy && rest.firstByte !== rest.size)) continue;
      moves.set(read, { file, rest });
      break;
    }
  }
  return moves;
}

/** Whether the file under the path of one that was read is still that one, although it may have grown or been restored. */
export async function isInPlace(file: InputFile | undefined, read: ReadFile | undefined): Promise<boolean> {
  if (file === undefined || read === undefined || read.isRenamed) return false;
  if (isUntouched(file, read)) return true;
  const { inode, version, contents } = await identify(file);
  if (contents === read.contents) return inode === read.inode || version === read.version;
  return inode === read.inode && !read.isCopy && hasGrown(file, read.contents);
}

/** Whether a local file has been moved or truncated since it was listed, so that its path has shown other bytes. */
export async function isStale(listed: readonly InputFile[]): Promise<boolean> {
  const hasMoved = async (file: InputFile) => {
    const found = await stat(systemPath(file.path)).catch(() => undefined);
    return found === undefined || String(found.ino) !== inodeNumber(file) || found.size < file.size;
  };
  return (await Promise.all(listed.filter(({ inodeStamp }) => inodeStamp !== undefined).map(hasMoved))).includes(true);
}

/**
 * Whether to decide again with a new listing. The first one that lacks a known file is not trusted either, because a listing
 * misses a file that is renamed while it is made.
 */
export async function needsNewListing(
  attempt: number,
  lost: readonly ReadFile[],
  examined: readonly InputFile[],
): Promise<boolean> {
  return attempt < LISTINGS_MAX && ((attempt === 1 && lost.length > 0) || (await isStale(examined)));
}

export function byAge(a: InputFile, b: InputFile): number {
  return (a.modifiedMs ?? 0) - (b.modifiedMs ?? 0);
}

async function findRenamed(pathToFile: ReadonlyMap<string, InputFile>, files: readonly ReadFile[]) {
  const inodeToLeft = new Map<string | undefined, ReadFile>();
  for (const read of files) {
    const inode = inodeNumber(read);
    if (inode !== undefined && inode !== inodeNumber(pathToFile.get(read.path))) inodeToLeft.set(inode, read);
  }
  const renamed = new Map<ReadFile, Move>();
  for (const file of inodeToLeft.size > 0 ? pathToFile.values() : []) {
    const read = inodeToLeft.get(inodeNumber(file));
    if (read !== undefined && (await isRenamed(file, read))) renamed.set(read, { file });
  }
  return renamed;
}

async function isRenamed(file: InputFile, read: ReadFile): Promise<boolean> {
  const current = await identify(file);
  if (read.inode === undefined || current.inode !== read.inode) return false;
  if (current.contents !== read.contents) return hasGrown(file, read.contents);
  // A new file can get the number of a deleted one. If the file system has no creation times, they are 0.
  return current.version === read.version || !read.inode.endsWith(" 0");
}
