/** Applies the option `badRecords` without zod: DuckDB reads a copy of the staged file that has only the good records. */

import { isUtf8 } from "node:buffer";
import { BadRecords, csvRecords, hasFieldCount, isBlankLine, openRange, type Quoting, Rejection } from "volley/formats";
import { showValue } from "volley/internal";
import { isRecord } from "volley/schema";
import { fileList, NO_HIVE_PARTITIONING, quoteName } from "../base/sql-text.js";
import { childType, type SqlType, structType } from "../types/sql-type.js";
import { CsvScanner } from "./csv-scanner.js";
import type { Reader, Staging, TextLayout } from "./file-scan.js";
import { readChunks, writeChunks } from "./pieces.js";
import { quotedScalarProblem } from "./quoted-scalars.js";
import { malformedTest } from "./text-conversions.js";
import { linesOf, readLinesInRange, wholeLines } from "./text-file.js";
import { parseLine } from "./unknown-fields.js";

/** The text has one character per byte, so that indexes are offsets and the copy has the same bytes. */
interface TextRecord {
  readonly offset: number;
  readonly text: string;
  readonly isHeader?: boolean;
  readonly problem: string | undefined;
}

const asBytes = (text: string) => Buffer.from(text).toString("latin1");
const asText = (bytes: string) => Buffer.from(bytes, "latin1").toString();

/**
 * Replaces the staged file, and returns its reader. A record is bad if it is malformed, or if a value does not have its
 * declared type. A value that an inferred type cannot hold still fails the scan, because the type is then the fault.
 *
 * @param startOffset the offset in the user's file of the staged bytes
 * @param numFields the number of fields of a CSV record
 */
export async function skipBadRecords(
  layout: TextLayout,
  staging: Staging,
  { startOffset, numFields }: { startOffset: number; numFields: number },
  createReader: () => Reader,
): Promise<Reader> {
  const { file, spec, connection, scratchPath } = staging;
  const { localPath: original, part } = file;
  const { badRecords: option = "skip" } = layout;
  const hasSink = layout.stream?.hasBadRecordSink === true;
  const records = () =>
    layout.format === "csv" && file.quoting !== undefined
      ? csvTextRecords(original, file.quoting, numFields, layout.header && part.start === 0)
      : jsonTextRecords(original, structType(spec.stored), !layout.isInferred);
  // A blank line keeps the numbers of the later lines, but in CSV with one column it is a null.
  const blankLine = layout.format === "csv" && numFields === 1 ? "" : "\n";

  function copy(rowToProblem: ReadonlyMap<number, string>, onRecord?: (record: TextRecord) => void): Reader {
    function* chunks() {
      let row = 0;
      for (const chunk of records()) {
        const lines = chunk.map((record) => {
          const isRow = record.isHeader !== true && (record.text !== "" || blankLine === "");
          if (!isRow) return `${record.text}\n`;
          const malformed = record.problem ?? (hasSink ? encodingProblem(record.text) : undefined);
          if (malformed === undefined) row++;
          const problem = malformed ?? rowToProblem.get(row);
          onRecord?.({ ...record, problem });
          return problem === undefined ? `${record.text}\n` : blankLine;
        });
        yield Buffer.from(lines.join(""), "latin1");
      }
    }
    file.localPath = scratchPath("good");
    writeChunks(file.localPath, chunks());
    return createReader();
  }

  const rowToProblem = new Map<number, string>();
  if (!layout.isInferred) {
    const { options, checks = [], conversions } = copy(rowToProblem);
    const nullChecks = spec.stored
      .filter(({ notNull }) => notNull)
      .map(({ name }) => ({ name, test: `${conversions?.get(name) ?? quoteName(name)} IS NULL` }));
    // A record that stays with a value that Spark would round fails the scan.
    const ofValues =
      option === "dropMalformed" ? checks.map((check) => ({ ...check, test: malformedTest(check) })) : checks;
    const all = [...ofValues, ...nullChecks];
    const failed = `CASE ${all.map(({ test }, index) => `WHEN ${test} THEN ${index}`).join(" ")} END`;
    const table = `read_${layout.format}(${fileList([file.localPath])}, ${NO_HIVE_PARTITIONING}${options})`;
    const query = `FROM (SELECT row_number() OVER (), ${failed} AS failed FROM ${table}) WHERE failed IS NOT NULL`;
    const problems = all.map(
      ({ name }) => `the value of the column ${showValue(name)} does not have its declared type`,
    );
    for (const [row, index] of all.length === 0 ? [] : await (await connection.run(query)).getRows())
      rowToProblem.set(Number(row), problems[Number(index)] ?? "");
  }

  const badRecords = hasSink ? badRecordsOfSink(staging) : new BadRecords(option === "dropMalformed" ? "skip" : option);
  const isReported = staging.reportedParts?.has(part) === true;
  staging.reportedParts?.add(part);
  let hasGoodRecord = false;
  const reader = copy(rowToProblem, ({ offset, text, problem }) => {
    hasGoodRecord ||= problem === undefined;
    const position = { path: part.file.path, unit: "byte", offset: startOffset + offset } as const;
    if (problem !== undefined && !isReported) badRecords.report(position, new Rejection(problem), () => asText(text));
  });
  if (!isReported) badRecords.finishRange(part, hasGoodRecord);
  return reader;
}

