/**
 * Sorts strings by their bytes. Radix-sorts on eight bytes at a time, then sorts each run of equal prefixes by the next
 * eight. Small runs use merge sort.
 */
import { mergeSort } from "./merge-sort.js";
import { invertKeys, type RadixKeys, radixSort } from "./radix-sort.js";

/**
 * UTF-8 adjusted by `toSortableStrings` so that byte order matches string order. String `i` is `bytes` from `offsets[i]` to
 * `offsets[i + 1]`.
 */
export interface SortableStrings {
  readonly bytes: Uint8Array;
  readonly offsets: Uint32Array;
  /** Whether any string contains a zero byte, which would be indistinguishable from zero padding. */
  readonly hasZeros: boolean;
}

/** Fewer strings are sorted by comparison, which is cheaper than counting buckets. */
const RADIX_MIN = 256;
/** Bytes per radix key. */
const PREFIX_BYTES = 8;
/** First lead byte of four-byte characters, which UTF-16 encodes as surrogate pairs starting at 0xD800. */
const FOUR_BYTES_FROM = 0xf0;
/** First lead byte of characters from U+E000 on, which sort after surrogate pairs in UTF-16. */
const LATE_FROM = 0xee;
const LATE_SHIFT = 8;

/**
 * Adjusts UTF-8 in place so that byte order matches UTF-16 code unit order. The orders differ only when four-byte
 * characters occur together with characters from U+E000 to U+FFFF, so the lead bytes of the latter are raised above all
 * others. The input must not contain lone surrogates.
 */
export function toSortableStrings(bytes: Uint8Array, offsets: Uint32Array): SortableStrings {
  let hasZeros = false;
  let hasFour = false;
  if (!areAsciiWithoutZeros(bytes)) {
    for (let i = 0; i < bytes.length; i++) {
      const byte = bytes[i]!;
      if (byte === 0) hasZeros = true;
      else if (byte >= FOUR_BYTES_FROM) hasFour = true;
    }
    if (hasFour) {
      for (let i = 0; i < bytes.length; i++) {
        const byte = bytes[i]!;
        if (byte >= LATE_FROM && byte < FOUR_BYTES_FROM) bytes[i] = byte + LATE_SHIFT;
      }
    }
  }
  return { bytes, offsets, hasZeros };
}

/** Checks four bytes at a time. `bytes` must be 4-byte aligned. */
function areAsciiWithoutZeros(bytes: Uint8Array): boolean {
  const words = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  let bad = 0;
  for (let i = 0; i < words.length; i++) {
    const word = words[i]!;
    bad |= word | ((word - 0x01010101) & ~word);
  }
  for (let i = words.length * 4; i < bytes.length; i++) bad |= bytes[i] === 0 ? 0x80 : bytes[i]!;
  return (bad & 0x80808080) === 0;
}

/** Stably sorts `indices`, which must cover all the strings. */
export function sortStrings(strings: SortableStrings, indices: Uint32Array, ascending: boolean): void {
  // Length of the common prefix of the current run.
  let same = 0;
  const compare = ascending
    ? (a: number, b: number): number => compareStrings(strings, a, b, same)
    : (a: number, b: number): number => compareStrings(strings, b, a, same);
  if (strings.hasZeros) return mergeSort(indices, 0, indices.length, compare);
  // Use an explicit stack, because long similar strings would recurse too deeply.
  const runs: [start: number, end: number, from: number][] = [[0, indices.length, commonPrefix(strings)]];
  for (let run = runs.pop(); run !== undefined; run = runs.pop()) {
    const [start, end, from] = run;
    if (end - start < RADIX_MIN) {
      same = from;
      mergeSort(indices, start, end, compare);
      continue;
    }
    const part = indices.subarray(start, end);
    const { keys, hasMore } = prefixKeys(strings, part, from);
    if (!hasMore) continue;
    if (!ascending) invertKeys(keys);
    pushRuns(keys, sortPart(keys, part), start, from, runs);
  }
}

/** Sorts `part` by its keys and returns the permutation that was applied. */
function sortPart(keys: RadixKeys, part: Uint32Array): Uint32Array {
  const permutation = new Uint32Array(part.length);
  for (let i = 0; i < permutation.length; i++) permutation[i] = i;
  radixSort(keys, permutation);
  const sorted = new Uint32Array(part.length);
  for (let i = 0; i < permutation.length; i++) sorted[i] = part[permutation[i]!]!;
  part.set(sorted);
  return permutation;
}

/** Queues each run of equal prefixes for sorting by the following bytes. */
function pushRuns(
  { low, high = low }: RadixKeys,
  permutation: Uint32Array,
  start: number,
  from: number,
  runs: [number, number, number][],
): void {
  let runStart = 0;
  for (let i = 1; i <= permutation.length; i++) {
    const first = permutation[runStart]!;
    const next = i < permutation.length ? permutation[i]! : -1;
    if (next >= 0 && low[first] === low[next] && high[first] === high[next]) continue;
    if (i - runStart > 1) runs.push([start + runStart, start + i, from + PREFIX_BYTES]);
    runStart = i;
  }
}

/**
 * Packs eight bytes of each string, starting at `from`, into two zero-padded big-endian words. `hasMore` is true if any
 * string is longer than `from`.
 */
function prefixKeys(
  { bytes, offsets }: SortableStrings,
  indices: Uint32Array,
  from: number,
): { keys: RadixKeys; hasMore: boolean } {
  const count = indices.length;
  const low = new Uint32Array(count);
  const high = new Uint32Array(count);
  let hasMore = false;
  for (let i = 0; i < count; i++) {
    const index = indices[i]!;
    const start = offsets[index]! + from;
    const end = offsets[index + 1]!;
    if (start >= end) continue;
    hasMore = true;
    let first = 0;
    let second = 0;
    if (start + PREFIX_BYTES <= end) {
      first = wordAt(bytes, start);
      second = wordAt(bytes, start + 4);
    } else {
      for (let at = start, shift = 56; at < end; at++, shift -= 8) {
        if (shift >= 32) first |= bytes[at]! << (shift - 32);
        else second |= bytes[at]! << shift;
      }
    }
    high[i] = first;
    low[i] = second;
  }
  return { keys: { low, high }, hasMore };
}

function wordAt(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

/** Returns the length in bytes of the prefix shared by all strings. */
function commonPrefix({ bytes, offsets }: SortableStrings): number {
  const count = offsets.length - 1;
  let length = count === 0 ? 0 : offsets[1]!;
  for (let i = 1; i < count && length > 0; i++) {
    const start = offsets[i]!;
    const most = Math.min(length, offsets[i + 1]! - start);
    let same = 0;
    while (same < most && bytes[start + same] === bytes[same]) same++;
    length = same;
  }
  return length;
}

function compareStrings({ bytes, offsets }: SortableStrings, a: number, b: number, from: number): number {
  const aStart = offsets[a]!;
  const bStart = offsets[b]!;
  const aLength = offsets[a + 1]! - aStart;
  const bLength = offsets[b + 1]! - bStart;
  const shared = Math.min(aLength, bLength);
  for (let i = from; i < shared; i++) {
    const difference = bytes[aStart + i]! - bytes[bStart + i]!;
    if (difference !== 0) return difference;
  }
  return aLength - bLength;
}
