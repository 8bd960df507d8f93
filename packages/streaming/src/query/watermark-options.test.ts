import { expect, it } from "vitest";
import { parseWatermarkOptions } from "./watermark-options.js";

it("reads the durations of a watermark", () => {
  expect(parseWatermarkOptions(0, { idleTimeout: 5 })).toMatchObject({
    delayMs: 0,
    idleTimeoutMs: 5,
    maxAheadMs: 86_400_000,
  });
  expect(parseWatermarkOptions(1, { maxAhead: 1 / 0, advanceWhenIdle: 6 })).toMatchObject({
    maxAheadMs: 1 / 0,
    advanceWhenIdleMs: 6,
  });
  expect(() => parseWatermarkOptions(1, { idleTimeout: 0 })).toThrow("longer than zero");
});
