import { expect, it } from "vitest";
import { arrayLines } from "./array-lines.js";

const linesOf = (text, options) =>
  Buffer.concat([
    ...arrayLines(
      Array.from(text, (character) => Buffer.from(character)),
      "a.json",
      options,
    ),
  ]).toString();

it.each([
  ['[{"a":\n1},2]', ' {"a": 1}\n2\n'],
  ['[[1,2],\r\n{"a":[3,4],"b":5}]', ' [1,2]\n  {"a":[3,4],"b":5}\n'],
  ['["a,]\\"}","\\\\",1]', ' "a,]\\"}"\n"\\\\"\n1\n'],
  ['{\n"a":1\n}\n{"b":2}', '{ "a":1 }\n{"b":2}'],
])("puts each value of %j on one line", (text, lines) => {
  expect(linesOf(text)).toBe(lines);
});

it.each(["[1,2", '{"a":1', '"a', "[1}", "1]", "[1] [2]"])("refuses %j", (text) => {
  expect(() => linesOf(text, { isOneArray: true })).toThrow("a.json");
});
