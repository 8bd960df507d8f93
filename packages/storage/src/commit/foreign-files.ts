/** An overwrite replaces a dataset, and nothing else. It refuses to delete what no save of Volley or Spark would leave. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { isMetadata } from "../listing/hidden-names.js";
import { isPartitionDirectory, selfAndAncestors } from "../listing/partition-directories.js";
import { decodeManifest, SUCCESS_NAME } from "./manifest.js";

/** `part-r-00000` is Hadoop's name, and a leading dot marks a checksum or a file that is being written. */
const PART = /^\.?part-([mr]-)?(\d{5}|\d+$)/;
/** A file manager writes these into any directory that it shows, and again when they are missing. */
const FILE_MANAGER_CACHES = [".DS_Store", "Thumbs.db"];
/** Keeps an otherwise empty directory in Git. An overwrite leaves the one at the top of its target. */
export const GIT_PLACEHOLDER = ".gitkeep";

export interface ReplacedFiles {
  readonly target: string;
  /** Returns the contents of the target's `_SUCCESS`, if it has one. */
  readSuccess(): Promise<Uint8Array | undefined>;
}

/**
 * Throws OUTPUT_EXISTS for the first path that is not part of a saved dataset.
 *
 * @param names the paths that would be deleted, relative to the target. That of a directory may end in a slash.
 */
export async function rejectForeignFiles(
  names: readonly string[],
  { target, readSuccess }: ReplacedFiles,
): Promise<void> {
  const others = names.filter((name) => !isSavedPath(name));
  if (others.length === 0) return;
  // A library's save may have subdirectories of any name, which its manifest lists.
  const files = decodeManifest((await readSuccess()) ?? new Uint8Array(), `${target}/${SUCCESS_NAME}`)?.files ?? [];
  const saved = new Set(files.flatMap(({ name }) => selfAndAncestors(name)));
  const [foreign] = others.filter((name) => !saved.has(name.replace(/\/$/, ""))).sort();
  if (foreign === undefined) return;
  throw new VolleyError(
    "OUTPUT_EXISTS",
    `cannot overwrite ${target}: it has ${JSON.stringify(foreign)}, which no save has written and which would be deleted. ` +
      "Save to a directory of its own, or move or delete the other files first",
    { details: { path: target } },
  );
}

/** The error of a save that would turn a file into a directory. */
export function notADirectory(target: string): VolleyError {
  return new VolleyError(
    "OUTPUT_EXISTS",
    `cannot save to ${target}: it is not a directory. Remove it, or save to another path. ` +
      'To replace it by one file, pass singleFile: true and mode: "overwrite" to a writer that has these options',
    { details: { path: target } },
  );
}

function isSavedPath(path: string): boolean {
  const segments = path.split("/");
  const name = segments.pop() ?? "";
  const directory = segments.find((segment) => !isPartitionDirectory(segment));
  if (directory !== undefined) return isMetadata(directory);
  return (
    name === "" || name === GIT_PLACEHOLDER || PART.test(name) || isMetadata(name) || FILE_MANAGER_CACHES.includes(name)
  );
}
