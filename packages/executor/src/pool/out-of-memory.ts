/** Chooses the task to kill when the process exceeds its memory limit, and builds the error for it. */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import { describeMemoryUse, MEMORY_REMEDY, siteOfLargeTable } from "@volley/engine/wire/memory-description.js";
import type { SlotThread } from "./slot-thread.js";

/** A slot known to hold at least this fraction of the process's memory is assumed to be the cause. */
const CULPRIT_FRACTION = 0.3;

interface SlotState {
  readonly thread: SlotThread;
  readonly state: string;
  readonly task: TaskSpec | undefined;
}

/**
 * Returns the slot that holds the most memory, or else the one that has been inside a single call the longest. Returns
 * undefined while another slot is terminating, because its memory has not been freed yet.
 */
export function slotToKill<S extends SlotState>(slots: readonly S[], report: CrashReport): S | undefined {
  if (slots.some(({ state }) => state === "ending")) return undefined;
  const busy = slots.filter(({ state, task }) => state === "busy" && task !== undefined);
  const sizeOf = ({ thread }: S) => {
    const { heapUsedBytes, externalBytes } = thread.sample();
    return heapUsedBytes + externalBytes;
  };
  const largest = busy.toSorted((a, b) => sizeOf(b) - sizeOf(a))[0];
  const longestInCall = busy.toSorted((a, b) => b.thread.sample().ageMs - a.thread.sample().ageMs)[0];
  return largest !== undefined && sizeOf(largest) >= report.rssBytes * CULPRIT_FRACTION ? largest : longestInCall;
}

export function outOfMemory(what: string, report: CrashReport, slot: SlotState): Failure {
  const sample = sampleOf(slot);
  const site = siteOfLargeTable(sample);
  return {
    code: "OUT_OF_MEMORY",
    message: `${what}: ${describeMemoryUse(report, sample)}\n${MEMORY_REMEDY}`,
    details: site === undefined ? {} : { site },
  };
}

/** Returns the latest heap sample of a busy slot. */
export function sampleOf({ thread, task }: SlotState): CrashReport["slots"][number] | undefined {
  if (task === undefined) return undefined;
  const { heapUsedBytes, heapBytes, externalBytes, ageMs, table } = thread.sample();
  return { taskId: task.taskId, heapUsedBytes, heapBytes, externalBytes, ageMs, ...(table && { table }) };
}
