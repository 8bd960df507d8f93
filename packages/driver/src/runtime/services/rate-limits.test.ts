import { expect, it } from "vitest";
import { RateLimits } from "./rate-limits.js";

const task = { taskId: 0, isRunning: () => true };
const request = { op: "permits", limitId: 0, intervalMs: 1e9, count: 2 } as const;

it("answers a request with a tiny interval", () => {
  const limits = new RateLimits();
  for (const nowMs of [5, 6, 6])
    expect(limits.grant({ ...request, intervalMs: 1e-300, spreadMs: 200 }, task, nowMs)).toHaveLength(2);
});

it("keeps a bounded number of limits", () => {
  const limits = new RateLimits(3);
  for (const limitId of [0, 1, 2, 0]) limits.grant({ ...request, limitId }, task, 0);
  expect(() => limits.grant({ ...request, limitId: 3 }, task, 0)).toThrow("too many rate limits");
  expect(limits.grant({ ...request, limitId: 3 }, task, 3e9)).toEqual([3e9]);
});
