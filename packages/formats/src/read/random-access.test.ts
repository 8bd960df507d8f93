import { expect, it } from "vitest";
import { decodingError, isInRange, unsupportedFile } from "./random-access.js";

it("gives each offset to exactly one range", () => {
  const offsets = (start) =>
    [4, 5, 9, 10].filter((offset) => isInRange({ file: { size: 10 }, start, length: 5 }, offset));
  expect([offsets(0), offsets(5)]).toEqual([[4], [5, 9, 10]]);
});

it("tells what a decoder lacks from damage", () => {
  expect(
    [new Error("x is Not Supported"), "bad", unsupportedFile("/a", "x")].map(
      (cause) => decodingError("/a", cause).code,
    ),
  ).toEqual(["FILE_UNSUPPORTED", "FILE_DAMAGED", "FILE_UNSUPPORTED"]);
});
