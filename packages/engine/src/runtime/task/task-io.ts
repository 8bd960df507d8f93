/**
 * The interface through which a running task accesses its host, such as an executor's slot thread or an in-memory test
 * host.
 *
 * Every call is synchronous: a slot waits for data with Atomics.wait, so stage programs need no promises. A call that
 * cannot be served throws a VolleyError (FETCH_FAILED is a `TaskFetchError`, which carries `fetch`). Returned bytes may
 * be shared with other threads and must not be modified.
 */

import type { ErrorDetails } from "../../lib/errors.js";
import { type FailedFetch, VolleyError } from "../../lib/errors.js";
import type { KeyType } from "../../lib/keys/key-types.js";
import type { Findings } from "../../lib/task-warnings.js";
import type { WarningCode } from "../../lib/warning-codes.js";
import type { StorageLevel } from "../../lineage/storage-level.js";
import type { BlockId } from "../../wire/block-id.js";
import type { CallSession } from "../calls/call-host.js";
import type { PendingCalls } from "../calls/pending-calls.js";
import type { DirectoryHandle, InputCodec } from "../files/stored-files.js";
import type { FrequentKey } from "../shuffle/key-sampler.js";
import type { SpillHistory } from "../spill/spill-history.js";
import type { RowMapper, StealingHost } from "../stealing/stealing-host.js";
import type { TaskAccumulators } from "./task-accumulators.js";
import type { TaskProgress } from "./task-progress.js";

/** A byte range of a file, as planned by the driver. Files with a `codec` are never split. */
export interface FileSplit {
  readonly path: string;
  /** The offset of the first byte. */
  readonly start: number;
  /** The length in bytes. A text split owns the lines that begin inside it. */
  readonly length: number;
  readonly codec?: InputCodec | undefined;
  /** The file's whole size when the driver listed it, in bytes. */
  readonly fileLength: number;
  /** This, `url`, `isSequential`, `signature` and `credentialsId` are those of the listed file; see `InputFile`. */
  readonly version?: string | undefined;
  readonly url?: string | undefined;
  readonly isSequential?: boolean | undefined;
  readonly signature?: string | undefined;
  readonly credentialsId?: string | undefined;
  /** The number of bytes per read. The default suits reading sequentially to the end. */
  readonly chunkBytes?: number | undefined;
  /** Whether a chunk may overwrite the one before it. */
  readonly reusesBuffer?: boolean | undefined;
}

/** The output of a map task: one segment per reduce partition, concatenated in memory or in a file. */
export interface MapOutput {
  /**
   * All segments. Each is packed rows (packed-segments.ts), independent blocks (Arrow IPC streams), or both. An output
   * with packed rows has an extra, last segment for their schemas. Slots use a SharedArrayBuffer.
   */
  readonly bytes: Uint8Array | MapOutputFile;
  /**
   * The reduce partitions that have rows, in ascending order. Set only when there are few of them, in which case
   * `offsets`, `rows` and `checksums` cover only these. Otherwise, thousands of small files shuffled to as many
   * partitions would produce millions of empty segments.
   */
  readonly partitions?: Uint32Array | undefined;
  /** Byte offsets into `bytes`, one more than there are segments; an empty segment has no bytes. */
  readonly offsets: Float64Array;
  /** Rows of each segment. */
  readonly rows: Float64Array;
  /**
   * The crc32 of each segment or, for a segment with several chunks, the crc32 of the chunks' checksums. If a later
   * attempt has a different checksum, it produced different rows.
   */
  readonly checksums: Uint32Array;
  /** The locations of the blocks that make up the segments. Set only if some segment has more than one block. */
  readonly chunks?: SegmentChunks | undefined;
  /** An order-independent digest of the keys. Set only if every row has a distinct key. */
  readonly keys?: number | undefined;
  readonly frequentKey?: FrequentKey | undefined;
  /** The points at which the task's tables spilled, if any, as recorded by SpillHistory. */
  readonly spills?: readonly number[] | undefined;
}

/** The blocks of all segments of a map output. A block is the unit of reading and checksum verification. */
export interface SegmentChunks {
  /** Byte offsets into the output, one more than there are chunks. */
  readonly offsets: Float64Array;
  /** crc32 of each. */
  readonly checksums: Uint32Array;
}

/** A map output on the disk of the executor whose task wrote it. */
export interface MapOutputFile {
  readonly path: string;
  readonly byteLength: number;
  /** The checksum of the whole file. */
  readonly crc32: number;
}

/** Writes a map output sequentially. If it has not been closed when the task ends, the file is removed. */
export interface MapOutputSink {
  write(bytes: Uint8Array): void;
  close(): MapOutputFile;
}

