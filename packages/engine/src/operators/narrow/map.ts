import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface MapParams {
  readonly f: (row: never) => unknown;
}

const mapOperator = defineOperator<MapParams>({
  kind: "map",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  bindings: ({ f }) => [f],
  lower: (ir, row) => ir.call(0, [row]),
});

/** Applies `f` to each row. */
export function map(make: NodeFactory, parent: RddNode, f: (row: never) => unknown): RddNode {
  return make(mapOperator.kind, [parent], { f });
}
