/**
 * Stable LSD (least significant digit) radix sort of indices by unsigned 32-bit words.
 *
 * Keys move along with their indices, because looking them up by random access in every pass takes two to five times as
 * long.
 */

/** The key of each index. `high`, if present, is more significant than `low`. */
export interface RadixKeys {
  readonly low: Uint32Array;
  readonly high?: Uint32Array | undefined;
}

/** Bits of a digit: its 2,048 counters stay in the first-level cache. */
const DIGIT_BITS = 11;
const DIGIT_COUNT = 1 << DIGIT_BITS;
const DIGIT_MASK = DIGIT_COUNT - 1;
const DIGITS = 3;

/** Number of keys sampled to estimate how many rows share a high word. */
const SAMPLE = 4096;
/** Longer runs of equal high words also use radix sort. */
const RUN_MAX = 24;

/** Sorts `indices` (any selection of key positions) in place by their keys. */
export function radixSort({ low, high }: RadixKeys, indices: Uint32Array): void {
  if (high === undefined) sortByWord(low, indices);
  else if (areMostlyDistinct(high, indices)) sortRuns(sortByWord(high, indices), low, indices);
  else {
    sortByWord(low, indices);
    sortByWord(high, indices);
  }
}

/** Whether at most two rows share a high word on average. If so, the low words are only used to break ties. */
function areMostlyDistinct(high: Uint32Array, indices: Uint32Array): boolean {
  const count = indices.length;
  if (count < SAMPLE * 2) return false;
  const step = Math.floor(count / SAMPLE);
  const sample = Uint32Array.from({ length: SAMPLE }, (_, i) => high[indices[i * step]!]!).sort();
  let pairs = 0;
  for (let i = 1; i < SAMPLE; i++) {
    if (sample[i] === sample[i - 1]) pairs++;
  }
  // With d equally frequent words, the sample is expected to contain SAMPLE * SAMPLE / 2d equal pairs.
  return pairs * count <= SAMPLE * SAMPLE;
}

/** Sorts by one word; returns the words in their order. */
function sortByWord(word: Uint32Array, indices: Uint32Array): Uint32Array {
  const count = indices.length;
  let keys = new Uint32Array(count);
  const sizes = countDigits(word, indices, keys);
  let keysTo = new Uint32Array(count);
  let from = indices;
  let to: Uint32Array = new Uint32Array(count);
  for (let digit = 0; digit < DIGITS; digit++) {
    const histogram = sizes.subarray(digit * DIGIT_COUNT, (digit + 1) * DIGIT_COUNT);
    const shift = digit * DIGIT_BITS;
    // Nothing moves when all keys have the same digit.
    if (histogram[(keys[0]! >>> shift) & DIGIT_MASK] === count) continue;
    scatter({ keys, from, keysTo, to }, shift, histogram);
    [keys, keysTo, from, to] = [keysTo, keys, to, from];
  }
  if (from !== indices) indices.set(from);
  return keys;
}

/** Loads the keys of `indices` into `keys` and returns a histogram for each digit. */
function countDigits(word: Uint32Array, indices: Uint32Array, keys: Uint32Array): Uint32Array {
  const sizes = new Uint32Array(DIGITS * DIGIT_COUNT);
  for (let i = 0; i < indices.length; i++) {
    const key = word[indices[i]!]!;
    keys[i] = key;
    const second = DIGIT_COUNT + ((key >>> DIGIT_BITS) & DIGIT_MASK);
    const third = 2 * DIGIT_COUNT + (key >>> (2 * DIGIT_BITS));
    sizes[key & DIGIT_MASK] = sizes[key & DIGIT_MASK]! + 1;
    sizes[second] = sizes[second]! + 1;
    sizes[third] = sizes[third]! + 1;
  }
  return sizes;
}

interface Pass {
  readonly keys: Uint32Array;
  readonly from: Uint32Array;
  readonly keysTo: Uint32Array;
  readonly to: Uint32Array;
}

/** Runs one pass. `places` is the histogram of the digit. */
function scatter({ keys, from, keysTo, to }: Pass, shift: number, histogram: Uint32Array): void {
  let start = 0;
  for (let value = 0; value < DIGIT_COUNT; value++) {
    const size = histogram[value]!;
    histogram[value] = start;
    start += size;
  }
  for (let i = 0; i < from.length; i++) {
    const key = keys[i]!;
    const value = (key >>> shift) & DIGIT_MASK;
    const at = histogram[value]!;
    histogram[value] = at + 1;
    keysTo[at] = key;
    to[at] = from[i]!;
  }
}

/** Sorts each run of equal high words (`keys`) by `low`. */
function sortRuns(keys: Uint32Array, low: Uint32Array, indices: Uint32Array): void {
  let start = 0;
  for (let i = 1; i <= keys.length; i++) {
    if (i < keys.length && keys[i] === keys[start]) continue;
    if (i - start > RUN_MAX) sortByWord(low, indices.subarray(start, i));
    else if (i - start > 1) insertionSort(low, indices, start, i);
    start = i;
  }
}

function insertionSort(low: Uint32Array, indices: Uint32Array, start: number, end: number): void {
  for (let i = start + 1; i < end; i++) {
    const index = indices[i]!;
    const key = low[index]!;
    let at = i;
    for (; at > start && low[indices[at - 1]!]! > key; at--) indices[at] = indices[at - 1]!;
    indices[at] = index;
  }
}

/** Inverts the keys to reverse their sort order. */
export function invertKeys({ low, high }: RadixKeys): void {
  for (let i = 0; i < low.length; i++) low[i] = ~low[i]!;
  if (high !== undefined) {
    for (let i = 0; i < high.length; i++) high[i] = ~high[i]!;
  }
}
