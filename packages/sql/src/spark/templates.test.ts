import { expect, it } from "vitest";
import { choose, eachItem, keptItems, once } from "./templates.js";

const twice = (...operands) => [...operands, ...operands].join("+");

it("repeats only names, literals and parameters", () => {
  expect(
    ["a", 'a."b c"', "'it''s'", "$p", "f(a)", "'a'||'b'"].map((sql) => once([sql], twice) === `(${sql}+${sql})`),
  ).toEqual([true, true, true, true, false, false]);
  expect(once(["f()", "a", "g()"], twice)).toMatch(/f0 := f\(\), f1 := g\(\).*'f0'\]\+a\+\w+\['f1'\].*\[1\]$/);
  expect([118, 119].map((length) => choose(`(${"a".repeat(length)})`, twice).includes("lambda"))).toEqual([
    false,
    true,
  ]);
});

it("gives nested lambdas their own variables", () => {
  expect(eachItem("a", (outer) => keptItems(outer, (inner) => inner))).toMatch(
    /v0: list_filter\(\w+v0, lambda \w+v1: \w+v1/,
  );
  expect(eachItem("a", String)).toContain("v0");
});
