/**
 * The input events and output instructions of the scheduler core. The core is a pure state machine (architecture, D4):
 * `core.step(event)` returns instructions, and the runtime (`driver.ts`) executes them and feeds the results back. The
 * core uses no clock, randomness or I/O. Time is passed in with `tick`, in monotonic milliseconds.
 */

import type { Failure } from "@volley/engine/lib/errors.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import type { MapOutputData } from "./map-outputs.js";

/** The core's view of a stage: ids and dependencies. The runtime holds the stage's programs and inputs. */
export interface StageShape {
  /**
   * Unique within the application. Two plans may assign different ids to the stage of one shuffle. While both jobs are
   * active, the core runs the stage once, under the older job's id.
   */
  readonly stageId: number;
  /**
   * Set on map stages. Each shuffle is written by one stage, which jobs may share. Existing outputs are not recomputed.
   */
  readonly shuffleId?: number;
  /** Shuffles this stage reads. */
  readonly parentShuffleIds: readonly number[];
  /** The partitions to compute. A result stage may need only some (as in `take`); a map stage needs all of them. */
  readonly partitions: readonly number[];
  /**
   * Locality information for each of `partitions` (0 to n - 1 for map stages). `cachedBlocks` returns the names of RDD
   * blocks, most downstream first, and `hosts` returns the hosts that store the input file.
   */
  readonly cachedBlocks: (partition: number) => readonly string[];
  readonly hosts?: (partition: number) => readonly string[];
  /** Persisted RDDs whose partitions this stage's tasks compute from shuffle input. */
  readonly cachedRddIds?: () => readonly number[];
  /** Barrier stages start all tasks at once or none. */
  readonly barrier?: boolean;
}

export interface JobShape {
  readonly jobId: number;
  /**
   * In topological order, parents first. Includes the map stage of every shuffle that is read, even if the shuffle is
   * already written. The last stage is the result stage, or a map stage if only its output is needed.
   */
  readonly stages: readonly StageShape[];
  readonly pool: string;
  readonly group?: string | undefined;
  readonly tags: readonly string[];
  readonly description?: string | undefined;
  /**
   * Whether the job's results have irreversible effects (foreach, results shown early). They are delivered only once,
   * even if the rows they were computed from change.
   */
  readonly isFinal?: boolean | undefined;
  /** Whether a streaming query runs the job. Nobody watches it, and its sinks expect that a batch can be repeated. */
  readonly isInStream?: boolean | undefined;
}

/** The reasons why an executor can be lost. `charged` is whether the loss counts as a failure of its running tasks. */
export const LOSS_REASONS = {
  exited: { charged: true, doc: "its process exited on its own (user code, out of memory, a signal)" },
  outOfMemory: { charged: true, doc: "its process ran out of memory" },
  silent: { charged: true, doc: "no heartbeat for too long" },
  stopped: { charged: false, doc: "Volley stopped it" },
  decommissioned: { charged: false, doc: "it was decommissioned" },
  replaced: { charged: false, doc: "another incarnation registered under its id" },
  hostLost: { charged: false, doc: "its host became unreachable" },
} as const;
export type LossReason = keyof typeof LOSS_REASONS;

