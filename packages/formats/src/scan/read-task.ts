/** The part of `readRecords` that runs in tasks. */

import { type BadRecord, type BadRecordsOption, type FileFormat, VolleyError } from "volley";
import type { FileRange, InputFile, UsedParts } from "volley/extend";
import { compiledSchema, currentScan } from "volley/internal";
import { isRecord, withReportedTimes } from "volley/schema";
import { arrowReader } from "../arrow/arrow-reader.js";
import type { CsvFindings } from "../base/csv-findings.js";
import { type CsvReadSettings, csvReader } from "../csv/csv-reader.js";
import { jsonReader } from "../json/json-reader.js";
import { parquetReader } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import type { ColumnInfo, FormatReader, ReferenceColumns, RowOptions } from "../read/format-reader.js";
import { mapRows, PulledRows, type PullRow } from "../read/pulled-rows.js";
import { readNames } from "../read/select-columns.js";

export interface FormatSettings {
  readonly format: FileFormat;
  readonly csv: CsvReadSettings | undefined;
}

export interface ReadSettings extends FormatSettings, RowOptions {
  readonly badRecords: BadRecordsOption;
  readonly pathColumn: string | undefined;
  /** The optimization `zodCompiler`. */
  readonly compilesSchema: boolean;
  /** The encoding of a text format, if it has one byte per character. */
  readonly encoding: string | undefined;
  /** The option of JSON. That of CSV is in `csv`. */
  readonly isMultiLineJson: boolean;
  /** Set if `multiLine: false` is stated for JSON. */
  readonly isJsonLines?: boolean;
  /** The keys of the option, if it is stated. */
  readonly rowsAt?: readonly string[];
  /** Any other encoding but UTF-8. The files are converted as they are read. */
  readonly transcodedFrom: string | undefined;
  /** Set by a caller whose use of the rows the stage compiler cannot see. */
  readonly usedFields?: readonly string[] | undefined;
}

export interface InputPartition {
  readonly ranges: readonly FileRange[];
  readonly reference: ReferenceColumns | undefined;
  readonly findings?: CsvFindings;
  /** The `sep` of the findings. It stands apart, because the hash of the partitions that `durable` has stored must not change. */
  readonly sampledSep?: string | undefined;
  /** For `pathColumn`, the paths of the files without the secrets that a URL may have. */
  readonly shownPaths?: ReadonlyMap<string, string> | undefined;
}

const READERS = { csv: csvReader, json: jsonReader, parquet: parquetReader, arrow: arrowReader };

export function readerOf({ format }: Pick<FormatSettings, "format">): FormatReader<unknown> {
  return READERS[format];
}

