/** Tracks the running jobs, their stages and how each job ends. */

import { withOriginalPlace } from "@volley/capture/warnings/watched-variables.js";
import type { Failure, UserPlace, VolleyError } from "@volley/engine/lib/errors.js";
import { conditionError, type WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { CoreEvent, TaskDescription } from "../core/events.js";
import { failureReport } from "../errors/failure-report.js";
import { cancelledError, resultTooLarge } from "../errors/job-errors.js";
import type { RunningJob } from "./running-job.js";

export interface JobTableHost {
  post(event: CoreEvent): void;
  /** No running job uses the program under this key any more. */
  stageUnused(stageKey: number): void;
  jobFailed(jobId: number, error: VolleyError): void;
  readonly maxResultBytes: number;
  readonly mapLocation: ((place: UserPlace) => UserPlace) | undefined;
}

export interface JobLabel {
  readonly jobId: number;
  readonly group: string | undefined;
  readonly tags: readonly string[];
}

export class JobTable {
  readonly #host: JobTableHost;
  readonly #jobs = new Map<number, RunningJob>();
  /** The number of running jobs that use each stage program, by stage key. */
  readonly #stageKeyUsers = new Map<number, number>();

  constructor(host: JobTableHost) {
    this.#host = host;
  }

  get isEmpty(): boolean {
    return this.#jobs.size === 0;
  }

  get(jobId: number): RunningJob | undefined {
    return this.#jobs.get(jobId);
  }

  all(): readonly RunningJob[] {
    return [...this.#jobs.values()];
  }

  add(job: RunningJob): void {
    this.#jobs.set(job.jobId, job);
    for (const { spec } of job.plan.stages)
      this.#stageKeyUsers.set(spec.stageKey, (this.#stageKeyUsers.get(spec.stageKey) ?? 0) + 1);
  }

  stage(stageId: number, jobIds: readonly number[]): PlannedStage | undefined {
    for (const jobId of jobIds) {
      const stage = this.#jobs.get(jobId)?.stage(stageId);
      if (stage !== undefined) return stage;
    }
    // A stage that jobs share may have been submitted by one that has ended.
    for (const job of this.#jobs.values()) {
      const stage = job.stage(stageId);
      if (stage !== undefined) return stage;
    }
    return undefined;
  }

  /**
   * Returns the job waiting for this task's result, or undefined for map tasks and for jobs that are being cancelled.
   */
  jobOfResult(order: TaskDescription | undefined): RunningJob | undefined {
    const job = order === undefined ? undefined : this.#jobs.get(order.jobId);
    return job?.resultStage.stageId === order?.stageId && job?.cancellationError === undefined ? job : undefined;
  }

  /** Adds to a job's result size. If that exceeds the limit, cancels the job and returns false. */
  countResult(job: RunningJob, bytes: number): boolean {
    job.resultBytes += bytes;
    if (job.resultBytes <= this.#host.maxResultBytes) return true;
    this.cancel(job, resultTooLarge(job.plan, job.resultBytes, this.#host.maxResultBytes));
    return false;
  }

  /** Asks the core to cancel a job, which then rejects with `error`. */
  cancel(job: RunningJob, error: VolleyError): void {
    if (job.cancellationError !== undefined) return;
    job.cancellationError = error;
    this.#host.post({ type: "jobCancelled", jobId: job.jobId, reason: error.message });
  }

  cancelWhere(matches: (job: JobLabel) => boolean, reason: string): void {
    for (const job of this.all()) {
      const { group, tags } = job.options;
      if (matches({ jobId: job.jobId, group, tags })) this.cancel(job, cancelledError(job.plan, reason));
    }
  }

  /** Cancels the jobs that read an RDD. */
  cancelReaders(rddId: number, { code, message, details }: VolleyError): void {
    for (const job of this.all()) {
      if (!job.plan.stages.some((stage) => stage.rddIds.includes(rddId))) continue;
      this.cancel(
        job,
        failureReport(
          { code, message, details },
          { action: job.plan.description, mapLocation: this.#host.mapLocation },
        ),
      );
    }
  }

  failed(jobId: number, failure: Failure): void {
    this.end(this.#jobs.get(jobId), this.errorOf(jobId, failure));
  }

  /** Returns the error that a failing job rejects with, or undefined if the job has already ended. */
  errorOf(jobId: number, failure: Failure): VolleyError | undefined {
    const job = this.#jobs.get(jobId);
    if (job === undefined) return undefined;
    const { stageId, warning, site } = failure.details;
    // A condition has the same error, whether a task has stopped at it or has reported it at its end.
    if (warning !== undefined && site === undefined)
      return job.cancellationError ?? conditionError(warning as WarningCode, withOriginalPlace(failure.message));
    const stage = stageId === undefined ? undefined : job.stage(stageId);
    return (
      job.cancellationError ??
      failureReport(failure, {
        action: job.plan.description,
        stage,
        isInStream: job.options.isInStream,
        mapLocation: this.#host.mapLocation,
      })
    );
  }

  /** Settles a job. It succeeds unless `error` is given or the job was cancelled. */
  end(job: RunningJob | undefined, error?: VolleyError): void {
    if (job === undefined || !this.#jobs.delete(job.jobId)) return;
    for (const { spec } of job.plan.stages) {
      const users = (this.#stageKeyUsers.get(spec.stageKey) ?? 0) - 1;
      if (users > 0) {
        this.#stageKeyUsers.set(spec.stageKey, users);
      } else {
        this.#stageKeyUsers.delete(spec.stageKey);
        this.#host.stageUnused(spec.stageKey);
      }
    }
    const reason = error ?? job.cancellationError;
    if (reason === undefined) return job.succeed();
    this.#host.jobFailed(job.jobId, reason);
    job.fail(reason);
  }
}
