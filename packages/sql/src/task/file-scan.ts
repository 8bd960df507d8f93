/** Stages a task's splits of the user's files in its scratch directory, and writes the query that reads them. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { VolleyError } from "volley";
import { type Batch, type FileRange, readFileRange } from "volley/extend";
import { fileList, quoteName, quoteString, selectList } from "../base/sql-text.js";
import { scalarType, structType, type TableColumn } from "../types/sql-type.js";
import { requireSchemaOrder } from "./csv-header.js";
import { CsvScanner, type Quoting } from "./csv-scanner.js";
import { type KernelConnection, newScratchDirectory } from "./kernel.js";
import { type RowGroupRun, stageColumns, stageFooter } from "./parquet-file.js";
import { readChunks } from "./pieces.js";
import { firstLine, readExactRange, readHead, readLinesInRange } from "./text-file.js";
import { requireKnownFields } from "./unknown-fields.js";

export type FileLayout =
  | { readonly format: "parquet" }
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

export interface FileScanSpec {
  readonly layout: FileLayout;
  /** The columns that the files store, in order. */
  readonly stored: readonly TableColumn[];
  /** The columns to return, under generated names. A column that is not stored is a `key=value` directory. */
  readonly selected: readonly { readonly alias: string; readonly column: TableColumn; readonly isStored: boolean }[];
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

const HEADER_BYTES = 2 ** 20;
/** Up to this size, copying a whole Parquet file is cheaper than finding its column chunks. */
const SMALL_FILE_BYTES = 2 ** 18;

/** Returns the query that reads the splits, or undefined if there are none. Adds the local files to `staged`. */
export async function stageSplits(
  spec: FileScanSpec,
  batches: AsyncIterable<Batch<Split>>,
  connection: KernelConnection,
  staged: StagedFile[],
): Promise<string | undefined> {
  const directory = newScratchDirectory();
  const parts: SplitPart[] = [];
  for await (const batch of batches) parts.push(...batch.rows().flatMap((split) => split.parts));

  // Consecutive files that are read in the same way share one scan.
  const scans: Scan[] = [];
  for (const [index, part] of parts.entries()) {
    const localPath = join(directory, `${index}.${spec.layout.format}`);
    const file: StagedFile = { localPath, part };
    staged.push(file);
    const reader = await stagePart(spec, part, localPath, connection);
    const select = selectList(spec.selected.map((item) => `${columnValue(item, part)} AS ${item.alias}`));
    file.query = scanQuery(spec.layout, { select, reader, paths: [localPath] });
    const last = scans.at(-1);
    if (last?.select === select && JSON.stringify(last.reader) === JSON.stringify(reader)) last.paths.push(localPath);
    else scans.push({ select, reader, paths: [localPath] });
  }
  return scans.length === 0 ? undefined : scans.map((scan) => scanQuery(spec.layout, scan)).join(" UNION ALL ");
}

function scanQuery({ format }: FileLayout, { select, reader, paths }: Scan): string {
  const table = `read_${format}(${fileList(paths)}, hive_partitioning = false${reader.options})`;
  return `SELECT ${select} FROM ${table} WHERE ${reader.condition ?? "TRUE"}`;
}

interface Scan {
  readonly select: string;
  readonly reader: Reader;
  readonly paths: string[];
}

interface Reader {
  /** Further arguments of the table function, each after a comma. */
  readonly options: string;
  readonly condition?: string;
}

async function stagePart(
  spec: FileScanSpec,
  part: SplitPart,
  path: string,
  connection: KernelConnection,
): Promise<Reader> {
  const { layout, stored } = spec;
  if (layout.format === "parquet") return stageParquet(spec, part, path, connection);
  if (layout.format === "json") {
    writeChunks(path, readLinesInRange(part));
    // A scan without columns only counts rows.
    if (layout.isInferred && spec.selected.length > 0) requireKnownFields(path, part.file, structType(stored));
    return { options: `, format = 'newline_delimited', records = true, ${columnsArgument(stored)}` };
  }
  const scanner = new CsvScanner(layout.quoting);
  writeChunks(path, readExactRange(part), (chunk) => scanner.push(chunk));
  const options = [
    layout.options,
    // DuckDB would take the first line break as the line end, even one inside quotes.
    ...(scanner.lineEnd === undefined ? [] : [`new_line = '${scanner.lineEnd === "\n" ? "\\n" : "\\r\\n"}'`]),
    // The parallel reader guesses where records begin, and can fail on quoted line breaks. But only that reader reports
    // an unclosed quote: the sequential one silently drops the rest of the file.
    `parallel = ${scanner.isInsideQuotes}`,
  ].join(", ");
  const hasHeader = layout.header && part.start === 0;
  if (hasHeader && layout.headerLine === undefined)
    await checkHeader(layout, stored, part, { path, options }, connection);
  const columns = columnsArgument(await csvColumns(layout, stored, part, path, connection));
  return { options: `, ${options}, header = ${hasHeader}, ${columns}` };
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
  const [head = new Uint8Array()] = readChunks(path);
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

async function stageParquet(
  spec: FileScanSpec,
  part: SplitPart,
  path: string,
  connection: KernelConnection,
): Promise<Reader> {
  const { file, run } = part;
  if (file.size <= SMALL_FILE_BYTES || file.isSequential === true) {
    writeChunks(path, readExactRange({ file, start: 0, length: file.size }));
  } else {
    const read = (start: number, length: number) => readFileRange(file, start, length);
    const query = async (sql: string) => (await connection.run(sql)).getRows();
    const columns = spec.selected.filter(({ isStored }) => isStored).map(({ column }) => column.name);
    await stageFooter(file, path, read);
    await stageColumns(file, path, { columns, run }, { read, query });
  }
  if (run === undefined) return { options: "" };
  return { options: "", condition: `file_row_number >= ${run.firstRow} AND file_row_number < ${run.endRow}` };
}

/** Returns the columns of a CSV file in the order of its header. */
async function csvColumns(
  layout: FileLayout & { format: "csv" },
  stored: readonly TableColumn[],
  { file }: SplitPart,
  path: string,
  connection: KernelConnection,
): Promise<readonly TableColumn[]> {
  if (layout.headerLine === undefined) return stored;
  const line = firstLine(readHead(HEADER_BYTES, file)[0]!);
  if (line === layout.headerLine || line === "") return stored;
  writeFileSync(`${path}.header`, `${line}\n`);
  const result = await connection.run(
    `FROM read_csv(${fileList([`${path}.header`])}, ${layout.options}, header = true, hive_partitioning = false)`,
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

function columnValue({ column, isStored }: FileScanSpec["selected"][number], part: SplitPart): string {
  const { name, type, notNull } = column;
  const value = `CAST(${isStored ? quoteName(name) : partitionLiteral(part.file, name)} AS ${type.sql})`;
  if (notNull !== true) return value;
  return `coalesce(${value}, error(${quoteString(`column "${name}" is declared "not null", but has a null value`)}))`;
}

/** Returns the value of a file's `key=value` directory as a string constant. */
export function partitionLiteral(file: SplitPart["file"], key: string): string {
  const value = file.partitionValues?.findLast(([name]) => name.toLowerCase() === key.toLowerCase())?.[1];
  return value === undefined || value === null ? "NULL" : quoteString(value);
}

function writeChunks(path: string, chunks: Iterable<Uint8Array>, onChunk?: (chunk: Uint8Array) => void): void {
  writeFileSync(path, "");
  for (const chunk of chunks) {
    writeFileSync(path, chunk, { flag: "a" });
    onChunk?.(chunk);
  }
}
