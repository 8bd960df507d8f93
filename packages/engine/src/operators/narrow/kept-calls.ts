import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

/** The operators that call the user's asynchronous functions each time that they are evaluated. */
export const ASYNC_KINDS: ReadonlySet<string> = new Set(["mapAsync", "mapPartitionsAsync"]);

export const KEPT_CALLS_KIND = "keptCalls";

const keptCallsOperator = defineOperator<object>({
  kind: KEPT_CALLS_KIND,
  label: "MapPartitionsRDD",
  shape: "row",
  lower: (_, row) => row,
});

/** Passes rows on. It is the consumer for which an action keeps them, if its jobs have no other in common. */
export function keptCalls(make: NodeFactory, parent: RddNode): RddNode {
  return make(keptCallsOperator.kind, [parent], {});
}
