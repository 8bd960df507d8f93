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

it.each([
  ["df.where(a && b)", ["1:4"]],
  ["df.filter((a && b) as Column)", ["1:4"]],
  ["let x = a; x = x && b;\ndf.where(x)", ["2:4"]],
  ["let x = a; x &&= b;\ndf.where(x)", ["2:4"]],
  ["let x; x = x ? x && b && c : b;\ndf.where(x)", ["2:4"]],
  ["let x = a; x = x && x.and(b); df.where(x)", []],
  ["let x = a; x = x && b; (x) => df.where(x)", []],
  ["df.where(x && x.and(b)); df.where(min && a.gt(min))", []],
  ["df.where(x && y && x.and(b))", ["1:4"]],
  ["const x = a && b; df.where(x)", []],
  ["df.where((a && b) || c); df.select(a && b)", []],
])("finds the filters of %j whose argument is made with &&", (text, expected) => {
  const found = [...testedCalls(text)].filter(([, { isOfArgument }]) => isOfArgument);
  expect(found.map(([place]) => place)).toEqual(expected);
});
