import { expect, it } from "vitest";
import { takesConstantTime, takesLinearTime } from "./constant-time.js";
import { FunctionInfo, UNKNOWN, type ValueInfo } from "./function-info.js";

const withHelper = (source: string, helper: ValueInfo) => FunctionInfo.of(source, new Map([["helper", helper]]));
const alone = (source: string) => FunctionInfo.of(source, new Map());

it.each<[string, boolean, boolean]>([
  ["(n) => Math.imul(n, 7) % 3", true, true],
  ['(line) => Number(line.split(" ")[0].trim())', false, true],
  ["(line) => line.split(/\\s+/)", false, false],
  ["(line) => /^(a+)+$/.test(line)", false, false],
  ["(line) => JSON.parse(line).id", false, false],
  ["(rows) => rows.map((row) => row + 1)", false, false],
  ["(n) => { while (n > 1) n /= 2; return n; }", false, false],
  ["function fib(n) { return n < 2 ? n : fib(n - 1) + fib(n - 2); }", false, false],
])("judges %s alike, directly and behind two helpers", (source, isConstant, isLinear) => {
  const caller = "(row) => [helper(row), 1]";
  for (const info of [alone(source), withHelper(caller, withHelper(caller, alone(source)))])
    expect([takesConstantTime(info), takesLinearTime(info)]).toEqual([isConstant, isLinear]);
});

it("a helper that calls itself through a variable is not quick", () => {
  const recursive = withHelper("(n) => (n < 2 ? n : helper(n - 1) + helper(n - 2))", UNKNOWN);
  expect(takesLinearTime(withHelper("(n) => helper(n)", recursive))).toBe(false);
});
