/**
 * Keeps a stage away from executors that cannot load its native addons, because their processor or C library differs
 * from the driver's. Only an attempt shows this, since some packages contain builds for several platforms.
 */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { Attempt } from "./attempt.js";
import { tasksOf } from "./attempts.js";
import type { CoreState } from "./core-state.js";
import type { StageGraph } from "./stages.js";

/** Executors that no cluster manager announces, but that were started together, join within this time. */
const JOIN_GRACE_MS = 5_000;

/** Records that the executor of a failed attempt can run no task of its stage. */
export function avoidExecutor(state: CoreState, { stage, executor }: Attempt, failure: Failure): void {
  const tasks = tasksOf(stage);
  tasks.incompatible.set(executor, failure);
  tasks.pending.evict(executor, true);
  state.needsFullScan = true;
  if (executor.isOtherPlatform) return;
  executor.isOtherPlatform = true;
  const message = `executor ${executor.executorId} on ${executor.host} gets no tasks that need native addons: ${failure.message}`;
  state.notify({ kind: "otherPlatform", message });
}

/** Fails the stages that no executor can run, after waiting for executors that may still join. */
export function failUnrunnableStages(state: CoreState, graph: StageGraph, areExecutorsStarting: boolean): void {
  const { executors, limits, now } = state;
  for (const stage of [...graph.stages]) {
    const { tasks } = stage;
    if (tasks === undefined || tasks.incompatible.size === 0) continue;
    const isUnrunnable = executors.count > 0 && executors.all.every((executor) => tasks.incompatible.has(executor));
    tasks.unrunnableSince = isUnrunnable ? (tasks.unrunnableSince ?? now) : undefined;
    const waitMs = areExecutorsStarting ? limits.noExecutorsMs : JOIN_GRACE_MS;
    if (tasks.unrunnableSince !== undefined && now - tasks.unrunnableSince >= waitMs)
      graph.failStage(stage, tasks.incompatible.get(executors.all[0]!)!);
  }
}
