import { constants, PerformanceObserver } from "node:perf_hooks";
import { expect, test } from "vitest";
import { recordBorrowedBytes } from "./shared-memory.js";

const STEPS = constants.NODE_PERFORMANCE_GC_INCREMENTAL;
const FULL = constants.NODE_PERFORMANCE_GC_MAJOR;

test("an idle thread triggers incremental GC, because an immediate full collection discards optimized code", async () => {
  const kinds: number[] = [];
  const observer = new PerformanceObserver((list) => {
    for (const { detail } of list.getEntries() as unknown as { detail: { kind: number } }[]) {
      if (detail.kind === STEPS || detail.kind === FULL) kinds.push(detail.kind);
    }
  });
  observer.observe({ entryTypes: ["gc"] });
  recordBorrowedBytes(16 << 20);
  await expect.poll(() => kinds, { timeout: 20_000 }).toContain(FULL);
  expect(kinds[0]).toBe(STEPS);
  observer.disconnect();
}, 30_000);
