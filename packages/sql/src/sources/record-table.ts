/**
 * The table of files that are read with a zod schema. The readers of RDDs parse and check the rows, so the values and the
 * errors are the same in both APIs. DuckDB receives only the columns that the query uses. Parquet files with a schema of
 * simple checks are first checked in DuckDB, which then also reads their valid rows.
 */

import type { ReadCsvOptions } from "volley";
import type { InputFile } from "volley/extend";
import { readRecordFiles, sampleRecordFiles } from "volley/formats";
import { isOptimized, withoutSecrets } from "volley/internal";
import { converterTo, fieldSchema, formatScalar, simpleChecks, typeOfSchema, type ZodSchema } from "volley/schema";
import { quoteString } from "../base/sql-text.js";
import type { Expression } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import { ingestRecords } from "../task/ingest-rows.js";
import { partitionLiteral } from "../task/scan-query.js";
import { isTimestamp, scalarType, type TableColumn } from "../types/sql-type.js";
import type { ZodColumns } from "../types/zod-columns.js";
import { checkedSplits } from "./checked-splits.js";
import type { FileFormat } from "./file-format.js";
import { listFiles, scanSource, splitInput } from "./file-table.js";
import type { ListingOptions } from "./listing-options.js";
import { partitionKeys, prunePartitions } from "./partition-columns.js";
import { splitBytes, totalBytes } from "./split-size.js";
import { type Action, emptyQuery, type Table, type TableScan, vectorsInput } from "./table.js";
import { sampleCallOf } from "./text-samples.js";

export interface RecordSource extends ZodColumns {
  readonly format: FileFormat;
  readonly paths: readonly (string | URL)[];
  readonly listing: ListingOptions;
  /** The options of the RDD reader, which include the schema. */
  readonly options: ReadCsvOptions<unknown>;
}

const ASSUMED_BYTES_PER_VALUE = { csv: 8, json: 20, parquet: 4 };
/** Holds the rows of a scan that needs no column. No row has a field of this name. */
const PLACEHOLDER: TableColumn = { name: "", type: scalarType("BOOLEAN") };

export async function recordTable(source: RecordSource, action: Action): Promise<Table> {
  const { format, paths, columns } = source;
  const { files, input } = await listFiles(format, paths, action, source.listing);
  if (files[0] !== undefined && !action.isDryRun) await format.warnOfSample?.(files[0], columns, action);
  return {
    columns,
    label: withoutSecrets(paths.join(", ")),
    estimatedRows: totalBytes(files) / (columns.length * ASSUMED_BYTES_PER_VALUE[format.name]),
    scan: (request) => scanRecords(source, files, input.scanned, request, action),
    listings: () => [input],
    mayVary: simpleChecks(source.schema) === undefined,
    whole: "it checks rows with a zod schema",
  };
}

async function scanRecords(
  source: RecordSource,
  listed: readonly InputFile[],
  scanned: Set<string>,
  request: ScanRequest,
  action: Action,
): Promise<TableScan> {
  const { bindings, conditions } = request;
  const { context, settings, site, signal, isDryRun } = action;
  const { format, options } = source;
  const selected = bindings.map(({ name, index }) => ({ alias: name, column: source.columns[index]! }));
  const filtered = selected.filter(({ alias }) => conditions.some(({ columns }) => columns.includes(alias)));
  const files = await filesThatCanMatch(source, listed, filtered, conditions, action);
  for (const file of files) {
    scanned.add(file.path);
    action.scannedFiles.set(file.path, file);
  }

  const direct = await scanIfValid(source, listed, files, request, action);
  if (direct !== undefined) return direct;

  const minPartitions = Math.max(1, Math.ceil(totalBytes(files) / splitBytes(files, action)));
  const name = `read.${format.name}`;
  // The files that a filter skips also count, so that the formats do not depend on the query.
  const { findings, explain } = await site.attribute(() =>
    sampleRecordFiles(sampleCallOf(action), format.name, listed, options),
  );
  const explained = isDryRun ? await explain() : undefined;
  const usedFields = selected.map(({ column }) => column.name);
  const records = site.attribute(() =>
    readRecordFiles(
      context,
      format.name,
      files,
      name,
      { ...options, minPartitions, timeZone: options.timeZone ?? settings.timeZone, findings },
      usedFields,
    ),
  );
  const count = isDryRun ? minPartitions : await site.attribute(() => records.getNumPartitions({ signal }));
  const columns = selected.length === 0 ? [PLACEHOLDER] : selected.map(({ column }) => column);
  const arePlain = simpleChecks(source.schema) !== undefined;
  const spec = { columns, timeZone: settings.timeZone, inferred: false, arePlain };
  const ingest = ingestRecords.bind(undefined, spec, request.rowLimit);
  const rdd = site.attribute(() => (count === 0 ? context.parallelize<unknown>([], 1) : records).mapPartitions(ingest));
  return {
    // Running the scan again would repeat the user's transforms and add bad records to the accumulator twice.
    source: {
      ...scanSource({ ...source, listed, files, selected, count: Math.max(1, count), findings: explained }),
      cheap: false,
    },
    input: vectorsInput(
      rdd,
      columns,
      bindings.map(({ name }, index) => ({ name, index })),
    ),
  };
}

