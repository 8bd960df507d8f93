import { errorCode, type FileStore } from "../local/file-store.js";
import { join } from "../paths.js";

/**
 * The maximum number of attempts to empty a directory that keeps refilling, for example from a task that is being killed.
 */
const PASSES_MAX = 5;

/** Recursively removes a file or directory, if it exists. Links are removed, not followed. */
export async function removeTree(path: string, store: FileStore): Promise<void> {
  // Try to unlink instead of calling stat first, because stat would follow links.
  try {
    return await store.removeFile(path);
  } catch (error) {
    const code = errorCode(error);
    if (code === "ENOENT" || code === "ENOTDIR") return;
    // For a directory, Linux reports EISDIR and other systems report EPERM.
    if (code !== "EISDIR" && code !== "EPERM") throw error;
  }
  for (let pass = 1; ; pass++) {
    for (const name of await listOrNothing(path, store)) await removeTree(join(path, name), store);
    try {
      return await store.removeDirectory(path);
    } catch (error) {
      const code = errorCode(error);
      if (code === "ENOENT") return;
      if ((code !== "ENOTEMPTY" && code !== "EEXIST") || pass === PASSES_MAX) throw error;
    }
  }
}

async function listOrNothing(path: string, store: FileStore): Promise<readonly string[]> {
  try {
    return await store.list(path);
  } catch (error) {
    if (errorCode(error) === "ENOENT") return [];
    throw error;
  }
}
