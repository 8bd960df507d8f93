import { expect, it } from "vitest";
import { isTrue, signature, unlessNull } from "./entry.js";

it("counts operands, and reads flags", () => {
  expect(["", "a b?", "a | a b c", "a b..."].map((takes) => signature(takes).operands.join())).toEqual([
    "0,0",
    "1,2",
    "1,3",
    "1,Infinity",
  ]);
  expect([isTrue(), isTrue(undefined, true), isTrue({ sql: "TRUE" }), isTrue({ sql: "false" }, true)]).toEqual([
    false,
    true,
    true,
    false,
  ]);
  expect(() => isTrue({ sql: "1" })).toThrow("true or false");
  expect(unlessNull(["a", "b"], () => "c")).toContain("a IS NOT NULL AND b IS NOT NULL THEN c");
});
