import { expect, it } from "vitest";
import { mergePartials, type PartialMerge } from "./merge-partials.js";

const merged = (merge: PartialMerge, a: unknown, b: unknown) => mergePartials([merge], [a], [b])[0];

it.each<[PartialMerge, unknown, unknown, unknown]>([
  ["add", 1.5, 2, 3.5],
  ["add", 2n ** 60n, 1n, 2n ** 60n + 1n],
  ["add", null, 0, 0],
  ["add", null, null, null],
  ["min", null, 3, 3],
  ["max", null, false, false],
  // The values 1, 3 and 5, 7, 9.
  ["moments", [2, 2, 2], [3, 7, 8], [5, 5, 40]],
])("%s of %o and %o is %o, in either order", (merge, a, b, expected) => {
  expect([merged(merge, a, b), merged(merge, b, a)]).toEqual([expected, expected]);
});

it.each<[unknown, unknown]>([
  [2, 10],
  [-1n, 2n ** 60n],
  [false, true],
  [Number.POSITIVE_INFINITY, Number.NaN],
  ["Z", "a"],
  ["\uFFFF", "😀"],
  [[1], [1, 0]],
  [[1, 9], [2]],
  [
    [1, 5],
    [1, null],
  ],
])("%o comes before %o, as in DuckDB", (low, high) => {
  expect([merged("min", low, high), merged("min", high, low)]).toEqual([low, low]);
  expect([merged("max", low, high), merged("max", high, low)]).toEqual([high, high]);
});

it("merges each position in its own way", () => {
  expect(mergePartials(["add", "min", "max"], [1, 2, 3], [4, 5, 6])).toEqual([5, 2, 6]);
});
