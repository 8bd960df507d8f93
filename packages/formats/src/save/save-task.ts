/** The part of `saveRecords` that runs in tasks. */

import type { FileFormat } from "volley";
import { type Batch, partitionDirectory, type TaskOutput } from "volley/extend";
import { type Field, fieldOf, savedTimeReporter, storedRow, type ZodSchema } from "volley/schema";
import { arrowWriter } from "../arrow/arrow-writer.js";
import { csvWriter } from "../csv/csv-writer.js";
import { jsonWriter } from "../json/json-writer.js";
import { parquetWriter } from "../parquet/parquet-writer.js";
import { type DateStyle, formatPartitionValue } from "../write/column-text.js";
import type { FormatWriter, WriteSettings } from "../write/format-writer.js";
import { PartFile, PartitionedFiles } from "../write/part-files.js";
import { checkPartitionValue, type PartitionKey } from "../write/partition-keys.js";
import { requireRecord, rowMismatch, unsavableRow } from "../write/row-mismatch.js";

export interface SaveSettings extends Omit<WriteSettings, "columns"> {
  readonly format: FileFormat;
  readonly schema: ZodSchema | undefined;
}

/** What the driver determines before the tasks start. */
export interface SaveLayout {
  /** The stored columns, without the partition keys. */
  readonly columns: readonly Field[];
  readonly keys: readonly (PartitionKey & { readonly dateStyle: DateStyle })[];
  /** Whether the first partition gets a file even without rows, from which readers learn the columns. */
  readonly writesEmptyFiles: boolean;
}

const REMEMBERED_NAMES_MAX = 10_000;

type CreateWriter = (settings: WriteSettings) => FormatWriter<unknown> | Promise<FormatWriter<unknown>>;

const WRITERS: Readonly<Record<FileFormat, CreateWriter>> = {
  csv: csvWriter,
  json: jsonWriter,
  parquet: parquetWriter,
  arrow: arrowWriter,
};

/** Whether the format stores the types of its columns. */
export function isTyped(format: FileFormat): boolean {
  return format === "parquet" || format === "arrow";
}

/** `first` are batches that precede `batches`, and that have already been validated. */
export async function writePartition(
  settings: SaveSettings,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  { columns, keys, writesEmptyFiles }: SaveLayout,
  first: Iterable<readonly unknown[]> = [],
): Promise<void> {
  const partitionBy = keys.map(({ name }) => name);
  const format = await WRITERS[settings.format]({ ...settings, columns, partitionBy });
  const open = () =>
    keys.length > 0 ? new PartitionedFiles(format, output, directoryFinder(keys)) : new PartFile(format, output);
  let files = writesEmptyFiles && output.partition === 0 ? open() : undefined;
  const reportTimes = isTyped(settings.format) ? undefined : timeReporter();
  const add = (rows: readonly unknown[]) => {
    if (rows.length === 0) return;
    if (reportTimes !== undefined) rows.forEach(reportTimes);
    files ??= open();
    files.addAll(rows);
  };
  for (const rows of first) add(rows);
  for await (const batch of batches) add(batch.rows().map((row) => validated(settings.schema, row)));
  files?.finish();
}

/** Returns the function that reports the Dates of a row that is saved as text. Typed columns report their own. */
function timeReporter(): (row: unknown) => void {
  const nameToReport = new Map<string, (time: unknown) => void>();
  return (row) => {
    if (typeof row !== "object") return;
    for (const name in row) {
      const value = (row as Record<string, unknown>)[name];
      if (value instanceof Date && nameToReport.size < REMEMBERED_NAMES_MAX)
        nameToReport.getOrInsertComputed(name, savedTimeReporter)(value);
    }
  };
}

export function validated(schema: ZodSchema | undefined, row: unknown): unknown {
  return storedRow(schema, row, unsavableRow);
}

/** Returns the function that finds a row's directory. Escaping a name costs more than writing a row, so names are remembered. */
function directoryFinder(keys: SaveLayout["keys"]): (row: unknown) => string {
  const levels = keys.map((key) => ({ key, valueToName: new Map<unknown, string>() }));
  return (row) => {
    const record = requireRecord(row, "");
    let directory = "";
    for (const { key, valueToName } of levels) {
      const value = fieldOf(record, key.name);
      let name = valueToName.get(value);
      if (name === undefined) {
        name = nameOf(key, value);
        // A Map does not tell 0 from -0, and an object may be changed.
        const isStable = typeof value !== "object" && value !== 0;
        if (isStable && valueToName.size < REMEMBERED_NAMES_MAX) valueToName.set(value, name);
      }
      directory = directory === "" ? name : `${directory}/${name}`;
    }
    return directory;
  };
}

function nameOf(key: SaveLayout["keys"][number], value: unknown): string {
  const text = value === null || value === undefined ? null : formatPartitionValue(value, key.dateStyle);
  if (text === undefined)
    throw rowMismatch(key.name, value, "partitionBy needs a scalar, such as a string or a number");
  if (text !== null) checkPartitionValue(key, text, typeof value === "string");
  return partitionDirectory([[key.name, text]]);
}
