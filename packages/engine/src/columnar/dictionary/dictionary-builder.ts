/**
 * Builds the dictionary of a string column across all batches of a block, so that rows can store indices instead of
 * strings. The dictionary is abandoned if too many strings are distinct, as with ids or comments.
 */

import { WORD_BYTES } from "../strings/string-words.js";
import { expandDictionary } from "./dictionary-strings.js";

const BUCKETS_MIN = 1 << 8;
const BYTES_MIN = 1 << 10;
/**
 * Each bucket holds a string's first, last, second and second-to-last words, its length and its index + 1. An empty
 * bucket is all zeros. These identify a string of up to four words. For longer strings, a hash of the middle words
 * replaces the second-to-last word.
 */
const BUCKET_WORDS = 8;
const LENGTH = 4;
const NUMBER = 5;
const INLINE_BYTES = 4 * WORD_BYTES;
const LOAD_MAX = 0.5;
/** Beyond the initial allowance, one row in this many may add a new string. */
const NEW_SHARE = 8;
/** The number of distinct 16-bit indices. */
const STRINGS_MAX = 1 << 16;

/** The bucket contents and position for the string that `findIndices` last failed to find. */
const missed = new Int32Array(BUCKET_WORDS);
let missedAt = 0;

export class StringDictionaryBuilder {
  /** The number of new strings allowed before most rows must be repeats. */
  readonly newMax: number;
  #buckets = new Int32Array(BUCKETS_MIN * BUCKET_WORDS);
  #offsets = new Int32Array(BUCKETS_MIN + 1);
  #bytes = new Uint8Array(BYTES_MIN);
  #view = new DataView(this.#bytes.buffer);
  #count = 0;
  #rows = 0;
  #isAbandoned = false;

  constructor(newMax: number) {
    this.newMax = newMax;
  }

  /** The number of distinct strings. */
  get count(): number {
    return this.#count;
  }

  /** The `count + 1` offsets into `bytes`. */
  get offsets(): Int32Array {
    return this.#offsets.subarray(0, this.#count + 1);
  }

  get bytes(): Uint8Array {
    return this.#bytes.subarray(0, this.#offsets[this.#count]);
  }

