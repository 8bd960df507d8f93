import { expect, it } from "vitest";
import { isQuick } from "./is-quick.js";

it.each([
  "([key, total]) => ({ key, total })",
  "([key, [sum, count]]) => ({ key: key.toUpperCase(), mean: Math.round(sum / count), limit })",
  "(values) => values.reduce((a, b) => a + b, 0).toFixed(2)",
  "(row) => new Date(row.time).toISOString()",
])("%s is quick", (source) => expect(isQuick(source)).toBe(true));

it.each([
  "(row) => { while (Date.now() < row.until); }",
  "(row) => simulate(row)",
  "(row) => model.weights.map((weight) => weight * row)",
  "(row) => row.render()",
  "(row) => Array.from({ length: 1e9 }, () => row)",
  "(row) => Atomics.wait(cell, 0, 0, row)",
  "async (row) => await row",
  "function () { [native code] }",
])("%s may be slow", (source) => expect(isQuick(source)).toBe(false));
