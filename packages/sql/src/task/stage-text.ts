/** Prepares a part of a CSV or JSON Lines file for a scan: copies its records if necessary, and checks its header. */

import { truncateSync, writeFileSync } from "node:fs";
import { VolleyError } from "volley";
import { separatorHint } from "volley/extend";
import { arrayLines } from "volley/formats";
import { parseError } from "../base/duckdb.js";
import { fileList, quoteString } from "../base/sql-text.js";
import { scalarType, structType, type TableColumn } from "../types/sql-type.js";
import { requireHeader, requireSchemaOrder } from "./csv-header.js";
import { CsvScanner, headerRecord, NO_QUOTING, type Quoting } from "./csv-scanner.js";
import type { FileLayout, FileScanSpec, Reader, SplitPart, Staging } from "./file-scan.js";
import type { KernelConnection } from "./kernel.js";
import { readChunks, writeChunks } from "./pieces.js";
import { scanQuery } from "./scan-query.js";
import { JSON_HEAD_BYTES, keepLongNumbers, requireJsonLines } from "./stage-json.js";
import { isMisreadError, textConversions } from "./text-conversions.js";
import { firstLine, placeOf, readExactRange, readHead, readLinesInRange } from "./text-file.js";
import { PLAIN_VALUES, requireKnownFields } from "./unknown-fields.js";

const HEADER_BYTES = 2 ** 20;
/** A scan with a limit copies this much text first, and then ever more until it has enough rows. */
const FIRST_PREFIX_BYTES = 2 ** 20;
const PREFIX_GROWTH = 8;

export async function stageText(staging: Staging): Promise<Reader> {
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
    const bytes = layout.format === "csv" ? readExactRange(part) : readLinesInRange(part);
    const chunks = layout.format === "json" && layout.isMultiLine ? arrayLines(bytes, part.file.path) : bytes;
    writeChunks(path, chunks, (chunk) => {
      isComplete = !needsRecords || scanner.push(chunk).lastRecordEnd < maxBytes;
      return isComplete;
    });
    if (!isComplete) truncateSync(path, scanner.lastRecordEnd);
  } else if (layout.format === "csv") {
    for (const chunk of readChunks(path, HEADER_BYTES)) {
      if (scanner.push(chunk).records > 0 && isParallel) break;
    }
  }
  if (layout.format !== "csv") return { ...jsonReader(staging), isComplete };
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
  // A quoted field of a text column is never null. DuckDB has only one such setting for the columns of all types.
  const inFile = await csvColumns(layout, staging);
  const quotedNull = staging.hasQuotedNulls ? layout.nullValue : undefined;
  const { columns, ...checked } = textConversions(inFile, { ...layout, quotedNull });
  return {
    options: `, ${options}, header = ${hasHeader}, allow_quoted_nulls = false, ${columnsArgument(columns)}`,
    ...checked,
    isComplete,
  };
}

/** Files share a scan only if they are read alike, so after one file that is not plain, a task treats none as plain. */
const checkedTasks = new WeakSet<Staging["staged"]>();

function jsonReader(staging: Staging): Reader {
  const { layout, stored, selected } = staging.spec;
  const { localPath, part } = staging.file;
  const isInferred = layout.format === "json" && layout.isInferred;
  const [head = new Uint8Array()] = readChunks(localPath, JSON_HEAD_BYTES);
  if (part.start === 0 && layout.format === "json" && !layout.isMultiLine) requireJsonLines(head, part.file);
  // A scan without columns only counts rows.
  const isPlain =
    isInferred &&
    selected.length > 0 &&
    requireKnownFields(localPath, structType(stored), part.file, (line) => placeOf(part, line, layout)).isPlain;
  if (!isPlain) {
    checkedTasks.add(staging.staged);
    keepLongNumbers(staging, isInferred);
  }
  const exactIds = checkedTasks.has(staging.staged) ? [] : Object.keys(PLAIN_VALUES);
  const { columns, ...checked } = textConversions(stored, { formats: {}, isInferred, exactIds });
  return { options: `, format = 'newline_delimited', records = true, ${columnsArgument(columns)}`, ...checked };
}

/** Whether DuckDB could not convert a quoted null, which pandas writes for a missing number if it quotes all fields. */
export function isQuotedNullError(error: unknown, { layout }: FileScanSpec): boolean {
  const { text } = parseError(error);
  if (layout.format !== "csv") return false;
  if (isMisreadError(text)) return text.includes(` value "${layout.nullValue}"`);
  return text.startsWith("CSV Error") && text.includes(` string "${layout.nullValue}"`);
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
  if (header === undefined) return;
  const fields = header.map((name) => String(name ?? ""));
  requireSchemaOrder(names, fields, file.path);
  if (layout.isHeaderAssumed) await requireHeader(fields, stored, layout, file.path, connection);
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
