/**
 * The RDDs that one action computes more than once, such as the common parent of two sides of a union, and whose functions
 * may add to an accumulator. Tasks report the updates for their partitions separately, so that each partition counts once.
 */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { CapturedRoots } from "./captured-roots.js";

interface Storage {
  cacheLevel(node: RddNode): StorageLevel;
  awaitsCheckpoint(node: RddNode): boolean;
}

/** The job that writes a checkpoint continues the count of the action that it follows. */
const checkpointToCounted = new WeakMap<RddNode, Set<string>>();

export class RepeatedRdds {
  /** The pairs of an accumulator and a partition that have been counted. */
  counted = new Set<string>();
  readonly #nodes = new WeakSet<RddNode>();

  has(node: RddNode): boolean {
    return this.#nodes.has(node);
  }

  /** Finds the repeated RDDs among those that a job computes, which are listed with parents first. */
  include(nodes: readonly RddNode[], roots: CapturedRoots, storage: Storage): void {
    const last = nodes.at(-1);
    if (last !== undefined && storage.awaitsCheckpoint(last))
      this.counted = checkpointToCounted.get(last) ?? this.counted;
    const mayAdd = new Set<RddNode>();
    const used = new Set<RddNode>();
    for (const node of nodes) {
      const inputs = node.inputs.filter((input) => mayAdd.has(input));
      for (const input of inputs) {
        if (used.has(input) || rereadsPartitions(node)) this.#nodes.add(input);
        used.add(input);
      }
      const isStored = isExchange(node) || storage.cacheLevel(node) !== StorageLevel.NONE;
      if (isStored || (inputs.length === 0 && !roots.mayAddToAccumulator(node))) continue;
      mayAdd.add(node);
      if (storage.awaitsCheckpoint(node)) {
        this.#nodes.add(node);
        checkpointToCounted.set(node, this.counted);
      }
    }
  }
}

function rereadsPartitions(node: RddNode): boolean {
  const operator = operatorOf(node);
  return operator.shape === "partition" && operator.rereadsPartitions === true;
}
