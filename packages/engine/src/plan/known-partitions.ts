/** Derives partition counts from the lineage alone, without reading files or rows. */

import { isExchange, parentsFirst } from "../compiler/lineage-traversal.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { assert } from "../lib/assert.js";
import { LateHashPartitioner } from "../lineage/late-hash-partitioner.js";
import type { RddNode } from "../lineage/node.js";
import { type Partitioner, RangePartitioner } from "../lineage/partitioner.js";

/** A partition count never changes once it is known. */
const knownCounts = new WeakMap<RddNode, number>();

const lineageMetadata: PlanMetadata = {
  numPartitions: (node) => {
    const count = knownCounts.get(node);
    assert(count !== undefined, `the partition count of RDD ${node.id} is known`);
    return count;
  },
  prepared: (node) =>
    assert(false, `RDD ${node.id} (${node.kind}) reports its partition count without being prepared`) as never,
  storageLevel: (node) => assert(false, `only the partition count of RDD ${node.id} is requested`) as never,
  checkpoint: () => undefined,
};

function countOfPartitioner(partitioner: Partitioner): number | undefined {
  if (partitioner instanceof LateHashPartitioner && !partitioner.isKnown) return undefined;
  if (partitioner instanceof RangePartitioner && partitioner.bounds === undefined) return undefined;
  return partitioner.numPartitions;
}

/** Returns a node's partition count, or undefined if unknown. `found` returns the counts determined by earlier jobs. */
export function knownPartitions(root: RddNode, found: (node: RddNode) => number | undefined): number | undefined {
  const parentsOf = (node: RddNode) =>
    knownCounts.has(node) || node.partitioner !== undefined || isExchange(node) ? [] : node.inputs;
  for (const node of parentsFirst([root], parentsOf)) {
    if (knownCounts.has(node)) continue;
    const count = countOf(node, found);
    if (count !== undefined) knownCounts.set(node, count);
  }
  return knownCounts.get(root);
}

function countOf(node: RddNode, found: (node: RddNode) => number | undefined): number | undefined {
  // The partitioner determines the count, regardless of the node's parents.
  if (node.partitioner !== undefined) return countOfPartitioner(node.partitioner);
  const operator = operatorOf(node);
  if (operator.shape === "exchange") {
    const { partitioner } = node.params as { partitioner?: Partitioner };
    return partitioner === undefined ? operator.partitions(node, lineageMetadata) : countOfPartitioner(partitioner);
  }
  if (node.inputs.some((input) => !knownCounts.has(input)) || operator.countsAtRunTime === true) return found(node);
  return operator.partitions?.(node, lineageMetadata) ?? knownCounts.get(node.inputs[0]!);
}
