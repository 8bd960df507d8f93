/**
 * Zod schemas for all messages between the driver and executors, validated on both ends. If you change one,
 * wire-version.test.ts requires you to increment WIRE_VERSION. Control data is small JSON, and binary data is sent as
 * frames (frames.ts) that the JSON references by index. Every request names its application and an incarnation
 * (request-headers.ts), and is answered with 410 if the server does not know them.
 *
 * Executor routes (called by the driver with the executor secret):
 * - POST /v1/launch: LaunchRequest + frames -> LaunchReply + frames. The reply includes the results of tasks that
 *   finish immediately; other results are sent to /v1/report.
 * - POST /v1/kill: KillRequest
 * - POST /v1/inspect: InspectRequest -> InspectReply (the stack or the profile of a running task)
 * - POST /v1/remove: RemoveRequest (blocks of RDDs, shuffles and broadcasts)
 * - GET /v1/blocks/:name[?range=from-until]: raw bytes (called by executors and the driver)
 * - PUT /v1/blocks/:name: a cached partition from another executor (body: bytes, header: their crc32, query: level)
 * - PUT /v1/outputs/:name: a map output from a decommissioning executor (body: a MapOutputIndex, whose byte length is
 *   the query parameter `index`, followed by the data)
 * - POST /v1/segments: SegmentsRequest -> the body described in segments-reply.ts (called by executors)
 * - POST /v1/drain: DrainRequest -> DrainReply (before a stop, repeated until no work that tasks left is pending)
 * - POST /v1/stop: StopRequest
 *
 * Driver routes (called by executors):
 * - POST /v1/register: RegisterRequest -> RegisterReply
 * - POST /v1/report: ReportRequest + frames -> ReportReply (task ends and block changes; also the heartbeat)
 * - GET /v1/blocks/:name[?range=from-until]: source, broadcast and class blocks. Responds with 300 for a broadcast that
 *   must be fetched in pieces.
 * - POST /v1/pieces: PiecesRequest -> PiecesReply (which broadcast piece to fetch next, and from where)
 * - POST /v1/locations: LocationsRequest -> LocationsReply (locations of blocks and map outputs)
 * - POST /v1/locks: LockRequest -> LockReply (whether a task may compute a cached partition; released by a report)
 * - POST /v1/calls: CallsRequest -> CallsReply (rate limits, progress and memoized files of asynchronous operators)
 */

import * as z from "zod";
import { ERROR_CODE_PATTERN, ERROR_FIELDS_MAX, type ErrorCode, type SerializedError } from "../lib/errors.js";
import { KEY_TYPE_LENGTH_MAX, KEY_TYPES_MAX } from "../lib/keys/key-types.js";
import { TASK_FINDINGS_MAX, TASK_WARNINGS_MAX, WARNING_LENGTH_MAX } from "../lib/task-warnings.js";
import { WARNING_CODES } from "../lib/warning-codes.js";
import { CallNodesSchema } from "./call-tree-schema.js";
import { MEMO_FILES_MAX, PERMITS_MAX, READ_AHEAD_MAX, STACK_FRAMES_MAX } from "./limits.js";

export const WIRE_VERSION = 56;
/** The maximum number of metrics per task. Tasks have a few dozen, and the driver retains them with its events. */
const METRICS_MAX = 256;
/** A report may have one further warning for each code. The limit is fixed, so that a new code does not change the protocol. */
const WARNING_CODES_MAX = 256;

const count = z.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
const warningText = z.string().max(WARNING_LENGTH_MAX);
/** A code is checked, but is a plain string in the protocol, so that changing the codes needs no new WIRE_VERSION. */
const warningCode = z.string().pipe(z.enum(WARNING_CODES));
const taskWarning = z.tuple([warningText, warningCode]);
const frameIndex = z
  .number()
  .int()
  .min(0)
  .max(1 << 20);
const shortString = z.string().max(4096);

