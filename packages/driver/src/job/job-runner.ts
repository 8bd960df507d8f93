/**
 * Runs an action, in four steps. The methods appear in this order.
 *
 * 1. Capture: read the variables of its functions, and claim the stored results in its lineage (job-capture.ts). This
 *    happens before `run` returns, so the script may change its variables afterwards.
 * 2. Prepare: list files, and run the extra jobs that find range bounds or counts (stored/metadata-store.ts).
 * 3. Plan: split the lineage into stages, and generate their code (job-planner.ts).
 * 4. Submit: hand the stages to the scheduler (runtime/driver.ts, then core/), which sends tasks to the executors.
 *
 * actions.ts calls it and decodes the results. Warnings and advice are listeners, in observe/jobs/.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { type CallSite, optionsToCallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { isConditionError } from "@volley/engine/lib/warning-codes.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import type { BindingScope } from "@volley/engine/plan/binding-scope.js";
import { isWorthPrecomputing } from "@volley/engine/plan/keeping-rules.js";
import type { PlannedJob } from "@volley/engine/plan/planned-job.js";
import { lostEditOf } from "@volley/engine/rdd/lost-edits.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import type { AccumulatorUpdate } from "@volley/engine/runtime/task/task-accumulators.js";
import { withStorageSignal } from "@volley/storage/cloud/outage.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import { asCancellation } from "../errors/job-errors.js";
import type { Driver } from "../runtime/driver.js";
import { onceAborted } from "../runtime/signal-fan-out.js";
import type { SourceStore } from "../sources/source-store.js";
import type { ToolsFor } from "../stored/metadata-store.js";
import type { Outcome } from "../stored/result-use.js";
import { ActionCall, type JobLabels, throwIfAborted } from "./action-call.js";
import { noteEarlierValues } from "./earlier-values.js";
import { GrownInputs } from "./grown-inputs.js";
import { type CaptureParts, JobCapture } from "./job-capture.js";
import { currentEnvironment } from "./job-environment.js";
import type { JobPlanner } from "./job-planner.js";
import { notePruning } from "./pruning-notes.js";
import { RowsRead } from "./rows-read.js";

type OnResult = (partition: number, bytes: Uint8Array) => void;

/** How often a job continues after RDDs in its lineage have been recovered. */
const MAX_RECOVERIES = 3;

/** Logs the failures that no failed job shows. */
export interface ActionFailures {
  actionFailed(site: CallSite, error: unknown, hasFailedJob?: boolean): void;
}

export interface JobRunnerParts extends CaptureParts {
  readonly driver: Driver;
  readonly planner: JobPlanner;
  readonly sources: SourceStore;
  readonly fileSystem: Pick<DriverFileSystem, "listSplits" | "prefixOf">;
  readonly scope: { labels(): JobLabels };
  readonly events: ActionFailures;
}

type AccumulatorWatcher = (updates: readonly AccumulatorUpdate[], partition: number) => void;

export class JobRunner {
  readonly #parts: JobRunnerParts;
  readonly #rowsRead: RowsRead;
  readonly #grownInputs: GrownInputs;
  /** The captures of actions that run more than one job. */
  readonly #actionToWatcher = new WeakMap<object, AccumulatorWatcher>();
  readonly #actionToCapture = new WeakMap<object, JobCapture>();
  readonly #inProgress = new Set<ActionCall>();
  readonly #awaitingJobEnd: (() => void)[] = [];

  constructor(parts: JobRunnerParts) {
    this.#parts = parts;
    this.#rowsRead = new RowsRead(parts.driver);
    this.#grownInputs = new GrownInputs(parts);
  }

