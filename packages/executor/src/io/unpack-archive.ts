/** Unpacks the driver's files under a root directory, which nothing in an archive can escape. */

import {
  closeSync,
  futimesSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, isAbsolute, join, sep } from "node:path";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { list, type ReadEntry } from "tar/raw";

/** The executor's main thread is blocked while it writes the files in this many bytes of an archive. */
const READ_BYTES = 256 << 10;

/**
 * Rejects with PROTOCOL, before anything is written, if an entry is not a plain file or directory inside the root.
 * Existing files are kept unless `replaces` is set.
 */
export async function unpackArchive(file: string, root: string, replaces: boolean): Promise<void> {
  let refused: string | undefined;
  const onEntry = ({ path, type, linkpath }: ReadEntry) => {
    const isAllowed = type === "File" || type === "Directory" || (type === "Link" && staysInside(linkpath ?? ""));
    if (!isAllowed || !staysInside(path)) refused ??= path;
  };
  await list({ file, strict: true, onEntry });
  if (refused !== undefined) throw escapeError(refused);
  await writeEntries(file, root, replaces);
}

/** tar's own `extract` checks every ancestor of every file asynchronously, which takes eight times the CPU time. */
async function writeEntries(file: string, root: string, replaces: boolean): Promise<void> {
  const directories = new Set<string>();
  const created: string[] = [];
  const onEntry = async (entry: ReadEntry) => {
    const path = inside(root, entry.path);
    const directory = entry.type === "Directory" ? path : dirname(path);
    if (!directories.has(directory)) createDirectory(root, directory);
    directories.add(directory);
    if (entry.type === "Directory") return;
    if (replaces) rmSync(path, { force: true });
    else if (!isFree(path)) return;
    if (entry.type === "Link") return linkSync(inside(root, entry.linkpath ?? ""), path);
    const descriptor = openSync(path, "wx", (entry.mode ?? 0o644) & 0o777);
    created.push(path);
    try {
      for await (const chunk of entry.body) writeFileSync(descriptor, chunk);
      if (entry.mtime) futimesSync(descriptor, entry.mtime, entry.mtime);
    } finally {
      closeSync(descriptor);
    }
  };
  try {
    await list({ file, strict: true, maxReadSize: READ_BYTES, onEntry });
  } catch (error) {
    // A later attempt keeps existing files, so none may be incomplete.
    for (const path of created) rmSync(path, { force: true });
    throw error;
  }
}

/** Creates a link between two of the driver's paths, unless something is there already. */
export function createLink(root: string, path: string, target: string): void {
  const link = inside(root, path);
  const linked = inside(root, target);
  if (prepare(root, link)) symlinkSync(linked, link);
}

/** Writes a file at one of the driver's paths, unless something is there already. */
export function createFile(root: string, path: string, text: string): void {
  const file = inside(root, path);
  if (prepare(root, file)) writeFileSync(file, text, { flag: "wx" });
}

/** Creates the parent directory, and returns whether the path is free. */
function prepare(root: string, path: string): boolean {
  createDirectory(root, dirname(path));
  return isFree(path);
}

function createDirectory(root: string, directory: string): void {
  mkdirSync(directory, { recursive: true });
  if (!(realpathSync.native(directory) + sep).startsWith(realpathSync.native(root) + sep)) throw escapeError(directory);
}

function isFree(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false }) === undefined;
}

function inside(root: string, path: string): string {
  const joined = join(root, path);
  if (joined.startsWith(root + sep)) return joined;
  throw escapeError(path);
}

function staysInside(path: string): boolean {
  return !isAbsolute(path) && !path.split(/[\\/]/).includes("..");
}

function escapeError(path: string): VolleyError {
  return new VolleyError("PROTOCOL", `refusing to unpack ${path}: it is not a plain file inside the archive's root`, {
    details: { isPermanent: true },
  });
}
