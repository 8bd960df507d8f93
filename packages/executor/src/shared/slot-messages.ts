/**
 * Messages between the main thread and a slot. They are plain data sent by structured clone; bytes are stored in
 * SharedArrayBuffers and are not copied.
 *
 * A slot waiting for a reply blocks in Atomics.wait and can receive nothing else, so replies use a dedicated port
 * (`SlotData.answers`). All other messages use the worker's port.
 */

import type { MessagePort } from "node:worker_threads";
import type { CallNode } from "@volley/engine/lib/call-tree.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import type { KeyType } from "@volley/engine/lib/keys/key-types.js";
import type { Finding, TaskWarning } from "@volley/engine/lib/task-warnings.js";
import type { DirectoryHandle } from "@volley/engine/runtime/files/stored-files.js";
import type { MapOutput, SegmentChunks } from "@volley/engine/runtime/shuffle/map-output.js";
import type { ChunkResult, EncodedRows, Offer, Reading, Theft } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { FileSplit } from "@volley/engine/runtime/task/task-io.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-metrics.js";
import type { StageSpec, TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { CodeReply, FileRequest } from "@volley/engine/wire/cluster.js";
import type { OutputChunk, Terminals } from "@volley/engine/wire/executor-config.js";
import type {
  CallsReply,
  CallsRequest,
  ExecutorAddress,
  MapStatus,
  SegmentsRequest,
} from "@volley/engine/wire/messages.js";

/** Indices of the Int32 cells that a slot shares with the main thread. */
export const CONTROL = {
  /** Incremented with each reply. The slot waits on this cell. */
  answers: 0,
  /** The number of the cancelled run. Runs are numbered from 1. */
  cancelledRun: 1,
  /** KiB of execution memory that the running task holds. */
  heldKib: 2,
  /** 1 while the running task counts among those that share execution memory. */
  sharing: 3,
  /** The thread's latest heap sample (heap-sample.ts). */
  heapUsedKib: 4,
  heapTotalKib: 5,
  externalKib: 6,
  samples: 7,
  /** The table that the running task is filling. Zero rows means that there is none. */
  tableRows: 8,
  tableKib: 9,
  tableSite: 10,
  /** The number of the run that was sent ahead and has been neither started nor reclaimed, or 0. */
  aheadRun: 11,
  /** The number of native calls in progress, during which terminating the thread would abort the process. */
  nativeCalls: 12,
  /** 1 once the thread has made such a call. */
  hasCalledNative: 13,
  /** The bytes that the slot has printed and the driver has not written yet. The slot waits on this cell. */
  unwrittenBytes: 14,
  /** The number of the cancelled run while the rows that it has begun may end, or 0. */
  gracefulRun: 15,
} as const;
export const CONTROL_BYTES = 64;

/** Cells shared by all slots of an executor and its main thread; sizes in KiB, so that 2 TiB fit into an Int32. */
export const MEMORY = {
  /** The memory available to storage and execution (`managedBytes` in executor-size.ts). */
  budgetKib: 0,
  storageKib: 1,
  executionKib: 2,
  /** Incremented whenever the slots' cached map outputs may be stale. */
  outputsGeneration: 3,
  /** Running tasks that have asked for execution memory. */
  sharingTasks: 4,
  /** Incremented with each release of execution memory. Tasks that need memory wait on this cell. */
  releases: 5,
  /**
   * Total KiB of blocks that have left memory since the executor started; wraps around. A thread that referenced those
   * blocks retains their bytes until its next GC.
   */
  releasedKib: 6,
  /** The process's RSS, as last sampled by the main thread. */
  residentKib: 7,
  /** The target maximum for RSS, which is the executor's memory budget. */
  processKib: 8,
  /** The untracked memory that the process may hold before the excess is assumed to be garbage. */
  untrackedKib: 9,
} as const;
export const MEMORY_BYTES = 64;

export type FetchedCode = Pick<CodeReply, "addedFiles" | "nativePackages" | "platform">;

export interface SlotData {
  readonly slotId: number;
  /** The number of slots of the executor. */
  readonly slots: number;
  readonly executorId: string;
  readonly localDir: string;
  /** On a cluster host, the directory under which the driver's files are unpacked. */
  readonly remoteRoot?: string | undefined;
  /** Set if the driver writes what tasks print. */
  readonly terminals?: Terminals | undefined;
  /** See `ExecutorConfig`. */
  readonly preloads?: readonly string[] | undefined;
  readonly answers: MessagePort;
  readonly control: Int32Array;
  readonly memory: Int32Array;
  readonly progress: Float64Array;
}

export interface RunTask {
  readonly type: "task";
  /** Counts the tasks given to this slot, from 1. */
  readonly run: number;
  readonly task: TaskSpec;
  /** Set only if this slot has not received the stage yet. */
  readonly stage?: StageSpec | undefined;
  readonly envelopes: readonly (readonly [number, Uint8Array])[];
  readonly blocks: LocalInputBlocks;
  /** Sent while another task is running. The slot starts it next, unless it has been reclaimed (CONTROL.aheadRun). */
  readonly ahead: boolean;
  /** Set if another slot runs the task, and this one is to steal from it. */
  readonly theft?: Theft | undefined;
}
/** A task's input blocks that are in local memory, by name. They are sent with the task to save a request. */
export type LocalInputBlocks = readonly (readonly [string, Uint8Array])[];
export interface ForgetPrograms {
  readonly type: "forget";
  readonly stages: readonly number[];
  readonly envelopes: readonly number[];
}
/** Map outputs have changed, so the slot must clear its cache of them. */
export interface ForgetOutputs {
  readonly type: "forgetOutputs";
}
/** Asks the thread to exit by itself, so that its CPU profile is written, which terminate() would skip. */
export interface ExitRequest {
  readonly type: "leave";
}
/** Wakes a task that is waiting for a promise. Synchronous tasks see `CONTROL.cancelledRun` instead. */
export interface Cancel {
  readonly type: "cancel";
  readonly run: number;
}
/** The thread gets no further task, and exits when the work that its tasks left pending has finished. */
export interface ExitWhenIdle {
  readonly type: "exitWhenIdle";
}
export type ToSlot = RunTask | Cancel | ExitWhenIdle | ForgetPrograms | ForgetOutputs | ExitRequest;

export interface TaskSuccess {
  readonly result?: Uint8Array | undefined;
  readonly mapOutput?: (MapOutput & { readonly shuffleId: number }) | undefined;
  readonly accumulators?: Uint8Array | undefined;
  readonly warnings?: TaskWarning[] | undefined;
  readonly findings?: Finding[] | undefined;
  readonly keyTypes?: KeyType[] | undefined;
}
export type FromSlot =
  | { readonly type: "ready" }
  | {
      readonly type: "succeeded";
      readonly run: number;
      readonly outcome: TaskSuccess;
      readonly metrics: TaskMetrics;
      readonly runMs: number;
    }
  | {
      readonly type: "failed";
      readonly run: number;
      readonly failure: Failure;
      readonly metrics: TaskMetrics;
      readonly runMs: number;
    }
  | { readonly type: "cancelled"; readonly run: number }
  /** The task did not run, because an earlier job modified this thread's intrinsics. It needs a fresh slot. */
  | { readonly type: "tainted"; readonly run: number; readonly what: string; readonly hasPendingWork: boolean }
  /** After `exitWhenIdle`, these kinds of resources still keep the thread alive. */
  | { readonly type: "stillPending"; readonly resources: readonly string[] }
  /** User code has started a process, or that process has ended. No reply is sent. */
  | { readonly type: "childProcess"; readonly pid: number; readonly isRunning: boolean }
  /** An error that no task caught: the slot must be replaced. */
  | { readonly type: "lateError"; readonly failure: Failure }
  /** User code called process.exit; the thread ends right after this. */
  | { readonly type: "exiting"; readonly code: number; readonly failure: Failure }
  | { readonly type: "call"; readonly call: number; readonly request: SlotRequest }
  /** On a cluster host, output of user code for the driver. No reply is sent. */
  | { readonly type: "printed"; readonly text: string }
  /** On a local master, text that ends a line of the driver's stdout or stderr. It has added `bytes` to `CONTROL.unwrittenBytes`. */
  | { readonly type: "output"; readonly chunk: OutputChunk; readonly bytes: number }
  | { readonly type: "unfinishedLine"; readonly chunk: OutputChunk }
  /** The slot blocks until its output has been written. */
  | { readonly type: "flushOutput" }
  | { readonly type: "profiled"; readonly stageId: number; readonly nodes: readonly CallNode[] }
  /** A cached partition's file cannot be read. No reply is sent. */
  | { readonly type: "lostBlock"; readonly name: string }
  /** The slot has stopped reading a stream. No reply is sent. */
  | { readonly type: "closeStream"; readonly stream: number };

/** Where a slot finds a block's bytes. */
export type BlockLocation =
  | { readonly at: "memory"; readonly bytes: Uint8Array }
  /** A range of a local file. `crc32` is the checksum of that range. */
  | {
      readonly at: "disk";
      readonly path: string;
      readonly offset: number;
      readonly length: number;
      readonly crc32: number;
    };

/** A complete map output stored on this executor. */
export interface LocalOutput {
  readonly mapPartition: number;
  readonly location: BlockLocation;
  /** See MapOutput. Stored in shared memory, like the offsets and checksums. */
  readonly partitions?: Uint32Array | undefined;
  readonly offsets: Float64Array;
  /** One checksum per segment. */
  readonly checksums: Uint32Array;
  /** Set if any segment has more than one chunk. Also stored in shared memory. */
  readonly chunks?: SegmentChunks | undefined;
}

/** All map outputs of a shuffle. A slot may keep them until the generation changes. */
export interface ShuffleOutputs {
  /** By map partition. An output on another executor is described by its status. */
  readonly outputs: readonly (LocalOutput | MapStatus)[];
  readonly executors: ReadonlyMap<string, ExecutorAddress>;
  /** The bytes that a task may have requested from other executors and not yet read. */
  readonly fetchBytes: number;
  readonly generation: number;
}

/** A request to another executor that a slot has planned. */
export interface SegmentFetch {
  readonly id: number;
  /** Undefined if the driver no longer lists the executor. */
  readonly address: ExecutorAddress | undefined;
  readonly request: SegmentsRequest;
  /** The first output in the request's range. */
  readonly first: MapStatus;
}
export interface FetchFailure {
  /** Why the request failed. Undefined if the reply lacked the segment, or it was damaged. */
  readonly error: string | undefined;
  readonly isUnreachable: boolean;
}
export type FetchOutcome = { readonly body: Uint8Array } | FetchFailure;

/** The methods of `StealingHost`. */
export type StealingRequest =
  | { readonly step: "open"; readonly offer: Offer }
  | { readonly step: "add"; readonly offerId: number; readonly rows: readonly EncodedRows[] }
  | { readonly step: "next"; readonly offerId: number; readonly rowsMax: number; readonly reading: Reading }
  | { readonly step: "claim"; readonly offerId: number; readonly rowsMax: number }
  | { readonly step: "finish"; readonly offerId: number; readonly result: ChunkResult }
  | { readonly step: "close"; readonly offerId: number };

/** The requests that the slot pool does not answer itself. */
export type ServiceRequest = Exclude<SlotRequest, { op: "stealing" }>;

export type SlotRequest =
  | { readonly op: "stealing"; readonly request: StealingRequest }
  | { readonly op: "block"; readonly name: string }
  | { readonly op: "cached"; readonly name: string }
  | { readonly op: "put"; readonly name: string; readonly bytes: Uint8Array; readonly level: string }
  /** Releases the lock that the task took when `cached` found nothing. */
  | { readonly op: "unlock"; readonly name: string }
  | { readonly op: "mapOutputs"; readonly shuffleId: number }
  /** Starts requests, and waits for the one with the id `take`. The first call opens the stream that holds the replies. */
  | {
      readonly op: "fetchSegments";
      readonly stream: number | undefined;
      readonly start: readonly SegmentFetch[];
      readonly take: number | undefined;
    }
  /** Asks the driver where an output is now. Replies with true if another executor or attempt has it. */
  | { readonly op: "hasMoved"; readonly shuffleId: number; readonly status: MapStatus }
  /** Copies a module and the added files from the driver. `from` is the importing file's path on the driver. */
  | { readonly op: "fetchCode"; readonly from: string; readonly specifier?: string | undefined }
  | { readonly op: "driverFile"; readonly request: FileRequest; readonly bytes?: Uint8Array }
  | { readonly op: "nextChunks"; readonly stream: number }
  | { readonly op: "openFile"; readonly split: FileSplit }
  /** Hands over the next part of an output file in S3. The main thread uploads the file `partPath` and deletes it. */
  | {
      readonly op: "uploadPart";
      readonly directory: string;
      readonly file: string;
      readonly name: string;
      readonly partPath: string;
      readonly isLast: boolean;
    }
  | { readonly op: "calls"; readonly request: CallsRequest["request"] }
  | { readonly op: "readObject"; readonly directory: DirectoryHandle; readonly name: string }
  | {
      readonly op: "writeObject";
      readonly directory: DirectoryHandle;
      readonly name: string;
      readonly bytes: Uint8Array;
    }
  | {
      readonly op: "startProcess";
      readonly command: readonly string[];
      readonly env: Readonly<Record<string, string>>;
    }
  /** Passes an input chunk or signals the end of input. Replies when the chunk is accepted or output is available. */
  | {
      readonly op: "stepProcess";
      readonly stream: number;
      readonly input?: Uint8Array | undefined;
      readonly ended: boolean;
    }
  /** Evicts cached blocks to free `bytes` of execution memory. */
  | { readonly op: "freeMemory"; readonly bytes: number }
  /** Deletes cached blocks from a full disk. Replies with false if there were none. */
  | { readonly op: "freeDiskSpace" };

/** The reply type of each request. */
export interface SlotReplies {
  stealing: { readonly answer: unknown };
  fetchCode: FetchedCode;
  driverFile: Uint8Array | undefined;
  block: BlockLocation;
  cached: BlockLocation | undefined;
  /** Whether the partition was kept, or the copy that another attempt stored first. */
  put: boolean | BlockLocation;
  unlock: undefined;
  mapOutputs: ShuffleOutputs;
  fetchSegments: { readonly stream: number; readonly outcome: FetchOutcome | undefined };
  hasMoved: boolean;
  /** `storedPerByte` is the ratio by which a file has been compressed so far. */
  nextChunks: { readonly chunks: readonly Uint8Array[]; readonly done: boolean; readonly storedPerByte?: number };
  openFile: { readonly stream: number };
  calls: CallsReply;
  readObject: Uint8Array | undefined;
  writeObject: undefined;
  uploadPart: undefined;
  startProcess: { readonly stream: number };
  stepProcess: { readonly chunks: readonly Uint8Array[]; readonly taken: boolean; readonly done: boolean };
  freeMemory: boolean;
  freeDiskSpace: boolean;
}
export type SlotReply = SlotReplies[keyof SlotReplies];

/** A message on the reply port. */
export type ReplyMessage =
  { readonly call: number; readonly value: SlotReply } | { readonly call: number; readonly failure: Failure };
