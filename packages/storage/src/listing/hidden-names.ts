/** The names that readers skip. As in Hadoop, those are the ones that begin with `_` or `.`. */

import { PLAN_NAME, SUCCESS_NAME, TEMPORARY_NAME } from "../commit/manifest.js";
import { SIBLING_MARK } from "../commit/output-names.js";
import { isDirectoryMarker } from "./partition-directories.js";

const METADATA_NAMES: ReadonlySet<string> = new Set([
  SUCCESS_NAME,
  TEMPORARY_NAME,
  PLAN_NAME,
  ..."_QUERY _spark_metadata _metadata _common_metadata _delta_log _change_data".split(" "),
]);
/** The markers of commit protocols, Spark's staging directories, and Hadoop's checksums. */
const METADATA_PATTERN = /^_(?:started|committed)_|^\.spark-staging-|^\..*\.crc$/;

/** Whether Volley, Spark or Delta uses this name for metadata or for unfinished output. */
export function isMetadata(name: string): boolean {
  const isStaging = name.startsWith(".") && name.includes(SIBLING_MARK);
  return isStaging || METADATA_NAMES.has(name) || METADATA_PATTERN.test(name) || isDirectoryMarker(name);
}

/** Whether a wildcard, or the listing of a directory, skips this name. `includeHidden` is the option of the readers. */
export function isHidden(name: string, includeHidden = false): boolean {
  if (includeHidden) return isMetadata(name);
  return name.startsWith("_") || name.startsWith(".") || isDirectoryMarker(name);
}

/** Names that begin with a dot are also skipped by shells, so only an underscore surprises. */
export function isSurprisingToSkip(name: string): boolean {
  return name.startsWith("_") && !isMetadata(name);
}

/** Whether a skipped name has the extension of a name beside it that is read, or has any extension while nothing is read. */
export function looksLikeData(name: string, readNames: readonly string[]): boolean {
  if (!isSurprisingToSkip(name) || !name.includes(".")) return false;
  const extension = name.slice(name.lastIndexOf("."));
  return readNames.length === 0 || readNames.some((other) => other.endsWith(extension));
}

export function skippedWarning(subject: string, paths: readonly string[]): string {
  const what =
    paths.length === 1
      ? "1 file or directory whose name begins"
      : `${paths.length} files or directories whose names begin`;
  return `${subject} skips ${what} with "_", such as ${paths[0]}. As in Hadoop, such names are taken for metadata. To read them, pass { includeHidden: true }, and to skip them, { includeHidden: false }`;
}
