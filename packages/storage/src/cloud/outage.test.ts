import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Outage, withStorageSignal } from "./outage.js";

const ERROR = new Error("connection refused");

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

function answeredStore(stopping?: AbortSignal) {
  const warnings: string[] = [];
  const outage = new Outage(stopping, (reason) => warnings.push(reason));
  outage.timeoutMs = 20_000;
  expect(outage.deadline().remainingMs(ERROR)).toBeUndefined();
  outage.onAnswer();
  return { outage, warnings };
}

it("counts from the start of the outage for all requests, warns once, and starts again after an answer", () => {
  const { outage, warnings } = answeredStore();
  const left = [0, 11_000, 4_000, 5_000].map((ms) => {
    vi.advanceTimersByTime(ms);
    return outage.deadline().remainingMs(ERROR);
  });
  expect([left, warnings]).toEqual([[10_000, 9_000, 5_000, 0], [ERROR.message]]);
  outage.onAnswer();
  expect(outage.deadline().remainingMs(ERROR)).toBeGreaterThan(0);
});

it.each(["a stop", "the action's signal"])("gives up early after %s", (cause) => {
  const controller = new AbortController();
  const { outage } = answeredStore(cause === "a stop" ? controller.signal : undefined);
  const deadline = withStorageSignal(cause === "a stop" ? undefined : controller.signal, () => outage.deadline());
  deadline.remainingMs(ERROR);
  vi.advanceTimersByTime(6_000);
  expect(deadline.remainingMs(ERROR)).toBeGreaterThan(0);
  controller.abort();
  expect(deadline.remainingMs(ERROR)).toBeLessThan(0);
});