export const BlockIdSchema = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("rdd"), rddId: count, partition: count, version: count.optional() }),
  z.strictObject({ kind: z.literal("source"), rddId: count, partition: count }),
  z.strictObject({ kind: z.literal("broadcast"), broadcastId: count }),
  z.strictObject({ kind: z.literal("class"), classId: count }),
  z.strictObject({ kind: z.literal("shuffle"), shuffleId: count, mapPartition: count, attempt: count }),
  z.strictObject({ kind: z.literal("result"), taskId: count }),
]);

const SourceLocationSchema = z.strictObject({ file: shortString, line: count, column: count });
const DetailsSchema = z.strictObject({
  warning: shortString.optional(),
  place: SourceLocationSchema.optional(),
  operator: shortString.optional(),
  site: count.optional(),
  stageId: count.optional(),
  partition: count.optional(),
  attempt: count.optional(),
  record: shortString.optional(),
  inputFile: shortString.optional(),
  inputPosition: shortString.optional(),
  isPermanent: z.boolean().optional(),
  isUserCrash: z.boolean().optional(),
  cutOffRows: shortString.optional(),
  isCall: z.boolean().optional(),
  isParallel: z.boolean().optional(),
  isOtherPlatform: z.boolean().optional(),
  isHostFault: z.boolean().optional(),
  host: shortString.optional(),
  variable: shortString.optional(),
  path: shortString.optional(),
  executorId: shortString.optional(),
});
const SerializedErrorSchema: z.ZodType<SerializedError> = z.strictObject({
  name: shortString,
  message: z.string().max(1 << 16),
  stack: z
    .string()
    .max(1 << 16)
    .optional(),
  code: shortString.optional(),
  get cause() {
    return SerializedErrorSchema.optional();
  },
  get error() {
    return SerializedErrorSchema.optional();
  },
  get suppressed() {
    return SerializedErrorSchema.optional();
  },
  fields: z
    .record(shortString, z.union([shortString, z.number(), z.boolean()]))
    .refine((fields) => Object.keys(fields).length <= ERROR_FIELDS_MAX)
    .optional(),
});
export const FailureSchema = z.strictObject({
  code: z.string().regex(ERROR_CODE_PATTERN) as unknown as z.ZodType<ErrorCode>,
  message: z.string().max(1 << 16),
  details: DetailsSchema,
  cause: SerializedErrorSchema.optional(),
  fetch: z
    .strictObject({
      shuffleId: count,
      mapPartition: count,
      executorId: shortString,
      isUnreachable: z.boolean().optional(),
    })
    .optional(),
});

export const FileSplitSchema = z.strictObject({
  path: z.string().max(1 << 14),
  start: count,
  length: count,
  codec: z.enum(["gzip", "deflate", "zstd", "bzip2", "brotli"]).optional(),
  fileLength: count,
  version: z
    .string()
    .max(1 << 10)
    .optional(),
  url: z
    .string()
    .max(1 << 14)
    .optional(),
  isSequential: z.boolean().optional(),
  copy: z
    .strictObject({ path: z.string().max(1 << 14), version: shortString.optional(), signature: shortString.optional() })
    .optional(),
  signature: shortString.optional(),
});
/**
 * A task's inputs are a flat table whose entries reference each other by index, so the JSON stays shallow however
 * deeply pipelines nest.
 */
export const TaskInputSchema = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("partition"), partition: count }),
  z.strictObject({ kind: z.literal("block"), block: BlockIdSchema, count: count.optional() }),
  z.strictObject({ kind: z.literal("splits"), splits: z.array(FileSplitSchema) }),
  z.strictObject({
    kind: z.literal("pipeline"),
    pipeline: count,
    partition: count,
    repeated: z.string().optional(),
    inputs: z.array(count),
  }),
  z.strictObject({ kind: z.literal("shuffle"), shuffleId: count, partition: count }),
  z.strictObject({
    kind: z.literal("cached"),
    block: BlockIdSchema,
    level: z.string().max(32),
    compute: count,
    kept: z
      .strictObject({
        state: z.enum(["filling", "filled", "released"]),
        randomStream: count.optional(),
        isObserved: z.boolean(),
        keepsAll: z.boolean(),
      })
      .optional(),
  }),
  z.strictObject({ kind: z.literal("list"), items: z.array(count) }),
]);

