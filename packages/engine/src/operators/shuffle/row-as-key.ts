import { constant, tuple } from "../../compiler/ir/expression.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

const rowAsKeyOperator = defineOperator<object>({
  kind: "rowAsKey",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, rowsFrom: "inputAsKeys" },
  lower: (ir, row) => tuple(ir.materialize(row), constant(undefined)),
});

/** Maps each row to `[row, undefined]`, for set operations. */
export function rowAsKey(make: NodeFactory, parent: RddNode): RddNode {
  return make(rowAsKeyOperator.kind, [parent], {});
}
