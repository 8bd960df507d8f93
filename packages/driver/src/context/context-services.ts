/**
 * The state behind a context, and the operations that RDDs call on it: creating lineage nodes, capturing closures,
 * running jobs and releasing storage. RDDs hold these services, and `VolleyContext` has the methods that users call.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { checkedAt, withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { mixSeed } from "@volley/engine/lib/math/prng.js";
import { enabledOptimizations, type Optimizations, type OptimizeOption } from "@volley/engine/lib/optimizations.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { collect } from "@volley/engine/operators/actions/collect.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { cursor } from "@volley/engine/operators/sources/cursor.js";
import { range } from "@volley/engine/operators/sources/range.js";
import { debugString } from "@volley/engine/plan/debug-string.js";
import { explainJob } from "@volley/engine/plan/explain.js";
import type { Formats } from "@volley/engine/rdd/file-formats.js";
import { RDD } from "@volley/engine/rdd/rdd.js";
import {
  type ActionOptions,
  type ComputationInfo,
  type ContextOfRdds,
  defaultRddSettings,
  type JobRequest,
  type LibraryEvent,
  type RddServices,
  type RddSettings,
  type SaveRequest,
} from "@volley/engine/rdd/rdd-context.js";
import type { Memo } from "@volley/engine/runtime/calls/call-host.js";
import { registeredNameOf } from "@volley/engine/runtime/slot/known-classes.js";
import { withStorageSignal } from "@volley/storage/cloud/outage.js";
import { saveOutput } from "@volley/storage/commit/save-output.js";
import { sweepCheckpoints } from "@volley/storage/commit/sweep-checkpoints.js";
import { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { absolutePath, joinPath } from "@volley/storage/listing/input-paths.js";
import { RESULTS_DIRECTORY } from "@volley/storage/memo-file.js";
import type * as Arrow from "apache-arrow";
import { type CapturedEnvelope, captureEnvelope } from "../capture/capture.js";
import type { CaptureWarning } from "../capture/capture-warnings.js";
import { fingerprintOf } from "../capture/fingerprint.js";
import { makeDurable } from "../durable/durable.js";
import { asCancellation } from "../errors/job-errors.js";
import { Checkpoints } from "../job/checkpoints.js";
import { Computations } from "../job/computations.js";
import type { CaptureValues } from "../job/job-capture.js";
import { type JobLabels, JobRunner } from "../job/job-runner.js";
import { JobScope } from "../job/job-scope.js";
import { LineageTruncator } from "../job/lineage-truncator.js";
import { MetadataStore } from "../job/metadata-store.js";
import { ResultDecoder } from "../job/result-decoder.js";
import { LARGE_CLOSURE_BYTES, largeClosureAdvice } from "../observe/advice/code-advice.js";
import type { EventBody } from "../observe/events.js";
import { formatBytes, formatCount } from "../observe/units.js";
import { LargeValues } from "../runtime/blocks/large-values.js";
import type { Driver } from "../runtime/driver.js";
import { AddedCode } from "../shared/added-code.js";
import { ClassTable } from "../shared/class-table.js";
import { type SetupCode, Setups } from "../shared/setups.js";
import { type BroadcastStore, SharedVariables } from "../shared/shared-variables.js";
import { CursorSource, type RowSource } from "../sources/cursor-source.js";
import { SourceStore } from "../sources/source-store.js";
import { Cleaner } from "../stored/cleaner.js";
import { collectGarbage } from "../stored/collect-garbage.js";
import { GcScheduler } from "../stored/gc-scheduler.js";

/** Tasks choose the text of their warnings, so the number that is remembered needs a limit. */
const WARNINGS_MAX = 10_000;

/** The modules that are loaded on first use. */
export interface LazyModules {
  readonly formats: () => Formats;
  /** Loads the ES module build of `apache-arrow`, or returns undefined if the application is CommonJS. */
  readonly importArrow: () => Promise<typeof Arrow> | undefined;
}

