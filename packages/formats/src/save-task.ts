/** The part of `saveRecords` that runs in tasks. */

import type { FileFormat } from "volley";
import {
  type Batch,
  completeType,
  containsKind,
  describeIssue,
  discardAccumulatorUpdates,
  type Field,
  fieldOf,
  formatScalar,
  partitionDirectory,
  type StructType,
  type TaskOutput,
  TypeInference,
  type ZodSchema,
} from "volley/extend";
import { arrowWriter } from "./arrow/arrow-writer.js";
import { csvWriter } from "./csv/csv-writer.js";
import { jsonWriter } from "./json/json-writer.js";
import { parquetWriter } from "./parquet/parquet-writer.js";
import type { FormatWriter, WriteSettings } from "./write/format-writer.js";
import { PartFile, PartitionedFiles } from "./write/part-files.js";
import { requireRecord, rowMismatch, unsavableRow } from "./write/row-mismatch.js";

export interface SaveSettings extends Omit<WriteSettings, "columns"> {
  readonly format: FileFormat;
  readonly schema: ZodSchema | undefined;
}

const WRITERS: Readonly<Record<FileFormat, (settings: WriteSettings) => FormatWriter<unknown>>> = {
  csv: csvWriter,
  json: jsonWriter,
  parquet: parquetWriter,
  arrow: arrowWriter,
};

/** Inference reads the first rows of a partition, and more of them while some field has only been null. */
const SAMPLE_ROWS_MIN = 1000;
const SAMPLE_ROWS_MAX = 100_000;

/** Whether the format stores the types of its columns. */
export function isTyped(format: FileFormat): boolean {
  return format === "parquet" || format === "arrow";
}

/** Yields `known` with the fields of the partition's first rows added, or nothing if the partition is empty. */
export async function* inferPartitionType(
  { format, schema }: SaveSettings,
  known: StructType,
  batches: AsyncIterable<Batch<unknown>>,
): AsyncGenerator<StructType> {
  const inference = new TypeInference({ subject: "cannot save a row", isRow: true });
  // Only the names of the fields matter to a format without types.
  const sampleOf = (row: Record<string, unknown>) =>
    isTyped(format) ? row : Object.fromEntries(Object.keys(row).map((name) => [name, null]));
  let type = known;
  let count = 0;
  for await (const batch of batches) {
    inference.addAll(Array.from(batch.rows(), (row) => sampleOf(requireRecord(validated(schema, row), ""))));
    type = completeType(known, inference.type());
    count += batch.rowCount;
    const isComplete = !isTyped(format) || !containsKind(type, "unknown");
    if (count >= (isComplete ? SAMPLE_ROWS_MIN : SAMPLE_ROWS_MAX)) break;
  }
  discardAccumulatorUpdates();
  if (count > 0) yield type;
}

export async function writePartition(
  settings: SaveSettings,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  columns: readonly Field[],
): Promise<void> {
  const { schema, partitionBy } = settings;
  const format = WRITERS[settings.format]({ ...settings, columns });
  const files = partitionBy.length > 0 ? new PartitionedFiles(format, output) : new PartFile(format, output);
  for await (const batch of batches) {
    for (const given of batch.rows()) {
      const row = validated(schema, given);
      const directory = partitionBy.length > 0 ? directoryOf(row, partitionBy) : "";
      files.add(format.encode(row), directory);
    }
  }
  files.finish();
}

function validated(schema: ZodSchema | undefined, row: unknown): unknown {
  if (schema === undefined) return row;
  const result = schema.safeParse(row);
  if (result.success) return result.data;
  throw unsavableRow(describeIssue(result.error.issues, row));
}

function directoryOf(row: unknown, partitionBy: readonly string[]): string {
  const record = requireRecord(row, "");
  return partitionDirectory(
    partitionBy.map((name) => {
      const value = fieldOf(record, name);
      const text = value === null || value === undefined ? null : formatScalar(value);
      if (text === undefined)
        throw rowMismatch(name, value, "partitionBy needs a scalar, such as a string or a number");
      return [name, text];
    }),
  );
}