  /**
   * Returns the dictionary index of each string. If too many are new, rolls back this call's entries, abandons the
   * dictionary and returns undefined.
   */
  indicesOf(bytes: Uint8Array, offsets: Int32Array): Uint16Array | undefined {
    if (this.#isAbandoned) return undefined;
    const before = this.#count;
    const indices = new Uint16Array(offsets.length - 1);
    const source = viewOf(bytes, offsets.at(-1) as number);
    for (let row = 0; row < indices.length; row++) {
      row = findIndices(this.#buckets, source, offsets, indices, row, this.#view, this.#offsets);
      if (row === indices.length) break;
      if (this.#count > this.newMax + (this.#rows + row) / NEW_SHARE || this.#count === STRINGS_MAX) {
        this.#isAbandoned = true;
        this.#buckets = NO_BUCKETS;
        this.#count = before;
        return undefined;
      }
      indices[row] = this.#count;
      this.#add(source, offsets[row]!, offsets[row + 1]!);
    }
    this.#rows += indices.length;
    return indices;
  }

  /** Expands dictionary indices into strings. */
  expand(indices: Uint16Array): { bytes: Uint8Array; offsets: Int32Array } {
    return expandDictionary(this, indices);
  }

  /** Inserts the string that was last missed. */
  #add(source: DataView, start: number, end: number): void {
    missed[NUMBER] = this.#count + 1;
    copyBucket(missed, 0, this.#buckets, missedAt);
    const at = this.#offsets[this.#count]!;
    const until = at + end - start;
    // Strings are accessed in whole words, so keep one word of padding.
    if (until + WORD_BYTES > this.#bytes.length) {
      const longer = new Uint8Array(Math.max(until + WORD_BYTES, this.#bytes.length * 2));
      longer.set(this.#bytes.subarray(0, at));
      this.#bytes = longer;
      this.#view = new DataView(longer.buffer);
    }
    for (let from = start, to = at; from < end; from += WORD_BYTES, to += WORD_BYTES)
      this.#view.setInt32(to, source.getInt32(from, true), true);
    this.#offsets[++this.#count] = until;
    if (this.#count * BUCKET_WORDS > this.#buckets.length * LOAD_MAX) this.#grow();
  }

  /** Also grows the offsets array, which always has more entries than the load factor allows buckets to be filled. */
  #grow(): void {
    const old = this.#buckets;
    const buckets = new Int32Array(this.#buckets.length * 2);
    for (let from = 0; from < old.length; from += BUCKET_WORDS) {
      if (old[from + NUMBER] === 0) continue;
      let at = bucketOfEntry(old, from) & (buckets.length - 1);
      while (buckets[at + NUMBER] !== 0) at = (at + BUCKET_WORDS) & (buckets.length - 1);
      copyBucket(old, from, buckets, at);
    }
    this.#buckets = buckets;
    const offsets = new Int32Array(buckets.length / BUCKET_WORDS + 1);
    offsets.set(this.#offsets.subarray(0, this.#count + 1));
    this.#offsets = offsets;
  }
}

const NO_BUCKETS = new Int32Array(0);

/** Returns a string's initial probe position, before the table mask is applied. */
function bucketOf(first: number, last: number, second: number, third: number, length: number): number {
  let hash = Math.imul(first + Math.imul(last, 0x85ebca77), 0x9e3779b1) + length;
  if (length > 2 * WORD_BYTES)
    hash = Math.imul(hash ^ (hash >>> 15) ^ second, 0x2c1b3c6d) + Math.imul(third, 0x297a2d39);
  return (hash ^ (hash >>> 15)) << 3;
}

/** Like `bucketOf`, for the entry stored in a bucket. */
function bucketOfEntry(buckets: Int32Array, at: number): number {
  const first = buckets[at]!;
  const last = buckets[at + 1]!;
  return bucketOf(first, last, buckets[at + 2]!, buckets[at + 3]!, buckets[at + LENGTH]!);
}

function copyBucket(from: Int32Array, at: number, to: Int32Array, toOffset: number): void {
  for (let word = 0; word < BUCKET_WORDS; word++) to[toOffset + word] = from[at + word]!;
}

/**
 * Assigns indices to strings from row `from` until one is not found. Returns that row, or the row count. All state is
 * passed as arguments, which V8 runs in half the time of reading object fields.
 */
function findIndices(
  buckets: Int32Array,
  source: DataView,
  offsets: Int32Array,
  indices: Uint16Array,
  from: number,
  own: DataView,
  starts: Int32Array,
): number {
  const mask = buckets.length - 1;
  let start = offsets[from]!;
  for (let row = from; row < indices.length; row++) {
    const end = offsets[row + 1]!;
    const length = end - start;
    let first = source.getInt32(start, true);
    let last = 0;
    let second = 0;
    let third = 0;
    if (length >= WORD_BYTES) last = source.getInt32(end - WORD_BYTES, true);
    else first &= (1 << (length * 8)) - 1;
    if (length > 2 * WORD_BYTES) {
      second = source.getInt32(start + WORD_BYTES, true);
      third = source.getInt32(end - 2 * WORD_BYTES, true);
      if (length > INLINE_BYTES) third = hashOfMiddle(source, start, end);
    }
    let at = bucketOf(first, last, second, third, length) & mask;
    let entry = buckets[at + NUMBER]!;
    while (
      entry !== 0 &&
      (buckets[at]! !== first ||
        buckets[at + 1]! !== last ||
        buckets[at + 2]! !== second ||
        buckets[at + 3]! !== third ||
        buckets[at + LENGTH]! !== length ||
        (length > INLINE_BYTES && !isSame(source, start, length, own, starts[entry - 1]!)))
    ) {
      at = (at + BUCKET_WORDS) & mask;
      entry = buckets[at + NUMBER]!;
    }
    if (entry === 0) {
      missed[0] = first;
      missed[1] = last;
      missed[2] = second;
      missed[3] = third;
      missed[LENGTH] = length;
      missedAt = at;
      return row;
    }
    indices[row] = entry - 1;
    start = end;
  }
  return indices.length;
}

/** Hashes the words between the second and the last. */
function hashOfMiddle(source: DataView, start: number, end: number): number {
  let hash = 0;
  for (let at = start + 2 * WORD_BYTES; at < end - WORD_BYTES; at += WORD_BYTES)
    hash = Math.imul(hash ^ (hash >>> 15) ^ source.getInt32(at, true), 0x2c1b3c6d);
  return hash;
}

/** Compares two strings between their first and last words. */
function isSame(source: DataView, start: number, length: number, own: DataView, from: number): boolean {
  for (let at = WORD_BYTES; at < length - WORD_BYTES; at += WORD_BYTES) {
    if (source.getInt32(start + at, true) !== own.getInt32(from + at, true)) return false;
  }
  return true;
}

/** Returns a view of `byteLength` bytes of strings, followed by one word of padding. */
function viewOf(bytes: Uint8Array, byteLength: number): DataView {
  const { buffer, byteOffset } = bytes;
  if (byteOffset + byteLength + WORD_BYTES <= buffer.byteLength) return new DataView(buffer, byteOffset);
  const copy = new Uint8Array(byteLength + WORD_BYTES);
  copy.set(bytes.subarray(0, byteLength));
  return new DataView(copy.buffer);
}