interface ServiceParts extends LazyModules {
  readonly driver: Driver;
  readonly defaultParallelism: number;
  readonly optimize: OptimizeOption;
  readonly context: ContextOfRdds;
  /** Recognizes a public context object, which closures must not capture. */
  readonly isContext: (value: object) => boolean;
}

export class ContextServices implements RddServices {
  readonly context: ContextOfRdds;
  readonly defaultParallelism: number;
  readonly optimizations: Optimizations;
  readonly driver: Driver;
  readonly shared: SharedVariables;
  readonly jobs: JobRunner;
  readonly sources: SourceStore;
  readonly scope = new JobScope();
  readonly #computations = new Computations((event) => this.#post(event));
  readonly #setups = new Setups((message) => this.#warnForTask(message));
  readonly addedCode = new AddedCode();
  readonly fileSystem: DriverFileSystem;
  readonly formats: LazyModules["formats"];
  readonly importArrow: LazyModules["importArrow"];
  checkpointDir: string | undefined;
  readonly #metadata: MetadataStore;
  readonly #classes: ClassTable;
  readonly #checkpoints: Checkpoints;
  readonly #cleaner: Cleaner;
  readonly #gc = new GcScheduler(collectGarbage);
  /** Broadcasts used by classes or by other broadcasts, which must never be garbage-collected. */
  readonly #pinnedBroadcasts: object[] = [];
  readonly #largeValues: LargeValues;
  readonly #rddIdToCursor = new Map<number, WeakRef<CursorSource>>();
  readonly #warned = new Set<string>();
  readonly #settings = new WeakMap<RddNode, RddSettings>();
  readonly #persisted = new Map<number, WeakRef<RDD<unknown>>>();
  readonly #isContext: (value: object) => boolean;
  #rddIds = 0;
  #seeds = 0;
  /** The call site of the last transformation, tracked until the first action is called. */
  #lastTransformation: CallSite | undefined;

