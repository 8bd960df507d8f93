import { expect, it } from "vitest";
import { finiteOrNull, sameOffset } from "./log-records.js";

it("compares offsets without the order of their keys, and stores infinite times as null", () => {
  expect(sameOffset({ a: [{ b: 1, c: null }], d: 2 }, { d: 2, a: [{ c: null, b: 1 }] })).toEqual(true);
  expect([sameOffset([1, 2], [2, 1]), sameOffset([1], { 0: 1 }), sameOffset(null, 0)]).toEqual([false, false, false]);
  expect([0, -1 / 0, 1 / 0].map(finiteOrNull)).toEqual([0, null, null]);
});
