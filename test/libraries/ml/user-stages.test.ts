/** Stages from `defineStage`. The compiler checks the lines marked as expected errors. */

import { expect, expectTypeOf, it } from "vitest";
import type { RDD } from "volley";
import { defineStage, linearRegression, modelFromJSON, pipeline, vectorAssembler } from "volley/ml";
import { errorWith, useContext } from "./kit.ts";

const context = useContext();
const ROWS = Array.from({ length: 12 }, (_, i) => ({
  city: i % 4 === 0 ? "$a" : "b",
  width: i,
  height: 2,
  label: 6 * i,
}));
const rows = () => context().parallelize(ROWS, 2);

const product = defineStage({
  name: "product",
  transform: ([a, b]: [number, number], { factor }: { factor: number }) => factor * a * b,
});
const frequency = defineStage({
  name: "frequency",
  fit: (values: RDD<string>, _params: unknown, options) => values.countByValue(options),
  transform: (value, counts) => counts.get(value) ?? 0,
});

it("fits, transforms and reloads them like built-in stages", async () => {
  const model = await pipeline<(typeof ROWS)[number]>()
    .add(frequency({ inputCol: "city", outputCol: "cityCount" }))
    .add(product({ inputCols: ["width", "height"], outputCol: "area", factor: 3 }))
    .add(product({ inputCols: ["label", "label"], outputCol: "weight", factor: 1 }))
    .add(vectorAssembler({ inputCols: ["area"], outputCol: "features" }))
    .add(linearRegression({ weightCol: "weight" }))
    .fit(rows());
  expect(model.stages[0].state.get("b")).toBe(9);
  const result = model.toFunction()({ city: "$a", width: 1, height: 5 });
  expectTypeOf(result.cityCount).toEqualTypeOf<number>();
  expect(result).toMatchObject({ cityCount: 3, area: 15, prediction: expect.closeTo(15) });

  const copy = modelFromJSON<typeof model>(JSON.stringify(model), { stages: [product, frequency] });
  expect(await copy.transform(rows()).collect()).toEqual(ROWS.map(model.toFunction()));
  expect(() => modelFromJSON(model.toJSON())).toThrow(errorWith("INVALID_DATA", "frequency", "stages") as Error);
});

it("checks their columns, their states and their results", async () => {
  const start = pipeline<(typeof ROWS)[number]>();
  // @ts-expect-error width is not a string
  start.add(frequency({ inputCol: "width", outputCol: "count" }));
  // @ts-expect-error city is not a number
  start.add(product({ inputCols: ["city", "width"], outputCol: "area", factor: 1 }));
  // @ts-expect-error factor is required
  product({ inputCols: ["height", "width"], outputCol: "area" });

  const columns = { inputCol: "width", outputCol: "out" } as const;
  const unsaved = defineStage({ name: "unsaved", fit: (_: RDD<number>) => ({ f: () => 1 }), transform: (x) => x });
  await expect(unsaved(columns).fit(rows())).rejects.toEqual(errorWith("INVALID_ARGUMENT", "unsaved", "plain data"));
  const late = defineStage({ name: "late", transform: async (x: number) => x });
  expect(() => late(columns).toFunction()({ width: 1 })).toThrow(
    errorWith("PROMISE_IN_SYNC_FUNCTION", "late") as Error,
  );
});
