/**
 * Exclusive use of a directory. On a local disk, a lock keeps a second user out. A cloud store has no locks, so every user also
 * creates the next object in `epochs/`, and one that finds a later epoch than its own is fenced.
 */

import type { StorageDirectory } from "@volley/engine/rdd/file-system.js";
import { withChecksum } from "./checksums/checksum.js";

/** The result of `claimDirectory`. */
export interface DirectoryClaim {
  /** Greater than the epoch of every earlier claim. */
  readonly epoch: number;
  /** Returns whether the directory has been claimed again since. */
  isFenced(): Promise<boolean>;
  /** Releases the lock. */
  release(): Promise<void>;
}

/**
 * Takes over a directory, or returns undefined if it is locked. `validate` runs while the lock is held, so a user that it
 * rejects fences no other.
 */
export async function claimDirectory(
  directory: StorageDirectory,
  validate?: () => Promise<void>,
): Promise<DirectoryClaim | undefined> {
  const release = directory.lock === undefined ? async () => {} : await directory.lock();
  if (release === undefined) return undefined;
  try {
    await validate?.();
    let epoch = (await lastEntry(directory, "epochs")) + 1;
    const record = withChecksum([Buffer.from(JSON.stringify({ startedAt: new Date() }))]);
    while (!(await directory.create(`epochs/${epoch}`, record))) epoch++;
    for (const name of await directory.list("epochs")) {
      if (Number(name) < epoch) await directory.remove(`epochs/${name}`);
    }
    return { epoch, release, isFenced: async () => (await lastEntry(directory, "epochs")) > epoch };
  } catch (error) {
    await release();
    throw error;
  }
}

/** Returns the greatest number that is the name of an object in the subdirectory `log`, or -1 if there is none. */
export async function lastEntry(directory: StorageDirectory, log: string): Promise<number> {
  return Math.max(-1, ...(await directory.list(log)).filter((name) => /^\d+$/.test(name)).map(Number));
}
