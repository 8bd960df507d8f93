/**
 * Wires the executor's components together and routes events between them.
 *
 * Lifecycle: the first slot starts (main.ts), the server starts listening, the executor registers, and tasks arrive.
 * The executor stops when the driver asks it to, when the driver is gone, or when a slot cannot be terminated. It
 * leaves no threads or files behind.
 */

import { rmdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { assert } from "@volley/engine/lib/assert.js";
import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import type { MemoryLimits } from "@volley/engine/lib/memory/executor-size.js";
import { type TaskWarning, WARNING_LENGTH_MAX } from "@volley/engine/lib/task-warnings.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { blockName, parseBlockName } from "@volley/engine/wire/block-id.js";
import type { ExecutorConfig } from "@volley/engine/wire/executor-config.js";
import type {
  LateFailure,
  LaunchReply,
  LaunchRequest,
  RemoveRequest,
  ReportRequest,
} from "@volley/engine/wire/messages.js";
import { WIRE_VERSION } from "@volley/engine/wire/messages.js";
import { describeRunningRows } from "@volley/engine/wire/running-rows.js";
import type { SettingsSource } from "@volley/engine/wire/store-settings.js";
import { CLOSED_HINT } from "@volley/engine/wire/tls.js";
import { SDK_PACKAGES } from "@volley/storage/cloud/driver-settings.js";
import { removeDirectorySync } from "@volley/storage/local/remove-directory.js";
import { BlockManager } from "./blocks/block-manager.js";
import { DiskStore } from "./blocks/disk-store.js";
import { MemoryStore } from "./blocks/memory-store.js";
import { SeqWindow } from "./core/seq-window.js";
import { Decommissioner } from "./decommission.js";
import { inspectTask } from "./inspect/inspect-task.js";
import { removeMapOutput } from "./io/map-output-file.js";
import { BlockClient } from "./net/block-client.js";
import { CacheAccess } from "./net/cache-access.js";
import { CodeFetcher } from "./net/code-fetcher.js";
import { DriverClient } from "./net/driver-client.js";
import { DriverStore } from "./net/driver-store.js";
import { FetchBudget } from "./net/fetch-budget.js";
import { Replicator } from "./net/replicator.js";
import { Reporter } from "./net/reporter.js";
import { createIncomingServices } from "./net/store-received.js";
import { CrashReportWriter, createCrashReport } from "./pool/crash-report.js";
import type { SlotPoolHost, TaskEnding } from "./pool/pool-state.js";
import type { ProgramStore } from "./pool/program-store.js";
import { SlotFiles } from "./pool/slot-files.js";
import type { SlotPool } from "./pool/slot-pool.js";
import { SlotService } from "./pool/slot-service.js";
import { reportOf } from "./pool/task-report.js";
import { type ExecutorServer, type ExecutorServices, startServer } from "./server.js";
import { copyWrites } from "./shared/copy-writes.js";
import { failureOf } from "./shared/failure.js";
import { GarbageTracker } from "./shared/garbage-tracker.js";
import { ProcessMemory } from "./shared/process-memory.js";
import { collectFreed, onSharedMemory, watchSharedMemory } from "./shared/shared-memory.js";
import { MEMORY } from "./shared/slot-messages.js";
import { LaunchLocations } from "./shuffle/launch-locations.js";
import { ReadAhead } from "./shuffle/read-ahead.js";
import { ShuffleLocationCache } from "./shuffle/shuffle-location-cache.js";

/** A driver that is not known to be alive and does not respond for this long is considered lost. */
const SILENCE_MAX_MS = 30_000;
/** Limits the bytes in flight for blocks that other executors push to this one. */
const INCOMING_SHARE_OF_MEMORY = 0.1;
const INCOMING_BYTES_MIN = 16 << 20;
const REGISTER_RETRY_MS = 50;
/** If the driver closes this many registration connections in a row without replying, it is assumed to reject them. */
const REGISTER_CLOSED_MAX = 5;
/** Threads that have not exited after this long are killed with the process. */
const STOP_LIMIT_MS = 1_000;
const LATE_FAILURES_MAX = 8;

export interface ExecutorDependencies {
  readonly config: ExecutorConfig;
  readonly pool: SlotPool;
  readonly programs: ProgramStore;
  readonly memoryCells: Int32Array;
  readonly limits: MemoryLimits;
  /** Whether the parent process is alive: the driver, or on a cluster the launcher, where `DriverContact` applies. */
  readonly isDriverAlive: () => boolean;
  /** Called once, when the executor has stopped. `failure` is the cause if the stop was not requested. */
  readonly ended: (failure: Failure | undefined, threadsEnded: boolean) => void;
}

export class Executor {
  readonly #dependencies: ExecutorDependencies;
  readonly #config: ExecutorConfig;
  readonly #driver: DriverClient;
  readonly #blockClient: BlockClient;
  readonly #blocks: BlockManager;
  readonly #reporter: Reporter;
  readonly #service: SlotService;
  readonly #launches = new SeqWindow();
  readonly #shuffleLocations = new ShuffleLocationCache(() => {
    this.#readAhead.clear();
    this.#outputsChanged();
  });
  readonly #readAhead: ReadAhead;
  readonly #incoming: FetchBudget;
  readonly #taskToLocations = new Map<number, LaunchLocations>();
  #server: ExecutorServer | undefined;
  #crashReporter: CrashReportWriter | undefined;
  #epoch: number | undefined;
  #cpuAtStart: NodeJS.CpuUsage | undefined;
  #ending = false;
  #invalidationScheduled = false;
  /** Whether the driver has more tasks waiting for this executor's slots. */
  #driverHasMoreTasks = false;
  #decommissioner: Decommissioner | undefined;
  /** The number of finished tasks whose output has not been stored yet. */
  #unreported = 0;
  #lateFailures: LateFailure[] = [];

  constructor(dependencies: ExecutorDependencies) {
    const { config } = dependencies;
    this.#dependencies = dependencies;
    this.#config = config;
    this.#driver = new DriverClient(config);
    this.#blockClient = new BlockClient(config);
    this.#readAhead = new ReadAhead({
      client: this.#blockClient,
      waitingTasks: () => dependencies.pool.waitingTasks(),
      bytesMax: dependencies.limits.fetchBytes,
    });
    this.#incoming = new FetchBudget(Math.max(INCOMING_BYTES_MIN, config.memoryBytes * INCOMING_SHARE_OF_MEMORY));
    const processMemory = new ProcessMemory(dependencies.memoryCells);
    processMemory.setBudget(config.memoryBytes, config.slots);
    watchSharedMemory(processMemory);
    const memory = new MemoryStore(dependencies.memoryCells, dependencies.limits.managedBytes);
    this.#blocks = new BlockManager(memory, new DiskStore(join(config.localDir, "blocks")), {
      cachedChanged: (change) => this.#reporter.block(change),
      outputsChanged: () => this.#outputsChanged(),
    });
    const identity = { executorId: config.executorId, incarnation: config.incarnation };
    const host = {
      status: () => this.#status(),
      expectsMoreResults: () => dependencies.pool.hasTasks && !this.#driverHasMoreTasks,
      hasBacklog: () => dependencies.pool.waitingCount >= config.slots,
      driverGone: (error: VolleyError) => this.stop(failureOf(error)),
    };
    this.#reporter = new Reporter(this.#driver, identity, host, () =>
      dependencies.isDriverAlive() ? undefined : SILENCE_MAX_MS,
    );
    const replicator = new Replicator(config.executorId, this.#blockClient, () => this.#requestLocations([], []));
    const code = config.remote && new CodeFetcher(this.#driver, config.remote.root);
    const storeSettings: SettingsSource = async (store) => {
      // The SDK is loaded once the settings have arrived, and a cluster host must have it by then.
      const sdk = SDK_PACKAGES[store.service];
      if (sdk !== undefined) await code?.fetchPeer(sdk);
      return this.#driver.storeSettings(store);
    };
    this.#service = new SlotService({
      executorId: config.executorId,
      blocks: this.#blocks,
      driver: this.#driver,
      epoch: () => this.#epoch ?? 0,
      blockClient: this.#blockClient,
      readAhead: this.#readAhead,
      fetchBytes: dependencies.limits.fetchBytes,
      outputsGeneration: () => Atomics.load(dependencies.memoryCells, MEMORY.outputsGeneration),
      locationsOf: (taskId) => this.#locationsOf(taskId),
      files: new SlotFiles(storeSettings, config.remote && new DriverStore(this.#driver, config.remote.root)),
      code,
      cache: new CacheAccess({
        executorId: config.executorId,
        blocks: this.#blocks,
        client: this.#blockClient,
        requestLock: (request) =>
          this.#driver.lock({ ...request, executorId: config.executorId, epoch: this.#epoch ?? 0 }),
        releaseLock: (release) => this.#reporter.released(release),
        replicate: (name, bytes, level) => replicator.push(name, bytes, level),
      }),
    });
  }

  /** Resolves when the executor has registered with the driver. */
  async start(): Promise<void> {
    this.#crashReporter = new CrashReportWriter({
      ...this.#dependencies,
      rssLimitBytes: this.#dependencies.limits.rssLimitBytes,
      garbage: new GarbageTracker(this.#dependencies.memoryCells, collectFreed),
    });
    const { remote } = this.#config;
    if (remote !== undefined) {
      this.#driver.contact.watch(remote.driverSilenceMs, (error) => this.stop(error && failureOf(error)));
      // The programs that `pipe` runs print through this thread.
      copyWrites(process.stderr, (text) => this.#reporter.output(text));
    }
    this.#server = await startServer(this.#services(), this.#config);
    this.#dependencies.pool.attach(this.#poolHost());
    const { epoch, heartbeatIntervalMs } = await this.#register(this.#config.advertisedPort ?? this.#server.port);
    this.#epoch = epoch;
    this.#cpuAtStart = process.cpuUsage();
    this.#reporter.start(epoch, heartbeatIntervalMs);
  }

  /** Decommissions the executor: migrates its blocks, then stops. A second call stops it immediately. */
  leave(): void {
    if (this.#ending) return;
    const { decommissionMs, executorId } = this.#config;
    if (this.#decommissioner !== undefined || this.#epoch === undefined || decommissionMs === 0) return this.stop();
    this.#decommissioner = new Decommissioner({
      executorId,
      graceMs: decommissionMs,
      blocks: this.#blocks,
      reporter: this.#reporter,
      client: this.#blockClient,
      ask: () => this.#requestLocations([], []),
      taskCount: () => this.#dependencies.pool.taskIds.length + this.#unreported,
    });
    this.#dependencies.pool.drain();
    this.#decommissioner.run().then(
      () => this.stop(),
      (error: unknown) => this.stop(failureOf(error)),
    );
  }

  /**
   * Stops the executor. Pass `failure` if the stop was not requested, and set `threadsEnd` to false to skip waiting for
   * threads when one is known to be stuck.
   */
  stop(failure?: Failure, threadsEnd = true): void {
    if (this.#ending) return;
    this.#ending = true;
    this.#end(threadsEnd).then(
      (threadsEnded) => this.#dependencies.ended(failure, threadsEnded),
      (error: unknown) => this.#dependencies.ended(failure ?? failureOf(error), false),
    );
  }

  async #end(threadsEnd: boolean): Promise<boolean> {
    this.#reporter.stop();
    this.#crashReporter?.stop();
    this.#service.close();
    const limit = new Promise<false>((resolve) => setTimeout(() => resolve(false), STOP_LIMIT_MS));
    const stopped = this.#dependencies.pool.stop().then(() => true as const);
    const threads = threadsEnd ? stopped : Promise.resolve(false as const);
    const closed = Promise.all([this.#server?.close(), this.#driver.close(), this.#blockClient.close()]);
    const threadsEnded = await Promise.race([threads, limit]);
    await Promise.race([closed, limit]);
    // Synchronous, so that no pending write creates the directory again before the process exits.
    try {
      removeDirectorySync(this.#config.localDir, 2);
    } catch (error) {
      // On Windows, files that DuckDB has open stay locked until this process exits. The driver then removes them.
      if (process.platform !== "win32") throw error;
    }
    try {
      rmdirSync(this.#config.applicationDir);
    } catch {
      // Other executors or the driver still have files in the directory. The last one to stop removes it.
    }
    return threadsEnded;
  }

  async #register(port: number) {
    const { executorId, incarnation, host, isBesideDriver, slots, memoryBytes } = this.#config;
    const request = {
      wireVersion: WIRE_VERSION,
      executorId,
      incarnation,
      host,
      port,
      isBesideDriver,
      slots,
      memoryBytes,
      pid: process.pid,
    };
    const startedAt = performance.now();
    let closed = 0;
    for (;;) {
      try {
        return await this.#driver.register(request);
      } catch (error) {
        const timedOut = performance.now() - startedAt > SILENCE_MAX_MS;
        if (!VolleyError.is(error, "FETCH_FAILED") || timedOut) throw error;
        closed = this.#driver.isLikelyTlsRejection(error) ? closed + 1 : 0;
        if (closed >= REGISTER_CLOSED_MAX)
          throw new VolleyError("TLS_REFUSED", `the driver does not accept this executor: ${CLOSED_HINT}`, {
            cause: error,
          });
        await new Promise((resolve) => setTimeout(resolve, REGISTER_RETRY_MS));
      }
    }
  }

  #services(): ExecutorServices {
    return {
      launch: (request, frames) => this.#handleLaunch(request, frames),
      kill: ({ epoch, taskIds, reason, isGraceful }) => {
        this.#checkEpoch(epoch);
        for (const taskId of taskIds) this.#dependencies.pool.kill(taskId, reason, isGraceful);
      },
      inspect: async (request) => {
        this.#checkEpoch(request.epoch);
        return inspectTask(this.#dependencies.pool, request);
      },
      remove: (request) => this.#remove(request),
      drain: async ({ epoch, waitMs }) => {
        this.#epoch ??= epoch;
        this.#checkEpoch(epoch);
        const pending = await this.#dependencies.pool.finishPendingWork(waitMs);
        return { pending, lateFailures: this.#lateFailures };
      },
      stop: ({ epoch, decommission }) => {
        // The request can overtake the reply to the registration.
        this.#epoch ??= epoch;
        this.#checkEpoch(epoch);
        return () => (decommission ? this.leave() : this.stop());
      },
      block: (id) => this.#blocks.locate(blockName(id)),
      part: (broadcastId, from, until) => this.#service.part(broadcastId, from, until),
      mapOutputs: (shuffleId) => this.#blocks.outputsOf(shuffleId),
      incomingBlocks: createIncomingServices(this.#blocks, {
        takesBlocks: () => this.#decommissioner === undefined && !this.#ending,
        incoming: this.#incoming,
        cachedBytesMax: this.#config.memoryBytes,
      }),
      defect: (error) => logInternalError(error),
    };
  }

  async #handleLaunch(request: LaunchRequest, frames: readonly Uint8Array[]) {
    const { pool } = this.#dependencies;
    // In a busy job, reports are sent in the replies to launches, so the executor may send no requests of its own.
    this.#driver.contact.responded();
    const wasIdle = !pool.hasTasks && this.#unreported === 0;
    const reply = this.#launch(request, frames);
    if (request.heard === undefined) return { reply, frames: [] };
    this.#reporter.acknowledge(request.heard);
    const mayEndSoon = wasIdle && pool.hasTasks && !this.#driverHasMoreTasks;
    const report = mayEndSoon ? await this.#reporter.piggybackReport() : undefined;
    return { reply: { ...reply, report: report?.request }, frames: report?.frames ?? [] };
  }

  #launch(request: LaunchRequest, frames: readonly Uint8Array[]): LaunchReply {
    const { executorId } = this.#config;
    this.#epoch ??= request.epoch;
    const takesTasks = !this.#ending && this.#decommissioner === undefined;
    if (request.epoch !== this.#epoch || !takesTasks) return { executorId, accepted: false };
    if (this.#launches.has(request.seq)) return { executorId, accepted: true };
    const incoming = {
      stages: new Map(request.stages.map((stage) => [stage.stageKey, stage])),
      envelopes: new Set(request.envelopes.map(({ envelopeId }) => envelopeId)),
    };
    const { programs, pool } = this.#dependencies;
    // The launch that carried a stage may have been lost. Rejecting makes the driver resend everything.
    const stageKeys = new Set(request.tasks.map(({ stageKey }) => stageKey));
    for (const key of stageKeys) {
      if (!programs.has(key, incoming)) return { executorId, accepted: false };
    }
    this.#launches.markSeen(request.seq);
    programs.forget(request.forgetStages, request.forgetEnvelopes);
    this.#driverHasMoreTasks = request.moreWait === true;
    for (const { envelopeId, frame } of request.envelopes) {
      const bytes = frames[frame];
      if (bytes === undefined)
        throw new VolleyError("PROTOCOL", `envelope ${envelopeId} refers to frame ${frame}, which is missing`);
      programs.addEnvelope(envelopeId, bytes);
    }
    for (const stage of request.stages) programs.addStage(stage);
    for (const { rddId, partition, frame } of request.slices ?? []) {
      const bytes = frames[frame];
      if (bytes === undefined) throw new VolleyError("PROTOCOL", `a slice refers to frame ${frame}, which is missing`);
      // A slice that does not fit in memory is fetched when it is read.
      void this.#blocks.putCopy({ kind: "source", rddId, partition }, onSharedMemory(bytes));
    }
    const isLocal = (name: string) => this.#blocks.locate(name) !== undefined;
    const locations = new LaunchLocations(request, isLocal, this.#shuffleLocations, (shuffleIds, blocks) =>
      this.#requestLocations(shuffleIds, blocks),
    );
    for (const task of request.tasks) this.#taskToLocations.set(task.taskId, locations);
    pool.launch(request.tasks);
    // Done last, so that it does not delay the tasks.
    pool.forgetPrograms(request.forgetStages, request.forgetEnvelopes);
    return { executorId, accepted: true };
  }

  /** Rejects requests from a restarted or different driver, whose ids do not refer to these tasks and blocks. */
  #checkEpoch(epoch: number): void {
    if (epoch !== this.#epoch) throw new VolleyError("PROTOCOL", `epoch ${epoch} does not match this executor's epoch`);
  }

  #remove(request: RemoveRequest): void {
    this.#checkEpoch(request.epoch);
    this.#shuffleLocations.forget(request.shuffleIds);
    for (const rddId of request.diskRddIds ?? []) this.#blocks.evictToDisk(rddId);
    for (const rddId of request.rddIds) this.#blocks.forgetRdd(rddId);
    const names = new Set(request.blocks);
    const rdds = new Set(request.rddIds);
    const shuffles = new Set(request.shuffleIds);
    const broadcasts = new Set(request.broadcastIds);
    const sources = new Set(request.sourceRddIds);
    for (const name of names) {
      if (parseBlockName(name) !== undefined) this.#blocks.remove(name);
    }
    if (rdds.size + shuffles.size + broadcasts.size + sources.size === 0) return;
    this.#blocks.removeWhere((id) => {
      if (id.kind === "rdd") return rdds.has(id.rddId);
      if (id.kind === "shuffle") return shuffles.has(id.shuffleId);
      if (id.kind === "broadcast") return broadcasts.has(id.broadcastId);
      return id.kind === "source" && sources.has(id.rddId);
    });
  }

  /** Invalidates the slots' cached map outputs. Slots check the generation before each use; idle ones get a message. */
  #outputsChanged(): void {
    Atomics.add(this.#dependencies.memoryCells, MEMORY.outputsGeneration, 1);
    if (this.#invalidationScheduled) return;
    this.#invalidationScheduled = true;
    setImmediate(() => {
      this.#invalidationScheduled = false;
      this.#dependencies.pool.forgetOutputs();
    });
  }

  #poolHost(): SlotPoolHost {
    return {
      taskEnded: (task, ending) => this.#taskEnded(task, ending),
      failedLate: (late) => {
        this.#lateFailures = [...this.#lateFailures, late].slice(-LATE_FAILURES_MAX);
        this.#reporter.failedLate(late);
      },
      rowsOf: async (taskId) => {
        const { stacks } = await inspectTask(this.#dependencies.pool, { taskId, wants: "stack" });
        return describeRunningRows(stacks);
      },
      serve: (slotId, task, request) => this.#service.serve(slotId, task, request),
      localInputBlocks: (task) => this.#service.localInputBlocks(task),
      closeStream: (slotId, stream) => this.#service.closeStream(slotId, stream),
      profiled: (stageId, nodes) => this.#reporter.profile(stageId, nodes),
      progressed: (reports) => this.#reporter.progress(reports),
      printed: (text) => this.#reporter.output(text),
      lostBlock: (name) => this.#blocks.markLost(name),
      release: (slotId) => this.#service.release(slotId),
      words: () => createCrashReport(this.#dependencies),
      stuck: (failure) => this.stop(failure, false),
    };
  }

  #taskEnded(task: TaskSpec, ending: TaskEnding): void {
    this.#taskToLocations.delete(task.taskId);
    this.#readAhead.forget(task.taskId);
    if (ending.outcome !== "succeeded") removeMapOutput(this.#config.localDir, task.taskId);
    this.#unreported++;
    reportOf(task, this.#withDiskWarning(ending), this.#blocks, this.#config)
      .then(
        (report) => this.#reporter.task(report),
        (error: unknown) => logInternalError(error),
      )
      .finally(() => {
        this.#unreported--;
        this.#decommissioner?.notifyTaskEnded();
      });
  }

  #withDiskWarning(ending: TaskEnding): TaskEnding {
    const code = ending.outcome === "succeeded" ? this.#blocks.takeCacheWriteCode() : undefined;
    if (ending.outcome !== "succeeded" || code === undefined) return ending;
    // The executors of a host share this directory, so the driver logs the warning once.
    const directory = dirname(this.#config.localDir);
    const warning = `cached partitions cannot be written to ${directory} (${code}), so they are computed again whenever they are needed. Free some space, or set localDir to another disk`;
    const warnings: TaskWarning[] = [
      [warning.slice(0, WARNING_LENGTH_MAX), "STORAGE_PROBLEM"],
      ...(ending.success.warnings ?? []),
    ];
    return { ...ending, success: { ...ending.success, warnings } };
  }

  #locationsOf(taskId: number): LaunchLocations {
    const locations = this.#taskToLocations.get(taskId);
    assert(locations !== undefined, `task ${taskId} was launched`);
    return locations;
  }

  #requestLocations(shuffleIds: readonly number[], blocks: readonly string[]) {
    const epoch = this.#epoch;
    assert(epoch !== undefined, "a launch request has been received");
    const { executorId } = this.#config;
    return this.#driver.locations({ executorId, epoch, shuffleIds: [...shuffleIds], blocks: [...blocks] });
  }

  #status(): NonNullable<ReportRequest["status"]> {
    const { user, system } = process.cpuUsage(this.#cpuAtStart);
    return {
      cpuMs: Math.round((user + system) / 1000),
      memoryUsedBytes: this.#blocks.usedBytes,
      memoryBytes: this.#config.memoryBytes,
      rssBytes: process.memoryUsage.rss(),
      runningTaskIds: this.#dependencies.pool.taskIds,
    };
  }
}

/** Logs an internal error for which there is no caller to throw to. */
function logInternalError(error: unknown): void {
  process.stderr.write(`volley executor: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
}
