/**
 * The values that an action's functions capture, taken when it is called. The action uses one envelope, so functions that
 * share a variable also share it on the executors.
 *
 * A stored result keeps the capture that made it, as its origin. A later capture refers to that origin instead of reading
 * the variables behind the result again. A capture must hold no node strongly, because it outlives checkpoints.
 */

import { isDeepStrictEqual } from "node:util";
import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import type { Owner } from "@volley/engine/compiler/ir/pipeline.js";
import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { Sink } from "@volley/engine/compiler/operator.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { PARTITIONER_BINDING, userPartitionerOf } from "@volley/engine/operators/shuffle/partitioning.js";
import type { CapturedBinding } from "@volley/engine/plan/binding-scope.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import type { JobListeners } from "../observe/jobs/job-listeners.js";
import type { Closures } from "../shared/closures.js";
import type { SourceStore } from "../sources/source-store.js";
import type { MetadataStore } from "../stored/metadata-store.js";
import type { ResultUse } from "../stored/result-use.js";
import type { Origin } from "../stored/stored-result.js";
import type { StoredResults } from "../stored/stored-results.js";
import { awaitsOutcome } from "../stored/transitions.js";
import { type CaptureScope, RetiredInputs } from "./capture-scope.js";
import { CapturedRoots, type Root } from "./captured-roots.js";
import { areEqualRoots, givesSameRows, hasSameBindings, runsAlike } from "./compare-captures.js";
import { RepeatedRdds } from "./repeated-rdds.js";

export interface CaptureParts {
  readonly closures: Closures;
  readonly sources: Pick<SourceStore, "classesOf">;
  readonly metadata: MetadataStore;
  readonly stored: StoredResults<JobCapture>;
  readonly listeners: JobListeners;
}

export class JobCapture implements CaptureScope<JobCapture> {
  readonly roots: CapturedRoots;
  readonly repeated = new RepeatedRdds();
  readonly site: CallSite;
  readonly #parts: CaptureParts;
  readonly #readEnvironment: () => StageEnvironment;
  #environment: StageEnvironment | undefined;
  /** The origins that this capture runs stored results with: its own, and those of earlier actions. They never change. */
  readonly #subjectToOrigin = new WeakMap<RddNode | Partitioner, Origin<JobCapture>>();
  /** The nodes that read an input which was unpersisted after they were derived. */
  readonly #nodeToRetiredInputs = new WeakMap<RddNode, RetiredInputs<JobCapture>>();
  /** Nodes of an earlier origin whose values have not changed. They use this envelope, and so share objects with their consumers. */
  readonly #unchanged = new WeakSet<RddNode>();
  /** A node stays a block after `unpersist`, so that its rows are computed in the same way, from the same random numbers. */
  readonly #blocks = new WeakSet<RddNode>();
  readonly #partitionerToRoot = new WeakMap<Partitioner, Root>();

  constructor(site: CallSite, parts: CaptureParts, readEnvironment: () => StageEnvironment) {
    this.site = site;
    this.#parts = parts;
    this.#readEnvironment = readEnvironment;
    this.roots = new CapturedRoots(parts.closures, site);
  }

  get capture(): JobCapture {
    return this;
  }

  get envelopeIds(): ReadonlySet<number> {
    return this.roots.envelopeIds;
  }

  get classEnvelopeIds(): readonly number[] {
    return this.roots.classEnvelopeIds;
  }

  get environment(): StageEnvironment {
    this.#environment ??= this.#readEnvironment();
    return this.#environment;
  }

  // --- Reading the variables ------------------------------------------------------------------------------------------