const StealingSpecSchema = z.strictObject({
  pipeline: count,
  inputs: z.enum(["any", "primitives"]),
  isObserved: z.boolean(),
  needsTrial: z.boolean(),
});
export const StageSpecSchema = z.strictObject({
  stageKey: count,
  sources: z.array(z.string()),
  pipelines: z.array(
    z.strictObject({
      source: count,
      bindings: z.array(count),
      firstSite: count,
      classes: z.array(count).optional(),
      stealing: StealingSpecSchema.optional(),
      chain: z
        .strictObject({
          parts: z.array(count),
          firstPartOfElements: count.optional(),
          lastPartOfCalls: z.number().int().min(-1),
          isAsync: z.boolean(),
          stealing: StealingSpecSchema.optional(),
        })
        .optional(),
    }),
  ),
  sharesRowFunctions: z.boolean().optional(),
  randomStream: count.optional(),
  hasOnePartition: z.boolean().optional(),
  hasOpenCalls: z.boolean().optional(),
  bindings: z.array(z.tuple([count, count])),
  shuffleId: count.optional(),
  environment: z
    .strictObject({
      variables: z.record(z.string(), z.string()),
      ofCaches: z.record(z.string(), z.record(z.string(), z.string())).optional(),
      workingDirectory: z.string().optional(),
      additions: count.optional(),
      setups: z.array(count).readonly().optional(),
      loweredErrors: z.array(warningCode).readonly().optional(),
      rowGraceMs: count.optional(),
      recordsOutput: z.boolean().optional(),
      profile: z.boolean().optional(),
    })
    .optional(),
});
export const TaskSpecSchema = z.strictObject({
  taskId: count,
  jobId: count,
  stageId: count,
  stageKey: count,
  partition: count,
  attempt: count,
  pipeline: count,
  roots: z.array(count),
  inputs: z.array(TaskInputSchema),
  seed: z.number().int(),
  spills: z.array(count).optional(),
});

/**
 * The location of one map output: its attempt's block on an executor. Every executor that reads a shuffle receives one
 * per output, so its size must not depend on the number of reduce partitions. Exact sizes come with the segments.
 */
export const MapStatusSchema = z.strictObject({
  mapPartition: count,
  attempt: count,
  executorId: shortString,
  /** The reduce partitions that have rows, in ascending order, if there are only a few. */
  partitions: z.array(count).optional(),
  /** The mean size of the segments that are not empty, or 0 if all are empty. */
  meanSegmentBytes: count,
});
const ExecutorAddressSchema = z.strictObject({
  executorId: shortString,
  incarnation: shortString,
  host: shortString,
  port: z.number().int().min(1).max(65535),
  /** The executor listens on all addresses of the driver's machine, so a peer dials the host that it uses for the driver. */
  isBesideDriver: z.boolean().optional(),
});

export const LocationsReplySchema = z.strictObject({
  /** The holders of the requested data, or all executors if the request names no data. */
  executors: z.array(ExecutorAddressSchema),
  shuffles: z.array(
    z.strictObject({
      shuffleId: count,
      outputs: z.array(MapStatusSchema),
      /**
       * Whether `outputs` covers every map partition. Readers do not know the partition count, so they need this to
       * detect a partial list.
       */
      complete: z.boolean(),
    }),
  ),
  blocks: z.array(z.strictObject({ name: shortString, executorIds: z.array(shortString) })),
  /** Set if every executor is decommissioning and no other is expected, so that blocks have nowhere to migrate. */
  isDraining: z.boolean().optional(),
});

