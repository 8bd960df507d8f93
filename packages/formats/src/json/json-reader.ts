/** Reads JSON Lines: one value per line. Blank lines are skipped. */

import { type InputFile, readFile } from "volley/extend";
import { describeValueAt, showValue, warnOnce } from "volley/internal";
import { converterTo, fieldOf, isRecord, parseJson, simpleChecks, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { isChanged, isRounded, mayHaveLongNumber } from "../base/long-numbers.js";
import { invalidRecord, Rejection } from "../read/bad-records.js";
import { checkReplacedValue, isDirectoryColumn } from "../read/directory-columns.js";
import type { Column, FormatReader, ReadContext } from "../read/format-reader.js";
import { parseRow, type RowBuilder, rowBuilder } from "../read/row-builder.js";
import { TextWindow } from "../read/text-window.js";
import { arrayLines, MULTI_LINE_ADVICE } from "./array-lines.js";
import { withExactNumbers } from "./exact-numbers.js";
import { type DeclaredField, FieldSearch } from "./field-search.js";
import { type FlatLineReader, flatLineReader } from "./flat-lines.js";
import { LineScanner } from "./line-scanner.js";
import { PrunedLineParser } from "./pruned-lines.js";

const BOM_BYTES = 3;
const INDENT_BYTES_MAX = 16;
/** The first line of an array that spans several lines: `[` alone, or followed by the first object. */
const ARRAY_START = /^\s*\[\s*(?:\{(?:.*\}\s*,)?\s*)?$/;
const NOT_JSON_LINES = `the file is one JSON array or object, but each line must be a value. ${MULTI_LINE_ADVICE}`;

interface JsonSettings {
  readonly encoding: string | undefined;
  readonly isMultiLineJson?: boolean;
}

export const jsonReader: FormatReader<JsonSettings> = {
  *read(range, context, { encoding, isMultiLineJson }) {
    const build = valueBuilder(range.file, context);
    const parse = lineParser(context);
    const scan = encoding === undefined ? scanningReader(range.file, context) : undefined;
    const readFrom = (start: number) => {
      const chunks = readFile(range.file, { start, expectedLength: range.length + 1, reusesBuffer: true });
      return isMultiLineJson ? arrayLines(chunks, range.file.path) : chunks;
    };
    const window = new TextWindow(range, { encoding, readFrom });
    window.showProgress(range);
    const needsExactNumbers = longNumberFinder(window, context);
    let mayBeFlat = encoding === undefined && context.isInlined === true && context.type === undefined;
    mayBeFlat &&= context.schema === undefined && (range.file.partitionValues ?? []).length === 0;
    let readFlat: FlatLineReader | undefined;
    const declared = requiredFields(context.type).filter(({ name }) => !isDirectoryColumn(range.file, name));
    const search = new FieldSearch(range.file, declared);
    let searched: Uint8Array | undefined;
    try {
      while (window.hasRecord()) {
        if (window.bytes !== searched) {
          searched = window.bytes;
          if (!search.isDone) search.search(window.bytes, (from, until) => window.excerpt(from, until));
        }
        const scanned = readFlat === undefined || needsExactNumbers() ? scan?.(window) : readFlat(window);
        if (scanned !== undefined) {
          yield scanned;
          continue;
        }
        const end = window.findLineEnd();
        const next = window.afterLineEnd(end);
        if (next < 0) {
          window.extend();
          continue;
        }
        const start = window.at;
        window.at = next;
        const damage = context.badRecords.isComplete ? window.encodingProblem(start, end) : undefined;
        const line = damage === undefined ? window.decode(start, end) : window.excerpt(start, end);
        if (line.trim() === "") continue;
        const value = damage ?? (needsExactNumbers() ? parseExactly(line, context) : parseLine(line, parse));
        const row = value instanceof Rejection ? value : build(value);
        if (mayBeFlat && !(value instanceof Rejection)) {
          readFlat = flatLineReader(line, context.usedFields);
          mayBeFlat = false;
        }
        const isFirst = !isMultiLineJson && start <= BOM_BYTES && window.positionOf(start).offset <= BOM_BYTES;
        if (isFirst && Array.isArray(row) && isRecord(row[0]) && context.type === undefined)
          warnOnce(
            "FORMAT_MISMATCH",
            `A JSON file begins with an array of objects, which is read as one row. ${MULTI_LINE_ADVICE}.`,
          );
        // Skipping the bad lines of a file that is one JSON value would silently lose most or all of its rows.
        if (row instanceof Rejection && isFirst) {
          const position = window.positionOf(start);
          const isArrayOfRows = Array.isArray(value) && isRecord(value[0]) && !window.hasRecord();
          const isIndentedObject = line.trim() === "{" && /^\s+"/.test(window.excerpt(next, next + INDENT_BYTES_MAX));
          if (isArrayOfRows || isIndentedObject || (value instanceof Rejection && ARRAY_START.test(line)))
            throw invalidRecord(position, NOT_JSON_LINES);
          context.badRecords.report(position, row, () => line);
          continue;
        }
        if (row instanceof Rejection)
          context.badRecords.report(
            window.positionOf(start),
            row,
            () => line,
            () => (isMultiLineJson ? "" : fragmentHint(line)),
          );
        else yield row;
      }
      search.report();
    } finally {
      if (search.isDone) search.report();
      window.close();
    }
  },
};

/** Returns the fields that are not marked optional, at any depth. */
function requiredFields(type: ValueType | undefined): DeclaredField[] {
  if (type?.kind === "list") return requiredFields(type.item);
  if (type?.kind !== "struct" || type.isTuple === true) return [];
  const required = type.fields.filter((field) => field.type.isOptional !== true);
  return required.map((field) => ({ name: field.name, fields: requiredFields(field.type) }));
}

/** Returns a function that tells whether the window may have a number that must not simply be rounded. */
function longNumberFinder(window: TextWindow, { type, schema }: ReadContext): () => boolean {
  // Such a schema accepts a number only where it asks for the nearest one.
  if (type !== undefined && (schema === undefined || simpleChecks(schema) !== undefined)) return () => false;
  let searched: Uint8Array | undefined;
  let isFound = false;
  return () => {
    if (window.bytes !== searched)
      isFound = mayHaveLongNumber(window.bytes, type === undefined ? isChanged : isRounded);
    searched = window.bytes;
    return isFound;
  };
}

function parseExactly(line: string, { type }: ReadContext): unknown {
  const value = parseLine(line, parseJson);
  if (value instanceof Rejection) return value;
  if (type !== undefined) return withExactNumbers(value, line, type);
  let rejection: Rejection | undefined;
  withExactNumbers(value, line, UNKNOWN_TYPE, (reason) => {
    rejection ??= new Rejection(reason);
  });
  return rejection ?? value;
}

/**
 * Returns a function that reads a row from the bytes of the next line, if the schema has only scalar fields. For a line
 * that is unusual or not valid, that function returns undefined and leaves the window where it is.
 */
function scanningReader(file: InputFile, context: ReadContext): ((window: TextWindow) => unknown) | undefined {
  const { type, schema, isInlined } = context;
  if (!isInlined || type?.kind !== "struct" || (schema !== undefined && simpleChecks(schema) === undefined))
    return undefined;
  const scanner = new LineScanner();
  const { values } = scanner;
  const optional: number[] = [];
  const columnOf = ({ name }: { readonly name: string }): Column<unknown[]> => {
    const inline = (fieldType: ValueType, isUsed: boolean) => {
      // Whether a string is valid as a bigint depends on its text.
      const needsText = isUsed || fieldType.kind === "bigint";
      const index = scanner.addField({ name, isDate: fieldType.kind === "date", isUsed: needsText });
      if (fieldType.isOptional === true) optional.push(index);
      return { index, code: () => `record[${index}]`, convert: converterTo(fieldType, "json") };
    };
    const reader = (fieldType: ValueType) => {
      const { index, convert } = inline(fieldType, true);
      return () => convert(values[index]);
    };
    return { name, type: "json", inline, reader };
  };
  const stored = type.fields.filter(({ name }) => !isDirectoryColumn(file, name));
  const build = rowBuilder(file, stored.map(columnOf), context);
  return (window) => {
    if (!scanner.scan(window)) return undefined;
    // The row would have the key of an optional field that the line lacks.
    const row = optional.some((index) => values[index] === undefined) ? undefined : build(values);
    if (row === undefined || row instanceof Rejection) return scanner.miss();
    window.at = scanner.end;
    return row;
  };
}

/** A schema can reject any field that it names, and a refinement may look at the others too. */
function lineParser({ usedFields, type, schema }: ReadContext): (line: string) => unknown {
  if (usedFields === undefined || schema !== undefined) return parseJson;
  const parser = new PrunedLineParser(type?.kind === "struct" ? type.fields.map(({ name }) => name) : usedFields);
  return (line) => parser.parse(line);
}

/** The task of a later part of a file may fail first, and it has not seen that the file begins with an array. */
function fragmentHint(line: string): string {
  return /^[\s\]}]|[,[{]$/.test(line) ? `. ${MULTI_LINE_ADVICE}.` : "";
}

function parseLine(line: string, parse: (line: string) => unknown): unknown {
  try {
    return parse(line);
  } catch (error) {
    return new Rejection(
      `the line ${showValue(line)} is not valid JSON: ${(error as Error).message}. Each line must be a complete value`,
    );
  }
}

/** Returns a function that turns a parsed line into a row. */
function valueBuilder(file: InputFile, context: ReadContext): RowBuilder<unknown> {
  const { type, schema } = context;
  const partitionValues = file.partitionValues ?? [];
  if (type?.kind === "struct" && schema === undefined) {
    const stored = type.fields.filter(({ name }) => !isDirectoryColumn(file, name));
    const build = rowBuilder(file, stored.map(propertyColumn), context);
    return (value) => (isRecord(value) ? build(value) : notAnObject(value));
  }
  const convert = converterTo(type ?? UNKNOWN_TYPE, "json");
  const directoryFields = partitionValues.map(([key, text]) => {
    const field = type?.kind === "struct" ? type.fields.find(({ name }) => name === key) : undefined;
    return { key, text, convertText: converterTo(field?.type ?? UNKNOWN_TYPE, "text") };
  });
  return (value) => {
    for (const { key, text, convertText } of directoryFields) {
      if (!isRecord(value)) return notAnObject(value);
      checkReplacedValue(file, key, Object.hasOwn(value, key) ? value[key] : undefined);
      value[key] = convertText(text);
    }
    return schema === undefined ? value : parseRow(schema, convert(value));
  };
}

function propertyColumn({ name }: { readonly name: string }): Column<Record<string, unknown>> {
  return {
    name,
    type: "json",
    reader(type) {
      const convert = converterTo(type, "json");
      return (object) => convert(fieldOf(object, name));
    },
  };
}

function notAnObject(value: unknown): Rejection {
  return new Rejection(`${describeValueAt("", value)}: expected an object`);
}
