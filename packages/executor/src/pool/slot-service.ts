/** Serves running tasks' requests to the main thread: blocks, shuffle segments, files and child processes. */

import { assert, unreachable } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { TaskFetchError } from "@volley/engine/runtime/task/task-io.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { type BlockId, blockName, parseBlockName } from "@volley/engine/wire/block-id.js";
import type { CallsReply, CallsRequest } from "@volley/engine/wire/messages.js";
import type { BlockManager } from "../blocks/block-manager.js";
import { ChildProgram } from "../io/child-program.js";
import type { ChunkSource } from "../io/chunk-source.js";
import type { BlockClient } from "../net/block-client.js";
import { BroadcastFetcher } from "../net/broadcast-fetcher.js";
import type { CacheAccess } from "../net/cache-access.js";
import type { CodeFetcher } from "../net/code-fetcher.js";
import type { DriverClient } from "../net/driver-client.js";
import type {
  BlockLocation,
  LocalInputBlocks,
  ServiceRequest,
  ShuffleOutputs,
  SlotReplies,
  SlotReply,
  SlotRequest,
} from "../shared/slot-messages.js";
import type { LaunchLocations } from "../shuffle/launch-locations.js";
import type { ReadAhead } from "../shuffle/read-ahead.js";
import { SegmentFetches } from "../shuffle/segment-fetches.js";
import { hasMoved, type ShuffleLocations } from "../shuffle/shuffle-location-cache.js";
import type { SlotFiles } from "./slot-files.js";

export interface SlotServiceDependencies {
  readonly executorId: string;
  readonly blocks: BlockManager;
  readonly driver: DriverClient;
  readonly epoch: () => number;
  readonly blockClient: BlockClient;
  readonly readAhead: ReadAhead;
  /** See `MemoryLimits`. */
  readonly fetchBytes: number;
  readonly outputsGeneration: () => number;
  readonly locationsOf: (taskId: number) => LaunchLocations;
  readonly cache: CacheAccess;
  readonly files: SlotFiles;
  /** Set on a cluster host. */
  readonly code?: CodeFetcher | undefined;
}

const LOCAL_INPUT_BLOCKS_MAX = 2;

interface OpenStream {
  readonly slotId: number;
  readonly source: ChunkSource | ChildProgram | SegmentFetches;
}

export class SlotService {
  readonly #dependencies: SlotServiceDependencies;
  readonly #streams = new Map<number, OpenStream>();
  readonly #fetching = new Map<string, Promise<Uint8Array>>();
  readonly #broadcasts: BroadcastFetcher;
  #lastStream = 0;

  constructor(dependencies: SlotServiceDependencies) {
    this.#dependencies = dependencies;
    const { executorId, driver, epoch } = dependencies;
    this.#broadcasts = new BroadcastFetcher({ executorId, driver, epoch, client: dependencies.blockClient });
  }

  /** Returns a range of a broadcast that is still being fetched, to serve to other executors. */
  part(broadcastId: number, from: number, until: number): Uint8Array | undefined {
    return this.#broadcasts.part(broadcastId, from, until);
  }

  /**
   * Returns the in-memory input blocks to send along with a task. Limited to tasks that read one or two, because all of
   * them would be held while the task runs.
   */
  localInputBlocks({ inputs }: TaskSpec): LocalInputBlocks {
    const names = inputs.flatMap((input) => ("block" in input ? [blockName(input.block)] : []));
    if (names.length > LOCAL_INPUT_BLOCKS_MAX) return [];
    return names.flatMap((name) => {
      const location = this.#dependencies.blocks.locate(name);
      return location?.at === "memory" ? [[name, location.bytes] as const] : [];
    });
  }

