/**
 * Assigns tasks to executors.
 *
 * Idle slots are filled first, starting with the least loaded executor. Further tasks are then queued on executors, so
 * that a slot does not wait for a round trip when a task ends. Each slot gets up to `prefetchFactor` tasks, but no
 * executor gets more than an equal share of the pending tasks. Otherwise the last tasks could be stuck after slow ones
 * while other executors are idle. In the common case, one slot has become free and only that executor is checked.
 */

import type { Attempt } from "./attempt.js";
import { launch, tasksOf } from "./attempts.js";
import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import { acceptsTasks, placeIsolatedTasks } from "./isolated-tasks.js";
import type { LocalityLevel } from "./locality.js";
import { compareStages } from "./pools.js";
import { isSlow, slowAfterMs, waitsAfterMs, willBeCutShort } from "./speculation.js";
import type { Stage } from "./stage.js";

export function placeTasks(state: CoreState): void {
  const { pools } = state;
  placeIsolatedTasks(state);
  if (pools.queuedCount > 0) {
    const held = pools.barriers.size > 0 ? placeBarriers(state) : undefined;
    if (state.needsFullScan) {
      fillAll(state, held);
    } else {
      for (const executor of state.freed) fillOne(state, executor, held);
    }
  }
  state.needsFullScan = false;
  if (state.freed.size > 0) state.freed.clear();
}

/** Whether the executor can be assigned regular tasks. */
function isUsable(state: CoreState, executor: Executor): boolean {
  return acceptsTasks(state, executor) && executor !== state.isolationExecutor;
}

/** Marks slow tasks of running stages for speculative execution. */
export function findSlowTasks(state: CoreState, stages: Iterable<Stage>): void {
  for (const stage of stages) {
    const { tasks } = stage;
    if (tasks === undefined || stage.state !== "running" || stage.isBarrier || tasks.running.size === 0) continue;
    const slowMs = slowAfterMs(state.limits.speculation, tasks.size, tasks.doneCount, tasks.runtimes);
    const waitMs = waitsAfterMs(state.limits.speculation, tasks.pendingCount, tasks.runtimes);
    if (slowMs === undefined && waitMs === undefined && state.executors.decommissioningCount === 0) continue;
    const medianMs = tasks.runtimes.medianMs();
    tasks.slow.clear();
    for (const attempt of tasks.running) {
      if (attempt.otherAttempt !== undefined || attempt.isIsolated) continue;
      const lateMs = attempt.startedAt < 0 ? waitMs : slowMs;
      const isLate = lateMs !== undefined && isSlow(attempt, state.now, lateMs, medianMs);
      if (isLate || willBeCutShort(attempt, medianMs)) tasks.slow.push(attempt);
    }
    if (tasks.slow.size === 0) continue;
    state.pools.add(stage);
    state.needsFullScan = true;
  }
}

function fillAll(state: CoreState, held: Stage | undefined): void {
  const usable = state.executors.all.filter((executor) => isUsable(state, executor));
  // Assign local tasks first, so that no executor takes a task that another could read from its own memory.
  for (const reach of ["local", "any"] as const) {
    spread(state, usable, held, reach, (executor) => executor.slots);
  }
  const most = usable.reduce((max, executor) => Math.max(max, queueMax(state, executor)), 0);
  const share = prefetchShare(state, most);
  if (share === 0) return;
  spread(state, usable, held, "local", (executor) => executor.slots + Math.min(share, queueMax(state, executor)));
}

function fillOne(state: CoreState, executor: Executor, held: Stage | undefined): void {
  if (!isUsable(state, executor)) return;
  while (executor.attempts.size < executor.slots && assignTask(state, executor, held, "any"));
  if (executor.attempts.size < executor.slots) return;
  const limit = executor.slots + prefetchShare(state, queueMax(state, executor));
  while (executor.attempts.size < limit && assignTask(state, executor, held, "local"));
}

/** Assigns tasks round-robin: no executor gets a second task until every eligible executor has a first one. */
function spread(
  state: CoreState,
  usable: readonly Executor[],
  held: Stage | undefined,
  reach: LocalityLevel,
  limitOf: (executor: Executor) => number,
): void {
  let open = usable.filter((executor) => executor.attempts.size < limitOf(executor));
  let level = open.reduce((least, executor) => Math.min(least, executor.attempts.size), Number.POSITIVE_INFINITY);
  while (open.length > 0 && state.pools.queuedCount > 0) {
    const next: Executor[] = [];
    for (const executor of open) {
      if (executor.attempts.size > level) next.push(executor);
      else if (assignTask(state, executor, held, reach) && executor.attempts.size < limitOf(executor))
        next.push(executor);
    }
    open = next;
    level++;
  }
}

