/** The driver's handlers for executor requests: registration, reports, location lookups and block fetches. */

import { isIP } from "node:net";
import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { type BlockId, blockName } from "@volley/engine/wire/block-id.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";
import type {
  LocationsReply,
  LocationsRequest,
  LockRelease,
  LockReply,
  LockRequest,
  MapStatus,
  PiecesReply,
  PiecesRequest,
  RegisterReply,
  RegisterRequest,
  ReportReply,
  ReportRequest,
  TaskEnd,
} from "@volley/engine/wire/messages.js";
import type { CoreEvent, TaskDescription } from "../core/events.js";
import { callbackFailed } from "../errors/job-errors.js";
import { HttpError } from "../net/http-error.js";
import type { DriverServices } from "../net/server.js";
import type { EventLog } from "../observe/event-log.js";
import { Broadcasts } from "./blocks/broadcasts.js";
import type { DriverBlocks } from "./blocks/driver-blocks.js";
import { PartitionLocks } from "./blocks/partition-locks.js";
import type { QueuedEvent } from "./core-loop.js";
import type { DriverConfig } from "./driver.js";
import type { ExecutorLink } from "./executors/executor-link.js";
import type { ExecutorRegistry } from "./executors/executor-registry.js";
import type { JobTable } from "./job-table.js";
import type { MapOutputLocation, SchedulerCore } from "./scheduler-core.js";

/** Lower ports are privileged. No executor listens there, and a registration must not direct requests to them. */
const EXECUTOR_PORT_MIN = 1024;
/** Locations are sent with a launch only up to these numbers of executors, and of map outputs and segments. */
const INLINE_EXECUTORS_MAX = 100;
const INLINE_SEGMENTS_MAX = 1_000;
/** The limit on concurrent result fetches across all executors, since each result may be large. */
const RESULT_FETCHES_MAX = 8;

export interface ServicesDependencies {
  readonly config: DriverConfig;
  readonly core: SchedulerCore;
  readonly registry: ExecutorRegistry;
  readonly blocks: DriverBlocks;
  readonly jobs: JobTable;
  readonly events: EventLog;
  readonly now: () => number;
  readonly post: (events: readonly QueuedEvent[]) => void;
  /** Whether an RDD is still persisted. */
  readonly isPersisted: (rddId: number) => boolean;
}

/** The location of a cached partition. */
export interface CachedBlock {
  readonly partition: number;
  readonly executorIds: readonly string[];
  readonly where: "memory" | "disk";
  readonly bytes: number;
}

interface LocationsQuery {
  readonly executorId: string;
  readonly shuffleIds: readonly number[];
  readonly blocks: readonly string[];
}

type Succeeded = TaskEnd & { outcome: "succeeded" };

