/** Prepares a part of a CSV or JSON Lines file for a scan: copies its records if necessary, and checks its header. */

import { truncateSync, writeFileSync } from "node:fs";
import { VolleyError } from "volley";
import { arrayLines, type DeclaredField, FieldSearch } from "volley/formats";
import { separatorHint } from "volley/internal";
import { parseError } from "../base/duckdb.js";
import { fileList, quoteString } from "../base/sql-text.js";
import { childType, type SqlType, scalarType, structType, type TableColumn } from "../types/sql-type.js";
import { columnsOfFile, HEADER_BYTES, readHeader } from "./csv-header.js";
import { CsvScanner, headerRecord, NO_QUOTING, withLineFeeds } from "./csv-scanner.js";
import type { CsvLayout, FileScanSpec, JsonLayout, Reader, Staging, TextLayout } from "./file-scan.js";
import { readChunks, writeChunks } from "./pieces.js";
import { refuseQuotedScalars } from "./quoted-scalars.js";
import { scanQuery } from "./scan-query.js";
import { skipBadRecords } from "./skip-bad-records.js";
import { JSON_HEAD_BYTES, keepLongNumbers, requireJsonLines } from "./stage-json.js";
import { isMisreadError, textConversions } from "./text-conversions.js";
import { placeOf, readExactRange, readLinesInRange, wholeLines, withoutByteOrderMark } from "./text-file.js";
import { PLAIN_VALUES, requireKnownFields } from "./unknown-fields.js";

/** A scan with a limit copies this much text first, and then ever more until it has enough rows. */
const FIRST_PREFIX_BYTES = 2 ** 20;
const PREFIX_GROWTH = 8;
const SEARCH_BYTES = 2 ** 16;

export async function stageText(layout: TextLayout, staging: Staging): Promise<Reader> {
  const { spec, file, connection, rowLimit } = staging;
  if (rowLimit === undefined) return stageLines(layout, staging, Number.POSITIVE_INFINITY);
  // Lines are counted by DuckDB, because some are not rows.
  for (let bytes = FIRST_PREFIX_BYTES; ; bytes *= PREFIX_GROWTH) {
    const reader = await stageLines(layout, staging, bytes);
    const query = scanQuery({ ...spec, selected: [] }, { reader, files: [file] });
    const [row] = await (await connection.run(`SELECT count(*) FROM (${query} LIMIT ${rowLimit})`)).getRows();
    const rows = Number(row![0]);
    if (rows >= rowLimit || reader.isComplete) return { ...reader, rows };
  }
}

