/**
 * Removes partial checkpoints left by crashed applications. Each application writes to its own directory, so unlike with a
 * save, no later job reuses the target and cleans it up. Instead, the next application to use the checkpoint directory
 * does so. Complete checkpoints are kept, as in Spark.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { errorCode } from "../local/file-store.js";
import { localFileStore } from "../local/local-file-store.js";
import { dirname, join } from "../paths.js";
import { isOwnerAlive } from "./lease.js";
import { OutputJob } from "./output-job.js";
import { ownerOfSibling } from "./output-names.js";
import { newOwnerName } from "./owner.js";
import { removeTree } from "./remove-tree.js";
import type { ClaimTools } from "./staging.js";

const APPLICATION = /^app-[a-z0-9-]+$/;
const TARGET = /^rdd-\d+$/;

/** `root` must be an absolute path. */
export async function sweepCheckpoints(
  root: string,
  tools: ClaimTools = { store: localFileStore, isAlive: isOwnerAlive },
): Promise<void> {
  const { store } = tools;
  if ((await store.stat(root))?.kind !== "directory") return;
  for (const application of (await store.list(root)).filter((name) => APPLICATION.test(name))) {
    const directory = join(root, application);
    if ((await store.stat(directory))?.kind !== "directory") continue;
    let isDead = false;
    for (const name of await store.list(directory)) {
      if (
        TARGET.test(name) ? await clearTarget(join(directory, name), tools) : await clearSibling(directory, name, tools)
      )
        isDead = true;
    }
    if (isDead) await removeIfEmpty(directory, tools);
  }
}

/**
 * Removes a dead application's target by claiming it, as a new save would, and then aborting. Returns false if the
 * target is complete or still being written.
 */
async function clearTarget(target: string, tools: ClaimTools): Promise<boolean> {
  const job = new OutputJob({ ...tools, target, owner: newOwnerName() });
  try {
    await job.begin();
  } catch (error) {
    if (VolleyError.is(error, "OUTPUT_EXISTS")) return false;
    throw error;
  }
  await job.abort();
  return true;
}

/** Removes a dead owner's hidden sibling: a target that had not been renamed into place yet, or was being removed. */
async function clearSibling(directory: string, name: string, { store, isAlive }: ClaimTools): Promise<boolean> {
  const target = /^\.(rdd-\d+)\.volley-/.exec(name)?.[1];
  const owner = target === undefined ? undefined : ownerOfSibling(target, name);
  if (owner === undefined || (await isAlive(owner, join(directory, name)))) return false;
  await removeTree(join(directory, name), store);
  return true;
}

async function removeIfEmpty(directory: string, { store }: ClaimTools): Promise<void> {
  try {
    await store.removeDirectory(directory);
    await store.syncDirectory(dirname(directory));
  } catch (error) {
    const code = errorCode(error);
    if (code !== "ENOTEMPTY" && code !== "EEXIST" && code !== "ENOENT") throw error;
  }
}
