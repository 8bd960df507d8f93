import { defineOperator } from "../../compiler/operator-registry.js";
import { assert } from "../../lib/assert.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

/** Rows from an async iterable on the driver, which is read once, when an action first runs, and then retained. */
export interface CollectedParams {
  readonly numSlices: number;
  readonly gather: () => Promise<readonly unknown[]>;
}

const collectedOperator = defineOperator<CollectedParams>({
  kind: "collected",
  label: "ParallelCollectionRDD",
  shape: "source",
  partitions: (node) => node.params.numSlices,
  prepare: async (node, tools) => {
    const rows = await node.params.gather();
    assert(Array.isArray(rows), "gather returns an array");
    const { numSlices } = node.params;
    const at = (index: number) => Math.floor((index * rows.length) / numSlices);
    tools.putSource(
      node,
      Array.from({ length: numSlices }, (_, index) => rows.slice(at(index), at(index + 1))),
    );
  },
  input: (node, partition) => ({ kind: "block", block: { kind: "source", rddId: node.id, partition } }),
  emit: (e) => e.scanBatches(`t.blocks.blockBatches(${e.taskInput()})`),
  emitCount: (e) => `t.blocks.blockCount(${e.taskInput()})`,
});

export function collected(make: NodeFactory, gather: () => Promise<readonly unknown[]>, numSlices: number): RddNode {
  return make(collectedOperator.kind, [], { numSlices, gather });
}
