import { expect, it } from "vitest";
import { listType, mapType, scalarType, structType } from "../types/sql-type.js";
import { extremeOf, sortedList, sortKey, withSortedMaps } from "./ordering.js";

const INT = scalarType("INTEGER");
const struct = (name, type) => structType([{ name, type }]);

it("sorts a null inside a value first", () => {
  expect([sortKey("x", INT), extremeOf(String, { sql: "x", type: INT })]).toEqual(["x", "x"]);
  expect(sortKey("x", struct("", INT))).toContain("(has0 := struct_extract(x, 1) IS NOT NULL, part0");
  expect(extremeOf(String, { sql: "x", type: listType(INT) })).toMatch(/sort_key := .*IS NOT NULL.*original := x/);
  expect(
    [INT, struct("a", INT)].map((type) => sortedList({ sql: "x", type: listType(type) }, "").includes("sort_key")),
  ).toEqual([false, true]);
});

it("sorts the maps in a value", () => {
  expect(withSortedMaps("x", listType(INT))).toEqual("x");
  expect(withSortedMaps("x", struct("a", listType(mapType(INT, INT))))).toMatch(
    /"a" := .*list_sort.*map_keys.*map_values/,
  );
});
