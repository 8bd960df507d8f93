/** Finds the JSON numbers with a fraction or an exponent whose digits a double does not keep. Parsers round them. */

/** A double keeps all numbers with fewer digits. */
const LONG_NUMBER_LENGTH = 16;
const STRING_OR_NUMBER = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|-?\d[\d.eE+-]*/g;
/** The bytes that can precede a number. The text in a string can look the same. */
const BEFORE_NUMBER = new Set(Array.from(" \t\r\n:,[", (character) => character.charCodeAt(0)));
const IN_EXPONENT = new Set(Array.from("eE+-0123456789", (character) => character.charCodeAt(0)));
const MINUS = 45;
const POINT = 46;
const ZERO = 48;
/** The shortest text of a double has at most this many significant digits. */
export const DOUBLE_DIGITS = 17;
/** Doubles hold these exactly. */
const POWERS_OF_TEN = Array.from({ length: 23 }, (_, exponent) => Number(`1e${exponent}`));

const isDigitOrPoint = (byte = 0) => (byte >= 48 && byte <= 57) || byte === 46;
export const significantDigits = (number: string) => number.replace(/[eE].*|\D/g, "").replace(/^0+|0+$/g, "");

/** Whether the nearest double is printed with other digits. */
export function isRounded(number: string): boolean {
  if (number.length < LONG_NUMBER_LENGTH || !/[.eE]/.test(number)) return false;
  const printed = String(Number(number));
  return printed !== number && significantDigits(printed) !== significantDigits(number);
}

/**
 * Like `isRounded`, but accepts a double that was printed with a fixed precision, such as 0.10000000000000001.
 *
 * @internal
 */
export function isChanged(number: string): boolean {
  if (!isRounded(number)) return false;
  const digits = significantDigits(number);
  return digits.length > 100 || digits !== significantDigits(Number(number).toPrecision(digits.length));
}

/**
 * Whether digits with a point are certainly the shortest text of a double, as most long numbers are. Parsing and printing
 * each of them would cost more than the rest of a scan.
 */
function isShortestText(bytes: Uint8Array, start: number, end: number): boolean {
  // Without the point, the digits are the integer high + low. Both parts are exact.
  let high = 0;
  let low = 0;
  let count = 0;
  let decimals = 0;
  for (let at = start; at < end; at++) {
    const byte = bytes[at] ?? ZERO;
    if (byte === POINT) decimals = end - at - 1;
    else if (count < 9) high = 10 * high + byte - ZERO;
    else {
      high *= 10;
      low = 10 * low + byte - ZERO;
    }
    if (byte !== POINT && high > 0) count++;
  }
  const scale = POWERS_OF_TEN[decimals];
  if (count > DOUBLE_DIGITS || scale === undefined) return false;
  if (count < LONG_NUMBER_LENGTH) return true;
  const guess = (high + low) / scale;
  const remainder = high - guess * scale + low - productError(guess, scale);
  const nearest = guess + remainder / scale;
  // In units of the last digit, the text must be the closest to that double, and no shorter text may round to it.
  const error = remainder - (nearest - guess) * scale;
  const toShorter = 5 - Math.abs((low % 10) - error - 5);
  const spacing = (nearest + nearest * 0.501 * Number.EPSILON - nearest) * scale;
  return Math.abs(error) < 0.499 && toShorter > 0.501 * spacing;
}

/** Returns the exact product minus the rounded one, by Dekker's algorithm. */
function productError(a: number, b: number): number {
  const split = 2 ** 27 + 1;
  const aHigh = a * split - (a * split - a);
  const bHigh = b * split - (b * split - b);
  return aHigh * bHigh - a * b + aHigh * (b - bHigh) + (a - aHigh) * bHigh + (a - aHigh) * (b - bHigh);
}

/**
 * Whether the text may have a number for which `test` holds. Most bytes are skipped. `from` and `until` must be at the ends of lines.
 *
 * @internal
 */
export function mayHaveLongNumber(bytes: Buffer, test = isRounded, from = 0, until = bytes.length): boolean {
  for (let at = from + LONG_NUMBER_LENGTH - 1; at < until; at += LONG_NUMBER_LENGTH) {
    if (!isDigitOrPoint(bytes[at])) continue;
    let start = at;
    while (start > from && isDigitOrPoint(bytes[start - 1])) start--;
    while (at < until && isDigitOrPoint(bytes[at])) at++;
    if (at - start < LONG_NUMBER_LENGTH) continue;
    if (!BEFORE_NUMBER.has(bytes[start - (bytes[start - 1] === MINUS ? 2 : 1)] ?? 10)) continue;
    if (!IN_EXPONENT.has(bytes[at] ?? 0) && isShortestText(bytes, start, at)) continue;
    while (IN_EXPONENT.has(bytes[at] ?? 0)) at++;
    if (test(bytes.toString("latin1", start, at))) return true;
  }
  return false;
}

/**
 * Turns such numbers into strings, which keeps their digits. The text must consist of whole lines.
 *
 * @internal
 */
export function quoteLongNumbers(text: string): string {
  return text.replace(STRING_OR_NUMBER, (token) => (!token.startsWith('"') && isRounded(token) ? `"${token}"` : token));
}
