import { expect, it } from "vitest";
import { advance, inputWatermark } from "./input-watermarks.js";
import type { InputProgress } from "./log-records.js";

const NONE = Number.NEGATIVE_INFINITY;

function read(previous: InputProgress | undefined, clockMs: number, times: Record<string, number>): InputProgress {
  const reading = (watermark: number) => ({ watermark, hasRows: watermark > NONE });
  const partitions = Object.fromEntries(Object.entries(times).map(([name, time]) => [name, reading(time)]));
  return advance(previous, { ...reading(Math.max(...Object.values(times))), wasRead: true, partitions }, clockMs);
}

function watermarkAt(progress: InputProgress, nowMs: number, ...unread: string[]): number {
  return inputWatermark(progress, { hasRows: unread.length > 0, partitions: unread }, 100, nowMs).watermark;
}

it("the slowest partition sets the watermark until it is idle", () => {
  const progress = read(read(undefined, 0, { slow: 5, fast: 50 }), 80, { fast: 60 });
  expect([100, 101, 1000].map((nowMs) => watermarkAt(progress, nowMs))).toEqual([5, 60, 60]);
});

it("a partition with unread records is not idle, however long the query was down", () => {
  const progress = read(undefined, 0, { slow: 5, fast: 50 });
  expect(watermarkAt(progress, 1_000_000, "slow")).toBe(5);
  expect(watermarkAt(progress, 1_000_000, "new")).toBe(NONE);
});

it("a partition whose rows are all filtered out becomes idle", () => {
  const progress = read(undefined, 0, { filtered: NONE, other: 50 });
  expect(watermarkAt(progress, 10, "filtered")).toBe(NONE);
  expect(watermarkAt(progress, 10)).toBe(50);
  let later = progress;
  for (let clockMs = 92; clockMs <= 101; clockMs++) later = read(later, clockMs, { filtered: NONE, other: 50 });
  expect(watermarkAt(later, 102, "filtered")).toBe(50);
});

it("one batch without rows after a long downtime does not make a partition idle", () => {
  const progress = read(read(undefined, 0, { slow: 5, fast: 50 }), 1_000_000, { slow: NONE, fast: 60 });
  expect(watermarkAt(progress, 1_000_001, "slow")).toBe(5);
});
