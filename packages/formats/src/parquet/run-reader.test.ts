import { expect, it } from "vitest";
import { RunReader } from "./run-reader.js";

// The packed bytes of 0 to 7 are the example of Parquet's Encodings.md.
it.each([
  [3, "0388c6fa", [0, 1, 2, 3, 4, 5, 6, 7]],
  [3, "0405 0388c6fa 0201", [5, 5, 0, 1, 2, 3, 4, 5, 6, 7, 1]],
  [9, "062c01", [300, 300, 300]],
  [1, "800201", Array(128).fill(1)],
])("decodes %i bits from %s, one value at a time", (width, hex, values) => {
  const reader = new RunReader(Buffer.from(hex.replaceAll(" ", ""), "hex"), width);
  const output = new Uint32Array(1);
  const next = () => reader.read(output, 1) ?? output[0];
  expect(values.map(next)).toEqual(values);
  expect(next).toThrow("fewer values");
});
