import { expect, it } from "vitest";
import { BoundedMap } from "./bounded-map.js";

it("forgets the key that was added first, and none when a value is replaced", () => {
  const map = new BoundedMap<string, number>(2).set("a", 1).set("b", 2).set("a", 3);
  expect(Object.fromEntries(map)).toEqual({ a: 3, b: 2 });
  expect(Object.fromEntries(map.set("c", 4))).toEqual({ b: 2, c: 4 });
});

it("creates a value once", () => {
  const map = new BoundedMap<string, number>(2);
  expect([map.getOrCreate("a", () => 0), map.getOrCreate("a", () => 1)]).toEqual([0, 0]);
});
