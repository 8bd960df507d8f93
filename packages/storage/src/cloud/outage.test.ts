import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { Outage, withStorageSignal } from "./outage.js";

const ERROR = new Error("connection refused");

beforeEach(() => void vi.useFakeTimers({ toFake: ["performance", "setTimeout"] }));
afterEach(() => void vi.useRealTimers());

function answeredStore(stopping?: AbortSignal) {
  const warnings: object[] = [];
  const outage = new Outage(stopping, (change) => warnings.push(change));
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
  expect([left, warnings]).toEqual([[10_000, 9_000, 5_000, 0], [{ outage: ERROR.message }]]);
  outage.onAnswer();
  expect(warnings[1]).toEqual({ isAvailableAgain: true });
  expect(outage.deadline().remainingMs(ERROR)).toBeGreaterThan(0);
});

it("warns of a frozen store, but not of one slow request among answered ones", () => {
  const { outage, warnings } = answeredStore();
  outage.watchForSilence();
  vi.advanceTimersByTime(5_000);
  outage.onAnswer();
  vi.advanceTimersByTime(6_000);
  expect(warnings).toEqual([]);
  outage.watchForSilence();
  vi.advanceTimersByTime(10_000);
  expect(warnings).toEqual([{ outage: "it has answered no request for 10 s" }]);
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
