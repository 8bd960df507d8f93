/** Regression tests for functions that exposed a bug in `npm run stress corpus`. */

import { expect, it } from "vitest";
import { checkFunction } from "./check-function.ts";

it.each([
  "(a, b) => a",
  "(a, b) => b",
  "(pair) => { pair[1] += 1; return pair }",
  "(pair) => { var called = pair.push(9); return pair }",
  "(pair) => [pair.reverse().length, pair]",
  "(pair) => { pair[1].reverse(); return pair }",
  "(pair) => { pair[1].reverse(); return pair[1] }",
  "([key, pair]) => { pair[0] = key; return { pair } }",
  "(row) => { row.pair.reverse(); return row }",
  "function* (pair) { pair[1] += 1; yield pair }",
  "x=>{if(x)return 1;String(x)}",
  "x=>{if(x)return 1;x={}}",
  "([a, b, c = Number(1)]) => { const Number = 2; return c + Number }",
])("%s returns the same results as with arrays", async (text) => {
  const { jobs, difference } = await checkFunction(text);
  expect(difference).toBeUndefined();
  expect(jobs).toBeGreaterThan(10);
});
