/** Computes the probes for string table lookups: the three words of a short string, or the hash of any other. */

import type { StringViews } from "../../columnar/strings/string-views.js";

export const SHORT_LENGTH_MAX = 12;

/** For each length, the masks that select a short string's bytes in each of its three words. */
export const MASKS = new Int32Array((SHORT_LENGTH_MAX + 1) * 4);
for (let length = 0; length <= SHORT_LENGTH_MAX; length++) {
  for (let at = 0; at < length; at++) MASKS[length * 4 + (at >> 2)] = (2 ** (8 * ((at & 3) + 1)) - 1) | 0;
}

/** Fills `probes` and `areShort`. */
export function computeProbes({ view, starts, ends, count, probes, areShort }: StringViews): void {
  for (let i = 0, at = 0; i < count; i++, at += 4) {
    const start = starts[i]!;
    const length = ends[i]! - start;
    if (length <= SHORT_LENGTH_MAX) {
      const mask = length << 2;
      const m0 = MASKS[mask]!;
      const m1 = MASKS[mask + 1]!;
      const m2 = MASKS[mask + 2]!;
      const first = view.getInt32(start, true) & m0;
      const second = view.getInt32(start + 4, true) & m1;
      const third = view.getInt32(start + 8, true) & m2;
      if (areShortWords(first, second, third, m0, m1, m2)) {
        probes[at] = first;
        probes[at + 1] = second;
        probes[at + 2] = third;
        probes[at + 3] = hashOfWords(first, second, third);
        areShort[i] = 1;
        continue;
      }
    }
    probes[at + 3] = hashBytes(view, start, length);
    areShort[i] = 0;
  }
}

/** Whether a short string's words are ASCII, with no zero bytes other than padding. `m0` to `m2` are its masks. */
export function areShortWords(
  first: number,
  second: number,
  third: number,
  m0: number,
  m1: number,
  m2: number,
): boolean {
  const zeros = zerosIn(first | ~m0) | zerosIn(second | ~m1) | zerosIn(third | ~m2);
  return (((first | second | third) & 0x80808080) | zeros) === 0;
}

/** Returns nonzero if any byte of the word is zero. */
function zerosIn(word: number): number {
  return (word - 0x01010101) & ~word & 0x80808080;
}

/** A hash for table lookups only. Tables use the high bits, which murmur3's finalizer makes depend on every word. */
export function hashOfWords(first: number, second: number, third: number): number {
  return finalize(Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca77) ^ Math.imul(third, 0xc2b2ae3d));
}

/** Hashes a string of `length` bytes whose last word is zero-padded. */
export function hashWords(words: Int32Array, start: number, length: number): number {
  let hash = length;
  const end = start + ((length + 3) >>> 2);
  for (let i = start; i < end; i++) hash = mix(hash, words[i]!);
  return finalize(hash);
}

/** Like `hashWords`, for a non-empty string that is followed by arbitrary bytes. */
function hashBytes(view: DataView, start: number, length: number): number {
  let hash = length;
  const last = start + ((length - 1) & ~3);
  for (let at = start; at < last; at += 4) hash = mix(hash, view.getInt32(at, true));
  return finalize(mix(hash, view.getInt32(last, true) & MASKS[(start + length - last) << 2]!));
}

function mix(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ word, 0xcc9e2d51);
  return Math.imul(mixed ^ (mixed >>> 15), 0x1b873593);
}

function finalize(hash: number): number {
  let mixed = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0x297a2d39);
  return mixed ^ (mixed >>> 16);
}
