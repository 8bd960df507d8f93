/** The facts that an RDD has because of its ancestors. */

import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import { parentsFirst } from "./lineage-traversal.js";
import { factsOf } from "./operator-registry.js";

export interface InheritedFacts {
  /** Whether the program has sorted the rows of its partitions, and no shuffle has followed. */
  readonly isSorted: boolean;
  /** The call in which the user chose its number of partitions, which then limits the concurrency of its functions. */
  readonly countChosenAt: CallSite | undefined;
}

const nodeToFacts = new WeakMap<RddNode, InheritedFacts>();

/** The result is remembered, so it stays the same when a checkpoint has cut the lineage. */
export function inheritedFactsOf(last: RddNode): InheritedFacts {
  for (const node of parentsFirst([last], (it) => (nodeToFacts.has(it) ? [] : it.inputs))) {
    if (!nodeToFacts.has(node)) nodeToFacts.set(node, inherit(node));
  }
  return nodeToFacts.get(last) as InheritedFacts;
}

function inherit(node: RddNode): InheritedFacts {
  const { order, partitionCount } = factsOf(node);
  const ofInputs = node.inputs.map((input) => nodeToFacts.get(input) as InheritedFacts);
  const isSorted = order === "sorts" || (order === "keeps" && ofInputs.some((input) => input.isSorted));
  if (partitionCount === "chosen") return { isSorted, countChosenAt: node.site };
  if (partitionCount === "default") return { isSorted, countChosenAt: undefined };
  const counted = partitionCount === "ofFirstInput" ? ofInputs.slice(0, 1) : ofInputs;
  return { isSorted, countChosenAt: counted.find((input) => input.countChosenAt !== undefined)?.countChosenAt };
}
