import { expect, it } from "vitest";
import { withoutEmptyBatches, withPauses } from "./empty-batches.js";

/** Each batch is `[time in milliseconds, rows]`. Returns the charted input rates. */
function ratesOf(...batches: [number, number][]): (number | undefined)[] {
  const steps = batches.map(([timeMs, numInputRows], index) => {
    const seconds = (timeMs - (batches[index - 1]?.[0] ?? 0)) / 1000;
    return { timeMs, metrics: { numInputRows, inputRowsPerSecond: numInputRows / seconds } };
  });
  return withoutEmptyBatches(steps).map(({ metrics }) => metrics["inputRowsPerSecond"]);
}

it("shows a steady input as a flat line, although an empty batch follows each one", () => {
  expect(ratesOf([1000, 50], [1200, 0], [2000, 50], [2200, 0], [3000, 50], [3200, 0])).toEqual([50, 50, 50]);
});

it("shows that a query has become idle, or has never had input", () => {
  expect(ratesOf([1000, 50], [1200, 0], [60_000, 0])).toEqual([50, 0]);
  expect(ratesOf([1000, 0], [2000, 0])).toEqual([0]);
});

it("stays at zero during a pause of the input, but not between the batches of a slow trigger", () => {
  const zerosOf = (triggerIntervalMs: number, idleUntilMs?: number) => {
    const metrics = { inputRowsPerSecond: 5, durationMs: 1000, triggerIntervalMs };
    const steps = [1000, 2000, 32_000].map((timeMs) => ({ timeMs, metrics }));
    return withPauses(steps, idleUntilMs).flatMap((step) =>
      step.metrics["inputRowsPerSecond"] === 0 ? step.timeMs : [],
    );
  };
  expect([zerosOf(0), zerosOf(30_000), zerosOf(30_000, 99_000)]).toEqual([[2000, 31_000], [], [32_000, 99_000]]);
});
