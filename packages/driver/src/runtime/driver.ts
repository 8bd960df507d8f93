/**
 * The runtime around the scheduler core, and the only place where the core's instructions have side effects.
 *
 * Events (job submissions, reports, process exits, ticks) go through one queue into `core.step` (core-loop.ts). The
 * resulting instructions run immediately and messages are flushed at the end of the same turn, so a job's first tasks
 * are sent before `runJob` returns. The driver keeps Node's event loop alive only while an action is running, so a
 * script with no work left exits.
 *
 * Scheduling decisions belong in core/, not here, and nothing may await inside a step.
 */

import { randomInt } from "node:crypto";
import { setMaxListeners } from "node:events";
import { type UserPlace, VolleyError } from "@volley/engine/lib/errors.js";
import { receiveProcessWarnings } from "@volley/engine/lib/process-warnings.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { PlannedJob } from "@volley/engine/plan/planned-job.js";
import { type BlockId, blockName } from "@volley/engine/wire/block-id.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import type { StoreOptions } from "@volley/engine/wire/store-settings.js";
import type { Tls } from "@volley/engine/wire/tls.js";
import { driverSettings } from "@volley/storage/cloud/driver-settings.js";
import { VendedCredentials } from "@volley/storage/cloud/vended-credentials.js";
import { Stores } from "@volley/storage/stores.js";
import type { ResolvedOptions } from "../config/options.js";
import type { CachedBlock } from "../core/block-locations.js";
import type { CoreEvent } from "../core/events.js";
import { cancelledBySignal, cancelledError, stoppedError } from "../errors/job-errors.js";
import { type ApplicationSecrets, createSecrets } from "../net/secrets.js";
import type { DriverServer } from "../net/server.js";
import type { EventLog } from "../observe/event-log.js";
import { EVENT_LOG_VERSION } from "../observe/event-log-version.js";
import type { EventBody } from "../observe/events.js";
import { Observers } from "../observe/observers.js";
import { DriverBlocks } from "./blocks/driver-blocks.js";
import type { ClusterSupport } from "./cluster-support.js";
import { CoreLoop } from "./core-loop.js";
import { EventLoopHold } from "./event-loop-hold.js";
import type { ClusterManager } from "./executors/cluster-manager.js";
import { EnvelopeStore } from "./executors/envelope-store.js";
import type { ExecutorLink, LinkIdentity } from "./executors/executor-link.js";
import { ExecutorRegistry } from "./executors/executor-registry.js";
import { createLinkHost } from "./executors/link-host.js";
import { TaskInspector } from "./executors/task-inspector.js";
import { InstructionExecutor } from "./instruction-executor.js";
import { type JobLabel, JobTable } from "./job-table.js";
import { LagFreeClock } from "./lag-free-clock.js";
import { type RunJobOptions, RunningJob } from "./running-job.js";
import type { SchedulerCore } from "./scheduler-core.js";
import { DriverServicesImpl } from "./services/driver-services.js";
import type { Memos } from "./services/memos.js";
import { onceAborted } from "./signal-fan-out.js";
import { UnfinishedWork } from "./unfinished-work.js";

/** The interval between ticks, which is the time resolution of speculation, delay scheduling and heartbeat timeouts. */
const TICK_MS = 100;
/**
 * The most that the clock advances between two readings. Five missed ticks mean that the script blocked the event loop.
 */
const CLOCK_STEP_MAX_MS = 500;

export interface DriverConfig {
  readonly applicationId: string;
  readonly appName: string;
  readonly master: string;
  /** The address and port to listen on. Port 0 selects any free port. */
  readonly host: string;
  readonly port: number;
  /** The name that executors dial. Defaults to `host`. */
  readonly advertisedHost?: string | undefined;
  /** The port that executors dial. Defaults to the port that the driver listens on. */
  readonly advertisedPort?: number | undefined;
  /** Returns a private directory on the driver's disk, which is removed when the application ends. */
  readonly localDirectory?: (() => string) | undefined;
  /** Set if executors run on other hosts. */
  readonly cluster?: ClusterSupport | undefined;
  readonly core: SchedulerCore;
  /** Undefined if executors are started externally and connect on their own. */
  readonly source?: ClusterManager | undefined;
  /** The number of executors to request from the source at startup. */
  readonly initialExecutors: number;
  readonly executorEnv?: ResolvedOptions["executorEnv"];
  readonly unconfiguredPackages?: readonly string[] | undefined;
  /** Whether tasks are sampled with the CPU profiler. */
  readonly profile?: boolean | undefined;
  readonly heartbeatIntervalMs: number;
  readonly maxResultBytes: number;
  readonly stopTimeoutMs?: number | undefined;
  /** Determines `Math.random` in tasks and samples without a seed. Random by default. */
  readonly seed?: number | undefined;
  /** Whether the scheduler starts speculative attempts. */
  readonly speculation?: boolean | undefined;
  readonly secrets?: ApplicationSecrets | undefined;
  /** TLS settings for both directions between the driver and executors. */
  readonly tls?: Tls | undefined;
  readonly insecure?: boolean | undefined;
  readonly stores?: StoreOptions | undefined;
  readonly lockTimeoutMs?: number | undefined;
  readonly storageRetryTimeoutMs?: number | undefined;
  readonly storageRetryMaxDelayMs?: number | undefined;
  readonly observers?: Observers | undefined;
  readonly mapLocation?: ((place: UserPlace) => UserPlace) | undefined;
}

