/** Creates the RDD of a file source, and plans its partitions on the driver. */

import {
  type BadRecord,
  type BadRecordsOption,
  type FileFormat,
  type RDD,
  type ReadColumnsOptions,
  type ReadCsvOptions,
  type ReadDeltaOptions,
  type ReadIcebergOptions,
  type ReadJsonOptions,
  type VolleyContext,
  VolleyError,
} from "volley";
import {
  createSource,
  declareFacts,
  type FileRange,
  fileSystem,
  type InputFile,
  type Planner,
  packRanges,
  splitFiles,
} from "volley/extend";
import {
  adviseMinPartitions,
  alignRanges,
  areRepeatableFiles,
  canonicalEncoding,
  declareFindings,
  declareListings,
  type InputListing,
  isOptimized,
  type MinPartitionsFor,
  servicesOf,
  singleByteDecoder,
} from "volley/internal";
import {
  callsUsersFunctions,
  containsKind,
  copyOfData,
  declareRowType,
  type Field,
  onlyStatesTypes,
  reorderedKeys,
  typeOfSchema,
  type ValueType,
  withTimeZone,
  type ZodSchema,
} from "volley/schema";
import { type CsvFindings, NO_FINDINGS } from "./base/csv-findings.js";
import { JSON_TYPE } from "./base/json-columns.js";
import { checkFormatOptions, invalidOptions } from "./base/options.js";
import { warnOfRepeatedTransforms } from "./base/repeated-transforms.js";
import { csvCharacters } from "./csv/csv-characters.js";
import { type CsvReadSettings, declaredColumns, scanCsvRange } from "./csv/csv-reader.js";
import { DIRECTIVE_NAMES, isDateFormat } from "./csv/date-formats.js";
import { sampleCsv } from "./csv/sample-csv.js";
import { readDeltaSnapshot } from "./delta/snapshot.js";
import { type DeltaBatchRange, filesOfBatch, removesRows } from "./delta/stream-batch.js";
import type { DeltaCall } from "./delta/transaction-types.js";
import { checkedIcebergOptions } from "./iceberg/options.js";
import { readIcebergSnapshot } from "./iceberg/snapshot.js";
import { layoutOfRecords, TABLE_LAYOUT } from "./piece-layouts.js";
import { BadRecords } from "./read/bad-records.js";
import type { SampleCall } from "./read/file-start.js";
import { refuseWebPages } from "./read/web-pages.js";
import { findingsOfFile } from "./scan/findings.js";
import {
  findReference,
  findUsualHeader,
  type InputPartition,
  type ReadSettings,
  readPartition,
  readRanges,
  readRowsOrBad,
} from "./scan/read-task.js";
import { storedRowType, withColumns } from "./stored-row-type.js";
import { type ChangedPartition, readChanges, versionsThatRemoveRows, withoutCopiedRows } from "./table/changed-rows.js";
import { readTablePartition, readTableRanges, type TablePartition } from "./table/table-reader.js";
import { type TableSnapshot, unpackFiles } from "./table/table-snapshot.js";
import { storedTypeOf } from "./table/table-types.js";

/** The options of any reader, which `checkFormatOptions` has accepted. */
type ReadOptions = ReadCsvOptions<unknown> &
  ReadJsonOptions<unknown> &
  ReadColumnsOptions<unknown> & {
    /** The result of `sampleRecordFiles`, if the files are only some of the read. */
    readonly findings?: CsvFindings | undefined;
  };

/** The largest range, as in `textFile`. */
const PARTITION_BYTES_MAX = 32 << 20;
/** Opening a file costs about as much as reading this many bytes. It limits a task to 128 files. */
const OPEN_COST_BYTES = 256 << 10;

const CHANGE_FIELDS: readonly Field[] = [
  { name: "_change_type", type: { kind: "string" } },
  { name: "_commit_version", type: { kind: "safeint" } },
];

/** Implements `VolleyContext.csvFile` and its siblings. Call those instead. */
export function readRecords(
  context: VolleyContext,
  format: FileFormat,
  paths: readonly string[],
  minPartitionsFor: MinPartitionsFor,
  options: object,
): RDD<unknown> {
  checkFormatOptions("read", format, options, `${format}File`);
  return recordSource(context, format, paths, minPartitionsFor, options);
}

