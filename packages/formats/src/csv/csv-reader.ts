import { VolleyError } from "volley";
import type { FileRange, InputFile } from "volley/extend";
import { describeValueAt, nullValueHint, separatorHint, showValue, warnOnce } from "volley/internal";
import { isNumeric, textParser, type ValueType } from "volley/schema";
import { invalidRecord, Rejection } from "../read/bad-records.js";
import { isDirectoryColumn } from "../read/directory-columns.js";
import type { Column, FormatReader, InlineReader, ReadContext } from "../read/format-reader.js";
import { type RowBuilder, rowBuilder } from "../read/row-builder.js";
import { TextWindow } from "../read/text-window.js";
import { columnNames, warnOfRepeatedName } from "./column-names.js";
import { isTabSeparated } from "./csv-characters.js";
import { CsvScanner, type CsvSyntax } from "./csv-scanner.js";

export interface CsvReadSettings extends CsvSyntax {
  readonly header: boolean;
  /** Whether the user has left out `sep`, so that it depends on the name of a file. */
  readonly hasDefaultSep: boolean;
  readonly encoding: string | undefined;
}

interface Header {
  readonly names: readonly string[];
  /** The fields of the first line, if it is a header. */
  readonly fields?: readonly string[];
  /** The records before this offset are the header and the blank lines above it. */
  readonly dataOffset: number;
}

const TEXT_AFTER_QUOTE = "it has text after its closing quote";

export const csvReader: FormatReader<CsvReadSettings> = {
  *read(range, context, given) {
    const settings = settingsFor(range.file, given);
    const window = new TextWindow(range, { encoding: settings.encoding });
    try {
      const scanner = new CsvScanner(window, settings, context.badRecords.isComplete);
      const start = startReading(range, scanner, context, settings);
      if (start === undefined) return;
      if (start instanceof Rejection) return rejectRange(range, start, context, settings);
      const { names, fields = [], dataOffset, build } = start;
      if (context.type === undefined) warnOfRepeatedName(fields, names);
      const otherSep = names.length === 1 && settings.hasDefaultSep ? separatorHint(names[0]!, settings.sep) : "";
      if (otherSep !== "")
        warnOnce("FORMAT_MISMATCH", `A CSV file has only the column ${showValue(names[0])}.${otherSep}`);
      const hint = (reason: string) =>
        nullValueHint(reason) + separatorHint(names.length === 1 ? names[0]! : scanner.recordText(), settings.sep);
      const textOf = () => scanner.recordText();
      let isInData = false;
      window.showProgress(range);
      while (scanner.next()) {
        isInData ||= scanner.position.offset >= dataOffset;
        // In a file with one column, a blank line is a null.
        if (!isInData || (scanner.isBlankLine && names.length > 1)) continue;
        const row = scanner.damage ?? syntaxProblem(scanner, names) ?? build(scanner);
        if (row instanceof Rejection) context.badRecords.report(scanner.position, row, textOf, hint);
        else yield row;
      }
    } finally {
      window.close();
    }
  },

  describe: (file, settings) =>
    readFileHeader(file, settingsFor(file, settings))?.names.map((name) => ({ name, type: "string" })),
};

export function settingsFor(file: InputFile, settings: CsvReadSettings): CsvReadSettings {
  return settings.hasDefaultSep && isTabSeparated(file) ? { ...settings, sep: "\t" } : settings;
}

/** Returns undefined for an empty file. A stream must get past a wrong header, so it gets a `Rejection` and not an error. */
function startReading(range: FileRange, scanner: CsvScanner, context: ReadContext, settings: CsvReadSettings) {
  try {
    const header = headerOf(range, scanner, context, settings);
    return header && { ...header, build: csvRowBuilder(range.file, header.names, context, settings.sep) };
  } catch (error) {
    if (!context.badRecords.isComplete || !VolleyError.is(error, "INVALID_DATA")) throw error;
    return new Rejection(error.message);
  }
}

/** Reports every record, including the header, so that the file can be put together again. */
function rejectRange(
  range: FileRange,
  rejection: Rejection,
  { badRecords }: ReadContext,
  settings: CsvReadSettings,
): void {
  const window = new TextWindow(range, { encoding: settings.encoding });
  try {
    const scanner = new CsvScanner(window, settings, true);
    while (scanner.next()) {
      if (!scanner.isBlankLine) badRecords.report(scanner.position, rejection, () => scanner.recordText());
    }
  } finally {
    window.close();
  }
}

