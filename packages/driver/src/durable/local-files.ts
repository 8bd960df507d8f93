/**
 * Identifies local inputs. A corrected file can have the size and the modification time of the earlier one. Its inode and its
 * change time, which no writer can set, always differ, but so do those of a copy that has been restored. Only the contents
 * tell the two apart, so a file is hashed unless an earlier plan has its stamp.
 */

import { stat } from "node:fs/promises";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import { LOOKUPS_MAX, mapBounded } from "@volley/storage/bounded-concurrency.js";
import { errorCode } from "@volley/storage/local/file-store.js";
import { hashOfFile } from "../fingerprint/loaded-code.js";
import type { DurablePlan } from "./durable-plan.js";

export type LocalFile = [path: string, stamp: string, hash: string];

/** Returns the files without their hashes. */
export function stampFiles(paths: readonly string[]): Promise<LocalFile[]> {
  return mapBounded(paths, LOOKUPS_MAX, async (path) => {
    const found = await stat(systemPath(path), { bigint: true }).catch(unlessUnreadable);
    return [path, found ? `${found.size} ${found.mtimeNs}/${found.ino} ${found.ctimeNs}` : "", ""];
  });
}

/** Returns the inode and the change time, by which format 2 identifies the files of large inputs. */
export function inodeOf([, stamp]: LocalFile): string {
  return stamp.slice(stamp.indexOf("/") + 1);
}

/** The hash of a file that cannot be read is its stamp. */
export function hashFiles(
  files: readonly LocalFile[],
  earlier: readonly DurablePlan[],
  checkCancelled: () => void,
): Promise<LocalFile[]> {
  const known = earlier.flatMap(({ localFiles = [] }) => localFiles);
  const keyToHash = new Map(known.map(([path, stamp, hash]) => [`${stamp} ${path}`, hash]));
  return mapBounded(files, LOOKUPS_MAX, async ([path, stamp]) => {
    checkCancelled();
    const hash =
      keyToHash.get(`${stamp} ${path}`) ?? (await hashOfFile(systemPath(path)).catch(unlessUnreadable))?.slice(0, 22);
    return [path, stamp, hash ?? stamp];
  });
}

/** The task that reads such a file reports the error. */
function unlessUnreadable(error: unknown): undefined {
  if (errorCode(error) === undefined) throw error;
  return undefined;
}