/**
 * Reads files that the caller has listed, exactly as `csvFile`, `jsonFile`, `parquetFile` and `arrowFile` do.
 *
 * @param method the function that the user called
 * @param options accepted by `checkFormatOptions`
 * @param usedFields the only fields that the caller reads. The others are validated, but rows may lack them.
 * @throws INVALID_ARGUMENT for options that do not fit together
 * @example readRecordFiles(vc, "csv", await fileSystem(vc).listFiles("orders"), "readOrders", { schema: Order })
 */
export function readRecordFiles<T>(
  context: VolleyContext,
  format: FileFormat,
  files: readonly InputFile[],
  method: string,
  options: ReadCsvOptions<T> & Pick<ReadOptions, "findings">,
  usedFields?: readonly string[],
): RDD<T> {
  return recordSource(context, format, { files, method }, () => options.minPartitions ?? 1, {
    ...options,
    usedFields,
  }) as RDD<T>;
}

/**
 * Finds the formats of the numbers and dates that the schema of CSV files declares. `explain` describes the first file.
 *
 * @param options accepted by `checkFormatOptions`. Their `findings` are those of a stream's earlier files.
 * @throws INVALID_DATA if a column can be read in two ways
 */
export async function sampleRecordFiles(
  call: SampleCall,
  format: FileFormat,
  files: readonly InputFile[],
  options: ReadCsvOptions<unknown> & Pick<ReadOptions, "findings">,
): Promise<{ findings: CsvFindings; explain(): Promise<string | undefined> }> {
  const settings = readSettings(call.context, format, `${format}File`, options);
  const listed = withEncoding(files, settings);
  const findings = await sample(listed, settings, call, options.findings);
  const [first] = format === "csv" || format === "json" ? listed : [];
  return { findings, explain: async () => first && findingsOfFile(first, settings, findings, call) };
}

async function sample(files: readonly InputFile[], { csv, type }: ReadSettings, call: SampleCall, known?: CsvFindings) {
  return csv === undefined ? NO_FINDINGS : sampleCsv(files, csv, declaredColumns(type) ?? [], call, known);
}

function withEncoding(files: readonly InputFile[], { transcodedFrom: encoding }: ReadSettings): readonly InputFile[] {
  return encoding === undefined ? files : files.map((file) => ({ ...file, encoding }));
}

/** The records of a source, for a stream that sets the bad ones aside. */
export interface CheckedRecords<Bad = BadRecord> {
  /** It has `{ row }` for each good record, and every bad record among them. */
  readonly records: RDD<{ row: unknown } | Bad>;
  /** Gives the good rows the column types of the source. */
  withRowType(rows: RDD<unknown>): RDD<unknown>;
}

/** Like `readRecordFiles`, but also returns the bad records. */
export function readRecordsOrBad(
  context: VolleyContext,
  format: FileFormat,
  files: readonly InputFile[],
  method: string,
  options: ReadCsvOptions<unknown> & Pick<ReadOptions, "findings">,
): CheckedRecords {
  const settings = readSettings(context, format, method, options);
  const { minPartitions = 1 } = options;
  const listed = withEncoding(files, settings);
  const request = { minPartitions, packedMin: minPartitions, setsFilesAside: true, findings: options.findings };
  const plan = async (planner: Planner) => {
    const { partitions, align } = await planPartitions(context, planner, listed, request, settings);
    return isScanned(settings) ? align(planner, partitions) : partitions;
  };
  const read = (readRowsOrBad<InputPartition>).bind(undefined, readRanges.bind(undefined, settings));
  const findType = (planner: Planner) => storedRowType(context, planner, listed, settings);
  return {
    records: createSource(context, plan, read, { name: method }),
    withRowType: (rows) => declareTypeOfFiles(rows, findType, options),
  };
}

function declareTypeOfFiles(
  rows: RDD<unknown>,
  findType: (planner: Planner) => Promise<ValueType>,
  options: ReadOptions,
) {
  const { pathColumn: name } = options;
  const added: Field[] = name === undefined ? [] : [{ name, type: { kind: "string" } }];
  return declareRowType(rows, findType, options.schema as ZodSchema | undefined, added);
}