export const LaunchRequestSchema = z.strictObject({
  epoch: count,
  seq: count,
  /** Closure envelopes the executor has not been sent yet. */
  envelopes: z.array(z.strictObject({ envelopeId: count, frame: frameIndex })),
  /** Stages that have not been sent to this executor yet. */
  stages: z.array(StageSpecSchema),
  tasks: z.array(TaskSpecSchema),
  /**
   * The shuffles that these tasks read. The version is incremented when an output is lost, which invalidates locations
   * fetched under a lower version.
   */
  shuffles: z.array(z.strictObject({ shuffleId: count, version: count })),
  /**
   * Locations of some of these shuffles. `blocks` lists the cached partitions that these tasks read and that only other
   * executors hold. If omitted, the executor requests the locations.
   */
  locations: LocationsReplySchema.optional(),
  /** Slices passed to parallelize that these tasks read. Slices not included here are fetched. */
  slices: z.array(z.strictObject({ rddId: count, partition: count, frame: frameIndex })).optional(),
  /** More tasks are waiting on the driver, so the executor should report a free slot immediately. */
  moreWait: z.boolean().optional(),
  /**
   * Acknowledges all reports with a lower sequence number. If set, the next report may be included in the reply to this
   * launch.
   */
  heard: count.optional(),
  /** Stages and envelopes that are no longer needed and can be freed. */
  forgetStages: z.array(count),
  forgetEnvelopes: z.array(count),
});
export const KillRequestSchema = z.strictObject({
  epoch: count,
  taskIds: z.array(count),
  reason: shortString,
  /** Lets the rows that have begun end first. See `StageEnvironment.rowGraceMs`. */
  isGraceful: z.boolean().optional(),
});
export const InspectRequestSchema = z.strictObject({
  epoch: count,
  taskId: count,
  wants: z.enum(["stack", "profile"]),
});
const ThreadStackSchema = z.strictObject({
  state: z.enum(["running", "waiting", "native"]),
  /** Innermost first, in the format of an error's stack. */
  frames: z.array(shortString).max(STACK_FRAMES_MAX),
  record: shortString.optional(),
  inputFile: shortString.optional(),
  inputPosition: shortString.optional(),
  rowsDone: count,
});
/** Has an entry for each thread that works for the task. A profile covers the time since the previous one. */
export const InspectReplySchema = z.strictObject({
  stacks: z.array(ThreadStackSchema).max(4096),
  profiles: z.array(CallNodesSchema).max(4096),
});
export const RemoveRequestSchema = z.strictObject({
  epoch: count,
  rddIds: z.array(count),
  shuffleIds: z.array(count),
  broadcastIds: z.array(count),
  sourceRddIds: z.array(count),
  /** Attempts whose output was not accepted. */
  blocks: z.array(shortString),
  /** Locally checkpointed RDDs: from now on, their partitions are evicted to disk instead of being dropped. */
  diskRddIds: z.array(count).optional(),
});
export const StopRequestSchema = z.strictObject({
  epoch: count,
  reason: shortString,
  /** Finish the running tasks and migrate the blocks first. */
  decommission: z.boolean().optional(),
});
/** A failure of work that a task had left pending. `jobId` is the last job that its thread ran. */
const LateFailureSchema = z.strictObject({ jobId: count, failure: FailureSchema });
export type LateFailure = z.infer<typeof LateFailureSchema>;
/** The executor replies when nothing is pending any more, or else after `waitMs`. */
export const DrainRequestSchema = z.strictObject({ epoch: count, waitMs: count });
export type DrainRequest = z.infer<typeof DrainRequestSchema>;
/** It repeats the latest late failures, because the stop may overtake their report. */
export const DrainReplySchema = z.strictObject({
  pending: z.array(shortString),
  lateFailures: z.array(LateFailureSchema),
});
export type DrainReply = z.infer<typeof DrainReplySchema>;

export const RegisterRequestSchema = z.strictObject({
  wireVersion: count,
  ...ExecutorAddressSchema.shape,
  slots: z.number().int().min(1).max(4096),
  memoryBytes: count,
  pid: count,
});
/** The part of a registration that is parsed first, because the rest may differ in another wire version. */
export const WireVersionSchema = z.looseObject({ wireVersion: count });
export const RegisterReplySchema = z.strictObject({
  epoch: count,
  heartbeatIntervalMs: count,
  applicationId: shortString,
});

