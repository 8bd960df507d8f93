/**
 * Infers the type of text, in a CSV column or in the names of directories. The grammar is that of the zod readers. After a
 * change here, check that types/misread-text.ts lets a scan accept every value of a sample.
 */

import { isChanged } from "volley/formats";
import { parseIsoDate } from "volley/internal";
import { BOOLEAN_TEXTS, CODE_TEXT, INTEGER_TEXT, NUMBER_TEXT, unscaledDecimal } from "volley/schema";
import { decimalOf, INSTANT, type SqlType, scalarType } from "../types/sql-type.js";

export const TEXT = scalarType("VARCHAR");

/** Every type of numbers holds an integer of this many characters. */
const SHORT_NUMBER_LENGTH = 15;
const DATE_LENGTH = 10;
/** What Python, R and databases write for a number that is missing or not finite. It only decides about a warning. */
const PLACEHOLDER = /^(?:[+-]?(?:inf|nan)|n\/?a|null|none|\\N)$/i;

/** The types of numbers in the order of preference, each with the test of whether it holds a number unchanged. */
const NUMBER_TYPES: readonly (readonly [SqlType, (text: string) => boolean])[] = [
  [scalarType("BIGINT"), (text) => INTEGER_TEXT.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text)],
  [scalarType("DOUBLE"), isExactDouble],
  [scalarType("HUGEINT"), (text) => INTEGER_TEXT.test(text) && BigInt.asIntN(128, BigInt(text)) === BigInt(text)],
  [decimalOf({ precision: 38, scale: 18 }), (text) => unscaledDecimal(text, 38, 18) !== undefined],
];

export interface InferredText {
  readonly type: SqlType;
  /** Set if the values look like quantities but stay text. It completes "because". */
  readonly whyText?: string;
}

/** `values` are the distinct values of the sample, without nulls. */
export function inferText(values: readonly string[]): InferredText {
  if (values.length === 0) return { type: TEXT };
  if (values.every((value) => BOOLEAN_TEXTS.has(value))) return { type: scalarType("BOOLEAN") };
  if (values.every((value) => NUMBER_TEXT.test(value.trim()))) return inferNumbers(values);
  if (values.every((value) => /^\d/.test(value) && parseIsoDate(value) !== undefined))
    return { type: timeType(values) };
  const words = values.filter((value) => !NUMBER_TEXT.test(value));
  if (words.length === values.length || !words.every((word) => PLACEHOLDER.test(word))) return { type: TEXT };
  return { type: TEXT, whyText: `"${words[0]}" is neither a number nor the option nullValue` };
}

/** Returns the first type that holds all of these numbers unchanged. */
export function numberType(numbers: readonly string[]): SqlType {
  const unusual = numbers.filter((text) => text.length > SHORT_NUMBER_LENGTH || !INTEGER_TEXT.test(text));
  // Among integers, one beyond 2^53 is an identifier, even if a double happens to hold it.
  const areIntegers = unusual.every((text) => INTEGER_TEXT.test(text));
  return NUMBER_TYPES.find(([{ id }, holds]) => !(areIntegers && id === "DOUBLE") && unusual.every(holds))?.[0] ?? TEXT;
}

function inferNumbers(values: readonly string[]): InferredText {
  const code = values.find((value) => CODE_TEXT.test(value));
  const hasOnlyWords = !values.some((value) => /\d/.test(value));
  if (hasOnlyWords || (code !== undefined && !values.some((value) => /^-|\./.test(value)))) return { type: TEXT };
  if (code !== undefined) return { type: TEXT, whyText: `a number would drop the start of "${code}"` };
  const padded = values.find((value) => value !== value.trim());
  if (padded !== undefined) return { type: TEXT, whyText: `${JSON.stringify(padded)} has white space` };
  if (values.every((value) => /^\+\d+$/.test(value)))
    return { type: TEXT, whyText: `every value begins with a plus, as a dialing code does` };
  const type = numberType(values);
  if (type === TEXT) return { type, whyText: "no type of numbers holds all of its values exactly" };
  const merged = findMerged(values, type);
  if (merged === undefined) return { type };
  return { type: TEXT, whyText: `"${merged[0]}" and "${merged[1]}" would become the same number` };
}

function findMerged(values: readonly string[], { id }: SqlType): [string, string] | undefined {
  const numberToText = new Map<unknown, string>();
  for (const text of values) {
    let number: unknown = Number(text);
    // Rounded measurements often have both 0.0 and -0.0, and a DOUBLE keeps the sign.
    if (Object.is(number, -0)) number = "-0";
    else if (id === "DECIMAL") number = unscaledDecimal(text, 38, 18);
    else if (id !== "DOUBLE" && !Number.isSafeInteger(number)) number = BigInt(text);
    const other = numberToText.get(number);
    if (other !== undefined) return [other, text];
    numberToText.set(number, text);
  }
  return undefined;
}

function isExactDouble(text: string): boolean {
  if (!/\d/.test(text) || (text.length <= SHORT_NUMBER_LENGTH && !/e/i.test(text))) return true;
  const size = Math.abs(Number(text));
  if (INTEGER_TEXT.test(text)) return Number.isSafeInteger(size) || String(size) === text.replace(/^[+-]/, "");
  const underflows = size === 0 && /^[^e]*[1-9]/i.test(text);
  return Number.isFinite(size) && !underflows && !isChanged(text);
}

/** `text` is an ISO date or timestamp. */
function hasZone(text: string): boolean {
  return /[Z+-]/.test(text.slice(DATE_LENGTH));
}

function timeType(values: readonly string[]): SqlType {
  if (values.every((value) => value.length === DATE_LENGTH)) return scalarType("DATE");
  if (values.some((value) => /\.\d{9,}[1-9]/.test(value))) return TEXT;
  const hasNanoseconds = values.some((value) => /\.\d{6,}[1-9]/.test(value));
  // A time with a zone is an instant, also if that zone is UTC.
  if (values.some(hasZone)) return hasNanoseconds ? scalarType("TIMESTAMP_TZ_NS", "TIMESTAMPTZ_NS") : INSTANT;
  return scalarType(hasNanoseconds ? "TIMESTAMP_NS" : "TIMESTAMP");
}
