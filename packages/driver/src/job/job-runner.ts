/**
 * Runs an action from call to result: capture closures synchronously, then prepare, plan, run and decode. The methods
 * appear in that order.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { Sink } from "@volley/engine/compiler/operator.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { type CallSite, optionsToCallSite } from "@volley/engine/lib/call-site.js";
import { withCallSite } from "@volley/engine/lib/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Optimizations } from "@volley/engine/lib/optimizations.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { KEPT_CALLS_KIND } from "@volley/engine/operators/narrow/kept-calls.js";
import type { ParallelizeParams } from "@volley/engine/operators/sources/parallelize.js";
import { type PlanRequest, planJob, planMapStage } from "@volley/engine/plan/plan-job.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import { cancelledError } from "../errors/job-errors.js";
import { groupThenReduceAdvice } from "../observe/advice/code-advice.js";
import { smallJoinSideAdvice } from "../observe/advice/join-advice.js";
import type { Driver } from "../runtime/driver.js";
import { CallTally } from "../runtime/services/call-tally.js";
import type { ClassTable } from "./class-table.js";
import { type CaptureValues, JobCapture } from "./job-capture.js";
import { JobDescriptions } from "./job-descriptions.js";
import { currentEnvironment, withEnvironment } from "./job-environment.js";
import { JoinKeyTypes } from "./join-key-types.js";
import type { MetadataStore } from "./metadata-store.js";
import { RepeatedCalls } from "./repeated-calls.js";
import { type MapStagePlan, RetainedStages } from "./retained-stages.js";
import { RowsRead } from "./rows-read.js";
import { SliceEncoder } from "./slice-encoder.js";

/** Group, tags and pool of the async context in which an action was called. */
export interface JobLabels {
  readonly pool: string;
  readonly group: string | undefined;
  readonly tags: readonly string[];
  /** The text that the user or a library has put before the names of its jobs. */
  readonly description?: string | undefined;
  readonly computationId?: number | undefined;
}

type OnResult = (partition: number, bytes: Uint8Array) => void;

/** How often a job continues after RDDs in its lineage have been recovered. */
const MAX_RECOVERIES = 3;

export interface JobRunnerDependencies {
  readonly driver: Driver;
  readonly metadata: MetadataStore;
  readonly listFiles: PrepareTools["listFiles"];
  readonly optimizations: Optimizations;
  readonly classes: ClassTable;
  readonly capture: CaptureValues;
  readonly setupIds: () => readonly number[];
  readonly labels: () => JobLabels;
  readonly exchangeOf: (shuffleId: number) => RddNode | undefined;
  readonly onAccumulators: (bytes: Uint8Array) => void;
  readonly onWarning: (message: string) => void;
}

