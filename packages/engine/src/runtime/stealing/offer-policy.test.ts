import { expect, it } from "vitest";
import { OfferPolicy } from "./offer-policy.js";

/** Each window has its rows, their time on a core, and the time that the thread waited for one. Returns the first that offers. */
function firstOffer(windows: readonly (readonly [rows: number, ms: number, queuedMs: number])[]): number {
  const policy = new OfferPolicy();
  let now = { ms: 0, idleMs: 0, runQueueMs: 0, rows: 0 };
  policy.shouldOffer(now, true);
  return windows.findIndex(([rows, ms, queuedMs]) => {
    now = { ms: now.ms + ms + queuedMs, idleMs: 0, runQueueMs: now.runQueueMs + queuedMs, rows: now.rows + rows };
    return policy.shouldOffer(now, true);
  });
}

it("does not offer cheap rows because their thread waits for a core, or because their code is cold there", () => {
  const cold = [2, 100, 400, 2_000, 10_000].map((rows) => [rows, 50, 400] as const);
  expect(firstOffer(cold)).toBe(-1);
});

it("offers slow rows on a busy core, and at once if they are plainly slow", () => {
  expect(firstOffer(new Array(5).fill([50, 50, 400]))).toBe(2);
  expect(firstOffer([[1, 200, 1_400]])).toBe(0);
});

it("offers rows of which only one in a thousand is slow", () => {
  expect(firstOffer([[1_000, 100, 1]])).toBe(0);
});
