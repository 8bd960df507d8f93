/** Removes a local directory that other processes may be cleaning up at the same time. */

import { existsSync, rmSync } from "node:fs";

/** What is left after this many attempts is for `removeStaleDirectories` in a later application. */
const ATTEMPTS_MAX = 10_000;

/** Removes a directory with its contents, if it exists. `maxRetries` is that of `rmSync`, for files that are in use. */
export function removeDirectorySync(path: string, maxRetries = 0): void {
  // In Node 26, `rmSync` stops without an error at the first file that another process has just removed.
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    rmSync(path, { recursive: true, force: true, maxRetries });
    if (!existsSync(path)) return;
  }
}
