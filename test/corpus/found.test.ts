/** Functions in which `npm run corpus` has found a fault. */

import { expect, it } from "vitest";
import { checkFunction } from "./check-function.ts";

it.each([
  "(a, b) => a",
  "(a, b) => b",
  "x=>{if(x)return 1;String(x)}",
  "x=>{if(x)return 1;x={}}",
  "([a, b, c = Number(1)]) => { const Number = 2; return c + Number }",
])("%s gives the answers of arrays", async (text) => {
  const { jobs, difference } = await checkFunction(text);
  expect(difference).toBeUndefined();
  expect(jobs).toBeGreaterThan(10);
});
