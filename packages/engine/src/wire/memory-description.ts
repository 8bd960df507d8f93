/** Describes memory usage for OUT_OF_MEMORY error messages. */

import type { CrashReport } from "./crash-report.js";

type ReportedSample = CrashReport["slots"][number];

/** A table smaller than this fraction of the heap is not considered the cause. */
const TABLE_FRACTION = 0.3;
/** A slot reports ten times a second. One that has been silent for this long is stuck in a single function call. */
const STUCK_MS = 500;

/** A sample below this fraction of the limit cannot explain the failure, so it was taken before the memory grew. */
const RECENT_FRACTION = 0.5;

export const MEMORY_REMEDY =
  "Raise executorMemoryMiB, or keep less in memory at once: use more partitions, and build no huge array or string in a function";

const mib = (bytes: number) => `${Math.round(bytes / 2 ** 20)} MiB`;

/** Returns a one-line description. `slot` is the slot that ran the failed task. */
export function describeMemoryUse(report: CrashReport, slot: ReportedSample | undefined): string {
  const { rssBytes, budgetBytes, storageBytes, executionBytes, heapLimitBytes } = report;
  const parts: string[] = [];
  if (slot !== undefined) {
    const { heapUsedBytes, externalBytes, ageMs, table } = slot;
    const buffers = externalBytes > heapUsedBytes / 4 ? ` and ${mib(externalBytes)} in buffers` : "";
    const age = ageMs < STUCK_MS ? "" : ` ${(ageMs / 1000).toFixed(1)} s earlier, when it entered a function`;
    const isRecent = heapUsedBytes >= heapLimitBytes * RECENT_FRACTION;
    if (isRecent) parts.push(`its heap had ${mib(heapUsedBytes)} of at most ${mib(heapLimitBytes)}${buffers}${age}`);
    else if (externalBytes > heapUsedBytes * 4) parts.push(`it held at least ${mib(externalBytes)} in buffers${age}`);
    else parts.push(`its memory grew too fast to be measured, and its heap is limited to ${mib(heapLimitBytes)}`);
    if (table !== undefined) parts.push(`a table of ${table.rows} rows used about ${mib(table.bytes)}`);
  }
  parts.push(
    `when it was last measured, the executor used ${mib(rssBytes)}, including ${mib(storageBytes)} in blocks and ${mib(executionBytes)} reserved by tasks, with a budget of ${mib(budgetBytes)}`,
  );
  return parts.join("; ");
}

/** The site of the operator whose table filled the heap; undefined when none did. */
export function siteOfLargeTable(slot: ReportedSample | undefined): number | undefined {
  const table = slot?.table;
  if (slot === undefined || table === undefined || table.bytes < slot.heapUsedBytes * TABLE_FRACTION) return undefined;
  return table.site;
}
