/**
 * Remembers which capture made each stored result: the cached partitions of an RDD, a shuffle, the counts or bounds of an
 * extra job, or the placement by a partitioner. Whatever is computed again later uses the same capture.
 *
 * An action claims such nodes when it is called, so that concurrent actions agree. A claim ends with the actions that use it,
 * unless they have stored something. Otherwise it lasts until the RDD is unpersisted or garbage-collected.
 */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { KEPT_CALLS_KIND } from "@volley/engine/operators/narrow/kept-calls.js";
import { userPartitionerOf } from "@volley/engine/operators/shuffle/partitioning.js";
import type { RddSettings } from "@volley/engine/rdd/rdd-context.js";

export interface KeptCapturesHost<Capture> {
  settingsOf(node: RddNode): RddSettings;
  /** Whether the node's shuffle was complete at some point, or one of its partitions is cached. */
  hasStored(node: RddNode): boolean;
  /** Removes the cached partitions that cancelled tasks may not have reported yet. */
  dropCached(node: RddNode): void;
  /** Called when no running action uses a capture any more. `isKept` says whether later actions may. */
  onIdle(capture: Capture, isKept: boolean): void;
}

interface Running<Capture> {
  /** The number of its own running jobs and of running captures that have inherited one of its claims. */
  users: number;
  /** The claims that have stored nothing yet, and whether the success of the next job stores them. */
  readonly open: Map<RddNode, boolean>;
  readonly owners: Set<Capture>;
}

export class KeptCaptures<Capture extends object> {
  readonly #host: KeptCapturesHost<Capture>;
  readonly #owners = new WeakMap<RddNode | Partitioner, Capture>();
  readonly #running = new Map<Capture, Running<Capture>>();
  readonly #kept = new WeakSet<Capture>();
  /** The partitioners that have placed the rows of a stored shuffle. */
  readonly #placing = new WeakSet<Partitioner>();

  constructor(host: KeptCapturesHost<Capture>) {
    this.#host = host;
  }

  ownerOf(stored: RddNode | Partitioner): Capture | undefined {
    return this.#owners.get(stored);
  }

  /** Each call must be matched by `end`. */
  begin(capture: Capture): void {
    const running = this.#running.get(capture) ?? { users: 0, open: new Map(), owners: new Set() };
    running.users++;
    this.#running.set(capture, running);
  }

  /** Returns the owner, if it is another capture. Its open claims then last until `heir` has ended. */
  inherit(stored: RddNode | Partitioner, heir: Capture): Capture | undefined {
    const owner = this.#owners.get(stored);
    if (owner === undefined || owner === heir) return undefined;
    this.#kept.add(owner);
    const ofOwner = this.#running.get(owner);
    const ofHeir = this.#running.get(heir);
    const isOpen = "inputs" in stored ? ofOwner?.open.has(stored) : !this.#placing.has(stored);
    if (isOpen && ofOwner?.owners.has(heir) === false && ofHeir?.owners.has(owner) === false) {
      ofHeir.owners.add(owner);
      ofOwner.users++;
    }
    return owner;
  }

  /** Makes a running capture the owner of a node that stores a result and has no owner. */
  claim(node: RddNode, capture: Capture): void {
    const running = this.#running.get(capture);
    if (running === undefined || this.#owners.has(node)) return;
    const { storageLevel, requestedCheckpoint } = this.#host.settingsOf(node);
    const followsJob = operatorOf(node).countsInput === true || requestedCheckpoint !== "no";
    // Type inference persists kept calls after their save has been called.
    const isCached = storageLevel !== StorageLevel.NONE || node.kind === KEPT_CALLS_KIND;
    if (!followsJob && !isCached && !isExchange(node)) return;
    this.#owners.set(node, capture);
    running.open.set(node, followsJob);
    const partitioner = userPartitionerOf(node);
    if (partitioner !== undefined && !this.#owners.has(partitioner)) this.#owners.set(partitioner, capture);
  }

  /** Called when a job will compute the cached partitions of a node. Whether they then fit in memory does not matter. */
  onPlanned(node: RddNode): void {
    const open = this.#openClaimsOf(node);
    if (open?.has(node)) open.set(node, true);
  }

  onJobSucceeded(capture: Capture): void {
    for (const each of [capture, ...(this.#running.get(capture)?.owners ?? [])]) {
      for (const [node, isStored] of this.#running.get(each)?.open ?? []) {
        if (isStored) this.keep(node);
      }
    }
  }

  /** Called when a node has stored a result. */
  keep(node: RddNode): void {
    const owner = this.#owners.get(node);
    if (owner !== undefined && this.#openClaimsOf(node)?.delete(node)) this.#kept.add(owner);
    const partitioner = userPartitionerOf(node);
    if (partitioner !== undefined) this.#placing.add(partitioner);
  }

  end(capture: Capture): void {
    const running = this.#running.get(capture);
    if (running === undefined) return;
    running.users--;
    if (running.users > 0) return;
    for (const node of running.open.keys()) {
      if (this.#host.hasStored(node)) this.keep(node);
    }
    this.#running.delete(capture);
    for (const [node, wasPlanned] of running.open) {
      this.#owners.delete(node);
      if (wasPlanned) this.#host.dropCached(node);
      const partitioner = userPartitionerOf(node);
      if (partitioner && this.#owners.get(partitioner) === capture && !this.#placing.has(partitioner))
        this.#owners.delete(partitioner);
    }
    this.#host.onIdle(capture, this.#kept.has(capture));
    for (const owner of running.owners) this.end(owner);
  }

  onUnpersisted(node: RddNode): void {
    const { checkpointed, requestedCheckpoint } = this.#host.settingsOf(node);
    const hasCheckpoint = checkpointed !== undefined || requestedCheckpoint !== "no";
    if (hasCheckpoint || isExchange(node) || operatorOf(node).countsInput === true) return;
    this.#openClaimsOf(node)?.delete(node);
    this.#owners.delete(node);
  }

  #openClaimsOf(node: RddNode): Map<RddNode, boolean> | undefined {
    const owner = this.#owners.get(node);
    return owner && this.#running.get(owner)?.open;
  }
}
