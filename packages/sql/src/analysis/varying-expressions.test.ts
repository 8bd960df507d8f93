import { expect, it } from "vitest";
import { varies } from "./varying-expressions.js";

it("finds calls of the clock and of random functions", () => {
  const volatile = new Set(["random", "error", "__volley_udf_1"]);
  expect(
    ["RANDOM", "now", "error", "__volley_udf_1", "abs"].map((function_name) => varies({ function_name }, volatile)),
  ).toEqual([true, true, false, false, false]);
});
