import { SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

export const KEPT_CALLS_KIND = "keptCalls";

const keptCallsOperator = defineOperator<object>({
  kind: KEPT_CALLS_KIND,
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...SUBSET_FACTS, reads: "serializes" },
  lower: (_, row) => row,
});

/** Passes rows on. It is the consumer for which an action keeps them, if its jobs have no other in common. */
export function keptCalls(make: NodeFactory, parent: RddNode): RddNode {
  return make(keptCallsOperator.kind, [parent], {});
}
