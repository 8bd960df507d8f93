/** How much the planner may put into one task in order to save tasks and shuffles. */

import { MEMORY_PER_BYTE } from "../planner/context.js";

export interface TaskSize {
  /** See `Table.scan`. */
  readonly mayEnlargeSplits: boolean;
  /** See `PlannerSettings`. */
  readonly broadcastShare: number;
}

/** For a query that can simply run again with `SMALL_TASKS` if it runs out of memory. */
export const LARGE_TASKS: TaskSize = { mayEnlargeSplits: true, broadcastShare: 1 / 2 };

/**
 * For a query whose last stage runs in a later action, or that calls JavaScript functions, which a second run would call
 * again. A broadcast takes no more memory than a partition of a shuffle, so a second run is seldom needed.
 */
export const MEDIUM_TASKS: TaskSize = { mayEnlargeSplits: false, broadcastShare: 1 / MEMORY_PER_BYTE };

/** For a query that has run out of memory. Its joins shuffle, unless one side is tiny. */
export const SMALL_TASKS: TaskSize = { mayEnlargeSplits: false, broadcastShare: 0 };