/** One output file of a task, under a name that no other attempt shares; the driver renames it when it accepts the attempt. */
export interface OutputFile {
  write(bytes: Uint8Array): void;
  /** Flushes to the disk (fsync) and closes. Returns the file's size in bytes and its crc32. */
  close(): { readonly bytes: number; readonly crc32: number };
  /** Closes and removes the file. */
  abort(): void;
}

export interface TaskMemory {
  /**
   * Requests `bytes` of execution memory. Returns false if there is not enough, and the caller must do without.
   * `isUrgent` means that a denial would cost more than making other consumers wait or use less.
   */
  reserve(bytes: number, isUrgent?: boolean): boolean;
  release(bytes: number): void;
  /** Like `reserve` and `release`, for memory that no operator holds. It is not limited by the size of the task's heap. */
  reserveExternal?(bytes: number): boolean;
  releaseExternal?(bytes: number): void;
  /** The number of slots of the executor. */
  readonly slots?: number;
  /** Returns the bytes that every slot can reserve at the same time. */
  slotShare?(): number;
  /** Signals that the memory just passed to `release` was spilled to disk and is now garbage. */
  spilled?(): void;
  /**
   * Periodically reports the size of the table being filled, for diagnosing memory use. `site` is the index of its
   * operator among the stage's sites.
   */
  reportTableSize?(rows: number, bytes: number, site: number): void;
}

/** A spill file, written once and read sequentially. The host removes it when the task ends, even on failure. */
export interface SpillFile {
  write(bytes: Uint8Array): void;
  /** Reads all chunks, or those with the given 0-based indices, in write order and exactly as passed to `write`. */
  read(chunks?: readonly number[]): Iterable<Uint8Array>;
  remove(): void;
}

/** A rejection is a computed partition for which the cache had no room. */
export type CacheOutcome = "cacheHits" | "cacheMisses" | "cacheRejections";

export interface TaskMetrics {
  rowsRead: number;
  bytesRead: number;
  shuffleBytesRead: number;
  shuffleRowsRead: number;
  shuffleBytesWritten: number;
  shuffleRowsWritten: number;
  spilledBytes: number;
  cacheHits: number;
  cacheMisses: number;
  resultBytes: number;
  /** The estimated time for copying the values that joins and similar operators repeat. */
  copyMs?: number;
  /** The rows that other slots have computed for the task, and their time. */
  stolenRows?: number;
  stolenMs?: number;
  /** The rows that the task has processed, apart from those whose asynchronous calls failed or had a stored result. */
  rowsDone?: number;
  rowsFailed?: number;
  rowsReused?: number;
  /** Counts by RDD id, such as `cacheHits.7`. */
  [byRdd: `${CacheOutcome}.${number}`]: number;
}

/** How a host that can cancel tasks tells user code about it. */
export interface TaskCancellation {
  /** Aborted when the task is cancelled. */
  readonly signal: AbortSignal;
  /** Aborts the signal now if cancellation has been requested. */
  poll(): void;
  /** Set by the task. The host calls it when a cancelled task has not ended in time and will be terminated. */
  onAbandoned: (() => void) | undefined;
  /** Keeps the host from terminating the task's thread until the returned function is called. */
  deferTermination?(): () => void;
}

export interface TaskIo {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly partition: number;
  readonly attempt: number;
  readonly executorId: string;
  readonly memory: TaskMemory;
  readonly spills: SpillHistory;
  readonly metrics: TaskMetrics;
  readonly progress: TaskProgress;
  readonly cancellation?: TaskCancellation;
  /** Undefined if no other slot may steal from this task. */
  readonly stealing?: StealingHost | undefined;
  /** Set by the task. Idle slots share the calls of `f` if it is one of the `rowFunctions` of a `mapBatchesAsync`. */
  rowMapper?: ((f: (row: never) => unknown) => RowMapper) | undefined;
  /** Reads a monotonic clock, in milliseconds. */
  readonly now: () => number;
  /** The path of the last file that was passed to `readFile`. The errors of user functions name it. */
  inputFile?: string | undefined;
  /** Set by the first asynchronous operator. */
  pendingCalls?: PendingCalls | undefined;
  /** Set once the functions of `vc.setup` have run. */
  accumulators?: TaskAccumulators | undefined;
  /** Set by a task that reports only the accumulator updates of the partitions that it has cached. */
  discardsAccumulators?: boolean | undefined;
  /** Set by a task that has left its thread in a state that later tasks must not see. */
  needsNewThread?: boolean | undefined;
  /** Set by the task. See `StageEnvironment`. */
  loweredErrors?: readonly WarningCode[] | undefined;
  /** Gives `process.env` the variables with which an RDD was first cached, if they differ. Returns the function that undoes that. */
  useVariablesOf?: ((rddId: number) => (() => void) | undefined) | undefined;
  /** Set meanwhile. Another slot would compute rows with the current variables. */
  hasEarlierVariables?: boolean | undefined;
  /** The messages that were passed to `warnOnce`. */
  warnings?: Map<string, WarningCode> | undefined;
  /** What was passed to `warnIfTasksAgree`. */
  findings?: Findings | undefined;
  keyTypes?: KeyType[] | undefined;
  /** Set by the task. Returns an error if a socket that has just connected belongs to its copy of a captured client. */
  checkConnection?: ((socket: object) => VolleyError | undefined) | undefined;
  /** Set by the task. It is called when a row gets the member of an enum, which other rows share. */
  onEnumMember?: ((member: object) => void) | undefined;