/** The context of a driver. */
export interface DriverOwner {
  /** Whether executors may keep the cached partitions of an RDD. */
  mayHaveBlocks(rddId: number): boolean;
  /** Called just before shutdown begins, as the last chance to log anything. */
  onStopping(reason: string): void;
  /** Awaited after the executors have stopped. */
  onStopped(): Promise<void>;
}

export class Driver {
  readonly config: DriverConfig;
  readonly secrets: ApplicationSecrets;
  readonly seed: number;
  /** The driver's own access to storage. It also resolves the settings and credentials for executors. */
  readonly stores: Stores;
  /** The event log and its subscribers. */
  readonly observers: Observers;
  readonly events: EventLog;
  readonly inspector: TaskInspector;
  readonly unfinished: UnfinishedWork;
  readonly #core: SchedulerCore;
  readonly #loop: CoreLoop;
  readonly #jobs: JobTable;
  readonly #registry: ExecutorRegistry;
  readonly #services: DriverServicesImpl;
  readonly #blocks = new DriverBlocks();
  readonly #clock = new LagFreeClock(() => performance.now(), CLOCK_STEP_MAX_MS);
  readonly #hold = new EventLoopHold();
  readonly #envelopes = new EnvelopeStore();
  readonly #stopping = new AbortController();
  /** The commits that have begun, with their targets. */
  readonly #commitToPath = new Map<Promise<unknown>, string>();
  #ticker: NodeJS.Timeout | undefined;
  #server: DriverServer | undefined;
  #stopped: Promise<void> | undefined;
  /** Is set once the context has been constructed. */
  owner: DriverOwner | undefined;
  #jobIds = 0;
  #isLogClosed = false;