function csvRowBuilder(
  file: InputFile,
  names: readonly string[],
  context: ReadContext,
  sep: string,
): RowBuilder<CsvScanner> {
  const columns = names.map(
    (name, field): Column<CsvScanner> => ({
      name,
      type: "string",
      isNeverNull: true,
      reader: (type) => fieldReader(field, type),
      inline: (type, isUsed) => inlineReader(field, type, isUsed),
    }),
  );
  try {
    return rowBuilder(file, columns, context);
  } catch (error) {
    if (VolleyError.is(error) && names.length === 1) error.message += separatorHint(names[0]!, sep);
    throw error;
  }
}

function quoteProblem(scanner: CsvScanner): string {
  const isPadded = scanner.text(scanner.malformedField).startsWith(" ");
  return isPadded
    ? 'there is a space before its opening quote. To read quotes as text, pass quote: ""'
    : TEXT_AFTER_QUOTE;
}

function syntaxProblem(scanner: CsvScanner, names: readonly string[]): Rejection | undefined {
  const { malformedField: field, fieldCount } = scanner;
  if (field >= 0)
    return new Rejection(
      `${describeValueAt(names[field] ?? `_c${field}`, scanner.text(field))}: ${quoteProblem(scanner)}${scanner.escapeHint(scanner.text(field))}`,
    );
  if (fieldCount === names.length) return undefined;
  const text = JSON.stringify(scanner.recordText().slice(0, 100));
  return new Rejection(`expected ${names.length} fields, but found ${fieldCount} in ${text}`);
}

function fieldReader(field: number, type: ValueType): (scanner: CsvScanner) => unknown {
  const allowsNull = type.isNullable === true || type.isOptional === true;
  const forNull = type.isNullable === true ? null : undefined;
  const parse = textParser(type);
  if (parse === undefined) return (scanner) => (allowsNull && scanner.isNull(field) ? forNull : scanner.text(field));
  // pandas quotes a missing value if it is the only field, or if all fields are quoted. It cannot be a number or a date.
  const mayBeQuoted = type.kind !== "bytes" && type.allowsString !== true;
  if (!isNumeric(type.kind))
    return (scanner) => (allowsNull && scanner.isNull(field, mayBeQuoted) ? forNull : parse(scanner.text(field)));
  return (scanner) =>
    allowsNull && scanner.isNull(field, mayBeQuoted)
      ? forNull
      : (scanner.shortNumber(field) ?? parse(scanner.text(field)));
}

function inlineReader(field: number, type: ValueType, isUsed: boolean): InlineReader<CsvScanner> | undefined {
  const isText = textParser(type) === undefined;
  if (!isText && !isNumeric(type.kind) && type.kind !== "date") return undefined;
  const parsed = type.kind === "date" ? `record.shortDate(${field}, ${isUsed})` : `record.shortNumber(${field})`;
  const value = isText ? `record.text(${field})` : parsed;
  const allowsNull = type.isNullable === true || type.isOptional === true;
  const read = fieldReader(field, type);
  return {
    // `read` decides what a quoted `nullValue` is.
    code: () => (allowsNull ? `record.isNull(${field}, true) ? undefined : ${value}` : value),
    convert: (_, scanner) => read(scanner),
  };
}

/** Returns undefined if the file has only blank lines. */
function headerOf(range: FileRange, scanner: CsvScanner, { type }: ReadContext, settings: CsvReadSettings) {
  const { file } = range;
  if (settings.header)
    return range.length === file.size ? scanHeader(scanner, settings) : readFileHeader(file, settings);
  if (type?.kind !== "struct") return readFileHeader(file, settings);
  return { names: type.fields.map(({ name }) => name).filter((name) => !isDirectoryColumn(file, name)), dataOffset: 0 };
}

function readFileHeader(file: InputFile, settings: CsvReadSettings): Header | undefined {
  const window = new TextWindow(
    { file, start: 0, length: file.size },
    { expectedLength: 1 << 12, encoding: settings.encoding },
  );
  try {
    return scanHeader(new CsvScanner(window, settings), settings);
  } finally {
    window.close();
  }
}

function scanHeader(scanner: CsvScanner, { header: hasNames, sep }: CsvReadSettings): Header | undefined {
  while (scanner.next()) {
    if (scanner.isBlankLine) continue;
    if (hasNames && scanner.damage !== undefined) throw invalidRecord(scanner.position, scanner.damage.reason);
    if (hasNames && scanner.malformedField >= 0) {
      const name = JSON.stringify(scanner.text(scanner.malformedField));
      throw invalidRecord(
        scanner.position,
        `the header has the name ${name}: ${quoteProblem(scanner)}${separatorHint(scanner.recordText(), sep)}`,
      );
    }
    const fields = Array.from({ length: scanner.fieldCount }, (_, at) => (hasNames ? scanner.text(at) : ""));
    return { names: columnNames(fields), fields, dataOffset: hasNames ? scanner.position.offset + 1 : 0 };
  }
  return undefined;
}