  /** Reads a block that must exist (source, broadcast or class), waiting until it has been fetched. */
  readBlock(id: BlockId): Uint8Array;
  /**
   * A cached partition, from this executor or another. Waits while another task is computing it. Returns undefined if
   * it is not stored anywhere: the caller then holds the partition's lock until `putCached` or `unlockCached`.
   */
  readCached(id: BlockId): Uint8Array | undefined;
  /**
   * Offers a computed partition to the cache, and returns whether there was room for it. If another attempt has stored
   * the partition in the meantime, returns that attempt's bytes, which the caller must use instead of its own.
   */
  putCached(id: BlockId, bytes: Uint8Array, level: StorageLevel): boolean | Uint8Array;
  /** Releases the lock of a partition if the task still holds it. Hosts that run one task at a time have no locks. */
  unlockCached?(id: BlockId): void;
  /**
   * Reads the non-empty segments of a reduce partition in map partition order, with bounded prefetching. Large segments
   * arrive as several blocks. `mapRange` is [from, until).
   */
  readSegments(shuffleId: number, reducePartition: number, mapRange?: readonly [number, number]): Iterable<Uint8Array>;
  /**
   * Reads a file from `start` to its end in chunks of up to about 1 MiB, decompressing if the split has a codec. The
   * caller stops iterating when it has read enough. Remote files are fetched ahead only for `length` bytes.
   */
  readFile(split: FileSplit): Iterable<Uint8Array>;
  /** Whether this host has the file on its own file system, in the version that was listed. */
  hasLocalFile?(split: FileSplit): boolean;
  /**
   * Creates an output file in `directory` for this attempt. `name` consists of [a-z0-9.-]. Pass `nameInTarget` if the file
   * will be committed under another name than `name`.
   */
  createOutput(directory: string, name: string, codec?: "gzip", nameInTarget?: string): OutputFile;
  /** Returns undefined if the object does not exist. */
  readObject?(directory: DirectoryHandle, name: string): Uint8Array | undefined;
  /** Creates or replaces an object, atomically and durably. */
  writeObject?(directory: DirectoryHandle, name: string, bytes: Uint8Array): void;
  /** Called by each asynchronous operator. A host without timers supports no option but `concurrency` and `onError`. */
  startCalls?(): CallSession;
  createSpill(): SpillFile;
  /** Creates the private directory of the task or of its slot, if necessary, and returns its path. */
  scratchDirectory?(scope: "task" | "slot"): string;
  /** A file for the task's map output. Hosts that keep all outputs in memory have none. */
  createMapOutput?(): MapOutputSink;
  /**
   * Runs a program without a shell, writes `input` to its stdin and returns its stdout. Throws PROCESS_FAILED if the
   * exit status is not 0.
   */
  runProcess(
    command: readonly string[],
    env: Readonly<Record<string, string>>,
    input: Iterable<Uint8Array>,
  ): Iterable<Uint8Array>;
  /** Computes zlib's crc32. Pass the checksum of the preceding bytes as `before` to continue it. */
  crc32(bytes: Uint8Array, before?: number): number;
  /** Whether the bytes are valid UTF-8. */
  isUtf8(bytes: Uint8Array): boolean;
  /** Allocates bytes that can be shared between threads. */
  allocate(length: number): Uint8Array;
  /** Throws CANCELLED if the task has been cancelled. Called at batch boundaries. */
  checkCancelled(): void;
}

/** A map output that could not be read; the scheduler computes it again. */
export class TaskFetchError extends VolleyError {
  readonly fetch: FailedFetch;

  constructor(fetch: FailedFetch, message: string, details: ErrorDetails = {}) {
    super("FETCH_FAILED", message, { details });
    this.fetch = fetch;
  }
}
