import { expect, it } from "vitest";
import { isPartFile, restOfFile } from "./open-range.js";

it("knows the rest of a file, and the names of parts", () => {
  expect(restOfFile({ firstByte: 3, size: 10 })).toMatchObject({ start: 3, length: 7 });
  expect(["/a/part-0.csv", "/part-0/a.csv", "/apart-0"].map((path) => isPartFile({ path }))).toEqual([
    true,
    false,
    false,
  ]);
});
