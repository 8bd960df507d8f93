import { expect, it } from "vitest";
import { rowValue, scalarValue } from "./table-values.js";

const primitive = (name) => ({ kind: "primitive", name });
const ANY = { kind: "unknown" };

it.each([
  ["binary", "00ff", new Uint8Array([0, 255])],
  ["double", "-inf", -1 / 0],
  ["double", "NaN", Number.NaN],
  ["double", "x", undefined],
  ["float", "0.1", Math.fround(0.1)],
  ["long", "7", 7n],
  ["boolean", "x", undefined],
  ["time", "00:01:00.5", 60_500_000n],
  ["date", "1970-01-02", new Date(86_400_000)],
])("reads the %s %j", (name, text, expected) => {
  expect(scalarValue(primitive(name), text, ANY)).toEqual(expected);
});

it("reads nested values", () => {
  const element = { kind: "struct", fields: ["a", "b"].map((name) => ({ name, type: primitive("integer") })) };
  const map = { kind: "map", key: primitive("string"), value: { kind: "array", element } };
  expect(rowValue(map, [["k", [["1"], null]]], ANY).get("k")).toEqual([{ a: 1, b: null }, null]);
  expect(() => rowValue(element, ["x"], ANY)).toThrow("not of the type integer");
});
