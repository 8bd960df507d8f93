/** Parses decimal numbers directly from bytes. */

const MINUS = 45;
const POINT = 46;
const ZERO = 48;

/**
 * Up to this many digits, both the integer and the power of ten are exact, so their quotient is rounded only once, as
 * ECMAScript requires.
 */
const DIGITS_MAX = 15;
const POWERS = Float64Array.from({ length: DIGITS_MAX + 1 }, (_, exponent) => 10 ** exponent);

/**
 * Parses plain decimals such as `12` and `-3.50`. Returns NaN for anything else, including other valid numbers (`1e3`,
 * ` 7`, `.5`, or more digits than a double holds).
 */
function parseDecimal(bytes: Uint8Array, start: number, end: number): number {
  const isNegative = bytes[start] === MINUS;
  const first = isNegative ? start + 1 : start;
  // Allow one extra character for the decimal point.
  if (end - first > DIGITS_MAX + 1 || end <= first) return Number.NaN;
  let value = 0;
  let at = first;
  for (; at < end; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit < 0 || digit > 9) break;
    value = value * 10 + digit;
  }
  if (at === first) return Number.NaN;
  if (at < end) {
    if (bytes[at] !== POINT || at + 1 === end) return Number.NaN;
    const fraction = at + 1;
    for (at = fraction; at < end; at++) {
      const digit = bytes[at]! - ZERO;
      if (digit < 0 || digit > 9) return Number.NaN;
      value = value * 10 + digit;
    }
    value /= POWERS[end - fraction]!;
  } else if (end - first > DIGITS_MAX) return Number.NaN;
  return isNegative ? -value : value;
}

/** A function that converts a string to a number. */
export type ToNumber = (text: string | undefined, radix?: number) => number;

/** The built-in parsers, captured before any user code runs. */
export const builtinNumber = Number as ToNumber;
const builtinParseFloat = Number.parseFloat as ToNumber;
const builtinParseInt = Number.parseInt as ToNumber;

/** Returns the result of `toNumber` for a plain decimal, or NaN if the caller must invoke `toNumber` itself. */
export function parseNumber(bytes: Uint8Array, start: number, end: number, toNumber: ToNumber): number {
  if (toNumber === builtinNumber || toNumber === builtinParseFloat) return parseDecimal(bytes, start, end);
  return toNumber === builtinParseInt ? Math.trunc(parseDecimal(bytes, start, end)) : Number.NaN;
}
