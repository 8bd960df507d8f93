/** Stops a task at a condition that is an error by default. */

import { warnOnce } from "../../lib/task-warnings.js";
import { conditionError, type DefaultErrorCode } from "../../lib/warning-codes.js";
import { runningTaskIo } from "./task-context.js";

/** Whether the running task must stop at a condition, because the option `warnings` has not lowered it. */
export function stopsAt(code: DefaultErrorCode): boolean {
  const io = runningTaskIo();
  return io !== undefined && io.state.hooks.loweredErrors?.includes(code) !== true;
}

/** Throws, unless the error has been lowered. The task also reports it at its end, in case a user's function catches it. */
export function failTask(code: DefaultErrorCode, message: string): void {
  warnOnce(code, message);
  if (stopsAt(code)) throw conditionError(code, message);
}
