/** Writes the query that reads a task's splits of the user's files, in place or from copies in its scratch directory. */

import { join } from "node:path";
import type { BadRecord, BadRecordsOption } from "volley";
import { type FileRange, type InputFile, localPathOf, readFileRange } from "volley/extend";
import {
  type CsvFindings,
  type CsvStatement,
  type DeclaredColumn,
  type NullValue,
  type Quoting,
  warnOfReplacedColumns,
} from "volley/formats";
import { quoteName, quoteString } from "../base/sql-text.js";
import type { RangeOperand, RangeTest } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import { containsInstant } from "../types/parquet-instants.js";
import { structType, type TableColumn } from "../types/sql-type.js";
import { countedQuery } from "./counted-files.js";
import type { FileView, TableLayout } from "./data-file.js";
import { type KernelConnection, newScratchDirectory } from "./kernel.js";
import { rejectLegacyDates, type SparkMetadata } from "./legacy-calendar.js";
import { rejectLegacyLists } from "./legacy-lists.js";
import { checkReplacedColumns } from "./replaced-columns.js";
import type { RowGroupRun } from "./row-groups.js";
import { partitionLiteral, partitionValue, scanQuery } from "./scan-query.js";
import { stageParquet } from "./stage-parquet.js";
import { stageText } from "./stage-text.js";
import { type StatisticsFilter, statisticsFilter } from "./statistics.js";
import { type Conversions, conversionsOf, type Returned } from "./stored-types.js";
import type { ScalarConversion, TextCheck } from "./text-conversions.js";
import { inDecodedText } from "./text-file.js";

export type FileLayout = ParquetLayout | TextLayout;
export type TextLayout = JsonLayout | CsvLayout;

interface ParquetLayout {
  readonly format: "parquet";
  /** Whether a file may lack columns of the table, which are then null. */
  readonly mergesSchemas?: boolean;
  /** Whether the first file has a decimal that DuckDB would read as a DOUBLE. */
  readonly hasWideDecimals?: boolean;
  /** Set if the files belong to a Delta or Iceberg table. */
  readonly table?: TableLayout;
}

interface TextSettings {
  readonly isInferred: boolean;
  /** Undefined if a bad record fails the scan. Spark's "dropMalformed" skips them, but fails for a value that Spark would round. */
  readonly badRecords: Exclude<BadRecordsOption, "fail"> | "dropMalformed" | undefined;
  /** Set for the files of a stream's batch, which may grow while they are read. */
  readonly stream?: { readonly hasBadRecordSink: boolean };
}

export interface JsonLayout extends TextSettings {
  readonly format: "json";
  /** The option, if it is stated. It is true with `rowsAt`. */
  readonly multiLine: boolean | undefined;
  readonly rowsAt?: readonly string[] | undefined;
}

export interface CsvLayout extends TextSettings {
  readonly format: "csv";
  /** The dialect without the separator, as arguments of `read_csv`. */
  readonly options: string;
  readonly stated: CsvStatement & { readonly decimal?: string | undefined };
  /** The columns of the user's schema. */
  readonly declared: readonly DeclaredColumn[] | undefined;
  readonly findings: CsvFindings;
  readonly nullValue: NullValue;
  /** The `strptime` formats of dates and timestamps that are not in ISO 8601, by the id of their type. */
  readonly formats: Readonly<Record<string, string | undefined>>;
  readonly header: boolean;
  /** Whether `header` is only the default, so that a first line which looks like a row is an error. */
  readonly isHeaderAssumed?: boolean | undefined;
  /** Whether the declared columns go by position although there is a header. */
  readonly enforceSchema?: boolean | undefined;
}

export interface SelectedColumn {
  /** The generated name. */
  readonly alias: string;
  readonly column: TableColumn;
  /** A column that is not stored is a `key=value` directory. */
  readonly isStored: boolean;
  /** Set if the scan returns the column although the query does not use it, in which case DuckDB does not read it. */
  readonly isUnused?: boolean;
  /** Set if the query reads only these fields of a struct. The others are returned as null. */
  readonly fields?: readonly (readonly string[])[] | undefined;
}

export interface FileScanSpec {
  readonly layout: FileLayout;
  /** The columns that the files store, in order. */
  readonly stored: readonly TableColumn[];
  readonly selected: readonly SelectedColumn[];
  /** Rows that fail this test may be left out. */
  readonly range?: RangeTest | undefined;
  /** Rows after this many may be left out. */
  readonly rowLimit?: number | undefined;
  /** Whether the table has several files, whose types may differ from those of the first one. */
  readonly hasSeveralFiles?: boolean;
  /** What the result of the query has of the table. */
  readonly returned?: Returned | undefined;
}

