/**
 * The event log schema (architecture, D14). All monitoring (progress, UI, history, metrics, status) reads only these
 * events. Events are plain data: readers skip unknown kinds and never evaluate any content as code.
 *
 * Increment EVENT_LOG_VERSION when a field changes its meaning. Adding optional fields or new kinds needs no new
 * version. The constant has its own file so that writers do not have to load zod.
 */
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import { CallNodesSchema } from "@volley/engine/wire/call-tree-schema.js";
import * as z from "zod";

const count = z.number().int().min(0);
const text = z.string();
const base = {
  /** Numbered from 0 without gaps. */
  seq: count,
  /** Wall clock, milliseconds since 1970. */
  timeMs: z.number(),
};
const task = {
  taskId: count,
  jobId: count,
  stageId: count,
  partition: count,
  attempt: count,
  speculative: z.boolean(),
  executorId: text,
};

export const EventSchema = z.discriminatedUnion("kind", [
  z.object({
    ...base,
    kind: z.literal("applicationStart"),
    version: count,
    applicationId: text,
    appName: text,
    master: text,
    nodeVersion: text,
  }),
  z.object({ ...base, kind: z.literal("applicationEnd") }),
  /** A detail event (see `Observers.recordsDetails`). Values that may contain credentials are hidden. */
  z.object({
    ...base,
    kind: z.literal("configuration"),
    options: z.array(z.object({ name: text, value: text, source: text })),
  }),
  /** A detail event, posted before the first job that contains the stage. `operators` are call sites, inputs first. */
  z.object({
    ...base,
    kind: z.literal("stagePlanned"),
    stageId: count,
    name: text,
    tasks: count,
    parentIds: z.array(count),
    operators: z.array(text),
  }),
  /** A detail event about a function that was passed to the operator at `site`. Captured values are never logged. */
  z.object({
    ...base,
    kind: z.literal("closureCaptured"),
    site: text,
    source: text,
    bytes: count,
    variables: z.array(z.object({ name: text, type: text, bytes: count })),
  }),
  z.object({
    ...base,
    kind: z.literal("jobStart"),
    jobId: count,
    description: text,
    stageIds: z.array(count),
    group: text.optional(),
    tags: z.array(text),
    computationId: count.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("jobEnd"),
    jobId: count,
    outcome: z.enum(["succeeded", "failed", "cancelled"]),
    code: text.optional(),
    message: text.optional(),
    /** The message of the error that the action rejects with, which includes the record and the code frame. */
    report: text.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("stageSubmitted"),
    stageId: count,
    /** 1 for the first run of the stage. */
    run: count.min(1),
    name: text,
    tasks: count,
    jobIds: z.array(count),
    shuffleId: count.optional(),
    /** Whether its tasks call functions of the user or of a library. */
    callsFunctions: z.boolean().optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("stageCompleted"),
    stageId: count,
    run: count,
    outcome: z.enum(["succeeded", "failed"]),
    message: text.optional(),
  }),
  z.object({ ...base, kind: z.literal("stageSkipped"), stageId: count, tasks: count, jobIds: z.array(count) }),
  z.object({ ...base, kind: z.literal("taskStart"), ...task }),
  /** The rows so far of a running task, a few times a second. It is not stored, and repeats the `seq` of the event before it. */
  z.object({
    ...base,
    kind: z.literal("taskProgress"),
    taskId: count,
    stageId: count,
    rowsDone: count,
    rowsFailed: count,
    rowsReused: count,
    /** The finished share of the task's input, from 0 to 1, if its size is known. */
    share: z.number().min(0).max(1).optional(),
    /** The time since the task last began or finished a row. */
    stalledMs: count,
    /** Whether the task's thread has been idle for much of its time, as it is while calls wait for a server. */
    isWaiting: z.boolean().optional(),
    /** The slots that work for the task. There are several if idle ones have joined it to steal rows. */
    slots: count.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("taskEnd"),
    ...task,
    outcome: z.enum(["succeeded", "failed", "killed", "lost", "ignored"]),
    runMs: z.number().min(0),
    /** The key that has a large share of a map task's output, with its estimated rows and the reduce partitions. */
    frequentKey: z.object({ key: text, rows: count, partitions: count }).optional(),
    /** rowsRead, bytesRead, shuffleBytesRead, shuffleBytesWritten, spilledBytes, cacheHits, cacheMisses, ... */
    metrics: z.record(z.string(), z.number()),
    code: text.optional(),
    message: text.optional(),
    /** The line of the user's code at which the task failed, such as `main.ts:12`. */
    place: text.optional(),
  }),
  /** A detail event with text that tasks have printed. */
  z.object({ ...base, kind: z.literal("taskOutput"), executorId: text, text }),
  /** The CPU profile of some tasks of a stage, if the option `profile` is set. */
  z.object({ ...base, kind: z.literal("stageProfile"), stageId: count, nodes: CallNodesSchema }),
  z.object({
    ...base,
    kind: z.literal("executorAdded"),
    executorId: text,
    host: text,
    slots: count,
    memoryBytes: count,
  }),
  z.object({ ...base, kind: z.literal("executorRemoved"), executorId: text, reason: text, detail: text }),
  z.object({ ...base, kind: z.literal("executorExcluded"), executorId: text }),
  /** The executor takes no new tasks and is migrating its blocks. `executorRemoved` follows. */
  z.object({ ...base, kind: z.literal("executorDecommissioning"), executorId: text }),
  z.object({
    ...base,
    kind: z.literal("executorStatus"),
    executorId: text,
    memoryUsedBytes: count,
    rssBytes: count,
    /** The CPU time of the process since it registered. */
    cpuMs: count.optional(),
    runningTasks: count,
  }),
  z.object({
    ...base,
    kind: z.literal("blockUpdated"),
    executorId: text,
    block: text,
    where: z.enum(["memory", "disk", "gone"]),
    bytes: count,
  }),
  /**
   * `site` is the call that created the RDD, such as `map at words.ts:12`. Its blocks are named
   * `rdd_<rddId>_<partition>`, followed by `_<version>` if the RDD is cached for a second time.
   */
  z.object({
    ...base,
    kind: z.literal("rddPersisted"),
    rddId: count,
    site: text,
    name: text.optional(),
    level: text.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("mapOutputLost"),
    shuffleId: count,
    mapPartitions: z.array(count),
    /** Whether a running job needs them, so that they are computed again now. */
    isNeeded: z.boolean().optional(),
  }),
  /** A library has started a query or an algorithm. Its jobs, progress and plans have its `computationId`. */
  z.object({
    ...base,
    kind: z.literal("computationStart"),
    computationId: count,
    /** The computation that has started this one, as a cross-validation starts fits. */
    parentId: count.optional(),
    library: text,
    name: text,
    site: text,
    text: text.optional(),
    /** The description of the job group. */
    description: text.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("computationEnd"),
    computationId: count,
    outcome: z.enum(["succeeded", "failed", "cancelled"]),
    message: text.optional(),
  }),
  /** A step of a library's long computation, such as a batch of a streaming query. `id` identifies the computation. */
  z.object({
    ...base,
    kind: z.literal("libraryProgress"),
    library: text,
    id: text,
    name: text.optional(),
    computationId: count.optional(),
    metrics: z.record(z.string(), z.number()),
  }),
  /** A step of a library's computation has been running since `startMs`. Without `startMs`, that step has ended. */
  z.object({
    ...base,
    kind: z.literal("libraryStep"),
    library: text,
    computationId: count.optional(),
    step: text,
    startMs: z.number().optional(),
  }),
  /** The plan of a query. A later event with the same `library` and `id` replaces it. */
  z.object({
    ...base,
    kind: z.literal("queryPlan"),
    library: text,
    id: text,
    computationId: count.optional(),
    site: text,
    plan: text,
    /** The plan as data, with the metrics of the stages that have run; see `QueryStage`. */
    stages: z
      .array(
        z.object({
          number: z.number(),
          tasks: z.number(),
          inputs: z.array(z.number()).readonly(),
          steps: z.array(text).readonly(),
          output: text,
          fallback: text.optional(),
          metrics: z.record(z.string(), z.number()).optional(),
        }),
      )
      .readonly()
      .optional(),
    /** See `QueryOperator`. */
    operators: z
      .array(
        z.object({
          name: text,
          parent: z.number(),
          rows: z.number(),
          timeMs: z.number(),
          details: z.array(text).readonly(),
        }),
      )
      .readonly()
      .optional(),
  }),
  /** A recommendation about performance. `site` is the call to change. */
  z.object({
    ...base,
    kind: z.literal("advice"),
    rule: text,
    message: text,
    site: text.optional(),
    stageId: count.optional(),
  }),
  z.object({
    ...base,
    kind: z.literal("log"),
    level: z.enum(["debug", "info", "warn", "error"]),
    code: text.optional(),
    message: text,
  }),
]);

/**
 * An event of the application, as listeners and the event log receive it. Its `kind` determines the other fields. Only
 * `jobStart`, `jobEnd`, `stageSubmitted` and `stageCompleted` are stable.
 *
 * @experimental
 */
export type VolleyEvent = z.infer<typeof EventSchema>;
type WithoutBase<E> = E extends unknown ? Omit<E, "seq" | "timeMs"> : never;
/** An event as passed to the log, which adds the sequence number and timestamp. */
export type EventBody =
  | WithoutBase<Exclude<VolleyEvent, { kind: "log" }>>
  | { kind: "log"; level: "debug" | "info" | "error"; message: string }
  | { kind: "log"; level: "warn" | "error"; code: WarningCode; message: string };
export type EventOf<K extends VolleyEvent["kind"]> = Extract<VolleyEvent, { kind: K }>;
