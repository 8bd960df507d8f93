import { expect, it, onTestFinished, vi } from "vitest";
import { watchStep } from "./watch-step.js";

it("reports only a long step, and warns with its name less and less often", async () => {
  vi.useFakeTimers({ now: 5000 });
  onTestFinished(() => void vi.useRealTimers());
  const observer = { onLongStep: vi.fn(), warn: vi.fn() };
  const lasting = (ms: number) => watchStep(observer, "polling", () => new Promise((done) => setTimeout(done, ms)));
  await Promise.all([lasting(900), lasting(200_000), vi.advanceTimersByTimeAsync(1_000_000)]);
  expect(observer.onLongStep.mock.calls).toEqual([
    ["polling", 5000],
    ["polling", undefined],
  ]);
  expect(observer.warn.mock.calls.map(([, message]) => message)).toEqual(
    [60, 120].map((age) => expect.stringContaining(`${age} seconds polling`)),
  );
});
