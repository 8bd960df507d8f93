/** The `FileStore` for the local file system. */

import { renameSync, type Stats } from "node:fs";
import {
  access,
  chmod,
  chown,
  constants,
  cp,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  realpath,
  rename,
  rmdir,
  stat,
  unlink,
} from "node:fs/promises";
import { decodeFileName, systemPath } from "@volley/engine/lib/file-names.js";
import { errorCode, type FileStat, type FileStore, fileError } from "./file-store.js";

const READ_BY_ALL = constants.S_IRUSR | constants.S_IRGRP | constants.S_IROTH;

/** Error codes that mean that the file system or its policy does not allow an operation. */
const UNSUPPORTED_CODES: readonly (string | undefined)[] = ["EPERM", "ENOTSUP", "ENOSYS", "EMLINK", "EINVAL"];

/** Returns undefined for an empty file, because virtual files report a size of 0 and an arbitrary time. */
export function localVersion({ size, mtimeMs }: Stats): string | undefined {
  return size === 0 ? undefined : `${size}-${mtimeMs}`;
}

export const localFileStore: FileStore = {
  async stat(path): Promise<FileStat | undefined> {
    const found = await unlessMissing(stat(systemPath(path)));
    if (found === undefined) return undefined;
    const kind = found.isFile() ? "file" : found.isDirectory() ? "directory" : "other";
    const isPublic = (found.mode & READ_BY_ALL) === READ_BY_ALL;
    return {
      kind,
      size: kind === "file" ? found.size : 0,
      version: localVersion(found),
      modifiedMs: found.mtimeMs,
      isPublic,
    };
  },
  occupied: async (path) => (await unlessMissing(lstat(systemPath(path)))) !== undefined,
  realPath: async (path) => decodeFileName(await realpath(systemPath(path), "buffer")),
  checkReadable: (path) => access(systemPath(path), constants.R_OK),
  async list(directory) {
    const names = await readdir(systemPath(directory));
    if (!names.some((name) => name.includes("\ufffd"))) return names;
    return (await readdir(systemPath(directory), "buffer")).map(decodeFileName);
  },
  async read(path, bytesMax) {
    const file = await open(systemPath(path), "r");
    try {
      if ((await file.stat()).size > bytesMax) throw fileError("EFBIG", "read", path);
      return await file.readFile();
    } finally {
      await file.close();
    }
  },
  async createExclusive(path, bytes) {
    const file = await open(path, "wx", 0o644);
    try {
      await file.writeFile(bytes);
    } finally {
      await file.close();
    }
  },
  mkdir: (path) => mkdir(path),
  rename: (from, to) => rename(from, to),
  async renameInSequence(renames) {
    // Synchronous, so that the user's code cannot run between the renames.
    for (const [from, to] of renames) renameSync(from, to);
  },
  link: (from, to) => link(from, to),
  async linkOrCopy(from, to) {
    try {
      await link(systemPath(from), systemPath(to));
    } catch (error) {
      const found = await lstat(systemPath(from));
      if (found.isDirectory()) throw fileError("EISDIR", "link", from);
      if (!UNSUPPORTED_CODES.includes(errorCode(error))) throw error;
      await cp(from, to, { preserveTimestamps: true, verbatimSymlinks: true });
      if (found.isFile()) await sync(to, "r");
    }
  },
  async copyPermissions(from, to) {
    const { mode, uid, gid } = await stat(from);
    // Only root can change the owner, and only a member of the group can change the group.
    await chown(to, process.getuid?.() === 0 ? uid : -1, gid).catch((error: unknown) => {
      if (!UNSUPPORTED_CODES.includes(errorCode(error))) throw error;
    });
    await chmod(to, mode);
  },
  removeFile: (path) => unlink(path),
  removeDirectory: (path) => rmdir(path),
  syncFile: (path) => sync(path, "r+"),
  async syncDirectory(path) {
    // Windows cannot flush a directory handle, but its file system journals renames.
    if (process.platform !== "win32") await sync(path, "r");
  },
};

async function sync(path: string, flags: string): Promise<void> {
  const file = await open(path, flags);
  try {
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Error codes that mean that a path does not exist. ENOTDIR occurs when an ancestor is not a directory, and ENAMETOOLONG
 * when the path is really a long comma-separated list.
 */
const MISSING_CODES: readonly (string | undefined)[] = ["ENOENT", "ENOTDIR", "ENAMETOOLONG"];

async function unlessMissing<T>(found: Promise<T>): Promise<T | undefined> {
  try {
    return await found;
  } catch (error) {
    if (MISSING_CODES.includes(errorCode(error))) return undefined;
    throw error;
  }
}
