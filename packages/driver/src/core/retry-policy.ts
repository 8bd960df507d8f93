/** Decides how to handle a task failure, using the error table and what the executor says of it. */

import { type ErrorCode, errorDefinition, type Failure, isUserError } from "@volley/engine/lib/errors.js";
import type { TaskDescription } from "./events.js";
import { LOSS_REASONS, type LossReason } from "./events.js";
import type { Executor } from "./executors.js";

type ExecutorName = Pick<Executor, "executorId" | "host">;

export type Verdict =
  /**
   * The task could not read a map output. The output is treated as lost, and the failure does not count against the
   * task.
   */
  | "fetchFailed"
  /** The failure counts against the partition, which is retried until it reaches the failure limit. */
  | "retry"
  /** A retry on the same host would fail in the same way, but another host has its own files, packages and permissions. */
  | "retryElsewhere"
  /** A retry would fail in the same way. */
  | "failJob";

/** The errors that are not retried on one host, but that a missing mount, package, route or role can cause on just that one. */
const DEPENDS_ON_HOST: ReadonlySet<ErrorCode> = new Set([
  "FILE_NOT_FOUND",
  "PACKAGE_UNAVAILABLE",
  "DRIVER_UNREACHABLE",
  "TLS_REFUSED",
  "UNAUTHORIZED",
]);

export function classifyFailure(failure: Failure, failsOnUserError = false): Verdict {
  if (failure.fetch !== undefined) return "fetchFailed";
  // Kills requested by the driver never get here, so the executor is shutting down. Count the failure to avoid endless
  // retries.
  if (failure.code === "CANCELLED") return "retry";
  if (failure.details.isHostFault === true) return "retry";
  if (failure.details.isPermanent === true) return "failJob";
  if (failsOnUserError && isUserError(failure)) return "failJob";
  if (errorDefinition(failure.code).retry) return "retry";
  return DEPENDS_ON_HOST.has(failure.code) ? "retryElsewhere" : "failJob";
}

/**
 * Whether an executor loss counts as a task failure. It does not if the task had not started or if Volley stopped the
 * executor.
 */
export function isCharged(reason: LossReason, hadStarted: boolean): boolean {
  return LOSS_REASONS[reason].charged && hadStarted;
}

/** Adds the task's stage, partition, attempt and executor to the failure, unless the executor already set them, and its host. */
export function withTaskDetails(failure: Failure, task: TaskDescription, { executorId, host }: ExecutorName): Failure {
  const { stageId, partition, attempt } = task;
  return {
    ...failure,
    details: { stageId, partition, attempt, executorId, ...withoutUndefined(failure.details), host },
  };
}

/** Builds the failure for a task whose executor was lost. */
export function lossFailure(
  task: TaskDescription,
  executor: ExecutorName,
  reason: LossReason,
  detail: string,
): Failure {
  const text = `executor ${executor.executorId} was lost (${LOSS_REASONS[reason].doc})${detail === "" ? "" : `: ${detail}`}`;
  return withTaskDetails({ code: "EXECUTOR_LOST", message: text, details: {} }, task, executor);
}

/** Builds the job failure for a partition that reached the failure limit. */
export function exhausted(failure: Failure, failures: number): Failure {
  if (failure.code !== "EXECUTOR_LOST") return failure;
  const { partition, stageId } = failure.details;
  return {
    ...failure,
    message: `partition ${partition} of stage ${stageId} failed ${failures} times; the last time ${failure.message}`,
  };
}

function withoutUndefined<T extends object>(object: T): Partial<T> {
  return Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as Partial<T>;
}
