/** The lineage of an RDD as `durable` sees it, and whether partitions from two runs of it fit together. */

import type { PieceReader } from "@volley/engine/compiler/file-pieces.js";
import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { factsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { Parallelism } from "@volley/engine/lib/files/default-splits.js";
import { queryOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";

/** The parents of a query are the RDDs that it reads, because its own lineage is a plan that differs between runs. */
export function parentsOf(node: RddNode): readonly RddNode[] {
  return queryOf(node)?.inputs ?? node.inputs;
}

export function lineageOf(root: RddNode): RddNode[] {
  return parentsFirst([root], parentsOf);
}

export function isSource(node: RddNode): boolean {
  return node.inputs.length === 0 && queryOf(node) === undefined;
}

/** Returns the parameters of a source under this default parallelism, or undefined if its partitions cannot be repeated. */
export function paramsFor(node: RddNode, parallelism: Parallelism): unknown {
  const operator = operatorOf(node);
  return operator.shape === "source" ? operator.withParallelism?.(node.params, parallelism) : undefined;
}

/** Whether Volley can tell that a source has the same rows in another application. */
export function isStableSource(node: RddNode): boolean {
  return isSource(node) && paramsFor(node, { slots: 1, executors: 1 }) !== undefined;
}

/**
 * Returns a node because of which partitions from two runs may not fit together. They fit if each split feeds only one
 * partition, because it then does not matter whether a function returns the same rows in both runs.
 */
export function findObstacle(nodes: readonly RddNode[]): RddNode | undefined {
  const consumed = new Set<RddNode>();
  for (const node of nodes) {
    if (!keepsPartitionsApart(node)) return node;
    for (const input of node.inputs) {
      if (consumed.has(input)) return node;
      consumed.add(input);
    }
  }
  return undefined;
}

/** Returns a node because of which a partition may depend on more than some pieces of files, such as on its index. */
export function findIndexedNode(nodes: readonly RddNode[]): RddNode | undefined {
  return nodes.find((node) => !pieceReaderOf(node) && !("lower" in operatorOf(node)) && !factsOf(node).ignoresIndex);
}

/** Returns the sources of a lineage without an obstacle, in the order of their partitions in a union. */
export function sourcesInOrder(root: RddNode): RddNode[] {
  const sources: RddNode[] = [];
  const stack = [root];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    if (node.inputs.length === 0) sources.push(node);
    stack.push(...node.inputs.toReversed());
  }
  return sources;
}

/**
 * Whether the rows of a cached node have passed through functions. If an earlier action has filled the cache, no task of
 * `durable` reports what those have read, and a copy of the lineage would call them again.
 */
export function hidesFunctions(cached: RddNode): boolean {
  return lineageOf(cached).some((node) => factsOf(node).isRepeatable !== true);
}

export function pieceReaderOf(node: RddNode): PieceReader | undefined {
  const operator = operatorOf(node);
  return operator.shape === "source" ? operator.pieceReader?.(node.params) : undefined;
}

function keepsPartitionsApart(node: RddNode): boolean {
  if (queryOf(node) !== undefined) return false;
  if (isSource(node)) return isStableSource(node);
  return operatorOf(node).prepare === undefined && factsOf(node).partitionsFrom !== "mixed";
}
