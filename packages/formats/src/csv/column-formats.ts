/**
 * Finds how each column of CSV files writes its numbers or dates, from a sample of its values. A column's own spelling decides.
 * If that has two readings, the column has a doubt. `1.250` and `1,234` are English, unless another column shows a decimal comma:
 * between semicolons that settles the file, as Excel writes it, and otherwise it raises a doubt. Semicolons alone raise one for
 * `1,234` and `1.250 €`, but not for a plain `1.250`.
 */

import { parseIsoDate, showValue } from "volley/internal";
import { NUMBER_TEXT } from "volley/schema";
import type { NumberFormat, ValueFormat } from "../base/csv-findings.js";
import { advisedFormatsOf, dateFormatsOf, dateParser, hasTime } from "./date-formats.js";
import { CURRENCY, numberParser } from "./number-formats.js";

/** @internal */
export interface SampledColumn {
  readonly name: string;
  /** Its distinct values, without nulls. */
  readonly values: readonly string[];
  /** What the schema declares. */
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

/** @internal */
export interface Finding {
  /** With a doubt, one of the two readings. */
  readonly format: ValueFormat;
  /** Set if the column has two readings. It shows some values, and names the option. */
  readonly doubt?: string;
}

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
  const knownMarks = [...known.values()].flatMap((format) => (typeof format === "string" ? [] : format.decimal));
  const isPlain = ({ values }: SampledColumn) => values.every((value) => NUMBER_TEXT.test(value));
  const { plain = [], others = [] } = Object.groupBy(
    columns.filter(({ kind }) => kind !== "date"),
    (column) => (isPlain(column) ? "plain" : "others"),
  );
  const numbers = others.flatMap((column) => numbersOf(column) ?? []);
  const withCommas = numbers.filter(({ shows }) => shows === ",");
  const hasCommas = withCommas.length > 0 || knownMarks.includes(",");
  // Nothing else can change what a plain number means.
  if (hasCommas || options.decimal !== undefined) numbers.push(...plain.flatMap((column) => numbersOf(column) ?? []));
  const hasPoints = numbers.some(({ shows }) => shows === ".") || knownMarks.includes(".");
  const hasOnlyLists = !knownMarks.includes(",") && withCommas.every((column) => column.isText && !isAmount(column));
  const isSettled = hasCommas && sep === ";" && !hasPoints && !hasOnlyLists;
  const dates = columns.flatMap((column) => (column.kind === "number" ? [] : (datesOf(column) ?? [])));
  const findings = new Map<string, Finding | undefined>([
    ...numbers.map((column) => [column.name, numberFinding(column, { sep, hasCommas, isSettled }, options)] as const),
    ...dates.map((column) => [column.name, dateFinding(column, options)] as const),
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

const EXAMPLES_MAX = 3;
const MARKS = [".", ","] as const;
const ANY_NUMBER = MARKS.map((decimal) => numberParser({ decimal, currency: null }));
const isAnyNumber = (value: string) =>
  NUMBER_TEXT.test(value) || ANY_NUMBER.some((parse) => parse(value) !== undefined);

function numbersOf(column: SampledColumn): Numbers | undefined {
  const isDeclared = column.kind === "number";
  const isPlain = column.values.every((value) => NUMBER_TEXT.test(value));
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

/** What a column's surroundings say about decimal commas. */
interface Surroundings {
  readonly sep: string;
  /** Whether some column shows one. */
  readonly hasCommas: boolean;
  /** Whether all columns have them. */
  readonly isSettled: boolean;
}

/** Returns undefined for a column that is plain, or that stays text. */
function numberFinding(
  column: Numbers,
  { sep, hasCommas, isSettled }: Surroundings,
  { decimal: stated }: FormatOptions,
): Finding | undefined {
  const { values, kind, currency, fits, shows, isPlain } = column;
  const isDeclared = kind === "number";
  if (!isDeclared && values.length === 0) return undefined;
  if (stated !== undefined)
    return isDeclared || fits.includes(stated)
      ? { format: { decimal: stated, currency: currency || null } }
      : undefined;
  const withComma = { format: { decimal: ",", currency } } as const;
  const english = isPlain ? undefined : ({ format: { decimal: ".", currency } } as const);
  if (!fits.includes(",")) return fits.length > 0 ? english : undefined;
  if (isSettled) return withComma;
  const marked = values.filter((value) => /[.,]/.test(value));
  const doubt = `${examples(marked)} can be read in two ways. Pass decimal: "," if a comma is the decimal mark, or decimal: "." if a point is`;
  const mayHaveComma = hasCommas || (sep === ";" && !isPlain);
  if (fits.includes(".")) return mayHaveComma && marked.length > 0 ? { ...withComma, doubt } : english;
  if (shows === "," && (sep === ";" || isAmount(column))) return withComma;
  // 12,5 may also be a list, and between commas a mistyped thousand.
  if (!isDeclared) return undefined;
  return sep === "," ? { ...withComma, doubt } : withComma;
}

function examples(values: readonly string[]): string {
  return values
    .slice(0, EXAMPLES_MAX)
    .map((value) => showValue(value))
    .join(", ");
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

/** Either option states the order of the day and the month, for dates and for times. */
function dateFinding({ values, formats }: Dates, { dateFormat, timestampFormat }: FormatOptions): Finding {
  const [first = ""] = formats;
  const statedDays = [dateFormat ?? [], timestampFormat ?? []].flat().map(dayPart);
  const [format, other] = formats.length === 1 ? formats : formats.filter((each) => statedDays.includes(dayPart(each)));
  if (format !== undefined && other === undefined) return { format };
  const options = formats.map((each) => `${hasTime(each) ? "timestampFormat" : "dateFormat"}: ${JSON.stringify(each)}`);
  const doubt = `in ${examples(values)}, either the day or the month may come first. Pass ${options.join(" or ")}`;
  return { format: first, doubt };
}

/** Returns a line that names the option for the value that an error quotes, if that is a number or a date in some format. @internal */
export function formatHint(message: string): string {
  const value = /has the value "([^"]*)"/.exec(message)?.[1] ?? "";
  const dates = advisedFormatsOf(value).map((format) => JSON.stringify(format));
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