  private constructor(config: DriverConfig) {
    const onDefect = (error: unknown) => this.#reportDefect(error);
    const now = () => this.#clock.now();
    const post = (event: CoreEvent) => this.#loop.post(event);
    const { applicationId } = config;
    this.config = config;
    const vended = new VendedCredentials(config.stores ?? {});
    const settings = driverSettings(config.stores ?? {}, {
      vended,
      retryTimeoutMs: config.storageRetryTimeoutMs,
      retryMaxDelayMs: config.storageRetryMaxDelayMs,
      warn: (message) => this.warn("RETRYING", message),
    });
    // Each request in progress listens to the signal.
    setMaxListeners(0, this.#stopping.signal);
    this.stores = new Stores(settings, vended, { onAnswer: settings.onAnswer, stopping: this.#stopping.signal });
    this.seed = config.seed ?? randomInt(2 ** 48 - 1);
    this.secrets = config.secrets ?? createSecrets();
    this.observers =
      config.observers ?? new Observers({ applicationId, progress: false, logLevel: "silent", onDefect });
    this.events = this.observers.log;
    this.#core = config.core;
    this.#loop = new CoreLoop(config.core, {
      perform: (instruction) => performer.perform(instruction),
      turnEnded: () => {
        if (this.#jobs.isEmpty) this.#loop.forgetEnds();
        this.#registry.pump();
      },
      onInternalError: (error) => this.#onInternalError(error),
    });
    const loop = this.#loop;
    this.#jobs = new JobTable({
      post,
      stageUnused: (stageKey) => {
        for (const link of this.#registry.links()) link.forgetStage(stageKey);
      },
      jobFailed: (jobId, error) => this.unfinished.onJobFailed(jobId, error),
      maxResultBytes: config.maxResultBytes,
      mapLocation: config.mapLocation,
    });
    this.#registry = new ExecutorRegistry({
      applicationId,
      secret: this.secrets.executor,
      source: config.source,
      linkHost: createLinkHost({
        envelope: (envelopeId) => this.#envelopes.bytes(envelopeId),
        core: config.core,
        seed: this.seed,
        services: () => this.#services,
        letsRowsEnd: (jobId) => this.unfinished.letsRowsEnd(jobId),
        defect: onDefect,
        events: this.events,
        now,
        post,
      }),
      now,
      post,
    });
    this.#services = new DriverServicesImpl({
      config,
      core: config.core,
      registry: this.#registry,
      blocks: this.#blocks,
      jobs: this.#jobs,
      warn: this.warn,
      events: this.events,
      now,
      post: (events) => loop.postBatch(events),
      failedLate: (late) => this.unfinished.onLateFailure(late),
      mayHaveBlocks: (rddId) => this.owner?.mayHaveBlocks(rddId) ?? true,
    });
    this.inspector = new TaskInspector(this.#registry, this.events, config);
    this.unfinished = new UnfinishedWork({
      config,
      registry: this.#registry,
      inspector: this.inspector,
      jobs: this.#jobs,
      events: this.events,
      warn: this.warn,
    });
    this.observers.jobLog.describeTask = (taskId) => this.inspector.describe(taskId);
    const performer = new InstructionExecutor({
      inspector: this.inspector,
      loop,
      jobs: this.#jobs,
      warn: this.warn,
      registry: this.#registry,
      events: this.events,
      now,
    });
  }

  /** Starts the server and requests executors from the source, without waiting for them to register. */
  static async start(config: DriverConfig): Promise<Driver> {
    const driver = new Driver(config);
    driver.#hold.acquire();
    const stopReceiving = receiveProcessWarnings((code, message) => driver.observers.warnings.once(code, message));
    driver.#stopping.signal.addEventListener("abort", stopReceiving);
    try {
      await driver.#listen();
      return driver;
    } catch (error) {
      stopReceiving();
      throw error;
    } finally {
      driver.#hold.release();
    }
  }

  async #listen(): Promise<void> {
    const { config, secrets } = this;
    // The HTTP modules are imported lazily so that they load while the executor processes start.
    const [{ startServer }, { ExecutorClient }] = await Promise.all([
      import("../net/server.js"),
      import("../net/executor-client.js"),
    ]);
    const credentials = { applicationId: config.applicationId, secret: secrets.executor };
    this.#registry.createClient = (address) => new ExecutorClient(address, credentials, config.tls);
    this.#server = await startServer(this.#services, {
      host: config.host,
      port: config.port,
      advertisedHost: config.advertisedHost,
      advertisedPort: config.advertisedPort,
      isRegistered: (incarnation) => this.#registry.isRegistered(incarnation),
      cluster: config.cluster?.services(this.#registry, this.warn),
      secrets,
      tls: config.tls,
      insecure: config.insecure,
      storeSettings: (store) =>
        config.cluster?.files.isStoreAllowed(store) === false
          ? Promise.reject(
              new Error(
                "the driver keeps a store's credentials until a job reads or writes a URL in it, such as s3://bucket/key",
              ),
            )
          : this.stores.settings(store),
      applicationId: config.applicationId,
      onDefect: (error) => this.#reportDefect(error),
    });
    if (config.tls !== undefined && "cert" in config.tls) await this.#checkTls(this.#server, config.tls);
    this.#registry.driverUrl = this.#server.url;
    const { applicationId, appName, master } = config;
    this.events.append({
      kind: "applicationStart",
      version: EVENT_LOG_VERSION,
      applicationId,
      appName,
      master,
      nodeVersion: process.version,
    });
    this.#ticker = setInterval(() => this.#loop.post({ type: "tick", now: this.#clock.now() }), TICK_MS).unref();
    this.#registry.startExecutors(config.initialExecutors);
  }

  async #checkTls(server: DriverServer, tls: Tls): Promise<void> {
    const { checkOwnTls } = await import("../net/check-own-tls.js");
    try {
      await checkOwnTls(server.url, tls);
    } catch (error) {
      await server.close();
      throw error;
    }
  }

  /** `http://127.0.0.1:40123` */
  get url(): string {
    return this.#server?.url ?? "";
  }

  get isStopped(): boolean {
    return this.#stopped !== undefined;
  }

  assertRunning(): void {
    if (this.isStopped) throw new VolleyError("CONTEXT_STOPPED", "the context has been stopped; create another one");
  }

  /** Appends an event to the log, unless the log is being closed. */
  post(event: EventBody): void {
    if (!this.isStopped) this.events.append(event);
  }

  readonly warn: Warn = (code, message) => {
    if (!this.#isLogClosed) this.observers.warnings.always(code, message);
  };

  // --- jobs ----------------------------------------------------------------------------------------------------------------------

  /** Rejects with a VolleyError; resolves after the last `onResult`. */
  runJob(plan: PlannedJob, options: RunJobOptions): Promise<void> {
    const { signal } = options;
    if (this.#stopped !== undefined) return Promise.reject(stoppedError());
    if (this.#loop.broken !== undefined) return Promise.reject(this.#loop.broken);
    if (signal?.aborted) return Promise.reject(cancelledBySignal(plan, signal));
    const job = new RunningJob(this.#jobIds++, plan, options);
    this.#jobs.add(job);
    this.#hold.acquire();
    const unlisten =
      signal === undefined
        ? undefined
        : onceAborted(signal, () => this.#jobs.cancel(job, cancelledBySignal(plan, signal)));
    const awaitRows = async (error: VolleyError) => {
      await this.unfinished.awaitRows(job.jobId, error, () => this.isStopped || signal?.aborted === true);
      throw error;
    };
    const finished = job.finished.catch(awaitRows).finally(() => {
      unlisten?.();
      this.#hold.release();
    });
    this.#loop.post({ type: "jobSubmitted", job: job.shape() });
    return finished;
  }

  cancelJob(jobId: number, reason = "it was cancelled"): void {
    this.cancelJobs((job) => job.jobId === jobId, reason);
  }

  /** Cancels the jobs for which `matches` holds. */
  cancelJobs(matches: (job: JobLabel) => boolean, reason: string): void {
    this.#jobs.cancelWhere(matches, reason);
  }

  // --- shared blocks -----------------------------------------------------------------------------------------------------------

  /**
   * Stores a closure envelope until `releaseEnvelope`, which calls `released`. It is sent to each executor with the
   * first stage that uses it.
   */
  addEnvelope(bytes: Uint8Array, released: () => void = () => undefined): number {
    return this.#envelopes.add(bytes, released);
  }

  releaseEnvelope(envelopeId: number): void {
    if (!this.#envelopes.release(envelopeId)) return;
    for (const link of this.#registry.links()) link.forgetEnvelope(envelopeId);
  }

  /**
   * Serves a block to executors. If `bytes` is a function, it is called on every request, and an error that it throws
   * fails the jobs that read the block's RDD.
   */
  putBlock(id: BlockId, bytes: Uint8Array | (() => Uint8Array)): void {
    this.#blocks.put(id, bytes);
  }

  /** Returns a block that the driver serves. */
  getBlock(id: BlockId): Uint8Array | undefined {
    return this.#blocks.get(id);
  }

  /** Removes blocks from the driver and the executors. Resolves when all of them are done. */
  async removeBlocks(ids: readonly BlockId[]): Promise<void> {
    for (const id of ids) this.#blocks.delete(id);
    await this.#removeEverywhere({ blocks: ids.map(blockName) });
  }

  /** Removes a broadcast's copies from the executors, and the driver's own too when it is destroyed. */
  async removeBroadcast(broadcastId: number, destroy: boolean): Promise<void> {
    if (destroy) this.#blocks.delete({ kind: "broadcast", broadcastId });
    this.#services.forgetBroadcast(broadcastId);
    await this.#removeEverywhere({ broadcastIds: [broadcastId] });
  }

  /** Removes an RDD's `parallelize` slices from the driver and the executors. */
  async removeSource(rddId: number): Promise<void> {
    if (this.#blocks.deleteSource(rddId)) await this.#removeEverywhere({ sourceRddIds: [rddId] });
  }

  /** Removes a shuffle's map outputs everywhere. */
  releaseShuffle(shuffleId: number): Promise<void> {
    return this.#keepAlive(this.#loop.postAndSend({ type: "shuffleReleased", shuffleId }));
  }

  /** Removes the map outputs of a shuffle that a later job may write again. */
  discardShuffle(shuffleId: number): void {
    this.#loop.post({ type: "shuffleDiscarded", shuffleId });
  }

  /** Removes an RDD's cached blocks everywhere. */
  releaseRdd(rddId: number): Promise<void> {
    this.#services.releasingRdd(rddId);
    return this.#keepAlive(this.#loop.postAndSend({ type: "rddReleased", rddId }));
  }

  /** Makes executors evict an RDD's partitions to disk instead of dropping them. Resolves when all of them know. */
  evictToDisk(rddId: number): Promise<void> {
    return this.#removeEverywhere({ diskRddIds: [rddId] });
  }

  /** Tells the scheduler that an RDD's lineage was truncated, so its cached blocks cannot be recomputed. */
  markLineageTruncated(rddId: number): void {
    this.#loop.post({ type: "rddCut", rddId });
  }

  mapOutputs(shuffleId: number): readonly MapStatus[] {
    return this.#core.mapOutputs(shuffleId);
  }

  /** Returns the bytes of each reduce partition, or undefined if a map output is missing. */
  shuffleSizes(shuffleId: number, numPartitions: number): number[] | undefined {
    if (!this.isShuffleComplete(shuffleId)) return undefined;
    return Array.from({ length: numPartitions }, (_, partition) => this.#core.reduceBytes(shuffleId, partition));
  }

  isShuffleComplete(shuffleId: number): boolean {
    return this.#core.isShuffleComplete(shuffleId);
  }

  wasShuffleComplete(shuffleId: number): boolean {
    return this.#core.wasShuffleComplete(shuffleId);
  }

  rowsVersion(shuffleId: number): number {
    return this.#core.rowsVersion(shuffleId);
  }

  /** Returns the cached partitions of an RDD, sorted by index. */
  cachedBlocks(rddId: number): readonly CachedBlock[] {
    return this.#core.cachedBlocks(rddId);
  }

  blockLocations(id: BlockId): readonly string[] {
    return this.#core.blockLocations(blockName(id));
  }

  executors(): readonly LinkIdentity[] {
    return Array.from(this.#registry.links(), (link) => link.identity);
  }

  /** Changes the target number of executors by `count`. */
  requestExecutors(count: number): void {
    this.#loop.post({ type: "executorsRequested", change: count, now: this.#clock.now() });
  }

  /** Decommissions executors without replacing them. Returns the number of executors affected. */
  decommission(executorIds: Iterable<string>): number {
    const count = this.#registry.decommission(executorIds);
    this.requestExecutors(-count);
    return count;
  }

  get memos(): Memos {
    return this.#services.memos;
  }

  // --- shutdown -------------------------------------------------------------------------------------------------------------------

  /** Runs the commit of a save, which `stop` then waits for, because other programs would read a half-finished one. */
  async commit<T>(path: string, run: () => Promise<T>): Promise<T> {
    if (this.isStopped)
      throw new VolleyError("CANCELLED", `the save to ${path} was cancelled: the context was stopped`);
    const running = run();
    this.#commitToPath.set(running, path);
    try {
      return await running;
    } finally {
      this.#commitToPath.delete(running);
    }
  }

  /** Stops all executors, rejects running jobs and closes the server. Repeated calls return the same promise. */
  stop(reason = "the context was stopped"): Promise<void> {
    if (this.#stopped === undefined) this.owner?.onStopping(reason);
    this.#stopped ??= this.#keepAlive(this.#stop(reason));
    return this.#stopped;
  }

  async #stop(reason: string): Promise<void> {
    this.observers.jobLog.onStopping(reason);
    this.#stopping.abort();
    this.#jobs.cancelWhere(() => true, reason);
    clearInterval(this.#ticker);
    for (const path of this.#commitToPath.values())
      this.warn("WAITING", `waiting for the commit to ${path} before stopping`);
    const commits = Promise.allSettled(this.#commitToPath.keys());
    if (this.config.profile === true) await this.inspector.profilesSaved();
    await this.#registry.stopAll(reason, this.config.cluster !== undefined, () => this.unfinished.finish());
    for (const job of this.#jobs.all()) this.#jobs.end(job, cancelledError(job.plan, reason));
    await commits;
    await this.owner?.onStopped();
    await this.memos.close();
    this.#blocks.clear();
    this.#envelopes.clear();
    this.events.append({ kind: "applicationEnd" });
    this.#isLogClosed = true;
    await this.#server?.close();
    this.config.cluster?.close();
    await this.observers.close();
  }

  // --- helpers -------------------------------------------------------------------------------------------------------------

  async #removeEverywhere(removal: Parameters<ExecutorLink["remove"]>[0]): Promise<void> {
    const removed = Array.from(this.#registry.links(), (link) => {
      const done = link.remove(removal);
      link.pump();
      return done;
    });
    await this.#keepAlive(Promise.all(removed));
  }

  /** Keeps the process alive until work that the user is awaiting has settled. */
  async #keepAlive(work: Promise<unknown>): Promise<void> {
    this.#hold.acquire();
    try {
      await work;
    } finally {
      this.#hold.release();
    }
  }

  #reportDefect(error: unknown): void {
    this.events.append({
      kind: "log",
      level: "error",
      message: `internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}`,
    });
    process.emitWarning(error instanceof Error ? error : String(error), { code: "VOLLEY_DEFECT" });
  }

  #onInternalError(error: VolleyError): void {
    this.#reportDefect(error.cause);
    for (const job of this.#jobs.all()) this.#jobs.end(job, error);
  }
}