export interface SplitPart extends FileRange {
  /** The part of a Parquet file, unless it is read whole. */
  readonly run?: RowGroupRun;
  /** Set if the driver has read the footer of the Parquet file. */
  readonly sparkMetadata?: SparkMetadata;
  /** The numbers in a Parquet file of the rows to leave out. */
  readonly skippedRows?: readonly number[];
}

/** The input of one task. */
export interface Split {
  readonly parts: readonly SplitPart[];
}

export interface StagedFile {
  /** Staging may replace the file with a corrected copy. */
  localPath: string;
  readonly part: SplitPart;
  /** What staging has found of a CSV file: its dialect, and the number of lines above its header, which a copy lacks. */
  quoting?: Quoting;
  linesAbove?: number;
  /** Whether the copy of a JSON file has a line for each value, unlike the file. */
  isMultiLine?: boolean;
  /** Reads the selected columns of this file alone. It is set once the file has been staged. */
  query?: string;
  /** How the file is read. It is set with `query`. */
  scan?: { readonly spec: FileScanSpec; readonly reader: Reader };
}

/** What a scan needs of the task that runs it. */
export interface ScanContext {
  readonly connection: KernelConnection;
  /** Receives the files that the query reads. */
  readonly staged: StagedFile[];
  /** The fields that a join compares with the keys of its other side, and a function that finds the range of those. */
  readonly joinKeys: readonly { readonly operand: RangeOperand; test(): Promise<RangeTest> }[];
  /** Whether DuckDB may read CSV with its parallel reader, which can fail on a valid file. */
  readonly triesParallelCsv: boolean;
  /** Whether CSV has a blank field or a quoted null in a column that is not text, which needs a slower conversion. */
  readonly hasOtherNulls?: boolean;
  /** Whether CSV has lines of only spaces or with a final separator, which DuckDB reads only from a corrected copy. */
  readonly hasLooseLines?: boolean;
  /** Whether a line of JSON is longer than DuckDB's default allows. A larger limit for all files would need too much memory. */
  readonly hasLongLines?: boolean;
  /** The parts whose bad records the task has reported. It stages them again if it repeats its query. */
  readonly reportedParts?: Set<SplitPart>;
  /** Receives the records for the `badRecordSink` of a stream. */
  readonly onBadRecord?: (record: BadRecord) => void;
}

/** A part that is being staged. */
export interface Staging extends ScanContext {
  readonly spec: FileScanSpec;
  readonly file: StagedFile;
  readonly isInPlace: boolean;
  /** Returns a path in the scratch directory. */
  scratchPath(suffix: string): string;
  filter(): Promise<StatisticsFilter | undefined>;
  /** The number of rows that are still needed, if the scan has a limit. */
  readonly rowLimit: number | undefined;
}

export interface Reader {
  /** Further arguments of the table function, each after a comma. */
  readonly options: string;
  /** The row groups to read, unless all rows are. */
  readonly runs?: readonly RowGroupRun[] | undefined;
  /** If the scan has a limit, the reader returns at least this many rows. */
  readonly rows?: number;
  /** Whether the file has other types than the table for structs of which only some fields are selected. */
  readonly castsStructs?: boolean;
  /** Set if the stored columns or rows differ from those of the table. */
  readonly view?: FileView | undefined;
  readonly conversions?: Conversions | undefined;
  /** For a text file, the conditions under which the conversions fail. */
  readonly checks?: readonly TextCheck[];
  /** For a text file, the conversions that many columns can share. */
  readonly scalars?: ReadonlyMap<string, ScalarConversion>;
}

export interface Scan {
  readonly reader: Reader;
  readonly files: StagedFile[];
}