export class DriverServicesImpl implements DriverServices {
  readonly #dependencies: ServicesDependencies;
  /** The executors, storage tier and size of each cached partition, by RDD and partition. */
  readonly #cached = new Map<number, Map<number, Map<string, { where: "memory" | "disk"; bytes: number }>>>();
  readonly #broadcasts: Broadcasts;
  readonly #locks = new PartitionLocks<ExecutorLink>(
    (link) => this.#dependencies.registry.get(link.identity.executorId) === link,
  );
  readonly #fetchQueue: (() => Promise<void>)[] = [];
  #fetching = 0;

  constructor(dependencies: ServicesDependencies) {
    this.#dependencies = dependencies;
    this.#broadcasts = new Broadcasts(dependencies.blocks, dependencies.registry, dependencies.now);
  }

  register(request: RegisterRequest): RegisterReply {
    const { config, registry } = this.#dependencies;
    this.#checkAddress(request);
    const { epoch } = registry.register(request).identity;
    return { epoch, heartbeatIntervalMs: config.heartbeatIntervalMs, applicationId: config.applicationId };
  }

  /** Validates the address, because the driver will send its secret there. */
  #checkAddress({ host, port }: RegisterRequest): void {
    const name = /^[a-z0-9]([a-z0-9.-]{0,252}[a-z0-9])?$/i;
    const allowed = isLoopback(this.#dependencies.config.host)
      ? isLoopback(host)
      : (isIP(host) !== 0 || name.test(host)) && !/^(169\.254\.|fe80:|0\.|::$)/i.test(host);
    if (!allowed || port < EXECUTOR_PORT_MIN)
      throw new HttpError(400, "PROTOCOL", "an executor cannot have this address");
  }

  report(request: ReportRequest, frames: readonly Uint8Array[]): ReportReply {
    const { config, registry, now } = this.#dependencies;
    const link = registry.get(request.executorId, request.incarnation);
    if (link === undefined || link.identity.epoch !== request.epoch)
      throw new HttpError(410, "EXECUTOR_LOST", "this incarnation was declared lost");
    if (link.markReportSeen(request.seq)) {
      const events: QueuedEvent[] = [];
      // Queued first, so that tasks which the executor hands back from now on do not count as failures.
      if (request.leaving !== undefined)
        events.push({ event: this.#decommissioningEvent(link, request.leaving.graceMs) });
      for (const change of request.blocks) events.push({ event: this.#blockChanged(link, change) });
      for (const release of request.released ?? []) this.#releaseLock(link, release, events);
      for (const end of request.tasks) this.#taskEnded(link, end, frames, events);
      for (const move of request.moved ?? []) {
        const { executorId, incarnation } = link.identity;
        events.push({ event: { type: "mapOutputMoved", executorId, incarnation, ...move } });
      }
      if (request.status !== undefined) {
        const { memoryUsedBytes, rssBytes, runningTaskIds } = request.status;
        const { executorId, incarnation } = link.identity;
        events.push({ event: { type: "heartbeat", executorId, incarnation, runningTaskIds, now: now() } });
        this.#dependencies.events.append({
          kind: "executorStatus",
          executorId,
          memoryUsedBytes,
          rssBytes,
          runningTasks: runningTaskIds.length,
        });
      }
      if (request.leaving?.hasLeft === true) events.push({ event: this.#decommissionedEvent(link) });
      this.#dependencies.post(events);
      this.#removeUnpersisted(request.blocks);
    }
    return { epoch: link.identity.epoch, applicationId: config.applicationId };
  }

  #decommissioningEvent({ identity: { executorId, incarnation } }: ExecutorLink, graceMs: number): CoreEvent {
    return { type: "executorDecommissioning", executorId, incarnation, graceMs, now: this.#dependencies.now() };
  }

  #decommissionedEvent({ identity: { executorId, incarnation } }: ExecutorLink): CoreEvent {
    const detail = "it has shut down";
    return {
      type: "executorLost",
      executorId,
      incarnation,
      reason: "decommissioned",
      detail,
      now: this.#dependencies.now(),
    };
  }

  #blockChanged(link: ExecutorLink, change: ReportRequest["blocks"][number]): CoreEvent {
    const { executorId, incarnation } = link.identity;
    const block = blockName(change.block);
    if (change.block.kind === "rdd")
      this.#recordCached(executorId, change.block.rddId, change.block.partition, change.where, change.bytes);
    this.#dependencies.events.append({
      kind: "blockUpdated",
      executorId,
      block,
      where: change.where,
      bytes: change.bytes,
    });
    return { type: "blockChanged", executorId, incarnation, block, where: change.where, bytes: change.bytes };
  }

  /** Removes blocks cached by tasks that started before their RDD was unpersisted, which would otherwise leak. */
  #removeUnpersisted(changes: ReportRequest["blocks"]): void {
    for (const { block, where } of changes) {
      if (block.kind !== "rdd" || where === "gone" || this.#dependencies.isPersisted(block.rddId)) continue;
      this.forgetRdd(block.rddId);
      this.#dependencies.post([{ event: { type: "rddReleased", rddId: block.rddId } }]);
    }
  }

  #taskEnded(link: ExecutorLink, end: TaskEnd, frames: readonly Uint8Array[], events: QueuedEvent[]): void {
    const { executorId, incarnation } = link.identity;
    const task = link.taskDescriptions.get(end.taskId);
    const now = this.#dependencies.now();
    const common = { executorId, incarnation, taskId: end.taskId, now };
    if (end.outcome === "killed") {
      link.taskDescriptions.delete(end.taskId);
      events.push({ event: { type: "taskKilled", ...common } });
    } else if (end.outcome === "failed") {
      link.taskDescriptions.delete(end.taskId);
      const { runMs, metrics, taskId } = end;
      events.push({
        event: { type: "taskFailed", ...common, failure: end.failure as Failure },
        end: { taskId, runMs, metrics },
      });
    } else if (end.result.at === "executor") {
      this.#fetchResult(link, end, end.result.bytes, task, frames);
    } else {
      link.taskDescriptions.delete(end.taskId);
      const result = end.result.at === "frame" ? frameOf(frames, end.result.frame) : undefined;
      const job = result === undefined ? undefined : this.#dependencies.jobs.jobOfResult(task);
      if (job !== undefined && result !== undefined) this.#dependencies.jobs.countResult(job, result.byteLength);
      events.push(this.#succeeded(link, end, result, frames));
    }
  }

  #succeeded(
    link: ExecutorLink,
    end: Succeeded,
    result: Uint8Array | undefined,
    frames: readonly Uint8Array[],
  ): QueuedEvent {
    const { executorId, incarnation } = link.identity;
    const { taskId, mapOutput, runMs, metrics } = end;
    const accumulators = end.accumulators === undefined ? undefined : frameOf(frames, end.accumulators);
    return {
      event: {
        type: "taskSucceeded",
        executorId,
        incarnation,
        taskId,
        mapOutput,
        runMs,
        now: this.#dependencies.now(),
      },
      end: { taskId, result, accumulators, runMs, metrics, frequentKey: end.frequentKey },
    };
  }

  /**
   * Fetches a large result before reporting the task's success to the core. An accepted partition is never recomputed,
   * so its result must not depend on an executor that could die.
   */
  #fetchResult(
    link: ExecutorLink,
    end: Succeeded,
    bytes: number,
    task: TaskDescription | undefined,
    frames: readonly Uint8Array[],
  ): void {
    const { executorId, incarnation } = link.identity;
    const name = blockName({ kind: "result", taskId: end.taskId });
    const job = this.#dependencies.jobs.jobOfResult(task);
    const wanted = job !== undefined && this.#dependencies.jobs.countResult(job, bytes);
    this.#enqueueFetch(async () => {
      let posted: QueuedEvent;
      try {
        const result = wanted ? await link.client.fetchBlock(name, bytes) : undefined;
        posted = this.#succeeded(link, end, result, frames);
      } catch (error) {
        if (!VolleyError.is(error)) throw error;
        if (job !== undefined) job.resultBytes -= bytes;
        const failure: Failure = {
          code: error.code,
          message: error.message,
          details: { executorId, partition: task?.partition, attempt: task?.attempt, stageId: task?.stageId },
        };
        posted = {
          event: {
            type: "taskFailed",
            executorId,
            incarnation,
            taskId: end.taskId,
            failure,
            now: this.#dependencies.now(),
          },
        };
      }
      link.taskDescriptions.delete(end.taskId);
      void link.remove({ blocks: [name] });
      this.#dependencies.post([posted]);
    });
  }

  #enqueueFetch(fetch: () => Promise<void>): void {
    this.#fetchQueue.push(fetch);
    if (this.#fetching < RESULT_FETCHES_MAX) void this.#runFetches();
  }

  async #runFetches(): Promise<void> {
    this.#fetching++;
    try {
      for (let next = this.#fetchQueue.shift(); next !== undefined; next = this.#fetchQueue.shift()) await next();
    } finally {
      this.#fetching--;
    }
  }

  locations(request: LocationsRequest): LocationsReply {
    this.#checkEpoch(request);
    return this.#locations(request);
  }

  inlineLocations(
    executorId: string,
    shuffleIds: readonly number[],
    cachedBlocks: readonly string[],
  ): LocationsReply | undefined {
    const { core, registry } = this.#dependencies;
    const lacking = cachedBlocks.filter((name) => !core.blockLocations(name).includes(executorId));
    if (shuffleIds.length + lacking.length === 0 || registry.count > INLINE_EXECUTORS_MAX) return undefined;
    const outputs = shuffleIds.reduce((sum, shuffleId) => sum + core.mapOutputs(shuffleId).length, 0);
    if (outputs > INLINE_SEGMENTS_MAX) return undefined;
    const blocks = lacking.filter((name) => core.blockLocations(name).length > 0);
    const reply = this.#locations({ executorId, shuffleIds, blocks });
    const segments = reply.shuffles.flatMap(({ outputs }) => outputs.map(({ offsets }) => 1 + offsets.length));
    return segments.reduce((sum, count) => sum + count, blocks.length) <= INLINE_SEGMENTS_MAX ? reply : undefined;
  }

  #locations(request: LocationsQuery): LocationsReply {
    const { core, registry } = this.#dependencies;
    return {
      executors: Array.from(registry.links(), ({ identity }) => ({
        executorId: identity.executorId,
        host: identity.host,
        port: identity.port,
      })),
      shuffles: request.shuffleIds.map((shuffleId) => ({
        shuffleId,
        complete: core.isShuffleComplete(shuffleId),
        outputs: statusesFor(request.executorId, core.mapOutputs(shuffleId)),
      })),
      blocks: request.blocks.map((name) => ({ name, executorIds: [...core.blockLocations(name)] })),
      ...(core.isDraining ? { isDraining: true } : {}),
    };
  }

  usesTorrent(id: BlockId, bytes: Uint8Array): boolean {
    return id.kind === "broadcast" && this.#broadcasts.usesTorrent(bytes);
  }

  pieces(request: PiecesRequest): PiecesReply {
    this.#checkEpoch(request);
    return this.#broadcasts.pieces(request);
  }

  /** Called when the broadcast's copies are removed. */
  forgetBroadcast(broadcastId: number): void {
    this.#broadcasts.forget(broadcastId);
  }

  #checkEpoch({ executorId, epoch }: { readonly executorId: string; readonly epoch: number }): void {
    if (this.#dependencies.registry.get(executorId)?.identity.epoch !== epoch)
      throw new HttpError(410, "EXECUTOR_LOST", "this incarnation was declared lost");
  }

  smallSlice(id: BlockId, bytesMax: number): Uint8Array | undefined {
    return this.#blockOf(id, (blocks) => blocks.small(id, bytesMax));
  }

  block(id: BlockId): Uint8Array | undefined {
    return this.#blockOf(id, (blocks) => blocks.get(id));
  }

  #blockOf(id: BlockId, read: (blocks: DriverBlocks) => Uint8Array | undefined): Uint8Array | undefined {
    const { blocks, jobs } = this.#dependencies;
    try {
      return read(blocks);
    } catch (error) {
      // The rows cannot be serialized. No executor is at fault, and a retry would fail too.
      if (id.kind !== "source") throw error;
      jobs.cancelReaders(id.rddId, callbackFailed("rows passed to parallelize cannot be sent", error));
      return undefined;
    }
  }

  // --- cached partitions ---------------------------------------------------------------------------------------------------------

  lock(request: LockRequest): LockReply {
    this.#checkEpoch(request);
    const { config, core, registry } = this.#dependencies;
    const { block, lockId, taskId, step } = request;
    const executor = registry.get(request.executorId) as ExecutorLink;
    const attempt = { block, executor, lockId };
    const isSpeculative = executor.taskDescriptions.get(taskId)?.speculative === true;
    return {
      isGranted: step === "commit" ? this.#locks.commit(attempt) : this.#locks.acquire(attempt, isSpeculative),
      mustCommit: config.speculation === true,
      holders: core.blockLocations(block).flatMap((executorId) => {
        const holder = registry.get(executorId)?.identity;
        return holder === undefined ? [] : [{ executorId, host: holder.host, port: holder.port }];
      }),
    };
  }

  #releaseLock(executor: ExecutorLink, { block, lockId, staleOn }: LockRelease, events: QueuedEvent[]): void {
    this.#locks.release({ block: blockName(block), executor, lockId });
    for (const holder of staleOn.flatMap((executorId) => this.#dependencies.registry.get(executorId) ?? [])) {
      void holder.remove({ blocks: [blockName(block)] });
      events.push({ event: this.#blockChanged(holder, { block, where: "gone", bytes: 0 }) });
    }
  }

  #recordCached(
    executorId: string,
    rddId: number,
    partition: number,
    where: "memory" | "disk" | "gone",
    bytes: number,
  ): void {
    let partitions = this.#cached.get(rddId);
    if (partitions === undefined) {
      if (where === "gone") return;
      partitions = new Map();
      this.#cached.set(rddId, partitions);
    }
    const holders = partitions.get(partition) ?? new Map<string, { where: "memory" | "disk"; bytes: number }>();
    if (where === "gone") holders.delete(executorId);
    else holders.set(executorId, { where, bytes });
    if (holders.size > 0) partitions.set(partition, holders);
    else partitions.delete(partition);
    if (partitions.size === 0) this.#cached.delete(rddId);
  }

  /** Executors do not report removals that the driver requested, so they are logged here to keep the log complete. */
  forgetRdd(rddId: number): void {
    const { core, events } = this.#dependencies;
    for (const [partition, holders] of this.#cached.get(rddId) ?? []) {
      const block = blockName({ kind: "rdd", rddId, partition });
      const alive = new Set(core.blockLocations(block));
      for (const executorId of holders.keys())
        if (alive.has(executorId)) events.append({ kind: "blockUpdated", executorId, block, where: "gone", bytes: 0 });
    }
    this.#cached.delete(rddId);
  }

  cachedBlocks(rddId: number): readonly CachedBlock[] {
    const { core } = this.#dependencies;
    const blocks: CachedBlock[] = [];
    for (const [partition, holders] of this.#cached.get(rddId) ?? []) {
      // The core knows which executors are lost.
      const alive = new Set(core.blockLocations(blockName({ kind: "rdd", rddId, partition })));
      const here = [...holders].filter(([executorId]) => alive.has(executorId));
      const first = here[0];
      if (first !== undefined)
        blocks.push({
          partition,
          executorIds: here.map(([executorId]) => executorId),
          where: first[1].where,
          bytes: first[1].bytes,
        });
    }
    return blocks.sort((a, b) => a.partition - b.partition);
  }
}

/**
 * Omits the segments if the requesting executor owns all the outputs. It already knows them, and with thousands of
 * partitions they make up most of the reply.
 */
function statusesFor(requesterId: string, outputs: readonly MapOutputLocation[]): MapStatus[] {
  const isAllLocal = outputs.every(({ executorId }) => executorId === requesterId);
  return outputs.map(({ partitions, offsets, ...output }) => {
    if (isAllLocal) return { ...output, offsets: [] };
    return { ...output, ...(partitions === undefined ? {} : { partitions: [...partitions] }), offsets: [...offsets] };
  });
}

function frameOf(frames: readonly Uint8Array[], index: number): Uint8Array {
  const frame = frames[index];
  if (frame === undefined) throw new VolleyError("PROTOCOL", `a report names frame ${index} of ${frames.length}`);
  // Copy (Buffer's slice() does not): a small result must not retain the whole report, and its columns need alignment.
  return new Uint8Array(frame);
}
