/** Builds the error for missing input, which names the path, the nearest existing directory and similar names in it. */

import { editDistance } from "@volley/engine/lib/arguments/edit-distance.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { ListingStore } from "../local/file-store.js";
import { basename, dirname } from "../paths.js";
import { expandBraces, isGlob, namePattern } from "./glob.js";
import { isHidden } from "./hidden-names.js";
import { joinPath, TILDE_HINT } from "./input-paths.js";

const SUGGESTIONS_MAX = 3;
/** Directories with more entries than this are not searched for similar names. */
const NAMES_MAX = 5_000;

/** `path` is absolute. */
export async function fileNotFound(path: string, written: string, store: ListingStore): Promise<VolleyError> {
  const [directory, missing] = await nearestDirectory(path, store);
  const what = isGlob(path) ? `no file matches ${path}` : `there is no file or directory ${path}`;
  const from = written === path ? "" : ` (written as ${JSON.stringify(written)})`;
  const similar = await similarNames(directory, missing, store);
  const hint =
    similar.length === 0 ? "" : `; did you mean ${similar.map((name) => joinPath(directory, name)).join(", ")}?`;
  const nearest = directory === dirname(path) ? "" : `; the nearest directory that exists is ${directory}`;
  const hiddenHint = await hiddenFilesHint(directory, missing, store);
  const home = written.startsWith("~") ? `; ${TILDE_HINT}` : "";
  return new VolleyError("FILE_NOT_FOUND", what + from + nearest + hint + hiddenHint + home, { details: { path } });
}

/** Returns the deepest existing ancestor of a path, and the first path segment that is missing from it. */
async function nearestDirectory(path: string, store: ListingStore): Promise<readonly [string, string]> {
  let directory = dirname(path);
  let missing = basename(path);
  while (
    directory !== dirname(directory) &&
    (isGlob(directory) || (await store.stat(directory))?.kind !== "directory")
  ) {
    [directory, missing] = [dirname(directory), basename(directory)];
  }
  return [directory, missing];
}

async function namesIn(directory: string, store: ListingStore): Promise<readonly string[]> {
  try {
    const names = await store.list(directory);
    return names.length > NAMES_MAX ? [] : names;
  } catch {
    // If the directory cannot be listed, the missing path is reported without a hint.
    return [];
  }
}

/** Explains why a pattern that matches only hidden names found nothing, since the user can see that the files exist. */
async function hiddenFilesHint(directory: string, pattern: string, store: ListingStore): Promise<string> {
  if (!isGlob(pattern)) return "";
  const patterns = expandBraces(pattern).map(namePattern);
  const names = (await namesIn(directory, store)).filter(
    (name) => isHidden(name) && patterns.some(({ matches }) => matches(name)),
  );
  if (names.length === 0) return "";
  const which = names.length === 1 ? `${names[0]} begins` : `${names.length} that match begin`;
  return `; ${which} with _ or . and ${names.length === 1 ? "is" : "are"} skipped, as in Hadoop: to read such names, pass { includeHidden: true }`;
}

async function similarNames(directory: string, name: string, store: ListingStore): Promise<string[]> {
  if (isGlob(name)) return [];
  const names = await namesIn(directory, store);
  const bound = Math.max(1, Math.floor(name.length / 3));
  return names
    .map((other) => ({ other, distance: editDistance(name.toLowerCase(), other.toLowerCase()) }))
    .filter(({ distance }) => distance <= bound)
    .sort((a, b) => a.distance - b.distance || (a.other < b.other ? -1 : 1))
    .slice(0, SUGGESTIONS_MAX)
    .map(({ other }) => other);
}
