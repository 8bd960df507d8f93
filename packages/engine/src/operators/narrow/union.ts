import { REGROUPING_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

const unionOperator = defineOperator<object>({
  kind: "union",
  label: "UnionRDD",
  shape: "alias",
  facts: { ...REGROUPING_FACTS, ignoresIndex: true },
  partitions: (node, metadata) => node.inputs.reduce((sum, parent) => sum + metadata.numPartitions(parent), 0),
});

/** Concatenates the partitions of all parents. */
export function union(make: NodeFactory, parents: readonly RddNode[]): RddNode {
  return make(unionOperator.kind, parents, {});
}

const partitionerAwareUnionOperator = defineOperator<object>({
  kind: "partitionerAwareUnion",
  label: "PartitionerAwareUnionRDD",
  shape: "partition",
  facts: { ...REGROUPING_FACTS, partitionsFrom: "same" },
  inputs: (node, partition) => [node.inputs.map((_, input) => ({ input, partition }))],
  emit: (e, next) => e.scanInput(0, next),
});

/** The union of parents that share a partitioner. Partition i concatenates partition i of every parent. */
export function partitionerAwareUnion(make: NodeFactory, parents: readonly RddNode[]): RddNode {
  return make(partitionerAwareUnionOperator.kind, parents, {}, { partitioner: parents[0]?.partitioner });
}
