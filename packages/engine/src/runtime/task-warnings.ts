/** Warnings that tasks send to the driver with their results. */

import { runningTaskIo } from "./task-context.js";

/** The protocol's limits on the warnings of one task. */
export const TASK_WARNINGS_MAX = 16;
export const WARNING_LENGTH_MAX = 1000;

/**
 * Has the driver log a warning, unless a task of the context has already sent the same text. It is cheap enough to call for
 * every row. Outside a task, it does nothing.
 */
export function warnOnce(message: string): void {
  const io = runningTaskIo();
  if (io === undefined) return;
  io.warnings ??= new Set();
  if (io.warnings.size < TASK_WARNINGS_MAX) io.warnings.add(message.slice(0, WARNING_LENGTH_MAX));
}
