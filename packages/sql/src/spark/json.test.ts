import { expect, it } from "vitest";
import { checkedSchema, fromJson, jsonMode, jsonPath } from "./json.js";

it("converts paths and modes", () => {
  expect(jsonPath(`$.a[0]['b."']`)).toEqual(['$."a"[0]."b.\\""']);
  for (const path of ["a", ".a$", "$.a[*]"]) expect(() => jsonPath(path)).toThrow("takes a path");
  expect([undefined, "permissive"].map((mode) => jsonMode(mode))).toEqual(["FAILFAST", "PERMISSIVE"]);
  expect(() => jsonMode("DROPMALFORMED")).toThrow("takes the mode");
});

it("fails only with FAILFAST, and finds each field in the list of its type", () => {
  expect(["FAILFAST", "PERMISSIVE"].map((mode) => fromJson("x", "array<int>", mode).includes("does not fit"))).toEqual([
    true,
    false,
  ]);
  expect(fromJson("x", "a int, b string, c int", "FAILFAST")).toMatch(
    /"a" := \w+\[1\]\[1\], "b" := \w+\[2\]\[1\], "c" := \w+\[1\]\[2\]/,
  );
  expect(() => checkedSchema("map<int, int>")).toThrow("keys are not strings");
});
