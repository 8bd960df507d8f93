/**
 * Plans a commit that keeps files of its target: an append, or an overwrite of some partitions. A partition directory
 * that was the target of a save has its own manifest, which must stay true as well.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { parseIsoDate } from "@volley/engine/schema/iso-date.js";
import { parentOf, partitionOf, partitionValuesOf, selfAndAncestors } from "../listing/partition-directories.js";
import { decodeManifest, encodeManifest, type ManifestFile, SUCCESS_NAME } from "./manifest.js";

export type KeepingMode = "append" | "overwritePartitions";

export interface ExistingFiles {
  readonly target: string;
  /** The paths in the target and its partition directories, relative to it. That of a directory may end in a slash. */
  readonly names: readonly string[];
  read(name: string): Promise<Uint8Array | undefined>;
}

export interface TableChange {
  /** The directories whose contents are removed. */
  readonly replaced: ReadonlySet<string>;
  /** The new contents of `_SUCCESS` files by their directory, which is "" for the target itself. */
  readonly manifests: ReadonlyMap<string, Uint8Array>;
}

export function keepsFiles(mode: string): mode is KeepingMode {
  return mode === "append" || mode === "overwritePartitions";
}

/** Rejects with OUTPUT_FAILED if it is not certain which partitions the files replace. */
export async function planTableChange(
  mode: KeepingMode,
  added: readonly ManifestFile[],
  { target, names, read }: ExistingFiles,
): Promise<TableChange> {
  const occupied = new Set(names.map(parentOf));
  const replaced = mode === "append" ? new Set<string>() : replacedPartitions(added, occupied, target);
  const kept = new Set(names.filter((name) => !isIn(replaced, name)));
  const remaining = new Set([...kept].map(parentOf));
  const manifests = new Map<string, Uint8Array>();
  for (const directory of new Set(["", ...added.flatMap(({ name }) => selfAndAncestors(parentOf(name)))])) {
    const prefix = directory === "" ? "" : `${directory}/`;
    const hasManifest = kept.has(prefix + SUCCESS_NAME);
    if (directory !== "" && !hasManifest) continue;
    const bytes = hasManifest ? await read(prefix + SUCCESS_NAME) : undefined;
    const isNew = directory === "" && names.every((name) => name === SUCCESS_NAME);
    const previous = isNew ? [] : bytes && decodeManifest(bytes, `${target}/${prefix}${SUCCESS_NAME}`)?.files;
    if (previous === undefined) {
      // If no manifest describes the existing files, `_SUCCESS` is empty, as in Spark, and readers validate nothing.
      if (directory === "") manifests.set("", new Uint8Array(0));
      continue;
    }
    const listed = previous.filter(
      ({ name }) => partitionOf(name) === undefined || remaining.has(parentOf(prefix + name)),
    );
    const described = new Set(listed.map(({ name }) => parentOf(name)));
    // A partition that another program has added stays outside the manifest.
    const isDescribed = ({ name }: ManifestFile) =>
      partitionOf(name) === undefined || described.has(parentOf(name)) || !remaining.has(parentOf(prefix + name));
    const within = added.flatMap((file) =>
      file.name.startsWith(prefix) ? [{ ...file, name: file.name.slice(prefix.length) }] : [],
    );
    manifests.set(directory, encodeManifest([...listed, ...within.filter(isDescribed)]));
  }
  return { replaced, manifests };
}

/** Whether a path is inside one of the directories. */
export function isIn(directories: ReadonlySet<string>, name: string): boolean {
  return directories.size > 0 && selfAndAncestors(parentOf(name)).some((directory) => directories.has(directory));
}

/** Partitions are compared by their values, because writers escape different characters. */
function replacedPartitions(
  added: readonly ManifestFile[],
  existing: ReadonlySet<string>,
  target: string,
): Set<string> {
  const exactKey = (directory: string) => JSON.stringify(partitionValuesOf(`${directory}/`));
  const looseKey = (directory: string) =>
    JSON.stringify(partitionValuesOf(`${directory}/`).map(([key, value]) => [key, meaningOf(value)]));
  const written = [
    ...new Set(added.map(({ name }) => partitionOf(name) ?? refuse(target, `${name} is not in a partition`))),
  ];
  const writtenKeys = new Set(written.map(exactKey));
  const partitions = [...existing].filter((directory) => partitionOf(`${directory}/`) !== undefined);
  const replaced = partitions.filter((directory) => writtenKeys.has(exactKey(directory)));
  const replacedKeys = new Set(replaced.map(exactKey));
  const keyToWritten = new Map(written.map((one) => [looseKey(one), one]));
  const newKeys = new Set(written.filter((one) => !replacedKeys.has(exactKey(one))).map(looseKey));
  // The rows of `key=` are written as null, so they would be in the table twice even if it has that partition already.
  const mayRepeat = (one: string) =>
    (partitionValuesOf(`${one}/`).some(([, value]) => value === "") ? keyToWritten : newKeys).has(looseKey(one));
  const similar = partitions.find((one) => !writtenKeys.has(exactKey(one)) && mayRepeat(one));
  if (similar === undefined) return new Set(replaced);
  return refuse(
    target,
    `the new partition ${keyToWritten.get(looseKey(similar))} and the existing ${similar} spell the same value differently. ` +
      "Convert the field to the existing text, delete the existing directory, or use an append to keep both",
  );
}

/** Returns the same value for "03" and "3.0", for "True" and "true", and for "2026-01-05" and "2026-01-05 00:00:00". */
function meaningOf(value: string | null): string | number | null {
  // pyarrow writes the empty string as it is, which Volley writes as null. Older versions of DuckDB write null as NULL.
  if (value === null || value === "" || value === "NULL") return null;
  if (/^(true|false)$/i.test(value)) return value.toLowerCase();
  if (/^-?\d{1,15}(\.\d{1,15})?$/.test(value)) return Number(value);
  return /\.\d{3}0*[1-9]/.test(value) ? value : (parseIsoDate(value)?.toISOString() ?? value);
}

function refuse(target: string, reason: string): never {
  throw new VolleyError("OUTPUT_FAILED", `cannot overwrite partitions of ${target}: ${reason}`, {
    details: { path: target },
  });
}
