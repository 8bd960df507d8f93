/** Support for tasks whose work is done by a native library. */

import { assert } from "@volley/engine/lib/assert.js";
import type { RowMapper } from "@volley/engine/runtime/stealing/stealing-host.js";
import { runningTaskIo } from "@volley/engine/runtime/task/task-context.js";

/**
 * Adds work that Volley cannot observe to the metrics of the running task. Does nothing on the driver.
 *
 * @example addTaskMetrics({ rowsRead: 1000, bytesRead: 65_536 })
 */
export function addTaskMetrics(amounts: {
  readonly rowsRead?: number;
  readonly bytesRead?: number;
  readonly spilledBytes?: number;
}): void {
  const metrics = runningTaskIo()?.metrics;
  if (metrics === undefined) return;
  for (const name of ["rowsRead", "bytesRead", "spilledBytes"] as const) metrics[name] += amounts[name] ?? 0;
}

/**
 * Runs `call`, and keeps the executor from terminating the slot until it has settled. A cancelled task is otherwise
 * terminated after a second, which aborts the process if a native addon is working for it. If the call takes ten more
 * seconds, the executor is replaced.
 *
 * @throws CANCELLED, without calling, if the task has already been cancelled
 * @example await deferTermination(async () => 1)
 */
export async function deferTermination<T>(call: () => Promise<T>): Promise<T> {
  const cancellation = runningTaskIo()?.cancellation;
  const allow = cancellation?.deferTermination?.();
  try {
    cancellation?.signal.throwIfAborted();
    return await call();
  } finally {
    allow?.();
  }
}

/**
 * Has the executor replace the slot's thread before it runs another task. Call it when a library cannot be used again,
 * as after a trap in WebAssembly. Does nothing on the driver.
 */
export function replaceThread(): void {
  const io = runningTaskIo();
  if (io !== undefined) io.state.needsNewThread = true;
}

/** Returns an object that calls `f` for vectors of rows, with the help of idle slots. Call it in a task. */
export function rowMapper(f: (row: never) => unknown): RowMapper {
  const mapper = runningTaskIo()?.state.hooks.rowMapper?.(f);
  assert(mapper !== undefined, "a task is running");
  return mapper;
}
