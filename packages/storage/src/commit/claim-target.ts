/**
 * Gives a job exclusive ownership of its target directory. Each of the two cases is decided by one atomic rename, so
 * exactly one of two concurrent writers wins.
 *
 * If the target does not exist, it is created under a sibling name, with the owner's directory inside, and renamed into
 * place. A target is therefore never visible without its owner.
 *
 * If the target was left by a save that crashed, the old owner's directory is renamed to the new owner's, and the new
 * owner cleans up.
 *
 * When changing this, consider a crash after each operation. Whatever remains must be distinguishable from user data by
 * its owner name, and the next job must be able to take it over.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { errorCode, type FileStore } from "../local/file-store.js";
import { dirname, join } from "../paths.js";
import { createDirectories } from "./create-directories.js";
import { SUCCESS_NAME, TEMPORARY_NAME } from "./manifest.js";
import { hiddenSibling, isOutputName, jobDirectory } from "./output-names.js";
import { type OwnerName, parseOwnerName } from "./owner.js";
import { removeTree } from "./remove-tree.js";
import { type ClaimTools, isBetweenRenames, recoverTarget, renameIfPresent } from "./staging.js";

/**
 * Resolves with the ancestor directories that it created, outermost first. Rejects with OUTPUT_EXISTS, and leaves nothing
 * behind on failure.
 */
export async function claimTarget(target: string, owner: OwnerName, tools: ClaimTools): Promise<readonly string[]> {
  const { store } = tools;
  const created: string[] = [];
  try {
    const running = await recoverTarget(target, tools);
    if (await store.occupied(target)) await takeOver(target, owner, tools);
    else {
      for (const staging of running) {
        if (await isBetweenRenames(staging, store)) throw outputExists(target, "another job is replacing it");
      }
      await createDirectories(dirname(target), store, created);
      await createAtomically(target, owner, store);
    }
    return created;
  } catch (error) {
    await releaseTarget(target, owner, created, store);
    throw error;
  }
}

/** Recursively removes the target if it still belongs to this owner, and the ancestor directories created for it. */
export async function releaseTarget(
  target: string,
  owner: OwnerName,
  created: readonly string[],
  store: FileStore,
): Promise<void> {
  const hidden = hiddenSibling(target, owner);
  if (await store.occupied(jobDirectory(target, owner))) {
    // Rename first, because a partial removal could leave a directory with no identifiable owner.
    await store.rename(target, hidden);
    await store.syncDirectory(dirname(target));
  }
  await removeTree(hidden, store);
  await removeDirectories(created, store);
}

async function createAtomically(target: string, owner: OwnerName, store: FileStore): Promise<void> {
  const hidden = hiddenSibling(target, owner);
  await store.mkdir(hidden);
  await store.mkdir(join(hidden, TEMPORARY_NAME));
  await store.mkdir(jobDirectory(hidden, owner));
  await store.syncDirectory(join(hidden, TEMPORARY_NAME));
  await store.syncDirectory(hidden);
  try {
    await store.rename(hidden, target);
  } catch (error) {
    if (await store.occupied(target)) throw outputExists(target, "another job has just started writing it");
    throw error;
  }
  await store.syncDirectory(dirname(target));
}

async function takeOver(target: string, owner: OwnerName, tools: ClaimTools): Promise<void> {
  const { store } = tools;
  if ((await store.stat(target))?.kind !== "directory") throw outputExists(target, "it is not a directory");
  const names = await store.list(target);
  const dead = names.includes(TEMPORARY_NAME) ? await deadOwner(target, tools) : undefined;
  if (names.includes(SUCCESS_NAME)) {
    // The save crashed just after committing. Keep its output and remove its temporary files.
    if (dead !== undefined) await removeTree(join(target, TEMPORARY_NAME), store);
    throw outputExists(target);
  }
  if (dead === undefined || dead === "none" || !names.every(isOutputName)) throw outputExists(target);
  if (!(await renameIfPresent(jobDirectory(target, dead), jobDirectory(target, owner), store)))
    throw outputExists(target, "another job has just started writing it");
  // An owner that was only paused may have gone on until the rename fenced it.
  const left = await store.list(target);
  if (left.includes(SUCCESS_NAME)) {
    await removeTree(join(target, TEMPORARY_NAME), store);
    throw outputExists(target);
  }
  for (const name of await store.list(jobDirectory(target, owner)))
    await removeTree(join(jobDirectory(target, owner), name), store);
  for (const name of left) {
    if (name !== TEMPORARY_NAME && isOutputName(name)) await removeTree(join(target, name), store);
  }
}

/**
 * Returns the single dead owner in `_temporary`, "none" if the directory is empty, or undefined if Volley did not create
 * it. Rejects if an owner is still alive.
 */
export async function deadOwner(
  target: string,
  { store, isAlive }: ClaimTools,
): Promise<OwnerName | "none" | undefined> {
  const temporary = join(target, TEMPORARY_NAME);
  if ((await store.stat(temporary))?.kind !== "directory") return undefined;
  const names = await store.list(temporary);
  const owners = names.map(parseOwnerName);
  for (const [index, owner] of owners.entries()) {
    if (owner !== undefined && (await isAlive(owner, join(temporary, names[index]!))))
      throw outputExists(target, `process ${owner.pid} is writing it`);
  }
  if (names.length === 0) return "none";
  return names.length === 1 && owners[0] !== undefined ? names[0] : undefined;
}

/** Removes the created directories, innermost first, stopping at the first one that is not empty. */
export async function removeDirectories(created: readonly string[], store: FileStore): Promise<void> {
  for (const directory of created.toReversed()) {
    try {
      await store.removeDirectory(directory);
    } catch (error) {
      const code = errorCode(error);
      if (code === "ENOTEMPTY" || code === "EEXIST" || code === "ENOENT") return;
      throw error;
    }
  }
}

export function outputExists(target: string, why?: string): VolleyError {
  const reason = why === undefined ? "" : `: ${why}`;
  return new VolleyError(
    "OUTPUT_EXISTS",
    `the output directory ${target} already exists${reason}; remove it, save to another one, or pass the option mode: "overwrite" or "append"`,
    {
      details: { path: target },
    },
  );
}
