/** Reads JSON Lines, in which blank lines are skipped. Other JSON is first turned into lines. */

import type { FileRange, InputFile } from "volley/extend";
import { describeValueAt, type OpenText, showValue } from "volley/internal";
import { converterTo, fieldOf, isRecord, parseJson, simpleChecks, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { isChanged, isRounded, mayHaveLongNumber } from "../base/long-numbers.js";
import { Rejection } from "../read/bad-records.js";
import { checkReplacedValue, isDirectoryColumn } from "../read/directory-columns.js";
import type { Column, FormatReader, ReadContext } from "../read/format-reader.js";
import { openRange, restOfFile } from "../read/open-range.js";
import { parseRow, type RowBuilder, rowBuilder } from "../read/row-builder.js";
import { TextWindow } from "../read/text-window.js";
import { arrayLines, MULTI_LINE_ADVICE } from "./array-lines.js";
import { describeJson, type JsonShape } from "./describe-json.js";
import { withExactNumbers } from "./exact-numbers.js";
import { type DeclaredField, FieldSearch } from "./field-search.js";
import { type FlatLineReader, flatLineReader } from "./flat-lines.js";
import { LineScanner } from "./line-scanner.js";
import { PrunedLineParser } from "./pruned-lines.js";

interface JsonSettings {
  readonly encoding: string | undefined;
  readonly isMultiLineJson?: boolean;
  /** Whether `multiLine: false` is stated. */
  readonly isJsonLines?: boolean;
}

/** Describes a file by the settings of a reader. */
export function shapeOfJson(
  text: OpenText,
  file: InputFile,
  type: ValueType | undefined,
  settings: JsonSettings,
): JsonShape {
  const multiLine = settings.isMultiLineJson || (settings.isJsonLines ? false : undefined);
  if (type?.kind !== "struct" && type?.kind !== "list") return describeJson(text, file, multiLine, undefined);
  return describeJson(text, file, multiLine, type.kind === "list" || type.isTuple ? "arrays" : "objects");
}

/** Returns undefined if an earlier range reads the whole file. */
function openLines(given: FileRange, type: ValueType | undefined, settings: JsonSettings) {
  const { file } = given;
  const { encoding } = settings;
  const opened = openRange(given, encoding);
  try {
    const { text } = opened;
    const shape = shapeOfJson(text, file, type, settings);
    const isSplittable = shape === "lines" && !text.isTranscoded;
    if (!isSplittable && !opened.isFirst) return void opened.close();
    const range = isSplittable ? given : restOfFile(file);
    const readFrom = (start: number) => {
      const chunks = opened.readFrom(start);
      return shape === "lines" ? chunks : arrayLines(chunks, file.path, { isOneArray: shape === "array" });
    };
    const window = new TextWindow(range, { encoding, readFrom, firstRecord: text.start });
    window.showProgress(range);
    return { window, shape, close: opened.close };
  } catch (error) {
    opened.close();
    throw error;
  }
}

export const jsonReader: FormatReader<JsonSettings> = {
  *read(range, context, settings) {
    const parser = new JsonLineParser(range.file, context, settings);
    const scan = settings.encoding === undefined ? scanningReader(range.file, context) : undefined;
    const lines = openLines(range, context.type, settings);
    if (lines === undefined) return;
    const { window, shape } = lines;
    const needsExactNumbers = longNumberFinder(window, context);
    const declared = requiredFields(context.type).filter(({ name }) => !isDirectoryColumn(range.file, name));
    const search = new FieldSearch(range.file, declared);
    let searched: Uint8Array | undefined;
    let start = 0;
    context.showPosition?.(() => window.positionOf(start));
    try {
      while (window.hasRecord()) {
        start = window.at;
        if (window.bytes !== searched && !search.isDone) {
          searched = window.bytes;
          search.search(window.bytes, (from, until) => window.excerpt(from, until));
        }
        // The two quick readers take a line straight from the bytes, and leave any unusual one to the parser.
        const { readFlat } = parser;
        let row: unknown = readFlat === undefined || needsExactNumbers() ? scan?.(window) : readFlat(window);
        if (row === undefined) row = parser.next(window, shape, needsExactNumbers);
        if (row !== NO_ROW) yield row;
      }
      search.report();
    } finally {
      if (search.isDone) search.report();
      window.close();
      lines.close();
    }
  },
};

const NO_ROW = Symbol("no row");

/** Decodes and parses whole lines, which works for any line. */
class JsonLineParser {
  /** Set once a line has shown the fields of the file, if they are all scalars and need no conversion. */
  readFlat: FlatLineReader | undefined;
  readonly #context: ReadContext;
  readonly #build: ReturnType<typeof valueBuilder>;
  readonly #parse: ReturnType<typeof lineParser>;
  #mayBeFlat: boolean;

  constructor(file: InputFile, context: ReadContext, { encoding }: JsonSettings) {
    this.#context = context;
    this.#build = valueBuilder(file, context);
    this.#parse = lineParser(context);
    const isUnconverted = context.type === undefined && context.schema === undefined && !file.partitionValues?.length;
    this.#mayBeFlat = encoding === undefined && context.isInlined === true && isUnconverted;
  }

  /** Returns NO_ROW for a blank line, for a bad record, and if the window first had to read more of the line. */
  next(window: TextWindow, shape: JsonShape, needsExactNumbers: () => boolean): unknown {
    const context = this.#context;
    const start = window.at;
    const end = window.findLineEnd();
    const next = window.afterLineEnd(end);
    if (next < 0) {
      window.extend();
      return NO_ROW;
    }
    window.at = next;
    const damage = context.badRecords.isComplete ? window.encodingProblem(start, end) : undefined;
    const line = damage === undefined ? window.decode(start, end) : window.excerpt(start, end);
    if (line.trim() === "") return NO_ROW;
    const value = damage ?? (needsExactNumbers() ? parseExactly(line, context) : parseLine(line, this.#parse));
    const row = value instanceof Rejection ? value : this.#build(value);
    if (this.#mayBeFlat && !(value instanceof Rejection)) {
      this.readFlat = flatLineReader(line, context.usedFields);
      this.#mayBeFlat = false;
    }
    if (!(row instanceof Rejection)) return row;
    const hint = () => (shape === "lines" ? fragmentHint(line) : "");
    context.badRecords.report(window.positionOf(start), row, () => line, hint);
    return NO_ROW;
  }
}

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

/** The start of a file does not show every way in which values span lines. */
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
