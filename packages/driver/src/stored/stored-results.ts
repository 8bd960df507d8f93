/**
 * The one owner of stored results. It sends their events through the table in transitions.ts, and performs the instructions.
 * Everything that frees a cached partition, a shuffle, a source or an envelope is in this file. Executors also evict cached
 * partitions when their memory is short, which changes no record.
 *
 * Events come from three places: running actions (result-use.ts), `unpersist` and checkpoints (persistence.ts and
 * checkpoints.ts), and the garbage collector, as in Spark's ContextCleaner.
 */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import { assert, unreachable } from "@volley/engine/lib/assert.js";
import type { RowKeeping } from "@volley/engine/lineage/kept-rows.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { RangePartitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import { keepInputOf } from "@volley/engine/rdd/row-keeping.js";
import type { Driver } from "../runtime/driver.js";
import type { SourceStore } from "../sources/source-store.js";
import type { GcScheduler } from "./gc-scheduler.js";
import { moveStagesOffLineage, replaceInputs } from "./lineage-cut.js";
import type { MetadataStore } from "./metadata-store.js";
import type { RddSettingsTable } from "./rdd-settings.js";
import { ResultRecords } from "./result-records.js";
import { type CapturedValues, type MapStage, nodeOf, type StoredResult } from "./stored-result.js";
import { type Instruction, type ResultEvent, transition } from "./transitions.js";

export interface StoredResultsParts {
  readonly driver: Pick<
    Driver,
    | "isStopped"
    | "cachedBlocks"
    | "wasShuffleComplete"
    | "releaseRdd"
    | "releaseShuffle"
    | "discardShuffle"
    | "releaseEnvelope"
    | "markLineageTruncated"
  >;
  readonly settings: RddSettingsTable;
  readonly metadata: MetadataStore;
  readonly sources: Pick<SourceStore, "remove">;
  readonly gc: Pick<GcScheduler, "released">;
  readonly shared: { forgetCounted(rddId: number): void };
}

/** What is freed when the garbage collector has found a node or a capture. It must not refer to either. */
type Collected = { readonly rddId: number } | { readonly envelopeIds: ReadonlySet<number> };

/** The blocks of kept rows have ids from here on, so that they change the id of no RDD. */
const FIRST_KEPT_ID = 2 ** 30;

export class StoredResults<Capture extends CapturedValues = CapturedValues> {
  readonly records = new ResultRecords<Capture>();
  /** The stages of each running job. A lineage that they walk cannot be cut yet. */
  readonly runningStages = new Set<readonly PlannedStage[]>();
  readonly #parts: StoredResultsParts;
  readonly #collector = new FinalizationRegistry<Collected>((collected) => this.#onCollected(collected));
  readonly #watched = new WeakSet<RddNode | Capture>();
  readonly #captureToActionCount = new Map<Capture, number>();
  /** The RDDs whose partitions executors may keep, with the handles of those that are persisted. */
  readonly #cachingRddIdToHandle = new Map<number, WeakRef<object> | undefined>();
  readonly #shuffleIdToResult = new Map<number, WeakRef<StoredResult<Capture>>>();
  readonly #rddIdToPendingCut = new Map<number, WeakRef<RddNode>>();
  #keptIds = FIRST_KEPT_ID;

  constructor(parts: StoredResultsParts) {
    this.#parts = parts;
  }

  /** Sends an event to a result. Resolves when the executors have removed what it frees. */
  apply(result: StoredResult<Capture>, event: ResultEvent): Promise<unknown> {
    const [next, ...instructions] = transition(result.state, event);
    result.state = next;
    const removals = instructions.map((instruction) => this.#perform(instruction, result));
    validate(result);
    return Promise.all(removals);
  }

  #perform(instruction: Instruction, result: StoredResult<Capture>): Promise<void> | undefined {
    const node = nodeOf(result);
    switch (instruction) {
      case "keepCapture":
        if (result.origin !== undefined) this.keep(result.origin.capture);
        return undefined;
      case "forgetOrigin":
        result.origin = undefined;
        result.users.clear();
        return undefined;
      case "replaceRecord":
        this.records.replace(result.subject);
        return undefined;
      case "dropCounts":
        if (node !== undefined && operatorOf(node).countsInput === true) this.#parts.metadata.forget(node);
        return undefined;
      case "cutLineage":
        if (node !== undefined) this.#beginCut(node, result);
        return undefined;
      case "dropBlocks":
        return node && this.#dropBlocks(node.id);
      case "dropShuffle":
        if (node !== undefined && result.mapStage !== undefined) this.#parts.driver.discardShuffle(node.id);
        result.mapStage = undefined;
        return undefined;
      default:
        return unreachable(instruction);
    }
  }

