import { SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface FilterParams {
  readonly f: (row: never) => unknown;
}

const filterOperator = defineOperator<FilterParams>({
  kind: "filter",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: SUBSET_FACTS,
  bindings: ({ f }) => [f],
  lower(ir, input) {
    const row = ir.materialize(input);
    ir.filter(ir.call(0, [row]));
    return row;
  },
});

/** Keeps the rows for which `f` returns a truthy value. Preserves the parent's partitioner. */
export function filter(make: NodeFactory, parent: RddNode, f: (row: never) => unknown): RddNode {
  return make(filterOperator.kind, [parent], { f }, { partitioner: parent.partitioner });
}
