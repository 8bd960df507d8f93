import { fileNameOf } from "@volley/engine/lib/call-sites/call-site.js";
import type { Failure, VolleyError } from "@volley/engine/lib/errors.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { CoreNotification } from "../core/events.js";
import { reportOf } from "../errors/print-failure.js";
import type { EventBody } from "../observe/events.js";
import type { PendingTaskOutput } from "./task-end.js";

/** Driver state that supplements the scheduler's notifications. */
export interface NotificationContext {
  /** Returns the run time and metrics that the executor reported for a task that has just ended. */
  readonly measured: (taskId: number) => PendingTaskOutput | undefined;
  readonly stage: (
    stageId: number,
    jobIds: readonly number[],
  ) => Pick<PlannedStage, "name" | "shuffleId" | "callsFunctions"> | undefined;
  readonly job: (jobId: number) =>
    | {
        readonly description: string;
        readonly stageIds: readonly number[];
        readonly group: string | undefined;
        readonly tags: readonly string[];
        readonly computationId?: number | undefined;
      }
    | undefined;
  /** Returns the error that a job rejects with if this failure ends it. */
  readonly errorOf: (jobId: number, failure: Failure) => VolleyError | undefined;
  readonly executor: (
    executorId: string,
  ) => { readonly host: string; readonly slots: number; readonly memoryBytes: number } | undefined;
}

/** The member of the union that has `K` among its kinds. */
type NotificationOf<K extends CoreNotification["kind"], N = CoreNotification> = N extends { readonly kind: infer M }
  ? K extends M
    ? N
    : never
  : never;
type JobNotification = NotificationOf<"jobStarted">;
type StageNotification = NotificationOf<"stageStarted">;
type TaskEndNotification = NotificationOf<"taskEnded">;

/** Converts a scheduler notification to an event log entry. Returns undefined if the notification is not logged. */
export function eventOfNotification(
  notification: CoreNotification,
  context: NotificationContext,
): EventBody | undefined {
  switch (notification.kind) {
    case "jobStarted":
      return jobStart(notification, context);
    case "jobEnded":
      return jobEnd(notification, context);
    case "stageStarted":
      return stageSubmitted(notification, context);
    case "stageEnded":
      return stageCompleted(notification);
    case "stageSkipped":
      return {
        kind: "stageSkipped",
        stageId: notification.stageId,
        tasks: notification.tasks,
        jobIds: [...notification.jobIds],
      };
    case "taskStarted":
      return { kind: "taskStart", ...notification.task, executorId: notification.executorId };
    case "taskEnded":
      return taskEnd(notification, context);
    case "executorAdded":
      return executorAdded(notification.executorId, context);
    case "executorExcluded":
      return { kind: "executorExcluded", executorId: notification.executorId };
    case "hostUnreachable":
    case "hostFaulty":
    case "otherPlatform":
      return { kind: "log", level: "warn", code: "CLUSTER_PROBLEM", message: notification.message };
    case "executorDecommissioning":
      return { kind: "executorDecommissioning", executorId: notification.executorId };
    case "executorRemoved":
      return {
        kind: "executorRemoved",
        executorId: notification.executorId,
        reason: notification.reason,
        detail: notification.detail,
      };
    case "mapOutputLost":
      return {
        kind: "mapOutputLost",
        shuffleId: notification.shuffleId,
        mapPartitions: [...notification.mapPartitions],
        isNeeded: notification.isNeeded,
      };
  }
}

function jobStart({ jobId }: JobNotification, context: NotificationContext): EventBody | undefined {
  const job = context.job(jobId);
  if (job === undefined) return undefined;
  const { description, stageIds, group, tags, computationId } = job;
  return {
    kind: "jobStart",
    jobId,
    description,
    stageIds: [...stageIds],
    ...(group === undefined ? {} : { group }),
    tags: [...tags],
    ...(computationId === undefined ? {} : { computationId }),
  };
}

function jobEnd({ jobId, failure }: JobNotification, context: NotificationContext): EventBody {
  if (failure === undefined) return { kind: "jobEnd", jobId, outcome: "succeeded" };
  const { code, message } = failure;
  const outcome = code === "CANCELLED" ? "cancelled" : "failed";
  const error = context.errorOf(jobId, failure);
  return { kind: "jobEnd", jobId, outcome, code, message, report: error && reportOf(error) };
}

function stageSubmitted({ stageId, run, tasks, jobIds }: StageNotification, context: NotificationContext): EventBody {
  const { name = "", shuffleId, callsFunctions } = context.stage(stageId, jobIds) ?? {};
  return {
    kind: "stageSubmitted",
    stageId,
    run,
    name,
    tasks,
    jobIds: [...jobIds],
    ...(shuffleId === undefined ? {} : { shuffleId }),
    ...(callsFunctions === true && { callsFunctions }),
  };
}

function stageCompleted({ stageId, run, failure }: StageNotification): EventBody {
  const message = failure === undefined ? {} : { message: failure.message };
  return { kind: "stageCompleted", stageId, run, outcome: failure === undefined ? "succeeded" : "failed", ...message };
}

function taskEnd({ task, executorId, outcome, failure }: TaskEndNotification, context: NotificationContext): EventBody {
  const { runMs = 0, metrics = {}, frequentKey } = context.measured(task.taskId) ?? {};
  const place = failure && outcome === "failed" ? context.errorOf(task.jobId, failure)?.details.place : undefined;
  const why = {
    ...(failure && { code: failure.code, message: failure.message }),
    ...(place && { place: `${fileNameOf(place.file)}:${place.line}` }),
  };
  return { kind: "taskEnd", ...task, executorId, outcome, runMs, metrics, ...why, ...(frequentKey && { frequentKey }) };
}

function executorAdded(executorId: string, context: NotificationContext): EventBody {
  const { host = "", slots = 0, memoryBytes = 0 } = context.executor(executorId) ?? {};
  return { kind: "executorAdded", executorId, host, slots, memoryBytes };
}
