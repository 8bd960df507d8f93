import type { PartitionOperator } from "../../compiler/operator.js";
import { PARTITION_FUNCTION_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface BarrierParams {
  readonly f: (...args: never[]) => unknown;
  /** Whether `f` receives the partition index as its first argument. */
  readonly withIndex: boolean;
}

const barrierOperator = defineOperator<BarrierParams, PartitionOperator<BarrierParams>>({
  kind: "barrierMapPartitions",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, isSerial: true, partitionsFrom: "mixed" },
  barrier: true,
  bindings: ({ f }) => [f],
  emit(e, next) {
    const rows = e.borrowInput(0);
    e.mark();
    const index = e.params.withIndex ? `${e.partition()}, ` : "";
    e.iterate(`t.checks.iterable(${e.binding(0)}(${index}${rows}))`, next);
    e.release(rows);
  },
});

/** mapPartitions in a stage whose tasks all start at once or not at all. */
export function barrierMapPartitions(
  make: NodeFactory,
  parent: RddNode,
  params: BarrierParams,
  preservesPartitioning: boolean,
): RddNode {
  return make(barrierOperator.kind, [parent], params, preservesPartitioning ? { partitioner: parent.partitioner } : {});
}
