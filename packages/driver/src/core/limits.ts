/**
 * The scheduler's limits and their rationale (architecture, D12). Times are milliseconds on the monotonic clock passed
 * in with `tick`.
 */

export interface PoolLimits {
  /** How jobs within the pool share its slots. */
  readonly mode: "FIFO" | "FAIR";
  /** Share relative to other pools; 1 or more. */
  readonly weight: number;
  /** Slots this pool gets before weights count; 0 or more. */
  readonly minShare: number;
}

export interface CoreLimits {
  /**
   * Failed attempts of one partition before its job fails (Spark's task.maxFailures). A flaky machine costs one or two
   * attempts, while a bug quickly uses all four.
   */
  readonly taskFailuresMax: number;
  /** Whether an error of the user's function fails its job without a retry, unless the job belongs to a stream. */
  readonly failsOnUserError?: boolean;
  /** Whether all executors have the same size and are started by the driver, so that no others can join. */
  readonly hasKnownCapacity?: boolean;
  /**
   * Executor losses per partition that do not count as task failures. Such losses are rare, so a partition that reaches
   * this limit is probably killing executors itself, hidden by a supervisor that restarts them immediately.
   */
  readonly unchargedLossesMax: number;
  /**
   * Stage runs that may end in fetch failures without progress in between (Spark's stage.maxConsecutiveAttempts). Prevents an
   * unreadable shuffle from being recomputed forever.
   */
  readonly stageFetchFailuresMax: number;
  /** The delays before the retries of a task whose function threw, in a stage that has had a success. The last one repeats. */
  readonly userErrorDelaysMs: readonly number[];
  /** How long an attempt may run. Undefined if there is no limit. */
  readonly taskTimeoutMs?: number | undefined;
  /**
   * Time without a heartbeat before an executor is declared lost. The default is five missed 3 s heartbeats, longer
   * than any observed GC pause.
   */
  readonly heartbeatTimeoutMs: number;
  /**
   * Tasks assigned per slot. With 2, the next task is already queued while one runs, so the slot does not idle for a
   * round trip.
   */
  readonly prefetchFactor: number;
  /**
   * Target amount of queued work per slot in milliseconds, estimated from recent run times, so that many short tasks
   * are sent in one request. Should be many round trips. With 0, only `prefetchFactor` applies.
   */
  readonly queueTargetMs: number;
  /** Maximum queued tasks per slot, however short they are, because one slow task delays all tasks queued after it. */
  readonly queuePerSlotMax: number;
  /**
   * How long a stage waits for the executors that hold its blocks while others are idle. Roughly the time to transfer a
   * block of a few MiB.
   */
  readonly localityWaitMs: number;
  /**
   * Among the executors of the hosts that retry-hosts.ts allows, a failed partition is retried on a different one, unless
   * none becomes free within this time.
   */
  readonly retryElsewhereMs: number;
  readonly speculation: SpeculationLimits;
  /** Undefined if the number of executors is fixed. */
  readonly allocation?: AllocationLimits | undefined;
  /** Jobs fail after this long without any executor, instead of waiting forever. */
  readonly noExecutorsMs: number;
  /** Takes the place of `noExecutorsMs` for a job whose executors have not started, but do not keep failing. */
  readonly pendingExecutorsMs?: number | undefined;
  /**
   * The initial target number of executors. The runtime starts the first ones. 0 means that executors
   * are managed externally.
   */
  readonly localExecutors: number;
  /**
   * Executor replacements that may fail in a row, without a successful task. Beyond this, something is killing executors
   * as fast as they start, so further requests back off and the jobs that have waited for all of them fail.
   */
  readonly replacementsMax: number;
  /** The back-off ends when no executor has failed for this long. */
  readonly replacementWindowMs: number;
  /** Whether jobs fail after `replacementsMax` failures without also waiting for `noExecutorsMs`. */
  readonly failsJobsEarly: boolean;
  /** A requested executor that has not registered within this time counts as a failed start. */
  readonly startTimeoutMs: number;
  /** Delay before the next request after a failed start, to avoid a fork loop on a broken machine. */
  readonly startBackoffMs: number;
  /**
   * An executor is excluded after this many partitions fail on it and then succeed elsewhere, and a host after this many
   * have failed by its own disk or files. Fewer could be chance.
   */
  readonly blamesToExclude: number;
  /**
   * An executor is excluded after this many fetch failures as reader or source. Each costs a stage run and four abort
   * the job, so the default is two.
   */
  readonly fetchStrikesToExclude: number;
  /**
   * How long an exclusion lasts: long enough for a full disk to be noticed, but short enough not to waste a healthy
   * executor.
   */
  readonly excludeMs: number;
  /** Maximum fraction of executors excluded at once. If more are failing, the cause is probably elsewhere. */
  readonly excludedShareMax: number;
  /**
   * Extra time after a decommissioning executor's deadline, which allows for a slow request and for the process to
   * exit.
   */
  readonly decommissionSlackMs: number;
  /** Delay before the next launch on an executor after a launch request could not be delivered. */
  readonly launchBackoffMs: number;
  /**
   * Consecutive undelivered or lost launches after which an executor is declared lost, even if it still sends
   * heartbeats.
   */
  readonly launchFailuresMax: number;
  /**
   * A task that heartbeats do not list for this long is rerun, because its launch or its completion report was lost.
   * Allows for three heartbeats and a slow request.
   */
  readonly missingTaskMs: number;
  /**
   * If a killed task is still running after this time, its executor is terminated. Cancellation escalates from a flag
   * to terminate to SIGKILL, for which D8 allows 5 s and 1 s.
   */
  readonly killGraceMs: number;
  /** The kill request is resent after this time if the task is still running, in case the first request was lost. */
  readonly killRepeatMs: number;
  readonly schedulingMode: "FIFO" | "FAIR";
  /** Pool settings by name, for FAIR mode. Unlisted pools use `DEFAULT_POOL`. */
  readonly pools: Readonly<Record<string, PoolLimits>>;
}

