import { expect, it } from "vitest";
import { replaceCalls, unquoted } from "./placeholders.js";

it.each([
  ["f(a, f(b, c)) + f(d)", "<a|<b|c>> + <d>"],
  ["f(g(a, b), [c, d], {e, h})", "<g(a, b)|[c, d]|{e, h}>"],
  ["f(',)', 'f(') + if(a)", "<',)'|'f('> + if(a)"],
  ["f(a", "f(a"],
])("replaces the calls in %s", (sql, expected) => {
  expect(replaceCalls(sql, "f", (...operands) => `<${operands.join("|")}>`)).toEqual(expected);
});

it("reads a string constant", () => {
  expect(unquoted("'a''b'''")).toEqual("a'b'");
});
