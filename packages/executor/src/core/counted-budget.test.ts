import { expect, test } from "vitest";
import { managedBudget } from "./counted-budget.js";

const MIB = 2 ** 20;

test("tracked memory plus process overhead exceeds the budget by at most 15 percent or 76 MiB; tracked memory is between a quarter and all of the budget", () => {
  const on = (slots: number, budgetMiB: number) => managedBudget(slots, budgetMiB * MIB) / MIB;
  expect(on(2, 4_096)).toBe(4_096);
  expect(on(2, 512)).toBeCloseTo(512 * 1.15 - 90 - 2 * (72 + 16), 5);
  expect(on(2, 320)).toBeCloseTo(320 + 76 - 90 - 2 * (72 + 16), 5);
  expect([on(2, 64), on(1, 8), on(64, 4_096)]).toEqual([64, 8, 4_096].map((mib) => Math.floor(mib * MIB * 0.25) / MIB));
});