export type CoreEvent =
  | { readonly type: "jobSubmitted"; readonly job: JobShape }
  | { readonly type: "jobCancelled"; readonly jobId: number; readonly reason: string }
  | {
      readonly type: "executorRegistered";
      readonly executorId: string;
      readonly incarnation: string;
      readonly slots: number;
      readonly host: string;
      readonly now: number;
    }
  | {
      readonly type: "executorLost";
      readonly executorId: string;
      readonly incarnation: string;
      readonly reason: LossReason;
      readonly detail: string;
      /** The executor's crash report, which describes its memory usage. */
      readonly crashReport?: CrashReport | undefined;
      readonly now: number;
    }
  /**
   * The executor takes no new tasks, migrates its blocks and shuts down after `graceMs`. Its exit is reported as a
   * normal `executorLost`.
   */
  | {
      readonly type: "executorDecommissioning";
      readonly executorId: string;
      readonly incarnation: string;
      readonly graceMs: number;
      readonly now: number;
    }
  /** A decommissioning executor has finished migrating a map output to another executor. */
  | {
      readonly type: "mapOutputMoved";
      readonly executorId: string;
      readonly incarnation: string;
      readonly shuffleId: number;
      readonly mapPartition: number;
      readonly attempt: number;
      readonly toExecutorId: string;
    }
  /**
   * `runningTaskIds` lists all tasks that the executor received and has not reported as ended, including queued ones.
   * Task ends from the same report must be delivered first.
   */
  | {
      readonly type: "heartbeat";
      readonly executorId: string;
      readonly incarnation: string;
      readonly runningTaskIds: readonly number[];
      readonly now: number;
    }
  /**
   * Send this only once the result has been fetched, because an accepted result that cannot be fetched would be lost.
   * If the fetch fails, send `taskFailed` with BLOCK_LOST.
   */
  | {
      readonly type: "taskSucceeded";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskId: number;
      /** Set for map tasks. */
      readonly mapOutput?: MapOutputData | undefined;
      readonly runMs: number;
      readonly now: number;
    }
  | {
      readonly type: "taskFailed";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskId: number;
      readonly failure: Failure;
      readonly now: number;
    }
  | {
      readonly type: "taskKilled";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskId: number;
      readonly now: number;
    }
  /** The answer to `inspectTask`. `position` is undefined if the executor could not tell where the task is. */
  | {
      readonly type: "taskInspected";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskId: number;
      readonly position: Omit<Failure, "code"> | undefined;
    }
  | {
      readonly type: "blockChanged";
      readonly executorId: string;
      readonly incarnation: string;
      readonly block: string;
      readonly where: "memory" | "disk" | "gone";
      readonly bytes: number;
    }
  /**
   * The shuffle or RDD is no longer referenced, or was unpersisted. It is removed from the driver and all executors.
   */
  | { readonly type: "shuffleReleased"; readonly shuffleId: number }
  | { readonly type: "rddReleased"; readonly rddId: number }
  /**
   * The shuffle's functions have changed, and no job uses it. Its outputs are removed, but its attempt numbers and versions
   * go on, so that executors cannot mistake an old output for a new one.
   */
  | { readonly type: "shuffleDiscarded"; readonly shuffleId: number }
  /** The RDD's lineage was truncated by a local checkpoint, so its cached partitions are the only copy. */
  | { readonly type: "rddCut"; readonly rddId: number }
  /** The runtime could not deliver a launch request, so its tasks did not start. */
  | {
      readonly type: "launchFailed";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskIds: readonly number[];
      /** The cause, if known. */
      readonly detail?: string | undefined;
      readonly now: number;
    }
  | { readonly type: "executorStartFailed"; readonly detail: string; readonly now: number }
  /** The cluster manager explains why a requested executor has not started yet. */
  | { readonly type: "executorPending"; readonly detail: string }
  /** Local masters only: changes the target number of executors by `change`, which may be negative. */
  | { readonly type: "executorsRequested"; readonly change: number; readonly now: number }
  /**
   * Several events from one report. Tasks are assigned after all of them are applied, so each executor gets a single
   * launch request.
   */
  | { readonly type: "batch"; readonly events: readonly CoreEvent[] }
  | { readonly type: "tick"; readonly now: number };

export interface TaskDescription {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly partition: number;
  /**
   * 0 for the partition's first attempt in this stage. For map stages, attempts are numbered per shuffle, across jobs.
   */
  readonly attempt: number;
  readonly speculative: boolean;
  /**
   * For a recomputed map partition, the spill points of the previous output. Repeating them reproduces the same output.
   */
  readonly spills?: readonly number[] | undefined;
}

