import { expect, it } from "vitest";
import { scalarType, structType } from "../types/sql-type.js";
import { assembled, flagsOfQuery, partValues } from "./given-parts.js";

const parts = [["s"], ["n"], ["a", 0], ["b", 0]].map(([name, parent]) => ({ field: { name }, parent }));

it("takes a struct apart, rebuilds it, and flags the parts that a query sets", () => {
  expect(partValues(parts, (at) => `c${at}`).slice(1)).toEqual([
    "c1",
    "struct_extract_at(c0, 1)",
    "struct_extract_at(c0, 2)",
  ]);
  expect(assembled(parts, 0, (at) => `v${at}`)).toMatch(/v0 IS NOT NULL.*"a" := v2, "b" := v3/);
  const given = [{ name: "S", type: structType([{ name: "a", type: scalarType("DATE") }]) }];
  expect(flagsOfQuery(parts, given, ["s"])).toContain("'1', '0', '1', CASE WHEN s IS NULL THEN '1' ELSE '0'");
  expect(flagsOfQuery(parts, [], [])).toContain("'0', '0', '0', '0'");
});
