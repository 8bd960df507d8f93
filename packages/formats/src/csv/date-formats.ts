/** Dates and times in a `strptime` format. They become ISO 8601, so that one parser checks all dates. */

import { parseIsoDate } from "volley/internal";

const MONTHS = "january february march april may june july august september october november december".split(" ");

/** The directives that the readers of RDDs have. A year has four digits, except in `%y`. */
const DIRECTIVES: Readonly<Record<string, string>> = {
  Y: String.raw`(?<year>\d{4})`,
  y: String.raw`(?<shortYear>\d\d)`,
  m: String.raw`(?<month>\d\d?)`,
  b: `(?<monthName>${MONTHS.map((name) => name.slice(0, 3)).join("|")})`,
  B: `(?<monthName>${MONTHS.join("|")})`,
  d: String.raw`(?<day>\d\d?)`,
  H: String.raw`(?<hour>\d\d?)`,
  I: "(?<hour>1[0-2]|0?[1-9])",
  p: "(?<half>[ap]m)",
  M: String.raw`(?<minute>\d\d?)`,
  S: String.raw`(?<second>\d\d?)`,
  f: String.raw`(?<fraction>\d{1,6})`,
  z: String.raw`(?<zone>Z|[+-]\d\d(?::?\d\d)?)`,
  "%": "%",
};
const DIRECTIVE = /%-?(.?)/g;

export const DIRECTIVE_NAMES = Object.keys(DIRECTIVES).map((letter) => `%${letter}`);

/** Whether `dateParser` takes a format. It must have a year, and no part twice. */
export function isDateFormat(format: string): boolean {
  const parts = Array.from(format.matchAll(DIRECTIVE), ([, letter = ""]) => DIRECTIVES[letter]?.split(">")[0]);
  const named = parts.filter((part) => part !== "%");
  return /%[Yy]/.test(format) && !parts.includes(undefined) && new Set(named).size === named.length;
}

/** Returns a function that gives the ISO text of a valid date in a format, or undefined for other text. */
export function dateParser(format: string): (text: string) => string | undefined {
  const source = format
    .split(/(%-?.)/)
    .map((part, index) => (index % 2 === 1 ? DIRECTIVES[part.at(-1) as string] : part.replace(/\W/g, "\\$&")));
  const pattern = new RegExp(`^${source.join("")}$`, "i");
  return (text) => {
    const parts = pattern.exec(text)?.groups;
    const iso = parts && isoText(parts);
    return iso !== undefined && parseIsoDate(iso) !== undefined ? iso : undefined;
  };
}

function isoText(parts: Readonly<Record<string, string | undefined>>): string {
  const { shortYear, monthName, day = 1, hour, half, minute = 0, second = 0, fraction, zone = "" } = parts;
  const two = (value: string | number) => String(value).padStart(2, "0");
  // As in POSIX, 69 is 1969 and 68 is 2068.
  const { year = Number(shortYear) + (Number(shortYear) < 69 ? 2000 : 1900) } = parts;
  const { month = MONTHS.findIndex((name) => name.startsWith(monthName?.toLowerCase() ?? "")) + 1 } = parts;
  const date = `${year}-${two(month)}-${two(day)}`;
  if (hour === undefined) return date;
  const hours = half === undefined ? hour : (Number(hour) % 12) + (/p/i.test(half) ? 12 : 0);
  return `${date}T${two(hours)}:${two(minute)}:${two(second)}${fraction === undefined ? "" : `.${fraction}`}${zone}`;
}

const DAYS = [
  ...["/", ".", "-"].flatMap((mark) => [`%d${mark}%m${mark}%Y`, `%m${mark}%d${mark}%Y`]),
  "%Y/%m/%d",
  ...["%b", "%B"].flatMap((month) => [`%d ${month} %Y`, `%d-${month}-%Y`, `${month} %d %Y`, `${month} %d, %Y`]),
];
const TIMES = ["", " %H:%M", " %H:%M:%S", " %I:%M %p", " %I:%M:%S %p"];
const MAY_BE_DATE = /^(?:\d\d?[ ./-]\w+[ ./-]\d{4}|\d{4}\/\d\d?\/\d\d?|[a-z]+ \d\d?,? \d{4})(?: \d\d?:.{2,8})?$/i;

/** Returns the usual formats that a text has. Two of them differ in the order of the day and the month. @internal */
export function dateFormatsOf(text: string): string[] {
  if (!MAY_BE_DATE.test(text)) return [];
  const formats = DAYS.flatMap((day) => TIMES.map((time) => day + time));
  return formats.filter((format) => hasTime(format) === text.includes(":") && dateParser(format)(text) !== undefined);
}

/** Like `dateFormatsOf`, but a year may have two digits, and then come first. Readers do not guess these formats. @internal */
export function advisedFormatsOf(text: string): string[] {
  const [, start, mark, rest] = /^(\d\d?([ ./-])\w+\2)(\d\d(?: .*)?)$/.exec(text) ?? [];
  if (start === undefined) return dateFormatsOf(text);
  const yearLast = dateFormatsOf(`${start}20${rest}`).map((format) => format.replace("%Y", "%y"));
  const yearFirst = ["%m", "%b"].flatMap((month) => TIMES.map((time) => `%y${mark}${month}${mark}%d${time}`));
  return [...yearLast, ...yearFirst.filter((format) => dateParser(format)(text) !== undefined)];
}

/** @internal */
export function hasTime(format: string): boolean {
  return /%-?[HI]/.test(format);
}
