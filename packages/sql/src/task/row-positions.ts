/** Numbers the rows that reach an expression, which is what makes the draws of `rand(seed)` repeatable. */

import { runningTask } from "./kernel.js";

/** No task has more rows, and the positions of a million partitions stay below 2^53. */
const MAX_ROWS_PER_TASK = 2 ** 33;

const taskToCounts = new WeakMap<object, number[]>();

/** Returns the position of the running task's first row, among all rows of its stage. */
export function firstRowPosition(): number {
  return runningTask().partitionId * MAX_ROWS_PER_TASK;
}

/** Returns the next position for the call with the number `site`. Every attempt of a task returns the same sequence. */
export function nextRowPosition(site: unknown): number {
  const task = runningTask();
  const counts = taskToCounts.get(task) ?? [];
  taskToCounts.set(task, counts);
  const count = counts[Number(site)] ?? 0;
  counts[Number(site)] = count + 1;
  return firstRowPosition() + count;
}

/** Starts the positions again, because the task runs its query a second time. */
export function resetRowPositions(): void {
  taskToCounts.delete(runningTask());
}
