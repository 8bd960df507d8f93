/** Warnings that tasks send to the driver with their results. */

/** The key under which a thread keeps the host of its running task, for all copies of this module. */
export const RUNNING_TASK_IO = Symbol.for("volley.runningTaskIo");
const thread = globalThis as { [RUNNING_TASK_IO]?: { warnings?: Set<string> | undefined } | undefined };

/** The protocol's limits on the warnings of one task. */
export const TASK_WARNINGS_MAX = 16;
export const WARNING_LENGTH_MAX = 1000;

/**
 * Has the driver log a warning, unless a task of the context has already sent the same text. It is cheap enough to call for
 * every row. Outside a task, it does nothing. A task sends at most 16 warnings, of up to 1,000 characters each.
 *
 * @example warnOnce("the reader ignores the comments of this file")
 */
export function warnOnce(message: string): void {
  const io = thread[RUNNING_TASK_IO];
  if (io === undefined) return;
  io.warnings ??= new Set();
  if (io.warnings.size < TASK_WARNINGS_MAX) io.warnings.add(message.slice(0, WARNING_LENGTH_MAX));
}
