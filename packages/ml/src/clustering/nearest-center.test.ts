import { readFileSync } from "node:fs";
import fc from "fast-check";
import { expect, it } from "vitest";
import loadWabt from "wabt";
import { BlockBuilder } from "../data/block.js";
import { squaredDistance } from "../math/functions.js";
import { nearestBySimd } from "./nearest-center-simd.js";

it("the module is built from its source text", async () => {
  const text = readFileSync(new URL("nearest-center.wat", import.meta.url), "utf8");
  const module = (await loadWabt()).parseWat("nearest-center.wat", text, { simd: true });
  module.validate();
  const base64 = Buffer.from(module.toBinary({}).buffer).toString("base64");
  const comment = "/** Generated from nearest-center.wat by `npm test -- nearest-center -u`. */";
  await expect(`${comment}\nexport const MODULE_BASE64 =\n  "${base64}";\n`).toMatchFileSnapshot(
    "nearest-center-module.ts",
  );
});

it("finds exactly the centers and distances of a plain loop", () => {
  const coordinate = fc.oneof(fc.integer({ min: -1, max: 1 }), fc.double({ min: -1e6, max: 1e6, noNaN: true }));
  const points = (size: number) =>
    fc.array(fc.array(coordinate, { minLength: size, maxLength: size }), { minLength: 1, maxLength: 11 });
  const rowsAndCenters = fc.integer({ min: 1, max: 7 }).chain((size) => fc.tuple(points(size), points(size)));
  fc.assert(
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
