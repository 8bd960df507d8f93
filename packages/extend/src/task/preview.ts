import { runningTaskIo } from "@volley/engine/runtime/task/task-context.js";

/**
 * Drops the accumulator updates of the running task. Call it at the end of a task that previews rows which a later job
 * computes again, so that they are not counted twice. The updates for a persisted partition that the task has computed
 * are kept, because that partition will not be computed again.
 */
export function discardAccumulatorUpdates(): void {
  const io = runningTaskIo();
  if (io !== undefined) io.state.discardsAccumulators = true;
}
