/** Plans a commit to a target that may exist: which of its files are removed, and what `_SUCCESS` holds afterwards. */

import { extname } from "node:path/posix";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { parseIsoDate } from "@volley/engine/lib/text/iso-date.js";
import type { SaveMode } from "@volley/engine/rdd/rdd-context.js";
import { parentOf, partitionOf, partitionValuesOf, selfAndAncestors } from "../listing/partition-directories.js";
import { rejectTablesBelow } from "../listing/table-logs.js";
import { GIT_PLACEHOLDER, type ReplacedFiles, rejectForeignFiles } from "./foreign-files.js";
import { type ManifestFile, successContents } from "./manifest.js";
import type { CheckReplaced } from "./output.js";

export type KeepingMode = "append" | "overwritePartitions";

interface ExistingFiles extends ReplacedFiles {
  /** Returns the paths at any depth in the target, relative to it. That of a directory may end in a slash. */
  list(): Promise<readonly string[]>;
  readonly check?: CheckReplaced | undefined;
}

interface TableChange {
  /** The listed paths that are removed. */
  readonly removed: readonly string[];
  /** The new contents of `_SUCCESS`. */
  readonly success: Uint8Array;
}

export function keepsFiles(mode: string): mode is KeepingMode {
  return mode === "append" || mode === "overwritePartitions";
}

export function removesFiles(mode: SaveMode | undefined): boolean {
  return mode === "overwrite" || mode === "overwritePartitions";
}

/** Rejects with OUTPUT_EXISTS, before anything is computed, if the commit is already certain to do so. */
export async function checkBeforeRemoving(mode: SaveMode, existing: ExistingFiles): Promise<void> {
  if (!removesFiles(mode)) return;
  const names = await existing.list();
  rejectTablesBelow(existing.target, names);
  if (mode === "overwrite") await rejectForeignFiles(names, existing);
}

/**
 * The caller must own the target. Rejects with OUTPUT_EXISTS if an overwrite is above a table that has a log or would delete
 * other files than a dataset's, with OUTPUT_FAILED if it is not certain which partitions the files replace, and with the error of `check`.
 */
export async function planTableChange(
  mode: SaveMode,
  added: readonly ManifestFile[],
  existing: ExistingFiles,
): Promise<TableChange> {
  const { target, list, check } = existing;
  const success = keepsFiles(mode) ? new Uint8Array(0) : successContents(target, added);
  if (!removesFiles(mode)) return { removed: [], success };
  const names = await list();
  rejectTablesBelow(target, names);
  const partitions =
    mode === "overwrite"
      ? undefined
      : new Set([
          ...replacedPartitions(added, new Set(names.map(parentOf)), target),
          ...added.map(({ name }) => parentOf(name)),
        ]);
  const isReplaced = (name: string) =>
    partitions === undefined || selfAndAncestors(parentOf(name)).some((directory) => partitions.has(directory));
  await check?.(isReplaced);
  const removed = names.filter((name) => isReplaced(name) && name !== GIT_PLACEHOLDER);
  // The partitions of a table may have been written by any engine, each with its own names for data files.
  const extensions = new Set(partitions === undefined ? [] : added.map(({ name }) => extname(name)));
  await rejectForeignFiles(
    removed.filter((name) => extname(name) === "" || !extensions.has(extname(name))),
    existing,
  );
  return { removed, success };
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