/** Gives every line of a part to the `badRecordSink`, also the header, so that the file can be put together again. */
export function setPartAside(staging: Staging, reason: string): void {
  const { part } = staging.file;
  const badRecords = badRecordsOfSink(staging);
  const { text, readFrom, close } = openRange(part);
  try {
    const isLast = part.start + part.length === part.file.size || text.isTranscoded;
    const range = {
      start: part.start,
      end: isLast ? Number.POSITIVE_INFINITY : part.start + part.length,
      firstLine: text.start,
    };
    let offset = 0;
    const chunks = readLinesInRange(readFrom, range, (first) => {
      offset = first;
    });
    // `wholeLines` keeps chunks, whose buffer the file's reader uses again.
    const path = staging.scratchPath("aside");
    writeChunks(path, chunks);
    for (const line of linesOf(readChunks(path))) {
      const record = line.replace(/\r$/, "");
      if (record !== "")
        badRecords.report({ path: part.file.path, unit: "byte", offset }, new Rejection(reason), () => record);
      offset += Buffer.byteLength(line) + 1;
    }
    badRecords.finishRange(part, false);
  } finally {
    close();
  }
}

function badRecordsOfSink({ onBadRecord }: Staging): BadRecords {
  return new BadRecords({ add: (record) => onBadRecord?.(record) }, true);
}

function encodingProblem(bytes: string): string | undefined {
  return isUtf8(Buffer.from(bytes, "latin1")) ? undefined : "it is not valid UTF-8";
}

/** Yields a CSV file with line feeds, and without the spaces of blank lines and the separators after last fields. */
export function* correctedRecords(path: string, quoting: Quoting, numFields: number): Generator<Uint8Array> {
  for (const records of csvTextRecords(path, quoting, numFields, false))
    yield Buffer.from(records.map(({ text }) => `${text}\n`).join(""), "latin1");
}

function* csvTextRecords(path: string, given: Quoting, numFields: number, hasHeader: boolean): Generator<TextRecord[]> {
  const quoting = { sep: asBytes(given.sep), quote: asBytes(given.quote), escape: asBytes(given.escape) };
  let awaitsHeader = hasHeader;
  for (const { offset, text } of wholeRecords(path, given)) {
    yield Array.from(csvRecords(text, quoting), (record) => {
      const found = { offset: offset + record.start, text: record.text, problem: undefined };
      if (awaitsHeader) {
        awaitsHeader = record.text === "";
        return { ...found, isHeader: true };
      }
      if (record.hasStrayQuote)
        return { ...found, problem: "it has a quote that is not closed at the end of its field" };
      if (record.fields.length === numFields) return found;
      if (isBlankLine(record)) return { ...found, text: "" };
      if (hasFieldCount(record, numFields)) return { ...found, text: record.text.slice(0, -quoting.sep.length) };
      return { ...found, problem: `expected ${numFields} fields, but found ${record.fields.length}` };
    });
  }
}

function* wholeRecords(path: string, quoting: Quoting): Generator<{ offset: number; text: string }> {
  const scanner = new CsvScanner(quoting);
  let offset = 0;
  let pending = "";
  for (const chunk of readChunks(path)) {
    pending += Buffer.from(chunk).toString("latin1");
    const length = scanner.push(chunk).lastRecordEnd - offset;
    yield { offset, text: pending.slice(0, length) };
    pending = pending.slice(length);
    offset += length;
  }
  yield { offset, text: pending };
}

function* jsonTextRecords(path: string, row: SqlType, isDeclared: boolean): Generator<TextRecord[]> {
  let offset = 0;
  for (const chunk of wholeLines(readChunks(path))) {
    const lines = chunk.toString("latin1").split("\n");
    if (lines.at(-1) === "") lines.pop();
    yield lines.map((line) => {
      const record = {
        offset,
        text: line.replace(/\r$|^\s+$/, ""),
        problem: jsonProblem(asText(line).trim(), row, isDeclared),
      };
      offset += line.length + 1;
      return record;
    });
  }
}

export function jsonProblem(line: string, row?: SqlType, isDeclared = false): string | undefined {
  if (line === "") return undefined;
  const value = parseLine(line);
  if (!isRecord(value)) return "the line is not a JSON object";
  if (row === undefined) return undefined;
  if (!hasShape(value, row)) return "a value is not the expected list or object";
  return isDeclared ? quotedScalarProblem(value, row.children) : undefined;
}

function hasShape(value: unknown, type: SqlType): boolean {
  if (value === null || value === undefined) return true;
  if (type.id === "LIST") return Array.isArray(value) && value.every((item) => hasShape(item, childType(type)));
  if (type.id === "MAP")
    return isRecord(value) && Object.values(value).every((item) => hasShape(item, childType(type, 1)));
  if (type.id !== "STRUCT") return true;
  return (
    isRecord(value) &&
    type.children.every((field) => !Object.hasOwn(value, field.name) || hasShape(value[field.name], field.type))
  );
}
