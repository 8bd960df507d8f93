/** Implements TaskIo in a slot. File I/O happens here; blocks and asynchronous work go through the main thread. */

import { isUtf8 } from "node:buffer";
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { threadId } from "node:worker_threads";
import { crc32 as zlibCrc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isCloudUrl, isRemote } from "@volley/engine/lib/files/locations.js";
import type { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { CallSession } from "@volley/engine/runtime/calls/call-host.js";
import { attemptOutputName } from "@volley/engine/runtime/files/output-name.js";
import type { DirectoryHandle } from "@volley/engine/runtime/files/stored-files.js";
import { SpillHistory } from "@volley/engine/runtime/spill/spill-history.js";
import type { StealingHost } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { FileSplit, OutputFile, SpillFile, TaskIo } from "@volley/engine/runtime/task/task-io.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-metrics.js";
import { currentScan, readProgress, TaskProgress } from "@volley/engine/runtime/task/task-progress.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { TaskState } from "@volley/engine/runtime/task/task-state.js";
import { type BlockId, blockName } from "@volley/engine/wire/block-id.js";
import { removeDirectorySync } from "@volley/storage/local/remove-directory.js";
import { parseVersion } from "@volley/storage/local/versions.js";
import { TaskCalls } from "../calls/task-calls.js";
import { CloudDestination } from "../io/cloud-output.js";
import { DriverDestination, seesInput } from "../io/driver-files.js";
import { TaskMapOutput } from "../io/map-output-file.js";
import { AttemptOutput, LocalDestination, type OutputDestination, outputStep } from "../io/output-file.js";
import { readBlockFile } from "../io/read-block-file.js";
import { readBzip2File } from "../io/read-bzip2.js";
import { readPlainFile } from "../io/read-file.js";
import { readStream } from "../io/read-stream.js";
import { runProcess } from "../io/run-process.js";
import { TaskSpill } from "../io/spill-file.js";
import type { GarbageTracker } from "../shared/garbage-tracker.js";
import { HeapSampler } from "../shared/heap-sample.js";
import { allocateShared, onSharedMemory, recordBorrowedBytes, recordSharedBytes } from "../shared/shared-memory.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { BlockLocation, SlotData } from "../shared/slot-messages.js";
import type { OutputCache } from "../shuffle/output-cache.js";
import { readSegments } from "../shuffle/read-segments.js";
import { SlotCancellation } from "./slot-cancellation.js";
import { SlotMemory } from "./slot-memory.js";
import { stealingHostOf } from "./slot-stealing.js";

/** This and `crc32` are captured when the slot starts; see intrinsics.ts. */
const now = performance.now.bind(performance);
const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;

export interface SlotServices {
  /** This and `garbage` persist across tasks. */
  readonly outputs: OutputCache;
  readonly garbage: GarbageTracker;
  /** The blocks that were sent with the task. */
  readonly inputBlocks: Map<string, Uint8Array>;
  readonly useVariablesOf: NonNullable<TaskIo["useVariablesOf"]>;
}

export class SlotIo implements TaskIo {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly partition: number;
  readonly attempt: number;
  readonly executorId: string;
  readonly state = new TaskState();
  readonly useVariablesOf: SlotServices["useVariablesOf"];
  readonly now = now;
  readonly stealing: StealingHost | undefined;
  readonly progress: TaskProgress;
  readonly memory: SlotMemory;
  readonly spills: SpillHistory;
  readonly cancellation: SlotCancellation;
  readonly metrics: TaskMetrics = {
    rowsRead: 0,
    bytesRead: 0,
    shuffleBytesRead: 0,
    shuffleRowsRead: 0,
    shuffleBytesWritten: 0,
    shuffleRowsWritten: 0,
    spilledBytes: 0,
    cacheHits: 0,
    cacheMisses: 0,
    resultBytes: 0,
  };
  readonly #channel: SlotChannel;
  readonly #sampler: HeapSampler;
  readonly #outputs: OutputCache;
  readonly #garbage: GarbageTracker;
  readonly #inputBlocks: Map<string, Uint8Array>;
  readonly #localDir: string;
  readonly #isClusterHost: boolean;
  readonly #open = new Set<{ dispose(): void }>();
  /** Cached partitions that this task is computing. */
  readonly #locked = new Set<string>();
  #calls: TaskCalls | undefined;
  #mapOutput: TaskMapOutput | undefined;
  #scratch: { dispose(): void } | undefined;

  constructor(data: SlotData, channel: SlotChannel, shared: SlotServices, task: TaskSpec) {
    const { outputs, garbage, inputBlocks } = shared;
    this.useVariablesOf = shared.useVariablesOf;
    this.taskId = task.taskId;
    this.jobId = task.jobId;
    this.stageId = task.stageId;
    this.partition = task.partition;
    this.attempt = task.attempt;
    this.executorId = data.executorId;
    // The earlier attempt may have failed because several slots had its rows at once.
    this.stealing = data.slots > 1 && task.attempt === 0 ? stealingHostOf(channel) : undefined;
    this.progress = new TaskProgress(data.progress);
    this.#sampler = new HeapSampler(data.control);
    this.memory = new SlotMemory(channel, data.control, data.memory, {
      now,
      garbage,
      sampler: this.#sampler,
      slots: data.slots,
    });
    this.spills = new SpillHistory(task.spills);
    this.cancellation = new SlotCancellation(channel.run, data.control);
    this.#channel = channel;
    this.#outputs = outputs;
    this.#garbage = garbage;
    this.#inputBlocks = inputBlocks;
    this.#localDir = data.localDir;
    this.#isClusterHost = data.remoteRoot !== undefined;
  }

  readBlock(id: BlockId): Uint8Array {
    const name = blockName(id);
    return this.#bytesAt(this.#takeInputBlock(name) ?? this.#channel.ask({ op: "block", name }));
  }

  readCached(id: BlockId): Uint8Array | undefined {
    const name = blockName(id);
    for (;;) {
      // A cancellation only interrupts a wait that has already begun.
      this.#channel.checkCancelled();
      const location = this.#takeInputBlock(name) ?? this.#channel.ask({ op: "cached", name });
      if (location === undefined) break;
      try {
        return this.#bytesAt(location);
      } catch (error) {
        // A damaged or vanished copy is a lost copy: look for another one, or compute the partition again.
        if (!VolleyError.is(error, "BLOCK_CORRUPT") && !VolleyError.is(error, "BLOCK_LOST")) throw error;
        this.#channel.post({ type: "lostBlock", name });
      }
    }
    this.#locked.add(name);
    return undefined;
  }

  putCached(id: BlockId, bytes: Uint8Array, level: StorageLevel): boolean | Uint8Array {
    const name = blockName(id);
    const stored = this.#channel.ask({ op: "put", name, bytes: this.shared(bytes), level: level.name });
    this.#locked.delete(name);
    return typeof stored === "boolean" ? stored : this.#bytesAt(stored);
  }

  unlockCached(id: BlockId): void {
    const name = blockName(id);
    if (this.#locked.delete(name)) this.#channel.ask({ op: "unlock", name });
  }

  readSegments(shuffleId: number, reducePartition: number, mapRange?: readonly [number, number]): Iterable<Uint8Array> {
    const read = { shuffleId, reducePartition, mapRange, executorId: this.executorId };
    return readSegments(this.#channel, this.#outputs, read);
  }

  readFile(split: FileSplit): Iterable<Uint8Array> {
    this.state.inputFile = split.path;
    if (split.compressed !== undefined) {
      const { codec, size } = split.compressed;
      const whole = { ...split, compressed: undefined, codec, fileLength: size, reusesBuffer: false };
      return sliceChunks(this.readFile(whole), split.start, split.fileLength);
    }
    if (split.codec === undefined) currentScan().storedPerByte = 1;
    if (split.codec === undefined) return this.#readStored(split);
    // A compressed file is always read whole.
    const whole = { ...split, start: 0, length: split.fileLength };
    if (split.codec === "bzip2") return readBzip2File(split.path, this.#readStored({ ...whole, codec: undefined }));
    return this.#readOnMainThread(whole);
  }

  hasLocalFile(split: FileSplit, mayBeLonger = false): boolean {
    if (split.compressed !== undefined || isRemote(split.path)) return false;
    // A native library would read past the end of a prefix.
    return (mayBeLonger || parseVersion(split.version).hash === undefined) && seesInput(split);
  }

  createOutput(directory: string, name: string, codec?: "gzip", nameInTarget = name): OutputFile {
    assert(/^[A-Za-z0-9_][A-Za-z0-9._-]*$/.test(name), `${name} is a plain file name`);
    const file = attemptOutputName(name, this.taskId);
    const destination = isCloudUrl(directory)
      ? new CloudDestination(this.#channel, { directory, file, name: nameInTarget }, this.scratchDirectory("task"))
      : this.#localDestination(directory, file);
    return this.#owned(new AttemptOutput(destination, codec));
  }

  outputWorkDirectory(directory: string): string | undefined {
    if (isCloudUrl(directory) || !existsSync(directory)) return undefined;
    const path = join(directory, attemptOutputName("work", this.taskId));
    outputStep(path, () => mkdirSync(path));
    this.#owned({ dispose: () => removeDirectorySync(path) });
    return path;
  }

  readObject(directory: DirectoryHandle, name: string): Uint8Array | undefined {
    return this.#channel.ask({ op: "readObject", directory, name });
  }

  writeObject(directory: DirectoryHandle, name: string, bytes: Uint8Array): void {
    this.#channel.ask({ op: "writeObject", directory, name, bytes: this.shared(bytes) });
  }

  startCalls(): CallSession {
    this.#calls ??= new TaskCalls(this, (request) => this.#channel.ask({ op: "calls", request }));
    const session = this.#calls.start();
    // An operator whose output is abandoned may never finish.
    this.#owned({ dispose: session.close });
    return session;
  }

  createSpill(): SpillFile {
    return this.#owned(new TaskSpill(this.#localDir, this.metrics, () => this.#freeDiskSpace()));
  }

  scratchDirectory(scope: "task" | "slot"): string {
    const path = join(
      this.#localDir,
      scope === "slot" ? `scratch-slot-${threadId}` : `scratch-task-${this.taskId}-${threadId}`,
    );
    mkdirSync(path, { recursive: true, mode: 0o700 });
    if (scope !== "slot") this.#scratch ??= this.#owned({ dispose: () => removeDirectorySync(path) });
    return path;
  }

  createMapOutput(): TaskMapOutput {
    this.#mapOutput = this.#owned(new TaskMapOutput(this.#localDir, this.taskId, () => this.#freeDiskSpace()));
    return this.#mapOutput;
  }

  /** Passes ownership of the map output to the main thread after the task has succeeded. */
  keepMapOutput(): void {
    this.#mapOutput?.keep();
  }

  runProcess(
    command: readonly string[],
    env: Readonly<Record<string, string>>,
    input: Iterable<Uint8Array>,
  ): Iterable<Uint8Array> {
    return runProcess(this.#channel, command, env, input);
  }

  crc32(bytes: Uint8Array, before?: number): number {
    return crc32(bytes, before);
  }

  isUtf8(bytes: Uint8Array): boolean {
    return isUtf8(bytes);
  }

  allocate(length: number): Uint8Array {
    return allocateShared(length);
  }

  /** Returns `bytes` if it is already in shared memory, and otherwise a copy that is. */
  shared(bytes: Uint8Array): Uint8Array {
    return onSharedMemory(bytes);
  }

  checkCancelled(): void {
    this.#sampler.pass();
    this.#garbage.pass();
    this.#channel.checkCancelled();
  }

  /** Releases the task's memory and files, whatever its outcome. Only output that was handed over remains. */
  end(): void {
    const progress = readProgress(this.progress.cells);
    for (const name of ["rowsDone", "rowsFailed", "rowsReused"] as const) {
      if (progress[name] > 0) this.metrics[name] = progress[name];
    }
    this.memory.releaseAll();
    for (const open of this.#open) open.dispose();
    this.#open.clear();
  }

  #readStored(split: FileSplit): Generator<Uint8Array> {
    const isElsewhere = isRemote(split.path) || (this.#isClusterHost && !seesInput(split));
    return isElsewhere ? this.#readOnMainThread(split) : readPlainFile(split);
  }

  /** The name of a save's directory is unique, so a host that has it shares the driver's file system. */
  #localDestination(directory: string, file: string): OutputDestination {
    const path = join(directory, file);
    return this.#isClusterHost && !existsSync(directory)
      ? new DriverDestination(this.#channel, path)
      : new LocalDestination(path);
  }

  *#readOnMainThread(split: FileSplit): Generator<Uint8Array> {
    const { stream } = this.#channel.ask({ op: "openFile", split });
    for (const chunk of readStream(this.#channel, stream, currentScan())) {
      // A chunk is freed only after this thread has also collected its garbage.
      recordSharedBytes(chunk.byteLength);
      yield chunk;
    }
  }

  #freeDiskSpace(): boolean {
    return this.#channel.ask({ op: "freeDiskSpace" });
  }

  #owned<T extends { dispose(): void }>(resource: T): T {
    this.#open.add(resource);
    return resource;
  }

  /** Returns a block that was sent with the task, but only once, because it may be evicted while the task runs. */
  #takeInputBlock(name: string): BlockLocation | undefined {
    const bytes = this.#inputBlocks.get(name);
    this.#inputBlocks.delete(name);
    return bytes && { at: "memory", bytes };
  }

  #bytesAt(location: BlockLocation): Uint8Array {
    if (location.at === "disk") return readBlockFile(location, allocateShared);
    recordBorrowedBytes(location.bytes.byteLength);
    return location.bytes;
  }
}

/** Yields the bytes from the offset `start` up to `end`. */
function* sliceChunks(chunks: Iterable<Uint8Array>, start: number, end: number): Generator<Uint8Array> {
  let position = 0;
  for (const chunk of chunks) {
    const part = chunk.subarray(Math.max(0, start - position), end - position);
    if (part.length > 0) yield part;
    position += chunk.length;
    if (position >= end) return;
  }
}
