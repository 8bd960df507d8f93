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
import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { decodeFileName, systemPath } from "@volley/engine/lib/files/file-names.js";
import { internalPath } from "../paths.js";
import { copyAccessLists } from "./access-lists.js";
import { errorCode, type FileStat, type FileStore, fileError } from "./file-store.js";

const READ_BY_ALL = constants.S_IRUSR | constants.S_IRGRP | constants.S_IROTH;

/** Error codes that mean that the file system or its policy does not allow an operation. */
const UNSUPPORTED_CODES: readonly (string | undefined)[] = ["EPERM", "ENOTSUP", "ENOSYS", "EMLINK", "EINVAL"];
/** Node reports a hard link on a Windows volume that has none, such as exFAT, as EISDIR. */
const NO_LINK_CODES = [...UNSUPPORTED_CODES, "EISDIR"];

const IS_WINDOWS = process.platform === "win32";
/** Virus scanners and indexers keep a new file open for up to a few seconds. */
const IN_USE_WAIT_MS = 10_000;
const IN_USE_PAUSE_MS = 50;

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
      inodeStamp: `${found.ino}-${found.ctimeMs}`,
      isPublic,
    };
  },
  occupied: async (path) => (await unlessMissing(lstat(systemPath(path)))) !== undefined,
  realPath: async (path) => internalPath(decodeFileName(await realpath(systemPath(path), "buffer"))),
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
  rename: (from, to) =>
    retryWhileInUse(
      () => rename(from, to),
      (code) => isRenameBlocked(code, to),
    ),
  async renameInSequence(renames) {
    // Synchronous, so that the user's code cannot run between the renames.
    for (const [from, to] of renames) {
      try {
        renameSync(from, to);
      } catch (error) {
        if (!IS_WINDOWS) throw error;
        await localFileStore.rename(from, to);
      }
    }
  },
  link: (from, to) =>
    link(from, to).catch((error: unknown) => {
      throw NO_LINK_CODES.includes(errorCode(error)) ? fileError("ENOTSUP", "link", to) : error;
    }),
  async linkOrCopy(from, to) {
    try {
      await link(systemPath(from), systemPath(to));
    } catch (error) {
      const found = await lstat(systemPath(from));
      if (found.isDirectory()) throw fileError("EISDIR", "link", from);
      if (!NO_LINK_CODES.includes(errorCode(error))) throw error;
      await cp(from, to, { preserveTimestamps: true, verbatimSymlinks: true });
      // Windows flushes only files that are open for writing.
      if (found.isFile()) await sync(to, IS_WINDOWS ? "r+" : "r");
    }
  },
  async copyPermissions(from, to, warn) {
    const { mode, uid, gid } = await stat(from);
    // Only root can change the owner, and only a member of the group can change the group.
    await chown(to, process.getuid?.() === 0 ? uid : -1, gid).catch((error: unknown) => {
      if (!UNSUPPORTED_CODES.includes(errorCode(error))) throw error;
    });
    const copy = await stat(to);
    const onlyOfGroup = (mode >> 3) & ~mode & 0o7;
    const kept = copy.gid === gid ? mode : withoutGroup(mode);
    if (kept !== mode) {
      const problem = `this user is not in the group ${gid} of ${from}, so a save cannot keep that group's permissions. Join the group, or change it with chgrp`;
      if ((onlyOfGroup & 0o4) !== 0)
        throw new VolleyError("OUTPUT_FAILED", `cannot keep the rows private: ${problem}`, { details: { path: from } });
      warn?.("PERMISSIONS_CHANGED", problem);
    }
    // File systems without permissions give all directories the same mode, and may reject the call.
    if (copy.mode !== kept) await chmod(to, kept);
  },
  copyAccessLists,
  removeFile: (path) =>
    retryWhileInUse(
      () => unlink(path),
      (code) => code === "EBUSY",
    ),
  removeDirectory: (path) =>
    retryWhileInUse(
      () => rmdir(path),
      (code) => code === "EBUSY",
    ),
  syncFile: (path) => sync(path, "r+"),
  async syncDirectory(path) {
    // Windows cannot flush a directory handle, but its file system journals renames.
    if (!IS_WINDOWS) await sync(path, "r");
  },
};

/** Windows cannot rename a directory while a file in it is open, and most programs also lock the files that they open. */
async function retryWhileInUse(
  step: () => Promise<void>,
  isInUse: (code: string | undefined) => boolean | Promise<boolean>,
): Promise<void> {
  const deadline = performance.now() + IN_USE_WAIT_MS;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      if (!IS_WINDOWS || !(await isInUse(errorCode(error)))) throw error;
      if (performance.now() > deadline) {
        (error as Error).message += ". If another program has one of these files open, close it and try again";
        throw error;
      }
    }
    await delay(IN_USE_PAUSE_MS);
  }
}

/** Windows reports the same codes if the new name belongs to a directory, which no wait would change. */
async function isRenameBlocked(code: string | undefined, to: string): Promise<boolean> {
  return ["EPERM", "EACCES", "EBUSY"].includes(code ?? "") && (await localFileStore.stat(to))?.kind !== "directory";
}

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

/** Returns a mode that gives nobody more access after the group has changed: the group and the others get what both had. */
export function withoutGroup(mode: number): number {
  const common = (mode >> 3) & mode & 0o7;
  return (mode & ~0o77) | (common << 3) | common;
}
