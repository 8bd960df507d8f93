import { expect, it } from "vitest";
import { assemblerOf } from "./assemble-nested.js";

const node = (repetition_type, name, ...children) => ({ element: { name, repetition_type }, children });

it("assembles rows from repetition and definition levels", () => {
  // Each entry has its two levels and its value.
  const entries = [
    [0, 0],
    [0, 1],
    [0, 2],
    [1, 3, "x"],
    [0, 3, "y"],
  ];
  const take = (...levels) => {
    expect(entries[0].slice(0, 2)).toEqual(levels);
    return entries.shift()[2];
  };
  const leaf = { repetition: () => entries[0]?.[0], definition: () => entries[0][1], take, skip: take };
  const list = node("OPTIONAL", "a", node("REPEATED", "list", node("OPTIONAL", "element")));
  list.element.converted_type = "LIST";
  const read = assemblerOf(list)([leaf]);
  expect([read(), read(), read(), read()]).toEqual([null, [], [null, "x"], ["y"]]);
});
