/** Saves an RDD in a format. The driver determines the columns once, so that all files have the same ones. */

import type {
  FileFormat,
  RDD,
  SaveCsvOptions,
  SaveJsonOptions,
  SaveMode,
  SaveParquetOptions,
  SaveResult,
  VolleyContext,
} from "volley";
import { type Batch, CallSite, type Planner, saveFiles, type TaskOutput } from "volley/extend";
import { keepableRows, mergeSmallPartitions } from "volley/internal";
import {
  type Destination,
  type Field,
  plannerOfAction,
  requireStorable,
  typeOfSchema,
  type ValueType,
  writerSchema,
  type ZodSchema,
} from "volley/schema";
import { ARROW } from "../arrow/arrow-types.js";
import { checkFormatOptions, invalidOptions } from "../base/options.js";
import { warnOfRepeatedTransforms, withTransformCheck } from "../base/repeated-transforms.js";
import { csvCharacters, isTabSeparated } from "../csv/csv-characters.js";
import { refuseRoundedFiles, roundableColumns, type WrittenColumn } from "../delta/rounded-rows.js";
import { showsDateStyle } from "../write/column-text.js";
import { HeldBatches } from "../write/held-batches.js";
import { findExistingTable } from "./existing-table.js";
import { columnPlanner, examineRows, type Keep, type KnownColumns } from "./plan-columns.js";
import { type SaveTarget, saveLayout, storedColumns } from "./save-layout.js";
import { type SaveLayout, type SaveSettings, writePartition } from "./save-task.js";
import { findTableColumns } from "./table-columns.js";
import { attemptWith, attemptWithoutColumns, type TrialWrite } from "./trial-write.js";

/** The options of any writer of files. */
type SaveFileOptions = Omit<SaveCsvOptions, "compression"> & Pick<SaveJsonOptions, "array"> & SaveParquetOptions;

const METHODS: Readonly<Record<FileFormat, string>> = {
  csv: "saveAsCsvFile",
  json: "saveAsJsonFile",
  parquet: "saveAsParquetFile",
  arrow: "saveAsArrowFile",
};

const DESTINATIONS: Readonly<Record<FileFormat, Destination>> = {
  csv: { name: "CSV", holds: "text" },
  json: { name: "JSON", holds: "json" },
  parquet: { name: "Parquet", holds: "columns", hasJson: true },
  arrow: { ...ARROW, hasJson: true },
};
const DIRECTORY_NAME: Destination = { name: "partitionBy", holds: "text" };

/** Programs open a file with such a name only in that format. */
const BINARY_FORMAT =
  /\.(zip|7z|rar|tar|tgz|tbz2|txz|xls[xmb]?|ods|docx?|pdf|sqlite|avro|orc|parquet|arrow|feather)(?:\.gz)?$/i;
const OTHER_COMPRESSION = /\.(?:gzip|bgz|bz2|bzip2|zstd?|br|deflate|xz|lzma|lz4|lzo|lzf|snappy|sz)$/i;

/** Takes the place of the layout, if the task must find that. */
interface PendingLayout {
  readonly known: KnownColumns;
  readonly target: SaveTarget;
}

/** Implements `RDD.saveAsCsvFile` and its siblings. Call those methods instead. */
export async function saveRecords(
  given: RDD<unknown>,
  format: FileFormat,
  path: string,
  options: SaveFileOptions,
): Promise<SaveResult> {
  const method = METHODS[format];
  checkFormatOptions("save", format, options, method);
  const { singleFile = false } = options;
  const stated = saveSettings(format, method, options, path);
  const settings = { ...stated, schema: writerSchema(given, stated.schema) };
  const rows = withTransformCheck(given, settings.schema, method);
  // Without the shuffle, the whole last stage would run in one task.
  const { rdd, keep, release } = keepableRows(
    singleFile ? rows.coalesce(1, true) : mergeSmallPartitions(rows, method),
    method,
  );
  const saved = await saveFiles(rdd, path, writeRecords.bind(undefined, settings), {
    name: method,
    mode: options.mode,
    signal: options.signal,
    singleFile,
    prepare: layoutFinder(rdd, path, options.mode, settings, method, singleFile ? rows : rdd, keep),
    check: (results, replaced) =>
      refuseRoundedFiles(
        rows,
        method,
        replaced,
        (results as WrittenColumn[][]).find((columns) => columns.length > 0),
      ),
  }).finally(release);
  return { rows: saved.rows, files: saved.files, bytes: saved.bytes };
}

/**
 * Fills in the defaults of options that `checkFormatOptions` has accepted.
 *
 * @throws INVALID_ARGUMENT for options that do not fit together, or a schema that the format cannot store
 */
export function saveSettings(format: FileFormat, method: string, options: SaveFileOptions, path: string): SaveSettings {
  // Readers take the separator from the name of a file.
  const defaultSep = options.singleFile === true && isTabSeparated({ path }) ? "\t" : ",";
  const { sep, nullValue } = csvCharacters({ ...options, sep: options.sep ?? defaultSep }, method);
  const { compression, header = true, partitionBy = [] } = options;
  const schema = options.schema as ZodSchema | undefined;
  const settings = {
    format,
    schema,
    partitionBy: [partitionBy].flat(),
    compression,
    header,
    sep,
    nullValue,
    ...(options.forSpreadsheet && { forSpreadsheet: true }),
    ...(options.array && { array: true }),
  };
  if (options.array && options.singleFile !== true) throw invalidOptions(method, "array needs singleFile: true");
  if (settings.schema !== undefined) requireStorableRows(typeOfSchema(settings.schema, "out"), settings, method);
  warnOfRepeatedTransforms(settings.schema, "writer", method);
  return options.singleFile === true ? singleFileSettings(settings, path, method) : settings;
}

