import { expect, it } from "vitest";
import {
  addValues,
  chooseQuantiles,
  crowdedBuckets,
  emptySketch,
  mergeSketches,
  splitBuckets,
  withZeros,
} from "./value-sketch.js";

const sketchOf = (values: number[], maxBuckets: number, weights: number[] = []) =>
  addValues(emptySketch(), values, weights, maxBuckets);

it("has the same buckets however the values are divided", () => {
  const values = Array.from({ length: 500 }, (_, i) => Math.sin(i + 1) * 100);
  const merged = mergeSketches(sketchOf(values.slice(123), 32), sketchOf(values.slice(0, 123), 32), 32);
  expect(merged).toEqual(sketchOf(values, 32));
});

it("counts weights and the zeros that it has not seen", () => {
  expect(chooseQuantiles(withZeros(sketchOf([5, -1, 5, 9], 8, [1, 2, 1, 2]), 8), 4)).toEqual([-1, 0, 5]);
});

it("resolves a cluster by splitting its bucket", () => {
  const cluster = Array.from({ length: 96 }, (_, i) => 1e9 + i);
  const coarse = sketchOf([1, 1e3, 1e6, 1e12, ...cluster], 5);
  const crowded = crowdedBuckets(coarse, 10);
  expect(crowded).toEqual([3]);
  expect(chooseQuantiles(splitBuckets(coarse, new Map([[3, sketchOf(cluster, 96)]])), 2)).toEqual([1e9 + 46]);
});
