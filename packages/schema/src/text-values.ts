/** The text forms of values in CSV, JSON and directory names. A parser returns its input if the text is not valid. */

import { digitsReporter, exactIsoText, nanosecondsOf, parseIsoDate } from "volley/internal";
import { normalizeDecimal, PRECISION_MAX, unscaledDecimal } from "./decimal.js";
import { localTimeConverter } from "./local-times.js";
import { asTimeClass } from "./stored-times.js";
import { isTemporalTime, temporalIsoText } from "./temporal-columns.js";
import type { ValueType } from "./type.js";
import { bytesOf, isValidDate, kindOf } from "./values.js";

export const NUMBER_TEXT = /^[+-]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?|Infinity|NaN)$/;

/**
 * Matches the numbers of `NUMBER_TEXT` that are inferred as integers, unless `CODE_TEXT` matches them too.
 *
 * @example INTEGER_TEXT.test("-12") // true
 */
export const INTEGER_TEXT = /^[+-]?\d+$/;

/**
 * Matches a number that is never inferred as one, because it would lose a leading zero or the plus of a phone number.
 *
 * @example CODE_TEXT.test("02134") // true
 */
export const CODE_TEXT = /^[+-]?0[0-9]|^[+][0-9]{7,}$/;
const INTEGER = /^[+-]?\d+$/;
/** A double keeps every number of this many digits. */
const DOUBLE_DIGITS = 15;
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
/** pandas writes `True`, and R and spreadsheets write `TRUE`. */
export const BOOLEAN_TEXTS = new Map(
  ["true", "True", "TRUE", "false", "False", "FALSE"].map((text) => [text, /^t/i.test(text)]),
);

const ZONE = /:\d\d(\.\d*)?\s*[^\d\s:.]/;

const TEXT_PARSERS: Partial<Record<ValueType["kind"], (text: string) => unknown>> = {
  number: parseNumber,
  int32: parseInteger,
  safeint: parseInteger,
  // A long id with an exponent or a point has usually been rounded by a spreadsheet.
  bigint: (text) => (INTEGER.test(text) ? BigInt(text) : text),
  boolean: (text) => BOOLEAN_TEXTS.get(text) ?? text,
  bytes: (text) => (text.length % 4 === 0 && BASE64.test(text) ? new Uint8Array(Buffer.from(text, "base64")) : text),
};

/** Returns the function that parses the text of a type, or undefined if the text is used as it is. */
export function textParser(type: ValueType): ((text: string) => unknown) | undefined {
  if (type.kind === "date") {
    const { timeZone, timeClass, column } = type;
    const parse = timeZone === undefined ? parseDate : zonedDateParser(timeZone);
    const report = column === undefined ? undefined : digitsReporter({ column, event: "readExactTime" });
    return (text) => {
      const time = parse(text);
      if (typeof time !== "string" && nanosecondsOf(time) !== 0) report?.();
      return timeClass === undefined ? time : asTimeClass(time, timeClass);
    };
  }
  return type.kind === "decimal" ? (text) => normalizeDecimal(text, type) : TEXT_PARSERS[type.kind];
}

function parseDate(text: string): Date | string {
  return parseIsoDate(text) ?? text;
}

function zonedDateParser(timeZone: string): (text: string) => Date | string {
  const instantAt = localTimeConverter(timeZone);
  return (text) => {
    const date = parseDate(text);
    return typeof date === "string" || ZONE.test(text) ? date : instantAt(date);
  };
}

/** `Number` alone would also accept an empty string, spaces and hexadecimal. */
function parseNumber(text: string): number | bigint | string {
  if (!NUMBER_TEXT.test(text)) return text;
  const number = Number(text);
  return Math.abs(number) > Number.MAX_SAFE_INTEGER && INTEGER.test(text) ? numberOfDigits(BigInt(text)) : number;
}

/** Also accepts `7.0` and `1e2`, which is how pandas and R write some integers. */
function exactInteger(text: string): bigint | undefined {
  return INTEGER.test(text) ? BigInt(text) : unscaledDecimal(text, PRECISION_MAX, 0);
}

/** Rejects a fraction that is too small for a double to keep. The schema rejects the others. */
function parseInteger(text: string): number | bigint | string {
  const number = parseNumber(text);
  const mayBeRounded = text.length > DOUBLE_DIGITS || (number === 0 && text !== "0");
  return mayBeRounded && Number.isInteger(number) && exactInteger(text) === undefined ? text : number;
}

/** Converts an integer to a number if that is exact, and otherwise returns it unchanged. */
export function exactNumber(value: bigint): number | bigint {
  const number = Number(value);
  if (Math.abs(number) <= Number.MAX_SAFE_INTEGER) return number;
  return Number.isFinite(number) && BigInt(number) === value ? number : value;
}

/** Like `exactNumber`, for an integer from text. Writers print the shortest digits of a double, which are not exact. */
export function numberOfDigits(value: bigint): number | bigint {
  return String(Number(value)) === String(value) ? Number(value) : exactNumber(value);
}

/** Returns the text that CSV holds for a scalar that is not null, or undefined if the value has no text form. */
export function formatScalar(value: unknown): string | undefined {
  switch (kindOf(value)) {
    case "string":
      return value as string;
    case "number":
      return Object.is(value, -0) ? "-0" : String(value);
    case "bigint":
    case "boolean":
      return String(value);
    case "date":
      if (isValidDate(value)) return exactIsoText(value);
      return isTemporalTime(value) ? temporalIsoText(value) : undefined;
    case "bytes":
      return Buffer.from(bytesOf(value)!).toString("base64");
    default:
      return undefined;
  }
}
