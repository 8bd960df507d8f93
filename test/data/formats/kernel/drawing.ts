/** Random choices, and windows over text in memory, for the tests of the SIMD kernel. */

import { Prng } from "@volley/engine/lib/math/prng.js";
import { TextWindow } from "../../../../packages/formats/src/read/text-window.ts";

export const LINES_PER_SEED = 4000;

export function drawing(seed) {
  const random = new Prng(seed);
  const below = (count) => random.nextInt(count);
  const chance = (share) => random.nextDouble() < share;
  const pick = (choices) => choices[below(choices.length)];
  const some = (most, draw) => Array.from({ length: below(most + 1) }, draw);
  return { below, chance, pick, some };
}

/** The window ends where a chunk does, or after 64 KiB. */
export function windowOver(bytes, chunkBytes) {
  function* readFrom(from) {
    for (let at = from; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  return new TextWindow({ file: { path: "drawn", size: bytes.length }, start: 0, length: bytes.length }, { readFrom });
}
