import { afterEach, beforeEach, expect, it, vi } from "vitest";
import type { VolleyEvent } from "../observe/events.js";
import { GcScheduler } from "./gc-scheduler.js";

const MIB = 1 << 20;
const HOUR_MS = 3_600_000;
const JOB_END = { kind: "jobEnd", jobId: 0, outcome: "succeeded" } as VolleyEvent;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it("requests no collection while little is stored", () => {
  const collect = vi.fn(() => 1);
  const scheduler = new GcScheduler(collect);
  for (let id = 0; id < 100; id++) {
    scheduler.stored("rdd", id, 500 * MIB);
    scheduler.onEvent(JOB_END);
    vi.advanceTimersByTime(1000);
    scheduler.released("rdd", id);
  }
  expect(collect).not.toHaveBeenCalled();
});

it("backs off while stored data stays in use, and stops when it is released", () => {
  const collect = vi.fn(() => 1);
  const scheduler = new GcScheduler(collect);
  scheduler.stored("shuffle", 0, 600 * MIB);
  scheduler.onEvent(JOB_END);
  vi.advanceTimersByTime(HOUR_MS);
  collect.mockClear();
  vi.advanceTimersByTime(HOUR_MS);
  expect(collect).toHaveBeenCalledTimes(12);
  scheduler.released("shuffle", 0);
  vi.advanceTimersByTime(HOUR_MS);
  expect([collect.mock.calls.length, vi.getTimerCount()]).toEqual([12, 0]);
});

it("spends at most 5% of the time in pauses, however fast data is written", () => {
  const collect = vi.fn(() => 500);
  const scheduler = new GcScheduler(collect);
  for (let id = 0; id < 10_000; id++) {
    scheduler.stored("shuffle", id, 600 * MIB);
    scheduler.onEvent(JOB_END);
    vi.advanceTimersByTime(10);
  }
  expect(collect).toHaveBeenCalledTimes(10);
  scheduler.onEvent({ kind: "applicationEnd" } as VolleyEvent);
  expect(vi.getTimerCount()).toBe(0);
});
