import { expect, it } from "vitest";
import { checkFileOptions, requireCount, requireOneOf, requirePath, requireText } from "./arguments.js";

it.each([
  [requireCount, [undefined, 1], [0, -1, 1.5, "1", null, 2 ** 53]],
  [requireOneOf, ["a", 1], ["1", undefined]],
  [requireText, [" "], ["", 1, undefined]],
  [requirePath, ["a", new URL("file:///a")], ["", {}]],
])("%o accepts %j, but not %j", (check, valid, invalid) => {
  for (const value of valid) expect(() => check(value, "n", ["a", 1])).not.toThrow();
  for (const value of invalid) expect(() => check(value, "n", ["a", 1])).toThrow("n must be");
});

it("checks the options of a file by its format", () => {
  const check = (options) => checkFileOptions("read", options, "f", { own: { x: undefined }, without: ["skip"] });
  expect(() => [check({ x: 1 }), check({ format: "csv", header: true, x: 1 })]).not.toThrow();
  expect(() => check({ header: true })).toThrow("without a format");
  expect(() => check({ format: "delta" })).toThrow("format must be one of");
  expect(() => check({ format: "csv", skip: 1 })).toThrow("skip");
});
