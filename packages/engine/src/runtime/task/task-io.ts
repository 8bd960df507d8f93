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
import type { StorageLevel } from "../../lineage/storage-level.js";
import type { BlockId } from "../../wire/block-id.js";
import type { CallSession } from "../calls/call-host.js";
import type { DirectoryHandle, FileCopy, InputCodec } from "../files/stored-files.js";
import type { MapOutputSink } from "../shuffle/map-output.js";
import type { SpillHistory } from "../spill/spill-history.js";
import type { StealingHost } from "../stealing/stealing-host.js";
import type { TaskMetrics } from "./task-metrics.js";
import type { TaskProgress } from "./task-progress.js";
import type { TaskState } from "./task-state.js";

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
  /** This, `url`, `isSequential`, `copy`, `signature` and `credentialsId` are those of the listed file; see `InputFile`. */
  readonly version?: string | undefined;
  readonly url?: string | undefined;
  readonly isSequential?: boolean | undefined;
  readonly copy?: FileCopy | undefined;
  readonly signature?: string | undefined;
  readonly credentialsId?: string | undefined;
  /** @internal See `InputFile.compressed`. */
  readonly compressed?: { readonly codec: InputCodec; readonly size: number } | undefined;
  /** The number of bytes per read. The default suits reading sequentially to the end. */
  readonly chunkBytes?: number | undefined;
  /** Whether a chunk may overwrite the one before it. */
  readonly reusesBuffer?: boolean | undefined;
}

/** One output file of a task, under a name that no other attempt shares; the driver renames it when it accepts the attempt. */
export interface OutputFile {
  write(bytes: Uint8Array): void;
  /** Renames a finished file of `outputWorkDirectory` to this one, which must be empty and uncompressed. */
  adopt?(path: string): void;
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

/** The blocks of executors and of the driver. */
interface TaskBlocks {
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
}

/** The files of users, and those of the executor. */
interface TaskFiles {
  /**
   * Reads a file from `start` to its end in chunks of up to about 1 MiB, decompressing if the split has a codec. The
   * caller stops iterating when it has read enough. Remote files are fetched ahead only for `length` bytes.
   */
  readFile(split: FileSplit): Iterable<Uint8Array>;
  /**
   * Whether this host has the file on its own file system, in the version that was listed. A stream lists prefixes of files
   * that may grow, which count only with `mayBeLonger`.
   */
  hasLocalFile?(split: FileSplit, mayBeLonger?: boolean): boolean;
  /**
   * Creates an output file in `directory` for this attempt. `name` consists of [a-z0-9.-]. Pass `nameInTarget` if the file
   * will be committed under another name than `name`.
   */
  createOutput(directory: string, name: string, codec?: "gzip", nameInTarget?: string): OutputFile;
  /** Creates a directory in that of a save, which is removed when the task ends. Returns undefined if the save is not to this host. */
  outputWorkDirectory?(directory: string): string | undefined;
  /** Returns undefined if the object does not exist. */
  readObject?(directory: DirectoryHandle, name: string): Uint8Array | undefined;
  /** Creates or replaces an object, atomically and durably. */
  writeObject?(directory: DirectoryHandle, name: string, bytes: Uint8Array): void;
  createSpill(): SpillFile;
  /** Creates the private directory of the task or of its slot, if necessary, and returns its path. */
  scratchDirectory?(scope: "task" | "slot"): string;
  /** A file for the task's map output. Hosts that keep all outputs in memory have none. */
  createMapOutput?(): MapOutputSink;
}

export interface TaskIo extends TaskBlocks, TaskFiles {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly partition: number;
  readonly attempt: number;
  readonly executorId: string;
  readonly state: TaskState;
  readonly memory: TaskMemory;
  readonly spills: SpillHistory;
  readonly metrics: TaskMetrics;
  readonly progress: TaskProgress;
  readonly cancellation?: TaskCancellation;
  /** Undefined if no other slot may steal from this task. */
  readonly stealing?: StealingHost | undefined;
  /** Reads a monotonic clock, in milliseconds. */
  readonly now: () => number;
  /** Gives `process.env` the variables with which an RDD was first cached, if they differ. Returns the function that undoes that. */
  readonly useVariablesOf?: (rddId: number) => (() => void) | undefined;

  /** Called by each asynchronous operator. A host without timers supports no option but `concurrency` and `onError`. */
  startCalls?(): CallSession;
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
