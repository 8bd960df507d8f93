import type { PartitionOperator } from "../../compiler/operator.js";
import { REGROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { adjacentPartitions, coalescedCount } from "./coalesce.js";

interface Params {
  readonly numPartitions: number;
  /** The option with which the action lets its calls overlap. */
  readonly remedy: string;
}

const operator = defineOperator<Params, PartitionOperator<Params>>({
  kind: "inOrder",
  label: "CoalescedRDD",
  shape: "partition",
  facts: ({ params }) => ({
    ...REGROUPING_FACTS,
    reads: "observes",
    ordersCalls: true,
    morePartitions: (_, site) =>
      `${site} gets its rows in order. If its calls may overlap, pass { ${params.remedy} } to it.`,
  }),
  codeParams: () => undefined,
  async prepare(node, tools) {
    const partitions = await tools.prepared(node.inputs[0]!);
    if (partitions > node.params.numPartitions) await tools.precompute?.([...Array(partitions).keys()]);
  },
  partitions: coalescedCount,
  inputs: adjacentPartitions,
  emit: (e, next) => e.scanInputAsTasks(0, next),
});

/** Like `coalesce`, for an action that limits its calls. Slow functions before it still run in a task for each partition. */
export function inOrder(make: NodeFactory, parent: RddNode, params: Params): RddNode {
  return make(operator.kind, [parent], params);
}
