/** Follows the pieces of a batch's input through its operators, and joins them for the sink. See `sources/pieces.ts`. */

import type { RDD } from "volley";
import { joinPartitions } from "volley/internal";
import type { Continuations } from "../sources/pieces.js";
import type { StreamNode } from "./stream-plan.js";

/**
 * `nodeToRdd` has the computed RDDs of a batch whose last node has its rows in order, with each node after its parents.
 * `ofSources` has the pieces of the sources.
 */
export async function joinPieces(
  output: RDD<unknown>,
  nodeToRdd: ReadonlyMap<StreamNode, RDD<unknown>>,
  ofSources: ReadonlyMap<StreamNode, Continuations>,
): Promise<RDD<unknown>> {
  const nodeToPieces = new Map<StreamNode, Continuations>();
  let pieces: Continuations = [];
  for (const [node, rdd] of nodeToRdd) {
    const partitions = await rdd.getNumPartitions();
    // A union has the partitions of all its inputs, and a join with a table those of the first.
    const parents = node.kind === "stateless" ? node.parents : node.parents.slice(0, 1);
    const inputs = [ofSources.get(node) ?? [], ...parents.map((parent) => nodeToPieces.get(parent) ?? [])];
    pieces = inputs.flatMap((input) => input.map((continues, at) => continues && at > 0));
    // Once a transform has changed the partitions, only a batch that was whole is known to belong together.
    if (pieces.length !== partitions) pieces = new Array(partitions).fill(isWhole(pieces));
    nodeToPieces.set(node, pieces);
  }
  return joinPartitions(output, pieces);
}

function isWhole(pieces: Continuations): boolean {
  return pieces.length > 1 && pieces.slice(1).every(Boolean);
}