/** Prepares a trial of a save to a new directory. */
export async function trialSave(
  rdd: RDD<unknown>,
  format: FileFormat,
  method: string,
  options: SaveFileOptions,
): Promise<TrialWrite> {
  const stated = saveSettings(format, method, options, "");
  const settings = { ...stated, schema: writerSchema(rdd, stated.schema), compression: undefined };
  const keys = settings.partitionBy.map((name) => ({ name, type: undefined }));
  const needsColumns = format !== "json" || keys.length > 0;
  const planner = plannerOfAction({ site: new CallSite(method), signal: undefined });
  const planColumns = columnPlanner(rdd, { ...settings, examine: "all" }, method);
  const { type: rowType } = await planColumns(planner, { readsRows: needsColumns });
  if (needsColumns && rowType.fields.length === 0) return { attempt: attemptWithoutColumns };
  const target = { method, keys, files: [], isTargetEmpty: false, reference: undefined };
  const layout = saveLayout({ type: rowType, isComplete: true }, target, settings);
  const attempt = attemptWith.bind(undefined, (batches, output) => writePartition(settings, batches, output, layout));
  return needsColumns ? { attempt, rowType } : { attempt };
}

/** Readers tell a compressed text file by its name, so the name decides the compression. */
function singleFileSettings(settings: SaveSettings, path: string, method: string): SaveSettings {
  if (settings.partitionBy.length > 0) throw invalidOptions(method, "singleFile cannot be combined with partitionBy");
  const named = BINARY_FORMAT.exec(path)?.[1]?.toLowerCase();
  if (named !== undefined && named.replace("feather", "arrow") !== settings.format)
    throw invalidOptions(
      method,
      `${path} names a .${named} file, which this save does not write. Use .${settings.format}`,
    );
  if (settings.format === "parquet") return settings;
  if (OTHER_COMPRESSION.test(path))
    throw invalidOptions(method, `${path} names a compression that Volley cannot write; use .gz`);
  if (/\.gz$/i.test(path)) return { ...settings, compression: "gzip" };
  if (settings.compression !== undefined)
    throw invalidOptions(method, "with singleFile and compression, the path must end in .gz");
  return settings;
}

/**
 * Returns the function that determines the columns and the partitioning. Those of an existing table come first.
 * `source` has the same rows as `rdd`, and may know their type.
 */
function layoutFinder(
  rdd: RDD<unknown>,
  path: string,
  mode: SaveMode | undefined,
  settings: SaveSettings,
  method: string,
  source: RDD<unknown>,
  keep: Keep,
) {
  const context = rdd.context as VolleyContext;
  const { format } = settings;
  const planColumns = columnPlanner(source, { ...settings, examine: "first" }, method, keep);
  return async (planner: Planner): Promise<SaveLayout | PendingLayout> => {
    const request = { method, format, mode, partitionBy: settings.partitionBy };
    const table = await findExistingTable(context, path, request, (found) =>
      findTableColumns(context, planner, found, settings),
    );
    const { files, isTargetEmpty, columns: reference } = table;
    const partitionBy = table.keys.map(({ name }) => name);
    // JSON has no columns. Its first rows are needed only to detect a missing partition key.
    if (format === "json" && partitionBy.length === 0)
      return { columns: [], keys: [], writesEmptyFiles: isTargetEmpty };
    const examples = partitionBy.flatMap((name) => files.filter((file) => showsDateStyle(file, name)).slice(0, 1));
    const kept = new Set([...files.slice(0, 1), ...examples]);
    const target = {
      method,
      keys: table.keys,
      files: files.filter((file) => kept.has(file)),
      isTargetEmpty,
      reference,
    };
    const isSingle = (await planner.numPartitions(rdd)) === 1;
    const plan = await planColumns(planner, { readsRows: !isSingle });
    return isSingle && !plan.isComplete ? { known: plan, target } : saveLayout(plan, target, settings);
  };
}

function requireStorableRows(type: ValueType, settings: SaveSettings, method: string): void {
  const { format, partitionBy } = settings;
  const fields = type.kind === "struct" ? type.fields : [];
  const isDirectory = ({ name }: Field) => partitionBy.includes(name);
  for (const field of fields.filter(isDirectory)) requireStorable(method, field.type, DIRECTORY_NAME, field.name);
  const stored = type.kind === "struct" ? { ...type, fields: fields.filter((field) => !isDirectory(field)) } : type;
  requireStorable(method, stored, DESTINATIONS[format]);
  if (type.kind === "struct" && type.otherFields !== "kept") storedColumns(type, settings, method);
}

/**
 * With one partition and no complete type, the task examines the rows itself, so that they are computed once. The driver
 * therefore learns the columns from the result.
 */
async function writeRecords(
  settings: SaveSettings,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  layout: SaveLayout | PendingLayout,
): Promise<WrittenColumn[]> {
  if (!("known" in layout)) {
    await writePartition(settings, batches, output, layout);
    return roundableColumns(layout.columns);
  }
  const iterator = batches[Symbol.asyncIterator]();
  // Without `return`, leaving a loop does not close the input.
  const rest = { [Symbol.asyncIterator]: () => ({ next: () => iterator.next() }) };
  const held = new HeldBatches();
  const type = await examineRows({ ...settings, examine: "first" }, layout.known, rest, (rows) => held.add(rows));
  const plan = { type: type ?? layout.known.declared, isComplete: type !== undefined };
  const found = saveLayout(plan, layout.target, settings);
  await writePartition(settings, rest, output, found, held.take());
  return roundableColumns(found.columns);
}
