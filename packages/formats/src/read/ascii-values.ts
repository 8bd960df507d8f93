/** Parses the most common forms of numbers and dates from bytes, without creating a string. */

const MINUS = 45;
const POINT = 46;
const ZERO = 48;
const COLON = 58;
const LETTER_T = 84;
const LETTER_Z = 90;
const SPACE = 32;
/** Integers and powers of ten with this many digits are exact doubles, so their quotient is correctly rounded. */
const EXACT_DIGITS_MAX = 15;
const POWERS_OF_TEN = Array.from({ length: EXACT_DIGITS_MAX + 1 }, (_, exponent) => Number(`1e${exponent}`));
const DAYS_BEFORE_MONTH = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334, 365];
const DAYS_FROM_YEAR_1_TO_1970 = 719_162;
/** Stands for the valid dates of a field that the job does not read. */
const UNUSED_DATE = new Date(0);

/** Parses one to four digits without a branch on their number, which the processor could not predict. Returns -1 for other text. */
export function smallInteger(bytes: DataView, start: number, end: number): number {
  const unusedBits = 32 - 8 * (end - start);
  if (unusedBits < 0 || unusedBits === 32 || end < 4) return -1;
  // Each byte becomes the value of its digit, and those before `start` become zeros.
  const digits = ((bytes.getInt32(end - 4, true) ^ 0x30303030) >>> unusedBits) << unusedBits;
  // Adding 118 sets the high bit of a byte above 9.
  if ((((digits + 0x76767676) | digits) & 0x80808080) !== 0) return -1;
  const pairs = (Math.imul(digits, 10) + (digits >>> 8)) & 0x00ff00ff;
  return (pairs & 255) * 100 + (pairs >>> 16);
}

/** Parses a short decimal such as -12.5. Returns undefined for any other text. */
export function shortNumber(bytes: Uint8Array, start: number, end: number): number | undefined {
  const first = bytes[start] === MINUS ? start + 1 : start;
  if (first >= end || end - first > EXACT_DIGITS_MAX) return undefined;
  let value = 0;
  let point = -1;
  for (let at = first; at < end; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit >= 0 && digit <= 9) value = value * 10 + digit;
    else if (digit === POINT - ZERO && point < 0 && at > first) point = at;
    else return undefined;
  }
  if (point >= 0) value /= POWERS_OF_TEN[end - point - 1]!;
  return first > start ? -value : value;
}

/**
 * Parses `2026-01-05`, or `2026-01-05T10:30:00` with optional milliseconds and `Z`, as `parseIsoDate` does. Returns
 * undefined for any other text. Unless the date `isUsed`, it is only validated.
 */
export function shortDate(bytes: Uint8Array, start: number, end: number, isUsed: boolean): Date | undefined {
  if (end - start < 10 || bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return undefined;
  const year = twoDigits(bytes, start) * 100 + twoDigits(bytes, start + 2);
  const month = twoDigits(bytes, start + 5);
  const day = twoDigits(bytes, start + 8);
  if (year < 1 || month < 1 || month > 12 || day < 1) return undefined;
  const leapDay = year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0) ? 1 : 0;
  const dayOfYear = DAYS_BEFORE_MONTH[month - 1]! + (month > 2 ? leapDay : 0) + day - 1;
  const time = end - start === 10 ? 0 : timeOfDay(bytes, start + 10, end);
  if (time < 0 || dayOfYear >= DAYS_BEFORE_MONTH[month]! + (month > 1 ? leapDay : 0)) return undefined;
  if (!isUsed) return UNUSED_DATE;
  const past = year - 1;
  const days = 365 * past + (past >> 2) - ((past / 100) | 0) + ((past / 400) | 0) + dayOfYear;
  return new Date((days - DAYS_FROM_YEAR_1_TO_1970) * 86_400_000 + time);
}

/** Returns milliseconds, or a negative number. `start` is the index of the separator before the hours. */
function timeOfDay(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start - (bytes[end - 1] === LETTER_Z ? 1 : 0);
  if (length !== 9 && (length !== 13 || bytes[start + 9] !== POINT)) return -1;
  if (bytes[start] !== LETTER_T && bytes[start] !== SPACE) return -1;
  if (bytes[start + 3] !== COLON || bytes[start + 6] !== COLON) return -1;
  const hour = twoDigits(bytes, start + 1);
  const minute = twoDigits(bytes, start + 4);
  const second = twoDigits(bytes, start + 7);
  const hundredths = length === 9 ? 0 : twoDigits(bytes, start + 10);
  const last = length === 9 ? 0 : bytes[start + 12]! - ZERO;
  if ((hour | minute | second | hundredths | last) < 0 || hour > 23 || minute > 59 || second > 59 || last > 9)
    return -1;
  return ((hour * 60 + minute) * 60 + second) * 1000 + hundredths * 10 + last;
}

/** Without two digits, the result is so negative that a year with it is negative too. */
function twoDigits(bytes: Uint8Array, at: number): number {
  const tens = bytes[at]! - ZERO;
  const ones = bytes[at + 1]! - ZERO;
  return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? tens * 10 + ones : -10_000;
}
