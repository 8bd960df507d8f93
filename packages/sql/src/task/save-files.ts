/** Hands the files that a task's query has written to the commit of a save. */

import { rmSync } from "node:fs";
import { sep } from "node:path";
import type { TaskContext } from "volley";
import { type Batch, type OutputWriter, partitionDirectory, type TaskOutput } from "volley/extend";
import { arrayWriter, checkPartitionValue, csvRecords, csvStart, type PartitionKey } from "volley/formats";
import { CsvQuotes } from "volley/internal";
import { newScratchDirectory, runningTask } from "./kernel.js";
import type { FileSettings, WrittenFile } from "./outputs.js";
import { readChunks } from "./pieces.js";

export interface SavedKey extends PartitionKey {
  /** Whether the query's column has a text type. */
  readonly isText: boolean;
}

const taskToWorkDirectory = new WeakMap<TaskContext, string | undefined>();

/** Creates the directory for the files that the running task will save. If it can, it is one in which they need no copy. */
export function directoryOfSave(): string {
  return newScratchDirectory(taskToWorkDirectory.get(runningTask()));
}

/** The query runs when the first batch is read. */
export async function saveWrittenFiles(
  settings: FileSettings,
  keys: readonly SavedKey[],
  batches: AsyncIterable<Batch<WrittenFile>>,
  output: TaskOutput,
): Promise<void> {
  const { format } = settings;
  const compression = format !== "parquet" && settings.compression === "gzip" ? "gzip" : undefined;
  const offered = compression === undefined ? output.workDirectory?.() : undefined;
  // In a partitioned write, DuckDB takes a backslash for a separator on every platform.
  const workDirectory = sep === "/" && offered?.includes("\\") ? undefined : offered;
  taskToWorkDirectory.set(runningTask(), workDirectory);
  for await (const batch of batches) {
    for (const written of batch.rows()) {
      const { path, directory, rows } = written;
      checkDirectory(directory, keys);
      const file = output.create({ directory: portableDirectory(directory), extension: `.${format}`, compression });
      const start = format === "csv" ? correctedStart(path, settings) : undefined;
      const array = settings.array ? arrayWriter(file) : undefined;
      const isFinal = start === undefined && array === undefined;
      if (workDirectory !== undefined && isFinal && file.adopt !== undefined) file.adopt(path, rows);
      else copy(written, start, array ?? file);
      array?.finish();
      file.close();
    }
  }
}

function copy({ path, rows }: WrittenFile, start: Uint8Array | undefined, file: Pick<OutputWriter, "write">): void {
  let isFirst = true;
  for (const chunk of readChunks(path)) {
    file.write(isFirst ? (start ?? chunk) : chunk, isFirst ? rows : 0);
    isFirst = false;
  }
  rmSync(path);
}

/** Returns the first chunk with the header that the writer of RDDs writes, which quotes more names, unless it has that one. */
function correctedStart(path: string, settings: FileSettings): Uint8Array | undefined {
  const [bytes = new Uint8Array()] = readChunks(path);
  const quoting = { sep: settings.sep, quote: '"', escape: '"' };
  const end = settings.header ? new CsvQuotes(quoting).readLine(bytes, 0) : 0;
  if (end < 0) return undefined;
  const [header] = csvRecords(Buffer.from(bytes.subarray(0, end)).toString(), quoting);
  const start = Buffer.from(csvStart(header?.fields ?? [], settings));
  return start.equals(bytes.subarray(0, end)) ? undefined : Buffer.concat([start, bytes.subarray(end)]);
}

function checkDirectory(directory: string, keys: readonly SavedKey[]): void {
  const names = directory.split("/");
  for (const [index, key] of keys.entries()) {
    const value = names[index]?.split("=")[1] ?? "";
    if (value !== "__HIVE_DEFAULT_PARTITION__") checkPartitionValue(key, decodeURIComponent(value), key.isText);
  }
}

/** DuckDB writes the empty string as `key=`, which Spark cannot read, and never escapes a final dot. */
function portableDirectory(directory: string): string {
  return directory
    .replace(/=(?=\/|$)/g, () => partitionDirectory([["", ""]]))
    .replace(/\.(?=\/|$)/g, () => partitionDirectory([["", "."]]).slice(1));
}