export interface AllocationLimits {
  readonly minExecutors: number;
  readonly maxExecutors: number;
  readonly slotsPerExecutor: number;
  /** How long tasks must have been waiting before each increase (Spark's schedulerBacklogTimeout). */
  readonly backlogMs: number;
  /** How long an executor must have been without tasks before it is released. */
  readonly idleTimeoutMs: number;
  /** How long a released executor has to migrate its blocks. */
  readonly decommissionMs: number;
}

export interface SpeculationLimits {
  readonly enabled: boolean;
  /** Fraction of a stage's tasks that must succeed before speculation starts. */
  readonly quantile: number;
  /** A task is slow once it has run this many times longer than the median. */
  readonly multiplier: number;
  /** Tasks that have run for less than this are never speculated. */
  readonly minMs: number;
  /** How often to check for slow tasks. This delay is negligible compared with `minMs`. */
  readonly intervalMs: number;
}

export const DEFAULT_POOL: PoolLimits = Object.freeze({ mode: "FIFO", weight: 1, minShare: 0 });

export const DEFAULT_LIMITS: CoreLimits = Object.freeze({
  taskFailuresMax: 4,
  unchargedLossesMax: 16,
  stageFetchFailuresMax: 4,
  userErrorDelaysMs: Object.freeze([]),
  heartbeatTimeoutMs: 15_000,
  prefetchFactor: 2,
  queueTargetMs: 0,
  queuePerSlotMax: 16,
  localityWaitMs: 300,
  retryElsewhereMs: 1_000,
  speculation: Object.freeze({ enabled: true, quantile: 0.75, multiplier: 1.5, minMs: 1_000, intervalMs: 100 }),
  noExecutorsMs: 60_000,
  localExecutors: 0,
  replacementsMax: 12,
  replacementWindowMs: 60_000,
  failsJobsEarly: true,
  startTimeoutMs: 30_000,
  startBackoffMs: 1_000,
  blamesToExclude: 3,
  fetchStrikesToExclude: 2,
  excludeMs: 60_000,
  excludedShareMax: 0.5,
  decommissionSlackMs: 5_000,
  launchBackoffMs: 500,
  launchFailuresMax: 4,
  missingTaskMs: 10_000,
  killGraceMs: 10_000,
  killRepeatMs: 2_000,
  schedulingMode: "FIFO",
  pools: Object.freeze({}),
});

/** The number of recent transitions kept for assertion messages, enough to show how an object reached its state. */
export const HISTORY_SIZE = 4096;

/**
 * The number of fenced incarnations remembered in order to reject late registrations. Far more than an application
 * normally loses.
 */
export const FENCED_MAX = 10_000;

/** The maximum number of queued retries scanned for one that did not fail on the current executor. */
export const RETRY_SCAN_MAX = 16;
