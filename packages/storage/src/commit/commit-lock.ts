/**
 * Orders the commits to a local table. An overwrite or append swaps the whole directory, which would drop what another
 * save commits to it, or to one of its partition directories, in the meantime.
 */

import { errorCode } from "../local/file-store.js";
import { join } from "../paths.js";
import { leaseLost, renewLeases } from "./lease.js";
import { leftoverOf, type Output } from "./output.js";
import { hiddenSibling } from "./output-names.js";
import type { OwnerName } from "./owner.js";
import { outputStep } from "./part-files.js";
import { removeTree } from "./remove-tree.js";
import { type ClaimTools, recoverTarget } from "./staging.js";
import { startWait, type WaitTools } from "./wait.js";

/** A lock is a directory of one of these names in a staging directory. Shared locks do not exclude each other. */
export const EXCLUSIVE_LOCK = "lock";
const SHARED_LOCK = "shared-lock";
const LOCK_RETRY_MS = 100;

interface LockTools extends ClaimTools, WaitTools {
  readonly owner: OwnerName;
}

/**
 * Waits until no other save holds a conflicting lock on the target. The owner's staging directory must exist. Each save
 * announces itself before it looks for others, so two cannot both see none. If they see each other, both try again after
 * a random delay.
 */
export async function acquireLock(target: string, name: string, tools: LockTools): Promise<void> {
  const { store, owner } = tools;
  const pause = startWait(target, "another save to finish its commit, or for its lease to expire", tools);
  const own = hiddenSibling(target, owner);
  const conflicts = name === SHARED_LOCK ? [EXCLUSIVE_LOCK] : [EXCLUSIVE_LOCK, SHARED_LOCK];
  for (;;) {
    await store.mkdir(join(own, name));
    const others = (await recoverTarget(target, tools)).filter((staging) => staging !== own);
    const locks = others.flatMap((staging) => conflicts.map((lock) => store.occupied(join(staging, lock))));
    if (!(await Promise.all(locks)).includes(true)) return;
    await store.removeDirectory(join(own, name));
    await pause(Math.random() * LOCK_RETRY_MS);
  }
}

/**
 * Makes a save commit with shared locks on the directories of its table that contain it, given outermost first.
 * `create` gets the function that rejects if the lease on one of those locks has been lost.
 */
export function withSharedLocks(
  create: (confirmLocks: () => Promise<void>) => Output,
  ancestors: readonly string[],
  tools: LockTools,
): Output {
  const { store, owner } = tools;
  const stagings: string[] = [];
  const output = create(async () => {
    if (!(await renewLeases(stagings))) throw leaseLost(ancestors[0]!);
  });
  const lock = async (ancestor: string) => {
    const staging = hiddenSibling(ancestor, owner);
    try {
      await store.mkdir(staging);
    } catch (error) {
      // A user who cannot write next to a directory cannot swap it either, and may still save into it.
      if (!["EACCES", "EPERM", "EROFS"].includes(errorCode(error) ?? "")) throw error;
      return;
    }
    stagings.unshift(staging);
    await acquireLock(ancestor, SHARED_LOCK, tools);
  };
  const unlock = async () => {
    for (const staging of stagings.splice(0)) await removeTree(staging, store);
  };
  return {
    directory: output.directory,
    begin: () => output.begin(),
    async commit(files, check) {
      for (const ancestor of ancestors) await outputStep(ancestor, () => lock(ancestor));
      const result = await output.commit(files, check);
      const unlocked = await leftoverOf(unlock());
      return unlocked.leftover === undefined ? result : unlocked;
    },
    // Unlocking comes first, because the abort removes the empty directories that the save has created.
    abort: () => unlock().finally(() => output.abort()),
  };
}
