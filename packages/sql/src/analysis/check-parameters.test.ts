import { expect, it } from "vitest";
import { checkParameters } from "./check-parameters.js";

const compare = (type, right) => ({ class: "", type, left: {}, right: { value: right } });
const or = (...children) => ({ class: "", type: "CONJUNCTION_OR", children });
const check = (tree) => checkParameters({ tree }, (node) => node?.value);

it("refuses a comparison with null, except in an optional filter", () => {
  expect(() => check(or(compare("COMPARE_NOTEQUAL", null)))).toThrow("never true");
  expect(() => check({ class: "", type: "COMPARE_NOT_IN", children: [{}, { value: [1, null] }] })).toThrow(
    "never true",
  );
  expect(() => check([compare("COMPARE_EQUAL", 0), compare("COMPARE_DISTINCT_FROM", null)])).not.toThrow();
  expect(() =>
    check(or({ type: "OPERATOR_IS_NULL", children: [{ value: null }] }, compare("COMPARE_EQUAL", null))),
  ).not.toThrow();
});

it("refuses to sort by a string", () => {
  expect(() => check({ null_order: "", expression: { value: "a" } })).toThrow("ORDER BY");
});
