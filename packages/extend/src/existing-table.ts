/** Finds the files and the partitioning that an append must agree with. */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { throwInvalid } from "@volley/engine/rdd/arguments.js";
import type { FileFormat } from "@volley/engine/rdd/file-formats.js";
import type { ContextOfRdds, SaveMode } from "@volley/engine/rdd/rdd-context.js";
import type { InputFile } from "@volley/engine/runtime/stored-files.js";
import { fileSystem } from "./file-system.js";

/** What a save keeps of its target. */
export interface ExistingTable {
  /** The files that are not empty, the most recently written first. There are none if the save keeps nothing. */
  readonly files: readonly InputFile[];
  /** The keys of the table's `key=value` directories or, if it has no files, those that the save was given. */
  readonly partitionBy: readonly string[];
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

/**
 * Lists the target of a save whose mode is "append" or "overwritePartitions".
 *
 * @throws INVALID_ARGUMENT if the table has another format or partitioning, or if "overwritePartitions" has no partitions
 * @example await findExistingTable(vc, "sales", { method: "save", format: "csv", mode: "append", partitionBy: [] })
 */
export async function findExistingTable(
  context: ContextOfRdds,
  path: string | URL,
  { method, format, mode, partitionBy }: SaveRequest,
): Promise<ExistingTable> {
  const listed = mode === "append" || mode === "overwritePartitions" ? await listTable(context, path) : [];
  const files = listed.filter(({ size }) => size > 0).sort((a, b) => (b.modifiedMs ?? 0) - (a.modifiedMs ?? 0));
  const formats = new Set(files.map((file) => FORMAT_EXTENSION.exec(file.path)?.[1]));
  if (formats.size > 0 && !formats.has(format) && !formats.has(undefined))
    throwInvalid(`${method}: cannot add ${format} files to ${path}, which has ${[...formats].join(" and ")} files`);
  // Some writers leave a file without rows at the root of a partitioned table.
  const example = files.find(({ partitionValues = [] }) => partitionValues.length > 0) ?? files[0];
  const keys = example === undefined ? partitionBy : (example.partitionValues ?? []).map(([key]) => key);
  const describe = (names: readonly string[]) => JSON.stringify(names).toLowerCase();
  if (partitionBy.length > 0 && describe(partitionBy) !== describe(keys))
    throwInvalid(
      `${method}: partitionBy is ${JSON.stringify(partitionBy)}, but ${path} is ` +
        `${keys.length === 0 ? "not partitioned" : `partitioned by ${JSON.stringify(keys)}`}. ` +
        "Leave out partitionBy to keep the table's partitioning",
    );
  if (mode === "overwritePartitions" && keys.length === 0)
    throwInvalid(`${method}: the mode "overwritePartitions" needs partitionBy, or a table that is partitioned`);
  return { files, partitionBy: keys };
}

async function listTable(context: ContextOfRdds, path: string | URL): Promise<InputFile[]> {
  const storage = fileSystem(context);
  const directory = storage.directory(path).path;
  const list = (pattern: string) => storage.listFiles(pattern, { subdirectories: "onlyPartitions" });
  try {
    const files = await list(directory).catch((error: unknown) => {
      // A pattern also lists a table that does not match its manifest, or that this save has just claimed in S3.
      if (VolleyError.is(error, "INPUT_INCOMPLETE")) return list(`${directory}/*`);
      throw error;
    });
    // A path that does not exist may have been taken for a pattern or a list.
    return files.filter((file) => file.path.startsWith(directory) && /[\\/]/.test(file.path[directory.length] ?? ""));
  } catch (error) {
    // The save itself rejects a table that has a log.
    if (VolleyError.is(error, "FILE_NOT_FOUND") || VolleyError.is(error, "FILE_UNSUPPORTED")) return [];
    throw error;
  }
}
