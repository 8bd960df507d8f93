import { expect, it, onTestFinished, vi } from "vitest";
import type { AskDriver } from "./ask-driver.js";
import { startWhenBooked, waitForPermit } from "./permits.js";

it("holds the limit in every window although timers, replies and calls are late", () => {
  let nowMs = 0;
  let seed = 1;
  let freeAtMs = 0;
  const random = () => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  const stall = (chance: number) => void (nowMs += random() < chance ? 150 * random() : 0);
  // The driver's clock has another origin than the slot's.
  const driverNow = () => nowMs + 5_000;
  const ask: AskDriver = (request) => {
    const reply = { nowMs: driverNow(), timesMs: [] as number[] };
    if (request.op === "permits") {
      freeAtMs = Math.max(freeAtMs, driverNow());
      for (; reply.timesMs.length < Math.min(request.count, 400); freeAtMs += request.intervalMs)
        reply.timesMs.push(freeAtMs);
    }
    if (request.op === "pause") reply.timesMs.push(0);
    stall(0.3);
    return reply;
  };
  let timer: { run: () => void; atMs: number } | undefined;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.stubGlobal("setTimeout", (run: () => void, delayMs: number) => (timer = { run, atMs: nowMs + delayMs }));
  onTestFinished(() => void vi.restoreAllMocks().unstubAllGlobals());

  const limit = { limitId: 0, calls: 200, perMs: 100 };
  const times: number[] = [];
  const start = () => {
    times.push(nowMs);
    stall(0.001);
  };
  for (let call = 0; call < 20_000; call++) waitForPermit(limit, { ask, start, reject: expect.unreachable });
  while (times.length < 20_000) {
    nowMs = Math.max(nowMs, timer!.atMs) + 3 * random();
    stall(0.01);
    timer!.run();
  }
  const spans = times.slice(limit.calls).map((atMs, index) => atMs - times[index]!);
  expect(Math.min(...spans)).toBeGreaterThanOrEqual(limit.perMs);
});

it("gives up the permits that it holds when another slot has paused the limit", () => {
  let nowMs = 1e9;
  let freeAtMs = 0;
  const pausedAtMs = nowMs + 1_200;
  const pausedUntilMs = nowMs + 5_500;
  const ask: AskDriver = (request) => {
    const untilMs = nowMs >= pausedAtMs ? pausedUntilMs : 0;
    if (request.op !== "permits") return { nowMs, timesMs: [untilMs] };
    freeAtMs = Math.max(freeAtMs, nowMs, untilMs);
    return { nowMs, timesMs: Array.from({ length: request.count }, () => (freeAtMs += request.intervalMs)) };
  };
  let timer: { run: () => void; atMs: number } | undefined;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  vi.stubGlobal("setTimeout", (run: () => void, delayMs: number) => (timer = { run, atMs: nowMs + delayMs }));
  onTestFinished(() => void vi.restoreAllMocks().unstubAllGlobals());

  const times: number[] = [];
  const waiter = () => ({ ask, start: () => void times.push(nowMs), reject: expect.unreachable });
  for (let call = 0; call < 8; call++) waitForPermit({ limitId: 1, calls: 1, perMs: 1_000 }, waiter());
  while (times.length < 8) {
    nowMs = timer!.atMs;
    timer!.run();
  }
  expect(times.filter((atMs) => atMs < pausedUntilMs)).toEqual([times[0]]);
});

it.each([
  ["starts at its moment", [50], 0, 50],
  ["books again if its moment falls into a pause", [1000, 3000], 2000, 3000],
  ["books again if it has missed its moment", [-100, 30], 0, 30],
])("a call with a weight %s", async (_, moments, pausedUntilMs, startMs) => {
  const originMs = 2e9;
  let nowMs = originMs;
  vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  onTestFinished(() => void vi.restoreAllMocks());
  const booked = [];
  const ask = ({ op, uses }) => {
    if (op === "book") booked.push(uses);
    return { nowMs, timesMs: [originMs + (op === "book" ? moments[booked.length - 1] : pausedUntilMs)] };
  };
  const starts = [];
  const use = { limitId: 2, calls: 100, perMs: 1000, weight: 60 };
  await startWhenBooked(
    [use],
    ask,
    async (ms) => void (nowMs += ms),
    () => starts.push(nowMs - originMs),
  );
  expect([starts, booked]).toEqual([[startMs], moments.map(() => [{ ...use, perMs: 1050 }])]);
});