export const MetricsSchema = z.preprocess(
  (metrics, context) => {
    // Check the count first, because validating a million entries takes seconds.
    if (typeof metrics !== "object" || metrics === null || Object.keys(metrics).length <= METRICS_MAX) return metrics;
    context.addIssue("too many task metrics");
    return z.NEVER;
  },
  z.record(z.string().max(64), z.number().min(0).max(Number.MAX_SAFE_INTEGER)),
);
export const TaskEndSchema = z.discriminatedUnion("outcome", [
  z.strictObject({
    outcome: z.literal("succeeded"),
    taskId: count,
    /** A result stage's block: in this message, or kept on the executor as block `result_<taskId>`. */
    result: z.discriminatedUnion("at", [
      z.strictObject({ at: z.literal("frame"), frame: frameIndex }),
      z.strictObject({ at: z.literal("executor"), bytes: count }),
      z.strictObject({ at: z.literal("none") }),
    ]),
    /** A map stage's output. */
    mapOutput: z
      .strictObject({
        /** See segment-index.ts. */
        index: frameIndex,
        keys: count.optional(),
        spills: z.array(count).optional(),
      })
      .optional(),
    /** The key that has a large share of the map output, if any. */
    frequentKey: z.strictObject({ key: z.string().max(256), rows: count, partitions: count }).optional(),
    /** Accumulator updates: an encoded block of `AccumulatorUpdate` rows. */
    accumulators: frameIndex.optional(),
    /** The driver logs each distinct text once. */
    warnings: z
      .array(taskWarning)
      .max(TASK_WARNINGS_MAX + WARNING_CODES_MAX)
      .optional(),
    /** Subjects, each with the keys and texts of its warnings. The driver logs those that all tasks report. */
    findings: z
      .array(z.tuple([warningText, z.array(z.tuple([warningText, taskWarning])).max(TASK_WARNINGS_MAX)]))
      .max(TASK_FINDINGS_MAX)
      .optional(),
    keyTypes: z
      .array(z.strictObject({ site: count, input: count, type: z.string().max(KEY_TYPE_LENGTH_MAX) }))
      .max(KEY_TYPES_MAX)
      .optional(),
    metrics: MetricsSchema,
    runMs: z.number().min(0),
  }),
  z.strictObject({
    outcome: z.literal("failed"),
    taskId: count,
    failure: FailureSchema,
    metrics: MetricsSchema,
    runMs: z.number().min(0),
  }),
  z.strictObject({ outcome: z.literal("killed"), taskId: count }),
]);
export const BlockChangeSchema = z.strictObject({
  block: BlockIdSchema,
  /** The block's new location, or "gone" if it was removed. */
  where: z.enum(["memory", "disk", "gone"]),
  bytes: count,
});
/** A map output that this decommissioning executor has finished migrating to another executor. */
export const OutputMoveSchema = z.strictObject({
  shuffleId: count,
  mapPartition: count,
  attempt: count,
  toExecutorId: shortString,
});
export const LockReleaseSchema = z.strictObject({
  lockId: count,
  block: BlockIdSchema,
  /** Executors whose copies could not be read. The partition was computed again, so these copies must be removed. */
  staleOn: z.array(shortString),
});
/** The fields are those of the event `taskProgress`, and the warnings that cannot wait until the task ends. */
const TaskProgressSchema = z.strictObject({
  taskId: count,
  rowsDone: count,
  rowsFailed: count,
  rowsReused: count,
  share: z.number().min(0).max(1).optional(),
  stalledMs: count,
  isWaiting: z.boolean(),
  slots: count,
});
export type TaskProgressReport = z.infer<typeof TaskProgressSchema>;
export const ReportRequestSchema = z.strictObject({
  executorId: shortString,
  incarnation: shortString,
  epoch: count,
  seq: count,
  tasks: z.array(TaskEndSchema),
  blocks: z.array(BlockChangeSchema),
  /** Present in heartbeats. */
  status: z
    .strictObject({
      memoryUsedBytes: count,
      memoryBytes: count,
      rssBytes: count /** The CPU time of the process since it registered. */,
      cpuMs: count.optional(),
      runningTaskIds: z.array(count),
    })
    .optional(),
  /**
   * Included in every report from a decommissioning executor: it exits after `graceMs` milliseconds, or right away if
   * `hasLeft` is set.
   */
  leaving: z.strictObject({ graceMs: count, hasLeft: z.boolean() }).optional(),
  moved: z.array(OutputMoveSchema).optional(),
  released: z.array(LockReleaseSchema).optional(),
  progress: z.array(TaskProgressSchema).optional(),
  lateFailures: z.array(LateFailureSchema).optional(),
  /** What tasks have printed since the last report, on a cluster host or if the stage asks for it. */
  output: z.string().optional(),
  /** The CPU profiles of the tasks that have ended since the last report. */
  profiles: z.array(z.strictObject({ stageId: count, nodes: CallNodesSchema })).optional(),
});
export const LaunchReplySchema = z.strictObject({
  executorId: shortString,
  accepted: z.boolean(),
  report: ReportRequestSchema.optional(),
});
export const ReportReplySchema = z.strictObject({ epoch: count, applicationId: shortString });

