/** Parses ISO 8601 dates. `Date.parse` would use the local zone, accept February 30, and guess at other formats. */

import { exactDate } from "../values/exact-dates.js";

/** It only validates. Reading the digits by position is several times faster than capturing them. */
export const ISO_DATE =
  /^(?:\d{4}|[+-]\d{6})-\d\d-\d\d(?:[T ]\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d(?::?\d\d)?)?)?$/;
const ZERO = 48;
const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
/** The Gregorian calendar repeats every 400 years. */
const CYCLE_YEARS = 400;
const CYCLE_MS = 146_097 * DAY_MS;

/** Returns undefined if the text is not a valid date. A time without a zone is UTC. The Date keeps nanoseconds. */
export function parseIsoDate(text: string): Date | undefined {
  if (!ISO_DATE.test(text)) return undefined;
  const hasSign = text[0] === "+" || text[0] === "-";
  const year = hasSign ? Number(text.slice(0, 7)) : twoDigits(text, 0) * 100 + twoDigits(text, 2);
  const monthAt = hasSign ? 8 : 5;
  const month = twoDigits(text, monthAt);
  const day = twoDigits(text, monthAt + 3);
  if (month < 1 || month > 12 || day < 1 || day > daysInMonth(year, month)) return undefined;
  // Date.UTC would read the years 0 to 99 as 1900 to 1999.
  const midnight =
    year < 100 ? Date.UTC(year + CYCLE_YEARS, month - 1, day) - CYCLE_MS : Date.UTC(year, month - 1, day);
  const date = new Date(midnight + (text.length > monthAt + 5 ? timeOfDay(text, monthAt + 6) : 0));
  if (Number.isNaN(date.getTime())) return undefined;
  // The fourth digit of a fraction follows "MM-DDThh:mm:ss.123".
  const digits =
    text.length > monthAt + 18 && text[monthAt + 18] !== "Z" ? /\.\d{3}(\d{1,6})/.exec(text)?.[1] : undefined;
  return digits === undefined ? date : exactDate(date.getTime(), Number(digits.padEnd(6, "0")));
}

/** Returns the milliseconds since midnight UTC, or NaN if a part is out of range. */
function timeOfDay(text: string, start: number): number {
  const hour = twoDigits(text, start);
  const minute = twoDigits(text, start + 3);
  const hasSeconds = text[start + 5] === ":";
  const second = hasSeconds ? twoDigits(text, start + 6) : 0;
  if (hour > 23 || minute > 59 || second > 59) return Number.NaN;
  let at = start + (hasSeconds ? 8 : 5);
  let millisecond = 0;
  if (text[at] === ".") {
    // Digits after the third have the weight 0.
    for (let weight = 100; text.charCodeAt(++at) >= ZERO && text[at] !== "Z"; weight = Math.floor(weight / 10))
      millisecond += weight * (text.charCodeAt(at) - ZERO);
  }
  return (hour * 60 + minute - zoneMinutes(text, at)) * MINUTE_MS + second * 1000 + millisecond;
}

function zoneMinutes(text: string, start: number): number {
  if (start === text.length || text[start] === "Z") return 0;
  const hours = twoDigits(text, start + 1);
  const minutes = text.length > start + 3 ? twoDigits(text, text.length - 2) : 0;
  if (hours > 23 || minutes > 59) return Number.NaN;
  return (text[start] === "-" ? -1 : 1) * (hours * 60 + minutes);
}

function twoDigits(text: string, at: number): number {
  return (text.charCodeAt(at) - ZERO) * 10 + text.charCodeAt(at + 1) - ZERO;
}

function daysInMonth(year: number, month: number): number {
  if (month === 2) return year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 29 : 28;
  return month === 4 || month === 6 || month === 9 || month === 11 ? 30 : 31;
}