  constructor({ driver, defaultParallelism, optimize, context, isContext, formats, importArrow }: ServiceParts) {
    this.formats = formats;
    this.importArrow = importArrow;
    this.context = context;
    this.driver = driver;
    this.fileSystem = new DriverFileSystem(driver.stores, driver.config.cluster?.files, {
      lockTimeoutMs: driver.config.lockTimeoutMs,
      warn: (message) => this.#post({ kind: "log", level: "warn", message }),
    });
    this.#isContext = isContext;
    this.defaultParallelism = defaultParallelism;
    this.optimizations = enabledOptimizations(optimize);
    this.#metadata = new MetadataStore((node) => this.settingsOf(node));
    this.#classes = new ClassTable((classId, value, isLate) => {
      const site = new CallSite("rows");
      let bytes: Uint8Array | undefined;
      const define = (): Uint8Array => (bytes ??= this.#capture([value()], () => site).bytes);
      driver.putBlock({ kind: "class", classId }, isLate ? define : define());
    });
    driver.events.subscribe((event) => this.#gc.onEvent(event));
    const broadcastStore: BroadcastStore = {
      putBlock: (id, bytes) => {
        this.#gc.stored("broadcast", id.broadcastId, bytes.byteLength);
        driver.putBlock(id, bytes);
      },
      removeBroadcast: (id, destroy) => {
        if (destroy) this.#gc.released("broadcast", id);
        return driver.removeBroadcast(id, destroy);
      },
    };
    this.shared = new SharedVariables(broadcastStore, this.#classes, (value) => {
      const site = new CallSite("broadcast");
      return this.#capture([value], () => site);
    });
    this.#largeValues = new LargeValues(driver, () => this.shared.nextId());
    this.sources = new SourceStore({
      driver,
      classes: this.#classes,
      onStored: (rddId, bytes) => this.#gc.stored("rdd", rddId, bytes),
      onEncoded: (rddId, site, ms) => driver.observers.stageAdvisor.encodedSource(rddId, site, ms),
      warn: (message) => this.#warnForTask(message),
    });
    this.jobs = new JobRunner({
      driver,
      sources: this.sources,
      settingsOf: (node) => this.settingsOf(node),
      metadata: this.#metadata,
      listFiles: (paths, options) => this.fileSystem.listSplits(paths, options),
      optimizations: this.optimizations,
      classes: this.#classes,
      capture: (roots, siteOf) => this.#addEnvelope(roots, siteOf),
      setupIds: () => this.#setups.ids,
      labels: () => ({ ...this.scope.labels(), computationId: this.#computations.currentId }),
      exchangeOf: (shuffleId) => this.#cleaner.exchange(shuffleId),
      onAccumulators: (bytes) => this.shared.merge(bytes),
      onWarning: (message) => this.#warnForTask(message),
    });
    driver.onStopping = (reason) => {
      this.#warnIfNoActionRan();
      // An action that was merely not awaited fails before this turn ends, with an error that says so.
      setImmediate(() => this.jobs.cancelInProgress(() => true, reason));
      for (const rows of this.#rddIdToCursor.values()) rows.deref()?.closeUnread();
    };
    driver.onStopped = () => {
      this.sources.close();
      return this.#setups.dispose();
    };
    driver.isPersisted = (rddId) => this.#persisted.has(rddId);
    this.#checkpoints = new Checkpoints({
      directory: () =>
        this.checkpointDir === undefined ? undefined : joinPath(this.checkpointDir, driver.config.applicationId),
      settingsOf: (node) => this.settingsOf(node),
      nodeFactoryAt: (site) => this.nodeFactoryAt(site),
      numPartitions: (node) => this.numPartitions(node),
      run: (request) => this.runJob(request),
      save: (request) => this.saveOutput(request),
      cut: (node) => driver.markLineageTruncated(node.id),
      truncator: new LineageTruncator({
        jobs: this.jobs,
        settingsOf: (node) => this.settingsOf(node),
        knownPartitions: (node) => this.knownPartitions(node),
        releaseShuffle: (shuffleId) => this.#releaseShuffle(shuffleId),
      }),
      sweep: async (root) => (isRemote(root) ? undefined : sweepCheckpoints(absolutePath(root))),
    });
    this.#cleaner = new Cleaner(({ rddId, isExchange, isSource }) => {
      this.#persisted.delete(rddId);
      this.#rddIdToCursor.delete(rddId);
      if (isExchange) this.#releaseShuffle(rddId);
      this.#gc.released("rdd", rddId);
      void driver.releaseRdd(rddId);
      if (isSource) this.sources.remove(rddId);
    });
  }

  /** Implements `VolleyContext.setup`. The function is captured before it runs, so that slots start from the same state. */
  setup<T>(run: () => T, dispose: ((value: Awaited<T>) => unknown) | undefined, site: CallSite): Promise<Awaited<T>> {
    const code = { sources: [], packages: new Set<string>() };
    const { bytes } = this.#capture([run, dispose, String(site)], () => site, undefined, undefined, code);
    const id = this.shared.nextId();
    this.driver.putBlock({ kind: "broadcast", broadcastId: id }, bytes);
    const runInSlot = (setups: readonly number[]) => {
      const node = range(this.nodeFactoryAt(site), { start: 0, step: 1, count: 0, numSlices: 1 });
      return this.jobs.runSetups({ node, sink: count(), site }, setups);
    };
    return this.#setups.add({ id, code, run, dispose, runInSlot });
  }

  /** Implements `VolleyContext.fromAsyncIterable`. */
  cursorNode(source: RowSource, numSlices: number | undefined, site: CallSite): RddNode {
    const { sources: store, defaultParallelism } = this;
    const rows = new CursorSource(source, { store, site, numSlices, defaultParallelism });
    const node = cursor(this.nodeFactoryAt(site), { numSlices, read: rows.read.bind(rows) });
    this.#rddIdToCursor.set(node.id, new WeakRef(rows));
    return node;
  }

  #releaseShuffle(shuffleId: number): void {
    this.jobs.stages.forget(shuffleId);
    this.#gc.released("shuffle", shuffleId);
    void this.driver.releaseShuffle(shuffleId);
  }

  /**
   * Serializes a job's closures into an envelope. Large captured values become separate blocks. These blocks, and the
   * broadcasts that the closures use, live as long as the envelope.
   */
  #addEnvelope(roots: readonly unknown[], siteOf: (root: number) => CallSite): ReturnType<CaptureValues> {
    const held: number[] = [];
    const broadcasts: object[] = [];
    let heldBytes = 0;
    const storeAsBlock = (bytes: Uint8Array): number | undefined => {
      const id = this.#largeValues.hold(bytes);
      if (id === undefined) return undefined;
      held.push(id);
      heldBytes += bytes.length;
      return id;
    };
    try {
      const { bytes, classes, describeRoots, describeClosures } = this.#capture(
        roots,
        siteOf,
        storeAsBlock,
        broadcasts,
      );
      const infos = describeRoots();
      if (this.driver.observers.recordsDetails) {
        for (const { root, largestData: _, ...closure } of describeClosures())
          this.driver.events.append({ kind: "closureCaptured", site: String(siteOf(root)), ...closure });
      }
      if (bytes.length + heldBytes >= LARGE_CLOSURE_BYTES) {
        for (const closure of describeClosures()) {
          const advice = largeClosureAdvice(closure, String(siteOf(closure.root)));
          if (advice !== undefined) this.driver.observers.advise(advice);
        }
      }
      const id = this.driver.addEnvelope(bytes, () => {
        broadcasts.length = 0;
        this.#largeValues.release(held);
      });
      return { id, bytes, roots: infos, classes };
    } catch (error) {
      this.#largeValues.release(held);
      throw error;
    }
  }

  #capture(
    roots: readonly unknown[],
    siteOf: (root: number) => CallSite,
    storeAsBlock: (bytes: Uint8Array) => number | undefined = () => undefined,
    broadcasts: object[] = this.#pinnedBroadcasts,
    ofSetup?: SetupCode,
  ): CapturedEnvelope {
    let usesSetup = false;
    const captured = captureEnvelope(roots, {
      describe: (root) => {
        const site = siteOf(root);
        return { operator: site.operator, ...site.place };
      },
      known: (value) => {
        const name = this.#setups.nameOf(value);
        usesSetup ||= name !== undefined;
        return registeredNameOf(value) ?? name;
      },
      warnOnce: (subject, message) => {
        if (!this.#warned.has(subject)) this.#warnForTask(message());
        this.#warned.add(subject);
      },
      setups: ofSetup ?? this.#setups.code(),
      isSetup: ofSetup !== undefined,
      unconfiguredPackages: this.driver.config.unconfiguredPackages,
      handle: (value) => this.#handle(value, broadcasts),
      classId: (constructor) => this.#classes.idOfCaptured(constructor),
      packageId: (directory) => this.#classes.idOfPackage(directory),
      storeAsBlock: storeAsBlock,
      rewritesSpread: this.optimizations.has("spreadRewrite"),
    });
    for (const type of captured.classes) this.#classes.own.add(type);
    this.driver.config.cluster?.captured(captured.bytes);
    if (usesSetup && ofSetup === undefined) this.#setups.warnOfChanges();
    for (const warning of captured.warnings) this.#warn(warning);
    return captured;
  }

  /** Warns about a common mistake with lazy evaluation: a script that has transformations but never calls an action. */
  #warnIfNoActionRan(): void {
    if (this.jobs.wasUsed || this.#lastTransformation === undefined) return;
    const message = `no job has run, because ${this.#lastTransformation} is a lazy transformation. Call an action, such as collect(), count() or saveAsTextFile()`;
    this.driver.events.append({ kind: "log", level: "warn", message });
  }

  #warnForTask(message: string): void {
    if (this.#warned.has(message) || this.#warned.size >= WARNINGS_MAX) return;
    this.#warned.add(message);
    this.driver.events.append({ kind: "log", level: "warn", message });
  }

  /** Warns once per location and variable, so that a loop does not repeat the warning on every iteration. */
  #warn({ message, place, variable }: CaptureWarning): void {
    const at = `${place.file}:${place.line}`;
    if (this.#warned.has(`${at} ${variable}`)) return;
    this.#warned.add(`${at} ${variable}`);
    this.driver.events.append({ kind: "log", level: "warn", message: `${message} (${at})` });
  }

  /** Returns the serialized handle for a captured object, if it has one. Throws for RDDs and contexts. */
  #handle(value: object, broadcasts: object[]): { readonly type: string; readonly data: unknown } | undefined {
    if (value instanceof RDD || this.#isContext(value)) {
      const what = value instanceof RDD ? "an RDD" : "the VolleyContext";
      throw new VolleyError(
        "CONTEXT_IN_CLOSURE",
        `${what} is used inside a function that runs on executors, where there is none; use join, or collect first and broadcast what was collected`,
      );
    }
    return this.shared.handle(value, broadcasts);
  }

  /** Cancels the matching jobs, also those that are still being planned. */
  cancelJobs(matches: (labels: Pick<JobLabels, "group" | "tags">) => boolean, reason: string): void {
    this.driver.cancelJobs(matches, reason);
    this.jobs.cancelInProgress(matches, reason);
  }

  get defaultMinPartitions(): number {
    return Math.min(this.defaultParallelism, 2);
  }

  nodeFactoryAt(site: CallSite): NodeFactory {
    return (kind, parents, params, options) => {
      // A copy, because truncating the lineage at a checkpoint changes the array.
      const inputs = [...parents];
      const node = Object.freeze({ id: this.#rddIds++, kind, inputs, params, site, partitioner: options?.partitioner });
      const { shape } = operatorOf(node);
      this.jobs.repeatedCalls.onNodeCreated(node);
      if (shape !== "source" && !this.jobs.wasUsed) this.#lastTransformation = site;
      if (shape === "exchange" || shape === "source")
        this.#cleaner.watch(node, shape === "exchange", shape === "source");
      return node;
    };
  }

  settingsOf(node: RddNode): RddSettings {
    let settings = this.#settings.get(node);
    if (settings === undefined) {
      settings = defaultRddSettings();
      this.#settings.set(node, settings);
    }
    return settings;
  }

  knownPartitions(node: RddNode): number | undefined {
    return this.#metadata.knownPartitions(node);
  }

  cloneValue<T>(value: T): T {
    return decodeRows(encodeRows([value], this.#classes), this.#classes)[0] as T;
  }

  isUnchanged(partitioner: Partitioner, site: CallSite): boolean {
    return this.jobs.isUnchanged(partitioner, site);
  }

  after(milliseconds: number, call: () => void): () => void {
    const timer = setTimeout(call, milliseconds);
    return () => clearTimeout(timer);
  }

  shuffleSizes(shuffleId: number, numPartitions: number): number[] | undefined {
    return this.driver.shuffleSizes(shuffleId, numPartitions);
  }

  nextSeed(): number {
    return mixSeed(this.driver.seed, this.#seeds++);
  }

  async runJob(request: JobRequest): Promise<readonly (readonly unknown[])[]> {
    const decode = (bytes: Uint8Array) => this.decodeResult(bytes, request.site);
    // An explicit list may name a partition twice, and each occurrence needs its own copy of the rows.
    if (request.partitions !== undefined) return (await this.runJobBlocks(request)).map(decode);
    this.assertRunning();
    const results = new ResultDecoder(decode);
    const partitions = await this.jobs.run(request, (partition, bytes) => results.add(partition, bytes));
    await this.#checkpoints.afterJob(request.node);
    return partitions.map((partition) => results.take(partition));
  }

  async runJobEach(
    request: JobRequest,
    onResult: (partition: number, rows: readonly unknown[]) => void,
  ): Promise<void> {
    this.assertRunning();
    const each = { ...request, isFinal: true };
    await this.jobs.run(each, (partition, bytes) => onResult(partition, this.decodeResult(bytes, request.site)));
    await this.#checkpoints.afterJob(request.node);
  }

  slotCount(): number {
    return this.driver.executors().reduce((sum, { slots }) => sum + slots, 0);
  }

  decodeResult(bytes: Uint8Array, site: CallSite): unknown[] {
    return checkedAt(site, () => decodeRows(bytes, this.#classes));
  }

  async runJobAsTable(request: JobRequest, schema: unknown, rdd: object): Promise<Arrow.Table> {
    // The job is submitted at once, because that captures its variables, but starts only if the schema is valid.
    const source = { rdd, site: request.site, signal: request.options?.signal };
    const builder = this.formats().tableBuilder(schema, this.importArrow, source);
    const [build, blocks] = await Promise.all([builder, this.runJobBlocks({ ...request, after: builder })]);
    const decode = (bytes: Uint8Array) => this.decodeResult(bytes, request.site);
    function* partitions(): Generator<unknown[]> {
      for (const block of blocks) yield decode(block);
    }
    return checkedAt(request.site, () => build(partitions));
  }

  async runJobBlocks(request: JobRequest): Promise<readonly Uint8Array[]> {
    this.assertRunning();
    const results = new Map<number, Uint8Array>();
    const partitions = await this.jobs.run(request, (partition, bytes) => results.set(partition, bytes));
    await this.#checkpoints.afterJob(request.node);
    return partitions.map((partition) => results.get(partition) as Uint8Array);
  }

  numPartitions(node: RddNode, options?: ActionOptions): Promise<number> {
    this.assertRunning();
    this.jobs.wasUsed = true;
    return this.jobs.numPartitions({ node, site: node.site, options });
  }

  async preferredLocations(node: RddNode, partition: number): Promise<readonly string[]> {
    await this.numPartitions(node);
    return this.driver.blockLocations({ kind: "rdd", rddId: node.id, partition });
  }

  async unpersist(node: RddNode): Promise<void> {
    this.#persisted.delete(node.id);
    this.#gc.released("rdd", node.id);
    this.jobs.kept.onUnpersisted(node);
    await this.driver.releaseRdd(node.id);
  }

  onPersisted(node: RddNode, rdd: object): void {
    const { name, storageLevel } = this.settingsOf(node);
    const site = String(node.site);
    this.driver.events.append({ kind: "rddPersisted", rddId: node.id, site, name, level: storageLevel.name });
    this.#persisted.set(node.id, new WeakRef(rdd as RDD<unknown>));
    this.#cleaner.watch(node, false, false);
  }

  getPersistentRDDs(): Map<number, RDD<unknown>> {
    const alive = new Map<number, RDD<unknown>>();
    for (const [id, reference] of this.#persisted) {
      const rdd = reference.deref();
      if (rdd !== undefined) alive.set(id, rdd);
    }
    return alive;
  }

  async toDebugString(node: RddNode): Promise<string> {
    await this.numPartitions(node);
    return debugString(node, {
      numPartitions: (at) => this.#metadata.numPartitions(at),
      name: (at) => this.settingsOf(at).name,
      persistence: (at) => describePersistence(this.settingsOf(at).storageLevel),
      storage: (at) => this.#describeStorage(at),
      checkpoint: (at) => this.#metadata.checkpoint(at),
    });
  }

  #describeStorage(node: RddNode): string | undefined {
    if (this.settingsOf(node).storageLevel === StorageLevel.NONE) return undefined;
    const blocks = this.driver.cachedBlocks(node.id);
    if (blocks.length === 0) return undefined;
    const sum = (where: "memory" | "disk") =>
      blocks.reduce((total, block) => total + (block.where === where ? block.bytes : 0), 0);
    return `CachedPartitions: ${blocks.length}; MemorySize: ${formatBytes(sum("memory"))}; DiskSize: ${formatBytes(sum("disk"))}`;
  }

  async explain(node: RddNode): Promise<string> {
    this.assertRunning();
    return explainJob(await this.jobs.explain({ node, sink: collect(), site: new CallSite("explain") }));
  }

  async saveOutput(request: SaveRequest): Promise<void> {
    this.assertRunning();
    const { path, site } = request;
    const signal = request.options?.signal;
    let hasBegunCommit = false;
    try {
      const checkCancelled = () => {
        this.assertRunning();
        if (signal?.aborted) throw new VolleyError("CANCELLED", "the save was cancelled");
      };
      const output =
        request.log === undefined
          ? this.fileSystem.openOutput(path, request.mode, checkCancelled, request.singleFile)
          : this.fileSystem.openTableOutput(path, request.log);
      const { cluster } = this.driver.config;
      const withdraw = cluster?.files.allowOutput(output.directory);
      const save = () =>
        saveOutput(request, (job) => this.runJob(job), output, {
          isOnCluster: cluster !== undefined,
          listAgain: (listed, listing) => this.fileSystem.listAgain(listed, listing),
          warn: (message) => this.#post({ kind: "log", level: "warn", message }),
          runCommit: (files, commit) =>
            this.driver.commit(path, async () => {
              hasBegunCommit = true;
              await commit();
              const size = formatBytes(files.reduce((sum, { bytes }) => sum + bytes, 0));
              const message = `${site} committed ${formatCount(files.length)} files (${size}) to ${path}`;
              this.driver.events.append({ kind: "log", level: "info", message });
            }),
        });
      await withStorageSignal(signal, save).finally(withdraw);
    } catch (error) {
      // The error of a commit says what has become of the output.
      const isCancelled = signal?.aborted === true || this.driver.isStopped;
      throw withCallSite(isCancelled && !hasBegunCommit ? asCancellation(error, site) : error, site);
    }
  }

  async durable(request: Pick<JobRequest, "node" | "site" | "options">, path: string): Promise<RddNode> {
    this.assertRunning();
    const signal = request.options?.signal;
    try {
      return await withStorageSignal(signal, () => makeDurable(this, this.#metadata, request, path));
    } catch (error) {
      const isCancelled = signal?.aborted === true || this.driver.isStopped;
      throw withCallSite(isCancelled ? asCancellation(error, request.site) : error, request.site);
    }
  }

  async openMemo(path: string | URL, f: unknown, site: CallSite): Promise<Memo> {
    this.assertRunning();
    const source = fingerprintOf(f);
    const directory = this.fileSystem.directory(path);
    // Executors get no access to the lock, or to other files that the user keeps in the directory.
    const { handle } = this.fileSystem.directory(`${directory.path}/${RESULTS_DIRECTORY}`);
    return { memoId: await this.driver.memos.open(directory, source, site), directory: handle, source };
  }

  postEvent(event: LibraryEvent): void {
    if (event.kind === "secrets") return this.driver.observers.log.redactor.hide(event.values);
    if (event.kind === "advice") return this.driver.observers.advise(event);
    const computationId = event.kind === "log" ? undefined : this.#computations.currentId;
    this.#post({ ...event, ...(computationId !== undefined && { computationId }) });
  }

  runComputation<T>(info: ComputationInfo, body: (isRecorded: boolean) => Promise<T>): Promise<T> {
    return this.#computations.run(info, () => body(this.driver.observers.recordsDetails));
  }

  #post(event: EventBody): void {
    if (!this.driver.isStopped) this.driver.observers.log.append(event);
  }

  assertRunning(): void {
    if (this.driver.isStopped)
      throw new VolleyError("CONTEXT_STOPPED", "the context has been stopped; create another one");
  }

  onCheckpointRequested(node: RddNode, wasMemoryOnly = false): void {
    this.#checkpoints.ask(node, wasMemoryOnly ? this.driver.evictToDisk(node.id) : undefined);
  }
}

function describePersistence(level: StorageLevel): string {
  if (level === StorageLevel.NONE) return "";
  const where = [level.useDisk ? "Disk" : undefined, level.useMemory ? "Memory" : undefined].filter(
    (text) => text !== undefined,
  );
  return `${where.join(" ")} Serialized ${level.replication}x Replicated`;
}
