import { describe, expect, it } from "vitest";
import { Prng } from "../../lib/math/prng.js";
import { invertKeys, type RadixKeys, radixSort } from "./radix-sort.js";

/** The expected order, computed with Array.prototype.sort, which is also stable. */
function expected({ low, high = low }: RadixKeys, indices: Uint32Array): number[] {
  const difference = (word: Uint32Array, a: number, b: number) => word[a]! - word[b]!;
  return Array.from(indices).sort((a, b) => difference(high, a, b) || difference(low, a, b));
}

const random = new Prng(5);
const words = (count: number, valueOf: (i: number) => number) =>
  Uint32Array.from({ length: count }, (_, i) => valueOf(i));
const any = () => random.nextInt(2 ** 32 - 1);
const COUNT = 20_000;

describe("radixSort", () => {
  it.each<[string, RadixKeys]>([
    ["one word", { low: words(COUNT, any) }],
    ["high words that differ", { high: words(COUNT, any), low: words(COUNT, any) }],
    [
      "some high words shared by two rows",
      { high: words(COUNT, () => random.nextInt(COUNT) * 99_991), low: words(COUNT, any) },
    ],
    ["few high words", { high: words(COUNT, () => random.nextInt(50) << 20), low: words(COUNT, any) }],
    [
      "one long run that sampling is likely to miss",
      { high: words(COUNT, (i) => (i % 5 === 2 && i < 1000 ? 7 : any())), low: words(COUNT, any) },
    ],
    ["equal keys", { high: words(COUNT, () => 3), low: words(COUNT, (i) => i % 3) }],
    ["a few rows", { high: words(5, any), low: words(5, any) }],
    ["no rows", { low: words(0, any) }],
  ])("sorts %s, ascending and descending", (_, keys) => {
    for (let turn = 0; turn < 2; turn++) {
      const indices = words(keys.low.length, (i) => i).filter((i) => i % 7 !== 1);
      const wanted = expected(keys, indices);
      radixSort(keys, indices);
      expect(Array.from(indices)).toEqual(wanted);
      invertKeys(keys);
    }
  });
});
