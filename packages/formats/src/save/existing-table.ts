/** Finds the files and the partitioning that a save into a table must agree with. */

import type { FileFormat, SaveMode, VolleyContext } from "volley";
import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { fileSystem } from "volley/extend";
import { partitionValuesOf, tableRoot } from "volley/internal";
import { checkPartitionValue, inferPartitionKey, type PartitionKey } from "../write/partition-keys.js";

/** What a save keeps of its target and, if the target is a `key=value` directory, of the table around it. */
export interface ExistingTable<Columns> {
  /** The files that are not empty, the most recently written first. */
  readonly files: readonly InputFile[];
  /** Whether none of them is in the target itself. */
  readonly isTargetEmpty: boolean;
  /** The keys of the table's directories below the target or, if it has no files, those that the save was given. */
  readonly keys: readonly PartitionKey[];
  /** The result of `describe`. */
  readonly columns: Columns;
}

interface SaveRequest {
  /** The function that the user called. */
  readonly method: string;
  readonly format: FileFormat;
  readonly mode: SaveMode | undefined;
  /** Empty if the user gave none. */
  readonly partitionBy: readonly string[];
}

const FORMAT_EXTENSION = /\.(csv|json|parquet|arrow)(\.[a-z0-9]+)?$/;

/** Another save may replace the file whose columns are being read. */
const ATTEMPTS_MAX = 4;

/**
 * Lists the table that a save adds to, and passes its files to `describe`, which reads their columns.
 *
 * @throws INVALID_ARGUMENT if the table has another format or partitioning, or if "overwritePartitions" has no partitions
 * @throws INVALID_DATA if the path has a partition value that does not fit the table
 * @example await findExistingTable(vc, "sales", { method: "save", format: "csv", mode: "append", partitionBy: [] }, readHeader)
 */
export async function findExistingTable<Columns>(
  context: VolleyContext,
  path: string | URL,
  request: SaveRequest,
  describe: (files: readonly InputFile[]) => Promise<Columns>,
): Promise<ExistingTable<Columns>> {
  for (let attempt = 1; ; attempt++) {
    try {
      const table = await findLayout(context, fileSystem(context).directory(path).path, request);
      return { ...table, columns: await describe(table.files) };
    } catch (error) {
      const hasChanged = VolleyError.is(error, "FILE_UNREADABLE") || VolleyError.is(error, "FILE_NOT_FOUND");
      if (!hasChanged || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

async function findLayout(context: VolleyContext, path: string, { method, format, mode, partitionBy }: SaveRequest) {
  const outer = partitionValuesOf(`${path.slice(tableRoot(path).length)}/`);
  const listed = (await keptFiles(context, path, mode)).filter(({ size }) => size > 0);
  for (const [index, [name, value]] of outer.entries())
    checkPartitionValue(keyOf(name, index, listed), value ?? "", true);
  const files = listed
    .map((file) => ({ ...file, partitionValues: (file.partitionValues ?? []).slice(outer.length) }))
    .sort((a, b) => (b.modifiedMs ?? 0) - (a.modifiedMs ?? 0));
  const formats = new Set(files.map((file) => FORMAT_EXTENSION.exec(file.path)?.[1]));
  if (formats.size > 0 && !formats.has(format) && !formats.has(undefined))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method}: cannot add ${format} files to ${tableRoot(path)}, which has ${[...formats].join(" and ")} files`,
    );
  // Some writers leave a file without rows at the root of a partitioned table.
  const example = files.find(({ partitionValues }) => partitionValues.length > 0) ?? files[0];
  const keys = example === undefined ? partitionBy : example.partitionValues.map(([key]) => key);
  const describe = (names: readonly string[]) => JSON.stringify(names).toLowerCase();
  if (partitionBy.length > 0 && describe(partitionBy) !== describe(keys))
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method}: partitionBy is ${JSON.stringify(partitionBy)}, but ${path} is ` +
        `${keys.length === 0 ? "not partitioned" : `partitioned by ${JSON.stringify(keys)}`}. ` +
        "Leave out partitionBy to keep the table's partitioning",
    );
  if (mode === "overwritePartitions" && keys.length === 0)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method}: the mode "overwritePartitions" needs partitionBy, or a table that is partitioned`,
    );
  const isTargetEmpty = !files.some((file) => isIn(path, file));
  return { files, isTargetEmpty, keys: keys.map((name, index) => keyOf(name, index, files)) };
}

function keyOf(name: string, index: number, files: readonly InputFile[]): PartitionKey {
  const values = files.map(({ partitionValues = [] }) => partitionValues[index]);
  return inferPartitionKey(
    name,
    values.map((pair) => (pair?.[0] === name ? pair[1] : undefined)),
  );
}

/** Returns the files that stay, with their partition values from the root of the table. */
async function keptFiles(context: VolleyContext, target: string, mode: SaveMode | undefined): Promise<InputFile[]> {
  const keepsTarget = mode === "append" || mode === "overwritePartitions";
  const root = tableRoot(target);
  if (root === target) return keepsTarget ? listTable(context, target, target) : [];
  const outer = partitionValuesOf(`${target.slice(root.length)}/`);
  const hasOuterKeys = ({ partitionValues = [] }: InputFile) =>
    outer.every(([key], index) => partitionValues[index]?.[0] === key);
  // The root may be any directory, such as the working directory, so only the partitions are listed.
  const pattern = `${target.slice(0, target.indexOf("=", root.length))}=*`;
  const all = await listTable(context, root, pattern).catch((error: unknown) => {
    // A policy may grant access to only one partition of a table.
    if (VolleyError.is(error, "UNAUTHORIZED") || Object(Object(error).cause).code === "EACCES") return [];
    throw error;
  });
  const withOuter = (file: InputFile) => ({ ...file, partitionValues: [...outer, ...(file.partitionValues ?? [])] });
  const files = all.length > 0 ? all : (await listTable(context, target, target)).map(withOuter);
  // The save itself rejects or ignores a target that exists.
  if (!keepsTarget && mode !== "overwrite" && files.some((file) => isIn(target, file))) return [];
  return files.filter((file) => hasOuterKeys(file) && (keepsTarget || !isIn(target, file)));
}

async function listTable(context: VolleyContext, directory: string, pattern: string): Promise<InputFile[]> {
  try {
    const files = await fileSystem(context).listFiles(pattern, { subdirectories: "onlyPartitions", isUnchecked: true });
    // A path that does not exist may have been taken for a pattern or a list.
    return files.filter((file) => isIn(directory, file));
  } catch (error) {
    // The save itself rejects a table that has a log.
    if (VolleyError.is(error, "FILE_NOT_FOUND") || VolleyError.is(error, "FILE_UNSUPPORTED")) return [];
    throw error;
  }
}

function isIn(directory: string, { path }: InputFile): boolean {
  return path.startsWith(`${directory}/`);
}
