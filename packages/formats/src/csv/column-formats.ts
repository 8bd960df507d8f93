/**
 * Finds how each column of CSV files writes its numbers or dates, from a sample of its values. Plain numbers and ISO 8601
 * win wherever they fit. Otherwise a column takes the one format that fits all values, or has a doubt.
 */

import { parseIsoDate, showValue } from "volley/internal";
import { NUMBER_TEXT } from "volley/schema";
import type { NumberFormat, ValueFormat } from "../base/csv-findings.js";
import { dateFormatsOf, dateParser, hasTime } from "./date-formats.js";
import { CURRENCY, numberParser } from "./number-formats.js";

/** @internal */
export interface SampledColumn {
  readonly name: string;
  /** Its distinct values, without nulls. */
  readonly values: readonly string[];
  /** What the schema declares. Other columns only show the file's habits, unless their types are inferred. */
  readonly kind: "number" | "date" | undefined;
  /** Whether the schema declares it as text. Its 1,2 may then be a list. */
  readonly isText?: boolean | undefined;
}

/** @internal */
export interface FormatOptions {
  readonly decimal?: NumberFormat["decimal"] | undefined;
  readonly dateFormat?: string | undefined;
  readonly timestampFormat?: string | undefined;
}

/** `doubt` says why the column can be read in two ways, and names the option. @internal */
export type Finding = { readonly format: ValueFormat; readonly doubt?: undefined } | { readonly doubt: string };

/** Returns a function that gives the plain text of a value in a format, or undefined if it has another. @internal */
export function valueParser(format: ValueFormat): (text: string) => string | undefined {
  return typeof format === "string" ? dateParser(format) : numberParser(format);
}

/**
 * Returns the findings by the names of their columns. A column without one is plain.
 *
 * @param known the formats that a stream has found in earlier files, by name
 * @internal
 */
export function findFormats(
  columns: readonly SampledColumn[],
  sep: string,
  options: FormatOptions,
  known: ReadonlyMap<string, ValueFormat> = new Map(),
): Map<string, Finding> {
  const numbers = columns.flatMap((column) => (column.kind === "date" ? [] : (numbersOf(column, sep, options) ?? [])));
  const marks = new Set(numbers.flatMap(({ shows }) => shows ?? []));
  const knownMarks = [...known.values()].flatMap((format) => (typeof format === "string" ? [] : format.decimal));
  for (const mark of knownMarks) marks.add(mark);
  // A comma that only a column of text shows may be that of a list, which leaves both marks possible.
  const provesComma = (column: Numbers) => column.shows === "," && (!column.isText || isAmount(column));
  if (marks.has(",") && !knownMarks.includes(",") && !numbers.some(provesComma)) marks.add(".");
  const dates = columns.flatMap((column) => (column.kind === "number" ? [] : (datesOf(column) ?? [])));
  const stated = [options.dateFormat, options.timestampFormat];
  const settled = [...stated, ...known.values(), ...dates.map(({ formats }) => formats.length === 1 && formats[0])];
  const days = new Set(settled.flatMap((format) => (typeof format === "string" ? dayPart(format) : [])));
  const findings = new Map<string, Finding | undefined>([
    ...numbers.map((column) => [column.name, numberFinding(column, marks, sep, options.decimal)] as const),
    ...dates.map((column) => [column.name, dateFinding(column, days)] as const),
  ]);
  for (const [name, format] of known) {
    if (typeof format === "string" || options.decimal === undefined) findings.set(name, { format });
  }
  return new Map([...findings].flatMap(([name, finding]) => (finding === undefined ? [] : [[name, finding]])));
}

interface Numbers extends SampledColumn {
  readonly isPlain: boolean;
  readonly currency: string;
  /** The decimal marks with which all values are numbers. */
  readonly fits: readonly NumberFormat["decimal"][];
  /** The decimal mark that the values prove. */
  readonly shows: NumberFormat["decimal"] | undefined;
}

const MARKS = [".", ","] as const;
const ANY_NUMBER = MARKS.map((decimal) => numberParser({ decimal, currency: null }));
const isAnyNumber = (value: string) =>
  NUMBER_TEXT.test(value) || ANY_NUMBER.some((parse) => parse(value) !== undefined);

function numbersOf(column: SampledColumn, sep: string, { decimal }: FormatOptions): Numbers | undefined {
  const isDeclared = column.kind === "number";
  const isPlain = column.values.every((value) => NUMBER_TEXT.test(value));
  // Between commas, nothing can change what a plain number means.
  if (isPlain && sep === "," && decimal === undefined) return undefined;
  if (!isPlain && !isDeclared && !column.values.every(isAnyNumber)) return undefined;
  // In a declared column, any other value is a bad record.
  const values = column.values.filter((value) => /\d/.test(value) && (isPlain || isAnyNumber(value)));
  // Phone numbers and footnotes have spaces, brackets and hyphens too.
  if (
    !isPlain &&
    !isDeclared &&
    !values.some((value) => /[.,\u2212]|^ +\d+$|^\d+ +$/.test(value) || CURRENCY.test(value))
  )
    return undefined;
  const currency = isPlain ? "" : (CURRENCY.exec(values.join(" "))?.[0] ?? "");
  const fits = MARKS.filter((mark) => {
    const parse = numberParser({ decimal: mark, currency });
    return values.every((value) => parse(value) !== undefined);
  });
  const [only] = fits.length === 1 ? fits : [];
  // Without a decimal mark, 1.234.567 may be a version or an address.
  const shows = isDeclared || values.some((value) => only !== undefined && value.includes(only)) ? only : undefined;
  return { ...column, values, isPlain: values.every((value) => NUMBER_TEXT.test(value)), currency, fits, shows };
}

