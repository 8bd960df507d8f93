import type { EventOf } from "../../observe/events.js";
import { evictFinished } from "../../observe/retention.js";
import { RowProgress, type RowSummary } from "../../observe/row-progress.js";
import { type Bar, type Job, METRICS, type Stage, type State, type Task } from "../page-data.js";
import { StageTasks } from "./stage-tasks.js";

/** Task details are kept for this many of the most recently started stages. */
const DETAILED_STAGES_MAX = 100;
/** This many of the slowest stages are kept with their details and profiles, however old they are. */
const SLOWEST_STAGES_MAX = 20;
/** An iterative job lists every stage of its lineage, although it runs only the last few. */
const JOB_STAGES_MAX = 100;
const COMPUTATION_JOBS_MAX = 100;

interface JobEntry {
  readonly job: Job;
  readonly stageIds: readonly number[];
  readonly skipped: Set<number>;
}

interface StageRows {
  readonly progress: RowProgress;
  /** The partitions whose rows have been counted. Undefined once all have, after which the stage's counts stay as they are. */
  counted: Set<number> | undefined;
}

/** The jobs and stages of an application. */
export class JobsView {
  readonly #jobs = new Map<number, JobEntry>();
  readonly #stages = new Map<number, Stage>();
  readonly #rows = new WeakMap<Stage, StageRows>();
  readonly #tasks = new Map<number, StageTasks>();
  /** The slowest of the finished stages, slowest first. */
  #slowest: Stage[] = [];

  jobStarted(
    { jobId, description, group, stageIds, timeMs }: EventOf<"jobStart">,
    computationIds: readonly number[],
  ): void {
    const job: Job = { jobId, name: description, group, computationIds, startMs: timeMs, state: "running", stages: [] };
    this.#jobs.set(jobId, { job, stageIds: stageIds.slice(-JOB_STAGES_MAX), skipped: new Set() });
  }