function recordSource(
  context: VolleyContext,
  format: FileFormat,
  input: readonly string[] | { readonly files: readonly InputFile[]; readonly method: string },
  minPartitionsFor: MinPartitionsFor,
  options: ReadOptions & Pick<ReadSettings, "usedFields">,
): RDD<unknown> {
  const method = "files" in input ? input.method : `${format}File`;
  const settings = readSettings(context, format, method, options);
  const { includeHidden } = options;
  let listed: readonly InputFile[] = [];
  let planned: PlannedPartitions | undefined;
  const plan = async (planner: Planner, parallelism = servicesOf(context, method).parallelism) => {
    listed = "files" in input ? input.files : await fileSystem(context).listFiles(input, { includeHidden });
    if (!("files" in input))
      declareListings(rows, [{ paths: input, subdirectories: "partitions", includeHidden, files: listed }]);
    if (format === "csv" && !("files" in input)) await refuseWebPages(context, listed);
    listed = withEncoding(listed, settings);
    const minPartitions = minPartitionsFor(
      listed.reduce((sum, { size }) => sum + size, 0),
      parallelism,
    );
    // The partitions of listed files must not depend on the machine, because a stream repeats them after a restart.
    const packedMin = "files" in input ? minPartitions : Math.max(minPartitions, parallelism.slots);
    planned = await planPartitions(
      context,
      planner,
      listed,
      { minPartitions, packedMin, findings: options.findings },
      settings,
    );
    return planned.partitions;
  };
  const align = (planner: Planner, some: readonly InputPartition[]) =>
    (planned as PlannedPartitions).align(planner, some);
  const rows: RDD<unknown> = createSource(
    context,
    plan,
    readPartition.bind(undefined, { ...settings, usedFields: options.usedFields }),
    {
      name: method,
      prunesFields: true,
      files: { ...layoutOfRecords(settings), align: isScanned(settings) ? align : undefined },
      isRepeatable:
        isRepeatable(settings) && areRepeatableFiles("files" in input ? input.files.map(({ path }) => path) : input),
    },
  );
  declareFacts(rows, { morePartitions: adviseMinPartitions });
  if (format === "csv" || format === "json")
    declareFindings(rows, async () => {
      const [{ ranges: [range] = [], findings = NO_FINDINGS } = {}] = planned?.partitions ?? [];
      return range && findingsOfFile(range.file, settings, findings, { context, collect: (rdd) => rdd.collect() });
    });
  let type: ValueType | undefined;
  const findType = async (planner: Planner) => {
    if (planned === undefined) await planner.numPartitions(rows);
    type ??= await storedRowType(context, planner, listed, settings);
    return type;
  };
  return declareTypeOfFiles(rows, findType, options);
}

/** Implements `VolleyContext.deltaTable`. Call that instead. */
export function readDelta(
  context: VolleyContext,
  path: string,
  minPartitionsFor: MinPartitionsFor,
  options: ReadDeltaOptions<unknown>,
): RDD<unknown> {
  checkFormatOptions("read", "delta", options, "deltaTable");
  const { version, timestamp, allowedRoots, partitions } = options;
  const log = copyOfData({ version, timestamp, allowedRoots, partitions });
  return readTable(context, "deltaTable", options, minPartitionsFor, (planner) =>
    readDeltaSnapshot(context, path, log, (rdd) => planner.collect(rdd)),
  );
}

type DeltaBatchOptions = ReadDeltaOptions<unknown> & { readonly minPartitions: number };

/** Returns one batch of `deltaSource`. Its partitions depend only on the arguments, so that a restart repeats them. */
export async function readDeltaBatch(
  call: DeltaCall,
  range: DeltaBatchRange,
  options: DeltaBatchOptions,
): Promise<RDD<unknown>> {
  const { partitions, read, withRowType } = await planDeltaRead(call, range, options);
  return withRowType(partitions.mapPartitions(readWithOption.bind(undefined, read, options.badRecords ?? "fail")));
}

/** Like `readDeltaBatch`, but also returns the rows that the schema rejects. */
export async function readDeltaBatchOrBad(
  call: DeltaCall,
  range: DeltaBatchRange,
  options: DeltaBatchOptions,
): Promise<CheckedRecords> {
  const { partitions, read, withRowType } = await planDeltaRead(call, range, options);
  return { records: partitions.mapPartitions(readWithBadRecords.bind(undefined, read)), withRowType };
}

