import { VolleyError } from "volley";
import type { FileRange, InputFile } from "volley/extend";
import { describeValueAt, nullValueHint, scanFileRange } from "volley/internal";
import { isNumeric, textParser, type ValueType } from "volley/schema";
import { type CsvFindings, NO_FINDINGS, type ValueFormat } from "../base/csv-findings.js";
import { invalidLine, Rejection } from "../read/bad-records.js";
import type { Column, FormatReader, InlineReader, ReadContext } from "../read/format-reader.js";
import { type OpenRange, openRange, restOfFile } from "../read/open-range.js";
import { END } from "../read/pulled-rows.js";
import { type RowBuilder, rowBuilder } from "../read/row-builder.js";
import { TextWindow } from "../read/text-window.js";
import { formatHint, valueParser } from "./column-formats.js";
import { warnOfRepeatedName } from "./column-names.js";
import { nullTexts } from "./csv-characters.js";
import { csvRecords } from "./csv-records.js";
import { CsvScanner, type CsvSyntax } from "./csv-scanner.js";
import { type CsvDescription, type DeclaredColumn, describeCsv } from "./describe-csv.js";
import { withoutFooter } from "./footer.js";
import { requireSameDecimal, type SampleSettings, storedColumns } from "./sample-csv.js";
import { layoutAdvice } from "./titles.js";
import { refuseTotals, UNCHECKED } from "./totals.js";

export interface CsvReadSettings extends SampleSettings, Pick<CsvSyntax, "multiLine"> {}

/** Advice on the layout looks at this much of a file, which every task has fetched anyway. */
const ADVISED_BYTES = 8 << 10;
const TEXT_AFTER_QUOTE = "it has text after its closing quote";

export const csvReader: FormatReader<CsvReadSettings> = {
  *read(given, context, settings) {
    const opened = openRange(given, settings.encoding);
    let window: TextWindow | undefined;
    try {
      if (opened.text.isTranscoded && !opened.isFirst) return;
      const range = opened.text.isTranscoded ? restOfFile(given.file) : given;
      const start = startReading(opened, range.file, context, settings);
      if (start === undefined) return;
      if (start instanceof Rejection) return rejectRange(opened, range, start, context, settings);
      const { description, names, build, checked, head } = start;
      if (context.type === undefined) warnOfRepeatedName(description.fields, names);
      const readFrom = (offset: number) => withoutFooter(checked(opened.readFrom(offset)), description.footer);
      const { encoding } = settings;
      window = new TextWindow(range, {
        encoding,
        firstRecord: description.dataStart,
        readFrom,
        isLocal: opened.isLocal,
      });
      const scanner = new CsvScanner(window, { ...settings, ...description.quoting }, context.badRecords.isComplete);
      const advice = () =>
        layoutAdvice([...csvRecords(head.replace(/[^\r\n]*$/, ""), description.quoting)], description.first?.row ?? 0);
      const width = description.first?.fields.length ?? 0;
      const shortSchema = `The schema has ${names.length} columns, but the first line has ${width} fields. Without a header, it needs a column for each.`;
      const hint = (reason: string) =>
        nullValueHint(reason) +
        formatHint(reason) +
        (/^expected \d+ fields/.test(reason) ? `\n${width > names.length ? shortSchema : advice()}` : "");
      const textOf = () => scanner.recordText();
      window.showProgress(range);
      context.showPosition?.(() => scanner.position);
      yield () => {
        while (scanner.next()) {
          // In a file with one column, a blank line is a null.
          if (scanner.isBlankLine && names.length > 1) continue;
          const row = scanner.damage ?? syntaxProblem(scanner, names) ?? build(scanner);
          if (!(row instanceof Rejection)) return row;
          context.badRecords.report(scanner.position, row, textOf, hint);
        }
        return END;
      };
    } finally {
      window?.close();
      opened.close();
    }
  },

  describe(file, settings) {
    const opened = openRange({ file, start: 0, length: Math.min(file.size, 1 << 12) }, settings.encoding);
    try {
      const description = describeCsv(opened.text, file, settings, undefined);
      if (settings.header) requireClosedQuotes(description, file);
      return description.first && description.names.map((name) => ({ name, type: "string" }));
    } finally {
      opened.close();
    }
  },
};

/** Returns the columns of a schema, as far as they matter for the description of a file. */
export function declaredColumns(type: ValueType | undefined): DeclaredColumn[] | undefined {
  if (type?.kind !== "struct") return undefined;
  return type.fields.map(({ name, type }) => ({ name, isRequired: type.isOptional !== true, kind: kindOf(type) }));
}

function kindOf(type: ValueType): DeclaredColumn["kind"] {
  if (textParser(type) === undefined || type.allowsString === true) return undefined;
  if (type.kind === "date") return "date";
  return isNumeric(type.kind) || type.kind === "bigint" || type.kind === "decimal" ? "number" : "other";
}

/** In a task, follows the quotes of a range with the separator of its own file. @internal */
export function scanCsvRange(
  settings: SampleSettings & { readonly allowsSpaces?: boolean },
  declared: readonly DeclaredColumn[] | undefined,
  range: FileRange,
): ReturnType<typeof scanFileRange> {
  const { file } = range;
  const opened = openRange({ file, start: 0, length: Math.min(file.size, 1 << 12) }, settings.encoding);
  let found = { sep: settings.sep, start: opened.text.start };
  try {
    const { quoting, dataStart } = describeCsv(opened.text, file, settings, declared && storedColumns(file, declared));
    found = { sep: quoting.sep, start: dataStart };
  } catch (error) {
    // The task that reads the file reports it.
    if (!VolleyError.is(error, "INVALID_DATA")) throw error;
  } finally {
    opened.close();
  }
  return scanFileRange({ ...settings, sep: found.sep }, range, found.start);
}

