/**
 * PostgreSQL rounds or truncates some values to fit their column, and ignores the offset in the text of a timestamp without
 * a time zone. These formatters apply the rules of the Parquet writer instead: a value is stored exactly, or is rejected.
 */

import { dateOfNanoseconds, exactIsoText } from "volley/internal";
import { asStoredDate, isValidDate, tickOf, ticksOfTime, unscaledDecimal } from "volley/schema";

/** Takes a value and its text, and returns the text to store. Throws TypeError if the column would change the value. */
export type ExactFormatter = (value: unknown, text: string) => string;

const MICROSECOND_DIGITS = 6;
const NAME_BYTES_MAX = 63;
const DECIMAL = /^[+-]?(?=\.?\d)(\d*)\.?(\d*)(?:e[+-]?\d+)?$/i;
const TIME_OF_DAY = /^\d\d?:\d\d(:\d\d(\.\d+)?)?( ?[AP]M)?/i;
/** A numeric offset other than zero, or a zone other than UTC, after a time of day. */
const NONZERO_OFFSET = /:\d\d(?:\.\d+)? *(?:[+-][\d:]*[1-9]|(?!(?:Z|UTC|GMT|[AP]M|BC|AD)\b)[A-Z])/i;
const INTERVAL_UNITS = ["year", "mon", "day", "hour", "min", "sec"];
/** The limit of `toExponential`. */
const DIGITS_MAX = 101;