export class JobRunner {
  readonly #dependencies: JobRunnerDependencies;
  readonly stages: RetainedStages;
  readonly repeatedCalls: RepeatedCalls;
  readonly #sources = new WeakSet<RddNode>();
  readonly #sliceEncoder: SliceEncoder;
  readonly #rowsRead: RowsRead;
  readonly #keyTypes = new JoinKeyTypes();
  readonly #descriptions: JobDescriptions;
  /** Closure captures of actions that run more than one job. */
  readonly #actions = new WeakMap<object, JobCapture>();
  readonly #endedActions = new FinalizationRegistry<ReadonlySet<number>>((envelopeIds) =>
    this.#releaseEnvelopes(envelopeIds),
  );
  /** The labels of each action in progress, mapped to a cancellation reason once it has been cancelled. */
  readonly #inProgress = new Map<JobLabels, string | undefined>();
  readonly #captureToTally = new WeakMap<JobCapture, CallTally>();
  /** The tallies of actions that have inferred types from kept rows. The action that reads those rows continues them. */
  readonly #keptToTally = new WeakMap<RddNode, CallTally>();
  #hasKeptRows = false;
  #stageIds = 0;
  #stageKeys = 0;
  /** Whether an action, or an introspection call that reads data, has been requested. */
  wasUsed = false;

  constructor(dependencies: JobRunnerDependencies) {
    this.#dependencies = dependencies;
    const { driver, classes } = dependencies;
    this.repeatedCalls = new RepeatedCalls(dependencies.metadata, (message) =>
      driver.events.append({ kind: "log", level: "warn", message }),
    );
    this.#sliceEncoder = new SliceEncoder(classes);
    this.#descriptions = new JobDescriptions(driver.events);
    this.#rowsRead = new RowsRead((shuffleId) => driver.rowsVersion(shuffleId));
    this.stages = new RetainedStages(
      (shuffleId) => driver.wasShuffleComplete(shuffleId),
      (envelopeId) => driver.releaseEnvelope(envelopeId),
      dependencies.exchangeOf,
    );
  }

  /**
   * Runs a job and calls `onResult` with each partition's block as it arrives. Closures are captured synchronously. The
   * promise resolves to the partition indices in the requested order.
   */
  run(given: JobRequest, onResult: OnResult): Promise<readonly number[]> {
    const site = given.options && optionsToCallSite.get(given.options);
    const request = site === undefined ? given : { ...given, site };
    this.wasUsed = true;
    const labels = this.#dependencies.labels();
    const { signal } = request.options ?? {};
    if (signal?.aborted) return Promise.reject(cancelled(request.site, signal.reason));
    let capture: JobCapture;
    try {
      capture = this.#captureJob(request);
    } catch (error) {
      return Promise.reject(error);
    }
    this.#inProgress.set(labels, undefined);
    return this.#runCaptured(request, capture, labels, onResult)
      .catch((error: unknown) => {
        throw withCallSite(error, request.site);
      })
      .finally(() => {
        this.#inProgress.delete(labels);
        this.#release(capture, request);
      });
  }

  /** Cancels actions that have not submitted their job yet because they are still listing files or sampling keys. */
  cancelInProgress(matches: (labels: JobLabels) => boolean, reason: string): void {
    for (const labels of this.#inProgress.keys()) if (matches(labels)) this.#inProgress.set(labels, reason);
  }

  /** If the action may run more jobs, its envelopes are only released when the action object is garbage collected. */
  #release(capture: JobCapture, request: JobRequest): void {
    if (request.action === undefined) this.#releaseEnvelopes(capture.envelopeIds);
  }

  #releaseEnvelopes(envelopeIds: ReadonlySet<number>): void {
    for (const id of envelopeIds) this.stages.release(id);
  }

  /** Returns the plan that an action on the node would run. */
  async explain(request: JobRequest): Promise<PlannedJob> {
    this.wasUsed = true;
    const capture = this.#captureJob(request);
    try {
      await this.#prepare(request.node, capture, request, this.#dependencies.labels());
      return this.#plan(request, capture, this.#partitionsOf(request));
    } finally {
      this.#release(capture, request);
    }
  }

  /** Determines a node's number of partitions. */
  async numPartitions(request: Omit<JobRequest, "sink">): Promise<number> {
    const { metadata } = this.#dependencies;
    if (!metadata.isPrepared(request.node)) {
      const labels = this.#dependencies.labels();
      const full = { ...request, sink: count() };
      const capture = this.#captureJob(full);
      await this.#prepare(request.node, capture, full, labels).finally(() => this.#release(capture, full));
    }
    return metadata.numPartitions(request.node);
  }

  #captureJob({ node, sink, site, action }: JobRequest): JobCapture {
    const known = action === undefined ? undefined : this.#actions.get(action);
    if (known !== undefined) return known;
    const created = this.#newCapture(node, sink, site);
    this.#registerSources(node);
    if (action !== undefined) {
      this.#actions.set(action, created);
      this.#endedActions.register(action, created.envelopeIds);
    }
    return created;
  }

  #newCapture(node: RddNode, sink: Sink, site: CallSite): JobCapture {
    const { metadata, driver, capture } = this.#dependencies;
    const parentsToCapture = (at: RddNode): readonly RddNode[] => {
      const replacement = metadata.checkpoint(at);
      if (replacement !== undefined) return [replacement];
      return isExchange(at) && driver.isShuffleComplete(at.id) ? [] : at.inputs;
    };
    const held: CaptureValues = (roots, siteOf) => {
      const envelope = capture(roots, siteOf);
      this.stages.hold(envelope.id);
      return envelope;
    };
    return new JobCapture(node, sink, site, parentsToCapture, held, () =>
      currentEnvironment(this.#dependencies.driver.config, this.#dependencies.setupIds()),
    );
  }

  async #runCaptured(
    request: JobRequest,
    capture: JobCapture,
    labels: JobLabels,
    onResult: OnResult,
  ): Promise<readonly number[]> {
    await request.after;
    await this.#prepare(request.node, capture, request, labels);
    const partitions = this.#partitionsOf(request);
    const delivered = new Set<number>();
    for (let recoveries = 0; ; recoveries++) {
      // Finished partitions do not run again, so their side effects and accumulator updates are not repeated.
      const remaining = partitions.filter((partition) => !delivered.has(partition));
      const job = this.#plan(request, capture, remaining);
      const checkRows = () => this.#rowsRead.check(delivered, job.stages.at(-1)!);
      try {
        await this.#runPlanned(job, remaining, request, capture, labels, (partition, bytes) => {
          if (delivered.size === 0) checkRows();
          delivered.add(partition);
          onResult(partition, bytes);
        });
        if (remaining.length < partitions.length) checkRows();
        return partitions;
      } catch (error) {
        if (!VolleyError.is(error, "BLOCK_LOST") || recoveries === MAX_RECOVERIES) throw error;
        const recoverable = this.#dependencies.metadata.recoveries(request.node);
        if (recoverable.length === 0) throw error;
        for (const recover of recoverable) await recover({ signal: request.options?.signal });
      }
    }
  }

  async #runPlanned(
    job: PlannedJob,
    partitions: readonly number[],
    request: JobRequest,
    capture: JobCapture,
    labels: JobLabels,
    onResult: OnResult,
  ): Promise<void> {
    const reason = this.#inProgress.get(labels);
    if (reason !== undefined) throw cancelledError(job, reason);
    const done = this.stages.use(job.stages, capture);
    // Libraries call isEmpty before they read all rows.
    if (request.sink.operator.kind === "take" && request.site.operator !== "isEmpty")
      this.repeatedCalls.onTake(request.node, request.site, (id) => this.#dependencies.driver.isShuffleComplete(id));
    const forgetCalls = this.repeatedCalls.onJob(request.node, partitions, request.site);
    const callTally = this.#tallyOf(capture, request.node);
    try {
      this.#descriptions.postStages(job);
      await this.#dependencies.driver.runJob(job, {
        ...labels,
        name: this.#descriptions.nameOf(job, capture, request.purpose, labels.description),
        signal: request.options?.signal,
        onResult,
        onAccumulators: this.#dependencies.onAccumulators,
        onWarning: this.#dependencies.onWarning,
        onKeyTypes: (stageId, types) => this.#keyTypes.add(job, stageId, types),
        isFinal: request.isFinal,
        callTally,
      });
      for (const message of this.#keyTypes.mismatches(job)) this.#dependencies.onWarning(message);
      if (request.action !== undefined) this.#rowsRead.check(request.action, job.stages.at(-1) as PlannedStage);
    } catch (error) {
      forgetCalls();
      throw error;
    } finally {
      done();
      callTally.logFailures();
    }
  }

  #tallyOf(capture: JobCapture, root: RddNode): CallTally {
    const { events } = this.#dependencies.driver;
    const tally =
      this.#captureToTally.get(capture) ??
      this.#takeInferenceTally(root) ??
      new CallTally((message) => events.append({ kind: "log", level: "warn", message }));
    this.#captureToTally.set(capture, tally);
    if (root.kind === KEPT_CALLS_KIND) {
      this.#keptToTally.set(root, tally);
      this.#hasKeptRows = true;
    }
    return tally;
  }

  #takeInferenceTally(root: RddNode): CallTally | undefined {
    for (const node of this.#hasKeptRows ? parentsFirst([root], (at) => at.inputs) : []) {
      const tally = this.#keptToTally.get(node);
      if (this.#keptToTally.delete(node)) return tally;
    }
    return undefined;
  }

  async #prepare(node: RddNode, capture: JobCapture, request: JobRequest, labels: JobLabels): Promise<void> {
    if (this.#dependencies.metadata.isPrepared(node)) return;
    await this.#dependencies.metadata.prepareAll(node, this.#prepareTools(capture, request, labels));
  }

  #prepareTools(capture: JobCapture, outer: JobRequest, labels: JobLabels): PrepareTools {
    const { metadata } = this.#dependencies;
    const tools: PrepareTools = {
      metadata,
      listFiles: this.#dependencies.listFiles,
      prepared: async (node) => {
        await metadata.prepareAll(node, tools);
        return metadata.numPartitions(node);
      },
      run: async (node, sink, partitions, purpose) => {
        await metadata.prepareAll(node, tools);
        const request: JobRequest = { node, sink, partitions, purpose, site: outer.site, options: outer.options };
        const results = new Map<number, readonly unknown[]>();
        const ran = await this.#runCaptured(request, capture, labels, (partition, bytes) => {
          results.set(partition, decodeRows(bytes, this.#dependencies.classes));
        });
        return ran.map((partition) => results.get(partition) ?? []);
      },
      putSource: (node, slices) => this.#putSource(node, sliceReader(slices), slices.length),
    };
    return tools;
  }

  #partitionsOf({ node, partitions, site }: JobRequest): readonly number[] {
    const count = this.#dependencies.metadata.numPartitions(node);
    if (partitions === undefined) return Array.from({ length: count }, (_, index) => index);
    const wanted = typeof partitions === "function" ? partitions(count) : partitions;
    for (const partition of wanted) {
      if (!Number.isInteger(partition) || partition < 0 || partition >= count) {
        throw new VolleyError("INVALID_ARGUMENT", `${site}: there is no partition ${partition}; the RDD has ${count}`);
      }
    }
    return wanted;
  }

  #plan(request: JobRequest, capture: JobCapture, partitions: readonly number[]): PlannedJob {
    const job = planJob(this.#planRequest(request, capture, partitions));
    for (const { stageId, allocatingSite: site } of job.stages)
      if (site !== undefined) this.#dependencies.driver.observers.stageAdvisor.allocatesArrays(stageId, site);
    return { ...job, stages: job.stages.map((stage) => withEnvironment(stage, capture.environment)) };
  }

  /**
   * Plans a written shuffle's map stage again, with the values that were captured for it, so that it reads from the
   * checkpoints made since. Returns false and keeps the old plan if the new one could not replace single outputs.
   */
  replan(exchange: RddNode, { stage: old, capture }: MapStagePlan): boolean {
    const earlierEnvelopeIds = new Set(capture.envelopeIds);
    const request = this.#planRequest({ node: exchange, sink: count(), site: exchange.site }, capture, []);
    const stage = withEnvironment(planMapStage(request, exchange), capture.environment);
    const newEnvelopeIds = [...capture.envelopeIds].filter((id) => !earlierEnvelopeIds.has(id));
    const available = new Set([...newEnvelopeIds, ...old.spec.bindings.map(([id]) => id)]);
    const isEquivalent =
      stage.partitions.length === old.partitions.length &&
      stage.parentShuffleIds.every((id) => old.parentShuffleIds.includes(id)) &&
      stage.spec.bindings.every(([id]) => available.has(id));
    if (isEquivalent) this.stages.use([stage], capture)();
    for (const id of newEnvelopeIds) {
      capture.envelopeIds.delete(id);
      this.stages.release(id);
    }
    return isEquivalent;
  }

  #planRequest(request: JobRequest, capture: JobCapture, partitions: readonly number[]): PlanRequest {
    const { metadata, optimizations } = this.#dependencies;
    return {
      node: request.node,
      sink: request.sink,
      partitions: [...new Set(partitions)],
      site: request.site,
      metadata,
      listsOperators: this.#dependencies.driver.observers.recordsDetails,
      plannedStage: (exchange) => this.stages.get(exchange),
      nextStageId: () => this.#stageIds++,
      nextStageKey: () => this.#stageKeys++,
      captured: (owner, index) => capture.locate(owner, index),
      captureLate: (values) => capture.captureLate(values),
      compiler: { optimizations, describe: (owner, index) => capture.describe(owner, index) },
    };
  }

  /**
   * Registers the slices passed to parallelize as driver blocks, which are encoded when an executor requests them.
   * The same walk of the lineage looks for advice.
   */
  #registerSources(root: RddNode): void {
    const { driver, metadata } = this.#dependencies;
    const isPersisted = (node: RddNode) => metadata.storageLevel(node).useMemory || metadata.storageLevel(node).useDisk;
    const parentsOf = (node: RddNode) => (isExchange(node) && driver.isShuffleComplete(node.id) ? [] : node.inputs);
    for (const node of parentsFirst([root], parentsOf)) {
      for (const advice of [groupThenReduceAdvice(node, isPersisted), ...smallJoinSideAdvice(node)])
        if (advice !== undefined && !driver.isShuffleComplete(advice.shuffleId))
          driver.observers.stageAdvisor.adviseAfterShuffle(advice);
      if (node.kind !== "parallelize" || this.#sources.has(node)) continue;
      const { snapshot: fix, slice, numSlices } = node.params as ParallelizeParams;
      fix();
      this.#putSource(node, slice, numSlices);
    }
  }

  #putSource(node: RddNode, slice: (partition: number) => readonly unknown[], numSlices: number): void {
    const { driver } = this.#dependencies;
    this.#sources.add(node);
    for (let partition = 0; partition < numSlices; partition++) {
      driver.putBlock({ kind: "source", rddId: node.id, partition }, () => this.#sliceEncoder.encode(slice(partition)));
    }
  }
}

/**
 * The driver keeps the result until the source's node is garbage-collected. A closure that is created next to the job's
 * request would share its scope, and so keep that node and the job's whole lineage alive forever.
 */
function sliceReader(slices: readonly (readonly unknown[])[]): (partition: number) => readonly unknown[] {
  return (partition) => slices[partition] ?? [];
}

function cancelled(site: CallSite, cause: unknown): VolleyError {
  return new VolleyError("CANCELLED", `${site} was cancelled by its signal before it started`, { cause });
}
