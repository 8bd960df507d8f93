/**
 * The hidden directories that saves create next to their target, and the recovery of those whose process has died.
 *
 * An overwrite or append builds the target's next state in `<staging>/new`. It then renames the target to
 * `<staging>/old`, and `new` to the target. If both exist in the staging directory, the save is between these renames.
 */

import { dirname, join } from "node:path";
import { errorCode, type FileStore } from "../file-store.js";
import { ownerOfSibling } from "./output-names.js";
import type { Owner } from "./owner.js";
import { removeTree } from "./remove-tree.js";

export const NEW_NAME = "new";
export const OLD_NAME = "old";

export interface ClaimTools {
  readonly store: FileStore;
  readonly isAlive: (owner: Owner) => boolean;
}

/** Returns the paths of the target's staging directories, with their owners. */
export async function stagingDirectories(target: string, store: FileStore): Promise<{ path: string; owner: Owner }[]> {
  const parent = dirname(target);
  if ((await store.stat(parent))?.kind !== "directory") return [];
  return (await store.list(parent)).flatMap((name) => {
    const owner = ownerOfSibling(target, name);
    return owner === undefined ? [] : [{ path: join(parent, name), owner }];
  });
}

/** Undoes the unfinished saves of dead processes, and returns the staging directories of the saves that are running. */
export async function recoverTarget(target: string, { store, isAlive }: ClaimTools): Promise<string[]> {
  const running: string[] = [];
  for (const { path, owner } of await stagingDirectories(target, store)) {
    if (isAlive(owner)) running.push(path);
    else await discardStaging(path, target, store);
  }
  return running;
}

export async function isBetweenRenames(staging: string, store: FileStore): Promise<boolean> {
  return (await store.occupied(join(staging, OLD_NAME))) && store.occupied(join(staging, NEW_NAME));
}

/** Removes a staging directory, after restoring the target if it has been moved away and not replaced. */
export async function discardStaging(staging: string, target: string, store: FileStore): Promise<void> {
  if ((await isBetweenRenames(staging, store)) && !(await store.occupied(target))) {
    try {
      await store.rename(join(staging, OLD_NAME), target);
    } catch (error) {
      // Another process has restored the target.
      if (errorCode(error) !== "ENOENT") throw error;
    }
    await store.syncDirectory(dirname(target));
  }
  await removeTree(staging, store);
}
