import { expect, it } from "vitest";
import { parsePositiveDuration } from "./duration.js";

it("refuses a duration of zero", () => {
  expect(parsePositiveDuration("2 seconds", "gap")).toEqual(2000);
  expect(() => parsePositiveDuration("0 seconds", "gap")).toThrow("longer than zero");
});
