/**
 * The values that an action's functions capture, taken when it is called. The action uses one envelope, so functions that
 * share a variable also share it on the executors.
 *
 * A node with a stored result keeps the capture that made it (kept-captures.ts), and a later capture refers to that one
 * instead of reading the node's lineage again. A capture must hold no node strongly, because it outlives checkpoints.
 */

import type { ValueInfo } from "@volley/engine/analysis/function-info.js";
import { EnvelopeReader } from "@volley/engine/closure/envelope-reader.js";
import { areEqualCaptures, type CapturedRoot } from "@volley/engine/closure/equal-captures.js";
import type { Owner } from "@volley/engine/compiler/ir/pipeline.js";
import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import type { Sink } from "@volley/engine/compiler/operator.js";
import { bindingsOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { PARTITIONER_BINDING, userPartitionerOf } from "@volley/engine/operators/shuffle/partitioning.js";
import type { BindingLocation, BindingScope, CapturedBinding } from "@volley/engine/plan/binding-scope.js";
import type { StageEnvironment } from "@volley/engine/runtime/task/task-spec.js";
import type { KeptCaptures } from "../stored/kept-captures.js";

export interface JobEnvelope {
  readonly id: number;
  readonly bytes: Uint8Array;
  readonly roots: readonly ValueInfo[];
  /** The program's own classes. They are the roots after `roots`. */
  readonly classes: readonly Function[];
}

/** Serializes values into an envelope. `siteOf` returns the call site that each root value belongs to. */
export type CaptureValues = (roots: readonly unknown[], siteOf: (root: number) => CallSite) => JobEnvelope;

export interface CaptureHost {
  readonly metadata: PlanMetadata;
  readonly kept: KeptCaptures<JobCapture>;
  readonly capture: CaptureValues;
  /** Returns the program's classes among the rows of a source. The set grows while a cursor is read. */
  rowClassesOf(node: RddNode): ReadonlySet<Function> | undefined;
  environment(): StageEnvironment;
  warn(message: string): void;
}

interface Root {
  readonly envelope: JobEnvelope;
  readonly index: number;
}

export class JobCapture implements BindingScope {
  readonly #host: CaptureHost;
  readonly #actionSite: CallSite;
  readonly #firstRoots = new WeakMap<Owner, Root>();
  readonly #classToRoot = new Map<Function, Root | undefined>();
  readonly #sourceClasses = new Set<ReadonlySet<Function>>();
  /** The nodes that an earlier capture has stored. */
  readonly #inherited = new WeakMap<RddNode, JobCapture>();
  /** Inherited nodes whose values have not changed. They use this envelope, and so share objects with their consumers. */
  readonly #unchanged = new WeakSet<RddNode>();
  /** A node stays a block after `unpersist`, so that its rows are computed in the same way, from the same random numbers. */
  readonly #blocks = new WeakSet<RddNode>();
  readonly #partitionerToRoot = new WeakMap<Partitioner, Root>();
  #environment: StageEnvironment | undefined;
  readonly envelopeIds = new Set<number>();
  readonly classEnvelopeIds: number[] = [];

  constructor(site: CallSite, host: CaptureHost) {
    this.#actionSite = site;
    this.#host = host;
  }

  get environment(): StageEnvironment {
    this.#environment ??= this.#host.environment();
    return this.#environment;
  }

  /** Captures a sink and the lineage of `root`, as far as that has not been done. */
  include(root: RddNode, sink: Sink): void {
    const { metadata, kept, rowClassesOf } = this.#host;
    const classes = new Set<Function>();
    const caches = new Map<RddNode, JobCapture>();
    const parentsOf = (node: RddNode): readonly RddNode[] => {
      if (this.#firstRoots.has(node)) return [];
      const owner = this.#inherited.get(node) ?? kept.inherit(node, this);
      if (owner !== undefined) this.#inherited.set(node, owner);
      for (const type of owner === undefined ? [] : owner.#classToRoot.keys()) classes.add(type);
      const ofSource = rowClassesOf(node);
      if (ofSource !== undefined) this.#sourceClasses.add(ofSource);
      const checkpoint = metadata.checkpoint(node);
      if (checkpoint !== undefined) return [checkpoint];
      if (owner !== undefined && this.#isStoredAsRows(node)) caches.set(node, owner);
      return owner !== undefined && (isExchange(node) || this.#isStoredAsRows(node)) ? [] : node.inputs;
    };
    const isNew = (node: RddNode) =>
      !this.#firstRoots.has(node) && !(this.#inherited.has(node) && this.#isStoredAsRows(node));
    const nodes = parentsFirst([root], parentsOf).filter(isNew);
    this.#captureOwners([...nodes, sink], classes);
    // After the capture, which finds the variables that the functions name.
    this.#environment ??= this.#host.environment();
    for (const [node, owner] of caches) this.#warnOfChangedEnvironment(node, owner);
    for (const node of nodes) {
      const owner = this.#inherited.get(node);
      if (owner === undefined) this.#claim(node);
      else if (this.#hasValuesOf(owner, node)) this.#unchanged.add(node);
      // Instances of the earlier capture's classes become instances of this one's by being serialized.
      else if (owner.classEnvelopeIds.length > 0) this.#blocks.add(node);
    }
  }

  /** Lets a copy of a lineage without shared nodes run with the values of the original. Its sources are captured now. */
  includeCopy(root: RddNode, nodeToCopy: ReadonlyMap<RddNode, RddNode>): void {
    const nodeToScope = new Map<RddNode, JobCapture>([[root, this]]);
    for (const [node, outer] of nodeToScope) {
      const scope = outer.#ownerOf(node);
      for (const parent of node.inputs) nodeToScope.set(parent, scope);
      const copy = nodeToCopy.get(node)!;
      const first = scope.#firstRoots.get(node);
      if (node.inputs.length === 0 || first === undefined) this.#captureOwners([copy]);
      else this.#firstRoots.set(copy, first);
    }
  }

  /** Captures the classes of the rows that cursors have returned since the action was called. */
  includeSourceClasses(): void {
    this.#captureOwners([]);
  }

  /** A task has one `process.env`, so a cached partition that it computes again cannot see the earlier one. */
  #warnOfChangedEnvironment(node: RddNode, owner: JobCapture): void {
    const before = owner.environment.variables;
    const now = this.environment.variables;
    const bytes = owner.#firstRoots.get(node)?.envelope.bytes;
    if (before === now || bytes === undefined) return;
    const code = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    const changed = Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
    const name = changed.find((each) => code.includes(each));
    if (name === undefined) return;
    this.#host.warn(
      `process.env.${name} has changed since the RDD of ${node.site} was cached, and a partition that is computed again ` +
        "would see the new value. Read it into a variable outside the function, or call unpersist()",
    );
  }

  #isStoredAsRows(node: RddNode): boolean {
    const { metadata } = this.#host;
    return metadata.storageLevel(node) !== StorageLevel.NONE || metadata.checkpoint(node) !== undefined;
  }

  #claim(node: RddNode): void {
    const { kept } = this.#host;
    kept.claim(node, this);
    const partitioner = userPartitionerOf(node);
    const own = this.#rootOf(node, PARTITIONER_BINDING);
    if (partitioner === undefined || own === undefined) return;
    // The owner, and with it its envelope, lives as long as the partitioner.
    const owner = kept.inherit(partitioner, this);
    const first = owner === undefined ? undefined : owner.#partitionerToRoot.get(partitioner);
    this.#partitionerToRoot.set(partitioner, first === undefined || areEqual(first, own) ? own : first);
  }

  /** Whether a partitioner has the values with which this capture has placed rows. */
  isUnchanged(partitioner: Partitioner, envelope: JobEnvelope): boolean {
    return areEqual(this.#partitionerToRoot.get(partitioner), { envelope, index: 0 });
  }

  /** Whether the functions that hand their rows directly to the consumers of `last` have the same values in both captures. */
  #hasValuesOf(owner: JobCapture, last: RddNode): boolean {
    const nodeToScope = new Map([[last, owner]]);
    let hasFunctions = false;
    for (const [node, scope] of nodeToScope) {
      for (const [index, value] of bindingsOf(node).entries()) {
        hasFunctions ||= typeof value === "function";
        if (!areEqual(scope.#rootOf(node, index), this.#rootOf(node, index))) return false;
      }
      for (const parent of isExchange(node) ? [] : node.inputs) {
        if (this.#host.metadata.checkpoint(parent) !== undefined) continue;
        if (scope.#blocks.has(parent) !== this.#isStoredAsRows(parent)) return false;
        if (scope.#blocks.has(parent) && scope.#ownerOf(parent) !== this.#ownerOf(parent)) return false;
        if (!scope.#blocks.has(parent)) nodeToScope.set(parent, scope.enter(parent));
      }
    }
    const hasClass = ([type, root]: [Function, Root | undefined]) => areEqual(root, this.#classToRoot.get(type));
    return !hasFunctions || [...owner.#classToRoot].every(hasClass);
  }

  #ownerOf(node: RddNode): JobCapture {
    return this.#inherited.get(node) ?? this;
  }

  enter(node: RddNode): JobCapture {
    return this.#unchanged.has(node) ? this : this.#ownerOf(node);
  }

  readsBlocks(node: RddNode): boolean {
    const { metadata, kept } = this.#host;
    // The node may have been persisted since the action was called.
    if (metadata.storageLevel(node) !== StorageLevel.NONE && !this.#inherited.has(node)) kept.claim(node, this);
    if (this.cacheLevel(node) === StorageLevel.NONE) return this.#blocks.has(node);
    kept.onPlanned(node);
    this.#blocks.add(node);
    return true;
  }

  cacheLevel(node: RddNode): StorageLevel {
    const { metadata, kept } = this.#host;
    const hasTheseValues = kept.ownerOf(node) === this.#ownerOf(node) || metadata.checkpoint(node) !== undefined;
    return hasTheseValues ? metadata.storageLevel(node) : StorageLevel.NONE;
  }

  find(owner: Owner, index: number): CapturedBinding | undefined {
    const partitioner = index === PARTITIONER_BINDING && "inputs" in owner ? userPartitionerOf(owner) : undefined;
    const root = (partitioner && this.#partitionerToRoot.get(partitioner)) ?? this.#rootOf(owner, index);
    return root && { location: [root.envelope.id, root.index], info: root.envelope.roots[root.index] as ValueInfo };
  }

  /** Like `find`, but captures the owner now if that has not been done. */
  capture(owner: Owner, index: number): CapturedBinding {
    this.#captureOwners([owner]);
    return this.find(owner, index) as CapturedBinding;
  }

  /** Captures plain data that was computed after the action was called. */
  captureLate(values: readonly unknown[]): readonly BindingLocation[] {
    const { id } = this.#envelope(values, () => this.#actionSite);
    return values.map((_, root) => [id, root] as const);
  }

  #rootOf(owner: Owner, index: number): Root | undefined {
    const first = this.#firstRoots.get(owner);
    return first && { envelope: first.envelope, index: first.index + index };
  }

  #captureOwners(owners: readonly Owner[], inheritedClasses: ReadonlySet<Function> = new Set()): void {
    const roots: unknown[] = [];
    const sites: CallSite[] = [];
    const starts: [Owner, number][] = [];
    for (const owner of owners) {
      if (this.#firstRoots.has(owner)) continue;
      starts.push([owner, roots.length]);
      for (const value of bindingsOf(owner)) {
        roots.push(value);
        sites.push("inputs" in owner ? owner.site : this.#actionSite);
      }
    }
    const wanted = [inheritedClasses, ...this.#sourceClasses].flatMap((classes) => [...classes]);
    const classes = wanted.filter((type) => !this.#classToRoot.has(type));
    const envelope = this.#envelopeWithClasses(roots, classes, (root) => sites[root] ?? this.#actionSite);
    for (const [owner, index] of starts) this.#firstRoots.set(owner, { envelope, index });
    if (envelope.classes.length > 0) this.classEnvelopeIds.push(envelope.id);
    for (const [at, type] of envelope.classes.entries()) {
      if (!this.#classToRoot.has(type)) this.#classToRoot.set(type, { envelope, index: envelope.roots.length + at });
    }
    for (const type of classes) {
      if (!this.#classToRoot.has(type)) this.#classToRoot.set(type, undefined);
    }
  }

  /** A class that can no longer be captured may have no instance among the rows, and so must not fail the action. */
  #envelopeWithClasses(roots: unknown[], classes: Function[], siteOf: (root: number) => CallSite): JobEnvelope {
    if (classes.length === 0) return roots.length === 0 ? NO_ENVELOPE : this.#envelope(roots, siteOf);
    try {
      return this.#envelope([...roots, classes], siteOf);
    } catch (error) {
      if (!VolleyError.is(error)) throw error;
      const envelope = this.#envelopeWithClasses(roots, [], siteOf);
      this.#host.warn(`the methods of rows keep the variables of an earlier action, because ${error.message}`);
      return envelope;
    }
  }

  #envelope(roots: readonly unknown[], siteOf: (root: number) => CallSite): JobEnvelope {
    const envelope = this.#host.capture(roots, siteOf);
    this.envelopeIds.add(envelope.id);
    return envelope;
  }
}

const NO_ENVELOPE: JobEnvelope = { id: 0, bytes: new Uint8Array(0), roots: [], classes: [] };

const envelopeToReader = new WeakMap<JobEnvelope, EnvelopeReader>();

function areEqual(first: Root | undefined, second: Root | undefined): boolean {
  if (first === undefined || second === undefined) return first === second;
  const opened = ({ envelope, index }: Root): CapturedRoot => {
    const reader = envelopeToReader.get(envelope) ?? new EnvelopeReader(envelope.bytes);
    envelopeToReader.set(envelope, reader);
    return { envelope: reader, root: index };
  };
  return areEqualCaptures(opened(first), opened(second));
}
