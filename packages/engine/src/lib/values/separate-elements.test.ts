import { expect, it } from "vitest";
import { areSeparateData } from "./separate-elements.js";

const shared = { count: 0 };
const bytes = new Uint8Array(8);

it.each<[string, unknown[], boolean]>([
  ["records", [{ tags: ["a"], at: new Date(0) }, { tags: ["a"] }, "text", null], true],
  ["an object that one element has twice", [[shared, shared], {}], true],
  ["adjacent views", [{ data: bytes.subarray(4) }, { data: bytes.subarray(0, 4) }], true],
  ["one object twice", [shared, shared], false],
  ["an object in two elements", [{ shared }, new Map([["key", [shared]]])], false],
  ["overlapping views", [bytes.subarray(3), bytes.subarray(0, 4)], false],
  ["an instance of a class", [new URL("file:///a")], false],
  ["a function", [{ read: () => 1 }], false],
])("judges %s", (_, elements, expected) => {
  expect(areSeparateData(elements)).toBe(expected);
});

it("gives up on elements with more objects than it can search quickly", () => {
  const polygon = (length: number) => ({ points: Array.from({ length }, (_, x) => [x, 0]) });
  expect(areSeparateData([polygon(1000), polygon(1000)])).toBe(true);
  expect(areSeparateData([polygon(1000), polygon(400_000)])).toBe(false);
});
