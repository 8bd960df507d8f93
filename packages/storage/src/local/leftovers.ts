/** Removes what killed processes have left in a local directory. A failure is ignored, because the next run tries again. */

import { lstat, readFile } from "node:fs/promises";
import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { systemPath } from "@volley/engine/lib/files/file-names.js";
import { JOB_OPEN } from "../cloud/uploads.js";
import { ownerState, parseOwnerName } from "../commit/owner.js";
import { removeTree } from "../commit/remove-tree.js";
import { join } from "../paths.js";
import { DRAFT_PREFIX } from "./file-objects.js";
import { localFileStore } from "./local-file-store.js";

/** Writing a draft takes a moment, so one of this age is abandoned, whichever host or version has made it. */
const DRAFT_AGE_MS = 3_600_000;
const sweptDirectories = new BoundedMap<string, true>(1000);

/** Removes the abandoned drafts of a directory, the first time that this process writes to it. */
export async function removeDrafts(directory: string): Promise<void> {
  if (sweptDirectories.has(directory)) return;
  sweptDirectories.set(directory, true);
  await removeAbandoned(directory, DRAFT_PREFIX, async (path, owner) => {
    return hasExited(owner) || (await lstat(systemPath(path))).mtimeMs < Date.now() - DRAFT_AGE_MS;
  });
}

/** Removes the directories of a table's saves whose process has exited. The marker of each has its owner. */
export function removeDeadJobs(directory: string): Promise<void> {
  return removeAbandoned(directory, "append-", async (path) =>
    hasExited(await readFile(systemPath(join(path, JOB_OPEN)), "utf8")),
  );
}

function hasExited(name: string): boolean {
  const owner = parseOwnerName(name);
  return owner !== undefined && ownerState(owner) === "exited";
}

async function removeAbandoned(
  directory: string,
  prefix: string,
  isAbandoned: (path: string, restOfName: string) => Promise<boolean>,
): Promise<void> {
  const names = await localFileStore.list(directory).catch((): string[] => []);
  const remove = async (name: string) => {
    const path = join(directory, name);
    if (await isAbandoned(path, name.slice(prefix.length))) await removeTree(path, localFileStore);
  };
  await Promise.allSettled(names.filter((name) => name.startsWith(prefix)).map(remove));
}
