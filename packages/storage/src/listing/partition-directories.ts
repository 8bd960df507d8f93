/** Hive-style `key=value` directories. */

import type { InputFile } from "@volley/engine/runtime/stored-files.js";

const NULL_VALUE = "__HIVE_DEFAULT_PARTITION__";

export function isPartitionDirectory(name: string): boolean {
  return /^[^=.][^=]*=/.test(name);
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