async function planDeltaRead(call: DeltaCall, range: DeltaBatchRange, options: DeltaBatchOptions) {
  const { context, site } = call;
  const { minPartitions } = options;
  const name = site.operator;
  const settings = readSettings(context, "parquet", name, options);
  const { path, files, columns } = await filesOfBatch(call, range, options);
  const added = range.changes ? CHANGE_FIELDS : [];
  const taken = columns.find((column) => added.some((field) => field.name === column.name));
  if (taken !== undefined)
    throw invalidOptions(name, `changes cannot be read from a table with a column ${taken.name}`);
  const packed = files.length === 0 ? [] : pack(split(files, minPartitions), files, minPartitions);
  const plan = packed.map((ranges) => ({ ranges, columns }));
  const planned: RDD<TablePartition> =
    plan.length === 0
      ? context.emptyRDD()
      : createSource(context, plan, (partition: TablePartition) => [partition], { name });
  const stored = withColumns(storedTypeOf({ kind: "struct", fields: columns }, JSON_TYPE), settings.columns);
  const partitions = withoutCopiedRows(planned, plan.length, files, settings);
  const isCompared = files.some(({ change }) => change.isCompared);
  if (isCompared && !range.changes) {
    // The sink must not receive any row of a batch that cannot be read.
    const [version] = await partitions
      .flatMap(versionsThatRemoveRows)
      .takeOrdered(1, undefined, { signal: call.signal });
    if (version !== undefined) throw removesRows(path, version);
  }
  const read: ReadDeltaPartition =
    range.changes || isCompared
      ? readChanges.bind(undefined, settings, range.changes)
      : readTableRanges.bind(undefined, settings);
  return {
    partitions,
    read,
    withRowType: (rows: RDD<unknown>) =>
      declareRowType(rows, () => stored, options.schema as ZodSchema | undefined, added),
  };
}

type ReadDeltaPartition = (partition: ChangedPartition, badRecords: BadRecords) => Iterable<unknown>;

function* readWithOption(read: ReadDeltaPartition, option: BadRecordsOption, planned: Iterable<ChangedPartition>) {
  for (const partition of planned) yield* read(partition, new BadRecords(option));
}

function* readWithBadRecords(read: ReadDeltaPartition, planned: Iterable<ChangedPartition>) {
  for (const partition of planned) yield* readRowsOrBad(read, partition);
}

/** Implements `VolleyContext.icebergTable`. Call that instead. */
export function readIceberg(
  context: VolleyContext,
  table: string,
  minPartitionsFor: MinPartitionsFor,
  options: ReadIcebergOptions<unknown>,
): RDD<unknown> {
  checkFormatOptions("read", "iceberg", options, "icebergTable");
  const iceberg = checkedIcebergOptions(options, "icebergTable");
  return readTable(context, "icebergTable", options, minPartitionsFor, (planner) =>
    readIcebergSnapshot(context, table, iceberg, (rdd) => planner.collect(rdd)),
  );
}

function readTable(
  context: VolleyContext,
  method: string,
  options: ReadOptions,
  minPartitionsFor: MinPartitionsFor,
  readSnapshot: (planner: Planner) => Promise<TableSnapshot & { readonly listing?: InputListing }>,
): RDD<unknown> {
  const settings = readSettings(context, "parquet", method, options);
  let type: ValueType;
  const plan = async (planner: Planner, parallelism = servicesOf(context, method).parallelism) => {
    const { files: packed, open, columns, listing } = await readSnapshot(planner);
    const logged = unpackFiles(packed);
    const files = (await open?.(logged)) ?? logged;
    if (listing !== undefined) declareListings(rows, [listing]);
    const minPartitions = minPartitionsFor(
      files.reduce((sum, { size }) => sum + size, 0),
      parallelism,
    );
    type = withColumns(storedTypeOf({ kind: "struct", fields: columns }, JSON_TYPE), settings.columns);
    const packedMin = Math.max(minPartitions, parallelism.slots);
    return pack(split(files, minPartitions), files, packedMin).map((ranges) => ({ ranges, columns }));
  };
  const rows: RDD<unknown> = createSource(context, plan, readTablePartition.bind(undefined, settings), {
    name: method,
    prunesFields: true,
    files: TABLE_LAYOUT,
    isRepeatable: isRepeatable(settings),
  });
  declareFacts(rows, { morePartitions: adviseMinPartitions });
  return declareRowType(
    rows,
    (planner) => planner.numPartitions(rows).then(() => type),
    options.schema as ZodSchema | undefined,
  );
}

