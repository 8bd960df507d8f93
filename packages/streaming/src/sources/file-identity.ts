/** Tells a new file from one that was read before under the same name. */

import { stat } from "node:fs/promises";
import type { InputFile } from "volley/extend";
import { FULLY_HASHED_BYTES, hashContents } from "volley/internal";

/** What the log of a file source records about a file. */
export interface ReadFile {
  readonly path: string;
  /** Has the modification time, which a writer can set. */
  readonly version: string;
  /** See `InputFile.inodeStamp`. */
  readonly inodeStamp?: string | undefined;
  /** The inode and the creation time of a local file, which stay the same when it is written in place. */
  readonly inode?: string | undefined;
  /** The size and a hash of the contents, which a copy of the file has too. */
  readonly contents?: string | undefined;
  /** Set if earlier batches have read the start of the file. */
  readonly continues?: Rest | undefined;
  /** Set if only the start of the file has been read, in the file that it was rotated from. */
  readonly unread?: Rest | undefined;
  /** Set if the file was not read, because another one has all its bytes. */
  readonly isCopy?: boolean | undefined;
  /** Set if the file has another name now, so that a new one under this path does not replace it. */
  readonly isRenamed?: boolean | undefined;
}

/** What follows the bytes of a file that were read. In a compressed file, all fields describe the decompressed bytes. */
export interface Rest {
  /** The `ReadFile.contents` of the bytes that were read. */
  readonly contents: string;
  /** The offset of the next line. It is undefined if the last line that was read has become longer, and in UTF-16. */
  readonly firstByte: number | undefined;
  /** The size of the whole file. Only compressed files need it, and the log of 0.1.0 lacks it. */
  readonly size?: number | undefined;
}

const OPEN_FILES_MAX = 32;

function versionOf({ version, modifiedMs }: InputFile): string {
  return `${version} ${modifiedMs}`;
}

/** Whether the listing alone shows that a file is the one that was read. */
export function isUntouched(file: InputFile, read: ReadFile): boolean {
  return read.version === versionOf(file) && read.inodeStamp === file.inodeStamp;
}

export function inodeNumber({ inodeStamp }: Pick<InputFile, "inodeStamp"> = {}): string | undefined {
  return inodeStamp?.slice(0, inodeStamp.indexOf("-"));
}

/** Returns the time at which a file that was read had been modified, in epoch milliseconds. */
export function modifiedMsOf({ version }: ReadFile): number {
  return Number(version.split(" ").at(-1));
}

/** Whether a file is the same as before, except that its permissions may have changed, or that it was restored with its time. */
export function isSameFile(current: ReadFile, read: ReadFile): boolean {
  if (current.version !== read.version) return false;
  if (read.contents === undefined || current.contents === undefined) return true;
  return current.contents === read.contents && (current.inode === read.inode || !isSampled(read));
}

/** Whether the hash of the file leaves out some of its bytes. */
export function isSampled(read: ReadFile): boolean {
  return read.inode !== undefined && sizeOf(read) > FULLY_HASHED_BYTES;
}

/** Returns NaN if the log has no contents of the file. */
export function sizeOf({ contents = "" }: Pick<ReadFile, "contents">): number {
  return Number.parseInt(contents, 10);
}

export async function identify(file: InputFile): Promise<ReadFile> {
  const { path, size, inodeStamp } = file;
  const read = { path, version: versionOf(file), inodeStamp };
  // An object in S3 can only be replaced, and its version is a hash of its contents.
  if (path.includes("://")) return { ...read, contents: `${size} ${file.version}` };
  // A local file that cannot be opened fails when it is read.
  const [found, hash] = await Promise.all([stat(path, { bigint: true }).catch(() => undefined), hashContents(file)]);
  if (found === undefined || hash === undefined) return read;
  return { ...read, inode: `${found.ino} ${found.birthtimeNs}`, contents: `${size} ${hash}` };
}

export async function identifyAll(files: readonly InputFile[]): Promise<ReadFile[]> {
  const identified: ReadFile[] = [];
  for (let at = 0; at < files.length; at += OPEN_FILES_MAX)
    identified.push(...(await Promise.all(files.slice(at, at + OPEN_FILES_MAX).map(identify))));
  return identified;
}