/** Returns a scan in which DuckDB reads the files itself, unless a row or a file needs the JavaScript reader. */
async function scanIfValid(
  source: RecordSource,
  listed: readonly InputFile[],
  files: readonly InputFile[],
  { bindings, conditions, rowLimit }: ScanRequest,
  action: Action,
): Promise<TableScan | undefined> {
  const { context, settings, isDryRun } = action;
  const { format, schema, columns } = source;
  // A limit should not wait for a check of all files.
  const isPlain = format.name === "parquet" && source.options.pathColumn === undefined;
  const applies = isPlain && rowLimit === undefined && !isDryRun && files.length > 0;
  const fieldToChecks = applies && isOptimized(context, "sqlChecks") ? simpleChecks(schema) : undefined;
  if (fieldToChecks === undefined) return undefined;
  const keys = partitionKeys(files);
  const fromDirectories = columns.filter(({ name }) => keys.includes(name));
  const stored = columns.filter((column) => !fromDirectories.includes(column));
  const isAsWritten = ({ name, type }: TableColumn) => {
    const literals = isTimestamp(type) ? undefined : directoryLiterals(files, name, fieldSchema(schema, name)!);
    return files.every((file) => literals?.get(file) === partitionLiteral(file, name));
  };
  if (stored.length === 0 || !fromDirectories.every(isAsWritten)) return undefined;

  const description = { layout: { format: "parquet" }, columns: stored, bytesPerRow: 1 } as const;
  const checks = stored.map(({ name }) => fieldToChecks.get(name)!);
  const spec = { columns: stored, checks, fromDirectories, isUtc: settings.timeZone === "UTC" };
  const splits = await checkedSplits(
    source,
    spec,
    await splitInput(format, files, description, undefined, action),
    action,
  );
  if (splits === undefined) return undefined;
  const selected = bindings.map(({ name, index }) => ({
    alias: name,
    column: columns[index]!,
    isStored: stored.includes(columns[index]!),
  }));
  const range = allOf(conditions.map((condition) => condition.range));
  return {
    source: scanSource({ ...source, listed, files, selected, count: splits.length }),
    input: {
      rdd: context.parallelize(splits, splits.length),
      empty: emptyQuery(columns, bindings),
      // Without merging, DuckDB would cast the values of each file to the types of the first one.
      reader: {
        kind: "files",
        layout: { format: "parquet", mergesSchemas: files.length > 1 },
        stored,
        selected,
        range,
      },
    },
  };
}

/** Skips `key=value` directories. The conditions see each value as the schema converts it. */
async function filesThatCanMatch(
  { schema, options }: RecordSource,
  files: readonly InputFile[],
  filtered: readonly { readonly alias: string; readonly column: TableColumn }[],
  conditions: readonly Expression[],
  action: Action,
): Promise<readonly InputFile[]> {
  const literals = new Map<string, Map<InputFile, string>>();
  for (const { column } of filtered) {
    const field = column.type.id === "BLOB" ? undefined : fieldSchema(schema, column.name);
    // In another zone, the reader gives the text of a time another meaning.
    const isLocal = isTimestamp(column.type) && (options.timeZone ?? action.settings.timeZone) !== "UTC";
    const byFile = field === undefined || isLocal ? undefined : directoryLiterals(files, column.name, field);
    if (byFile !== undefined) literals.set(column.name, byFile);
  }
  if (literals.size === 0 || files.length === 0) return files;
  const usable = filtered.filter(({ column }) => literals.has(column.name));
  return prunePartitions(files, usable, conditions, action.analyzer, (file, key) => literals.get(key)!.get(file)!);
}

/** Returns undefined unless every file has a valid value for the key. The reader then reports what is wrong. */
function directoryLiterals(
  files: readonly InputFile[],
  key: string,
  field: ZodSchema,
): Map<InputFile, string> | undefined {
  const convert = converterTo(typeOfSchema(field, "in"), "text");
  const literals = new Map<InputFile, string>();
  for (const file of files) {
    const [entry, duplicate] = file.partitionValues?.filter(([name]) => name === key) ?? [];
    if (entry === undefined || duplicate !== undefined) return undefined;
    const parsed = field.safeParse(convert(entry[1]));
    if (!parsed.success) return undefined;
    const isNull = parsed.data === null || parsed.data === undefined;
    const text = isNull ? "" : formatScalar(parsed.data);
    if (text === undefined) return undefined;
    literals.set(file, isNull ? "NULL" : quoteString(text));
  }
  return literals;
}
