/**
 * Runs an action from call to result: capture closures synchronously, then prepare, plan, run and decode. The methods
 * appear in that order.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { type CallSite, optionsToCallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Optimizations } from "@volley/engine/lib/optimizations.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { KEPT_CALLS_KIND } from "@volley/engine/operators/narrow/kept-calls.js";
import { PARTITIONER_BINDING, partitioningBindings } from "@volley/engine/operators/shuffle/partitioning.js";
import { type PlanRequest, planJob, planMapStage } from "@volley/engine/plan/plan-job.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { JobRequest, RddSettings } from "@volley/engine/rdd/rdd-context.js";
import { withStorageSignal } from "@volley/storage/cloud/outage.js";
import { asCancellation } from "../errors/job-errors.js";
import { groupThenReduceAdvice } from "../observe/advice/code-advice.js";
import { smallJoinSideAdvice } from "../observe/advice/join-advice.js";
import type { Driver } from "../runtime/driver.js";
import { CallTally } from "../runtime/services/call-tally.js";
import { onceAborted } from "../runtime/signal-fan-out.js";
import type { ClassTable } from "../shared/class-table.js";
import type { SourceStore } from "../sources/source-store.js";
import { KeptCaptures } from "../stored/kept-captures.js";
import { type CaptureHost, type CaptureValues, JobCapture } from "./job-capture.js";
import { JobDescriptions } from "./job-descriptions.js";
import { currentEnvironment, withEnvironment } from "./job-environment.js";
import { JoinKeyTypes } from "./join-key-types.js";
import type { MetadataStore, ToolsFor } from "./metadata-store.js";
import { RepeatedCalls } from "./repeated-calls.js";
import { type MapStagePlan, RetainedStages } from "./retained-stages.js";
import { RowsRead } from "./rows-read.js";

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

/** One call of an action, or one round of an action that runs several jobs. */
interface Call {
  readonly capture: JobCapture;
  readonly labels: JobLabels;
  /** Aborted, with the error to reject with, when the call is cancelled. */
  readonly signal: AbortSignal;
  /** Aborted, with the caller's reason, when one of the request's signals is. */
  readonly jobSignal: AbortSignal;
}

/** How often a job continues after RDDs in its lineage have been recovered. */
const MAX_RECOVERIES = 3;

