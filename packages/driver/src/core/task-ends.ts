/** Handles task outcomes: succeeded, failed, killed or never started. */

import { assert } from "@volley/engine/lib/assert.js";
import { type Failure, isUserError } from "@volley/engine/lib/errors.js";
import type { Attempt } from "./attempt.js";
import { close, detach, discard, kill, queueStage, requeue, restart, tasksOf } from "./attempts.js";
import type { CoreState } from "./core-state.js";
import type { CoreEvent } from "./events.js";
import type { Executor } from "./executors.js";
import { FaultyHosts } from "./faulty-hosts.js";
import { blame, excludeUntil, readmitForRetry, recordFetchFailure, recordSuccess } from "./health.js";
import { dropOutputs, outputsOn } from "./map-output-loss.js";
import type { MapOutputData } from "./map-outputs.js";
import { avoidExecutor } from "./other-platform.js";
import { classifyFailure, exhausted, withTaskDetails } from "./retry-policy.js";
import { rollBackReaders } from "./roll-back.js";
import type { StageGraph } from "./stages.js";
import { UnreachableHosts } from "./unreachable-hosts.js";

type EventOf<T extends CoreEvent["type"]> = Extract<CoreEvent, { type: T }>;
type Fetch = NonNullable<Failure["fetch"]>;

/** Readers retry for longer than this, so a holder that was heard more recently has not simply died. */
const ALIVE_WITHIN_MS = 3_000;

/** Information about a task whose executor was lost. */
interface LostTask {
  readonly isCharged: boolean;
  /** The task had started, so it may have caused the loss. */
  readonly hadStarted: boolean;
  /** The task may have exhausted the executor's memory. */
  readonly isSuspect: boolean;
  /** Other tasks had also started on the executor. */
  readonly sharedExecutor: boolean;
}

export class TaskEnds {
  readonly #state: CoreState;
  readonly #graph: StageGraph;
  readonly #unreachable: UnreachableHosts;
  readonly #faulty: FaultyHosts;

  constructor(state: CoreState, graph: StageGraph) {
    this.#state = state;
    this.#graph = graph;
    this.#unreachable = new UnreachableHosts(state);
    this.#faulty = new FaultyHosts(state);
  }

