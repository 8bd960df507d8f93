/** Warnings of code that has no context at hand, such as a check of a schema or a replica. */

import { RUNNING_TASK_IO, warnOnce } from "./task-warnings.js";
import { conditionError, isDefaultError, type Warn, type WarningCode } from "./warning-codes.js";

/** All copies of this module share the receivers. */
const RECEIVERS = Symbol.for("volley.warningReceivers");
const thread = globalThis as { [RECEIVERS]?: Set<Warn>; [RUNNING_TASK_IO]?: unknown };

/** Passes these warnings to a context, until the returned function is called. */
export function receiveProcessWarnings(warn: Warn): () => void {
  thread[RECEIVERS] ??= new Set();
  thread[RECEIVERS].add(warn);
  return () => void thread[RECEIVERS]?.delete(warn);
}

/**
 * Reports a warning to the running task, or else to each running context, which logs the same text only once. Without
 * either, it has its default outcome: an error, or a warning of Node's process. Where the context is known, use `postEvent` instead.
 *
 * @throws if it is an error, by default or through the option `warnings` of a running context
 * @example warnInProcess("LIBRARY_ADVICE", "the option depth has no effect")
 */
export function warnInProcess(code: WarningCode, message: string): void {
  const receivers = [...(thread[RECEIVERS] ?? [])];
  if (thread[RUNNING_TASK_IO] !== undefined) {
    warnOnce(code, message);
  } else if (receivers.length === 0) {
    if (isDefaultError(code)) throw conditionError(code, message);
    // biome-ignore lint/style/noRestrictedGlobals: without a context, only the process can show the warning
    process.emitWarning(message, { type: "VolleyWarning", code });
  } else {
    for (const warn of receivers) warn(code, message);
  }
}
