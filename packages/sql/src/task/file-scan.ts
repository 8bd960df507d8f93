/** Writes the query that reads a task's splits of the user's files, in place or from copies in its scratch directory. */

import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { VolleyError } from "volley";
import { type FileRange, type InputFile, localPathOf, readFileRange, separatorHint } from "volley/extend";
import { fileList, NO_HIVE_PARTITIONING, quoteName, quoteString, selectList } from "../base/sql-text.js";
import type { RangeOperand, RangeTest } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import { fieldType, type SqlType, scalarType, structType, type TableColumn } from "../types/sql-type.js";
import { requireSchemaOrder } from "./csv-header.js";
import { CsvScanner, headerRecord, NO_QUOTING, type Quoting } from "./csv-scanner.js";
import { type DeltaLayout, type FileView, viewOfDeltaFile } from "./delta-file.js";
import { type KernelConnection, newScratchDirectory } from "./kernel.js";
import { rejectLegacyDates } from "./legacy-calendar.js";
import { rejectLegacyLists } from "./legacy-lists.js";
import { stageColumns, stageFooter } from "./parquet-file.js";
import { readChunks } from "./pieces.js";
import { type RowGroupRun, selectRowGroups } from "./row-groups.js";
import { leavesOf, type StatisticsFilter, statisticsFilter } from "./statistics.js";
import { type Conversions, conversionsOf } from "./stored-types.js";
import { firstLine, readExactRange, readHead, readLinesInRange } from "./text-file.js";
import { requireKnownFields } from "./unknown-fields.js";

export type FileLayout =
  | {
      readonly format: "parquet";
      /** Whether a file may lack columns of the table, which are then null. */
      readonly mergesSchemas?: boolean;
      /** Set if the files belong to a Delta table. */
      readonly delta?: DeltaLayout;
    }
  | { readonly format: "json"; readonly isInferred: boolean }
  | {
      readonly format: "csv";
      /** The dialect, as arguments of `read_csv`. */
      readonly options: string;
      readonly quoting: Quoting;
      readonly header: boolean;
      /** The header from which the columns were inferred. A file with another header is read by name. */
      readonly headerLine?: string;
    };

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
}

export interface SplitPart extends FileRange {
  /** The part of a Parquet file, unless it is read whole. */
  readonly run?: RowGroupRun;
}

/** The input of one task. */
export interface Split {
  readonly parts: readonly SplitPart[];
}

export interface StagedFile {
  readonly localPath: string;
  readonly part: SplitPart;
  /** Reads the selected columns of this file alone. It is set once the file has been staged. */
  query?: string;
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
}

/** A part that is being staged. */
interface Staging extends ScanContext {
  readonly spec: FileScanSpec;
  readonly file: StagedFile;
  readonly isInPlace: boolean;
  /** Returns a path in the scratch directory. */
  scratchPath(suffix: string): string;
  filter(): Promise<StatisticsFilter | undefined>;
  /** The number of rows that are still needed, if the scan has a limit. */
  readonly rowLimit: number | undefined;
}

interface Reader {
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
}

interface Scan {
  readonly reader: Reader;
  readonly files: StagedFile[];
}

