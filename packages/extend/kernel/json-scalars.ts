/**
 * Validates the scalars of JSON, and describes them in slots. Here a slot is an address. A function that reads a value returns
 * the index after it, or 0 if it is not valid. None of them passes a line feed, with which the text ends.
 */

import * as layout from "../src/task/kernel/layout";

export const QUOTE = 34;
const BACKSLASH = 92;
const SPACE = 32;
const PLUS = 43;
const MINUS = 45;
const POINT = 46;
const SLASH = 47;
const ZERO = 48;
const LOWER_CASE = 32;
const LETTER_A = 97;
const LETTER_E = 101;
const LETTER_U = 117;
/** One bit for each of b, f, n, r and t, counted from a. */
const ESCAPE_LETTERS = (1 << 1) | (1 << 5) | (1 << 13) | (1 << 17) | (1 << 19);
/** The first four bytes of each word. */
const TRUE_BYTES = 0x65757274;
const FALSE_BYTES = 0x736c6166;
const NULL_BYTES = 0x6c6c756e;
const INTEGER_DIGITS_MAX = 9;
/** The digits of a number of this length are an exact double, and so is the power of ten that divides them. */
const EXACT_LENGTH_MAX = 15;

// V8 builds a constant vector again at each use, which takes longer than loading a variable.
let quotes = i8x16.splat(0);
let backslashes = i8x16.splat(0);
let spaces = i8x16.splat(0);
let hasNumberText = false;

export function prepareVectors(): void {
  quotes = i8x16.splat(u8(QUOTE));
  backslashes = i8x16.splat(u8(BACKSLASH));
  spaces = i8x16.splat(u8(SPACE));
}

/** Whether a number of the kind NUMBER has been read since the last call. */
export function takeHasNumberText(): bool {
  const result = hasNumberText;
  hasNumberText = false;
  return result;
}

export function byteAt(at: i32): i32 {
  return load<u8>(at);
}

export function describe(slot: i32, kind: i32, first: i32, second: i32): void {
  store<i32>(slot, kind, 4 * layout.KIND);
  store<i32>(slot, first, 4 * layout.FIRST);
  store<i32>(slot, second, 4 * layout.SECOND);
}

/** Returns the index of the next quote, backslash, control character or byte beyond ASCII. */
export function endOfAscii(at: i32): i32 {
  let bits = inline.always(notPlainBytes(at));
  // Each turn of a loop checks for interrupts, so the usual case has none.
  if (bits === 0) {
    do {
      at += 16;
      bits = inline.always(notPlainBytes(at));
    } while (bits === 0);
  }
  return at + ctz(bits);
}

function notPlainBytes(at: i32): i32 {
  const bytes = v128.load(at);
  const isMarked = v128.or(i8x16.eq(bytes, quotes), i8x16.eq(bytes, backslashes));
  return i8x16.bitmask(v128.or(isMarked, i8x16.lt_s(bytes, spaces)));
}

export function readString(start: i32, slot: i32): i32 {
  const end = inline.always(endOfAscii(start + 1));
  if (byteAt(end) !== QUOTE) return readRestOfString(start, end, slot);
  inline.always(describe(slot, layout.ASCII, start + 1, end));
  return end + 1;
}

/** The caller has checked that the text is UTF-8. */
export function readRestOfString(start: i32, at: i32, slot: i32): i32 {
  let hasEscape = false;
  for (; byteAt(at) !== QUOTE; at = inline.always(endOfAscii(at))) {
    if (byteAt(at) < SPACE) return 0;
    if (byteAt(at) === BACKSLASH) {
      hasEscape = true;
      at = readEscape(at + 1);
      if (at === 0) return 0;
    }
    while (byteAt(at) > 127) at++;
  }
  if (hasEscape) describe(slot, layout.SOURCE, start, at + 1);
  else describe(slot, layout.UTF_8, start + 1, at);
  return at + 1;
}

function readEscape(at: i32): i32 {
  const byte = byteAt(at);
  if (byte === LETTER_U) {
    for (let digit = at + 1; digit <= at + 4; digit++) {
      if (!isDigit(digit) && u32((byteAt(digit) | LOWER_CASE) - LETTER_A) > 5) return 0;
    }
    return at + 5;
  }
  const isLetter = u32(byte - LETTER_A) < 26 && ((ESCAPE_LETTERS >> (byte - LETTER_A)) & 1) === 1;
  return isLetter || byte === QUOTE || byte === BACKSLASH || byte === SLASH ? at + 1 : 0;
}

export function readWord(at: i32, slot: i32): i32 {
  const bytes = load<u32>(at);
  if (bytes === FALSE_BYTES && byteAt(at + 4) === LETTER_E) {
    describe(slot, layout.FALSE, 0, 0);
    return at + 5;
  }
  describe(slot, bytes === TRUE_BYTES ? layout.TRUE : layout.NULL, 0, 0);
  return bytes === TRUE_BYTES || bytes === NULL_BYTES ? at + 4 : 0;
}

function isDigit(at: i32): bool {
  return u32(byteAt(at) - ZERO) < 10;
}

export function readNumber(start: i32, slot: i32): i32 {
  const first = start + i32(byteAt(start) === MINUS);
  let at = first;
  let digits: i64 = 0;
  for (; isDigit(at); at++) digits = 10 * digits + byteAt(at) - ZERO;
  if (at === first || (byteAt(first) === ZERO && at > first + 1)) return 0;
  const goesOn = byteAt(at) === POINT || (byteAt(at) | LOWER_CASE) === LETTER_E;
  // Only a double can be -0.
  if (goesOn || at - first > INTEGER_DIGITS_MAX || (digits === 0 && first > start))
    return readRestOfNumber(start, at, digits, slot);
  inline.always(describe(slot, layout.INTEGER, i32(first > start ? -digits : digits), 0));
  return at;
}

/** `digits` is the value of those before `at`. It overflows only in a number that is too long to use it. */
function readRestOfNumber(start: i32, at: i32, digits: i64, slot: i32): i32 {
  let scale: f64 = byteAt(start) === MINUS ? -1 : 1;
  const hasPoint = byteAt(at) === POINT;
  if (hasPoint) {
    at++;
    if (!isDigit(at)) return 0;
    for (; isDigit(at); at++) {
      digits = 10 * digits + byteAt(at) - ZERO;
      scale *= 10;
    }
  }
  const hasExponent = (byteAt(at) | LOWER_CASE) === LETTER_E;
  if (hasExponent) {
    at += byteAt(at + 1) === PLUS || byteAt(at + 1) === MINUS ? 2 : 1;
    if (!isDigit(at)) return 0;
    while (isDigit(at)) at++;
  }
  if (hasExponent || at - start > EXACT_LENGTH_MAX) {
    hasNumberText = true;
    describe(slot, layout.NUMBER, start, at);
  } else {
    store<i32>(slot, hasPoint ? layout.FRACTION : layout.LARGE_INTEGER, 4 * layout.KIND);
    // Both are exact, so their quotient is correctly rounded.
    store<f64>(slot, f64(digits) / scale, 4 * layout.FIRST);
  }
  return at;
}