  /**
   * Runs a job and calls `onResult` with each partition's block as it arrives. Resolves with the partition indices in the
   * requested order. `setups` are the functions of `vc.setup` that tasks run first, by default all that have succeeded.
   */
  run(given: JobRequest, onResult: OnResult, setups?: readonly number[]): Promise<readonly number[]> {
    const site = given.options && optionsToCallSite.get(given.options);
    const request = site === undefined ? given : { ...given, site };
    const runJob = (call: ActionCall) =>
      this.#runJob(request, call, call.capture, onResult).catch((error: unknown) => {
        throw withCallSite(error, request.site);
      });
    return this.#withCapture(request, "succeeded", runJob, setups);
  }

  // --- 1. Capture -----------------------------------------------------------------------------------------------------

  /** Captures the request's closures before it returns, runs `body`, and tells the stored results how that has ended. */
  async #withCapture<T>(
    request: JobRequest,
    success: Outcome,
    body: (call: ActionCall) => Promise<T>,
    setups?: readonly number[],
  ): Promise<T> {
    const { closures, driver, listeners, scope, stored } = this.#parts;
    const { node, sink, site, action } = request;
    if (setups === undefined) listeners.onActionCalled(site);
    throwIfAborted(request);
    const earlier = action && this.#actionToCapture.get(action);
    // It is bound, because a closure would let the capture keep this request and its lineage alive.
    const readEnvironment = currentEnvironment.bind(undefined, driver.config, setups ?? closures.setups.ids);
    const capture = earlier ?? new JobCapture(site, this.#parts, readEnvironment);
    const call = new ActionCall(request, capture, scope.labels(), stored);
    this.#inProgress.add(call);
    let outcome: Outcome = "failed";
    try {
      if (earlier === undefined) capture.include([node], sink);
      capture.useResults([node], call.use);
      if (action !== undefined) this.#actionToCapture.set(action, capture);
      if (earlier === undefined) listeners.onCaptured(node);
      const value = await body(call);
      outcome = success;
      return value;
    } catch (error) {
      if (isConditionError(error)) outcome = "rejected";
      this.#parts.events.actionFailed(site, error, call.jobsWithoutSuccess > 0);
      throw error;
    } finally {
      this.#inProgress.delete(call);
      call.close();
      call.use.end(request.abandoned?.aborted && outcome !== "rejected" ? "abandoned" : outcome);
    }
  }

  /** Prepares, plans and submits one job: the action's own, or an extra one. `scope` has the values that it runs with. */
  async #runJob(
    request: JobRequest,
    call: ActionCall,
    scope: BindingScope,
    onResult: OnResult,
  ): Promise<readonly number[]> {
    const { metadata, planner } = this.#parts;
    const lostEdit = lostEditOf(request);
    await request.after;
    if (lostEdit !== undefined) this.#parts.driver.warn("CAPTURE_MODIFIED", lostEdit);
    if (call.use.removals.length > 0) await Promise.all(call.use.removals);
    await this.#prepare(request, call);
    if (this.#grownInputs.hasFiles) await this.#grownInputs.follow(request.node);
    const partitions = metadata.requestedPartitions(request);
    const delivered = new Set<number>();
    for (let recoveries = 0; ; recoveries++) {
      // Finished partitions do not run again, so their side effects and accumulator updates are not repeated.
      const remaining = partitions.filter((partition) => !delivered.has(partition));
      // No other job may begin between the plan and its submission, so this loop is not in a function of its own.
      let job = planner.plan(request, call, scope, remaining);
      for (; job === undefined; job = planner.plan(request, call, scope, remaining)) await this.#nextJobEnd(call);
      try {
        const running = this.#submit(job, remaining, request, call, (partition, bytes) => {
          if (delivered.size === 0) this.#rowsRead.check(delivered, job);
          delivered.add(partition);
          onResult(partition, bytes);
        });
        const isPruned = job.stages.some(({ writtenUse }) => writtenUse !== undefined);
        await (isPruned ? Promise.all([running, this.#grownInputs.note(request.node)]) : running);
        if (remaining.length < partitions.length) this.#rowsRead.check(delivered, job);
        return partitions;
      } catch (error) {
        // A library may be able to compute a lost local checkpoint again.
        const mayRecover = VolleyError.is(error, "BLOCK_LOST") && recoveries < MAX_RECOVERIES;
        const recoverable = mayRecover ? metadata.recoveries(request.node) : [];
        if (recoverable.length === 0) {
          const { stored } = this.#parts;
          notePruning(error, job, (shuffleId) => stored.wasOutgrown(shuffleId));
          throw noteEarlierValues(error, { job, root: request.node, capture: call.capture }, stored);
        }
        for (const recover of recoverable) await recover({ signal: request.options?.signal });
      }
    }
  }

  /** Waits until any job has ended. Rejects if the call is cancelled first. */
  async #nextJobEnd({ signal }: ActionCall): Promise<void> {
    signal.throwIfAborted();
    let stopListening = (): void => undefined;
    await new Promise<void>((resolve) => {
      this.#awaitingJobEnd.push(resolve);
      stopListening = onceAborted(signal, resolve);
    });
    stopListening();
    signal.throwIfAborted();
  }

  // --- 2. Prepare -----------------------------------------------------------------------------------------------------

  async #prepare(request: JobRequest, call: ActionCall): Promise<void> {
    const { metadata } = this.#parts;
    if (metadata.isPrepared(request.node)) return;
    try {
      await withStorageSignal(call.signal, () => metadata.prepareAll(request.node, this.#prepareTools(request, call)));
    } catch (error) {
      throw call.signal.aborted ? asCancellation(error, request.site) : error;
    }
    // Cursors have been read now, and may have returned instances of further classes.
    call.capture.roots.add([]);
  }

  /** Returns what an operator's `prepare` may do. Its extra jobs belong to the same call. */
  #prepareTools({ site, options }: JobRequest, call: ActionCall): ToolsFor {
    const { metadata, fileSystem, sources, stored } = this.#parts;
    const toolsFor: ToolsFor = (prepared) => ({
      metadata,
      signal: call.signal,
      listFiles: (paths, listing) => fileSystem.listSplits(paths, listing),
      putSource: (node, slices) => sources.serveSlices(node.id, slices),
      prepared: async (node) => {
        await metadata.prepareAll(node, toolsFor);
        return metadata.numPartitions(node);
      },
      precompute: async (partitions) => {
        const [node] = prepared.inputs;
        if (node === undefined || !isWorthPrecomputing(prepared, node, call.capture)) return;
        const sink = { ...count(), isUncounted: true };
        const keeping = stored.keepInputOf(prepared, { keepsAll: true });
        call.keepings.push(keeping);
        const request = { node, sink, partitions, purpose: "computing the rows", site, options };
        await keeping.fill(() => this.#runExtraJob(prepared, request, call), sink);
      },
      run: (node, sink, partitions, purpose) => {
        // A library names the RDDs that it creates for such a job by what they do.
        const stageName = node.id > prepared.id ? `${node.site.operator} for ${prepared.site}` : purpose;
        const run = () =>
          this.#runExtraJob(prepared, { node, sink, partitions, purpose, stageName, site, options }, call);
        if (sink.keepsRows !== true || node !== prepared.inputs[0]) return run();
        const keeping = stored.keepInputOf(prepared);
        call.keepings.push(keeping);
        return keeping.fill(run, sink);
      },
    });
    return toolsFor;
  }

  /** Runs a job for the preparation of a node, with the values that the node's own rows are computed with. */
  async #runExtraJob(prepared: RddNode, request: JobRequest, call: ActionCall): Promise<(readonly unknown[])[]> {
    const { closures, stored } = this.#parts;
    const capture = stored.records.of(prepared).origin?.capture ?? call.capture;
    const scope = capture.scopeOf(prepared);
    if (capture === call.capture) {
      const roots = scope.readsBlocks(request.node) ? [] : [request.node];
      capture.include(roots, request.sink);
      capture.useResults(roots, call.use);
    }
    const partitionToRows = new Map<number, readonly unknown[]>();
    const partitions = await this.#runJob(request, call, scope, (partition, bytes) => {
      partitionToRows.set(partition, decodeRows(bytes, closures.classes));
    });
    return partitions.map((partition) => partitionToRows.get(partition) ?? []);
  }

  // --- 3 and 4. Plan (job-planner.ts) and submit ------------------------------------------------------------------------

  async #submit(
    plan: PlannedJob,
    partitions: readonly number[],
    request: JobRequest,
    call: ActionCall,
    onResult: OnResult,
  ): Promise<void> {
    const { closures, driver, listeners, stored } = this.#parts;
    call.signal.throwIfAborted();
    const job = { plan, partitions, request, action: call.capture, description: call.labels.description };
    let hasSucceeded = false;
    stored.runningStages.add(plan.stages);
    try {
      const hooks = listeners.onJobStart(job);
      call.jobsWithoutSuccess++;
      await driver.runJob(plan, {
        ...call.labels,
        ...hooks,
        signal: call.jobSignal,
        isFinal: request.isFinal,
        onResult,
        onAccumulators: (bytes, partition, mapStageId) => {
          const mapOutput = mapStageId === undefined ? undefined : `stage ${mapStageId} partition ${partition}`;
          const { isUncounted } = request.sink;
          const countedInAction = call.capture.repeated.counted;
          const updates = closures.shared.merge(bytes, { mapOutput, isUncounted, countedInAction });
          if (call.action !== undefined) this.#actionToWatcher.get(call.action)?.(updates, partition);
        },
      });
      call.jobsWithoutSuccess--;
      if (request.action !== undefined) this.#rowsRead.check(request.action, plan);
      hasSucceeded = true;
    } finally {
      stored.runningStages.delete(plan.stages);
      for (const wake of this.#awaitingJobEnd.splice(0)) wake();
      listeners.onJobEnd(job, hasSucceeded);
    }
  }

  // --- Calls that stop after an earlier step ----------------------------------------------------------------------------

  /** Captures the closures of an action, for the jobs that it will run later with the same `action`, and calls `use` at once. */
  capture<T>(request: JobRequest & { readonly action: object }, use: (capture: JobCapture) => Promise<T>): Promise<T> {
    return this.#withCapture(request, "abandoned", ({ capture }) => use(capture));
  }

  /** Shows `watcher` the accumulator updates of each task that the action's jobs run from now on. */
  watchAccumulators(action: object, watcher: AccumulatorWatcher): void {
    this.#actionToWatcher.set(action, watcher);
  }

  /** Prepares a node, and returns its number of partitions. */
  async numPartitions(request: Omit<JobRequest, "sink">): Promise<number> {
    const { listeners, metadata } = this.#parts;
    const full = { ...request, sink: count() };
    if (metadata.isPrepared(request.node)) listeners.onActionCalled(request.site);
    else await this.#withCapture(full, "onlyPrepared", (call) => this.#prepare(full, call));
    return metadata.numPartitions(request.node);
  }

  /** Returns the plan that an action would run. */
  explain(request: JobRequest): Promise<PlannedJob> {
    const { metadata, planner } = this.#parts;
    return this.#withCapture(request, "onlyPrepared", async (call) => {
      await this.#prepare(request, call);
      return planner.preview(request, call, metadata.requestedPartitions(request));
    });
  }

  /** Cancels the matching actions, whether their jobs are running or are still being prepared. */
  cancel(matches: (labels: Pick<JobLabels, "group" | "tags">) => boolean, reason: string): void {
    this.#parts.driver.cancelJobs(matches, reason);
    for (const call of this.#inProgress) {
      if (matches(call.labels)) call.cancel(reason);
    }
  }
}
