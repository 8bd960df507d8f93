import { expect, it } from "vitest";
import { FetchBudget } from "./fetch-budget.js";

it("admits blocks up to the limit, and an oversized one when nothing else is in flight", async () => {
  const budget = new FetchBudget(10);
  const admitted = [];
  for (const bytes of [6, 4, 1, 50]) void budget.reserveWhenAvailable(bytes).then(() => admitted.push(bytes));
  const counts = [];
  for (const released of [0, 4, 6, 1]) {
    budget.release(released);
    await new Promise(setImmediate);
    counts.push(admitted.length);
  }
  expect(counts).toEqual([2, 3, 3, 4]);
});
