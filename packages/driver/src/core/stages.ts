/**
 * The stage graph of all active jobs. It tracks which stages are needed, runnable and done.
 *
 * A stage is *active* when its output is needed and incomplete. The output is needed if the stage is a job's final
 * stage or an active stage reads it. Activity therefore propagates upstream from the final stage, stops at complete
 * shuffles, and resumes when map outputs are lost, however long ago their stage finished. `demand` counts the
 * dependents and `missingParents` counts the incomplete inputs. A change adds the neighboring stages to a worklist,
 * which `settle` drains. There is no recursion, because graphs may be deep.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import { beginNewRun, discard, killAll, preferences, queueStage, tasksOf } from "./attempts.js";
import type { CoreState, JobEnding } from "./core-state.js";
import type { JobShape, StageShape } from "./events.js";
import type { Job } from "./job.js";
import { dropUnfinished } from "./map-output-loss.js";
import type { Shuffle } from "./map-outputs.js";
import { isComplete, type Stage } from "./stage.js";
import { TaskSet } from "./task-set.js";
import type { StageState } from "./transitions.js";

export class StageGraph {
  readonly #state: CoreState;
  readonly #touched: Stage[] = [];
  /** All stages of active jobs. */
  readonly stages = new Set<Stage>();

  constructor(state: CoreState) {
    this.#state = state;
  }

  /** Adds a job. Throws if the job's shape is invalid, which indicates a planner bug. */
  submit(shape: JobShape): void {
    const state = this.#state;
    assert(!state.jobs.has(shape.jobId), "a job is submitted once");
    assert(shape.stages.length > 0, "a job has a stage");
    const job: Job = {
      jobId: shape.jobId,
      pool: shape.pool,
      isFinal: shape.isFinal === true,
      isInStream: shape.isInStream === true,
      state: "new",
      stages: [],
      final: undefined,
      submittedAt: state.now,
      runningCount: 0,
    };
    job.state = state.transitions.move("job", job.jobId, job.state, "active", state.step);
    job.stages = shape.stages.map((stageShape) => this.#join(job, stageShape));
    const final = job.stages.at(-1) as Stage;
    job.final = final;
    state.jobs.set(job.jobId, job);
    state.notify({ kind: "jobStarted", jobId: job.jobId });
    final.demand++;
    for (const stage of job.stages) this.touch(stage);
    if (final.state === "done") state.endings.push({ job, failure: undefined });
    this.settle();
    if (state.jobs.has(job.jobId)) this.#notifySkipped(job);
  }

  touch(stage: Stage): void {
    if (stage.isTouched) return;
    stage.isTouched = true;
    this.#touched.push(stage);
  }

  /** Must be called after outputs of a shuffle are added or lost. */
  onShuffleChanged(shuffle: Shuffle): void {
    if (shuffle.isComplete === shuffle.propagatedIsComplete) return;
    shuffle.propagatedIsComplete = shuffle.isComplete;
    for (const consumer of shuffle.consumers) {
      consumer.missingParents += shuffle.isComplete ? -1 : 1;
      this.touch(consumer);
    }
    // Pushed last so that it is processed first: a stage finishes before its consumers start.
    if (shuffle.stage !== undefined) this.touch(shuffle.stage);
  }

  /** Marks map outputs as lost. Partitions that are still needed become pending again. */
  loseOutputs(shuffle: Shuffle, mapPartitions: readonly number[], isNeeded = true): void {
    if (mapPartitions.length === 0) return;
    const { stage } = shuffle;
    for (const mapPartition of mapPartitions) {
      shuffle.drop(mapPartition, this.#state.step);
      if (stage?.tasks === undefined) continue;
      stage.tasks.reopen(mapPartition);
      stage.tasks.pending.requeue(mapPartition);
    }
    shuffle.run++;
    if (stage !== undefined) {
      stage.run = shuffle.run;
      queueStage(this.#state, stage);
    }
    this.#state.notify({ kind: "mapOutputLost", shuffleId: shuffle.shuffleId, mapPartitions, isNeeded });
    this.onShuffleChanged(shuffle);
  }

  /** Fails the jobs that currently need the stage's output. Other jobs that share the stage continue. */
  failStage(stage: Stage, failure: Failure): void {
    for (const job of this.dependentJobs(stage)) this.#state.failJob(job, failure);
  }

  /** Returns the jobs whose final stage is reachable from this stage through active stages. */
  dependentJobs(stage: Stage): Job[] {
    const reached = new Set<Stage>([stage]);
    for (const at of reached) {
      for (const consumer of at.shuffle?.consumers ?? []) {
        if (consumer.isActive) reached.add(consumer);
      }
    }
    const jobs: Job[] = [];
    for (const { job } of stage.members.values()) {
      if (job.final !== undefined && reached.has(job.final)) jobs.push(job);
    }
    return jobs;
  }

  release(shuffle: Shuffle): void {
    shuffle.isReleased = true;
    this.#removeIfReleased(shuffle);
  }

  /** Processes the worklist and cleans up ended jobs until both are empty. */
  settle(): void {
    for (;;) {
      const stage = this.#touched.pop();
      if (stage !== undefined) {
        stage.isTouched = false;
        if (stage.state !== "gone") this.#update(stage);
        continue;
      }
      const ending = this.#state.endings.shift();
      if (ending === undefined) return;
      this.#end(ending);
    }
  }

  #join(job: Job, shape: StageShape): Stage {
    const { outputs } = this.#state;
    const parents = [...new Set(shape.parentShuffleIds)].map((shuffleId) => {
      const parent = outputs.byId.get(shuffleId);
      assert(
        parent?.stage !== undefined,
        `shuffle ${shuffleId} is written by a stage of the job, and parents come first`,
      );
      return parent;
    });
    let shuffle: Shuffle | undefined;
    if (shape.shuffleId !== undefined) {
      shuffle = outputs.sized(shape.shuffleId, shape.partitions.length, parents);
      assert(
        shape.partitions.every((partition, index) => partition === index),
        "a map stage has all partitions in order",
      );
    }
    const stage = shuffle?.stage ?? this.#create(shape, shuffle, parents);
    stage.members.set(job.jobId, { job, shape });
    return stage;
  }

  #create(shape: StageShape, shuffle: Shuffle | undefined, parents: readonly Shuffle[]): Stage {
    const stage: Stage = {
      stageId: shape.stageId,
      members: new Map(),
      shuffle,
      parents,
      size: shape.partitions.length,
      isBarrier: shape.barrier === true,
      state: "dormant",
      isActive: false,
      demand: 0,
      missingParents: parents.filter((parent) => !parent.isComplete).length,
      tasks: undefined,
      nextAttempt: undefined,
      run: shuffle?.run ?? 0,
      isStarted: false,
      mostDone: 0,
      fetchFailures: [],
      fetchFailedUpTo: -1,
      isQueued: false,
      isTouched: false,
      starvedSince: -1,
    };
    const keptRddIds = parents.length === 0 ? [] : (shape.cachedRddIds?.() ?? []);
    for (const parent of parents) {
      parent.consumers.add(stage);
      for (const rddId of keptRddIds) parent.cachedRddIds.add(rddId);
    }
    if (shuffle !== undefined) {
      shuffle.stage = stage;
      shuffle.propagatedIsComplete = shuffle.isComplete;
    }
    this.stages.add(stage);
    return stage;
  }

  #update(stage: Stage): void {
    const complete = isComplete(stage);
    // A stage without a job may still have demand from a stage that is waiting in the worklist.
    const isActive = !complete && stage.demand > 0 && stage.members.size > 0;
    if (isActive !== stage.isActive) {
      stage.isActive = isActive;
      for (const { stage: parent } of stage.parents) {
        assert(parent !== undefined, "the parent shuffles of a live stage have stages");
        parent.demand += isActive ? 1 : -1;
        this.touch(parent);
      }
    }
    const target = isActive ? (stage.missingParents === 0 ? "running" : "waiting") : complete ? "done" : "dormant";
    if (target !== stage.state) this.#enter(stage, target);
    if (stage.members.size === 0 && stage.demand === 0) this.#remove(stage);
  }

  #enter(stage: Stage, target: StageState): void {
    const from = stage.state;
    stage.state = this.#state.transitions.move("stage", stage.stageId, from, target, this.#state.step);
    this.#state.pools.remove(stage);
    switch (target) {
      case "running":
        return this.#start(stage);
      case "waiting":
        this.#endRun(stage);
        return;
      case "done":
        return this.#finish(stage, from === "running" || from === "waiting");
      default:
        return this.#deactivate(stage);
    }
  }

  #start(stage: Stage): void {
    if (stage.tasks === undefined) this.#createTasks(stage);
    beginNewRun(stage);
    stage.isStarted = true;
    for (const [stageId, jobIds] of jobsByStageId(stage)) {
      this.#state.notify({ kind: "stageStarted", stageId, jobIds, run: stage.run, tasks: tasksOf(stage).pendingCount });
    }
    queueStage(this.#state, stage);
  }

  #createTasks(stage: Stage): void {
    const { shuffle } = stage;
    // A barrier stage runs all of its tasks or none, so outputs left from an earlier run are useless.
    if (stage.isBarrier && shuffle !== undefined) {
      this.loseOutputs(
        shuffle,
        range(stage.size).filter((index) => shuffle.has(index)),
      );
    }
    const { limits } = this.#state;
    stage.tasks = new TaskSet(
      stage.size,
      (index) => shuffle?.has(index) === true,
      limits,
      preferences(this.#state, stage),
    );
  }

  #endRun(stage: Stage, failure?: Failure): void {
    if (!stage.isStarted) return;
    stage.isStarted = false;
    const tasks = stage.tasks?.pendingCount ?? 0;
    for (const [stageId, jobIds] of jobsByStageId(stage))
      this.#state.notify({ kind: "stageEnded", stageId, jobIds, run: stage.run, tasks, failure });
  }

  #finish(stage: Stage, hasRun: boolean): void {
    assert((stage.tasks?.running.size ?? 0) === 0, "a finished stage has no running tasks");
    this.#endRun(stage);
    if (stage.shuffle !== undefined) stage.tasks = undefined;
    stage.fetchFailures.length = 0;
    stage.mostDone = 0;
    if (hasRun) {
      for (const [stageId, jobIds] of jobsByStageId(stage))
        this.#state.emit({ type: "stageFinished", stageId, jobIds });
    }
    for (const { job } of stage.members.values()) {
      if (job.final === stage) this.#state.endings.push({ job, failure: undefined });
    }
  }

  /** Kills the running tasks of a stage that is no longer needed. */
  #deactivate(stage: Stage): void {
    this.#endRun(stage);
    if (stage.tasks === undefined) return;
    killAll(this.#state, stage, "no job needs its output any more");
    for (const { attempt } of stage.tasks.held.values()) discard(this.#state, attempt);
    stage.tasks = undefined;
  }

  #remove(stage: Stage): void {
    if (stage.state === "done" || stage.state === "dormant") {
      stage.state = this.#state.transitions.move("stage", stage.stageId, stage.state, "gone", this.#state.step);
    }
    assert(stage.state === "gone", "only a stage that no job needs is removed");
    this.stages.delete(stage);
    stage.tasks = undefined;
    for (const parent of stage.parents) {
      parent.consumers.delete(stage);
      this.#removeIfReleased(parent);
    }
    if (stage.shuffle === undefined) return;
    stage.shuffle.stage = undefined;
    dropUnfinished(this.#state, stage.shuffle);
    this.#removeIfReleased(stage.shuffle);
  }

  #removeIfReleased(shuffle: Shuffle): void {
    if (!shuffle.isReleased || shuffle.stage !== undefined || shuffle.consumers.size > 0) return;
    if (!this.#state.outputs.byId.has(shuffle.shuffleId)) return;
    const { executors } = this.#state;
    const holders = shuffle.mayHaveUntrackedCopies
      ? executors.all
      : shuffle.holders().map((index) => executors.at(index));
    this.#state.outputs.remove(shuffle);
    this.#state.emit({
      type: "removeShuffle",
      shuffleId: shuffle.shuffleId,
      executorIds: holders.flatMap((holder) => holder?.executorId ?? []),
    });
  }

  #end({ job, failure }: JobEnding): void {
    if (job.state !== "active") return;
    const state = this.#state;
    job.state = state.transitions.move(
      "job",
      job.jobId,
      job.state,
      failure === undefined ? "finished" : "failed",
      state.step,
    );
    state.jobs.delete(job.jobId);
    const final = job.final as Stage;
    final.demand--;
    for (const stage of job.stages) {
      if (stage.members.size > 1) state.pools.reorder(stage, () => stage.members.delete(job.jobId));
      else {
        // The stage's queue position depends on its owner, so dequeue it before removing the owner.
        state.pools.remove(stage);
        if (stage.isStarted) this.#endRun(stage, failure);
        stage.members.delete(job.jobId);
      }
      this.touch(stage);
    }
    state.notify({ kind: "jobEnded", jobId: job.jobId, failure });
    state.emit(
      failure === undefined
        ? { type: "jobFinished", jobId: job.jobId }
        : { type: "jobFailed", jobId: job.jobId, failure },
    );
  }

  #notifySkipped(job: Job): void {
    for (const stage of job.stages) {
      if (stage.isActive || stage.shuffle === undefined) continue;
      const shape = stage.members.get(job.jobId)?.shape;
      assert(shape !== undefined, "a job is a member of each of its stages");
      this.#state.notify({
        kind: "stageSkipped",
        stageId: shape.stageId,
        jobIds: [job.jobId],
        run: stage.run,
        tasks: stage.size,
      });
    }
  }
}

/** Returns the stage's ids, each mapped to the jobs that use that id. */
function jobsByStageId(stage: Stage): Map<number, number[]> {
  const byId = new Map<number, number[]>();
  for (const { job, shape } of stage.members.values()) {
    const jobIds = byId.get(shape.stageId);
    if (jobIds === undefined) byId.set(shape.stageId, [job.jobId]);
    else jobIds.push(job.jobId);
  }
  return byId;
}

function range(size: number): number[] {
  return Array.from({ length: size }, (_, index) => index);
}
