/**
 * The application's local directory: mode 0700, under the temporary directory, with one subdirectory per executor. Its
 * name identifies the owner (process id, start time and host), so a later application can clean up after a killed one.
 * Hosts and containers may share the temporary directory, and each cleans up only after its own processes.
 */

import { randomBytes } from "node:crypto";
import { lstatSync, mkdirSync, readdirSync } from "node:fs";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { hostKey, isProcessAlive, processStart } from "../host/process-identity.js";
import { join } from "../paths.js";
import { removeDirectorySync } from "./remove-directory.js";

const NAME = /^volley-(\d{1,10})-([0-9a-f]{1,24})-([0-9a-f]{8})-[0-9a-f]{12}$/;

/** Returns a unique name for a directory owned by this process. */
export function applicationDirectoryName(): string {
  return `volley-${process.pid}-${processStart(process.pid)}-${hostKey()}-${randomBytes(6).toString("hex")}`;
}

/** Creates the directory, accessible only to the current user. */
export function createApplicationDirectory(path: string): void {
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    throw new VolleyError(
      "INVALID_OPTION",
      `cannot create the application's temporary directory: ${(error as Error).message}; set \`localDir\` to use another location`,
      { cause: error },
    );
  }
}

export function removeApplicationDirectory(path: string): void {
  // On Windows, the files of an executor that has just been killed stay locked until it has exited.
  removeDirectorySync(path, process.platform === "win32" ? 8 : 2);
}

/** Removes the current user's application directories whose process has exited. Returns their paths. */
export function removeStaleDirectories(parent: string): readonly string[] {
  const removed: string[] = [];
  for (const name of namesIn(parent)) {
    const found = NAME.exec(name);
    if (found === null || found[3] !== hostKey() || isProcessAlive(Number(found[1]), found[2]!)) continue;
    const path = join(parent, name);
    if (!isOwnDirectory(path)) continue;
    try {
      removeDirectorySync(path);
      removed.push(path);
    } catch {
      // Another program has one of its files open, or another application is removing it too. The next one tries again.
    }
  }
  return removed;
}

function namesIn(parent: string): readonly string[] {
  try {
    return readdirSync(parent);
  } catch (error) {
    throw new VolleyError(
      "INVALID_OPTION",
      `cannot read the directory for temporary files: ${(error as Error).message}; set \`localDir\` to use another location`,
      { cause: error },
    );
  }
}

/** Rejects planted symbolic links and directories owned by other users. */
function isOwnDirectory(path: string): boolean {
  const stat = lstatSync(path, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && (process.getuid === undefined || stat.uid === process.getuid());
}