/** Assigns one task to the executor. Returns false if there is no suitable task. */
function assignTask(state: CoreState, executor: Executor, held: Stage | undefined, reach: LocalityLevel): boolean {
  const drained: Stage[] = [];
  let found = false;
  for (const stage of state.pools.ordered()) {
    if (held !== undefined && compareStages(stage, held) >= 0) break;
    if (stage.isBarrier) continue;
    found = assignTaskOfStage(state, stage, executor, reach);
    if (!tasksOf(stage).hasWork) drained.push(stage);
    if (found) break;
  }
  for (const stage of drained) state.pools.remove(stage);
  return found;
}

function assignTaskOfStage(state: CoreState, stage: Stage, executor: Executor, reach: LocalityLevel): boolean {
  const tasks = tasksOf(stage);
  if (tasks.incompatible.has(executor)) return false;
  if (tasks.pendingCount > 0) {
    const allows = (retried: number) => tasks.retryHosts.allows(state, retried, executor);
    const index = tasks.pending.take(executor, state.now, reach, state.executors.activeCount === 1, allows);
    if (index >= 0) {
      launch(state, stage, index, executor);
      return true;
    }
  }
  if (tasks.slow.size === 0 || executor.attempts.size >= executor.slots) return false;
  const original = takeSlow(tasks.slow, executor, (slow) => tasks.retryHosts.allows(state, slow.index, executor));
  if (original === undefined) return false;
  launch(state, stage, original.index, executor, original);
  return true;
}

/** Dequeues the first slow attempt that is still running, has no speculative copy and is on another executor. */
function takeSlow(
  slow: { readonly size: number; shift(): Attempt | undefined; push(attempt: Attempt): void },
  executor: Executor,
  allows: (attempt: Attempt) => boolean,
): Attempt | undefined {
  for (let left = slow.size; left > 0; left--) {
    const attempt = slow.shift() as Attempt;
    if (attempt.state !== "launched" || attempt.otherAttempt !== undefined) continue;
    if (attempt.executor !== executor && allows(attempt)) return attempt;
    slow.push(attempt);
  }
  return undefined;
}

/**
 * Returns how many tasks each executor may have queued: an equal share of the pending tasks, rounded down and capped at
 * `most`.
 */
function prefetchShare(state: CoreState, most: number): number {
  // Some executor has capacity, so the count is at least 1.
  const count = state.executors.activeCount;
  let pending = 0;
  for (const stage of state.pools.ordered()) {
    if (!stage.isBarrier) pending += tasksOf(stage).pendingCount;
    if (pending >= count * most) return most;
  }
  return Math.floor(pending / count);
}

/** Returns the maximum number of tasks that may be queued on the executor. */
function queueMax(state: CoreState, executor: Executor): number {
  const { prefetchFactor, queueTargetMs, queuePerSlotMax } = state.limits;
  const short = executor.recentMs > 0 ? Math.min(queuePerSlotMax, Math.floor(queueTargetMs / executor.recentMs)) : 0;
  return executor.slots * Math.max(prefetchFactor - 1, short);
}

/**
 * Starts barrier stages that have enough idle slots for all their tasks. Returns the first barrier stage that fits in
 * the cluster but must wait. No later stage is scheduled, so that slots drain for it.
 */
function placeBarriers(state: CoreState): Stage | undefined {
  for (const stage of [...state.pools.barriers].sort(compareStages)) {
    const tasks = tasksOf(stage);
    // After a restart, the stage's own killed tasks may still hold slots.
    const usable = state.executors.all.filter((executor) => isUsable(state, executor));
    const needed = tasks.pendingCount;
    if (totalSlots(state.executors.all.filter((executor) => acceptsTasks(state, executor))) < needed) {
      if (stage.starvedSince < 0) stage.starvedSince = state.now;
      continue;
    }
    stage.starvedSince = -1;
    if (idleSlots(usable) < needed) return stage;
    startBarrier(state, stage, usable);
    state.pools.remove(stage);
  }
  return undefined;
}

function startBarrier(state: CoreState, stage: Stage, usable: readonly Executor[]): void {
  const tasks = tasksOf(stage);
  for (let level = 0; tasks.pendingCount > 0; level++) {
    for (const executor of usable) {
      if (tasks.pendingCount === 0) return;
      if (executor.attempts.size > level || executor.attempts.size >= executor.slots) continue;
      const index = tasks.pending.take(executor, state.now, "all", true);
      launch(state, stage, index, executor);
    }
  }
}

function totalSlots(executors: readonly Executor[]): number {
  return executors.reduce((sum, executor) => sum + executor.slots, 0);
}

function idleSlots(executors: readonly Executor[]): number {
  return executors.reduce((sum, executor) => sum + Math.max(0, executor.slots - executor.attempts.size), 0);
}