export const LocationsRequestSchema = z.strictObject({
  executorId: shortString,
  epoch: count,
  shuffleIds: z.array(count),
  blocks: z.array(shortString),
});
export const LockRequestSchema = z.strictObject({
  executorId: shortString,
  epoch: count,
  lockId: count,
  taskId: count,
  block: shortString,
  /** `acquire` comes before computing the partition, and `commit` before storing it. */
  step: z.enum(["acquire", "commit"]),
});
export const LockReplySchema = z.strictObject({
  isGranted: z.boolean(),
  /** A speculative attempt may come to share the lock, so the `commit` step is required. */
  mustCommit: z.boolean(),
  /** Executors that have a copy of the partition. */
  holders: z.array(ExecutorAddressSchema),
});
const memoId = count;
const milliseconds = z.number().min(0);
export const CallsRequestSchema = z.strictObject({
  executorId: shortString,
  epoch: count,
  taskId: count,
  request: z.discriminatedUnion("op", [
    /** Asks only for the driver's time. */
    z.strictObject({ op: z.literal("clock") }),
    z.strictObject({
      op: z.literal("permits"),
      limitId: count,
      intervalMs: z.number().positive(),
      count: count.min(1).max(PERMITS_MAX),
      /** Set if the task cannot use its full share: the time over which it expects to make `count` calls. */
      spreadMs: milliseconds.optional(),
    }),
    /** Asks for the moment of one call that uses several limits, or has a weight. */
    z.strictObject({
      op: z.literal("book"),
      uses: z
        .array(
          z.strictObject({
            limitId: count,
            calls: count.min(1),
            perMs: z.number().positive(),
            weight: z.number().min(0),
          }),
        )
        .max(64),
    }),
    /** With a delay of 0, only asks when the current pause ends. */
    z.strictObject({ op: z.literal("pause"), limitIds: z.array(count).max(64), delayMs: milliseconds }),
    z.strictObject({ op: z.literal("spend"), operatorId: count, maxCalls: z.number().positive() }),
    z.strictObject({ op: z.literal("failures"), site: z.string().max(200), rows: count, error: z.string().max(1_000) }),
    /** Reports that the task's first `rows` rows have failed, or with 0 that a row has succeeded. */
    z.strictObject({ op: z.literal("series"), site: z.string().max(200), rows: count, limit: z.number().positive() }),
    /** Asks for the exclusive use of a range of key hashes until the task ends. */
    z.strictObject({ op: z.literal("claimMemo"), memoId, from: count, until: count }),
    z.strictObject({ op: z.literal("listMemo"), memoId, from: count, until: count }),
    /** Fails if another application has taken over the directory. */
    z.strictObject({ op: z.literal("checkMemo"), memoId }),
    z.strictObject({
      op: z.literal("removeMemoFiles"),
      memoId,
      names: z.array(shortString).max(MEMO_FILES_MAX),
      /** Set for a damaged file: the number of results that were intact. */
      recovered: count.optional(),
    }),
  ]),
});
export const CallsReplySchema = z.strictObject({
  /** The time on the driver's monotonic clock. */
  nowMs: milliseconds.optional(),
  /** The times on that clock at which calls are permitted. */
  timesMs: z.array(milliseconds).optional(),
  isGranted: z.boolean().optional(),
  names: z.array(shortString).optional(),
  failure: z.strictObject({ code: z.string().regex(ERROR_CODE_PATTERN), message: z.string() }).optional(),
});
/** Asks which broadcast piece to fetch next. Lists the pieces that the executor has and those that it is fetching. */
export const PiecesRequestSchema = z.strictObject({
  executorId: shortString,
  epoch: count,
  broadcastId: count,
  has: z.array(count),
  /** `from` is omitted for a fetch from the driver. */
  fetching: z.array(z.strictObject({ piece: count, from: shortString.optional() })),
  /** Executors that failed to serve a piece that they were said to have. */
  distrusts: z.array(shortString),
});
export const PiecesReplySchema = z.strictObject({
  /** The size of the whole broadcast. */
  bytes: count,
  /** The size of each piece except the last. */
  pieceBytes: count.min(1),
  assignment: z.discriminatedUnion("kind", [
    z.strictObject({ kind: z.literal("piece"), piece: count, crc32: count, from: ExecutorAddressSchema.optional() }),
    z.strictObject({ kind: z.literal("wait") }),
    z.strictObject({ kind: z.literal("done") }),
  ]),
});