  /** Freezes the states of the job's stages, because a later job may run the same stages again. */
  jobEnded({ jobId, outcome, timeMs, report, message }: EventOf<"jobEnd">): void {
    const entry = this.#jobs.get(jobId);
    if (entry === undefined) return;
    const stages = this.#stagesOf(entry).map(({ stageId, state }) => {
      const stage = this.#stages.get(stageId);
      if (outcome === "cancelled" && state === "failed" && stage !== undefined) stage.state = "cancelled";
      return { stageId, state: finalState(state, outcome) };
    });
    Object.assign(entry.job, { state: outcome, endMs: timeMs, error: report ?? message, stages });
    this.#evictOldestOf(entry.job.computationIds[0]);
    evictFinished(this.#jobs, ({ job }) => job.state !== "running");
    evictFinished(this.#stages, (stage) => {
      const { state } = stage;
      return state !== "running" && (state !== "pending" || !this.#isBusy()) && !this.#slowest.includes(stage);
    });
  }

  stagePlanned({ stageId, name, tasks, parentIds, operators }: Omit<EventOf<"stagePlanned">, "kind">): Stage {
    const stage: Stage = {
      ...{ stageId, name, numTasks: tasks, parentIds, operators, state: "pending", runs: 0, tasksDone: 0 },
      attempts: { running: 0, succeeded: 0, failed: 0, killed: 0 },
      totals: { rowsRead: 0, bytesRead: 0, shuffleBytesRead: 0, shuffleBytesWritten: 0, spilledBytes: 0 },
    };
    this.#stages.set(stageId, stage);
    return stage;
  }

  stageSubmitted(event: EventOf<"stageSubmitted">): void {
    const { stageId } = event;
    const stage = this.#stages.get(stageId) ?? this.stagePlanned({ ...event, parentIds: [], operators: [] });
    stage.startMs ??= event.timeMs;
    stage.endMs = undefined;
    stage.state = "running";
    stage.runs++;
    // A later run has only the tasks whose outputs are missing.
    stage.tasksDone = Math.max(0, stage.numTasks - event.tasks);
    if (stage.rows !== undefined) stage.rows = withoutEstimate(stage.rows);
    if (this.#rows.get(stage)?.counted === undefined)
      this.#rows.set(stage, { progress: new RowProgress(event), counted: stage.runs === 1 ? new Set() : undefined });
    // A skipped stage runs after all if its output is lost.
    for (const jobId of event.jobIds) this.#jobs.get(jobId)?.skipped.delete(stageId);
    if (!this.#tasks.has(stageId)) this.#tasks.set(stageId, new StageTasks());
    const evictable = [...this.#tasks.keys()].filter((id) => !this.#isAmongSlowest(id));
    if (evictable.length > DETAILED_STAGES_MAX) this.#tasks.delete(evictable[0]!);
  }

  stageSkipped({ stageId, jobIds }: EventOf<"stageSkipped">): void {
    for (const jobId of jobIds) {
      const entry = this.#jobs.get(jobId);
      if (entry?.stageIds.includes(stageId)) entry.skipped.add(stageId);
    }
  }

  stageCompleted({ stageId, outcome, timeMs }: EventOf<"stageCompleted">): void {
    const stage = this.#stages.get(stageId);
    if (stage === undefined) return;
    // The scheduler also ends the run of a stage that has to wait while lost outputs are computed again.
    const isRerun = (other: Stage) => other !== stage && other.state === "running" && other.runs > 1;
    if (outcome === "succeeded" && stage.tasksDone < stage.numTasks && this.#stages.values().some(isRerun)) {
      stage.state = "pending";
      return;
    }
    const rows = this.#rows.get(stage);
    if (rows !== undefined && outcome === "succeeded") rows.counted = undefined;
    const lastJob = outcome === "failed" ? this.#lastJobOf(stageId) : undefined;
    stage.state = lastJob?.state === "cancelled" ? "cancelled" : outcome;
    stage.endMs = timeMs;
    const durationOf = ({ startMs = timeMs, endMs = timeMs }: Stage) => endMs - startMs;
    const candidates = [...new Set([...this.#slowest, stage])];
    this.#slowest = candidates.sort((a, b) => durationOf(b) - durationOf(a)).slice(0, SLOWEST_STAGES_MAX);
  }

  taskProgressed(event: EventOf<"taskProgress" | "taskEnd">): void {
    const stage = this.#stages.get(event.stageId);
    const { progress, counted } = (stage && this.#rows.get(stage)) ?? {};
    if ((stage?.state !== "running" && stage?.state !== "pending") || progress === undefined) return;
    const isSuccess = event.kind === "taskEnd" && event.outcome === "succeeded";
    progress.add(isSuccess && counted?.has(event.partition) ? { ...event, outcome: "ignored" } : event);
    if (isSuccess) counted?.add(event.partition);
    const rows = counted && progress.summary();
    if (rows !== undefined) stage.rows = stage.runs === 1 ? rows : withoutEstimate(rows);
  }

  taskEnded(event: EventOf<"taskEnd">, bar: Bar): void {
    const stage = this.#stages.get(event.stageId);
    if (stage === undefined) return;
    this.taskProgressed(event);
    const task = taskOf(event);
    this.#tasks.get(event.stageId)?.add(task, bar);
    if (bar.state === "succeeded") {
      stage.tasksDone = Math.min(stage.tasksDone + 1, stage.numTasks);
      for (const name of METRICS) stage.totals[name] += task[name];
    }
  }

  stage(stageId: number): Stage | undefined {
    return this.#stages.get(stageId);
  }

  progressOf(stageId: number, taskId: number): EventOf<"taskProgress"> | undefined {
    const stage = this.#stages.get(stageId);
    return stage && this.#rows.get(stage)?.progress.reportOf(taskId);
  }

  tasksOf(stageId: number): StageTasks | undefined {
    return this.#tasks.get(stageId);
  }

  job(jobId: number): Job | undefined {
    const entry = this.#jobs.get(jobId);
    return entry?.job.state === "running" ? { ...entry.job, stages: this.#stagesOf(entry) } : entry?.job;
  }

  jobs(): Job[] {
    return [...this.#jobs.keys()].map((jobId) => this.job(jobId) as Job);
  }

  stages(): Stage[] {
    const isBusy = this.#isBusy();
    return [...this.#stages.values()].map((stage) => {
      const slowRowMs = stage.state === "running" ? this.#rows.get(stage)?.progress.slowRowMs() : undefined;
      if (slowRowMs !== undefined) return { ...stage, slowRowMs };
      return stage.state === "pending" && !isBusy ? { ...stage, state: "not run" } : stage;
    });
  }

  /** Returns the ids of the computations that have a running job. */
  busyComputations(): Set<number> {
    const running = [...this.#jobs.values()].filter(({ job }) => job.state === "running");
    return new Set(running.flatMap(({ job }) => job.computationIds));
  }

  /** Keeps a stream or a long algorithm from displacing all other jobs and their stages. */
  #evictOldestOf(computationId: number | undefined): void {
    if (computationId === undefined) return;
    const all = [...this.#jobs.values()];
    const own = all.filter(({ job }) => job.computationIds[0] === computationId && job.state === "succeeded");
    const [oldest] = own;
    if (oldest === undefined || own.length <= COMPUTATION_JOBS_MAX) return;
    this.#jobs.delete(oldest.job.jobId);
    for (const stageId of oldest.stageIds) {
      if (this.#isAmongSlowest(stageId) || all.some((other) => other !== oldest && other.stageIds.includes(stageId)))
        continue;
      this.#stages.delete(stageId);
      this.#tasks.delete(stageId);
    }
  }

  #isAmongSlowest(stageId: number): boolean {
    return this.#slowest.some((stage) => stage.stageId === stageId);
  }

  #isBusy(): boolean {
    for (const { job } of this.#jobs.values()) {
      if (job.state === "running") return true;
    }
    return false;
  }

  #lastJobOf(stageId: number): Job | undefined {
    return [...this.#jobs.values()].findLast(({ stageIds }) => stageIds.includes(stageId))?.job;
  }

  #stagesOf({ job, stageIds, skipped }: JobEntry): Job["stages"] {
    return stageIds.map((stageId) => {
      if (skipped.has(stageId)) return { stageId, state: "skipped" };
      const stage = this.#stages.get(stageId);
      const isFromEarlierJob = stage?.endMs !== undefined && stage.endMs < job.startMs;
      return { stageId, state: stage === undefined || isFromEarlierJob ? "pending" : stage.state };
    });
  }
}

/** The share by rows would count the partitions whose outputs were lost, so a later run is measured by its tasks. */
function withoutEstimate(rows: RowSummary): RowSummary {
  return { ...rows, share: undefined, leftMs: undefined };
}

/** The scheduler may report the end of a job before the end of its stages. */
function finalState(state: State, outcome: EventOf<"jobEnd">["outcome"]): State {
  if (state === "pending") return "not run";
  return state === "running" || (state === "failed" && outcome === "cancelled") ? outcome : state;
}

function taskOf({ partition, attempt, executorId, runMs, metrics, message }: EventOf<"taskEnd">): Task {
  return {
    partition,
    attempt,
    executorId,
    runMs,
    error: message,
    rowsRead: (metrics["rowsRead"] ?? 0) + (metrics["shuffleRowsRead"] ?? 0),
    bytesRead: metrics["bytesRead"] ?? 0,
    shuffleBytesRead: metrics["shuffleBytesRead"] ?? 0,
    shuffleBytesWritten: metrics["shuffleBytesWritten"] ?? 0,
    spilledBytes: metrics["spilledBytes"] ?? 0,
  };
}
