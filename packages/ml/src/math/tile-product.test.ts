import * as fc from "fast-check";
import { expect, it } from "vitest";
import { forEachCandidate, meanOf, multiplyWithoutSimd, packTile, squaredDistanceAt } from "./tile-product.js";

const element = fc.oneof(fc.integer({ min: -1, max: 1 }), fc.double({ min: -1e60, max: 1e60, noNaN: true }));
const vectors = (size: number) =>
  fc
    .array(fc.array(element, { minLength: size, maxLength: size }), { minLength: 1, maxLength: 19, size: "max" })
    .map((rows) => Float64Array.from(rows.flat()));
const tiles = fc.integer({ min: 1, max: 9 }).chain((size) => fc.tuple(fc.constant(size), vectors(size), vectors(size)));

it("never rules out a pair that is exactly at the limit", async () => {
  await fc.assert(
    fc.property(tiles, fc.nat(), ([size, left, right], choice) => {
      const origin = meanOf(left, size);
      const a = packTile(left, origin);
      const b = packTile(right, origin);
      const target = choice % b.lengths.length;
      const limits = a.lengths.map((_, i) => squaredDistanceAt(left, i * size, right, target * size, size));
      const found: number[] = [];
      forEachCandidate(a, b, limits, false, (i, j) => j === target && found.push(i));
      expect(found).toEqual([...limits.keys()]);
    }),
    { seed: 3, numRuns: 300 },
  );
});

it("rules out distant pairs, with and without SIMD", () => {
  const tile = packTile(Float64Array.of(2, 0, 0, 3, 4, 0, 0, -1, 3, 4), new Float64Array(2));
  const found: string[] = [];
  forEachCandidate(tile, tile, new Float64Array(5).fill(4), false, (i, j) => i < j && found.push(`${i} ${j}`));
  expect(found).toEqual(["0 2"]);
  const products = multiplyWithoutSimd(tile.directions, tile.directions, 2);
  expect(products.slice(32, 37)).toEqual(Float32Array.of(0.6, 0.8, 0.6, -0.8, 1));
});