  /** Handles a task success and returns whether it was counted. */
  succeeded(event: EventOf<"taskSucceeded">): boolean {
    const attempt = this.#find(event);
    if (attempt === undefined) return false;
    if (attempt.state === "killing") {
      close(this.#state, attempt, "ignored", "ignored");
      discard(this.#state, attempt);
      return false;
    }
    const { stage, executor } = attempt;
    if (stage.shuffle !== undefined && event.mapOutput === undefined) {
      this.#fail(attempt, { code: "PROTOCOL", message: "a map task ended without its output", details: {} });
      return false;
    }
    const tasks = tasksOf(stage);
    const otherAttempt = detach(this.#state, attempt);
    close(this.#state, attempt, "succeeded", "succeeded");
    if (otherAttempt !== undefined) kill(this.#state, otherAttempt, "another attempt has succeeded");
    tasks.runtimes.add(event.runMs);
    executor.recentMs = recentMs(executor.recentMs, event.runMs);
    recordSuccess(executor);
    this.#blameOthers(attempt);
    if (!stage.isBarrier) this.#accept(attempt, event.mapOutput);
    else {
      tasks.hold(attempt.index, { attempt, mapOutput: event.mapOutput });
      if (tasks.held.size === tasks.size) {
        for (const held of [...tasks.held.values()]) this.#accept(held.attempt, held.mapOutput);
      }
    }
    return true;
  }

  failed(event: EventOf<"taskFailed">): void {
    const attempt = this.#find(event);
    if (attempt === undefined) return;
    if (attempt.state === "killing") close(this.#state, attempt, "killed", "killed");
    else this.#fail(attempt, event.failure);
  }

  killed(event: EventOf<"taskKilled">): void {
    const attempt = this.#find(event);
    if (attempt === undefined) return;
    if (attempt.state === "killing") close(this.#state, attempt, "killed", "killed");
    // A decommissioning executor returns the tasks that it has not started.
    else if (attempt.executor.state === "decommissioning") this.vanished(attempt);
    else this.#fail(attempt, { code: "CANCELLED", message: "the executor stopped the task by itself", details: {} });
  }

  /** Reruns an attempt that never started or whose outcome is unknown, without counting a failure. */
  vanished(attempt: Attempt): void {
    if (attempt.state === "killing") close(this.#state, attempt, "killed", "killed");
    else {
      const otherAttempt = detach(this.#state, attempt);
      close(this.#state, attempt, "lost", "lost");
      this.rerun(attempt, otherAttempt, undefined);
    }
  }

  /**
   * Handles an attempt lost with its executor. The attempt is detached and closed before the executor's outputs are
   * dropped, so that nothing is still counted on the lost executor.
   */
  lost(attempt: Attempt, failure: Failure, { isCharged, hadStarted, isSuspect, sharedExecutor }: LostTask): void {
    if (attempt.state === "killing") {
      close(this.#state, attempt, "lost", "lost");
      return;
    }
    const otherAttempt = detach(this.#state, attempt);
    close(this.#state, attempt, "lost", "lost", failure);
    const tasks = tasksOf(attempt.stage);
    // A repeated loss may be caused by this task or by another on the same executor. Running it in isolation shows
    // which, before an innocent task reaches the failure limit.
    const isInDoubt = isCharged && sharedExecutor && tasks.failureCount(attempt.index) > 0;
    if (isSuspect || isInDoubt) tasks.suspects.add(attempt.index);
    this.rerun(attempt, otherAttempt, isCharged ? failure : undefined);
    if (isSuspect && attempt.isIsolated) this.#graph.failStage(attempt.stage, failure);
    if (isCharged || !hadStarted) return;
    const losses = tasks.countLoss(attempt.index);
    if (losses >= this.#state.limits.unchargedLossesMax) {
      this.#graph.failStage(attempt.stage, exhausted(failure, losses));
    }
  }

  /**
   * Reruns the partition of an ended attempt, unless another attempt is still running. If `charge` is set, it counts as
   * a failure. After a failure, or with `avoidedHosts`, another executor is preferred.
   */
  rerun(
    attempt: Attempt,
    otherAttempt: Attempt | undefined,
    charge: Failure | undefined,
    avoidedHosts?: readonly string[],
  ): void {
    const { stage, index, executor } = attempt;
    const tasks = tasksOf(stage);
    if (stage.isBarrier) tasks.reopen(index);
    else if (otherAttempt === undefined && tasks.suspects.has(index)) {
      tasks.isolate(index);
      this.#state.stagesWithIsolatedTasks.add(stage);
    } else if (otherAttempt === undefined) {
      if (charge === undefined && avoidedHosts === undefined) requeue(this.#state, stage, index);
      else {
        tasks.reopen(index);
        tasks.pending.retry(index, executor, this.#state.now + this.#backoffMs(attempt, charge), avoidedHosts);
        queueStage(this.#state, stage);
      }
    }
    if (charge !== undefined) this.#charge(attempt, charge);
    if (stage.isBarrier) restart(this.#state, stage, "another task of its barrier stage ended without success");
  }

  /** Counts a failure against its partition, and fails the stage at the limit. One host alone does not reach the limit. */
  #charge({ stage, index, executor }: Attempt, failure: Failure): void {
    const state = this.#state;
    const tasks = tasksOf(stage);
    const { retryHosts } = tasks;
    // The tasks of a barrier stage need whatever slots there are, so they cannot avoid a host.
    const isHostFault = failure.details.isHostFault === true && !stage.isBarrier;
    retryHosts.record(index, executor.host, isHostFault);
    const healthy = isHostFault ? retryHosts.withoutHostFault(state, index) : [];
    if (healthy.length > 0) {
      readmitForRetry(state, healthy);
      return;
    }
    const failures = tasks.countFailure(index, executor);
    const { taskFailuresMax } = state.limits;
    if (failures >= taskFailuresMax) this.#graph.failStage(stage, exhausted(failure, failures));
    else if (failures === taskFailuresMax - 1 && retryHosts.isOneHost(index))
      readmitForRetry(state, retryHosts.untried(state, index));
  }

  /** Asks for the stacks of the attempts that have run for longer than `taskTimeoutMs`. */
  inspectOverdue(): void {
    const { limits, now, attempts } = this.#state;
    if (limits.taskTimeoutMs === undefined) return;
    for (const attempt of attempts.values()) {
      if (attempt.state !== "launched" || attempt.startedAt < 0 || attempt.isOverdue) continue;
      if (now - attempt.startedAt < limits.taskTimeoutMs) continue;
      attempt.isOverdue = true;
      const { executorId, incarnation } = attempt.executor;
      this.#state.emit({ type: "inspectTask", executorId, incarnation, taskId: attempt.order.taskId });
    }
  }

  /** Cancels an overdue attempt, unless it has ended meanwhile, and counts a failure. */
  timedOut(event: EventOf<"taskInspected">): void {
    const attempt = this.#find(event);
    if (attempt?.state !== "launched") return;
    const { order, executor } = attempt;
    const { position } = event;
    const reason = `the task of partition ${order.partition} did not finish within ${this.#state.limits.taskTimeoutMs} ms (taskTimeoutMs)`;
    const message = position === undefined ? reason : `${reason}; ${position.message}`;
    attempt.timeout = withTaskDetails({ code: "TASK_TIMEOUT", details: {}, ...position, message }, order, executor);
    this.rerun(attempt, kill(this.#state, attempt, reason), attempt.timeout);
  }

  /** An error in a stage that has worked may come from a service that needs time. One in every task is a bug. */
  #backoffMs({ stage, index }: Attempt, failure: Failure | undefined): number {
    const tasks = tasksOf(stage);
    if (failure?.code !== "USER_FUNCTION_FAILED" || tasks.doneCount === 0) return 0;
    const delays = this.#state.limits.userErrorDelaysMs;
    return delays[Math.min(tasks.failureCount(index), delays.length - 1)] ?? 0;
  }

  #find(event: {
    readonly executorId: string;
    readonly incarnation: string;
    readonly taskId: number;
  }): Attempt | undefined {
    const executor = this.#state.executors.current(event.executorId, event.incarnation);
    return executor?.attempts.get(event.taskId);
  }

  #accept(attempt: Attempt, mapOutput: MapOutputData | undefined): void {
    const { stage, index, order, executor } = attempt;
    const { shuffle } = stage;
    const tasks = tasksOf(stage);
    tasks.complete(index);
    // Repeating tasks that were rolled back is no progress, or a stage could fail and roll back forever.
    if (tasks.doneCount > stage.mostDone) {
      stage.mostDone = tasks.doneCount;
      stage.fetchFailures.length = 0;
    }
    const { stageId, partition, taskId } = order;
    const jobIds = [...stage.members.keys()];
    this.#state.emit({
      type: "accept",
      jobIds,
      stageId,
      partition,
      taskId,
      executorId: executor.executorId,
      run: stage.run,
    });
    if (shuffle === undefined) {
      if (tasks.doneCount === tasks.size) this.#graph.touch(stage);
      return;
    }
    assert(mapOutput !== undefined, "a successful map task has an output");
    const { differs } = shuffle.put(order, executor, mapOutput, this.#state.step);
    // The output may be migrated to another executor before the driver learns of it.
    if (executor.state === "decommissioning") shuffle.mayHaveUntrackedCopies = true;
    if (differs) rollBackReaders(this.#state, this.#graph, shuffle, stageId, partition);
    this.#graph.onShuffleChanged(shuffle);
  }

  #fail(attempt: Attempt, failure: Failure): void {
    const detailed = withTaskDetails(this.#withParallelism(attempt, failure), attempt.order, attempt.executor);
    const otherAttempt = detach(this.#state, attempt);
    close(this.#state, attempt, "failed", "failed", detailed);
    if (failure.details.isOtherPlatform === true && !attempt.stage.isBarrier) {
      avoidExecutor(this.#state, attempt, detailed);
      this.rerun(attempt, otherAttempt, undefined);
      return;
    }
    switch (classifyFailure(failure, this.#state.limits.failsOnUserError === true && !attempt.job.isInStream)) {
      case "failJob":
        this.rerun(attempt, otherAttempt, undefined);
        this.#graph.failStage(attempt.stage, detailed);
        return;
      case "retryElsewhere":
        this.rerun(attempt, otherAttempt, detailed);
        if (tasksOf(attempt.stage).retryHosts.untried(this.#state, attempt.index).length === 0)
          this.#graph.failStage(attempt.stage, detailed);
        return;
      case "retry":
        if (failure.code === "OUT_OF_MEMORY") tasksOf(attempt.stage).suspects.add(attempt.index);
        this.rerun(attempt, otherAttempt, detailed);
        if (failure.details.isHostFault === true)
          this.#exclude(this.#faulty.record(attempt, failure), this.#state.now + this.#state.limits.excludeMs);
        // The task had the whole executor, so a retry cannot get more memory.
        if (failure.code === "OUT_OF_MEMORY" && attempt.isIsolated) this.#graph.failStage(attempt.stage, detailed);
        return;
      case "fetchFailed":
        this.#fetchFailed(attempt, otherAttempt, detailed, failure.fetch as Fetch);
    }
  }

  /** Notes that the stage's tasks ran side by side. Only the executor knows whether several slots shared one task. */
  #withParallelism({ stage, executor }: Attempt, failure: Failure): Failure {
    const hasOtherSlots = executor.slots > 1 || this.#state.executors.all.length > 1;
    if (!isUserError(failure) || stage.size === 1 || !hasOtherSlots) return failure;
    return { ...failure, details: { ...failure.details, isParallel: true } };
  }

  #fetchFailed(attempt: Attempt, otherAttempt: Attempt | undefined, failure: Failure, fetch: Fetch): void {
    const state = this.#state;
    const { stage } = attempt;
    const shuffle = state.outputs.byId.get(fetch.shuffleId);
    if (shuffle === undefined || !shuffle.consumers.has(stage) || fetch.mapPartition >= shuffle.size) {
      this.rerun(attempt, otherAttempt, {
        ...failure,
        message: `${failure.message} (of a shuffle that the stage does not read)`,
      });
      return;
    }
    const peer = fetch.isUnreachable ? state.executors.get(fetch.executorId) : undefined;
    // A retry on a third host shows which of the two is at fault.
    const hosts = peer && (peer.host === attempt.executor.host ? [] : [peer.host, attempt.executor.host]);
    this.rerun(attempt, otherAttempt, undefined, hosts);
    if (peer !== undefined && this.#connectionFailed(attempt, peer, failure)) return;
    // The output changed after the task was launched, which explains the failure.
    if (attempt.launchedStep < shuffle.changedStepOf(fetch.mapPartition)) return;
    this.#countFetchFailure(attempt, failure, fetch);
    const holder = state.executors.at(shuffle.holderOf(fetch.mapPartition));
    if (holder === undefined || holder.executorId !== fetch.executorId) return;
    if (holder !== attempt.executor && !fetch.isUnreachable)
      recordFetchFailure(state, this.#graph, attempt.executor, holder);
    // Each fetch failure costs a stage run, so drop all outputs that this stage would read from that executor at once.
    for (const parent of stage.parents) dropOutputs(state, this.#graph, parent, outputsOn(parent, holder));
  }

  /**
   * Once a host is to blame for failed connections, excludes it and moves its work elsewhere. Returns false if the holder
   * may have died or no other host is left, in which case this is an ordinary fetch failure.
   */
  #connectionFailed(attempt: Attempt, holder: Executor, failure: Failure): boolean {
    const state = this.#state;
    if (holder === attempt.executor || state.now - holder.lastHeardAt >= ALIVE_WITHIN_MS) return false;
    const verdict = this.#unreachable.record(attempt, holder);
    if (verdict === undefined) return true;
    const { name, executors, excludedUntil } = verdict;
    if (!state.executors.all.some((other) => other.state === "alive" && !executors.includes(other))) return false;
    if (executors.some((executor) => executor.state === "alive")) {
      const seconds = Math.round((excludedUntil - state.now) / 1000);
      const message = `${name} gets no tasks for ${seconds} s, because connections between it and other executors fail. Check its network and firewall. The last failure, on executor ${attempt.executor.executorId}: ${failure.message}`;
      state.notify({ kind: "hostUnreachable", message });
    }
    this.#exclude(executors, excludedUntil);
    for (const executor of executors) {
      for (const parent of attempt.stage.parents) dropOutputs(state, this.#graph, parent, outputsOn(parent, executor));
    }
    return true;
  }

  /** Excludes executors, and moves the tasks that they have not started. */
  #exclude(executors: readonly Executor[], until: number): void {
    for (const executor of executors) {
      excludeUntil(this.#state, this.#graph, executor, until);
      for (const queued of [...executor.attempts.values()]) {
        if (queued.startedAt < 0 && queued.state === "launched")
          this.rerun(queued, kill(this.#state, queued, "its executor was excluded"), undefined);
      }
    }
  }

  /** Counts at most one fetch failure per stage run, and aborts the stage after too many without progress. */
  #countFetchFailure(attempt: Attempt, failure: Failure, fetch: Fetch): void {
    const { stage } = attempt;
    if (attempt.run <= stage.fetchFailedUpTo) return;
    stage.fetchFailedUpTo = stage.run;
    // Tasks launched from now on belong to a new run, even if no parent has to be rerun.
    stage.run++;
    if (stage.shuffle !== undefined) stage.shuffle.run = stage.run;
    stage.fetchFailures.push(
      `run ${attempt.run}: partition ${attempt.order.partition} on ${attempt.executor.executorId} could not read map output ` +
        `${fetch.mapPartition} of shuffle ${fetch.shuffleId} from ${fetch.executorId}: ${failure.message}`,
    );
    const max = this.#state.limits.stageFetchFailuresMax;
    if (stage.fetchFailures.length < max) return;
    const history = stage.fetchFailures.slice(-max).join("\n  ");
    this.#graph.failStage(stage, {
      code: "STAGE_ABORTED",
      message: `stage ${attempt.order.stageId} could not read its shuffles ${max} times in a row:\n  ${history}`,
      details: { stageId: attempt.order.stageId },
      cause: failure.cause,
    });
  }

  /** The partition succeeded here, so its earlier failures are attributed to the other executors on which it failed. */
  #blameOthers(attempt: Attempt): void {
    const { failedOn } = tasksOf(attempt.stage);
    const failedExecutors: readonly Executor[] | undefined = failedOn.get(attempt.index);
    if (failedExecutors === undefined) return;
    failedOn.delete(attempt.index);
    for (const other of failedExecutors) {
      if (other !== attempt.executor) blame(this.#state, this.#graph, other);
    }
  }
}

/**
 * The estimate rises immediately after a slow task but falls only halfway after a short one, because queuing tasks
 * after a slow one is the costlier mistake.
 */
function recentMs(before: number, runMs: number): number {
  const now = Math.max(runMs, SHORTEST_MS);
  return before === 0 || now > before ? now : (before + now) / 2;
}

/** Shorter run times are rounded up to this value. */
const SHORTEST_MS = 0.1;
