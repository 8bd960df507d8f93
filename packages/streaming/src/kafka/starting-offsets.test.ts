import { expect, it } from "vitest";
import { checkStart } from "./starting-offsets.js";

const check = (startingOffsets, groupId) => checkStart({ topics: ["b", "a"], startingOffsets, groupId });

it("accepts a position, a time, or offsets for each topic", () => {
  expect(() =>
    [undefined, "earliest", "committed", new Date(0), { a: [-2], b: [0] }].map((start) => check(start, "g")),
  ).not.toThrow();
  expect(() => check("committed")).toThrow("groupId");
  expect(() => check({ a: [0] })).toThrow("exactly the topics");
  for (const bad of ["first", new Date(Number.NaN), { a: [-3], b: [] }]) expect(() => check(bad)).toThrow("must be");
});
