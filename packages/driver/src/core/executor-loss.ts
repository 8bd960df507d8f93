/** Handles executor loss: reruns its tasks elsewhere, marks its blocks as lost and fences its incarnation. */

import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import { restart } from "./attempts.js";
import type { CoreState } from "./core-state.js";
import type { LossReason } from "./events.js";
import type { Executor } from "./executors.js";
import { forgetPreference } from "./health.js";
import { outputsOn } from "./map-output-loss.js";
import type { Shuffle } from "./map-outputs.js";
import { outOfMemory, suspects } from "./out-of-memory.js";
import { isCharged, lossFailure } from "./retry-policy.js";
import type { StageGraph } from "./stages.js";
import type { TaskEnds } from "./task-ends.js";

export interface Loss {
  readonly cause: LossReason;
  readonly detail: string;
  readonly crashReport?: CrashReport | undefined;
}

export function loseExecutor(
  state: CoreState,
  graph: StageGraph,
  ends: TaskEnds,
  executor: Executor,
  { cause, detail, crashReport }: Loss,
): void {
  // An executor that announced its shutdown counts as decommissioned, however it actually ended.
  const reason = executor.state === "decommissioning" && cause !== "replaced" ? "decommissioned" : cause;
  const { executorId, incarnation } = executor;
  if (executor.state === "excluded") state.executors.excludedCount--;
  if (executor.state === "decommissioning") state.executors.decommissioningCount--;
  executor.state = state.transitions.move("executor", executor.index, executor.state, "lost", state.step);
  const attempts = [...executor.attempts.values()];
  const started = new Set(attempts.filter((attempt) => attempt.startedAt >= 0));
  state.executors.remove(executor);
  state.emit({ type: "fence", executorId, incarnation });
  state.notify({ kind: "executorRemoved", executorId, reason, detail });
  state.blocks.removeHolder(executor);
  forgetPreference(state, graph, executor);
  const suspected = reason === "outOfMemory" ? suspects([...started], crashReport) : [];
  for (const attempt of attempts) {
    // If an earlier attempt in this loop restarted a barrier stage, its other attempts are now handled as killed.
    const hadStarted = started.has(attempt);
    const isSuspect = suspected.includes(attempt);
    const failure = isSuspect
      ? outOfMemory(attempt, detail, crashReport)
      : lossFailure(attempt.order, executor, reason, detail);
    const isKnown = reason !== "outOfMemory" || (isSuspect && suspected.length === 1);
    const charged = isKnown && isCharged(reason, hadStarted);
    ends.lost(attempt, failure, { isCharged: charged, hadStarted, isSuspect, sharedExecutor: started.size > 1 });
  }
  loseHeld(state, graph, executor);
  const damaged = [...state.outputs.byId.values()].filter((shuffle) => shuffle.isHeldBy(executor.index));
  const needed = neededAmong(damaged);
  for (const shuffle of damaged) graph.loseOutputs(shuffle, outputsOn(shuffle, executor), needed.has(shuffle));
  state.freed.delete(executor);
}

/** Returns the damaged shuffles that a running stage reads, directly or through other damaged ones. */
function neededAmong(damaged: readonly Shuffle[]): Set<Shuffle> {
  const needed = new Set(damaged.filter(({ stage }) => stage !== undefined && stage.demand > 0));
  for (const { stage } of needed) {
    for (const parent of stage?.parents ?? []) {
      if (damaged.includes(parent)) needed.add(parent);
    }
  }
  return needed;
}

/** Restarts barrier stages whose held results, still waiting for the other tasks, were on this executor. */
function loseHeld(state: CoreState, graph: StageGraph, executor: Executor): void {
  for (const stage of graph.stages) {
    if (!stage.isBarrier || stage.tasks === undefined) continue;
    for (const { attempt } of stage.tasks.held.values()) {
      if (attempt.executor !== executor) continue;
      restart(state, stage, "the result of another task of its barrier stage was lost");
      break;
    }
  }
}
