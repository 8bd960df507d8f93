import { ROW_GRACE_MS } from "@volley/engine/runtime/task/task-spec.js";
import { isLocalMaster, type Master } from "../config/master.js";
import type { ResolvedOptions } from "../config/options.js";
import type { AllocationLimits, CoreLimits } from "../core/limits.js";
import { DEFAULT_LIMITS } from "../core/limits.js";

/**
 * The delay before a local executor that failed to start is retried is short, so that a broken
 * installation is detected in seconds.
 */
const LOCAL_START_BACKOFF_MS = 200;
/** Long enough for an executor to report short tasks in batches, without its slots running out of work meanwhile. */
const QUEUE_TARGET_MS = 100;
/** A cloud takes several minutes to start a node and to pull an image onto it. */
const ADD_NODES_MS = 600_000;
/** Half a minute in all, in which a database can restart. Someone usually watches a local job, so it does not wait. */
const USER_ERROR_DELAYS_MS = [1_000, 5_000, 25_000];
/** Spark's defaults for dynamic allocation. */
const BACKLOG_MS = 1_000;
const IDLE_TIMEOUT_MS = 60_000;

/** Derives the scheduler's limits from the options. */
export function coreLimits(options: ResolvedOptions, master: Master): Partial<CoreLimits> {
  const isLocal = isLocalMaster(master);
  const canAddNodes = master.kind === "kubernetes" || master.kind === "spark";
  const executors = initialExecutors(options, master);
  return {
    queueTargetMs: QUEUE_TARGET_MS,
    taskFailuresMax: options.maxTaskAttempts ?? DEFAULT_LIMITS.taskFailuresMax,
    failsOnUserError: isLocal && options.maxTaskAttempts === undefined,
    hasKnownCapacity: isLocal,
    // A run reveals the losses of one executor, and a deleted temporary directory affects all local executors.
    stageFetchFailuresMax:
      options.maxStageAttempts ?? Math.max(DEFAULT_LIMITS.stageFetchFailuresMax, isLocal ? executors + 1 : 0),
    userErrorDelaysMs: isLocal ? [] : USER_ERROR_DELAYS_MS,
    taskTimeoutMs: options.taskTimeoutMs,
    killGraceMs: DEFAULT_LIMITS.killGraceMs + (options.stopTimeoutMs ?? ROW_GRACE_MS),
    heartbeatTimeoutMs: options.executorLossTimeoutMs,
    noExecutorsMs: options.noExecutorsTimeoutMs ?? DEFAULT_LIMITS.noExecutorsMs,
    pendingExecutorsMs: options.noExecutorsTimeoutMs ?? (canAddNodes ? ADD_NODES_MS : undefined),
    schedulingMode: options.schedulingMode,
    speculation: { ...DEFAULT_LIMITS.speculation, enabled: options.speculation },
    startBackoffMs: isLocal ? LOCAL_START_BACKOFF_MS : DEFAULT_LIMITS.startBackoffMs,
    // An outage of a cluster's manager or network makes every start fail quickly, and then ends.
    failsJobsEarly: isLocal,
    // A cluster may queue a request for any length of time, and its manager reports the requests that fail.
    startTimeoutMs: isLocal ? DEFAULT_LIMITS.startTimeoutMs : Number.POSITIVE_INFINITY,
    localExecutors: executors,
    allocation: allocationLimits(options, master),
  };
}

/** Returns the number of executors to request at startup. */
export function initialExecutors(options: ResolvedOptions, master: Master): number {
  if (master.kind === "local") return 1;
  if (master.kind === "external") return 0;
  const requested = master.kind === "local-cluster" ? master.executors : options.executors;
  const { minExecutors = 0, maxExecutors = Number.POSITIVE_INFINITY } = options.dynamicAllocation ?? {};
  return Math.min(maxExecutors, Math.max(minExecutors, requested));
}

function allocationLimits(options: ResolvedOptions, master: Master): AllocationLimits | undefined {
  const { dynamicAllocation: given } = options;
  if (given === undefined || master.kind === "local" || master.kind === "external") return undefined;
  return {
    minExecutors: given.minExecutors ?? 0,
    maxExecutors: given.maxExecutors ?? initialExecutors(options, master),
    slotsPerExecutor: master.kind === "local-cluster" ? master.slots : options.executorCores,
    backlogMs: BACKLOG_MS,
    idleTimeoutMs: given.idleTimeoutMs ?? IDLE_TIMEOUT_MS,
    decommissionMs: options.decommissionTimeoutMs,
  };
}

/** A debugger may hold any thread for any time, and must not make the scheduler fail or repeat its work. */
export const DEBUGGING_LIMITS: Partial<CoreLimits> = {
  heartbeatTimeoutMs: Number.POSITIVE_INFINITY,
  taskTimeoutMs: undefined,
  missingTaskMs: Number.POSITIVE_INFINITY,
  noExecutorsMs: Number.POSITIVE_INFINITY,
  startTimeoutMs: Number.POSITIVE_INFINITY,
};
