import { expect, it } from "vitest";
import { testedCalls } from "./tested-calls.js";

it.each([
  ["f() && g()", { "1:1": "f &&" }],
  ["x;\r\n  a.gt(1) || b", { "2:5": "gt ||" }],
  ["const a: T = f()!;\nb = a ? 1 : 2", { "1:14": "f ?:" }],
  ["!tag`x`", { "1:5": "tag !" }],
  ["a && f() && g()", { "1:6": "f &&" }],
  ["let a = f(); a ?? b", {}],
  ["const a = f(); (a) => !a", {}],
  ["const { a } = f(); !a", {}],
  ["a?.f() ?? (b && g()) ?? c", {}],
  ["not JavaScript at all", {}],
])("finds the tested calls of %j", (text, expected) => {
  const found = Array.from(testedCalls(text), ([place, { name, operator }]) => [place, `${name} ${operator}`]);
  expect(Object.fromEntries(found)).toEqual(expected);
});