export interface JobRunnerDependencies {
  readonly driver: Driver;
  readonly metadata: MetadataStore;
  readonly listFiles: PrepareTools["listFiles"];
  readonly optimizations: Optimizations;
  readonly classes: ClassTable;
  readonly sources: SourceStore;
  readonly settingsOf: (node: RddNode) => RddSettings;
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
  readonly kept: KeptCaptures<JobCapture>;
  readonly #captureHost: CaptureHost;
  readonly #rowsRead: RowsRead;
  readonly #keyTypes = new JoinKeyTypes();
  readonly #descriptions: JobDescriptions;
  /** Closure captures of actions that run more than one job. */
  readonly #actions = new WeakMap<object, JobCapture>();
  /** The captures that may be used again. Their envelopes are released when they are garbage-collected. */
  readonly #lasting = new WeakSet<JobCapture>();
  readonly #collectedCaptures = new FinalizationRegistry<ReadonlySet<number>>((envelopeIds) =>
    this.#releaseEnvelopes(envelopeIds),
  );
  /** The calls in progress, each with the function that cancels it. */
  readonly #inProgress = new Map<Call, (reason: string) => void>();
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
    const { driver, metadata, sources, settingsOf } = dependencies;
    this.repeatedCalls = new RepeatedCalls(dependencies.metadata, (message) =>
      driver.events.append({ kind: "log", level: "warn", message }),
    );
    this.kept = new KeptCaptures({
      settingsOf,
      hasStored: ({ id }) => driver.wasShuffleComplete(id) || driver.cachedBlocks(id).length > 0,
      dropCached: ({ id }) => void (driver.isStopped || driver.releaseRdd(id)),
      onIdle: (capture, isKept) => {
        if (isKept) this.#releaseWhenCollected(capture);
        if (!this.#lasting.has(capture)) this.#releaseEnvelopes(capture.envelopeIds);
      },
    });
    this.#captureHost = {
      metadata,
      kept: this.kept,
      capture: (roots, siteOf) => {
        const envelope = dependencies.capture(roots, siteOf);
        this.stages.hold(envelope.id);
        return envelope;
      },
      rowClassesOf: (node) => (node.inputs.length === 0 ? sources.classesOf(node.id) : undefined),
      environment: () => currentEnvironment(driver.config, dependencies.setupIds()),
      warn: dependencies.onWarning,
    };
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
    return this.#withCall(request, (call) =>
      this.#runCaptured(request, call, call.capture, onResult).catch((error: unknown) => {
        throw withCallSite(error, request.site);
      }),
    );
  }

  /** Captures the closures of an action synchronously, for the jobs that it will run later with the same `action`. */
  capture(request: JobRequest & { readonly action: object }): Promise<JobCapture> {
    this.wasUsed = true;
    return this.#withCall(request, async ({ capture }) => capture);
  }

  /** Runs a job whose tasks first run these functions of `vc.setup`, on which other jobs do not depend yet. */
  runSetups(request: JobRequest, setupIds: readonly number[]): Promise<unknown> {
    const environment = () => currentEnvironment(this.#dependencies.driver.config, setupIds);
    const run = (call: Call) => this.#runCaptured(request, call, call.capture, () => undefined);
    return this.#withCall(request, run, { ...this.#captureHost, environment });
  }

  /** Captures the request's closures before it returns, and runs `body` with them. */
  async #withCall<T>(request: JobRequest, body: (call: Call) => Promise<T>, host = this.#captureHost): Promise<T> {
    const { node, sink, site, action } = request;
    const given = request.options?.signal;
    if (given?.aborted) throw cancelled(site, "by its signal before it started", given.reason);
    const known = action && this.#actions.get(action);
    const capture = known ?? new JobCapture(site, host);
    const controller = new AbortController();
    const ofJobs = new AbortController();
    const call = { capture, labels: this.#dependencies.labels(), signal: controller.signal, jobSignal: ofJobs.signal };
    const abortWith = (signal: AbortSignal) =>
      onceAborted(signal, () => {
        controller.abort(cancelled(site, "by its signal", signal.reason));
        ofJobs.abort(signal.reason);
      });
    const unlisten = [given, request.abandoned].filter((signal) => signal !== undefined).map(abortWith);
    this.#inProgress.set(call, (reason) => controller.abort(cancelled(site, `because ${reason}`)));
    this.kept.begin(capture);
    try {
      if (known === undefined) {
        capture.include(node, sink);
        this.#adviseOn(node);
      }
      if (action !== undefined) {
        this.#actions.set(action, capture);
        this.#releaseWhenCollected(capture);
      }
      return await body(call);
    } finally {
      for (const each of unlisten) each();
      this.#inProgress.delete(call);
      this.kept.end(capture);
    }
  }

  /** Cancels actions that have not submitted their job yet because they are still listing files or reading a cursor. */
  cancelInProgress(matches: (labels: JobLabels) => boolean, reason: string): void {
    for (const [{ labels }, cancel] of this.#inProgress) {
      if (matches(labels)) cancel(reason);
    }
  }

  #releaseWhenCollected(capture: JobCapture): void {
    if (!this.#lasting.has(capture)) this.#collectedCaptures.register(capture, capture.envelopeIds);
    this.#lasting.add(capture);
  }

  #releaseEnvelopes(envelopeIds: ReadonlySet<number>): void {
    for (const id of envelopeIds) this.stages.release(id);
  }

  /** Returns the plan that an action on the node would run. */
  explain(request: JobRequest): Promise<PlannedJob> {
    this.wasUsed = true;
    return this.#withCall(request, async (call) => {
      await this.#prepare(request, call);
      return this.#plan(request, call.capture, call.capture, this.#partitionsOf(request));
    });
  }

  /** Determines a node's number of partitions. */
  async numPartitions(request: Omit<JobRequest, "sink">): Promise<number> {
    const { metadata } = this.#dependencies;
    const full = { ...request, sink: count() };
    if (!metadata.isPrepared(request.node)) await this.#withCall(full, (call) => this.#prepare(full, call));
    return metadata.numPartitions(request.node);
  }

  /** Whether a partitioner's code would now be captured as it was for its first shuffle. */
  isUnchanged(partitioner: Partitioner, site: CallSite): boolean {
    const owner = this.kept.ownerOf(partitioner);
    if (owner === undefined) return true;
    const envelope = this.#captureHost.capture(
      [partitioningBindings({ partitioner })[PARTITIONER_BINDING]],
      () => site,
    );
    this.stages.release(envelope.id);
    return owner.isUnchanged(partitioner, envelope);
  }

  /** `scope` has the values that the request's node runs with. */
  async #runCaptured(
    request: JobRequest,
    call: Call,
    scope: JobCapture,
    onResult: OnResult,
  ): Promise<readonly number[]> {
    await request.after;
    await this.#prepare(request, call);
    const partitions = this.#partitionsOf(request);
    const delivered = new Set<number>();
    for (let recoveries = 0; ; recoveries++) {
      // Finished partitions do not run again, so their side effects and accumulator updates are not repeated.
      const remaining = partitions.filter((partition) => !delivered.has(partition));
      const job = this.#plan(request, call.capture, scope, remaining);
      const checkRows = () => this.#rowsRead.check(delivered, job.stages.at(-1)!);
      try {
        await this.#runPlanned(job, remaining, request, call, (partition, bytes) => {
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
    { capture, labels, signal, jobSignal }: Call,
    onResult: OnResult,
  ): Promise<void> {
    signal.throwIfAborted();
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
        signal: jobSignal,
        onResult,
        onAccumulators: this.#dependencies.onAccumulators,
        onWarning: this.#dependencies.onWarning,
        onKeyTypes: (stageId, types) => this.#keyTypes.add(job, stageId, types),
        isFinal: request.isFinal,
        callTally,
      });
      this.kept.onJobSucceeded(capture);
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

  async #prepare(request: JobRequest, call: Call): Promise<void> {
    const { metadata } = this.#dependencies;
    if (metadata.isPrepared(request.node)) return;
    try {
      await withStorageSignal(call.signal, () => metadata.prepareAll(request.node, this.#prepareTools(request, call)));
    } catch (error) {
      throw call.signal.aborted ? asCancellation(error, request.site) : error;
    }
    call.capture.includeSourceClasses();
  }

  #prepareTools(outer: JobRequest, call: Call): ToolsFor {
    const { metadata, listFiles, classes, sources } = this.#dependencies;
    const toolsFor: ToolsFor = (prepared) => ({
      metadata,
      listFiles,
      signal: call.signal,
      prepared: async (node) => {
        await metadata.prepareAll(node, toolsFor);
        return metadata.numPartitions(node);
      },
      run: async (node, sink, partitions, purpose) => {
        this.kept.claim(prepared, call.capture);
        const scope = this.kept.ownerOf(prepared) ?? call.capture;
        if (scope === call.capture) scope.include(node, sink);
        const request: JobRequest = { node, sink, partitions, purpose, site: outer.site, options: outer.options };
        const results = new Map<number, readonly unknown[]>();
        const ran = await this.#runCaptured(request, call, scope, (partition, bytes) => {
          results.set(partition, decodeRows(bytes, classes));
        });
        this.kept.keep(prepared);
        return ran.map((partition) => results.get(partition) ?? []);
      },
      putSource: (node, slices) => sources.serveLazily(node.id, slices.length, sliceReader(slices)),
    });
    return toolsFor;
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

  #plan(request: JobRequest, capture: JobCapture, scope: JobCapture, partitions: readonly number[]): PlannedJob {
    const job = planJob({ ...this.#planRequest(request, capture, partitions), scope });
    for (const stage of job.stages) this.#dependencies.driver.observers.stageAdvisor.planned(stage);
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
      scope: capture,
      scopeOfShuffle: (exchange) => {
        this.kept.claim(exchange, capture);
        return this.kept.ownerOf(exchange) ?? capture;
      },
      captureLate: (values) => capture.captureLate(values),
      compiler: { optimizations, capture: (owner, index) => capture.capture(owner, index) },
    };
  }

  #adviseOn(root: RddNode): void {
    const { driver, metadata } = this.#dependencies;
    const isPersisted = (node: RddNode) => metadata.storageLevel(node).useMemory || metadata.storageLevel(node).useDisk;
    const parentsOf = (node: RddNode) => (isExchange(node) && driver.isShuffleComplete(node.id) ? [] : node.inputs);
    for (const node of parentsFirst([root], parentsOf)) {
      for (const advice of [groupThenReduceAdvice(node, isPersisted), ...smallJoinSideAdvice(node)]) {
        if (advice !== undefined && !driver.isShuffleComplete(advice.shuffleId))
          driver.observers.stageAdvisor.adviseAfterShuffle(advice);
      }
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

function cancelled(site: CallSite, why: string, cause?: unknown): VolleyError {
  return new VolleyError("CANCELLED", `${site} was cancelled ${why}`, cause === undefined ? {} : { cause });
}
