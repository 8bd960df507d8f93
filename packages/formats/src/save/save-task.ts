/** The part of `saveRecords` that runs in tasks. */

import type { FileFormat } from "volley";
import { type Batch, discardAccumulatorUpdates, partitionDirectory, type TaskOutput, warnOnce } from "volley/extend";
import {
  childPath,
  completeType,
  containsKind,
  describeIssue,
  type Field,
  fieldOf,
  type StructType,
  TypeInference,
  typeOfPart,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { arrowWriter } from "../arrow/arrow-writer.js";
import { withoutJsonValues } from "../base/json-columns.js";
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

type CreateWriter = (settings: WriteSettings) => FormatWriter<unknown> | Promise<FormatWriter<unknown>>;

const WRITERS: Readonly<Record<FileFormat, CreateWriter>> = {
  csv: csvWriter,
  json: jsonWriter,
  parquet: parquetWriter,
  arrow: arrowWriter,
};

/** Inference reads the first rows of a partition, and more of them while some field has only been null. */
const SAMPLE_ROWS_MIN = 1000;
const SAMPLE_ROWS_MAX = 100_000;
const USUAL_COLUMNS_MAX = 1000;

/** Whether the format stores the types of its columns. */
export function isTyped(format: FileFormat): boolean {
  return format === "parquet" || format === "arrow";
}

/** Yields the one row of `knowns` with the fields of the partition's first rows added, or nothing if the partition is empty. */
export async function* inferPartitionType(
  { format, schema }: Pick<SaveSettings, "format" | "schema">,
  batches: AsyncIterable<Batch<unknown>>,
  knowns: AsyncIterable<Batch<StructType>>,
): AsyncGenerator<StructType> {
  let known!: StructType;
  for await (const batch of knowns) for (const type of batch.rows()) known = type;
  const type = await sampleType({ format, schema }, known, batches);
  discardAccumulatorUpdates();
  if (type !== undefined) yield type;
}

/** Adds the fields of the first rows to `known`. Returns undefined if there are no rows. `keep` gets the validated rows. */
export async function sampleType(
  { format, schema }: Pick<SaveSettings, "format" | "schema">,
  known: StructType,
  batches: AsyncIterable<Batch<unknown>>,
  keep?: (rows: readonly unknown[]) => void,
): Promise<StructType | undefined> {
  const inference = new TypeInference({ subject: "cannot save a row", isRow: true });
  // Only the names of the fields matter to a format without types.
  const sampleOf = (row: Record<string, unknown>) =>
    isTyped(format) ? withoutJsonValues(row, known) : Object.fromEntries(Object.keys(row).map((name) => [name, null]));
  let type = known;
  let count = 0;
  for await (const batch of batches) {
    const rows = Array.from(batch.rows(), (row) => requireRecord(validated(schema, row), ""));
    inference.addAll(rows.map(sampleOf));
    keep?.(rows);
    type = completeType(known, inference.type());
    count += batch.rowCount;
    const isComplete = !isTyped(format) || !containsKind(type, "unknown");
    if (count >= (isComplete ? SAMPLE_ROWS_MIN : SAMPLE_ROWS_MAX)) break;
  }
  if (isTyped(format)) warnOfManyColumns(type, known);
  return count > 0 ? type : undefined;
}

/** So many inferred columns usually come from an object whose keys are ids. Later rows then have yet other keys. */
function warnOfManyColumns(type: StructType, known: StructType): void {
  const parts: [ValueType, ValueType, string][] = [[type, known, ""]];
  let [columns, widest, widestPath] = [0, 0, ""];
  for (const [part, declared, path] of parts) {
    if (part.kind === "list") parts.push([part.item, typeOfPart(declared, "item"), `${path}[]`]);
    else if (part.kind === "struct") {
      for (const field of part.fields)
        parts.push([field.type, typeOfPart(declared, field), childPath(path, field.name)]);
      if (part.fields.length > widest) [widest, widestPath] = [part.fields.length, path];
    } else if (declared.kind === "unknown") columns++;
  }
  if (columns <= USUAL_COLUMNS_MAX) return;
  const subject = widestPath === "" ? "the rows" : `field ${JSON.stringify(widestPath)}`;
  warnOnce(
    `this save has more than ${USUAL_COLUMNS_MAX} columns, because each key of ${subject} becomes one. If those keys are ids, ` +
      "pass a schema that declares the object as z.json(), or as a map with z.record(z.string(), ...)",
  );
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
    keys.length > 0
      ? new PartitionedFiles(format, output, (row) => directoryOf(row, keys))
      : new PartFile(format, output);
  let files = writesEmptyFiles && output.partition === 0 ? open() : undefined;
  const add = (row: unknown) => {
    files ??= open();
    files.add(row);
  };
  for (const rows of first) for (const row of rows) add(row);
  for await (const batch of batches) for (const row of batch.rows()) add(validated(settings.schema, row));
  files?.finish();
}

export function validated(schema: ZodSchema | undefined, row: unknown): unknown {
  if (schema === undefined) return row;
  const result = schema.safeParse(row);
  if (result.success) return result.data;
  throw unsavableRow(describeIssue(result.error.issues, row));
}

function directoryOf(row: unknown, keys: SaveLayout["keys"]): string {
  const record = requireRecord(row, "");
  return partitionDirectory(
    keys.map((key) => {
      const { name, dateStyle } = key;
      const value = fieldOf(record, name);
      const text = value === null || value === undefined ? null : formatPartitionValue(value, dateStyle);
      if (text === undefined)
        throw rowMismatch(name, value, "partitionBy needs a scalar, such as a string or a number");
      if (text !== null) checkPartitionValue(key, text, typeof value === "string");
      return [name, text];
    }),
  );
}