  serve(slotId: number, task: TaskSpec, request: ServiceRequest): SlotReply | Promise<SlotReply> {
    switch (request.op) {
      case "block":
        return this.#block(request.name);
      case "cached":
        return this.#dependencies.blocks.locate(request.name) ?? this.#readCached(slotId, task, request.name);
      case "put":
        return this.#put(slotId, request.name, request.bytes, request.level);
      case "unlock":
        this.#dependencies.cache.unlock(slotId, request.name);
        return undefined;
      case "mapOutputs":
        return this.#mapOutputs(task, request.shuffleId);
      case "fetchSegments":
        return this.#fetchSegments(slotId, task, request);
      case "hasMoved":
        return this.#dependencies
          .locationsOf(task.taskId)
          .refreshShuffle(request.shuffleId)
          .then((locations) => hasMoved(request.status, locations) === true);
      case "fetchCode":
        assert(this.#dependencies.code !== undefined, "only slots on a cluster host fetch code");
        return this.#dependencies.code.fetch({ from: request.from, specifier: request.specifier });
      case "driverFile":
        return this.#dependencies.files.driverStore?.request(request.request, request.bytes);
      case "nextChunks":
        return this.#nextChunks(request.stream);
      case "openFile":
        return { stream: this.#open(slotId, this.#dependencies.files.open(request.split)) };
      case "calls":
        return this.#calls(task, request.request);
      case "readObject":
        return this.#dependencies.files.readObject(request.directory, request.name);
      case "writeObject":
        return this.#dependencies.files.writeObject(request.directory, request.name, request.bytes);
      case "uploadPart":
        return this.#dependencies.files.uploadPart(slotId, request);
      case "startProcess":
        return { stream: this.#open(slotId, new ChildProgram(request.command, request.env)) };
      case "stepProcess":
        return this.#stepProcess(request.stream, request.input, request.ended);
      case "freeMemory":
        return this.#dependencies.blocks.freeMemoryForExecution(request.bytes);
      case "freeDiskSpace":
        return this.#dependencies.blocks.freeDiskSpace();
      default:
        return unreachable(request);
    }
  }

  closeStream(slotId: number, stream: number): void {
    const open = this.#streams.get(stream);
    if (open === undefined || open.slotId !== slotId) return;
    this.#streams.delete(stream);
    open.source.close();
  }

  /** Releases the locks and streams that the slot's finished task left open. */
  release(slotId: number): void {
    this.#dependencies.cache.unlockAll(slotId);
    this.#dependencies.files.release(slotId);
    for (const [stream, open] of this.#streams) {
      if (open.slotId === slotId) this.closeStream(slotId, stream);
    }
  }

  close(): void {
    this.#dependencies.files.close();
    for (const [stream, { slotId }] of this.#streams) this.closeStream(slotId, stream);
  }

  #calls({ taskId }: TaskSpec, request: CallsRequest["request"]): Promise<CallsReply> {
    const { driver, executorId, epoch } = this.#dependencies;
    return driver.calls({ executorId, epoch: epoch(), taskId, request });
  }

  #block(name: string): BlockLocation | Promise<BlockLocation> {
    const location = this.#dependencies.blocks.locate(name);
    if (location !== undefined) return location;
    const id = parseBlockName(name);
    assert(id !== undefined, "slots name blocks by their ids");
    if (id.kind !== "source" && id.kind !== "broadcast" && id.kind !== "class") {
      const why =
        id.kind === "rdd"
          ? "was lost with its executor, and a local checkpoint has no lineage to recompute it from"
          : "is not on this executor";
      throw new VolleyError("BLOCK_LOST", `the block ${name} ${why}`);
    }
    return this.#fetchFromDriver(id, name).then((bytes) => ({ at: "memory", bytes }));
  }

  /** Tasks that want the same block share one transfer. */
  #fetchFromDriver(id: BlockId, name: string): Promise<Uint8Array> {
    let fetching = this.#fetching.get(name);
    if (fetching === undefined) {
      const store = (bytes: Uint8Array) => this.#dependencies.blocks.putCopy(id, bytes);
      fetching = this.#dependencies.driver
        .block(name)
        .then(async (bytes) => {
          if (bytes === undefined && id.kind === "broadcast") return this.#broadcasts.fetch(id.broadcastId, store);
          if (bytes === undefined)
            throw new VolleyError("PROTOCOL", `the driver reports that ${name} must be fetched in pieces`);
          await store(bytes);
          return bytes;
        })
        .catch((error: unknown) => {
          // The scheduler would interpret FETCH_FAILED as a lost map output.
          if (!VolleyError.is(error, "FETCH_FAILED")) throw error;
          throw new VolleyError("BLOCK_LOST", `the block ${name} could not be read from the driver`, { cause: error });
        })
        .finally(() => this.#fetching.delete(name));
      this.#fetching.set(name, fetching);
    }
    return fetching;
  }

  #readCached(slotId: number, { taskId }: TaskSpec, name: string): Promise<BlockLocation | undefined> {
    return this.#dependencies.cache.read(slotId, taskId, name, this.#dependencies.locationsOf(taskId).holders(name));
  }

  #put(slotId: number, name: string, bytes: Uint8Array, levelName: string): Promise<SlotReplies["put"]> {
    const level = StorageLevel[levelName as keyof typeof StorageLevel];
    assert(level !== undefined, "cached partitions have a level");
    return this.#dependencies.cache.put(slotId, name, bytes, level);
  }

