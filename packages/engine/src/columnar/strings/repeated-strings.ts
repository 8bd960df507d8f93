/**
 * Detects low-cardinality string columns, such as countries or dates, so that each distinct string is decoded only
 * once.
 */

import { WORD_BYTES, type Words, wordsOf } from "./string-words.js";

const BUCKETS = 1 << 13;
/** Each bucket holds a string's first word, last word, length and start offset. An empty bucket has length -1. */
const BUCKET_WORDS = 4;
const STRINGS_MAX = BUCKETS / 4;
/** Columns with fewer rows are not worth checking. */
const ROWS_MIN = 64;
/** After this many distinct strings, at most one row in `NEW_SHARE` may add a new one. */
const NEW_FIRST = 32;
const NEW_SHARE = 8;

const buckets = new Int32Array(BUCKETS * BUCKET_WORDS);
const numbers = new Uint16Array(BUCKETS);

/** A column's distinct strings, numbered in first-seen order. */
export interface RepeatedStrings {
  /** The dictionary index of each row. */
  readonly codes: Uint16Array;
  /** The first row in which each distinct string occurs. */
  readonly firstRows: readonly number[];
}

/** Returns undefined if there are too many distinct strings. `offsets` must already be validated. */
export function findRepeatedStrings(
  bytes: Uint8Array,
  offsets: Int32Array,
  count: number,
): RepeatedStrings | undefined {
  if (count < ROWS_MIN) return undefined;
  const words = wordsOf(bytes, offsets[count]!);
  const indices = new Uint16Array(count);
  const firstRows: number[] = [];
  buckets.fill(-1);
  let from = 0;
  // Work in steps so that a high-cardinality column is abandoned early.
  for (let step = ROWS_MIN; from < count; step *= 2) {
    const to = Math.min(count, from + step);
    if (!number(words, offsets, from, to, indices, firstRows)) return undefined;
    from = to;
  }
  return { codes: indices, firstRows };
}

function number(
  { view, base }: Words,
  offsets: Int32Array,
  from: number,
  to: number,
  indices: Uint16Array,
  firstRows: number[],
): boolean {
  let start = offsets[from]!;
  for (let i = from; i < to; i++) {
    const end = offsets[i + 1]!;
    const length = end - start;
    let first = view.getInt32(base + start, true);
    let last = 0;
    if (length >= WORD_BYTES) last = view.getInt32(base + end - WORD_BYTES, true);
    else first &= (1 << (length * 8)) - 1;
    let hash = Math.imul(first, 0x9e3779b1) ^ Math.imul(last, 0x85ebca77) ^ length;
    hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
    let at = (hash ^ (hash >>> 13)) & (BUCKETS - 1);
    for (;;) {
      const bucket = at * BUCKET_WORDS;
      const storedLength = buckets[bucket + 2]!;
      if (storedLength === -1) {
        if (firstRows.length === STRINGS_MAX || firstRows.length > NEW_FIRST + i / NEW_SHARE) return false;
        buckets[bucket] = first;
        buckets[bucket + 1] = last;
        buckets[bucket + 2] = length;
        buckets[bucket + 3] = start;
        numbers[at] = firstRows.length;
        firstRows.push(i);
        break;
      }
      if (storedLength === length && buckets[bucket] === first && buckets[bucket + 1] === last) {
        if (length <= 2 * WORD_BYTES || isSame(view, base + start, base + buckets[bucket + 3]!, length)) break;
      }
      at = (at + 1) & (BUCKETS - 1);
    }
    indices[i] = numbers[at]!;
    start = end;
  }
  return true;
}

/** Compares the bytes between the first and last words. */
function isSame(view: DataView, one: number, other: number, length: number): boolean {
  for (let at = WORD_BYTES; at < length - WORD_BYTES; at += WORD_BYTES) {
    if (view.getInt32(one + at, true) !== view.getInt32(other + at, true)) return false;
  }
  return true;
}