/** Returns undefined for a type whose input PostgreSQL rejects itself if it does not fit. */
export function exactFormatter(type: string): ExactFormatter | undefined {
  const [size, scale = 0] = /\(([\d,-]+)\)/.exec(type)?.[1]?.split(",").map(Number) ?? [];
  const digits = size ?? MICROSECOND_DIGITS;
  const checking =
    (fits: (text: string, value: unknown) => boolean, hint = ""): ExactFormatter =>
    (value, text) => {
      if (fits(text, value)) return text;
      throw inexact(type, hint);
    };
  const hasFewDigits = (text: string) => (/:\d\d\.(\d*[1-9])/.exec(text)?.[1]?.length ?? 0) <= digits;
  const hasFewDigitsEach = (text: string) => text.split(",").every(hasFewDigits);
  if (/^interval(?:$|[ (])/.test(type)) return checking((text) => fitsInterval(text, type, digits));
  switch (type.replace(/\(.*\)/, "")) {
    case "date":
      return timeFormatter(type, tickOf("date"), " (a Date must be at midnight UTC)");
    case "timestamp":
    case "timestamp without time zone":
    case "timestamp with time zone":
      return timeFormatter(type, 10n ** BigInt(9 - digits), "");
    case "time without time zone":
      return checking((text) => text.replace(TIME_OF_DAY, "") === "" && hasFewDigits(text));
    case "time with time zone":
      return checking((text) => TIME_OF_DAY.test(text) && hasFewDigits(text));
    case "numeric":
      if (size === undefined) return undefined;
      return checking(
        (text) => text === "NaN" || unscaledDecimal(text.trim(), size, scale) !== undefined,
        " (round it first, for example with toFixed)",
      );
    case "real":
      return checking((text, value) => keepsDigits(text, value, Math.fround(Number(text))), " (see Math.fround)");
    case "double precision":
      return checking((text, value) => keepsDigits(text, value, Number(text)));
    case "character":
    case "character varying":
      // PostgreSQL would drop spaces at the end of a text that is too long.
      return size === undefined ? undefined : checking((text) => text.length <= size || [...text].length <= size);
    case "money":
      // The server's locale decides the number of decimals, which is two for most currencies.
      return checking((text) => !/\.\d{2}0*[1-9]/.test(text), " (round it to two decimals first)");
    case "tsrange":
    case "tsmultirange":
      return checking((text) => hasFewDigitsEach(text) && !NONZERO_OFFSET.test(text), " (write the bounds in UTC)");
    case "tstzrange":
    case "tstzmultirange":
      return checking(hasFewDigitsEach);
    case "daterange":
    case "datemultirange":
      return checking(
        (text) => !/\d:\d/.test(text.replace(/00:00(?::00(?:\.0+)?)?(?:\+00:00)?/g, "")),
        " (a bound has a time of day)",
      );
    case '"char"':
      return checking((text) => Buffer.byteLength(text) <= 1 || /^\\[0-3][0-7]{2}$/.test(text));
    case "name":
      return checking((text) => Buffer.byteLength(text) <= NAME_BYTES_MAX);
    default:
      return undefined;
  }
}

function inexact(type: string, hint: string): TypeError {
  return new TypeError(`its column has the type ${type}, which cannot hold that exactly${hint}`);
}

/**
 * PostgreSQL drops the units after the last one of a type such as `interval day`, and rounds the seconds. For such a type,
 * only text that can be checked fits: ISO 8601, or units and a time as in PostgreSQL's own output.
 */
function fitsInterval(text: string, type: string, digits: number): boolean {
  const last = INTERVAL_UNITS.findLastIndex((unit) => type.includes(unit));
  const fractionDigits = (amount: string) => /\.(\d*[1-9])/.exec(amount)?.[1]?.length ?? 0;
  if (/^-?infinity$/i.test(text)) return true;
  if ((last < 0 || INTERVAL_UNITS[last] === "sec") && digits === MICROSECOND_DIGITS)
    return fractionDigits(/\.\d+\s*(?:s|$)/i.exec(text)?.[0] ?? "") <= digits;
  const lower = text.trim().toLowerCase();
  const [, date, time = ""] = /^p([^t]*)(?:t(.*))?$/.exec(lower) ?? [];
  const spell = (iso: string, units: string[]) =>
    iso.replace(/[a-z]/g, (letter) => ` ${units.find((unit) => unit.startsWith(letter)) ?? "?"} `);
  const words =
    date === undefined
      ? lower.replace(
          /(\d+):(\d\d)(?::([\d.]+))?(?![\d.])/,
          (_, hours, minutes, seconds = 0) => `${hours} hour ${minutes} min ${seconds} sec`,
        )
      : spell(date, INTERVAL_UNITS.slice(0, 3)) + spell(time, INTERVAL_UNITS.slice(3));
  const part = /[+-]?(\d+(?:\.\d+)?) *(year|mon|day|hour|min|sec)[a-z]*/g;
  return (
    words.replace(part, "").trim() === "" &&
    [...words.matchAll(part)].every(
      ([, amount, unit]) =>
        Number(amount) === 0 ||
        ((last < 0 || INTERVAL_UNITS.indexOf(unit!) <= last) &&
          fractionDigits(amount!) <= (unit === "sec" ? digits : 0)),
    )
  );
}

/** Whether a float has all digits of the text. A `real` is read as its shortest text, so 0.1 must fit. */
function keepsDigits(text: string, value: unknown, stored: number): boolean {
  if (stored === value || String(stored) === text) return true;
  const [, whole, fraction] = DECIMAL.exec(text.trim()) ?? [];
  const digits = `${whole ?? ""}${fraction ?? ""}`.replace(/^0+|0+$/g, "");
  if (digits === "") return true;
  return digits.length <= DIGITS_MAX && stored.toExponential(digits.length - 1).replace(/^-|\.|e.*/g, "") === digits;
}

/** Text with an offset is converted to UTC, which is how a column without a time zone is read. */
function timeFormatter(type: string, tick: bigint, hint: string): ExactFormatter {
  return (value, text) => {
    if (/^-?infinity$/i.test(text)) return text;
    const time = typeof value === "string" ? withIsoYear(value) : value;
    const ticks = ticksOfTime(time, tick);
    if (ticks !== undefined) return formatDate(dateOfNanoseconds(ticks * tick));
    if (ticksOfTime(time, 1n) !== undefined) throw inexact(type, hint);
    throw new TypeError(`its column has the type ${type}, which needs a Date or text in ISO 8601`);
  };
}

/** PostgreSQL's own text has years of more than four digits without a sign, and years BC. */
function withIsoYear(text: string): string {
  const [, year, rest, era] = /^(\d{4,6})(-.*?)( BC)?$/.exec(text) ?? [];
  if (year === undefined) return text;
  const number = era === undefined ? Number(year) : 1 - Number(year);
  return `${number < 0 ? "-" : "+"}${String(Math.abs(number)).padStart(6, "0")}${rest}`;
}

/** Formats a Date or a Temporal value. */
export function formatDate(time: unknown): string {
  const date = asStoredDate(time);
  if (!isValidDate(date)) throw new TypeError("the Date is invalid");
  const year = date.getUTCFullYear();
  const afterYear = exactIsoText(date).replace(/^[+-]?\d+/, "");
  return `${String(year > 0 ? year : 1 - year).padStart(4, "0")}${afterYear}${year > 0 ? "" : " BC"}`;
}
