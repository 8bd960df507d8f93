/**
 * The usual file systems of Windows and macOS ignore case, and some also ignore the Unicode form of a name or a final dot.
 * Two partition values would then share a directory, and the rows of one would be read with the value of the other.
 * These checks ask the file system itself, because the rules differ between volumes and even between directories.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { tableRoot } from "../listing/table-logs.js";
import { errorCode, type ListingStore } from "../local/file-store.js";
import { basename, dirname } from "../paths.js";

/** Rejects with OUTPUT_FAILED if one of the paths leads to an entry that has another name. They need not exist. */
export async function requireExactNames(paths: Iterable<string>, target: string, store: ListingStore): Promise<void> {
  const directoryToNames = new Map<string, ReadonlySet<string>>();
  for (const path of paths) {
    const directory = dirname(path);
    const name = basename(path);
    if (!directoryToNames.has(directory)) directoryToNames.set(directory, new Set(await namesIn(directory, store)));
    if (directoryToNames.get(directory)!.has(name) || !(await store.occupied(path))) continue;
    // Another save may have created the entry since the listing.
    const names = await namesIn(directory, store);
    const other = names.includes(name) ? undefined : names.find((each) => looseName(each) === looseName(name));
    if (other === undefined) continue;
    throw new VolleyError(
      "OUTPUT_FAILED",
      `cannot write ${target}: its file system treats the directory names ${[name, other].sort().join(" and ")} as the same, so it ` +
        "cannot keep their rows apart. Nothing was committed. Use one spelling of the value, partition by another column, " +
        "or save to a case-sensitive file system or a cloud store",
      { details: { path: target } },
    );
  }
}

/** Checks the `key=value` names at the end of a save's target. */
export function requireExactPartition(target: string, store: ListingStore): Promise<void> {
  const partitions: string[] = [];
  for (let path = target; path !== tableRoot(target); path = dirname(path)) partitions.unshift(path);
  return requireExactNames(partitions, target, store);
}

/** Returns the same text for all names that some file system takes for the same. */
export function looseName(name: string): string {
  return name
    .normalize("NFD")
    .toLowerCase()
    .toUpperCase()
    .replace(/[. ]+$/, "");
}

async function namesIn(directory: string, store: ListingStore): Promise<readonly string[]> {
  try {
    return await store.list(directory);
  } catch (error) {
    // A policy may grant access to only one partition of a table.
    if (["ENOENT", "ENOTDIR", "EACCES", "EPERM"].includes(errorCode(error) ?? "")) return [];
    throw error;
  }
}
