/**
 * The hidden directories that saves create next to their target, and the recovery of those whose process has died.
 *
 * An overwrite or append builds the target's next state in `work/new` of its staging directory. It then renames the
 * target to `work/old`, and `new` to the target. If both exist, the save is between these renames. Recovery first renames
 * `work` to `fenced`, after which an owner that was only paused can do neither.
 */

import { errorCode, type FileStore } from "../local/file-store.js";
import { basename, dirname, join } from "../paths.js";
import { looseName } from "./exact-names.js";
import { hiddenSibling, SIBLING_MARK } from "./output-names.js";
import { type Owner, parseOwnerName } from "./owner.js";
import { removeTree } from "./remove-tree.js";

export const WORK_NAME = "work";
const FENCED_NAME = "fenced";
export const NEW_NAME = "new";
export const OLD_NAME = "old";

export interface ClaimTools {
  readonly store: FileStore;
  /** `directory` is the one that has the owner's name. */
  readonly isAlive: (owner: Owner, directory: string) => boolean | Promise<boolean>;
}

/** Returns the paths of the target's staging directories, with their owners. */
export async function stagingDirectories(target: string, store: FileStore): Promise<{ path: string; owner: Owner }[]> {
  const parent = dirname(target);
  if ((await store.stat(parent))?.kind !== "directory") return [];
  const names = await store.list(parent);
  const found = new Map<string, Owner>();
  for (const name of names) {
    const ownerName = name.slice(name.lastIndexOf(SIBLING_MARK) + SIBLING_MARK.length);
    const owner = parseOwnerName(ownerName);
    if (owner === undefined) continue;
    const path = hiddenSibling(target, ownerName);
    // Where case is ignored, a save that spells the target differently must still be seen.
    const isAlias = async () => looseName(name) === looseName(basename(path)) && (await store.occupied(path));
    if (name === basename(path) || (await isAlias())) found.set(path, owner);
  }
  return Array.from(found, ([path, owner]) => ({ path, owner }));
}

/** Undoes the unfinished saves of dead processes, and returns the staging directories of the saves that are running. */
export async function recoverTarget(target: string, { store, isAlive }: ClaimTools): Promise<string[]> {
  const running: string[] = [];
  for (const { path, owner } of await stagingDirectories(target, store)) {
    if (await isAlive(owner, path)) running.push(path);
    else await discardStaging(path, target, store);
  }
  return running;
}

export async function isBetweenRenames(staging: string, store: FileStore): Promise<boolean> {
  return (await movedTarget(staging, store)) !== undefined;
}

/** Returns where the target is while a save is between its renames. Saves without a lease had no `work` directory. */
async function movedTarget(staging: string, store: FileStore): Promise<string | undefined> {
  for (const work of [WORK_NAME, FENCED_NAME, ""].map((name) => join(staging, name))) {
    if ((await store.occupied(join(work, OLD_NAME))) && (await store.occupied(join(work, NEW_NAME))))
      return join(work, OLD_NAME);
  }
  return undefined;
}

/** Removes a staging directory, after restoring the target if it has been moved away and not replaced. */
export async function discardStaging(staging: string, target: string, store: FileStore): Promise<void> {
  const fenced = join(staging, FENCED_NAME);
  if (await store.occupied(join(staging, WORK_NAME))) await renameIfPresent(join(staging, WORK_NAME), fenced, store);
  const moved = await movedTarget(staging, store);
  if (moved !== undefined && !(await store.occupied(target))) {
    await renameIfPresent(moved, target, store);
    await store.syncDirectory(dirname(target));
  }
  await removeTree(staging, store);
}

/** Returns false if there is nothing to rename, because another process has been faster. */
export async function renameIfPresent(from: string, to: string, store: FileStore): Promise<boolean> {
  try {
    await store.rename(from, to);
    return true;
  } catch (error) {
    if (errorCode(error) !== "ENOENT") throw error;
    return false;
  }
}
