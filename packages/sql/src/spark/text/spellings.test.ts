import { expect, it } from "vitest";
import { trimCall, withFinalOrder, withoutRepeatedKeys } from "./spellings.js";
import { tokenize } from "./tokens.js";

const textOf = (tokens) => tokens.map(({ text }) => text).join(" ");

it.each([
  ["t distribute by a sort by b", "t ORDER by a , b"],
  ["t cluster by a", "t ORDER by a"],
  ["group by a, b grouping sets (a)", "group by grouping sets ("],
  ["group by a, grouping sets (b)", "group by a , grouping sets ("],
])("rewrites %s", (text, rewritten) => {
  expect(textOf(withoutRepeatedKeys(withFinalOrder(tokenize([text]))))).toBe(rewritten);
});

it.each([
  ["leading x from s", "ltrim x,s"],
  ["trailing from s", "rtrim s"],
  ["both x from s", "trim x,s"],
  ["x from s", "trim x,s"],
])("trim(%s) is %s", (text, call) => {
  const [name, operands] = trimCall(tokenize([text]));
  expect(`${name} ${operands.map(textOf)}`).toBe(call);
});