/** `marks` are the decimal marks that the columns of the file prove. Returns undefined for a column that needs no format. */
function numberFinding(
  column: Numbers,
  marks: ReadonlySet<NumberFormat["decimal"]>,
  sep: string,
  stated: NumberFormat["decimal"] | undefined,
): Finding | undefined {
  const { values, kind, currency, fits } = column;
  if (stated !== undefined) {
    const applies = kind === "number" || (values.length > 0 && fits.includes(stated));
    return applies ? { format: { decimal: stated, currency: currency || null } } : undefined;
  }
  if (fits.length === 0) return undefined;
  const example = values.find((value) => /[.,]/.test(value));
  const hasMarks = example !== undefined;
  const mark =
    sep === "," || !marks.has(",")
      ? markAmongPoints(column, sep === "," || marks.has(".") || !hasMarks)
      : markAmongCommas(column, marks.has("."), hasMarks);
  if (mark !== "ambiguous") return mark && { format: { decimal: mark, currency } };
  return {
    doubt: `${showValue(example)} can be read in two ways. Pass decimal: "," if a comma is the decimal mark, or decimal: "." if a point is`,
  };
}

type FoundMark = NumberFormat["decimal"] | "ambiguous" | undefined;

/** For a file without decimal commas. `1,234` is 1234 if the point `isSettled`, as by commas between the fields. */
function markAmongPoints({ isPlain, fits, shows }: Numbers, isSettled: boolean): FoundMark {
  if (isPlain) return undefined;
  if (!fits.includes(".")) return shows === "," ? "ambiguous" : undefined;
  return isSettled ? "." : "ambiguous";
}

/** For a file in which some column has decimal commas, so that `1.234` is 1234, unless the file also `hasPoints`. */
function markAmongCommas(column: Numbers, hasPoints: boolean, hasMarks: boolean): FoundMark {
  const { values, kind, isPlain, fits, shows } = column;
  if (!fits.includes(",")) return isPlain ? undefined : ".";
  if (values.length === 0) return kind === "number" ? "," : undefined;
  if (!hasPoints) return ",";
  if (!hasMarks) return isPlain ? undefined : ",";
  // The file has both marks, so 1,2 may be a list.
  return shows === "," && (kind === "number" || isAmount(column)) ? "," : "ambiguous";
}

/** Whether values with a comma cannot be lists. */
function isAmount({ currency, values }: Pick<Numbers, "currency" | "values">): boolean {
  return currency !== "" || values.some((value) => /\..*,/.test(value));
}

interface Dates extends SampledColumn {
  /** The formats that all values have. */
  readonly formats: readonly string[];
}

function datesOf(column: SampledColumn): Dates | undefined {
  const isDeclared = column.kind === "date";
  if (isDeclared && column.values.some((value) => parseIsoDate(value) !== undefined)) return undefined;
  const example = isDeclared ? column.values.find((value) => dateFormatsOf(value).length > 0) : column.values[0];
  const counts = dateFormatsOf(example ?? "").map((format) => {
    const parse = dateParser(format);
    return { format, count: column.values.filter((value) => parse(value) !== undefined).length };
  });
  // In a declared column, any other value is a bad record.
  const needed = isDeclared ? Math.max(...counts.map(({ count }) => count)) : column.values.length;
  const formats = counts.filter(({ count }) => count === needed).map(({ format }) => format);
  // May is both a short and a long name.
  return formats.length === 0
    ? undefined
    : { ...column, formats: /%b/i.test(formats.join()) ? formats.slice(0, 1) : formats };
}

const dayPart = (format: string) => format.replaceAll("%-", "%").split(" ")[0] as string;

/** `days` are the orders of day and month that other columns prove. */
function dateFinding({ values, formats }: Dates, days: ReadonlySet<string>): Finding {
  const [format, other] = formats.length === 1 ? formats : formats.filter((each) => days.has(dayPart(each)));
  if (format !== undefined && other === undefined) return { format };
  const options = formats.map((each) => `${hasTime(each) ? "timestampFormat" : "dateFormat"}: ${JSON.stringify(each)}`);
  return {
    doubt: `in ${showValue(values[0])}, either the day or the month may come first. Pass ${options.join(" or ")}`,
  };
}

/** Returns a line that names the option for the value that an error quotes, if that is a number or a date in some format. @internal */
export function formatHint(message: string): string {
  const value = /has the value "([^"]*)"/.exec(message)?.[1] ?? "";
  const dates = dateFormatsOf(value).map((format) => JSON.stringify(format));
  if (dates.length > 0)
    return `\nFor dates in this form, pass ${value.includes(":") ? "timestampFormat" : "dateFormat"}: ${dates.join(" or ")}.`;
  const marks = MARKS.filter((_, at) => ANY_NUMBER[at]?.(value) !== undefined).map((mark) => `decimal: "${mark}"`);
  const isWhole = /^[+-]?\d+$/.test(value);
  const isNumberError =
    /expected a number|not of type (DOUBLE|FLOAT|DECIMAL)/.test(message) || !NUMBER_TEXT.test(value);
  return marks.length === 0 || isWhole || !isNumberError
    ? ""
    : `\nFor numbers in this form, pass ${marks.join(" or ")}.`;
}
