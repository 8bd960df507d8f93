/** Finds the JSON numbers with a fraction or an exponent whose digits a double does not keep. Parsers round them. */

/** A double keeps all numbers with fewer digits. */
const LONG_NUMBER_LENGTH = 16;
const STRING_OR_NUMBER = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"|-?\d[\d.eE+-]*/g;
/** What precedes a number, and the number. The text in a string can look the same. */
const VALUE = /(?:^|[\s:,[])-?(\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)/y;
const EXPONENT_LENGTH_MAX = 6;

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
    const before = Math.max(0, start - (bytes[start - 1] === 45 ? 2 : 1));
    VALUE.lastIndex = 0;
    if (isRounded(VALUE.exec(buffer.toString("latin1", before, at + EXPONENT_LENGTH_MAX))?.[1] ?? "")) return true;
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
