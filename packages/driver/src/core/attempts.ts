/** The lifecycle of task attempts: launch, kill and end. Changes to a partition's state go through this module. */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { Attempt } from "./attempt.js";
import type { CoreState } from "./core-state.js";
import type { CoreNotification } from "./events.js";
import type { Executor } from "./executors.js";
import type { Preference } from "./locality.js";
import { ownerOf, type Stage } from "./stage.js";
import type { TaskSet } from "./task-set.js";
import type { AttemptState } from "./transitions.js";

type Outcome = (CoreNotification & { kind: "taskEnded" })["outcome"];

/**
 * Launches an attempt of one partition on `executor`. For a speculative attempt, `original` is the slow attempt that it
 * duplicates. `alone` means that no other task runs on the executor.
 */
export function launch(
  state: CoreState,
  stage: Stage,
  index: number,
  executor: Executor,
  original?: Attempt,
  alone = false,
): void {
  const tasks = tasksOf(stage);
  const { job, shape } = ownerOf(stage);
  const attempt: Attempt = {
    order: {
      taskId: state.nextTaskId++,
      jobId: job.jobId,
      stageId: shape.stageId,
      partition: shape.partitions[index]!,
      attempt: takeAttemptNumber(stage, index),
      speculative: original !== undefined,
      spills: stage.shuffle?.spillsBefore(index),
    },
    index,
    stage,
    executor,
    job,
    run: stage.run,
    launchedStep: state.step,
    launchedAt: state.now,
    startedAt: -1,
    seenAt: state.now,
    killRequestedAt: -1,
    state: "new",
    isOverdue: false,
    timeout: undefined,
    otherAttempt: original,
    isIsolated: alone,
  };
  if (original !== undefined) original.otherAttempt = attempt;
  move(state, attempt, "launched");
  tasks.start(attempt);
  state.attempts.set(attempt.order.taskId, attempt);
  state.executors.assign(executor, attempt, state.now);
  job.runningCount++;
  state.pools.countLaunched(job.pool, 1);
  state.requestLaunch(executor, attempt.order);
  state.notify({ kind: "taskStarted", task: attempt.order, executorId: executor.executorId });
}

/**
 * Detaches the attempt from its stage and returns the partition's other running attempt, if any. If there is none, the
 * caller must update the partition's state.
 */
export function detach(state: CoreState, attempt: Attempt): Attempt | undefined {
  attempt.job.runningCount--;
  state.pools.countLaunched(attempt.job.pool, -1);
  return tasksOf(attempt.stage).end(attempt);
}

/** Ends the attempt and removes it from its executor. */
export function close(state: CoreState, attempt: Attempt, to: AttemptState, outcome: Outcome, failure?: Failure): void {
  move(state, attempt, to);
  state.attempts.delete(attempt.order.taskId);
  state.executors.takeBack(attempt.executor, attempt, state.now);
  state.freed.add(attempt.executor);
  const end =
    attempt.timeout === undefined ? { outcome, failure } : ({ outcome: "failed", failure: attempt.timeout } as const);
  state.notify({ kind: "taskEnded", task: attempt.order, executorId: attempt.executor.executorId, ...end });
}

/**
 * Asks the executor to kill a launched attempt, whose later reports are ignored. The caller must update the partition's
 * state.
 */
export function kill(state: CoreState, attempt: Attempt, reason: string): Attempt | undefined {
  const otherAttempt = detach(state, attempt);
  move(state, attempt, "killing");
  attempt.killRequestedAt = state.now;
  state.pendingKills.push({ attempt, deadline: state.now + state.limits.killGraceMs });
  state.requestKill(attempt.executor, attempt.order.taskId, reason);
  return otherAttempt;
}

/**
 * Kills all running attempts of a stage. The caller must update partition states by dropping or restarting the task
 * set.
 */
export function killAll(state: CoreState, stage: Stage, reason: string): void {
  for (const attempt of tasksOf(stage).running) kill(state, attempt, reason);
}

/** Marks a partition as pending again without counting a failure. */
export function requeue(state: CoreState, stage: Stage, index: number): void {
  const tasks = tasksOf(stage);
  tasks.reopen(index);
  tasks.pending.requeue(index);
  queueStage(state, stage);
}

/** Adds the stage to the scheduling queue if it is running and has tasks to launch. */
export function queueStage(state: CoreState, stage: Stage): void {
  if (stage.state !== "running" || stage.tasks?.hasWork !== true) return;
  state.pools.add(stage);
  state.needsFullScan = true;
}

/** Restarts all partitions of the stage, discarding running and successful attempts. */
export function restart(state: CoreState, stage: Stage, reason: string): void {
  killAll(state, stage, reason);
  const tasks = tasksOf(stage);
  for (const { attempt } of tasks.held.values()) discard(state, attempt);
  tasks.restart(preferences(state, stage));
  beginNewRun(stage);
  queueStage(state, stage);
}

/** Discards the attempt's result, so that its holder can free it. */
export function discard(state: CoreState, attempt: Attempt): void {
  const { taskId, partition } = attempt.order;
  const shuffleId = attempt.stage.shuffle?.shuffleId;
  const shuffle =
    shuffleId === undefined ? undefined : { shuffleId, mapPartition: partition, attempt: attempt.order.attempt };
  state.emit({ type: "discard", taskId, executorId: attempt.executor.executorId, shuffle });
}

/**
 * Begins a new stage run, when the stage starts or an accepted partition is invalidated. `accept` is emitted once per
 * partition and run.
 */
export function beginNewRun(stage: Stage): void {
  stage.run++;
  if (stage.shuffle !== undefined) stage.shuffle.run = stage.run;
}

/** Returns the preferred locations of the stage's partitions, or undefined if there is no locality information. */
export function preferences(state: CoreState, stage: Stage): ((index: number) => Preference) | undefined {
  const { shape } = ownerOf(stage);
  if (state.blocks.isEmpty && shape.hosts === undefined) return undefined;
  return (index) => {
    const partition = shape.partitions[index]!;
    for (const block of shape.cachedBlocks(partition)) {
      const executors = state.blocks.holdersOf(block).filter((holder) => holder.state === "alive");
      if (executors.length > 0) return { executors, hosts: NO_LOCATIONS };
    }
    return {
      executors: NO_LOCATIONS,
      hosts: (shape.hosts?.(partition) ?? NO_LOCATIONS).filter((host) => state.executors.hasHost(host)),
    };
  };
}

const NO_LOCATIONS: readonly never[] = [];

export function tasksOf(stage: Stage): TaskSet {
  if (stage.tasks === undefined)
    throw new Error(`assertion failed: stage ${stage.stageId} has no tasks while ${stage.state}`);
  return stage.tasks;
}

function move(state: CoreState, attempt: Attempt, to: AttemptState): void {
  attempt.state = state.transitions.move("attempt", attempt.order.taskId, attempt.state, to, state.step);
}

function takeAttemptNumber(stage: Stage, index: number): number {
  if (stage.shuffle !== undefined) return stage.shuffle.takeAttemptNumber(index);
  stage.nextAttempt ??= new Uint32Array(stage.size);
  const attempt = stage.nextAttempt[index]!;
  stage.nextAttempt[index] = attempt + 1;
  return attempt;
}
