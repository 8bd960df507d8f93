import { expect, it } from "vitest";
import { COUNT, folding, reducer } from "./aggregator.js";

it("counts, and folds into a copy of the zero", () => {
  expect([COUNT.create(), COUNT.add(2, 9), COUNT.merge(2, 9), reducer(Math.max).create(4)]).toEqual([1, 3, 11, 4]);
  const { create } = folding(new Set(), (set, row) => set.add(row));
  expect([create(1), create(2)]).toEqual([new Set([1]), new Set([2])]);
  expect(folding({ b: [0, null], a: new Map() }).signature).toEqual("aggregate({a: Map, b: [number, null]})");
});
