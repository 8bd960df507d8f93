/**
 * Executor decommissioning, as in Spark. The executor gets no new tasks and migrates its blocks to other executors
 * while its running tasks finish. Blocks that were not migrated in time are lost as with any executor loss. The loss
 * does not count as a task failure.
 */

import type { CoreState } from "./core-state.js";
import type { CoreEvent } from "./events.js";
import type { Executor } from "./executors.js";
import { forgetPreference } from "./health.js";
import type { StageGraph } from "./stages.js";

/** Handles an executor's notice that it will shut down after `graceMs`. Repeated notices are ignored. */
export function decommission(state: CoreState, graph: StageGraph, executor: Executor, graceMs: number): void {
  if (executor.state === "decommissioning") return;
  if (executor.state === "excluded") state.executors.excludedCount--;
  executor.state = state.transitions.move("executor", executor.index, executor.state, "decommissioning", state.step);
  executor.shutdownAt = state.now + graceMs;
  state.executors.decommissioningCount++;
  forgetPreference(state, graph, executor);
  // The driver only learns of a migration when the executor reports it. If that report never arrives, the copies can
  // only be cleaned up by removing the shuffle from all executors.
  for (const shuffle of state.outputs.byId.values()) {
    if (shuffle.isHeldBy(executor.index)) shuffle.mayHaveUntrackedCopies = true;
  }
  state.notify({ kind: "executorDecommissioning", executorId: executor.executorId });
}

/** Records that a map output was migrated. If the output is no longer the accepted one, the copy is removed. */
export function moveOutput(
  state: CoreState,
  from: Executor,
  { shuffleId, mapPartition, attempt, toExecutorId }: Extract<CoreEvent, { type: "mapOutputMoved" }>,
): void {
  const shuffle = state.outputs.byId.get(shuffleId);
  const to = state.executors.get(toExecutorId);
  if (to === undefined || to === from) return;
  const counts = shuffle?.holderOf(mapPartition) === from.index && shuffle.attemptOf(mapPartition) === attempt;
  if (shuffle === undefined || !counts) {
    // A duplicate report: the move has already been recorded.
    if (shuffle?.holderOf(mapPartition) === to.index && shuffle.attemptOf(mapPartition) === attempt) return;
    state.emit({
      type: "removeOutput",
      executorId: toExecutorId,
      shuffle: { shuffleId, mapPartition, attempt },
    });
    return;
  }
  // A target that is also decommissioning will migrate the output again.
  if (to.state === "decommissioning") shuffle.mayHaveUntrackedCopies = true;
  shuffle.move(mapPartition, to, state.step);
}

/** Returns decommissioning executors that are still registered well after their deadline. */
export function overdue(state: CoreState): Executor[] {
  const { executors, limits, now } = state;
  if (executors.decommissioningCount === 0) return [];
  return executors.all.filter(
    (executor) => executor.state === "decommissioning" && now >= executor.shutdownAt + limits.decommissionSlackMs,
  );
}
