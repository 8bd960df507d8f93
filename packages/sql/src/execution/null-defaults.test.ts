import { expect, it } from "vitest";
import { testsForNull } from "./null-defaults.js";

it("finds the functions that have a case for null", () => {
  const withCase = [(x) => x ?? [], (x) => x?.trim() || "", (_, y) => (y === null ? 0 : 1), (x) => null !== x.a];
  const without = [(x) => x * 2, (x) => x && 1, (x, y) => x || y, (x) => x === 0, () => globalThis.a ?? 1, Math.abs];
  expect([withCase.filter(testsForNull), without.filter(testsForNull)]).toEqual([withCase, []]);
});