/** A second read would collect the bad records again, and would call the user's functions in the schema again. */
function isRepeatable({ badRecords, schema }: ReadSettings): boolean {
  return typeof badRecords === "string" && (schema === undefined || !callsUsersFunctions(schema));
}

function readSettings(context: VolleyContext, format: FileFormat, method: string, options: ReadOptions): ReadSettings {
  const { header = true, multiLine = true, badRecords = "fail", rowsAt } = options;
  const schema = options.schema as ZodSchema | undefined;
  const { type, isZoned } = declaredType(format, method, options);
  warnOfRepeatedTransforms(schema, "reader", method);
  const layout = statedLayout(method, options, type !== undefined);
  const { encoding, transcodedFrom } = decodingOf(method, options);
  const hasDefaultSep = options.sep === undefined;
  return {
    format,
    encoding,
    transcodedFrom,
    type,
    schema: schema === undefined || onlyStatesTypes(schema) ? undefined : schema,
    columns: options.columns?.slice(),
    // The inlined readers parse dates in UTC.
    isInlined: isOptimized(context, "inlineDecoding") && !isZoned,
    compilesSchema: isOptimized(context, "zodCompiler"),
    badRecords,
    pathColumn: options.pathColumn,
    isMultiLineJson: format === "json" && (options.multiLine === true || rowsAt !== undefined),
    ...(rowsAt !== undefined && { rowsAt: [rowsAt].flat() }),
    ...(format === "json" && options.multiLine === false && { isJsonLines: true }),
    csv:
      format === "csv"
        ? { ...csvCharacters(options, method), encoding, header, multiLine, hasDefaultSep, ...layout }
        : undefined,
  };
}

/** Returns the type of the schema. It `isZoned` if it has dates that text gives in another zone than UTC. */
function declaredType(format: FileFormat, method: string, options: ReadOptions) {
  const { timeZone = "UTC", header = true } = options;
  const schema = options.schema as ZodSchema | undefined;
  if (schema === undefined && options.timeZone !== undefined)
    throw invalidOptions(method, "timeZone needs a schema, because times are text without one");
  if (schema === undefined) return { type: undefined, isZoned: false };
  const declared = typeOfSchema(schema, "in");
  const isZoned = timeZone !== "UTC" && (format === "csv" || format === "json") && containsKind(declared, "date");
  const type = isZoned ? withTimeZone(declared, timeZone) : declared;
  if (format === "json") return { type, isZoned };
  if (type.kind !== "struct" || type.isTuple === true)
    throw invalidOptions(method, "schema must describe an object, such as z.object({ id: z.number() })");
  const names = type.fields.map(({ name }) => name);
  const [key] = format === "csv" && !header ? reorderedKeys(names) : [];
  if (key !== undefined)
    throw invalidOptions(
      method,
      `without a header, the schema goes by position, and has the order ${names.join(", ")}. ` +
        `JavaScript moves keys such as "${key}" to the front of an object. Use names such as "y${key}"`,
    );
  return { type, isZoned };
}

/** A setting that is not stated gets no key, because `durable` compares the result with that of earlier versions. */
function statedLayout(method: string, options: ReadOptions, hasSchema: boolean): object {
  const { skip, footer, decimal, dateFormat, timestampFormat } = options;
  for (const [name, given] of Object.entries({ dateFormat, timestampFormat })) {
    if (given !== undefined && !isDateFormat(given))
      throw invalidOptions(method, `${name} needs a year, and may have ${DIRECTIVE_NAMES.join(" ")} once each`);
  }
  if (!hasSchema && (decimal ?? dateFormat ?? timestampFormat) !== undefined)
    throw invalidOptions(
      method,
      "decimal, dateFormat and timestampFormat need a schema, because all fields are text without one",
    );
  const all = Object.entries({ skip, footer, decimal, dateFormat, timestampFormat });
  return Object.fromEntries(all.filter(([, value]) => value !== undefined));
}

