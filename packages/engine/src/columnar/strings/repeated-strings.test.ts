import * as fc from "fast-check";
import { expect, it } from "vitest";
import { findRepeatedStrings } from "./repeated-strings.js";
import { decodeStrings } from "./utf8-decode.js";
import { encodeStrings } from "./utf8-encode.js";

/** Strings that agree in the properties that are compared first: length, first characters and last characters. */
const SIMILAR = [
  "the one that is like it",
  "the two that is like it",
  "the one that are like it",
  "the one",
  "the two",
];
const STRINGS = ["", "a", "\0", "a\0", "abc", "abcd", "é", "東京", "Zürich", "😀", "abcdefgh", "abcdxfgh", ...SIMILAR];

function columnOf(strings: readonly string[], before = 0) {
  const { bytes, offsets } = encodeStrings(strings, strings.length) as { bytes: Uint8Array; offsets: Int32Array };
  const moved = new Uint8Array(before + bytes.length).fill(97);
  moved.set(bytes, before);
  return { bytes: moved.subarray(before), offsets, count: strings.length };
}

const column = fc.array(fc.constantFrom(...STRINGS), { minLength: 64, maxLength: 400 });

it("distinguishes a small set of strings at any byte alignment", async () => {
  await fc.assert(
    fc.property(column, fc.integer({ min: 0, max: 9 }), (strings, before) => {
      const { bytes, offsets, count } = columnOf(strings, before);
      const { codes, firstRows: firsts } = findRepeatedStrings(bytes, offsets, count) ?? { codes: [], firstRows: [] };
      expect(firsts).toHaveLength(new Set(strings).size);
      expect(Array.from(codes, (code) => strings[firsts[code]!])).toEqual(strings);
      expect(decodeStrings(bytes, offsets, count)).toEqual(strings);
    }),
    { seed: 3 },
  );
});

it("gives up on a high-cardinality column, however late the distinct strings appear", () => {
  for (const same of [0, 100, 5000]) {
    const strings = Array.from({ length: 40_000 }, (_, i) => (i < same ? "same" : `text ${i}`));
    const { bytes, offsets, count } = columnOf(strings);
    expect(findRepeatedStrings(bytes, offsets, count)).toBeUndefined();
    expect(decodeStrings(bytes, offsets, count)).toEqual(strings);
  }
});
