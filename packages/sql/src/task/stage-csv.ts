/** Prepares a part of a CSV file for DuckDB, which reads an ordinary file in place, and otherwise a clean copy. */

import { statSync, truncateSync, writeFileSync } from "node:fs";
import { VolleyError } from "volley";
import { readFileRange } from "volley/extend";
import {
  type CheckChunks,
  type CsvDescription,
  describeCsv,
  keptLength,
  nullTexts,
  type OpenRange,
  type Quoting,
  RECORD_BYTES_MAX,
  refuseTotals,
  requireSameDecimal,
  UNCHECKED,
  withoutFooter,
} from "volley/formats";
import { fileList, quoteString } from "../base/sql-text.js";
import { scalarType, type TableColumn } from "../types/sql-type.js";
import { columnsOfFile } from "./csv-header.js";
import { CsvScanner, withLineFeeds } from "./csv-scanner.js";
import type { CsvLayout, FileScanSpec, Reader, Staging } from "./file-scan.js";
import { readChunks, writeChunks } from "./pieces.js";
import { correctedRecords, skipBadRecords } from "./skip-bad-records.js";
import { columnsArgument, textConversions } from "./text-conversions.js";
import { firstBytes, RecordTooLong } from "./text-file.js";

const SCAN_BYTES = 2 ** 20;
/** Holds the last line of a file that ends with empty rows, and any blank lines after it. */
const TAIL_BYTES = 2 ** 16;
/** DuckDB's default is 2,000,000. */
const USUAL_RECORD_BYTES_MAX = 1_900_000;

/** Stages the whole part, or its records within about `maxBytes`. */
export async function stageCsv(
  layout: CsvLayout,
  staging: Staging,
  opened: OpenRange,
  maxBytes: number,
): Promise<Reader & { isComplete: boolean }> {
  const { file } = staging;
  const { description, checked } = describe(layout, staging, opened);
  const { quoting, first } = description;
  file.quoting = quoting;
  const scanner = new CsvScanner(quoting);
  const scan = (chunk: Uint8Array) => {
    if (scanner.push(chunk).longestRecord > RECORD_BYTES_MAX) throw new RecordTooLong();
  };
  const isInPlace = staging.isInPlace && isClean(layout, staging, opened, description);
  // The first part of a file that has grown does not have its header.
  const isStart = file.part.start === 0;
  const startOffset = isStart ? description.start : Math.max(file.part.start, description.dataStart);
  // The parallel reader needs only the first record to be scanned.
  const mayBeParallel = mayReadInParallel(layout, staging, isInPlace);
  let isComplete = true;
  if (!isInPlace) {
    const { start, length, file: stored } = file.part;
    const isWhole = start + length === stored.size || opened.text.isTranscoded;
    const end = isWhole ? Number.POSITIVE_INFINITY : Math.max(start + length, isStart ? description.dataStart : 0);
    if (isStart && first !== undefined && description.start > opened.text.start) file.linesAbove = first.line - 1;
    const chunks = firstBytes(
      withoutFooter(checked(opened.readFrom(startOffset)), description.footer),
      end - startOffset,
    );
    file.localPath = staging.scratchPath("csv");
    writeChunks(file.localPath, chunks, (chunk) => {
      if (!mayBeParallel) scan(chunk);
      isComplete = scanner.lastRecordEnd < maxBytes;
      return isComplete;
    });
    if (!isComplete) truncateSync(file.localPath, scanner.lastRecordEnd);
  }
  const isParallel = mayBeParallel && !endsWithLongLine(file.localPath);
  const unscanned =
    isInPlace || mayBeParallel ? readChunks(file.localPath, SCAN_BYTES, isInPlace ? opened.text.start : 0) : [];
  for (const chunk of unscanned) {
    scan(chunk);
    if (scanner.records > 0 && isParallel) break;
  }
  const inFile = await columnsOfFile(layout, description, staging);
  const optionsOf = (lineEnd: CsvScanner["lineEnd"], parallel: boolean) =>
    csvOptions(layout, quoting.sep, { lineEnd, parallel, longestRecord: scanner.longestRecord });
  if (layout.badRecords !== undefined) {
    // The copy has only line feeds, and no quote that is left open.
    const create = () => csvReader(layout, inFile, optionsOf("\n", false), { ...staging, hasOtherNulls: true });
    await requireWellFormedHeader(layout, description, inFile, optionsOf("\n", false), staging);
    return {
      ...(await skipBadRecords(layout, staging, { startOffset, numFields: inFile.length }, create)),
      isComplete,
    };
  }
  // DuckDB reads one kind of line end. If its parallel reader meets another, it fails, and the task scans the whole file.
  const isCorrected = scanner.hasMixedLineEnds || staging.hasLooseLines === true;
  if (isCorrected) correctLines(staging, quoting, inFile.length, `${maxBytes}.lines`);
  await requireWellFormedHeader(layout, description, inFile, optionsOf("\n", false), staging);
  // The parallel reader guesses where records begin, and can fail on quoted line breaks. But only that reader reports
  // an unclosed quote: the sequential one silently drops the rest of the file.
  const options = optionsOf(isCorrected ? "\n" : scanner.lineEnd, isParallel || (isComplete && scanner.isInsideQuotes));
  return { ...csvReader(layout, inFile, options, staging), isComplete };
}

