/**
 * SWAR (SIMD within a register) loops over one- or two-byte dictionary indices. Each test applies to all lanes of a
 * four-byte word at once, so the indices must be word-aligned.
 */

import type { DictionaryIndices } from "../types.js";

/** Per-lane bit masks: the lowest bit, and all bits except the highest. */
interface Lanes {
  readonly ones: number;
  readonly low: number;
}

const BYTES: Lanes = { ones: 0x01010101, low: 0x7f7f7f7f };
const PAIRS: Lanes = { ones: 0x00010001, low: 0x7fff7fff };

function wordsOf(codes: DictionaryIndices): Int32Array {
  return new Int32Array(codes.buffer, codes.byteOffset, codes.byteLength >>> 2);
}

/** Whether all indices are below `count`. */
export function areBelow(codes: DictionaryIndices, count: number): boolean {
  const width = codes.BYTES_PER_ELEMENT;
  let from = 0;
  if (width < 4) {
    if (count > 0 && !areWordsBelow(wordsOf(codes), count, width === 1 ? BYTES : PAIRS, width * 8)) return false;
    from = count > 0 ? codes.length - (codes.length % (4 / width)) : 0;
  }
  for (let i = from; i < codes.length; i++) {
    if (codes[i]! >= count) return false;
  }
  return true;
}

/**
 * Adds a bias so that a lane carries into its high bit when its low bits reach the limit. A lane is out of range if it
 * carries or has its high bit set; if `count` is above half the lane's range, both must hold.
 */
function areWordsBelow(words: Int32Array, count: number, { ones, low }: Lanes, bits: number): boolean {
  const half = 2 ** (bits - 1);
  if (count >= 2 * half) return true;
  let found = 0;
  if (count <= half) {
    const more = Math.imul(half - count, ones);
    for (let i = 0; i < words.length; i++) {
      const word = words[i]!;
      found |= ((word & low) + more) | word;
    }
  } else {
    const more = Math.imul(2 * half - count, ones);
    for (let i = 0; i < words.length; i++) {
      const word = words[i]!;
      found |= ((word & low) + more) & word;
    }
  }
  return (found & ~low) === 0;
}