export function readContext(settings: ReadSettings, usedFields: readonly string[] | undefined, usedParts?: UsedParts) {
  const schema = settings.compilesSchema ? settings.schema && compiledSchema(settings.schema) : settings.schema;
  const scan = currentScan();
  const showPosition = (locateRow: typeof scan.locateRow) => {
    scan.locateRow = locateRow;
  };
  const type = settings.type && withReportedTimes(settings.type);
  return {
    ...settings,
    type,
    schema,
    usedFields,
    usedParts,
    showPosition,
    badRecords: new BadRecords(settings.badRecords),
  };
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

/** Yields `{ row }` for each good record that `read` finds, and each bad record itself. */
export function* readRowsOrBad<Input>(read: (input: Input, badRecords: BadRecords) => Iterable<unknown>, input: Input) {
  const bad: BadRecord[] = [];
  for (const row of read(input, new BadRecords({ add: (record) => bad.push(record) }, true))) {
    if (bad.length > 0) yield* bad.splice(0);
    yield { row };
  }
  yield* bad;
}

export function readRanges(
  settings: ReadSettings,
  { ranges, reference, findings: found, sampledSep, shownPaths }: InputPartition,
  badRecords: BadRecords,
  usedFields?: readonly string[],
  usedParts?: UsedParts,
): Iterable<unknown> {
  const findings = { formats: [], ...found, sep: sampledSep };
  const context = { ...readContext(settings, usedFields, usedParts), reference, findings, badRecords };
  const readPlain = (range: FileRange) =>
    badRecords.watch(range, readerOf(settings).read(range, context, settings.csv ?? settings));
  const { pathColumn } = settings;
  const read =
    pathColumn === undefined ? readPlain : readWithPath.bind(undefined, readPlain, pathColumn, settings, shownPaths);
  function* readAll() {
    for (const range of currentScan().parts(ranges, ({ length }) => length)) yield* read(range);
  }
  return new PulledRows(readAll());
}

/** A schema that names the column reads it like a `key=value` directory. Otherwise it is added to the finished row. */
function readWithPath(
  read: (range: FileRange) => Generator<PullRow>,
  name: string,
  { type }: ReadSettings,
  shownPaths: InputPartition["shownPaths"],
  range: FileRange,
): Generator<PullRow> {
  const { file } = range;
  const path = shownPaths?.get(file.path) ?? file.path;
  if (type?.kind === "struct" && type.fields.some((field) => field.name === name))
    return read({
      ...range,
      file: { ...file, partitionValues: [...(file.partitionValues ?? []), [name, path]] },
    });
  return mapRows(read(range), (row) => {
    if (!isRecord(row) || Object.hasOwn(row, name)) {
      const problem = isRecord(row) ? "has that field already. Choose another name" : "is not an object";
      const message = `pathColumn cannot add "${name}" to a row of ${path}, which ${problem}`;
      throw new VolleyError("INVALID_DATA", message, { details: { path } });
    }
    return { ...row, [name]: path };
  });
}

/** Returns the columns of the first file that has any, as the task's only row. */
export function findReference(
  settings: FormatSettings & Partial<RowOptions>,
  files: readonly InputFile[],
): ReferenceColumns[] {
  for (const [at, file] of files.entries()) {
    const columns = readerOf(settings).describe?.(file, settings.csv);
    if (columns === undefined || columns.length === 0) continue;
    const later = settings.format === "csv" ? [] : findLaterUnits(settings, columns, files.slice(at + 1));
    return [{ path: file.path, columns, ...(later.length > 0 && { later }) }];
  }
  return [];
}

/** A column that the first file lacks, or has only as nulls, gets its units from the next file that gives it a type. */
function findLaterUnits(
  settings: FormatSettings & Partial<RowOptions>,
  first: readonly ColumnInfo[],
  files: readonly InputFile[],
): ReferenceColumns[] {
  const hasType = ({ type }: ColumnInfo) => !/\bnull\b/.test(type);
  const open = new Set(readNames(settings) ?? first.map(({ name }) => name));
  const fields = settings.type?.kind === "struct" ? settings.type.fields : [];
  for (const { name, type } of fields) if (["string", "boolean", "date"].includes(type.kind)) open.delete(name);
  for (const [key] of files[0]?.partitionValues ?? []) open.delete(key);
  for (const { name } of first.filter(hasType)) open.delete(name);
  const later: ReferenceColumns[] = [];
  for (const file of files) {
    if (open.size === 0) break;
    const typed = (readerOf(settings).describe?.(file, undefined) ?? []).filter(
      (column) => open.has(column.name) && hasType(column),
    );
    for (const { name } of typed) open.delete(name);
    const columns = typed.filter(({ units }) => units);
    if (columns.length > 0) later.push({ path: file.path, columns });
  }
  return later;
}

/**
 * Like `findReference`, for CSV files of which those with another header are set aside. The first file may be the wrong one,
 * so it returns the header that most files have.
 */
export function findUsualHeader({ csv }: FormatSettings, files: readonly InputFile[]): ReferenceColumns[] {
  const namesToFiles = new Map<string, ReferenceColumns[]>();
  for (const file of files) {
    try {
      for (const found of findReference({ format: "csv", csv }, [file])) {
        const names = JSON.stringify(found.columns.map(({ name }) => name).sort());
        const same = namesToFiles.get(names) ?? [];
        namesToFiles.set(names, same);
        same.push(found);
      }
    } catch (error) {
      // The task that reads the file reports its damaged header.
      if (!VolleyError.is(error, "INVALID_DATA")) throw error;
    }
  }
  const [usual = []] = [...namesToFiles.values()].sort((a, b) => b.length - a.length);
  return usual.slice(0, 1);
}
