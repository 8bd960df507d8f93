/** Recognizes a local file that was read under another name, such as `app.log` after its rotation to `app.log.1`. */

import type { InputFile } from "volley/extend";
import { identify, type ReadFile } from "./file-identity.js";
import { hasGrown } from "./grown-files.js";

/** Returns the listed file of each read one that has another name now. It has the same inode, and the same start. */
export async function findRenamed(
  listing: readonly InputFile[],
  files: Iterable<ReadFile>,
): Promise<Map<ReadFile, InputFile>> {
  const pathToFile = new Map(listing.map((file) => [file.path, file]));
  const inodeToLeft = new Map<string, ReadFile>();
  for (const read of files) {
    const inode = inodeNumber(read);
    const file = pathToFile.get(read.path);
    if (inode !== undefined && !read.isRenamed && inode !== (file && inodeNumber(file))) inodeToLeft.set(inode, read);
  }
  const renamed = new Map<ReadFile, InputFile>();
  if (inodeToLeft.size === 0) return renamed;
  for (const file of listing) {
    const read = inodeToLeft.get(inodeNumber(file) ?? "");
    if (read !== undefined && (await isRenamed(file, read))) renamed.set(read, file);
  }
  return renamed;
}

/**
 * Returns the records that the log needs for the renames since the files were read. Of two with one path, the later one
 * counts. `replaced` are the former files of paths in `seen`: a listing during a rotation can miss their new names.
 */
export async function recordsOfRenamed(
  listing: readonly InputFile[],
  seen: ReadonlyMap<string, ReadFile>,
  replaced: readonly ReadFile[],
): Promise<ReadFile[]> {
  const known = new Set(replaced.length > 0 ? Array.from(seen.values(), ({ inode }) => inode) : []);
  const renamed = await findRenamed(listing, [...replaced.filter(({ inode }) => !known.has(inode)), ...seen.values()]);
  const left = [...renamed.keys()].filter((read) => seen.get(read.path) === read);
  return [
    ...left.map((read) => ({ ...read, isRenamed: true })),
    ...Array.from(renamed, ([read, { path }]) => ({ ...read, path })),
  ];
}

function inodeNumber({ inodeStamp }: Pick<InputFile, "inodeStamp">): string | undefined {
  return inodeStamp?.slice(0, inodeStamp.indexOf("-"));
}

async function isRenamed(file: InputFile, read: ReadFile): Promise<boolean> {
  const current = await identify(file);
  if (read.inode === undefined || current.inode !== read.inode) return false;
  if (current.contents !== read.contents) return hasGrown(file, read.contents);
  // A new file can get the number of a deleted one. If the file system has no creation times, they are 0.
  return current.version === read.version || !read.inode.endsWith(" 0");
}
