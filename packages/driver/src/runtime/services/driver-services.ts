/** The driver's handlers for the requests of executors. */

import { isIP } from "node:net";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { BlockId } from "@volley/engine/wire/block-id.js";
import { isLoopback } from "@volley/engine/wire/loopback.js";
import type {
  CallsReply,
  CallsRequest,
  LocationsReply,
  LocationsRequest,
  LockReply,
  LockRequest,
  PiecesReply,
  PiecesRequest,
  RegisterReply,
  RegisterRequest,
  ReportReply,
  ReportRequest,
} from "@volley/engine/wire/messages.js";
import { callbackFailed } from "../../errors/job-errors.js";
import { HttpError } from "../../net/http-error.js";
import type { DriverServices } from "../../net/server.js";
import { Broadcasts } from "../blocks/broadcasts.js";
import type { DriverBlocks } from "../blocks/driver-blocks.js";
import { PartitionLocks } from "../blocks/partition-locks.js";
import type { ExecutorLink } from "../executors/executor-link.js";
import type { ServicesDependencies } from "./dependencies.js";
import { Locations } from "./locations.js";
import { Memos } from "./memos.js";
import { RateLimits } from "./rate-limits.js";
import { Reports } from "./reports.js";

/** Lower ports are privileged. No executor listens there, and a registration must not direct requests to them. */
const EXECUTOR_PORT_MIN = 1024;

export class DriverServicesImpl implements DriverServices {
  readonly #dependencies: ServicesDependencies;
  readonly #broadcasts: Broadcasts;
  readonly #locations: Locations;
  readonly #reports: Reports;
  readonly #rateLimits = new RateLimits();
  readonly memos = new Memos((code, message) => this.#dependencies.warn(code, message));
  readonly #locks = new PartitionLocks<ExecutorLink>(
    (link) => this.#dependencies.registry.get(link.identity.executorId) === link,
  );

  constructor(dependencies: ServicesDependencies) {
    this.#dependencies = dependencies;
    this.#broadcasts = new Broadcasts(dependencies.blocks, dependencies.registry, dependencies.now);
    this.#locations = new Locations(dependencies);
    this.#reports = new Reports(dependencies, this.#locks);
  }

  register(request: RegisterRequest): RegisterReply {
    const { config, registry } = this.#dependencies;
    this.#checkAddress(request);
    const { epoch } = registry.register(request).identity;
    return { epoch, heartbeatIntervalMs: config.heartbeatIntervalMs, applicationId: config.applicationId };
  }

  /** Validates the address, because the driver will send its secret there. */
  #checkAddress({ host, port }: RegisterRequest): void {
    const name = /^[a-z0-9]([\w.-]{0,252}[a-z0-9])?$/i;
    const allowed = isLoopback(this.#dependencies.config.host)
      ? isLoopback(host)
      : (isIP(host) !== 0 || name.test(host)) && !/^(169\.254\.|fe80:|0\.|::$)/i.test(host);
    if (!allowed || port < EXECUTOR_PORT_MIN)
      throw new HttpError(400, "PROTOCOL", "an executor cannot have this address");
  }

  report(request: ReportRequest, frames: readonly Uint8Array[]): ReportReply {
    return this.#reports.receive(request, frames);
  }

  /** Called before the RDD's cached partitions are removed. */
  releasingRdd(rddId: number): void {
    this.#reports.logRelease(rddId);
  }

  locations(request: LocationsRequest): LocationsReply {
    this.#checkEpoch(request);
    return this.#locations.find(request);
  }

  inlineLocations(
    executorId: string,
    shuffleIds: readonly number[],
    cachedBlocks: readonly string[],
  ): LocationsReply | undefined {
    return this.#locations.inline(executorId, shuffleIds, cachedBlocks);
  }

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
      holders: core.blockLocations(block).flatMap((executorId) => registry.get(executorId)?.client.address ?? []),
    };
  }

  async calls({ executorId, epoch, taskId, request }: CallsRequest): Promise<CallsReply> {
    this.#checkEpoch({ executorId, epoch });
    const { registry } = this.#dependencies;
    const link = registry.get(executorId) as ExecutorLink;
    const description = link.taskDescriptions.get(taskId);
    if (description === undefined) return { failure: { code: "CANCELLED", message: "the task has ended" } };
    const task = { taskId, isRunning: () => registry.get(executorId) === link && link.taskDescriptions.has(taskId) };
    // The scheduler's clock leaves out the driver's pauses, so executors could not follow it.
    const nowMs = performance.now();
    if (request.op === "clock") return { nowMs };
    if (request.op === "permits") return { nowMs, timesMs: this.#rateLimits.grant(request, task, nowMs) };
    if (request.op === "book") return { nowMs, timesMs: [this.#rateLimits.book(request.uses, nowMs)] };
    if (request.op === "pause")
      return { nowMs, timesMs: [this.#rateLimits.pause(request.limitIds, request.delayMs, nowMs)] };
    if (request.op === "spend" || request.op === "failures" || request.op === "series") {
      const { jobId, stageId, partition } = description;
      const { jobs } = this.#dependencies;
      // A stage that jobs share may have been submitted by one that has ended.
      const tally = (jobs.get(jobId) ?? jobs.all().find((job) => job.stage(stageId)))?.options.callTally;
      if (request.op === "spend") return { isGranted: tally?.spend(request.operatorId, request.maxCalls) === true };
      if (request.op === "series")
        return {
          isGranted: (tally?.series(request.site, `${stageId} ${partition}`, request.rows) ?? 0) < request.limit,
        };
      tally?.failed(request.site, `${stageId} ${partition}`, request.rows, request.error);
      return {};
    }
    return this.memos.serve(request, task).catch((error: unknown) => {
      if (error instanceof HttpError || !VolleyError.is(error)) throw error;
      return { failure: { code: error.code, message: error.message } };
    });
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
}
