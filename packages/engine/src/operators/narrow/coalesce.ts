import { REGROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface CoalesceParams {
  readonly numPartitions: number;
}

function adviseAfterCoalesce(count: number, site: string): string {
  return `${site} runs the steps before and after it in its own few tasks. Remove it, or ask it for ${count} partitions.`;
}

function adviseAfterOnePartition(_: number, site: string): string {
  return `${site} runs the steps before and after it in one task. Remove it. To save one file, pass singleFile: true instead, and to handle the rows in order, loop over toLocalIterator().`;
}

const coalesceOperator = defineOperator<CoalesceParams>({
  kind: "coalesce",
  label: "CoalescedRDD",
  shape: "partition",
  facts: ({ params }) => ({
    ...REGROUPING_FACTS,
    partitionCount: "chosen",
    isSerial: true,
    morePartitions: params.numPartitions === 1 ? adviseAfterOnePartition : adviseAfterCoalesce,
  }),
  partitions: (node, metadata) => Math.min(node.params.numPartitions, metadata.numPartitions(node.inputs[0]!)),
  inputs(node, partition, metadata) {
    const parents = metadata.numPartitions(node.inputs[0]!);
    const own = Math.min(node.params.numPartitions, parents);
    const from = Math.floor((partition * parents) / own);
    const until = Math.floor(((partition + 1) * parents) / own);
    return [Array.from({ length: until - from }, (_, index) => ({ input: 0, partition: from + index }))];
  },
  emit: (e, next) => e.scanInput(0, next),
});

/** Merges contiguous ranges of the parent's partitions. Never increases the number of partitions. */
export function coalesce(make: NodeFactory, parent: RddNode, numPartitions: number): RddNode {
  return make(coalesceOperator.kind, [parent], { numPartitions });
}
