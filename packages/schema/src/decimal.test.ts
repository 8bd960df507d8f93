import { expect, it } from "vitest";
import { decimalText, unscaledDecimal } from "./decimal.js";

it.each([
  [["123.45", "+0123.450", "1.2345e2", "12345E-2", 123.45], 12_345n, "123.45"],
  [["-.05", "-5e-2"], -5n, "-0.05"],
  [["0", "-0.000", "0e9"], 0n, "0.00"],
  [["999.", 999n], 99_900n, "999.00"],
  [["1000", "0.001", "1.234", "1e3", ".", "", "1,5", Number.NaN, ["1"]], undefined, undefined],
])("case %#: a DECIMAL(5,2) holds a value exactly or not at all", (values, unscaled, text) => {
  expect(values.map((value) => unscaledDecimal(value, 5, 2))).toEqual(values.map(() => unscaled));
  if (unscaled !== undefined) expect(decimalText(unscaled, 2)).toBe(text);
});