/** DuckDB would take these characters as a pattern. */
const GLOB_CHARACTERS = /[*?[]/;

/** Returns the query that reads the parts, or undefined if no row of them is needed. */
export async function stageParts(
  spec: FileScanSpec,
  allParts: readonly SplitPart[],
  context: ScanContext,
): Promise<string | undefined> {
  const counted = countedQuery(spec, allParts);
  if (counted !== undefined) return counted;
  const { connection, joinKeys } = context;
  const { layout } = spec;
  let directory: string | undefined;
  const scratchPath = (name: string) => join((directory ??= newScratchDirectory()), name);
  let statistics: Promise<StatisticsFilter | undefined> | undefined;
  const filter = () => (statistics ??= filterOf(spec, context));
  const isDirectory = (alias: string) => spec.selected.some((item) => item.alias === alias && !item.isStored);
  const joinsDirectories = joinKeys.some(({ operand }) => isDirectory(operand.column));
  const parts = joinsDirectories ? await partsThatMayPass(spec, allParts, (await filter())!, connection) : allParts;
  let scans = await stageScans(parts, { ...context, spec, filter, scratchPath });
  if (scans.length === 0) return undefined;

  const extra = layout.format === "parquet" && layout.mergesSchemas ? [scratchPath("schema.parquet")] : [];
  for (const path of extra) await writeEmptyFile(spec.stored, path, connection);
  // The queries tell which file is damaged, if one of the steps below fails.
  setQueries(spec, scans, extra);
  await checkReplacedColumns(spec, scans, connection);
  if (layout.format === "parquet") scans = await checkedParquetScans(spec, layout, scans, extra, connection);
  return scans.map((scan) => scanQuery(spec, scan, extra)).join(" UNION ALL ");
}

/** What all parts of a scan are staged with. */
type ScanStaging = Omit<Staging, "file" | "isInPlace" | "rowLimit">;

/** Stages parts until they have enough rows. Consecutive files that are read in the same way share one scan. */
async function stageScans(parts: readonly SplitPart[], shared: ScanStaging): Promise<Scan[]> {
  const { spec, staged } = shared;
  const scans: Scan[] = [];
  let { rowLimit } = spec;
  for (const [index, part] of parts.entries()) {
    if (rowLimit !== undefined && rowLimit <= 0) break;
    const scratchPath = (suffix: string) => shared.scratchPath(`${index}.${suffix}`);
    const { file, reader } = await stagePart(part, { ...shared, scratchPath }, rowLimit);
    if (reader.runs?.length === 0) {
      staged.pop();
      continue;
    }
    if (rowLimit !== undefined) rowLimit -= reader.rows ?? 0;
    const last = scans.at(-1);
    const skipsRows = (last?.files[0]?.part.skippedRows ?? part.skippedRows) !== undefined;
    if (last !== undefined && !skipsRows && canShareScan(spec, last, reader, part.file)) last.files.push(file);
    else scans.push({ reader, files: [file] });
    // The file is staged, but its query is known only when all are.
    file.query = "";
  }
  return scans;
}

/** DuckDB opens a local file in place if it can read all of it, or if it is Parquet. Any other part is copied. */
async function stagePart(part: SplitPart, shared: ScanStaging, rowLimit: number | undefined) {
  const { layout, stored } = shared.spec;
  const isWhole =
    layout.format === "parquet" ||
    (part.length === part.file.size && rowLimit === undefined && layout.stream === undefined);
  const inPlace = isWhole && !GLOB_CHARACTERS.test(part.file.path) ? localPathOf(part.file) : undefined;
  const file: StagedFile = { localPath: inPlace ?? shared.scratchPath(layout.format), part: inDecodedText(part) };
  shared.staged.push(file);
  const staging = { ...shared, file, isInPlace: inPlace !== undefined, rowLimit };
  if (layout.format !== "parquet") return { file, reader: await stageText(layout, staging) };
  if (layout.table === undefined && part.file.partitionValues?.length)
    warnOfReplacedColumns(
      part.file,
      stored.map(({ name }) => name),
      true,
    );
  return { file, reader: await stageParquet(staging) };
}

function setQueries(spec: FileScanSpec, scans: readonly Scan[], extra: string[]): void {
  for (const { reader, files } of scans) {
    for (const file of files) {
      file.query = scanQuery(spec, { reader, files: [file] }, extra);
      file.scan = { spec, reader };
    }
  }
}

/** Gives files with other types a scan of their own, and refuses the old forms of lists and dates that DuckDB would misread. */
async function checkedParquetScans(
  spec: FileScanSpec,
  { table, mergesSchemas, hasWideDecimals }: FileScanSpec["layout"] & { format: "parquet" },
  staged: Scan[],
  extra: string[],
  connection: ScanContext["connection"],
): Promise<Scan[]> {
  let scans = staged;
  const mayHaveInt96 = spec.selected.some(({ column, isStored }) => isStored && containsInstant(column.type));
  if ((spec.hasSeveralFiles || mayHaveInt96 || hasWideDecimals) && table === undefined) {
    scans = await splitByTypes(spec, scans, connection, mergesSchemas === true);
    setQueries(spec, scans, extra);
  }
  const files = scans.flatMap((scan) => scan.files);
  const used = spec.selected.filter(({ isUnused }) => isUnused !== true);
  await rejectLegacyLists(files, used, connection, table !== undefined);
  await rejectLegacyDates(files, used, connection);
  return scans;
}

/** Cuts scans of Parquet wherever the types of the selected columns change from one file to the next. */
async function splitByTypes(
  spec: FileScanSpec,
  scans: Scan[],
  connection: KernelConnection,
  isMerged: boolean,
): Promise<Scan[]> {
  const { stored, selected } = spec;
  const columns = selected.flatMap(({ column, isStored }) => (isStored ? [column] : []));
  if (columns.length === 0) return scans;
  const paths = new Set(scans.flatMap(({ files }) => files.map(({ localPath }) => localPath)));
  const table = structType([...stored, ...selected.map(({ column }) => column)]);
  const pathToConversions = await conversionsOf([...paths], table, columns, connection, isMerged, spec.returned);
  return scans.flatMap(({ reader, files }) => {
    const parts: Scan[] = [];
    for (const file of files) {
      const last = parts.at(-1);
      const conversions = pathToConversions.get(file.localPath);
      if (last !== undefined && last.reader.conversions === conversions) last.files.push(file);
      else parts.push({ reader: { ...reader, conversions }, files: [file] });
    }
    return parts;
  });
}

/** Throws if a file that was read in place is no longer the one that was listed. */
export function requireUnchanged(staged: readonly StagedFile[]): void {
  // Reading reports what has happened to the file.
  for (const { localPath, part } of staged) {
    if (localPath === part.file.path && localPathOf(part.file) === undefined) readFileRange(part.file, 0, 1);
  }
}

async function filterOf(spec: FileScanSpec, { joinKeys, connection }: ScanContext) {
  const tests = [spec.range];
  for (const key of joinKeys) tests.push(await key.test());
  const test = allOf(tests);
  return test && statisticsFilter(test, connection);
}

/** Leaves out the files whose `key=value` directories fail the filter. */
async function partsThatMayPass(
  { selected }: FileScanSpec,
  parts: readonly SplitPart[],
  filter: StatisticsFilter,
  connection: KernelConnection,
): Promise<readonly SplitPart[]> {
  if (parts.length === 0) return parts;
  const files = parts.map(({ file }) => file);
  const condition = filter(({ column: alias, path }) => {
    // A filter can also test a computed column.
    const column = selected.find((item) => item.alias === alias && !item.isStored)?.column;
    if (column === undefined || path.length > 0) return undefined;
    const { type } = column;
    const value = partitionValue(files, column);
    return { type, min: value, max: value, hasNulls: "TRUE", hasValues: "TRUE", hasNan: "TRUE" };
  });
  const result = await connection.run(`SELECT ${condition} FROM range(${parts.length}) AS files(file_index)`);
  const passes = await result.getRows();
  return parts.filter((_, index) => passes[index]![0] === true);
}

function canShareScan({ stored, selected }: FileScanSpec, scan: Scan, reader: Reader, file: InputFile): boolean {
  if (scan.reader.options !== reader.options || scan.reader.runs !== undefined || reader.runs !== undefined)
    return false;
  if (scan.reader.castsStructs === true || reader.castsStructs === true) return false;
  const one = scan.reader.view;
  const other = reader.view;
  if (one?.key !== other?.key || (one?.condition ?? other?.condition) !== undefined) return false;
  // A stored column of this name hides the one by which rows find the values of their directories.
  if (!stored.some(({ name }) => name.toLowerCase() === "file_index")) return true;
  const first = scan.files[0]!.part.file;
  return selected.every(({ column }) => partitionLiteral(first, column.name) === partitionLiteral(file, column.name));
}

async function writeEmptyFile(columns: readonly TableColumn[], path: string, connection: KernelConnection) {
  const items = columns.map(({ name, type }) => `CAST(NULL AS ${type.sql}) AS ${quoteName(name)}`);
  await connection.run(`COPY (SELECT ${items.join(", ")} WHERE FALSE) TO ${quoteString(path)} (FORMAT parquet)`);
}