  /** Frees the cached partitions of an RDD, in all versions. */
  async #dropBlocks(rddId: number): Promise<void> {
    const { driver, gc, shared } = this.#parts;
    shared.forgetCounted(rddId);
    gc.released("rdd", rddId);
    if (!driver.isStopped) await driver.releaseRdd(rddId);
  }

  /** Frees a shuffle that no job will write or read again. */
  #releaseShuffle(shuffleId: number): void {
    const { driver, gc } = this.#parts;
    if (!this.#shuffleIdToResult.has(shuffleId)) return;
    this.#shuffleIdToResult.delete(shuffleId);
    gc.released("shuffle", shuffleId);
    void driver.releaseShuffle(shuffleId);
  }

  // --- Garbage collection ---------------------------------------------------------------------------------------------

  onNodeCreated(node: RddNode): void {
    this.records.bindInputs(node);
    const { shape } = operatorOf(node);
    if (shape === "exchange" || shape === "source") this.#watch(node, { rddId: node.id });
  }

  #watch(target: RddNode | Capture, collected: Collected): void {
    if (!this.#watched.has(target)) this.#collector.register(target, collected);
    this.#watched.add(target);
  }

  #onCollected(collected: Collected): void {
    if ("envelopeIds" in collected) {
      this.#releaseEnvelopes(collected.envelopeIds);
      return;
    }
    const { rddId } = collected;
    this.#cachingRddIdToHandle.delete(rddId);
    void this.#dropBlocks(rddId);
    this.#releaseShuffle(rddId);
    this.#parts.sources.remove(rddId);
  }

  // --- Envelopes ------------------------------------------------------------------------------------------------------

  /** Each call must be matched by `releaseCapture`. */
  holdCapture(capture: Capture): void {
    this.#captureToActionCount.set(capture, (this.#captureToActionCount.get(capture) ?? 0) + 1);
  }

  /** The envelopes of a capture are released with its last running action, unless it is kept. */
  releaseCapture(capture: Capture): void {
    const count = this.#captureToActionCount.get(capture);
    assert(count !== undefined, "a capture is released as often as it was held");
    if (count > 1) {
      this.#captureToActionCount.set(capture, count - 1);
      return;
    }
    this.#captureToActionCount.delete(capture);
    if (!this.#watched.has(capture)) this.#releaseEnvelopes(capture.envelopeIds);
  }

  /** Keeps the envelopes of a capture that later jobs may run with, until it is garbage-collected. */
  keep(capture: Capture): void {
    this.#watch(capture, { envelopeIds: capture.envelopeIds });
  }

  #releaseEnvelopes(envelopeIds: ReadonlySet<number>): void {
    for (const id of envelopeIds) this.#parts.driver.releaseEnvelope(id);
  }

  // --- Caches ---------------------------------------------------------------------------------------------------------

  onPersisted(node: RddNode, handle: object): void {
    this.#cachingRddIdToHandle.set(node.id, new WeakRef(handle));
    this.#watch(node, { rddId: node.id });
  }

  onUnpersisted(node: RddNode): Promise<unknown> {
    const result = this.records.of(node);
    if (result.state === "locallyCheckpointed") this.#cachingRddIdToHandle.set(node.id, undefined);
    else this.#cachingRddIdToHandle.delete(node.id);
    return this.apply(result, this.#storesMoreThanCache(node) ? "uncached" : "unpersisted");
  }

  keepInputOf(consumer: RddNode, { keepsAll = false } = {}): RowKeeping {
    const rddId = this.#keptIds++;
    const blocks = {
      rddId,
      open: () => void this.#cachingRddIdToHandle.set(rddId, undefined),
      isEmpty: () => this.#parts.driver.cachedBlocks(rddId).length === 0,
      drop: () => {
        this.#cachingRddIdToHandle.delete(rddId);
        void this.#dropBlocks(rddId);
      },
    };
    return keepInputOf(consumer, blocks, keepsAll);
  }

  /** A partition of any other RDD comes from a task that began before `unpersist`, and must be removed. */
  mayHaveBlocks(rddId: number): boolean {
    return this.#cachingRddIdToHandle.has(rddId);
  }

  *persistedHandles(): Iterable<readonly [rddId: number, handle: object]> {
    for (const [rddId, reference] of this.#cachingRddIdToHandle) {
      const handle = reference?.deref();
      if (handle !== undefined) yield [rddId, handle];
    }
  }

  cachedCount(result: StoredResult<Capture>): number {
    const node = nodeOf(result);
    return node === undefined ? 0 : this.#parts.driver.cachedBlocks(node.id).length;
  }

  /** Returns the level at which tasks cache the node's partitions now. */
  cacheLevel(node: RddNode): StorageLevel {
    return this.records.of(node).checkpointLevel ?? this.#parts.settings.of(node).storageLevel;
  }

  /** Whether an action that computes the node leaves something behind. */
  storesResult(node: RddNode): boolean {
    return this.cacheLevel(node) !== StorageLevel.NONE || this.#storesMoreThanCache(node);
  }

  #storesMoreThanCache(node: RddNode): boolean {
    return isExchange(node) || this.isStoredByAnyJob(node);
  }

  /** Whether the node has counts or a requested checkpoint, which do not depend on the partitions that a job reads. */
  isStoredByAnyJob(node: RddNode): boolean {
    return operatorOf(node).countsInput === true || this.awaitsCheckpoint(node);
  }

  awaitsCheckpoint(node: RddNode): boolean {
    return this.#parts.settings.of(node).requestedCheckpoint !== "no";
  }

  /** Whether the node has a cached partition, a shuffle that was complete at some point, counts, or range bounds. */
  hasData(node: RddNode): boolean {
    const { driver, metadata } = this.#parts;
    const { partitioner } = Object(node.params);
    const runsExtraJob = operatorOf(node).countsInput === true || partitioner instanceof RangePartitioner;
    if (runsExtraJob && metadata.hasPreparedValue(node)) return true;
    return driver.wasShuffleComplete(node.id) || driver.cachedBlocks(node.id).length > 0;
  }

  // --- Shuffles and checkpoints -----------------------------------------------------------------------------------------

  setMapStage(exchange: RddNode, mapStage: MapStage): void {
    const result = this.records.of(exchange);
    result.mapStage = mapStage;
    this.#shuffleIdToResult.set(exchange.id, new WeakRef(result));
  }

  /** Whether the stage of another shuffle reads this one. That stage may have to run again, with its own needs. */
  isReadByMapStage({ id }: RddNode): boolean {
    const results = [...this.#shuffleIdToResult.values()];
    return results.some((result) => result.deref()?.mapStage?.stage.parentShuffleIds.includes(id));
  }

  /** Returns the exchanges whose shuffles lack fields, which a later action would read from their inputs again. */
  prunedShuffles(): RddNode[] {
    return [...this.#shuffleIdToResult.values()].flatMap((reference) => {
      const result = reference.deref();
      return (result?.mapStage?.stage.writtenUse && nodeOf(result)) ?? [];
    });
  }

  wasOutgrown(shuffleId: number): boolean {
    return this.#shuffleIdToResult.get(shuffleId)?.deref()?.isOutgrown === true;
  }

  /** Drops pruned shuffles, so that the next job writes them whole. Returns false, and drops none, while a job reads one. */
  dropOutgrown(exchanges: readonly RddNode[]): boolean {
    const results = exchanges.map((exchange) => this.records.of(exchange));
    for (const result of results) result.isOutgrown = true;
    const isRead = ({ id }: RddNode) => [...this.runningStages].flat().some(({ shuffleId }) => shuffleId === id);
    if (exchanges.some(isRead)) return false;
    for (const result of results) void this.apply(result, "outgrown");
    return true;
  }

  #beginCut(node: RddNode, result: StoredResult<Capture>): void {
    if (result.state === "locallyCheckpointed") {
      result.checkpointLevel = this.#parts.settings.of(node).storageLevel;
      this.#parts.driver.markLineageTruncated(node.id);
    }
    this.#rddIdToPendingCut.set(node.id, new WeakRef(node));
    this.finishCuts();
  }

  /** Cuts the lineages of checkpoints that no stage needs any more. It is called again after each job. */
  finishCuts(): void {
    for (const [rddId, reference] of this.#rddIdToPendingCut) {
      const node = reference.deref();
      if (node === undefined || this.#cut(node)) this.#rddIdToPendingCut.delete(rddId);
    }
  }

  #cut(node: RddNode): boolean {
    const settings = this.#parts.settings.of(node);
    const shuffles = [...this.#shuffleIdToResult.values()].flatMap((reference) => reference.deref() ?? []);
    if (!moveStagesOffLineage(node, settings, [...this.runningStages].flat(), shuffles)) return false;
    // The number of partitions is derived from the parents, and is remembered once it has been asked for.
    this.#parts.metadata.knownPartitions(node);
    this.#releaseShuffle(node.id);
    this.records.of(node).mapStage = undefined;
    replaceInputs(node, settings);
    this.records.bindInputs(node);
    return true;
  }

  /** Throws if an action or a job has not released what it held. Tests call it when none is running. */
  validateIdle(): void {
    assert(this.#captureToActionCount.size === 0, "no capture is held");
    assert(this.runningStages.size === 0, "no stage is running");
    for (const reference of this.#shuffleIdToResult.values()) {
      const result = reference.deref();
      assert(result === undefined || result.users.size === 0, "no shuffle is in use");
      assert(result?.mapStage === undefined || result.state !== "empty", "a shuffle with a stage has an origin");
    }
  }
}

/** It is cheap, so it runs after every event. */
function validate({ state, origin, users }: StoredResult<unknown>): void {
  assert((state === "empty") === (origin === undefined), "exactly the results that are not empty have an origin");
  assert(state !== "claimed" || users.size > 0, "a claimed result has a running action");
  const isIdle = state === "empty" || state === "provisional";
  assert(!isIdle || users.size === 0, "an empty or provisional result has no running action");
}
