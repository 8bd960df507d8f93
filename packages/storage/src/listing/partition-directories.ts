/** Hive-style `key=value` directories. */

import type { InputFile } from "@volley/engine/runtime/files/stored-files.js";

const NULL_VALUE = "__HIVE_DEFAULT_PARTITION__";

/** Amazon EMR and Hadoop's old S3 client mark each directory with an empty object next to it. */
export function isDirectoryMarker(name: string): boolean {
  return name.endsWith("_$folder$");
}

export function isPartitionDirectory(name: string): boolean {
  return /^[^=.][^=]*=/.test(name) && !isDirectoryMarker(name);
}

/** Returns the directory of a relative path, which is "" for a plain name. */
export function parentOf(relativePath: string): string {
  return relativePath.slice(0, Math.max(0, relativePath.lastIndexOf("/")));
}

/** Returns "a" and "a/b" for "a/b". */
export function selfAndAncestors(directory: string): string[] {
  return directory === "" ? [] : directory.split("/").map((_, at, names) => names.slice(0, at + 1).join("/"));
}

/** Returns the directory of a relative path if it consists of `key=value` names. */
export function partitionOf(relativePath: string): string | undefined {
  const directory = parentOf(relativePath);
  return directory.split("/").every(isPartitionDirectory) ? directory : undefined;
}

/** `relativePath` ends with the name of a file. */
export function partitionValuesOf(relativePath: string): NonNullable<InputFile["partitionValues"]> {
  const directories = relativePath.split("/").slice(0, -1).filter(isPartitionDirectory);
  return directories.map((name) => {
    const at = name.indexOf("=");
    const value = name.slice(at + 1);
    return [decodeEscapes(name.slice(0, at)), value === NULL_VALUE ? null : decodeEscapes(value)];
  });
}

/** A `%` that does not start an escape is literal, as in Hive. */
function decodeEscapes(text: string): string {
  return text.replace(/(%[0-9a-f]{2})+/gi, (escapes) => Buffer.from(escapes.replaceAll("%", ""), "hex").toString());
}
