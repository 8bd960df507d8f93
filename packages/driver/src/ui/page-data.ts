/** The JSON that the server sends to the pages in `packages/ui`, and that a report embeds. Times are epoch ms. */

import type { CallNode } from "@volley/engine/lib/call-tree.js";
import type { EventOf } from "../observe/events.js";
import type { RowSummary } from "../observe/row-progress.js";

/**
 * `unfinished` means that the log ends before the job, stage or task does, and `unknown` that it was running when the page
 * last reached the application. Only a streaming query can be `idle` or `stopped`.
 */
export type State =
  | "pending"
  | "running"
  | "succeeded"
  | "failed"
  | "cancelled"
  | "killed"
  | "skipped"
  | "not run"
  | "unfinished"
  | "unknown"
  | "idle"
  | "stopped";

export interface Job {
  readonly jobId: number;
  readonly name: string;
  readonly group: string | undefined;
  /** The computations that the job is a part of, outermost first. */
  readonly computationIds: readonly number[];
  readonly startMs: number;
  endMs?: number;
  state: State;
  /** The stages as this job saw them. A stage whose output it reused is `skipped`. */
  stages: { readonly stageId: number; readonly state: State }[];
  error?: string | undefined;
}

export const METRICS = ["rowsRead", "bytesRead", "shuffleBytesRead", "shuffleBytesWritten", "spilledBytes"] as const;
/** `rowsRead` includes the rows read from shuffles. */
export type Metrics = Record<(typeof METRICS)[number], number>;

export interface Stage {
  readonly stageId: number;
  readonly name: string;
  readonly numTasks: number;
  readonly parentIds: readonly number[];
  readonly operators: readonly string[];
  state: State;
  startMs?: number;
  endMs?: number | undefined;
  runs: number;
  /** The tasks that have succeeded, without those whose outputs are being computed again. */
  tasksDone: number;
  /** In a finished log, attempts that have no end count as killed if their stage has ended. */
  readonly attempts: Record<"running" | "succeeded" | "failed" | "killed", number>;
  /** Totals over the successful attempts. */
  readonly totals: Metrics;
  /** The finished rows, including those of running tasks. */
  rows?: RowSummary | undefined;
  /** The time that a running task has spent on its current row, if that is unusually long. */
  slowRowMs?: number | undefined;
}

export interface Executor {
  /** Identifies the executor in URLs, which must not contain text from the application. */
  readonly index: number;
  readonly executorId: string;
  readonly host: string;
  readonly slots: number;
  readonly memoryBytes: number;
  state: "active" | "excluded" | "decommissioning" | "removed";
  reason?: string;
  memoryUsedBytes: number;
  rssBytes: number;
  readonly attempts: Stage["attempts"];
  taskMs: number;
}

export interface CachedRdd {
  readonly rddId: number;
  name?: string | undefined;
  site?: string;
  level?: string | undefined;
  /** A `freed` RDD has the partitions and sizes that it had before. */
  readonly state: "cached" | "freed" | "evicted" | "lost" | "not computed";
  /** The number of earlier RDDs of the same line, name and state that this one stands for, as in a loop or a stream. */
  readonly earlier: number;
  partitions: number;
  memoryBytes: number;
  diskBytes: number;
  hits: number;
  misses: number;
  /** Partitions that were dropped, or moved to disk, for lack of space. */
  evictions: number;
}

/** One iteration of an algorithm, or one batch of a streaming query. */
export interface Iteration {
  readonly timeMs: number;
  readonly metrics: Readonly<Record<string, number>>;
}

/** A query, a fit or a graph algorithm. */
export interface Computation {
  readonly computationId: number;
  readonly parentId?: number | undefined;
  readonly library: string;
  readonly name: string;
  readonly site: string;
  /** The description of the job group. */
  readonly description?: string | undefined;
  /** The start of the query's text, on one line. */
  readonly summary: string | undefined;
  readonly startMs: number;
  endMs?: number;
  /** Undefined if the library has reported only progress or a plan. */
  state?: State | undefined;
  error?: string | undefined;
  /** Includes the jobs of nested computations, and jobs that are no longer retained. */
  jobCount: number;
  stepCount: number;
  lastStep?: Iteration;
  hasFallback?: boolean | undefined;
}

export interface ComputationDetails {
  readonly text: string | undefined;
  readonly plan?: string;
  readonly planStages?: EventOf<"queryPlan">["stages"];
  readonly planOperators?: EventOf<"queryPlan">["operators"];
  readonly steps: readonly Iteration[];
}

export interface ExecutorSample {
  readonly timeMs: number;
  /** The mean number of busy cores since the previous sample. Older logs do not have it. */
  readonly cores: number | undefined;
  readonly rssBytes: number;
  readonly memoryUsedBytes: number;
}

export interface ExecutorDetails {
  readonly samples: readonly ExecutorSample[];
  /** The end of what the executor's tasks have printed. */
  readonly output: string;
}

export interface Advice {
  readonly rule: string;
  readonly message: string;
  readonly site?: string | undefined;
  readonly stageId?: number | undefined;
}

export type Closure = EventOf<"closureCaptured">;
export type Message = Pick<EventOf<"log">, "timeMs" | "level" | "message">;

export interface Overview {
  readonly application: EventOf<"applicationStart"> | undefined;
  /** The current time while the application runs, and afterwards the time of its last event. */
  readonly nowMs: number;
  /** Problems with the event log that make the pages incomplete. */
  readonly notices: readonly string[];
  readonly jobs: readonly Job[];
  readonly stages: readonly Stage[];
  readonly executors: readonly Executor[];
  readonly storage: readonly CachedRdd[];
  readonly closures: readonly Closure[];
  readonly computations: readonly Computation[];
  /** Whether any task has been profiled. */
  readonly hasProfile: boolean;
  readonly advice: readonly Advice[];
  readonly options: EventOf<"configuration">["options"];
  readonly messages: readonly Message[];
}

/** One task attempt in a timeline, or `count` consecutive attempts of a stage in the same lane. */
export interface Bar {
  readonly executorId: string;
  readonly slot: number;
  readonly stageId: number;
  /** The partition of the first attempt. */
  readonly partition: number;
  readonly startMs: number;
  endMs: number;
  count: number;
  state: State;
  /** The time for which other slots computed rows of these attempts. */
  stolenMs?: number | undefined;
}

export interface Task extends Metrics {
  readonly partition: number;
  readonly attempt: number;
  readonly executorId: string;
  readonly runMs: number;
  readonly error: string | undefined;
}

export interface RunningTask extends Pick<Task, "partition" | "attempt" | "executorId" | "runMs"> {
  readonly taskId: number;
  /** Undefined until the task has reported. */
  readonly progress: EventOf<"taskProgress"> | undefined;
}

/** The row and the stack of a task. There is no text if the task has ended or cannot be inspected. */
export interface TaskStack {
  readonly text: string | undefined;
}

/** The tasks of a job or a stage. Only stages have the fields other than `bars`. */
export interface TaskDetails {
  readonly bars: readonly Bar[];
  /** The minimum, quartiles and maximum over the successful attempts. */
  readonly quartiles?: Record<keyof Metrics | "runMs", readonly number[]> | undefined;
  /** Only a live application has running tasks. */
  readonly running?: readonly RunningTask[];
  readonly slowest?: readonly Task[];
  readonly failures?: readonly Task[];
  readonly profile?: readonly CallNode[];
}

/** An event log in the directory of a history server. */
export interface LogSummary {
  readonly file: string;
  readonly bytes: number;
  readonly appName: string | undefined;
  readonly startMs: number;
}
