/**
 * Schedules tasks that must run in isolation, with no other task on their executor. One executor at a time is reserved
 * for them. It gets no regular tasks and, once it has drained, runs the isolated tasks one at a time.
 */

import { launch } from "./attempts.js";
import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import type { Stage } from "./stage.js";

/** Whether the executor can be assigned tasks. */
export function acceptsTasks(state: CoreState, executor: Executor): boolean {
  return executor.state === "alive" && state.now >= executor.backoffUntil;
}

export function placeIsolatedTasks(state: CoreState): void {
  if (state.stagesWithIsolatedTasks.size === 0 && state.isolationExecutor === undefined) return;
  const stage = nextStage(state);
  const reserved = state.isolationExecutor;
  if (reserved !== undefined && !runsIsolatedTask(reserved) && (stage === undefined || !canRun(state, stage, reserved)))
    release(state);
  if (stage === undefined) return;
  state.isolationExecutor ??= leastLoaded(state, stage);
  const executor = state.isolationExecutor;
  if (executor === undefined || executor.attempts.size > 0) return;
  launch(state, stage, stage.tasks?.takeIsolated() ?? -1, executor, undefined, true);
}

/** Returns a running stage that has a partition waiting to run in isolation. */
function nextStage(state: CoreState): Stage | undefined {
  for (const stage of state.stagesWithIsolatedTasks) {
    if (stage.tasks === undefined || stage.tasks.isolatedCount === 0) state.stagesWithIsolatedTasks.delete(stage);
    else if (stage.state === "running") return stage;
  }
  return undefined;
}

function canRun(state: CoreState, stage: Stage, executor: Executor): boolean {
  const { tasks } = stage;
  if (tasks?.nextIsolated === undefined || tasks.incompatible.has(executor)) return false;
  return acceptsTasks(state, executor) && tasks.retryHosts.allows(state, tasks.nextIsolated, executor);
}

function leastLoaded(state: CoreState, stage: Stage): Executor | undefined {
  let found: Executor | undefined;
  for (const executor of state.executors.all) {
    if (!canRun(state, stage, executor)) continue;
    if (found === undefined || executor.attempts.size < found.attempts.size) found = executor;
  }
  return found;
}

function runsIsolatedTask(executor: Executor): boolean {
  for (const attempt of executor.attempts.values()) {
    if (attempt.isIsolated) return true;
  }
  return false;
}

/** Returns the reserved executor to regular scheduling. */
function release(state: CoreState): void {
  state.isolationExecutor = undefined;
  state.needsFullScan = true;
}