/** Requests one reduce partition's segment from each map output that the executor holds in a range. */
export const SegmentsRequestSchema = z.strictObject({
  shuffleId: count,
  reducePartition: count,
  /** The map partitions [from, until). */
  mapRange: z.tuple([count, count]),
  /** The index of the chunk to return of each segment, by default the first. */
  chunk: count.optional(),
  /** If set, chunks that would take the reply beyond this size are left out. */
  bytesMax: count.optional(),
  /** Further reduce partitions, each of which gets a reply as if it had been requested alone. */
  readAhead: z.array(count).max(READ_AHEAD_MAX).optional(),
});

/**
 * The index of a map output, sent before its data: the partitions that have a segment (omitted if all do), and the
 * segments' byte offsets and checksums. If a segment has several chunks, `chunks` holds the chunks' offsets and
 * checksums.
 */
export const MapOutputIndexSchema = z.strictObject({
  partitions: z.array(count).optional(),
  offsets: z.array(count),
  checksums: z.array(count),
  chunks: z.strictObject({ offsets: z.array(count), checksums: z.array(count) }).optional(),
});

export type ExecutorAddress = z.infer<typeof ExecutorAddressSchema>;
export type CallsRequest = z.infer<typeof CallsRequestSchema>;
export type CallsReply = z.infer<typeof CallsReplySchema>;
export type LockRequest = z.infer<typeof LockRequestSchema>;
export type LockReply = z.infer<typeof LockReplySchema>;
export type LockRelease = z.infer<typeof LockReleaseSchema>;
export type PiecesRequest = z.infer<typeof PiecesRequestSchema>;
export type PiecesReply = z.infer<typeof PiecesReplySchema>;
export type OutputMove = z.infer<typeof OutputMoveSchema>;
export type MapOutputIndex = z.infer<typeof MapOutputIndexSchema>;
export type SegmentsRequest = z.infer<typeof SegmentsRequestSchema>;
export type LaunchRequest = z.infer<typeof LaunchRequestSchema>;
export type LaunchReply = z.infer<typeof LaunchReplySchema>;
export type InspectRequest = z.infer<typeof InspectRequestSchema>;
export type InspectReply = z.infer<typeof InspectReplySchema>;
export type ThreadStack = z.infer<typeof ThreadStackSchema>;
export type KillRequest = z.infer<typeof KillRequestSchema>;
export type RemoveRequest = z.infer<typeof RemoveRequestSchema>;
export type StopRequest = z.infer<typeof StopRequestSchema>;
export type RegisterRequest = z.infer<typeof RegisterRequestSchema>;
export type RegisterReply = z.infer<typeof RegisterReplySchema>;
export type TaskEnd = z.infer<typeof TaskEndSchema>;
export type BlockChange = z.infer<typeof BlockChangeSchema>;
export type ReportRequest = z.infer<typeof ReportRequestSchema>;
export type ReportReply = z.infer<typeof ReportReplySchema>;
export type LocationsRequest = z.infer<typeof LocationsRequestSchema>;
export type LocationsReply = z.infer<typeof LocationsReplySchema>;
export type MapStatus = z.infer<typeof MapStatusSchema>;
