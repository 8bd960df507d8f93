/** Finds the JSON numbers with a fraction or an exponent whose digits a double does not keep. Parsers round them. */

/** A double keeps all numbers with fewer digits. */
const LONG_NUMBER_LENGTH = 16;
const STRING_OR_NUMBER = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|-?\d[\d.eE+-]*/g;
/** The bytes that can precede a number. The text in a string can look the same. */
const BEFORE_NUMBER = new Set(Array.from(" \t\r\n:,[", (character) => character.charCodeAt(0)));
const IN_EXPONENT = new Set(Array.from("eE+-0123456789", (character) => character.charCodeAt(0)));
const MINUS = 45;

const isDigitOrPoint = (byte = 0) => (byte >= 48 && byte <= 57) || byte === 46;
const significantDigits = (number: string) => number.replace(/[eE].*|\D/g, "").replace(/^0+|0+$/g, "");

function isRounded(number: string): boolean {
  if (number.length < LONG_NUMBER_LENGTH || !/[.eE]/.test(number)) return false;
  const printed = String(Number(number));
  return printed !== number && significantDigits(printed) !== significantDigits(number);
}

/**
 * Whether the text may have such a number of at least `minLength` characters. Most bytes are skipped.
 *
 * @internal
 */
export function mayHaveLongNumber(bytes: Uint8Array, minLength = LONG_NUMBER_LENGTH): boolean {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = minLength - 1; at < bytes.length; at += minLength) {
    if (!isDigitOrPoint(bytes[at])) continue;
    let start = at;
    while (start > 0 && isDigitOrPoint(bytes[start - 1])) start--;
    while (at < bytes.length && isDigitOrPoint(bytes[at])) at++;
    if (at - start < minLength) continue;
    if (!BEFORE_NUMBER.has(bytes[start - (bytes[start - 1] === MINUS ? 2 : 1)] ?? 10)) continue;
    while (IN_EXPONENT.has(bytes[at] ?? 0)) at++;
    if (isRounded(buffer.toString("latin1", start, at))) return true;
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