/** Returns undefined for an empty file. A stream must get past a wrong header, so it gets a `Rejection` and not an error. */
function startReading(opened: OpenRange, file: InputFile, context: ReadContext, settings: CsvReadSettings) {
  const { text, isFirst } = opened;
  const { badRecords, findings = NO_FINDINGS } = context;
  try {
    const all = declaredColumns(context.type);
    const declared = all && storedColumns(file, all);
    const description = describeCsv(text, file, settings, declared);
    const byPosition = settings.header ? undefined : declared?.map(({ name }) => name);
    if (description.first === undefined && (byPosition === undefined || settings.skip)) return undefined;
    if (settings.header) requireClosedQuotes(description, file);
    const checksTotals = settings.footer === undefined && (isFirst || badRecords.isComplete);
    const totals = { rejected: badRecords.areSkipped ? declared : [], isEager: badRecords.isComplete };
    const checked = checksTotals ? refuseTotals(text, file, description, totals) : UNCHECKED;
    const head = text.bytes.first(ADVISED_BYTES).toString("utf8", description.start);
    if (settings.decimal === undefined && declared?.some(({ kind }) => kind === "number"))
      requireSameDecimal(text, file, description, findings);
    const names = byPosition ?? description.names;
    return { description, names, checked, head, build: csvRowBuilder(file, names, context, findings, settings) };
  } catch (error) {
    if (!badRecords.isComplete || !VolleyError.is(error, "INVALID_DATA")) throw error;
    return new Rejection(error.message);
  }
}

function requireClosedQuotes({ first }: CsvDescription, { path }: InputFile): void {
  if (first?.hasStrayQuote !== true) return;
  const reason = `the header ${JSON.stringify(first.text.slice(0, 100))} has an unclosed quote, or text after a closing quote`;
  throw invalidLine(path, first.line, `${reason}. Check the options sep, quote and escape`);
}

/** Reports every record, including the header, so that the file can be put together again. */
function rejectRange(
  { text, readFrom }: OpenRange,
  range: FileRange,
  rejection: Rejection,
  { badRecords }: ReadContext,
  settings: CsvReadSettings,
): void {
  const window = new TextWindow(range, { encoding: settings.encoding, firstRecord: text.start, readFrom });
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
  { formats }: CsvFindings,
  { nullValue }: CsvReadSettings,
): RowBuilder<CsvScanner> {
  const nullHasDigit = nullTexts(nullValue).some((text) => /\d/.test(text));
  const nameToFormat = new Map(formats);
  const columns = names.map((name, field): Column<CsvScanner> => {
    const format = nameToFormat.get(name);
    return {
      name,
      type: "string",
      isNeverNull: true,
      reader: (type) => fieldReader(field, type, format),
      inline: format === undefined ? (type, isUsed) => inlineReader(field, type, isUsed, nullHasDigit) : undefined,
    };
  });
  return rowBuilder(file, columns, context);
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
  if (scanner.hasFieldCount(names.length)) return undefined;
  // The values of such a line have no names, by which a credential could be hidden.
  return new Rejection(`expected ${names.length} fields, but found ${fieldCount}`);
}

function fieldReader(field: number, type: ValueType, format?: ValueFormat): (scanner: CsvScanner) => unknown {
  const allowsNull = type.isNullable === true || type.isOptional === true;
  const forNull = type.isNullable === true ? null : undefined;
  const parse = inFormat(textParser(type), format);
  if (parse === undefined) return (scanner) => (allowsNull && scanner.isNull(field) ? forNull : scanner.text(field));
  // pandas quotes a missing value if it is the only field, or if all fields are quoted.
  const cannotBeText = type.kind !== "bytes" && type.allowsString !== true;
  if (!isNumeric(type.kind) || format !== undefined)
    return (scanner) => (allowsNull && scanner.isNull(field, cannotBeText) ? forNull : parse(scanner.text(field)));
  return (scanner) =>
    allowsNull && scanner.isNull(field, cannotBeText)
      ? forNull
      : (scanner.shortNumber(field) ?? parse(scanner.text(field)));
}

/** Text in another format stays text, which the schema rejects. A word, such as NaN, has no format. */
function inFormat(
  parse: ReturnType<typeof textParser>,
  format: ValueFormat | undefined,
): ReturnType<typeof textParser> {
  if (parse === undefined || format === undefined) return parse;
  const plainText = valueParser(format);
  return (text) => {
    const plain = plainText(text) ?? (/\d/.test(text) ? undefined : text);
    return plain === undefined ? text : parse(plain);
  };
}

function inlineReader(
  field: number,
  type: ValueType,
  isUsed: boolean,
  nullHasDigit: boolean,
): InlineReader<CsvScanner> | undefined {
  const isText = textParser(type) === undefined;
  if (!isText && !isNumeric(type.kind) && type.kind !== "date") return undefined;
  const parsed = type.kind === "date" ? `record.shortDate(${field}, ${isUsed})` : `record.shortNumber(${field})`;
  const value = isText ? `record.${isUsed ? "text" : "anyText"}(${field})` : parsed;
  // A null without a digit is no number or date, so it reaches `read` anyway.
  const looksForNull = (type.isNullable === true || type.isOptional === true) && (isText || nullHasDigit);
  const read = fieldReader(field, type);
  return {
    // `read` decides what a quoted `nullValue` or a blank field is.
    code: () => (looksForNull ? `record.isNull(${field}, true) ? undefined : ${value}` : value),
    convert: (_, scanner) => read(scanner),
  };
}