/** Text with one byte per character, such as Latin-1, is split first and decoded later. Any other is first turned into UTF-8. */
function decodingOf(method: string, { encoding, nullValue = "" }: ReadOptions) {
  const name = canonicalEncoding(encoding ?? "utf-8");
  if (name === undefined || name === "utf-8") return {};
  if (!/^\p{ASCII}*$/u.test(String(nullValue)))
    throw invalidOptions(method, "nullValue must be ASCII unless the encoding is UTF-8");
  return singleByteDecoder(name) === undefined ? { transcodedFrom: name } : { encoding: name };
}

interface PartitionRequest extends Pick<ReadOptions, "findings"> {
  readonly minPartitions: number;
  readonly packedMin: number;
  readonly setsFilesAside?: boolean;
}

interface PlannedPartitions {
  /** If the files are scanned, these may begin inside records. */
  readonly partitions: readonly InputPartition[];
  /** Moves the boundaries of some of them to the starts of records. */
  align(planner: Planner, partitions: readonly InputPartition[]): Promise<InputPartition[]>;
}

/** Whether only a scan can tell where records begin. */
function isScanned({ csv }: ReadSettings): boolean {
  return csv?.multiLine === true && csv.quote !== "";
}

async function planPartitions(
  context: VolleyContext,
  planner: Planner,
  listed: readonly InputFile[],
  { minPartitions, packedMin, setsFilesAside, findings: given }: PartitionRequest,
  settings: ReadSettings,
): Promise<PlannedPartitions> {
  const { format, csv, type, isMultiLineJson } = settings;
  // An empty text file has no rows, but an empty Parquet or Arrow file is truncated.
  const files = format === "csv" || format === "json" ? listed.filter(({ size }) => size > 0) : listed;
  if (type === undefined) requireSamePartitionKeys(files);

  const findings = given ?? (await sample(files, settings, { context, collect: (rdd) => planner.collect(rdd) }));
  const ranges = isMultiLineJson ? splitFiles(files, Number.POSITIVE_INFINITY) : split(files, minPartitions);

  // CSV files have no types, so a schema alone decides whether they fit.
  const comparesFiles = files.length > 1 && format !== "json" && (format !== "csv" || type === undefined);
  const find = setsFilesAside && format === "csv" ? findUsualHeader : findReference;
  const [reference] = comparesFiles
    ? await planner.collect(
        createSource(context, [files], find.bind(undefined, { format, csv, type, columns: settings.columns }), {
          name: "readColumns",
        }),
      )
    : [];
  const { sep: sampledSep, ...found } = findings;
  const hasFound = found.formats.length > 0 || found.isSepFound;
  const model = { ranges: [], reference, ...(hasFound && { findings: found }), sampledSep };
  const { splitOf } = layoutOfRecords(settings);
  const partitionsOf = (some: readonly FileRange[]) => pack(some, files, packedMin).map((each) => splitOf(each, model));
  return {
    partitions: partitionsOf(ranges),
    async align(aligner, partitions) {
      const scan = scanCsvRange.bind(undefined, csv as CsvReadSettings, declaredColumns(type));
      const unaligned = partitions.flatMap((partition) => partition.ranges);
      return partitionsOf(await alignRanges(context, unaligned, scan, aligner));
    },
  };
}

function split(files: readonly InputFile[], minPartitions: number): FileRange[] {
  return splitFiles(files, Math.min(PARTITION_BYTES_MAX, totalBytes(files) / minPartitions));
}

function pack(ranges: readonly FileRange[], files: readonly InputFile[], minPartitions: number): FileRange[][] {
  const totalCost = totalBytes(files) + files.length * OPEN_COST_BYTES;
  return packRanges(ranges, Math.min(PARTITION_BYTES_MAX, totalCost / minPartitions), OPEN_COST_BYTES);
}

function totalBytes(files: readonly InputFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}

function requireSamePartitionKeys(files: readonly InputFile[]): void {
  const keysOf = (file: InputFile | undefined) => JSON.stringify((file?.partitionValues ?? []).map(([key]) => key));
  const expected = keysOf(files[0]);
  const other = files.find((file) => keysOf(file) !== expected);
  if (other === undefined) return;
  throw new VolleyError(
    "INVALID_DATA",
    `${other.path} is partitioned by ${keysOf(other)}, but ${files[0]?.path} by ${expected}. Read them separately`,
    { details: { path: other.path } },
  );
}
