/** Saves an RDD in a format. The driver determines the columns once, so that all files have the same ones. */

import type { FileFormat, RDD, SaveCsvOptions, SaveMode, SaveParquetOptions, VolleyContext } from "volley";
import {
  createSource,
  keepableRows,
  mapBatchesAsync,
  mergeSmallPartitions,
  type Planner,
  saveFiles,
} from "volley/extend";
import {
  completeType,
  containsKind,
  type Destination,
  type Field,
  requireStorable,
  rowTypeOf,
  type StructType,
  typeOfSchema,
  type ValueType,
  type ZodSchema,
} from "volley/schema";
import { ARROW } from "../arrow/arrow-types.js";
import { checkFormatOptions, invalidOptions } from "../base/options.js";
import { warnOfRepeatedTransforms } from "../base/repeated-transforms.js";
import { csvCharacters, isTabSeparated } from "../csv/csv-characters.js";
import { showsDateStyle } from "../write/column-text.js";
import { findExistingTable } from "./existing-table.js";
import { saveLayout, storedColumns } from "./save-layout.js";
import { inferAndWritePartition, type PendingLayout } from "./save-single.js";
import { inferPartitionType, isTyped, type SaveLayout, type SaveSettings, writePartition } from "./save-task.js";
import { findTableColumns } from "./table-columns.js";
import { attemptWith, attemptWithoutColumns, commonRowType, type TrialWrite } from "./trial-write.js";

/** The options of any writer of files. */
type SaveFileOptions = Omit<SaveCsvOptions, "compression"> & SaveParquetOptions;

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

const NO_FIELDS: StructType = { kind: "struct", fields: [] };

/** Each round of inference reads this many times more partitions than the one before, as `take` does. */
const SCALE_UP_FACTOR = 4;

/** Implements `RDD.saveAsCsvFile` and its siblings. Call those methods instead. */
export async function saveRecords(
  rows: RDD<unknown>,
  format: FileFormat,
  path: string,
  options: SaveFileOptions,
): Promise<void> {
  const method = METHODS[format];
  checkFormatOptions("save", format, options, method);
  const { singleFile = false } = options;
  const settings = saveSettings(format, method, options, path);
  // Without the shuffle, the whole last stage would run in one task.
  const { rdd, keep, release } = keepableRows(
    singleFile ? rows.coalesce(1, true) : mergeSmallPartitions(rows, method),
    method,
  );
  await saveFiles(rdd, path, inferAndWritePartition.bind(undefined, settings), {
    name: method,
    mode: options.mode,
    signal: options.signal,
    singleFile,
    prepare: layoutFinder(rdd, path, options.mode, settings, method, singleFile ? rows : rdd, keep),
  }).finally(release);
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
  const settings = { format, schema, partitionBy: [partitionBy].flat(), compression, header, sep, nullValue };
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
  const settings = { ...saveSettings(format, method, options, ""), compression: undefined };
  const keys = settings.partitionBy.map((name) => ({ name, type: undefined }));
  const needsColumns = format !== "json" || keys.length > 0;
  const rowType = needsColumns ? await commonRowType(rdd, settings, isWholeType) : NO_FIELDS;
  if (needsColumns && rowType.fields.length === 0) return { attempt: attemptWithoutColumns };
  const target = { method, keys, files: [], isTargetEmpty: false, reference: undefined };
  const layout = saveLayout({ type: rowType, isComplete: true }, target, settings);
  const attempt = attemptWith.bind(undefined, (batches, output) => writePartition(settings, batches, output, layout));
  return needsColumns ? { attempt, rowType } : { attempt };
}

/** Whether no row can add a field or a type to this one. */
export function isWholeType(type: StructType): boolean {
  return !keepsOtherFields(type) && !containsKind(type, "unknown");
}

/** Readers tell a compressed text file by its name, so the name decides the compression. */
function singleFileSettings(settings: SaveSettings, path: string, method: string): SaveSettings {
  if (settings.partitionBy.length > 0) throw invalidOptions(method, "singleFile cannot be combined with partitionBy");
  if (settings.format === "parquet") return settings;
  if (/\.(?:bz2|zst)$/i.test(path))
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
  beforeInference: () => void,
) {
  const context = rdd.context as VolleyContext;
  const { format } = settings;
  const findRowType = rowTypeFinder(source, settings, method, beforeInference);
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
    const rowType = await findRowType(planner, !isSingle);
    return isSingle && !rowType.isComplete ? { known: rowType.type, target } : saveLayout(rowType, target, settings);
  };
}

/**
 * Returns the function that determines the type of the rows: from the schema, else from their source, and else from the
 * first rows. The type is not complete if it needs rows and there are none.
 */
export function rowTypeFinder(
  rdd: RDD<unknown>,
  settings: Pick<SaveSettings, "format" | "schema">,
  method: string,
  beforeInference: () => void,
) {
  const { format, schema } = settings;
  const hasTypes = (type: StructType) => !isTyped(format) || !containsKind(type, "unknown");
  // The RDD is created now, so that it has the user's call site. It is told what is known when its job is planned.
  let known = NO_FIELDS;
  const knownForEach = async (planner: Planner) => new Array<StructType>(await planner.numPartitions(rdd)).fill(known);
  const knowns = createSource(rdd.context, knownForEach, (type) => [type], { name: method });
  const types = mapBatchesAsync([rdd, knowns], inferPartitionType.bind(undefined, settings), { name: method });
  return async (planner: Planner, readsRows = true) => {
    const declared = schema === undefined ? await rowTypeOf(rdd, planner) : typeOfSchema(schema, "out");
    known = declared.kind === "struct" && declared.isTuple !== true ? declared : NO_FIELDS;
    const lacksFields = isTyped(format) ? keepsOtherFields(known) : known.otherFields === "kept";
    if (known === declared && !lacksFields && hasTypes(known)) return { type: known, isComplete: true };
    if (readsRows) beforeInference();
    const inferred = readsRows ? await inferType(planner, types, hasTypes) : undefined;
    return { type: inferred ?? known, isComplete: inferred !== undefined };
  };
}

/** Whether an object at any depth may have fields that the schema does not list. */
function keepsOtherFields(type: ValueType): boolean {
  if (type.kind === "struct")
    return type.otherFields === "kept" || type.fields.some((field) => keepsOtherFields(field.type));
  return type.kind === "list" ? keepsOtherFields(type.item) : type.kind === "map" && keepsOtherFields(type.value);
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

/** Merges the types of the first partitions. Returns undefined if the RDD is empty. */
async function inferType(planner: Planner, types: RDD<StructType>, isComplete: (type: StructType) => boolean) {
  const count = await planner.numPartitions(types);
  let merged: StructType | undefined;
  for (let start = 0, end = 1; start < count; start = end, end *= SCALE_UP_FACTOR) {
    const partitions = Array.from({ length: Math.min(end, count) - start }, (_, index) => start + index);
    for (const type of await planner.collect(types, partitions)) merged = completeType(merged ?? NO_FIELDS, type);
    if (merged !== undefined && isComplete(merged)) break;
  }
  return merged;
}
