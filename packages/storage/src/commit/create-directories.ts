import { errorCode, type FileStore, fileError } from "../local/file-store.js";
import { dirname } from "../paths.js";

/**
 * Durably creates a directory and its missing ancestors. Those that this call creates are added to `created`, outermost
 * first, also if it fails.
 */
export async function createDirectories(path: string, store: FileStore, created: string[] = []): Promise<void> {
  const missing: string[] = [];
  for (let directory = path; !(await store.occupied(directory)); directory = dirname(directory)) {
    // On Windows even the root, which is a drive or a share, can be missing.
    if (directory === dirname(directory)) throw fileError("ENOENT", "mkdir", directory);
    missing.unshift(directory);
  }
  for (const directory of missing) {
    try {
      await store.mkdir(directory);
      created.push(directory);
    } catch (error) {
      // Another job created the directory concurrently, so this job must not remove it.
      if (errorCode(error) !== "EEXIST") throw error;
    }
    await store.syncDirectory(dirname(directory));
  }
}
