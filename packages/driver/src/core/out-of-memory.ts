/**
 * Determines which tasks may have caused an executor process to run out of memory.
 *
 * Worker threads die with their process, so a task that exhausts memory also kills other tasks. A failure is only
 * counted against a task that is known to be the cause. If there are several suspects, each is rerun in isolation on an
 * otherwise idle executor, where running out of memory can only be its own fault.
 */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import { describeMemoryUse, MEMORY_REMEDY, siteOfLargeTable } from "@volley/engine/wire/memory-description.js";
import type { Attempt } from "./attempt.js";
import { withTaskDetails } from "./retry-policy.js";

/**
 * The fraction of the heap limit at which a heap counts as full. A task below it may still have made one huge
 * allocation.
 */
const FULL_SHARE = 0.5;
/** A slot reports ten times a second. One that has been silent for this long is stuck in a single function call. */
const STUCK_MS = 500;

type ReportedSample = CrashReport["slots"][number];

/**
 * Returns the started attempts that may have exhausted memory: one if the crash report identifies it, otherwise all of
 * them.
 */
export function suspects(started: readonly Attempt[], report: CrashReport | undefined): readonly Attempt[] {
  if (report === undefined || started.length < 2) return started;
  const sizeOf = ({ heapUsedBytes, externalBytes }: ReportedSample) => heapUsedBytes + externalBytes;
  const full = report.slots.filter((slot) => sizeOf(slot) >= FULL_SHARE * report.heapLimitBytes);
  // Heap size is better evidence than silence, because a slot that is waiting for others is also silent.
  const named = full.length > 0 ? full : report.slots.filter(({ ageMs }) => ageMs >= STUCK_MS);
  if (named.length !== 1) return started;
  const found = started.filter(({ order }) => order.taskId === named[0]?.taskId);
  return found.length === 1 ? found : started;
}

/** Builds the task's OUT_OF_MEMORY failure. */
export function outOfMemory(attempt: Attempt, detail: string, report: CrashReport | undefined): Failure {
  const slot = report?.slots.find(({ taskId }) => taskId === attempt.order.taskId);
  const where = attempt.isIsolated ? "alone in an executor" : "in an executor";
  const memoryDetails = report === undefined ? "" : `: ${describeMemoryUse(report, slot)}`;
  const message = `the task ran out of memory ${where}, whose process ended (${detail})${memoryDetails}\n${MEMORY_REMEDY}`;
  const site = siteOfLargeTable(slot);
  const details = site === undefined ? {} : { site };
  return withTaskDetails({ code: "OUT_OF_MEMORY", message, details }, attempt.order, attempt.executor);
}
