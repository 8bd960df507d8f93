/**
 * A single-process engine for tests. It plans jobs as the driver does and runs their tasks in sequence over arrays,
 * without processes, sockets or files. Functions are passed by reference instead of being captured, so a task can see
 * the test's variables. Closure capture has its own tests.
 */

import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import { ESCAPES, type Use } from "@volley/engine/analysis/uses.js";
import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { Sink } from "@volley/engine/compiler/operator.js";
import { bindingsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { assert } from "@volley/engine/lib/assert.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import { enabledOptimizations, type Optimizations, type OptimizeOption } from "@volley/engine/lib/optimizations.js";
import type { WarningCode } from "@volley/engine/lib/warning-codes.js";
import type { RowKeeping } from "@volley/engine/lineage/kept-rows.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { binaryFiles, binaryRecords, objectFile, wholeTextFiles } from "@volley/engine/operators/sources/files.js";
import { parallelize, sliceOf } from "@volley/engine/operators/sources/parallelize.js";
import { range } from "@volley/engine/operators/sources/range.js";
import { textFile } from "@volley/engine/operators/sources/text-file.js";
import type { BindingScope, CapturedBinding } from "@volley/engine/plan/binding-scope.js";
import { debugString } from "@volley/engine/plan/debug-string.js";
import { explainJob } from "@volley/engine/plan/explain.js";
import { knownPartitions } from "@volley/engine/plan/known-partitions.js";
import { planJob } from "@volley/engine/plan/plan-job.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import { type JobEnd, pruneShuffles } from "@volley/engine/plan/shuffle-pruning.js";
import { RDD } from "@volley/engine/rdd/rdd.js";
import {
  defaultRddSettings,
  type JobRequest,
  type RddServices,
  type RddSettings,
  type SaveRequest,
} from "@volley/engine/rdd/rdd-context.js";
import { keepInputOf } from "@volley/engine/rdd/row-keeping.js";
import type { Row } from "@volley/engine/rdd/row-types.js";
import { type SaveResult, saveResultOf } from "@volley/engine/rdd/save-result.js";
import { unionNode } from "@volley/engine/rdd/set-operations.js";
import { createStageRunner, ProgramCache } from "@volley/engine/runtime/create-stage-runner.js";
import type { MapOutput } from "@volley/engine/runtime/shuffle/map-output.js";
import type { CodeHost, StageRunner } from "@volley/engine/runtime/stage-runner.js";
import type { TaskIo } from "@volley/engine/runtime/task/task-io.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import { describeDirect, directEnvelope } from "./direct-envelope.js";
import { LocalStore, localTaskIo } from "./local-task-io.js";

/** Serializing class instances requires closure capture, so rows here are plain data. */
const CLASSES: ClassRegistry = {
  idOf: () => undefined,
  byId: (classId) => assert(false, `class ${classId} is registered`) as never,
};

/** How functions and classes reach tasks. */
export interface Transport {
  capture(values: readonly unknown[]): { readonly bytes: Uint8Array; describeRoots(): readonly ValueInfo[] };
  readonly classes: ClassRegistry;
  readonly host: CodeHost;
}

const DIRECT: Transport = {
  capture: (values) => ({ bytes: directEnvelope(values), describeRoots: () => values.map(describeDirect) }),
  classes: CLASSES,
  host: {
    requireFrom: () => () => assert(false, "a test's functions require nothing"),
    importFrom: () => () => assert(false, "a test's functions import nothing") as never,
    variableOf: () => assert(false, "a test's functions come from no package"),
    resolveFrom: () => () => assert(false, "a test's functions resolve nothing") as never,
    compile: (text: string) => new Function(`return ${text};`)() as unknown,
  },
};

const FIRST_KEPT_ID = 2 ** 30;

interface PreparedNode {
  readonly numPartitions: number;
  readonly prepared: unknown;
}

export class LocalContext implements RddServices {
  readonly context = this as never;
  readonly lineage = this;
  readonly jobs = this;
  readonly plans = this;
  readonly persistence = this;
  readonly files = this;
  readonly events = this;
  readonly defaultParallelism: number;
  readonly parallelism: Parallelism;
  readonly optimizations: Optimizations;
  readonly store = new LocalStore();
  checkpointDir: string | undefined;
  /** The errors at which tasks do not stop, as if the option `warnings` had lowered them. */
  loweredErrors: readonly WarningCode[] = [];
  /** Replaces the way in which tasks run, so that a test can steal their rows. */
  runWithThieves:
    | ((runner: StageRunner, task: TaskSpec, newIo: () => TaskIo) => ReturnType<StageRunner["run"]>)
    | undefined;

  /** If it is set, extra jobs keep their rows. It says of each block whether it is lost when its job ends. */
  losesKeptRows: (() => boolean) | undefined;
  keptBlocks = 0;

  /** Nothing is checkpointed here: files and cached blocks belong to executors. */
  onCheckpointRequested(): void {}

  durable(): never {
    throw new Error("durable needs a real context");
  }

  openMemo(): never {
    throw new Error("memoize needs a real context");
  }

  /** The stage and partition of every task that has run. */
  readonly ran: { readonly stage: string; readonly partition: number }[] = [];
  /** The compiler passes that have been applied to any stage. */
  readonly applied = new Set<string>();
  readonly #preparedNodes = new Map<RddNode, PreparedNode>();
  readonly #settings = new Map<RddNode, RddSettings>();
  readonly #nodeToRows = new Map<RddNode, readonly unknown[]>();
  readonly #programs = new ProgramCache();
  readonly #mapOutputs = new Map<number, MapOutput[]>();
  readonly #shuffleIdToUse = new Map<number, Use>();
  /** The job that is running. Jobs take turns, because one may write a shuffle again that another reads. */
  #lastJob: Promise<unknown> = Promise.resolve();
  readonly #metadata: PlanMetadata;
  readonly #transport: Transport;
  #timers: (() => void)[] = [];
  #ids = 0;

  constructor(defaultParallelism = 2, optimize: OptimizeOption = true, transport = DIRECT) {
    this.optimizations = enabledOptimizations(optimize);
    this.#transport = transport;
    this.defaultParallelism = defaultParallelism;
    this.parallelism = { slots: defaultParallelism, executors: 1 };
    const known = (node: RddNode): PreparedNode => {
      const found = this.#preparedNodes.get(node);
      assert(found !== undefined, `RDD ${node.id} (${node.kind}) is prepared`);
      return found;
    };
    this.#metadata = {
      numPartitions: (node) => known(node).numPartitions,
      prepared: <T>(node: RddNode) => known(node).prepared as T,
      storageLevel: (node) => this.settingsOf(node).storageLevel,
      checkpoint: (node) => this.settingsOf(node).checkpointed?.node,
    };
  }

  get defaultMinPartitions(): number {
    return Math.min(2, this.defaultParallelism);
  }

  // --- sources --------------------------------------------------------------------------------------------------------------------

  parallelize<T extends Row>(data: readonly T[], numSlices = this.defaultParallelism): RDD<T> {
    const node = parallelize(this.nodeFactoryAt(new CallSite("parallelize")), numSlices);
    this.#nodeToRows.set(node, data);
    return new RDD<T>(this, node);
  }

  range(start: number, end: number, step = 1, numSlices = this.defaultParallelism): RDD<number> {
    const count = Math.max(0, Math.ceil((end - start) / step));
    return new RDD<number>(this, range(this.nodeFactoryAt(new CallSite("range")), { start, step, count, numSlices }));
  }

  /** Files are entries of `store.files`. */
  textFile(path: string, minPartitions = this.defaultMinPartitions): RDD<string> {
    return new RDD<string>(
      this,
      textFile(this.nodeFactoryAt(new CallSite("textFile")), { paths: [path], minPartitions }),
    );
  }

  wholeTextFiles(path: string): RDD<[string, string]> {
    return new RDD(
      this,
      wholeTextFiles(this.nodeFactoryAt(new CallSite("wholeTextFiles")), { paths: [path], minPartitions: 1 }),
    );
  }

  binaryFiles(path: string): RDD<[string, Uint8Array]> {
    return new RDD(
      this,
      binaryFiles(this.nodeFactoryAt(new CallSite("binaryFiles")), { paths: [path], minPartitions: 1 }),
    );
  }

  binaryRecords(path: string, recordLength: number, minPartitions: number): RDD<Uint8Array> {
    const params = { paths: [path], recordLength, minPartitions };
    return new RDD(this, binaryRecords(this.nodeFactoryAt(new CallSite("binaryRecords")), params));
  }

  objectFile(path: string): RDD<unknown> {
    return new RDD(this, objectFile(this.nodeFactoryAt(new CallSite("objectFile")), [path]));
  }

  union<T>(rdds: readonly RDD<T>[]): RDD<T> {
    const nodes = rdds.map((rdd) => rdd.node);
    return new RDD<T>(
      this,
      unionNode(this.nodeFactoryAt(new CallSite("union")), nodes, (node) => this.knownPartitions(node)),
    );
  }

  // --- methods that RDDs call -----------------------------------------------------------------------------------------------------

  keepInputOf(consumer: RddNode): RowKeeping {
    const { losesKeptRows } = this;
    if (losesKeptRows === undefined) return { fill: (run) => run(), release() {} };
    const rddId = FIRST_KEPT_ID + consumer.id;
    const names = () => [...this.store.blocks.keys()].filter((name) => name.startsWith(`rdd_${rddId}_`));
    const isEmpty = () => {
      this.keptBlocks += names().length;
      for (const name of names().filter(() => losesKeptRows())) this.store.blocks.delete(name);
      return names().length === 0;
    };
    return keepInputOf(consumer, { rddId, open() {}, isEmpty, drop: () => this.store.removeRdd(rddId) });
  }

  nodeFactoryAt(site: CallSite): NodeFactory {
    return (kind, inputs, params, options) =>
      Object.freeze({ id: this.#ids++, kind, inputs, params, site, partitioner: options?.partitioner });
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
    return knownPartitions(node, (at) => this.#preparedNodes.get(at)?.numPartitions);
  }

  cloneValue<T>(value: T): T {
    return decodeRows(encodeRows([value], this.#transport.classes), this.#transport.classes)[0] as T;
  }

  isUnchanged(): boolean {
    return true;
  }

  /** Timers run only when `fireTimers` is called, so the test controls time. */
  after(_milliseconds: number, call: () => void): () => void {
    this.#timers.push(call);
    return () => {
      this.#timers = this.#timers.filter((timer) => timer !== call);
    };
  }

  fireTimers(): void {
    const timers = this.#timers;
    this.#timers = [];
    for (const call of timers) call();
  }

  nextSeed(): number {
    return 42;
  }

  async runJob(request: JobRequest): Promise<readonly (readonly unknown[])[]> {
    return (await this.runJobBlocks(request)).map((block) => decodeRows(block, this.#transport.classes));
  }

  async runJobEach(
    request: JobRequest,
    onResult: (partition: number, rows: readonly unknown[]) => void,
  ): Promise<void> {
    await this.#run(request, (partition, block) => onResult(partition, decodeRows(block, this.#transport.classes)));
  }

  decodeResult(block: Uint8Array): readonly unknown[] {
    return decodeRows(block, this.#transport.classes);
  }

  slotCount(): number {
    return 1;
  }

  async runJobAsTable(): Promise<never> {
    throw new Error("toArrow is implemented by the driver; test it with a VolleyContext");
  }

  async runJobBlocks(request: JobRequest): Promise<readonly Uint8Array[]> {
    const blocks: Uint8Array[] = [];
    await this.#run(request, (_, block) => void blocks.push(block));
    return blocks;
  }

  async numPartitions(node: RddNode): Promise<number> {
    await this.#prepare(node);
    return this.#metadata.numPartitions(node);
  }

  async preferredLocations(): Promise<readonly string[]> {
    return [];
  }

  async unpersist(node: RddNode): Promise<void> {
    this.store.removeRdd(node.id);
  }

  onPersisted(): void {}

  async toDebugString(node: RddNode): Promise<string> {
    await this.#prepare(node);
    return debugString(node, {
      numPartitions: (at) => this.#metadata.numPartitions(at),
      name: (at) => this.settingsOf(at).name,
      persistence: (at) =>
        this.settingsOf(at).storageLevel === StorageLevel.NONE ? "" : this.settingsOf(at).storageLevel.name,
      storage: () => undefined,
      checkpoint: (at) => this.#metadata.checkpoint(at),
    });
  }

  async explain(node: RddNode): Promise<string> {
    await this.#prepare(node);
    const site = new CallSite("explain");
    const { collect } = await import("@volley/engine/operators/actions/collect.js");
    return explainJob(this.#plan({ node, sink: collect(), site }, await this.#all(node), new Map()));
  }

  async saveOutput({ node, path, sink, site }: SaveRequest): Promise<SaveResult> {
    if ([...this.store.files.keys()].some((file) => file.startsWith(`${path}/`))) {
      throw new VolleyError("OUTPUT_EXISTS", `${path} exists`);
    }
    const results = await this.runJob({ node: typeof node === "function" ? node(path) : node, sink: sink(path), site });
    this.store.files.set(`${path}/_SUCCESS`, new Uint8Array(0));
    const files = results.flat() as [name: string, bytes: number, crc32: number, rows: number][];
    return saveResultOf(files.map(([, bytes, , rows]) => ({ rows, bytes })));
  }

  runComputation<T>(_: unknown, body: (isRecorded: boolean) => Promise<T>): Promise<T> {
    return body(false);
  }

  /** Ignores log messages. */
  postEvent({ kind }: { readonly kind: string }): void {
    if (kind === "log") return;
    throw new VolleyError("INTERNAL", "this context has no event log");
  }

  get fileSystem(): never {
    throw new VolleyError("INTERNAL", "this context has no file system");
  }

  cachedSizes(): never {
    throw new Error("the sizes of cached partitions need a real context");
  }

  splitsOf(source: RddNode): readonly unknown[] {
    return this.#metadata.prepared(source);
  }

  shuffleSizes(): never {
    throw new VolleyError("INTERNAL", "this context does not track the sizes of shuffles");
  }

  formats(): never {
    throw new Error("file formats need a driver");
  }

  assertRunning(): void {}

  // --- jobs -----------------------------------------------------------------------------------------------------------------------

  async #all(node: RddNode): Promise<readonly number[]> {
    return Array.from({ length: await this.numPartitions(node) }, (_, index) => index);
  }

  async #prepare(root: RddNode, keepings: RowKeeping[] = []): Promise<void> {
    const toolsFor = (consumer: RddNode): PrepareTools => ({
      metadata: this.#metadata,
      prepared: (node) => this.numPartitions(node),
      listFiles: async (paths, options) => this.store.list(paths, options),
      run: (node, sink, partitions) => {
        const run = () => this.runJob({ node, sink, partitions, site: new CallSite("prepare") });
        if (sink.keepsRows !== true || node !== consumer.inputs[0]) return run();
        const keeping = this.keepInputOf(consumer);
        keepings.push(keeping);
        return keeping.fill(run, sink);
      },
      putSource: (node, slices) =>
        slices.forEach(
          (rows, partition) => void this.store.putSource(node.id, partition, encodeRows(rows, this.#transport.classes)),
        ),
    });
    for (const node of parentsFirst([root], (at) => (this.#preparedNodes.has(at) ? [] : at.inputs))) {
      if (this.#preparedNodes.has(node)) continue;
      const operator = operatorOf(node);
      const prepared = await operator.prepare?.(node, toolsFor(node));
      // `partitions` reads the prepared value, so it is stored first.
      this.#preparedNodes.set(node, { numPartitions: Number.NaN, prepared });
      const numPartitions =
        operator.partitions?.(node, this.#metadata) ?? this.#metadata.numPartitions(node.inputs[0]!);
      this.#preparedNodes.set(node, { numPartitions, prepared });
    }
  }

  async #run(request: JobRequest, onResult: (partition: number, block: Uint8Array) => void): Promise<void> {
    if (request.options?.signal?.aborted === true) throw new VolleyError("CANCELLED", "cancelled by its signal");
    const keepings: RowKeeping[] = [];
    await this.#prepare(request.node, keepings);
    const all = await this.#all(request.node);
    const partitions =
      typeof request.partitions === "function" ? request.partitions(all.length) : (request.partitions ?? all);
    this.#putSources(request.node);
    const job = this.#lastJob.then(() => this.#runStages(request, partitions, onResult));
    this.#lastJob = Promise.allSettled([job]);
    await job;
    // An extra job leaves the rows to the action that it prepares.
    if (request.site.operator === "prepare") return;
    for (const keeping of keepings) keeping.release();
  }

  async #runStages(
    request: JobRequest,
    partitions: readonly number[],
    onResult: (partition: number, block: Uint8Array) => void,
  ): Promise<void> {
    const envelopes = new Map<number, Uint8Array>();
    for (const stage of this.#plan(request, partitions, envelopes).stages) {
      for (const name of stage.passes?.flat() ?? []) this.applied.add(name);
      if (stage.shuffleId !== undefined && this.#mapOutputs.has(stage.shuffleId)) continue;
      await this.#runStage(stage, stage.shuffleId === undefined ? partitions : stage.partitions, envelopes, onResult);
    }
  }

  #plan(request: JobRequest, partitions: readonly number[], envelopes: Map<number, Uint8Array>): PlannedJob {
    const envelope = (values: readonly unknown[]) => {
      const { bytes, describeRoots } = this.#transport.capture(values);
      const id = this.#ids++;
      envelopes.set(id, bytes);
      return { id, roots: describeRoots() };
    };
    // Like the driver, this captures all functions of a job in one envelope.
    const values: unknown[] = [];
    const firstRoots = new Map<RddNode | Sink, number>();
    for (const owner of [...parentsFirst([request.node], (node) => node.inputs), request.sink]) {
      firstRoots.set(owner, values.length);
      values.push(...bindingsOf(owner));
    }
    const jobEnvelope = envelope(values);
    const locate = (owner: RddNode | Sink, index: number) => {
      const first = firstRoots.get(owner);
      if (first === undefined) return { ...envelope(bindingsOf(owner)), root: index };
      return { ...jobEnvelope, root: first + index };
    };
    const find = (owner: RddNode | Sink, index: number): CapturedBinding => {
      const { id, roots, root } = locate(owner, index);
      return { location: [id, root], info: roots[root]! };
    };
    // Unlike the driver, this reads the variables of stored results again.
    const scope: BindingScope = {
      enter: () => scope,
      blockVersion: (node) => (this.settingsOf(node).storageLevel === StorageLevel.NONE ? undefined : 0),
      readsBlocks: () => false,
      cacheLevel: (node) => this.settingsOf(node).storageLevel,
      isRepeated: () => false,
      find,
      classEnvelopeIds: [],
    };
    return planJob({
      scope,
      exchangeToUse: this.#prune({ ...request, scope }),
      scopeOfShuffle: () => scope,
      node: request.node,
      sink: request.sink,
      partitions: [...new Set(partitions)],
      site: request.site,
      metadata: this.#metadata,
      compiler: {
        optimizations: this.optimizations,
        stealing: this.runWithThieves === undefined ? "allowed" : "always",
        capture: find,
      },
      plannedStage: () => undefined,
      nextStageId: () => this.#ids++,
      nextStageKey: () => this.#ids++,
      captureLate: (values) => {
        const { id } = envelope(values);
        return values.map((_, index) => [id, index] as const);
      },
    });
  }

  /** Unlike the driver, this lets an extra job ignore what its action will need. */
  #prune(end: JobEnd): ReadonlyMap<RddNode, Use> {
    if (!this.optimizations.has("shufflePruning")) return new Map();
    const { exchangeToUse, outgrown } = pruneShuffles([end], {
      checkpoint: this.#metadata.checkpoint,
      awaitsCheckpoint: () => false,
      scopeOfShuffle: () => end.scope,
      writtenUse: ({ id }) => (this.#mapOutputs.has(id) ? this.#shuffleIdToUse.get(id) : undefined),
      needsWholeRows: () => false,
    });
    for (const { id } of outgrown) this.#mapOutputs.delete(id);
    return exchangeToUse;
  }

  async #runStage(
    stage: PlannedStage,
    partitions: readonly number[],
    envelopes: ReadonlyMap<number, Uint8Array>,
    onResult: (partition: number, block: Uint8Array) => void,
  ): Promise<void> {
    const runner = createStageRunner(
      { ...stage.spec, environment: { variables: {}, ...stage.spec.environment, loweredErrors: this.loweredErrors } },
      (id) => envelopes.get(id) as Uint8Array,
      this.#transport.host,
      this.#programs,
    );
    const outputs: MapOutput[] = [];
    for (const partition of partitions) {
      this.ran.push({ stage: stage.name, partition });
      const { pipeline, roots, inputs } = stage.task(partition);
      const ids = { taskId: this.#ids++, jobId: 0, stageId: stage.stageId, partition, attempt: 0 };
      const task = { ...ids, stageKey: stage.spec.stageKey, pipeline, roots, inputs, seed: partition };
      const newIo = () => localTaskIo(this.store, ids, (shuffleId) => this.#mapOutputs.get(shuffleId) ?? []);
      const outcome = await (this.runWithThieves?.(runner, task, newIo) ?? runner.run(task, newIo()));
      if (outcome.mapOutput !== undefined) outputs[partition] = outcome.mapOutput;
      else onResult(partition, outcome.result as Uint8Array);
    }
    if (stage.shuffleId === undefined) return;
    this.#mapOutputs.set(stage.shuffleId, outputs);
    this.#shuffleIdToUse.set(stage.shuffleId, stage.writtenUse ?? ESCAPES);
  }

  #putSources(root: RddNode): void {
    for (const node of parentsFirst([root], (at) => at.inputs)) {
      const rows = this.#nodeToRows.get(node);
      if (rows === undefined || this.store.hasSource(node.id)) continue;
      const numSlices = this.#metadata.numPartitions(node);
      for (let index = 0; index < numSlices; index++)
        this.store.putSource(node.id, index, encodeRows(sliceOf(rows, numSlices, index), this.#transport.classes));
    }
  }
}
