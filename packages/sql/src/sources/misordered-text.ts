/** Notices an inferred column that stays text, although most of it is numbers or dates that sort in another order. */

import { advisedFormatsOf, dateFormatsOf, hasTime, type ValueFormat, valueParser } from "volley/formats";
import { parseIsoDate, showValue } from "volley/internal";

/** A number with a unit, such as 12% or 3 kg. */
const WITH_UNIT = /^(.*\d) ?(?:%| [\p{L}\u00b0]{1,3})$/u;
const PLACEHOLDER = /^(#.*|n\/?a|null|none|nan|-?inf|\\N|[^\p{L}\p{N}]+)$/iu;
const SHORT_YEAR = /^(\d\d?([ ./-])\w+\2)(\d\d)$/;
/** Finding the formats of a date is slow, and a column has few. */
const FORMAT_SEARCHES_MAX = 8;
const LISTED_PLACEHOLDERS_MAX = 5;

/** One way to read a column. It returns what sorts like the value, or undefined for other text. */
type Reading = (text: string) => number | string | undefined;

const MARKS = [".", ","] as const;
const NUMBER_READINGS = MARKS.map((decimal): Reading => {
  const parse = valueParser({ decimal, currency: null });
  return (text) => {
    // Phone numbers have spaces and brackets too.
    const isPhoneNumber = /\d[ )]+\d|^\(\d+\)$/.test(text) && !/[.,\p{Sc}]/u.test(text);
    const plain = isPhoneNumber ? undefined : parse(WITH_UNIT.exec(text)?.[1] ?? text);
    return plain === undefined ? undefined : Number(plain);
  };
});

/**
 * Says why a column is text, if the order of that text is seen to be another than that of its values.
 *
 * @param cells the sampled cells that are neither null nor blank
 * @param nulls the strings of the option `nullValue`
 */
export function misorderedText(cells: readonly string[], nulls: readonly string[] = []): string | undefined {
  const { placeholders = [], filled = [] } = Object.groupBy(cells, (cell) =>
    PLACEHOLDER.test(cell) ? "placeholders" : "filled",
  );
  const [placeholder] = placeholders;
  const missing = [...new Set([...nulls.filter((text) => text !== ""), ...placeholders])].slice(
    0,
    LISTED_PLACEHOLDERS_MAX,
  );
  const ifMissing = `If it is a missing value, pass nullValue: ${JSON.stringify(missing.length > 1 ? missing : missing[0])}`;

  const numbers = firstMisordered(filled, NUMBER_READINGS);
  if (numbers !== undefined) {
    if (placeholder !== undefined)
      return `${showValue(placeholder)} is not a number, and ${numbers.order}. ${ifMissing}`;
    const other = numbers.unread ?? filled.find((text) => !/^[\d.,+-]*$/.test(text));
    if (other !== undefined)
      return `${showValue(other)} is not a number, and ${numbers.order}. Extract the number, and convert it with tryCast`;
    const marks = MARKS.filter((decimal) => fitsAll({ decimal, currency: null }, filled));
    return filled.some((text) => text.includes(","))
      ? `its commas may be those of lists, and ${numbers.order}. If they are numbers, pass ${marks.map((mark) => `decimal: "${mark}"`).join(" or ")}`
      : `its values may be codes or versions, and ${numbers.order}. If they are numbers, cast them`;
  }
  const formats = dayFormatsOf(filled);
  const dates = firstMisordered(filled, dayReadings(formats));
  if (dates === undefined) return undefined;
  if (placeholder !== undefined) return `${showValue(placeholder)} is not a date, and ${dates.order}. ${ifMissing}`;
  if (dates.unread !== undefined)
    return `${showValue(dates.unread)} is not a date, and ${dates.order}. Convert the others with tryToDate`;
  const common = advisedFormatsOf(filled[0] ?? "").filter((format) => fitsAll(format, filled));
  if (common.length === 0)
    return `its dates have no common format, and ${dates.order}. Convert them with tryToDate for each format, and coalesce`;
  const options = common.map((format) => `${hasTime(format) ? "timestampFormat" : "dateFormat"}: "${format}"`);
  const cause = common[0]?.includes("%y") ? "its years have two digits" : "its dates are not in ISO 8601";
  return `${cause}, and ${dates.order}. Pass ${options.join(" or ")}`;
}

function fitsAll(format: ValueFormat, cells: readonly string[]): boolean {
  const parse = valueParser(format);
  return cells.every((text) => parse(text) !== undefined);
}

interface Misorder {
  /** Names two cells that sort otherwise than their values. */
  readonly order: string;
  /** A cell that the reading does not fit. */
  readonly unread: string | undefined;
}

/** Prefers a reading that fits all cells. */
function firstMisordered(cells: readonly string[], readings: readonly Reading[]): Misorder | undefined {
  const found = readings.flatMap((read) => misorderOf(cells, read) ?? []);
  return found.find(({ unread }) => unread === undefined) ?? found[0];
}

/** Returns undefined unless the reading fits over half of the cells. */
function misorderOf(cells: readonly string[], read: Reading): Misorder | undefined {
  const pairs: [text: string, value: number | string][] = [];
  const unread: string[] = [];
  for (const text of cells) {
    const value = /\d/.test(text) ? read(text) : undefined;
    if (value === undefined) unread.push(text);
    else pairs.push([text, value]);
    if (2 * unread.length >= cells.length) return undefined;
  }
  pairs.sort(([a], [b]) => (a < b ? -1 : Number(a > b)));
  const at = pairs.findIndex(([, value], index) => value < (pairs[index - 1]?.[1] ?? value));
  if (at < 0) return undefined;
  return {
    order: `as text ${showValue(pairs[at]?.[0])} is greater than ${showValue(pairs[at - 1]?.[0])}`,
    unread: unread[0],
  };
}

interface DayFormat {
  readonly format: string;
  readonly parse: ReturnType<typeof valueParser>;
  /** The number of cells that have it. */
  readonly count: number;
}

const dayOf = (text: string) => text.replace(/[\sT]\d\d?:\d\d.{0,16}$/, "");

/** Returns the formats of the days among the cells, also with years of two digits, the most frequent first. */
function dayFormatsOf(cells: readonly string[]): DayFormat[] {
  const found: DayFormat[] = [];
  const days = cells.map(dayOf).filter((day) => /\d[ ./,-]+\d\d/.test(day) || SHORT_YEAR.test(day));
  let searches = 0;
  for (const day of days) {
    if (searches === FORMAT_SEARCHES_MAX) break;
    if (parseIsoDate(day) !== undefined || found.some(({ parse }) => parse(day) !== undefined)) continue;
    searches++;
    const inFull = day.replace(SHORT_YEAR, (_, start, _mark, year) => `${start}20${year}`);
    for (const full of dateFormatsOf(inFull)) {
      const format = inFull === day ? full : full.replace("%Y", "%y");
      const parse = valueParser(format);
      found.push({ format, parse, count: days.filter((each) => parse(each) !== undefined).length });
    }
  }
  return found.sort((a, b) => b.count - a.count);
}

/** A day is read in the most frequent format that fits. If two are equally frequent, either may be meant. */
function dayReadings(formats: readonly DayFormat[]): Reading[] {
  return formats
    .filter(({ count }) => count === formats[0]?.count)
    .map((preferred) => (text) => {
      const day = dayOf(text);
      if (parseIsoDate(day) !== undefined) return day;
      return [preferred, ...formats].find(({ parse }) => parse(day) !== undefined)?.parse(day);
    });
}