export type Instruction =
  | {
      readonly type: "launch";
      readonly executorId: string;
      readonly incarnation: string;
      readonly tasks: readonly TaskDescription[];
    }
  | {
      readonly type: "kill";
      readonly executorId: string;
      readonly incarnation: string;
      readonly taskIds: readonly number[];
      readonly reason: string;
    }
  /** Asks where an overdue task is, before it is killed. The runtime must answer with `taskInspected`. */
  | { readonly type: "inspectTask"; readonly executorId: string; readonly incarnation: string; readonly taskId: number }
  /**
   * Accepts an attempt: its result is delivered to the job, its accumulator updates are applied, and its output file
   * may be committed. Emitted once per (stage, partition, run); `run` is incremented when accepted results are
   * invalidated. `stageId` is the id in the attempt's task description. Attempts are usually accepted immediately, but
   * those of a barrier stage are accepted when its last task succeeds, so the runtime must hold results until `accept` or
   * `discard`.
   */
  | {
      readonly type: "accept";
      readonly jobIds: readonly number[];
      readonly stageId: number;
      readonly partition: number;
      readonly taskId: number;
      readonly executorId: string;
      readonly run?: number | undefined;
    }
  /**
   * Drops the attempt's result and map output. Also emitted for accepted map outputs that were rolled back or are
   * unreadable.
   */
  | {
      readonly type: "discard";
      readonly taskId: number;
      readonly executorId: string;
      readonly shuffle?:
        | { readonly shuffleId: number; readonly mapPartition: number; readonly attempt: number }
        | undefined;
    }
  /** Removes an obsolete copy that a decommissioning executor migrated to this executor. */
  | {
      readonly type: "removeOutput";
      readonly executorId: string;
      readonly shuffle: { readonly shuffleId: number; readonly mapPartition: number; readonly attempt: number };
    }
  /**
   * Invalidates the results delivered to this job, because their input rows changed on recomputation. All results will
   * be delivered again. Never emitted for `isFinal` jobs.
   */
  | { readonly type: "invalidateResults"; readonly jobId: number }
  | { readonly type: "jobFinished"; readonly jobId: number }
  | { readonly type: "jobFailed"; readonly jobId: number; readonly failure: Failure }
  | { readonly type: "stageFinished"; readonly stageId: number; readonly jobIds: readonly number[] }
  | { readonly type: "removeShuffle"; readonly shuffleId: number; readonly executorIds: readonly string[] }
  | { readonly type: "removeRdd"; readonly rddId: number; readonly executorIds: readonly string[] }
  /** Fences the incarnation: its further requests are answered with HTTP 410. */
  | { readonly type: "fence"; readonly executorId: string; readonly incarnation: string }
  /**
   * Local masters only: terminates this executor's process, which hangs or was declared lost but may still be alive.
   */
  | { readonly type: "endExecutor"; readonly executorId: string; readonly incarnation: string; readonly reason: string }
  /** Asks an idle executor to decommission. It gets no more tasks. */
  | { readonly type: "releaseExecutor"; readonly executorId: string; readonly incarnation: string }
  /** Starts `count` new executors through the cluster manager. */
  | { readonly type: "startExecutors"; readonly count: number }
  /** Cancels the latest requests for executors that have not registered. */
  | { readonly type: "withdrawExecutors"; readonly count: number }
  /** Describes a state change for the event log. */
  | { readonly type: "notification"; readonly notification: CoreNotification };

/** State changes reported to the event log, the progress display and listeners. */
export type CoreNotification =
  | { readonly kind: "jobStarted" | "jobEnded"; readonly jobId: number; readonly failure?: Failure | undefined }
  | {
      readonly kind: "stageStarted" | "stageEnded" | "stageSkipped";
      readonly stageId: number;
      readonly jobIds: readonly number[];
      readonly run: number;
      readonly tasks: number;
      readonly failure?: Failure | undefined;
    }
  | { readonly kind: "taskStarted"; readonly task: TaskDescription; readonly executorId: string }
  | {
      readonly kind: "taskEnded";
      readonly task: TaskDescription;
      readonly executorId: string;
      readonly outcome: "succeeded" | "failed" | "killed" | "lost" | "ignored";
      readonly failure?: Failure | undefined;
    }
  | {
      readonly kind: "executorAdded" | "executorExcluded" | "executorIncluded" | "executorDecommissioning";
      readonly executorId: string;
    }
  | { readonly kind: "hostUnreachable" | "hostFaulty" | "otherPlatform"; readonly message: string }
  | {
      readonly kind: "executorRemoved";
      readonly executorId: string;
      readonly reason: LossReason;
      readonly detail: string;
    }
  | {
      readonly kind: "mapOutputLost";
      readonly shuffleId: number;
      readonly mapPartitions: readonly number[];
      /** Whether a running job needs them, so that they are computed again now. */
      readonly isNeeded: boolean;
    };
