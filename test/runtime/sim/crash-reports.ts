/**
 * The crash report of a process that ran out of memory. It may identify one of its tasks, or be missing or
 * inconclusive.
 */

import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import type { Faults } from "./faults.js";

export function drawCrashReport(taskIds: readonly number[], faults: Faults): CrashReport | undefined {
  const named = faults.draw("memory", 0, 2 * taskIds.length);
  const slots = taskIds.map((taskId, index) => {
    return { taskId, heapUsedBytes: index === named ? 90 : 1, heapBytes: 1, externalBytes: 0, ageMs: 0 };
  });
  if (faults.draw("memory", 0, 1) === 0) return undefined;
  return { rssBytes: 100, budgetBytes: 100, storageBytes: 0, executionBytes: 0, heapLimitBytes: 100, slots };
}
