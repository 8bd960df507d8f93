import { expect, it } from "vitest";
import { requireFields } from "./row-mismatch.js";

it("refuses a row that would lose a field", () => {
  const check = (row, path = "") => requireFields(row, new Set("a"), path);
  expect(check({ a: 1, b: undefined })).toEqual({ a: 1 });
  expect(() => check({ b: null }, "s")).toThrow(/s\.b.*do not have this field/);
  expect(() => check([1])).toThrow("Map the rows to objects");
});
