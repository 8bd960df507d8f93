import * as fc from "fast-check";
import { expect, it } from "vitest";
import { BlockBuilder } from "../data/block.js";
import { squaredDistance } from "../math/functions.js";
import { createRandom } from "../math/random.js";
import { forEachNearest } from "./nearest-center.js";
import { nearestBySimd } from "./nearest-center-simd.js";

it("finds exactly the centers and distances of a plain loop", async () => {
  const coordinate = fc.oneof(fc.integer({ min: -1, max: 1 }), fc.double({ min: -1e6, max: 1e6, noNaN: true }));
  const points = (size: number) =>
    fc.array(fc.array(coordinate, { minLength: size, maxLength: size }), { minLength: 1, maxLength: 11 });
  const rowsAndCenters = fc.integer({ min: 1, max: 7 }).chain((size) => fc.tuple(points(size), points(size)));
  await fc.assert(
    fc.property(rowsAndCenters, ([rows, centers]) => {
      const builder = new BlockBuilder();
      for (const row of rows) builder.add(row, 0, 1);
      const found = nearestBySimd(
        builder.build(0, 0),
        centers.map((center) => Float64Array.from(center)),
      );
      const distances = rows.map((row) => centers.map((center) => squaredDistance(row, center)));
      expect([...found!.costs]).toEqual(distances.map((all) => Math.min(...all)));
      expect([...found!.nearest]).toEqual(distances.map((all) => all.indexOf(Math.min(...all))));
    }),
    { seed: 6, numRuns: 200 },
  );
});

it.each([0, 1e9])("finds exactly the nearest of many long centers, with the offset %d", (offset) => {
  const random = createRandom(offset);
  // Few distinct values make ties, and the tiny ones make differences that float32 cannot represent.
  const point = () => Array.from({ length: 33 }, () => offset + Math.round(random()) + 1e-7 * Math.round(random()));
  const rows = Array.from({ length: 270 }, point);
  const centers = Array.from({ length: 261 }, point);
  const builder = new BlockBuilder();
  for (const row of rows) builder.add(row, 0, 1);
  const found: number[][] = [];
  const typed = centers.map((center) => Float64Array.from(center));
  forEachNearest(builder.build(0, 0), typed, (_, center, cost) => found.push([center, cost]));
  const distances = rows.map((row) => centers.map((center) => squaredDistance(row, center)));
  expect(found).toEqual(distances.map((all) => [all.indexOf(Math.min(...all)), Math.min(...all)]));
});