  /** Captures a sink and the lineage of `roots`, as far as no stored result and no earlier call covers it. */
  include(roots: readonly RddNode[], sink: Sink): void {
    const classes = new Set<Function>();
    const isNew = (node: RddNode) => !this.roots.has(node) && !this.#readsEarlierRows(node);
    const reached = parentsFirst(roots, (node) => (this.roots.has(node) ? [] : this.#visit(node, classes)));
    const added = reached.filter(isNew);
    this.roots.add([...added, sink], classes);
    this.repeated.include(added, this.roots, this.#parts.stored);
    // After the capture, which finds the variables that the functions name.
    this.#environment ??= this.#readEnvironment();
    for (const node of reached) {
      if (this.#readsEarlierRows(node) && this.#parts.metadata.checkpoint(node) === undefined)
        this.#keepVariables(node);
    }
  }

  /** Notes where a node's rows come from, and the classes that they may have. Returns the nodes to capture next. */
  #visit(node: RddNode, classes: Set<Function>): readonly RddNode[] {
    const { metadata, sources, stored } = this.#parts;
    const addClassesOf = ({ capture }: Origin<JobCapture>) => {
      for (const type of capture.roots.classToRoot.keys()) classes.add(type);
    };
    const { state, origin: present } = stored.records.of(node);
    // The variables behind a provisional result are read again, to compare them.
    const origin = this.#subjectToOrigin.get(node) ?? (state === "provisional" ? undefined : present);
    if (origin !== undefined) {
      this.#subjectToOrigin.set(node, origin);
      addClassesOf(origin);
    }
    if (stored.cacheLevel(node) !== StorageLevel.NONE) this.#blocks.add(node);
    if (node.inputs.length === 0) this.roots.addSourceClasses(sources.classesOf(node.id));
    const checkpoint = metadata.checkpoint(node);
    if (checkpoint !== undefined) return [checkpoint];
    if (origin !== undefined && (isExchange(node) || this.#blocks.has(node))) return [];
    for (const [index, input] of node.inputs.entries()) {
      const retired = stored.records.retiredOrigin(node, index);
      if (retired === undefined) continue;
      const inputs = this.#nodeToRetiredInputs.get(node) ?? new RetiredInputs<JobCapture>(this);
      this.#nodeToRetiredInputs.set(node, inputs.add(input, retired));
      addClassesOf(retired);
    }
    return stored.records.currentInputs(node);
  }

  /** Whether the node's rows come from the cache or the checkpoint of an earlier action, so that none of its functions is read. */
  #readsEarlierRows(node: RddNode): boolean {
    const origin = this.#subjectToOrigin.get(node);
    if (origin === undefined || origin.capture === this) return false;
    return this.#blocks.has(node) || this.#parts.metadata.checkpoint(node) !== undefined;
  }

  /** A cached partition that is computed again sees the `process.env` of the action that cached it, and so do the caches behind it. */
  #keepVariables(node: RddNode): void {
    const earlier = this.#subjectToOrigin.get(node)?.capture.environment;
    const own = this.environment;
    if (
      earlier === undefined ||
      (earlier.ofCaches === undefined && isDeepStrictEqual(earlier.variables, own.variables))
    )
      return;
    this.#environment = { ...own, ofCaches: { ...own.ofCaches, ...earlier.ofCaches, [node.id]: earlier.variables } };
  }

  /** Lets a copy of a lineage without shared nodes run with the values of the original. Its sources are captured now. */
  includeCopy(root: RddNode, nodeToCopy: ReadonlyMap<RddNode, RddNode>): void {
    const nodeToScope = new Map<RddNode, CaptureScope<JobCapture>>([[root, this]]);
    for (const [node, outer] of nodeToScope) {
      const scope = outer.enter(node);
      for (const parent of node.inputs) nodeToScope.set(parent, scope);
      const copy = nodeToCopy.get(node)!;
      const first = scope.capture.roots.of(node, 0);
      if (node.inputs.length === 0 || first === undefined) this.roots.add([copy]);
      else this.roots.alias(copy, first);
    }
  }

  // --- Claiming stored results ----------------------------------------------------------------------------------------

  /** Uses the stored results in the lineage of `roots`, parents first, and claims those that have no origin yet. */
  useResults(roots: readonly RddNode[], use: ResultUse<JobCapture>): void {
    const { records } = this.#parts.stored;
    // The outcome of this action cannot change a result that an action has confirmed, nor what that was computed from.
    const isConfirmed = (node: RddNode) =>
      records.of(node).origin !== undefined && !awaitsOutcome(records.of(node).state);
    const isEnd = (node: RddNode) => isConfirmed(node) && (isExchange(node) || !this.roots.has(node));
    for (const node of parentsFirst(roots, (at) => (isEnd(at) ? [] : records.currentInputs(at)))) {
      if (!isConfirmed(node)) this.useResult(node, use);
      this.#compareWithOrigin(node);
    }
  }

  /** Uses the result of one node, if it stores one. */
  useResult(node: RddNode, use: ResultUse<JobCapture>): void {
    const { stored } = this.#parts;
    const result = stored.records.of(node);
    if (result.origin === undefined && !stored.storesResult(node)) return;
    const partitioner = userPartitionerOf(node);
    if (partitioner !== undefined) this.#usePartitioner(partitioner, node, use);
    if (!this.roots.has(node)) {
      // It is behind a result of another action.
      if (result.origin !== undefined) use.add(node);
      return;
    }
    this.#use(node, use, (origin) => givesSameRows(origin.capture, this, node));
  }

  #use(subject: RddNode | Partitioner, use: ResultUse<JobCapture>, matches: (origin: Origin<JobCapture>) => boolean) {
    const { stored } = this.#parts;
    const result = stored.records.of(subject);
    const known = this.#subjectToOrigin.get(subject);
    if (result.state === "provisional" && result.origin !== undefined && result.origin !== known) {
      if (known !== undefined || !matches(result.origin)) use.drop(subject);
    }
    // Between the jobs of one action, the result may have been unpersisted, or have got the origin of another action.
    const isFree = result.origin === undefined && known?.version === undefined;
    if (known !== undefined && result.origin !== known && !isFree) return;
    this.#subjectToOrigin.set(subject, use.add(subject, known ?? { capture: this, version: undefined }));
  }

  /** A partitioner keeps the values of its first shuffle, because equal partitioners let a join skip one. */
  #usePartitioner(partitioner: Partitioner, exchange: RddNode, use: ResultUse<JobCapture>): void {
    const own = this.roots.of(exchange, PARTITIONER_BINDING);
    if (own === undefined) {
      if (this.#parts.stored.records.of(partitioner).origin !== undefined) use.add(partitioner);
      return;
    }
    this.#use(partitioner, use, ({ capture }) => capture.hasPlacedWith(partitioner, own));
    if (this.#partitionerToRoot.has(partitioner)) return;
    const earlier = this.#subjectToOrigin.get(partitioner)?.capture;
    const first = earlier === undefined ? undefined : earlier.#partitionerToRoot.get(partitioner);
    this.#partitionerToRoot.set(partitioner, first === undefined || areEqualRoots(first, own) ? own : first);
  }

  /** Whether this capture places rows with a partitioner that has the values of `root`. */
  hasPlacedWith(partitioner: Partitioner, root: Root): boolean {
    return areEqualRoots(this.#partitionerToRoot.get(partitioner), root);
  }

  /** Decides how the reading side of an earlier shuffle, or a node with earlier counts, hands its rows to this action. */
  #compareWithOrigin(node: RddNode): void {
    const earlier = this.#subjectToOrigin.get(node)?.capture;
    if (earlier === undefined || earlier === this || !this.roots.has(node)) return;
    if (this.#blocks.has(node) || this.#unchanged.has(node)) return;
    if (runsAlike(earlier, this, node, this.#parts.metadata)) this.#unchanged.add(node);
    // Instances of the earlier capture's classes become instances of this one's by being serialized.
    else if (earlier.classEnvelopeIds.length > 0) this.#blocks.add(node);
  }

  // --- Answers for the planner ----------------------------------------------------------------------------------------

  /** Returns the scope in which this capture runs the node's own functions and reads its inputs. */
  scopeOf(node: RddNode): CaptureScope<JobCapture> {
    return this.#nodeToRetiredInputs.get(node) ?? this;
  }

  originOf(node: RddNode): Origin<JobCapture> | undefined {
    return this.#subjectToOrigin.get(node);
  }

  enter(node: RddNode): CaptureScope<JobCapture> {
    const origin = this.#unchanged.has(node) ? undefined : this.#subjectToOrigin.get(node);
    return (origin?.capture ?? this).scopeOf(node);
  }

  readsBlocks(node: RddNode): boolean {
    return this.#blocks.has(node) && this.#subjectToOrigin.has(node);
  }

  blockVersion(node: RddNode): number | undefined {
    // The node may have been persisted since the action was called.
    if (this.cacheLevel(node) !== StorageLevel.NONE && this.#subjectToOrigin.has(node)) this.#blocks.add(node);
    return this.versionFor(node, this.readsBlocks(node) ? this.#subjectToOrigin.get(node) : undefined);
  }

  /** Returns the version of the blocks that `origin` has made. A checkpoint has replaced the rows of all origins. */
  versionFor(node: RddNode, origin: Origin<JobCapture> | undefined): number | undefined {
    const { metadata, stored, listeners } = this.#parts;
    const ofCheckpoint = metadata.checkpoint(node) === undefined ? undefined : stored.records.of(node).origin;
    if (ofCheckpoint === undefined) return origin && stored.records.versionOf(node, origin);
    const isOtherVersion = origin !== undefined && origin !== ofCheckpoint;
    const hasOtherValues = this.roots.has(node) && !hasSameBindings(ofCheckpoint.capture, this, node);
    if (isOtherVersion || (hasOtherValues && this.originOf(node) === undefined)) listeners.onRowsReplaced(node);
    const isBlock = origin !== undefined || this.cacheLevel(node) !== StorageLevel.NONE;
    return isBlock ? stored.records.versionOf(node, ofCheckpoint) : undefined;
  }

  cacheLevel(node: RddNode): StorageLevel {
    return this.#parts.stored.cacheLevel(node);
  }

  isRepeated(node: RddNode): boolean {
    return this.repeated.has(node);
  }

  /** Returns a binding as tasks get it. */
  rootOf(owner: Owner, index: number): Root | undefined {
    const partitioner = index === PARTITIONER_BINDING && "inputs" in owner ? userPartitionerOf(owner) : undefined;
    return (partitioner && this.#partitionerToRoot.get(partitioner)) ?? this.roots.of(owner, index);
  }

  find(owner: Owner, index: number): CapturedBinding | undefined {
    const root = this.rootOf(owner, index);
    return root && { location: [root.envelope.id, root.index], info: root.envelope.roots[root.index] as ValueInfo };
  }

  /** Like `find`, but captures the owner now if that has not been done. */
  findOrCapture(owner: Owner, index: number): CapturedBinding {
    this.roots.add([owner]);
    return this.find(owner, index) as CapturedBinding;
  }
}
