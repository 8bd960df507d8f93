import { rejectSurplusArguments } from "@volley/engine/lib/arguments/argument-count.js";
import type { VolleyEvent } from "./events.js";
import { evictFinished } from "./retention.js";

/** The state of a job, as `StatusTracker.getJobInfo` returns it. */
export interface JobInfo {
  /** Identifies the job in the application. */
  readonly jobId: number;
  /** The ids of the job's stages. */
  readonly stageIds: readonly number[];
  /** Whether the job is running, or how it ended. */
  readonly status: "running" | "succeeded" | "failed" | "cancelled";
  /** The job's name in the web UI. */
  readonly description: string;
}

/** The progress of a stage, as `StatusTracker.getStageInfo` returns it. */
export interface StageInfo {
  /** Identifies the stage in the application. */
  readonly stageId: number;
  /** The number of earlier runs of the stage, so 0 for the first run. */
  readonly currentAttemptId: number;
  /** The call that ends the stage, with its file and line. */
  readonly name: string;
  /** The number of tasks in this run of the stage. */
  readonly numTasks: number;
  /** The number of tasks that are running. */
  readonly numActiveTasks: number;
  /** The number of tasks that have succeeded. */
  readonly numCompletedTasks: number;
  /** The number of attempts that have failed. */
  readonly numFailedTasks: number;
  /** Milliseconds since 1970. */
  readonly submissionTime: number;
}

/** The state of an executor, as `StatusTracker.getExecutorInfos` returns it. */
export interface ExecutorInfo {
  /** Identifies the executor in the application. */
  readonly executorId: string;
  /** The host that it runs on. */
  readonly host: string;
  /** The number of tasks that it is running. */
  readonly numRunningTasks: number;
  /** The number of tasks that it can run at once. */
  readonly slots: number;
  /** The memory that it last reported as used. */
  readonly memoryUsedBytes: number;
}

interface MutableJob {
  jobId: number;
  stageIds: readonly number[];
  status: JobInfo["status"];
  description: string;
  group: string | undefined;
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Reports the status of jobs, stages and executors, derived from the event log. Modeled on Spark's SparkStatusTracker
 * (https://spark.apache.org/docs/latest/api/scala/org/apache/spark/SparkStatusTracker.html). All methods return copies.
 */
export class StatusTracker {
  readonly #jobs = new Map<number, MutableJob>();
  readonly #stages = new Map<number, Mutable<StageInfo> & { active: boolean }>();
  readonly #executors = new Map<string, Mutable<ExecutorInfo>>();

  /** @internal The event log subscriber. */
  add(event: VolleyEvent): void {
    switch (event.kind) {
      case "jobStart":
        this.#jobs.set(event.jobId, {
          jobId: event.jobId,
          stageIds: event.stageIds,
          status: "running",
          description: event.description,
          group: event.group,
        });
        break;
      case "jobEnd": {
        const job = this.#jobs.get(event.jobId);
        if (job !== undefined) job.status = event.outcome;
        evictFinished(this.#jobs, (each) => each.status !== "running");
        break;
      }
      case "stageSubmitted":
        this.#stageSubmitted(event);
        break;
      case "stageCompleted": {
        const stage = this.#stages.get(event.stageId);
        if (stage !== undefined) stage.active = false;
        evictFinished(this.#stages, (each) => !each.active);
        break;
      }
      case "taskStart":
        this.#count(event.stageId, event.executorId, 1);
        break;
      case "taskEnd":
        this.#taskEnded(event);
        break;
      case "executorAdded": {
        const { executorId, host, slots } = event;
        this.#executors.set(executorId, { executorId, host, slots, numRunningTasks: 0, memoryUsedBytes: 0 });
        break;
      }
      case "executorRemoved":
        this.#executors.delete(event.executorId);
        break;
      case "executorStatus": {
        const executor = this.#executors.get(event.executorId);
        if (executor !== undefined) executor.memoryUsedBytes = event.memoryUsedBytes;
        break;
      }
    }
  }

  /**
   * Returns the ids of a group's running and finished jobs. If `group` is omitted, returns the jobs that have no group.
   */
  getJobIdsForGroup(group?: string): number[] {
    return Array.from(this.#jobs.values()).flatMap((job) => (job.group === group ? job.jobId : []));
  }

  /** Returns the ids of the running jobs. */
  getActiveJobIds(): number[] {
    return Array.from(this.#jobs.values()).flatMap((job) => (job.status === "running" ? job.jobId : []));
  }

  /** Returns the ids of the running stages. */
  getActiveStageIds(): number[] {
    return Array.from(this.#stages.values()).flatMap((stage) => (stage.active ? stage.stageId : []));
  }

  /** Returns information about a job, or undefined if the job is unknown or no longer retained. */
  getJobInfo(jobId: number): JobInfo | undefined {
    const job = this.#jobs.get(jobId);
    return job === undefined
      ? undefined
      : { jobId, stageIds: [...job.stageIds], status: job.status, description: job.description };
  }

  /** Returns information about a stage, or undefined if the stage is unknown or no longer retained. */
  getStageInfo(stageId: number): StageInfo | undefined {
    const stage = this.#stages.get(stageId);
    if (stage === undefined) return undefined;
    const { active: _active, ...info } = stage;
    return info;
  }

  /** Returns the current executors and their load. */
  getExecutorInfos(): ExecutorInfo[] {
    return Array.from(this.#executors.values(), (executor) => ({ ...executor }));
  }

  #stageSubmitted(event: Extract<VolleyEvent, { kind: "stageSubmitted" }>): void {
    this.#stages.set(event.stageId, {
      stageId: event.stageId,
      currentAttemptId: event.run - 1,
      name: event.name,
      numTasks: event.tasks,
      numActiveTasks: 0,
      numCompletedTasks: 0,
      numFailedTasks: 0,
      submissionTime: event.timeMs,
      active: true,
    });
  }

  #taskEnded(event: Extract<VolleyEvent, { kind: "taskEnd" }>): void {
    this.#count(event.stageId, event.executorId, -1);
    const stage = this.#stages.get(event.stageId);
    if (stage === undefined) return;
    if (event.outcome === "succeeded") stage.numCompletedTasks++;
    else if (event.outcome === "failed" || event.outcome === "lost") stage.numFailedTasks++;
  }

  #count(stageId: number, executorId: string, by: number): void {
    const stage = this.#stages.get(stageId);
    if (stage !== undefined) stage.numActiveTasks = Math.max(0, stage.numActiveTasks + by);
    const executor = this.#executors.get(executorId);
    if (executor !== undefined) executor.numRunningTasks = Math.max(0, executor.numRunningTasks + by);
  }
}

rejectSurplusArguments(StatusTracker);
