import { expect, it } from "vitest";
import { progressOf } from "./progress.js";

const state = (numRows, ...sizes) => ({ numRows, segments: sizes.map((bytes) => ({ bytes })) });
const progress = (commit, more) =>
  progressOf({ plan: { clockMs: 5000 }, commit, counts: { numInputRows: 10 }, lags: [], durationMs: 500, ...more });

it("computes rates, sizes and lags", () => {
  const commit = { watermark: 4000, states: [state(1, 100, 10), undefined, state(2, 20)] };
  const report = progress(commit, { previousClockMs: 3000, lags: [{ a: 1, b: 2 }, { c: 4 }] });
  expect(report).toMatchObject({ inputRowsPerSecond: 5, processedRowsPerSecond: 20, watermarkDelayMs: 1000, lag: 7 });
  expect(report).toMatchObject({ numStateRows: 3, stateBytes: 130, stateBytesWritten: 30 });
  expect(progress({ watermark: null, states: [] })).toMatchObject({
    inputRowsPerSecond: 0,
    watermark: -1 / 0,
    watermarkDelayMs: undefined,
    lag: undefined,
  });
});