function correctLines(
  { file, scratchPath, hasLooseLines }: Staging,
  quoting: Quoting,
  numFields: number,
  suffix: string,
): void {
  const original = file.localPath;
  file.localPath = scratchPath(suffix);
  const chunks = hasLooseLines
    ? correctedRecords(original, quoting, numFields)
    : withLineFeeds(readChunks(original), quoting);
  writeChunks(file.localPath, chunks);
}

function describe(
  layout: CsvLayout,
  { file: { part } }: Staging,
  { text, isFirst }: OpenRange,
): { description: CsvDescription; checked: CheckChunks } {
  const { stated, declared, findings } = layout;
  const description = describeCsv(text, part.file, stated, layout.enforceSchema ? undefined : declared);
  const totals = { rejected: layout.badRecords && declared };
  const checked =
    stated.footer === undefined && isFirst ? refuseTotals(text, part.file, description, totals) : UNCHECKED;
  if (stated.decimal === undefined) requireSameDecimal(text, part.file, description, findings);
  return { description, checked };
}

/** Whether a local file has only the header and the rows. DuckDB itself skips the byte order mark of UTF-8. */
function isClean(
  layout: CsvLayout,
  staging: Staging,
  { text }: OpenRange,
  { start, footer, names }: CsvDescription,
): boolean {
  if (text.isTranscoded || start > text.start || (text.start > 0 && layout.badRecords !== undefined)) return false;
  if (footer === undefined || footer.lines > 0) return footer === undefined;
  const { file } = staging.file.part;
  const length = TAIL_BYTES + names.length;
  const tail = file.size <= length ? text.bytes.first(file.size) : readFileRange(file, file.size - length, length);
  return !tail.includes(footer.sep.charCodeAt(0), keptLength(tail, footer));
}

function mayReadInParallel({ badRecords }: CsvLayout, staging: Staging, isInPlace: boolean): boolean {
  return staging.triesParallelCsv && (isInPlace || (staging.rowLimit === undefined && badRecords === undefined));
}

/** DuckDB's parallel reader silently drops a last record that is longer than its buffer. */
function endsWithLongLine(path: string): boolean {
  const { size } = statSync(path);
  if (size <= USUAL_RECORD_BYTES_MAX) return false;
  const tail = Buffer.concat([...readChunks(path, TAIL_BYTES, size - TAIL_BYTES)]);
  return !/[\r\n]/.test(tail.toString("latin1").trimEnd());
}

function csvOptions(
  { options }: CsvLayout,
  sep: string,
  { lineEnd, parallel, longestRecord }: { lineEnd: CsvScanner["lineEnd"]; parallel: boolean; longestRecord: number },
): string {
  const items = [options, `delim = ${quoteString(sep)}`, "skip = 0", `parallel = ${parallel}`];
  // DuckDB would take the first line break as the line end, even one inside quotes.
  if (lineEnd !== undefined) items.push(`new_line = '${lineEnd === "\n" ? "\\n" : "\\r\\n"}'`);
  // The default buffer is 16 times as large as the limit, so only the files that need it get a larger one.
  if (longestRecord > USUAL_RECORD_BYTES_MAX)
    items.push(`max_line_size = ${longestRecord + SCAN_BYTES}`, `buffer_size = ${longestRecord + 2 * SCAN_BYTES}`);
  return items.join(", ");
}

function csvReader(layout: CsvLayout, inFile: readonly TableColumn[], options: string, staging: Staging): Reader {
  const hasHeader = layout.header && staging.file.part.start === 0;
  // A quoted field of a text column is never null. DuckDB has only one such setting for the columns of all types.
  const otherNulls = staging.hasOtherNulls ? nullTexts(layout.nullValue) : undefined;
  const { columns, ...checked } = textConversions(inFile, {
    ...layout,
    otherNulls,
    columnFormats: layout.findings.formats,
  });
  return {
    options: `, ${options}, header = ${hasHeader}, allow_quoted_nulls = false, ${columnsArgument(columns)}`,
    ...checked,
  };
}

/** The header that each scan has last accepted, with its options. Most files of a table have the same one. */
const specToHeader = new WeakMap<FileScanSpec, string>();

/** DuckDB returns no rows and no error for a file whose header is malformed, so it has to find a row after that header. */
async function requireWellFormedHeader(
  { header: hasHeader }: CsvLayout,
  { quoting, first }: CsvDescription,
  columns: readonly TableColumn[],
  options: string,
  { spec, file, scratchPath, connection }: Staging,
): Promise<void> {
  if (!hasHeader || file.part.start > 0 || first === undefined) return;
  const { text: header } = first;
  const isSuspect = quoting.quote !== "" && header.includes(quoting.quote);
  if (!isSuspect || specToHeader.get(spec) === options + header) return;
  const path = scratchPath("probe");
  writeFileSync(path, [header, columns.map(() => "0").join(quoting.sep), ""].join("\n"));
  const asText = columnsArgument(columns.map(({ name }) => ({ name, type: scalarType("VARCHAR") })));
  const result = await connection.run(
    `FROM read_csv(${fileList([path])}, ${options}, header = true, hive_partitioning = false, ${asText})`,
  );
  if ((await result.getRows()).length !== 1) {
    const advice = "Check the options sep, quote and escape";
    const shown = header.split("\n")[0]!.slice(0, 200);
    throw new VolleyError(
      "FILE_DAMAGED",
      `${file.part.file.path} has a malformed header in line ${first.line}: ${shown}. ${advice}`,
    );
  }
  specToHeader.set(spec, options + header);
}
