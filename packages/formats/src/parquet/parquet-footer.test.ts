import { expect, it } from "vitest";
import { readFooter } from "./parquet-footer.js";

it.each([
  ["PAR1PAR1", "too few"],
  ["PARE\0\0\0\0PARE", "encrypted"],
  ["PAR1 and more", "footer is missing"],
  ["a,b,c\n1,2,3\n", "not a Parquet file"],
  ["PAR1\x18\x7f\x02\0\0\0PAR1", "footer is incomplete"],
])("refuses the file %j", (text, message) => {
  expect(() =>
    readFooter({ size: text.length, read: (start, length) => Buffer.from(text).subarray(start, start + length) }),
  ).toThrow(message);
});
