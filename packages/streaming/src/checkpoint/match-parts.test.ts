import { expect, it } from "vitest";
import { findChanges, findSwapped } from "./match-parts.js";

/** A part is written `kind@location,location:name#code`. */
function partsOf(text) {
  return text.split(" ").map((part) => {
    const [, kind, locations, name, fingerprint] = /^(\w+)(?:@([\w,]+))?(?::(\w+))?(?:#(\w+))?$/.exec(part);
    return { kind, locations: locations?.split(",") ?? [], name, fingerprint };
  });
}

it.each([
  ["count count", "count count", [0, 1]],
  ["file@a file@b", "file@b file@a", [1, 0]],
  ["kafka@a,b kafka@a", "kafka@a kafka@a,b", [1, 0]],
  ["kafka@a", "kafka@a,b", [0]],
  ["count:x count:y", "count:y count:x", [1, 0]],
  ["count#1 count#2", "count:y#2 count:x#1", [1, 0]],
  ["file@a", "file@b:new file@a", [1, 0]],
  ["file@a:old file@b", "file@b", [0]],
  ["file@a", "file@b", undefined],
  ["count", "reduce", undefined],
  ["count", "count reduce", undefined],
  ["count reduce", "count", undefined],
])("the checkpoint's parts %s are those of %s at %j", (stored, current, order) => {
  expect(findChanges(partsOf(stored), partsOf(current))?.order).toEqual(order);
});

it.each([
  ["count#2 count#1", true],
  ["count#1 count#3", false],
])("%s has swapped the code of two like operators: %s", (current, isSwapped) => {
  const stored = partsOf("count#1 count#2");
  expect(findSwapped(stored, findChanges(stored, partsOf(current))) !== undefined).toBe(isSwapped);
});