/** Stages the whole part, or its records within about `maxBytes`. */
async function stageLines(
  layout: TextLayout,
  staging: Staging,
  maxBytes: number,
): Promise<Reader & { isComplete: boolean }> {
  const { isInPlace } = staging;
  const { localPath: path, part } = staging.file;
  const scanner = new CsvScanner(layout.format === "csv" ? layout.quoting : NO_QUOTING);
  const isParallel = isInPlace && staging.triesParallelCsv;
  let isComplete = true;
  let startOffset = part.start;
  if (!isInPlace) {
    const needsRecords = layout.format === "csv" || Number.isFinite(maxBytes);
    const bytes =
      layout.format === "csv"
        ? readExactRange(part)
        : withoutByteOrderMark(
            readLinesInRange(part, (offset) => {
              startOffset = offset;
            }),
          );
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
  if (layout.format === "json") {
    checkJsonFields(layout, staging);
    if (!layout.isInferred && !layout.badRecords) refuseQuotedScalars(layout, staging);
    const create = () => jsonReader(layout, staging);
    const reader = layout.badRecords
      ? await skipBadRecords(layout, staging, { startOffset, numFields: 0 }, create)
      : create();
    return { ...reader, isComplete };
  }
  const header = layout.header ? readHeader(layout, staging) : undefined;
  const inFile = await columnsOfFile(layout, header, staging);
  // DuckDB would take a blank line for the header, and the header for a row.
  const skip = `skip = ${header === undefined || part.start > 0 ? 0 : header.line - 1}`;
  if (layout.badRecords !== undefined) {
    // The copy has only line feeds, and no quote that is left open.
    const create = () =>
      csvReader(layout, inFile, `${csvOptions(layout, "\n", false)}, ${skip}`, { ...staging, hasQuotedNulls: true });
    await requireWellFormedHeader(layout, inFile, csvOptions(layout, scanner.lineEnd, false), scanner.lineEnd, staging);
    return {
      ...(await skipBadRecords(layout, staging, { startOffset, numFields: inFile.length }, create)),
      isComplete,
    };
  }
  const lineEnd = scanner.hasMixedLineEnds ? "\n" : scanner.lineEnd;
  if (scanner.hasMixedLineEnds) {
    // DuckDB reads one kind of line end. If its parallel reader meets another, it fails, and the task scans the whole file.
    staging.file.localPath = staging.scratchPath(`${maxBytes}.lines`);
    writeChunks(staging.file.localPath, withLineFeeds(readChunks(path), layout.quoting));
  }
  // The parallel reader guesses where records begin, and can fail on quoted line breaks. But only that reader reports
  // an unclosed quote: the sequential one silently drops the rest of the file.
  const options = csvOptions(layout, lineEnd, isParallel || (isComplete && scanner.isInsideQuotes));
  await requireWellFormedHeader(layout, inFile, options, lineEnd, staging);
  return { ...csvReader(layout, inFile, `${options}, ${skip}`, staging), isComplete };
}

function csvOptions({ options }: CsvLayout, lineEnd: CsvScanner["lineEnd"], isParallel: boolean): string {
  // DuckDB would take the first line break as the line end, even one inside quotes.
  const newLine = lineEnd === undefined ? [] : [`new_line = '${lineEnd === "\n" ? "\\n" : "\\r\\n"}'`];
  return [options, ...newLine, `parallel = ${isParallel}`].join(", ");
}

function csvReader(layout: CsvLayout, inFile: readonly TableColumn[], options: string, staging: Staging): Reader {
  const hasHeader = layout.header && staging.file.part.start === 0;
  // A quoted field of a text column is never null. DuckDB has only one such setting for the columns of all types.
  const quotedNull = staging.hasQuotedNulls ? layout.nullValue : undefined;
  const { columns, ...checked } = textConversions(inFile, { ...layout, quotedNull });
  return {
    options: `, ${options}, header = ${hasHeader}, allow_quoted_nulls = false, ${columnsArgument(columns)}`,
    ...checked,
  };
}

/** Files share a scan only if they are read alike, so after one file that is not plain, a task treats none as plain. */
const checkedTasks = new WeakSet<Staging["staged"]>();

/** Rejects a file that is not JSON Lines, and warns of declared fields that no record has. */
function checkJsonFields({ isMultiLine, isInferred }: JsonLayout, { spec, file: { localPath, part } }: Staging): void {
  const [head = new Uint8Array()] = readChunks(localPath, JSON_HEAD_BYTES);
  if (part.start === 0 && !isMultiLine) requireJsonLines(head, part.file);
  const search = new FieldSearch(part.file, isInferred ? [] : declaredFields(structType(spec.stored)), true);
  for (const chunk of wholeLines(readChunks(localPath, SEARCH_BYTES))) {
    search.search(chunk);
    if (search.isDone) break;
  }
  search.report();
}

function declaredFields(type: SqlType): DeclaredField[] {
  if (type.id === "LIST") return declaredFields(childType(type));
  return type.id === "STRUCT"
    ? type.children.map((field) => ({ name: field.name, fields: declaredFields(field.type) }))
    : [];
}

function jsonReader(layout: JsonLayout, staging: Staging): Reader {
  const { stored, selected } = staging.spec;
  const { localPath, part } = staging.file;
  const { isInferred } = layout;
  const used = selected.flatMap(({ column, isUnused }) => (isUnused ? [] : column.name));
  // A scan without columns only counts rows.
  const isPlain =
    isInferred &&
    selected.length > 0 &&
    requireKnownFields(localPath, stored, used, part.file, (line) => placeOf(part, line, layout)).isPlain;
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
  { quoting, header: hasHeader }: CsvLayout,
  columns: readonly TableColumn[],
  options: string,
  lineEnd: string | undefined,
  { spec, file, scratchPath, connection }: Staging,
): Promise<void> {
  if (!hasHeader || file.part.start > 0) return;
  const [head = new Uint8Array()] = readChunks(file.localPath, HEADER_BYTES);
  const header = headerRecord(head, quoting, lineEnd !== undefined);
  const isSuspect = header.includes("\r") || (quoting.quote !== "" && header.includes(quoting.quote));
  if (!isSuspect || specToHeader.get(spec) === options + header) return;
  const path = scratchPath("probe");
  writeFileSync(path, [header, columns.map(() => "0").join(quoting.sep), ""].join(lineEnd ?? "\n"));
  const asText = columnsArgument(columns.map(({ name }) => ({ name, type: scalarType("VARCHAR") })));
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

function columnsArgument(columns: readonly TableColumn[]): string {
  const entries = columns.map(({ name, type }) => `${quoteString(name)}: ${quoteString(type.sql)}`);
  return `auto_detect = false, columns = {${entries.join(", ")}}`;
}
