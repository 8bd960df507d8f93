/** The facts that an RDD has because of its ancestors. */

import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import { parentsFirst } from "./lineage-traversal.js";
import type { OperatorFacts } from "./operator-facts.js";
import { factsOf } from "./operator-registry.js";

export type RowOrder = Exclude<OperatorFacts["order"], "keeps">;

/** From the strongest to the weakest. */
const SORTED: readonly RowOrder[] = ["sortsAll", "sorts"];

export interface InheritedFacts {
  /** How the program has sorted its rows, if no shuffle has followed. */
  readonly order: RowOrder;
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
  const { order: own, partitionCount } = factsOf(node);
  const ofInputs = node.inputs.map((input) => nodeToFacts.get(input) as InheritedFacts);
  const order = own === "keeps" ? (SORTED.find((it) => ofInputs.some((input) => input.order === it)) ?? "loses") : own;
  if (partitionCount === "chosen") return { order, countChosenAt: node.site };
  if (partitionCount === "default") return { order, countChosenAt: undefined };
  const counted = partitionCount === "ofFirstInput" ? ofInputs.slice(0, 1) : ofInputs;
  return { order, countChosenAt: counted.find((input) => input.countChosenAt !== undefined)?.countChosenAt };
}