const HEADER_BYTES = 2 ** 20;
/** Up to this size, copying a whole Parquet file is cheaper than finding its column chunks. */
const SMALL_FILE_BYTES = 2 ** 16;
/** A scan with a limit copies this much text first, and then ever more until it has enough rows. */
const FIRST_PREFIX_BYTES = 2 ** 20;
const PREFIX_GROWTH = 8;
/** DuckDB would take these characters as a pattern. */
const GLOB_CHARACTERS = /[*?[]/;

/** Returns the query that reads the parts, or undefined if no row of them is needed. */
export async function stageParts(
  spec: FileScanSpec,
  allParts: readonly SplitPart[],
  context: ScanContext,
): Promise<string | undefined> {
  const { connection, joinKeys, staged } = context;
  const { layout } = spec;
  let directory: string | undefined;
  const scratchPath = (name: string) => join((directory ??= newScratchDirectory()), name);
  let statistics: Promise<StatisticsFilter | undefined> | undefined;
  const filter = () => (statistics ??= filterOf(spec, context));
  const isDirectory = (alias: string) => spec.selected.some((item) => item.alias === alias && !item.isStored);
  const joinsDirectories = joinKeys.some(({ operand }) => isDirectory(operand.column));
  const parts = joinsDirectories ? await partsThatMayPass(spec, allParts, (await filter())!, connection) : allParts;

  // Consecutive files that are read in the same way share one scan.
  let scans: Scan[] = [];
  let { rowLimit } = spec;
  for (const [index, part] of parts.entries()) {
    if (rowLimit !== undefined && rowLimit <= 0) break;
    const isWhole = layout.format === "parquet" || (part.length === part.file.size && rowLimit === undefined);
    const inPlace = isWhole && !GLOB_CHARACTERS.test(part.file.path) ? localPathOf(part.file) : undefined;
    const file: StagedFile = { localPath: inPlace ?? scratchPath(`${index}.${layout.format}`), part };
    staged.push(file);
    const own = {
      file,
      isInPlace: inPlace !== undefined,
      scratchPath: (end: string) => scratchPath(`${index}.${end}`),
    };
    const staging = { ...context, ...own, spec, filter, rowLimit };
    const reader = await (layout.format === "parquet" ? stageParquet(staging) : stageText(staging));
    if (reader.runs?.length === 0) {
      staged.pop();
      continue;
    }
    if (rowLimit !== undefined) rowLimit -= reader.rows ?? 0;
    const last = scans.at(-1);
    if (last !== undefined && canShareScan(spec, last, reader, part.file)) last.files.push(file);
    else scans.push({ reader, files: [file] });
    // The file is staged, but its query is known only when all are.
    file.query = "";
  }
  if (scans.length === 0) return undefined;

  const extra = layout.format === "parquet" && layout.mergesSchemas ? [scratchPath("schema.parquet")] : [];
  for (const path of extra) await writeEmptyFile(spec.stored, path, connection);
  const setQueries = () => {
    for (const { reader, files } of scans)
      for (const file of files) file.query = scanQuery(spec, { reader, files: [file] }, extra);
  };
  // The queries tell which file is damaged, if one of the steps below fails.
  setQueries();
  if (layout.format === "parquet") {
    if (spec.hasSeveralFiles && !layout.mergesSchemas && layout.delta === undefined) {
      scans = await splitByTypes(spec, scans, connection);
      setQueries();
    }
    const files = scans.flatMap((scan) => scan.files);
    const used = spec.selected.filter(({ isUnused }) => isUnused !== true);
    await rejectLegacyLists(files, used, connection, layout.delta !== undefined);
    await rejectLegacyDates(files, used, connection);
  }
  return scans.map((scan) => scanQuery(spec, scan, extra)).join(" UNION ALL ");
}

/** Cuts scans of Parquet wherever the types of the selected columns change from one file to the next. */
async function splitByTypes(spec: FileScanSpec, scans: Scan[], connection: KernelConnection): Promise<Scan[]> {
  const { stored, selected } = spec;
  const columns = selected.flatMap(({ column, isStored }) => (isStored ? [column] : []));
  if (columns.length === 0) return scans;
  const paths = new Set(scans.flatMap(({ files }) => files.map(({ localPath }) => localPath)));
  const table = structType([...stored, ...selected.map(({ column }) => column)]);
  const pathToConversions = await conversionsOf([...paths], table, columns, connection);
  return scans.flatMap(({ reader, files }) => {
    const parts: Scan[] = [];
    for (const file of files) {
      const [last, conversions] = [parts.at(-1), pathToConversions.get(file.localPath)];
      if (last !== undefined && last.reader.conversions === conversions) last.files.push(file);
      else parts.push({ reader: { ...reader, conversions }, files: [file] });
    }
    return parts;
  });
}

/** Throws if a file that was read in place is no longer the one that was listed. */
export function requireUnchanged(staged: readonly StagedFile[]): void {
  // Reading reports what has happened to the file.
  for (const { localPath, part } of staged)
    if (localPath === part.file.path && localPathOf(part.file) === undefined) readFileRange(part.file, 0, 1);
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
  const [one, other] = [scan.reader.view, reader.view];
  if (one?.key !== other?.key || (one?.condition ?? other?.condition) !== undefined) return false;
  // A stored column of this name hides the one by which rows find the values of their directories.
  if (!stored.some(({ name }) => name.toLowerCase() === "file_index")) return true;
  const first = scan.files[0]!.part.file;
  return selected.every(({ column }) => partitionLiteral(first, column.name) === partitionLiteral(file, column.name));
}

/** `extra` are files without rows that add their columns to those of the others. */
function scanQuery({ layout, selected }: FileScanSpec, { reader, files }: Scan, extra: readonly string[] = []): string {
  const sources = files.map(({ part }) => part.file);
  const select = selectList(selected.map((item) => `${columnValue(item, sources, reader)} AS ${item.alias}`));
  const paths = fileList([...files.map(({ localPath }) => localPath), ...extra]);
  const options = `${NO_HIVE_PARTITIONING}${reader.options}${extra.length > 0 ? ", union_by_name = true" : ""}`;
  const query = `SELECT ${select} FROM read_${layout.format}(${paths}, ${options})`;
  const kept = reader.view?.condition;
  const inRun = ({ firstRow, endRow }: RowGroupRun) =>
    `${query} WHERE file_row_number >= ${firstRow} AND file_row_number < ${endRow}${kept ? ` AND ${kept}` : ""}`;
  return reader.runs?.map(inRun).join(" UNION ALL ") ?? (kept ? `${query} WHERE ${kept}` : query);
}

async function writeEmptyFile(columns: readonly TableColumn[], path: string, connection: KernelConnection) {
  const items = columns.map(({ name, type }) => `CAST(NULL AS ${type.sql}) AS ${quoteName(name)}`);
  await connection.run(`COPY (SELECT ${items.join(", ")} WHERE FALSE) TO ${quoteString(path)} (FORMAT parquet)`);
}

async function stageParquet(staging: Staging): Promise<Reader> {
  const { spec, connection, isInPlace, joinKeys } = staging;
  const { localPath: path, part } = staging.file;
  const { file, run } = part;
  const read = (start: number, length: number) => readFileRange(file, start, length);
  const isCopiedWhole = !isInPlace && (file.size <= SMALL_FILE_BYTES || file.isSequential === true);
  if (isCopiedWhole) writeChunks(path, readExactRange({ file, start: 0, length: file.size }));
  const footerStart = isInPlace || isCopiedWhole ? undefined : await stageFooter(file, path, read);

  const delta = spec.layout.format === "parquet" ? spec.layout.delta : undefined;
  const view = delta && (await viewOfDeltaFile(delta, file, path, connection));
  const stored = storedColumns(spec.selected, view);
  // The footer counts deleted rows too.
  const rowLimit = view?.condition === undefined ? staging.rowLimit : undefined;
  const asSplit = { options: "", view, runs: run && [run] };
  const columnOf = (alias: string) => stored.find((item) => item.alias === alias)?.column;
  const select = async () => {
    const filter = await staging.filter();
    if (filter === undefined && rowLimit === undefined) return asSplit;
    return { ...asSplit, ...(await selectRowGroups(path, { within: run, filter, columnOf, rowLimit }, connection)) };
  };
  if (isInPlace) {
    // DuckDB skips row groups itself, unless a cast, a rebuilt struct or a null check is between the scan and the filter.
    const isHidden = ({ column, path }: RangeOperand) => path.length > 0 || columnOf(column)?.notNull === true;
    const needsHelp =
      joinKeys.some(({ operand }) => operand.isCast || isHidden(operand)) ||
      (spec.range !== undefined && leavesOf(spec.range).some(({ operand }) => isHidden(operand)));
    return needsHelp && file.size > SMALL_FILE_BYTES ? select() : asSplit;
  }
  if (footerStart === undefined) return rowLimit === undefined ? asSplit : select();
  const query = async (sql: string) => (await connection.run(sql)).getRows();
  const reader = await select();
  // Without stored columns, DuckDB needs only the numbers of rows in the footer.
  if (reader.runs?.length === 0 || stored.length === 0) return reader;
  // DuckDB reads all of a struct that it has to cast to the table's type.
  const narrowed = stored.filter(({ fields }) => fields !== undefined);
  const inFile =
    narrowed.length === 0
      ? []
      : await connection.columnsOf(`FROM read_parquet(${fileList([path])}, ${NO_HIVE_PARTITIONING})`);
  const castsStructs = narrowed.some(
    ({ column }) => fieldType(structType(inFile), [column.name])?.sql !== column.type.sql,
  );
  const fields = stored.flatMap(({ column, fields = [[]] }) =>
    (castsStructs ? [[]] : fields).map((field) => [column.name, ...field]),
  );
  await stageColumns(path, footerStart, { fields, runs: reader.runs }, { read, query });
  return { ...reader, castsStructs };
}

/** Returns the selected columns that a file stores, under the names that it has for them. */
function storedColumns(selected: readonly SelectedColumn[], view: FileView | undefined): SelectedColumn[] {
  return selected.flatMap((item) => {
    if (!item.isStored || view === undefined) return item.isStored ? [item] : [];
    const { stored, isPlain } = view.columns.get(item.column.name)!;
    if (stored === undefined) return [];
    // Without the alias, filters do not use the statistics of a column whose values are converted.
    return isPlain
      ? { ...item, column: { ...item.column, name: stored.name } }
      : { alias: "", column: stored, isStored: true };
  });
}

async function stageText(staging: Staging): Promise<Reader> {
  const { spec, file, connection, rowLimit } = staging;
  if (rowLimit === undefined) return stageLines(staging, Number.POSITIVE_INFINITY);
  // Lines are counted by DuckDB, because some are not rows.
  for (let bytes = FIRST_PREFIX_BYTES; ; bytes *= PREFIX_GROWTH) {
    const reader = await stageLines(staging, bytes);
    const query = scanQuery({ ...spec, selected: [] }, { reader, files: [file] });
    const [row] = await (await connection.run(`SELECT count(*) FROM (${query} LIMIT ${rowLimit})`)).getRows();
    const rows = Number(row![0]);
    if (rows >= rowLimit || reader.isComplete) return { ...reader, rows };
  }
}

/** Stages the whole part, or its records within about `maxBytes`. */
async function stageLines(staging: Staging, maxBytes: number): Promise<Reader & { isComplete: boolean }> {
  const { spec, connection, isInPlace } = staging;
  const { layout, stored } = spec;
  const { localPath: path, part } = staging.file;
  const scanner = new CsvScanner(layout.format === "csv" ? layout.quoting : NO_QUOTING);
  const isParallel = isInPlace && staging.triesParallelCsv;
  let isComplete = true;
  if (!isInPlace) {
    const needsRecords = layout.format === "csv" || Number.isFinite(maxBytes);
    const chunks = layout.format === "csv" ? readExactRange(part) : readLinesInRange(part);
    writeChunks(path, chunks, (chunk) => {
      isComplete = !needsRecords || scanner.push(chunk).lastRecordEnd < maxBytes;
      return isComplete;
    });
    if (!isComplete) truncateSync(path, scanner.lastRecordEnd);
  } else if (layout.format === "csv") {
    for (const chunk of readChunks(path, HEADER_BYTES)) if (scanner.push(chunk).records > 0 && isParallel) break;
  }
  if (layout.format !== "csv") {
    // A scan without columns only counts rows.
    const isChecked = layout.format === "json" && layout.isInferred && spec.selected.length > 0;
    if (isChecked) requireKnownFields(path, part.file, structType(stored));
    const options = `, format = 'newline_delimited', records = true, ${columnsArgument(stored)}`;
    return { options, isComplete };
  }
  const options = [
    layout.options,
    // DuckDB would take the first line break as the line end, even one inside quotes.
    ...(scanner.lineEnd === undefined ? [] : [`new_line = '${scanner.lineEnd === "\n" ? "\\n" : "\\r\\n"}'`]),
    // The parallel reader guesses where records begin, and can fail on quoted line breaks. But only that reader reports
    // an unclosed quote: the sequential one silently drops the rest of the file.
    `parallel = ${isParallel || (isComplete && scanner.isInsideQuotes)}`,
  ].join(", ");
  const hasHeader = layout.header && part.start === 0;
  if (hasHeader) await requireWellFormedHeader(layout.quoting, { options, lineEnd: scanner.lineEnd }, staging);
  if (hasHeader && layout.headerLine === undefined)
    await checkHeader(layout, stored, part, { path, options }, connection);
  const columns = columnsArgument(await csvColumns(layout, staging));
  return { options: `, ${options}, header = ${hasHeader}, ${columns}`, isComplete };
}

/** The header that each scan has last accepted, with its options. Most files of a table have the same one. */
const specToHeader = new WeakMap<FileScanSpec, string>();

/** DuckDB returns no rows and no error for a file whose header is malformed, so it has to find a row after that header. */
async function requireWellFormedHeader(
  quoting: Quoting,
  { options, lineEnd }: { options: string; lineEnd: string | undefined },
  { spec, file, scratchPath, connection }: Staging,
): Promise<void> {
  const [head = new Uint8Array()] = readChunks(file.localPath, HEADER_BYTES);
  const header = headerRecord(head, quoting, lineEnd !== undefined);
  const isSuspect = header.includes("\r") || (quoting.quote !== "" && header.includes(quoting.quote));
  if (!isSuspect || specToHeader.get(spec) === options + header) return;
  const path = scratchPath("probe");
  writeFileSync(path, [header, spec.stored.map(() => "0").join(quoting.sep), ""].join(lineEnd ?? "\n"));
  const asText = columnsArgument(spec.stored.map(({ name }) => ({ name, type: scalarType("VARCHAR") })));
  const result = await connection.run(
    `FROM read_csv(${fileList([path])}, ${options}, header = true, hive_partitioning = false, ${asText})`,
  );
  if ((await result.getRows()).length !== 1) {
    const advice = `Check the options sep, quote and escape${separatorHint(header, quoting.sep)}`;
    const shown = header.split("\n")[0]!.slice(0, 200);
    throw new VolleyError(
      "FILE_DAMAGED",
      `${file.part.file.path} has a malformed header in line 1: ${shown}. ${advice}`,
    );
  }
  specToHeader.set(spec, options + header);
}

/** Compares the header of a staged file with a schema that goes by position. */
async function checkHeader(
  layout: FileLayout & { format: "csv" },
  stored: readonly TableColumn[],
  { file }: SplitPart,
  { path, options }: { path: string; options: string },
  connection: KernelConnection,
): Promise<void> {
  const names = stored.map(({ name }) => name);
  const [head = new Uint8Array()] = readChunks(path, HEADER_BYTES);
  if (firstLine(head) === names.join(layout.quoting.sep)) return;
  const asText = columnsArgument(names.map((name) => ({ name, type: scalarType("VARCHAR") })));
  // Malformed rows are left to the scan, which reports them.
  const lenient = "header = false, hive_partitioning = false, strict_mode = false, ignore_errors = true";
  const result = await connection.run(`FROM read_csv(${fileList([path])}, ${options}, ${lenient}, ${asText}) LIMIT 1`);
  const [header] = await result.getRows();
  if (header !== undefined)
    requireSchemaOrder(
      names,
      header.map((name) => String(name ?? "")),
      file.path,
    );
}

/** Returns the columns of a CSV file in the order of its header. */
async function csvColumns(
  layout: FileLayout & { format: "csv" },
  {
    spec: { stored },
    file: {
      localPath,
      part: { file, start },
    },
    scratchPath,
    connection,
  }: Staging,
): Promise<readonly TableColumn[]> {
  if (layout.headerLine === undefined) return stored;
  const [head = new Uint8Array()] = start === 0 ? readChunks(localPath, HEADER_BYTES) : readHead(HEADER_BYTES, file);
  const line = firstLine(head);
  if (line === layout.headerLine || line === "") return stored;
  const path = scratchPath("header");
  writeFileSync(path, `${line}\n`);
  const result = await connection.run(
    `FROM read_csv(${fileList([path])}, ${layout.options}, header = true, hive_partitioning = false)`,
  );
  const columns = result.columnNames().map((name) => stored.find((c) => c.name.toLowerCase() === name.toLowerCase()));
  if (columns.length === stored.length && columns.every((column) => column !== undefined)) return columns;
  throw new VolleyError(
    "FILE_DAMAGED",
    `${file.path} has the header ${line}, but the first file has ${layout.headerLine}`,
  );
}

function columnsArgument(columns: readonly TableColumn[]): string {
  const entries = columns.map(({ name, type }) => `${quoteString(name)}: ${quoteString(type.sql)}`);
  return `auto_detect = false, columns = {${entries.join(", ")}}`;
}

function columnValue(
  { column, isStored, fields = [[]] }: SelectedColumn,
  files: readonly InputFile[],
  { view, conversions }: Reader,
): string {
  const { name, type, notNull } = column;
  const value = fieldValues(
    isStored
      ? (view?.columns.get(name)?.sql ?? conversions?.get(name) ?? quoteName(name))
      : partitionValue(files, column),
    type,
    fields,
  );
  if (notNull !== true) return value;
  return `coalesce(${value}, error(${quoteString(`column "${name}" is declared "not null", but has a null value`)}))`;
}

/** Returns a value of `type` that reads only the given fields of `sql`. An empty path stands for all of them. */
function fieldValues(sql: string, type: SqlType, paths: readonly (readonly string[])[]): string {
  if (paths.length === 0) return `CAST(NULL AS ${type.sql})`;
  if (type.id !== "STRUCT" || paths.some((path) => path.length === 0)) return `CAST(${sql} AS ${type.sql})`;
  // The cast matches the fields of a file to those of the table.
  const struct = `CAST(${sql} AS ${type.sql})`;
  const items = type.children.map(({ name, type }) => {
    const inner = paths.filter(([first]) => first!.toLowerCase() === name.toLowerCase()).map((path) => path.slice(1));
    return `${quoteName(name)} := ${fieldValues(`struct_extract(${struct}, ${quoteString(name)})`, type, inner)}`;
  });
  return `struct_pack(${items.join(", ")})`;
}

/** Returns the value of a `key=value` directory for the file whose position among `files` is `file_index`. */
function partitionValue(files: readonly InputFile[], { name, type }: TableColumn): string {
  const literals = files.map((file) => partitionLiteral(file, name));
  if (literals.every((literal) => literal === literals[0])) return `CAST(${literals[0]} AS ${type.sql})`;
  return `list_extract(CAST([${literals.join(", ")}] AS ${type.sql}[]), CAST(file_index AS BIGINT) + 1)`;
}

/** Returns the value of a file's `key=value` directory as a string constant. */
export function partitionLiteral(file: SplitPart["file"], key: string): string {
  const value = file.partitionValues?.findLast(([name]) => name.toLowerCase() === key.toLowerCase())?.[1];
  return value === undefined || value === null ? "NULL" : quoteString(value);
}

/** Stops after a chunk for which `continues` returns false. */
function writeChunks(path: string, chunks: Iterable<Uint8Array>, continues?: (chunk: Uint8Array) => boolean): void {
  writeFileSync(path, "");
  for (const chunk of chunks) {
    writeFileSync(path, chunk, { flag: "a" });
    if (continues?.(chunk) === false) return;
  }
}
