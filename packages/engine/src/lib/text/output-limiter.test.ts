import { expect, it } from "vitest";
import { OutputLimiter } from "./output-limiter.js";

it("passes a burst, then a steady rate, and announces each gap once", () => {
  const limiter = new OutputLimiter(8_000);
  const line = `${"x".repeat(99)}\n`;
  let passed = "";
  for (let nowMs = 0; nowMs < 10_000; nowMs++) passed += limiter.take(line, nowMs);
  expect(passed.startsWith(line.repeat(80))).toBe(true);
  expect(passed.replace(/[^x]/g, "").length).toBeGreaterThan(15_000);
  expect(passed.replace(/[^x]/g, "").length).toBeLessThan(18_100);
  expect(passed.match(/print too much/g)).toHaveLength(5);
  expect(limiter.take(line, 20_000)).toBe(line);
});
