import { expect, it } from "vitest";
import { Meters, report } from "./meters.js";

it("counts a recomputed partition once", () => {
  const value = [];
  const meters = new Meters({ collectionAccumulator: () => ({ value, add: (reading) => value.push(reading) }) });
  const [a, b, other] = ["rows", "rows", "other"].map((name) => meters.create(name));
  for (const meter of [a, a, other]) report(meter, 0, 2);
  report(a, 1, 3);
  report(b, 0, 5);
  expect([meters.sum("rows"), meters.min("rows"), meters.max("rows"), ...meters.byPartition("other")]).toEqual([
    10,
    2,
    5,
    [0, 2],
  ]);
});