  async #mapOutputs(task: TaskSpec, shuffleId: number): Promise<ShuffleOutputs> {
    const { executorId, blocks, fetchBytes } = this.#dependencies;
    const launch = this.#dependencies.locationsOf(task.taskId);
    const known = launch.shuffle(shuffleId);
    // Read before waiting, so that the slot does not keep locations that are replaced in the meantime.
    const generation = this.#dependencies.outputsGeneration();
    let locations = await known;
    if (!locations.complete) locations = await launch.refreshShuffle(shuffleId);
    if (!locations.complete) throw incomplete(shuffleId, locations);
    const outputs = locations.outputs.map((status) => {
      if (status.executorId !== executorId) return status;
      const { mapPartition, attempt } = status;
      const output = blocks.mapOutput(blockName({ kind: "shuffle", shuffleId, mapPartition, attempt }));
      if (output === undefined) throw this.#missingOutputError(shuffleId, mapPartition);
      return { ...output, mapPartition };
    });
    return { outputs, executors: locations.executors, fetchBytes, generation };
  }

  async #fetchSegments(
    slotId: number,
    task: TaskSpec,
    request: SlotRequest & { op: "fetchSegments" },
  ): Promise<SlotReplies["fetchSegments"]> {
    const launch = this.#dependencies.locationsOf(task.taskId);
    const refresh = (shuffleId: number) => launch.refreshShuffle(shuffleId);
    const { readAhead } = this.#dependencies;
    const segments = readAhead.segments.bind(readAhead, task.taskId);
    const stream = request.stream ?? this.#open(slotId, new SegmentFetches({ segments }, refresh));
    const fetches = this.#streams.get(stream)?.source;
    assert(fetches instanceof SegmentFetches, "the stream is open");
    for (const fetch of request.start) fetches.start(fetch);
    return { stream, outcome: request.take === undefined ? undefined : await fetches.take(request.take) };
  }

  #missingOutputError(shuffleId: number, mapPartition: number): TaskFetchError {
    const { executorId } = this.#dependencies;
    const message = `map output ${mapPartition} of shuffle ${shuffleId} is no longer on executor ${executorId}`;
    return new TaskFetchError({ shuffleId, mapPartition, executorId }, message);
  }

  async #nextChunks(stream: number): Promise<SlotReplies["nextChunks"]> {
    const source = this.#streams.get(stream)?.source;
    assert(source !== undefined && "next" in source, "the stream is open");
    const next = await source.next();
    if (next.done) this.#streams.delete(stream);
    return next;
  }

  async #stepProcess(
    stream: number,
    input: Uint8Array | undefined,
    ended: boolean,
  ): Promise<SlotReplies["stepProcess"]> {
    const source = this.#streams.get(stream)?.source;
    assert(source instanceof ChildProgram, "the child process is running");
    const step = await source.step(input, ended);
    if (step.done) this.#streams.delete(stream);
    return step;
  }

  #open(slotId: number, source: OpenStream["source"]): number {
    const stream = ++this.#lastStream;
    this.#streams.set(stream, { slotId, source });
    return stream;
  }
}

function incomplete(shuffleId: number, locations: ShuffleLocations): TaskFetchError {
  const present = new Set(locations.outputs.map(({ mapPartition }) => mapPartition));
  let mapPartition = 0;
  while (present.has(mapPartition)) mapPartition++;
  return new TaskFetchError(
    { shuffleId, mapPartition, executorId: "" },
    `map output ${mapPartition} of shuffle ${shuffleId} is not available on any executor`,
  );
}
