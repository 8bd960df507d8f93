/** The part of `readRecords` that runs in tasks. */

import type { BadRecord, BadRecordsOption, FileFormat } from "volley";
import { compiledSchema, type FileRange, type InputFile, type UsedParts } from "volley/extend";
import { arrowReader } from "../arrow/arrow-reader.js";
import { type CsvReadSettings, csvReader } from "../csv/csv-reader.js";
import { jsonReader } from "../json/json-reader.js";
import { parquetReader } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import type { FormatReader, ReferenceColumns, RowOptions } from "../read/format-reader.js";

export interface FormatSettings {
  readonly format: FileFormat;
  readonly csv: CsvReadSettings | undefined;
}

export interface ReadSettings extends FormatSettings, RowOptions {
  readonly badRecords: BadRecordsOption;
  /** The optimization `zodCompiler`. */
  readonly compilesSchema: boolean;
  /** The encoding of a text format, if it has one byte per character. */
  readonly encoding: string | undefined;
  /** The option of JSON. That of CSV is in `csv`. */
  readonly isMultiLineJson: boolean;
  /** Any other encoding but UTF-8. The files are converted as they are read. */
  readonly transcodedFrom: string | undefined;
  /** Set by a caller whose use of the rows the stage compiler cannot see. */
  readonly usedFields?: readonly string[] | undefined;
}

export interface InputPartition {
  readonly ranges: readonly FileRange[];
  readonly reference: ReferenceColumns | undefined;
}

const READERS = { csv: csvReader, json: jsonReader, parquet: parquetReader, arrow: arrowReader };

export function readerOf({ format }: Pick<FormatSettings, "format">): FormatReader<unknown> {
  return READERS[format];
}

export function readContext(settings: ReadSettings, usedFields: readonly string[] | undefined, usedParts?: UsedParts) {
  const schema = settings.compilesSchema ? settings.schema && compiledSchema(settings.schema) : settings.schema;
  return { ...settings, schema, usedFields, usedParts, badRecords: new BadRecords(settings.badRecords) };
}

export function readPartition(
  settings: ReadSettings,
  input: InputPartition,
  _partition: number,
  usedFields?: readonly string[],
  usedParts?: UsedParts,
): Iterable<unknown> {
  return readRanges(settings, input, new BadRecords(settings.badRecords), settings.usedFields ?? usedFields, usedParts);
}

/** Yields `{ row }` for each good record, and each bad record itself. */
export function* readPartitionWithBadRecords(settings: ReadSettings, input: InputPartition) {
  const bad: BadRecord[] = [];
  for (const row of readRanges(settings, input, new BadRecords({ add: (record) => bad.push(record) }, true))) {
    if (bad.length > 0) yield* bad.splice(0);
    yield { row };
  }
  yield* bad;
}

function readRanges(
  settings: ReadSettings,
  { ranges, reference }: InputPartition,
  badRecords: BadRecords,
  usedFields?: readonly string[],
  usedParts?: UsedParts,
): Iterable<unknown> {
  const context = { ...readContext(settings, usedFields, usedParts), reference, badRecords };
  const read = (range: FileRange) => readerOf(settings).read(range, context, settings.csv ?? settings);
  function* readAll() {
    for (const range of ranges) yield* read(range);
  }
  // Every row passes through each generator, and large files have one range per partition.
  return ranges.length === 1 ? read(ranges[0]!) : readAll();
}

/** Returns the columns of the first file that has any, as the task's only row. */
export function findReference(settings: FormatSettings, files: readonly InputFile[]): ReferenceColumns[] {
  for (const file of files) {
    const columns = readerOf(settings).describe?.(file, settings.csv);
    if (columns !== undefined && columns.length > 0) return [{ path: file.path, columns }];
  }
  return [];
}
