import { tuple } from "../../compiler/ir/expression.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

const keysOperator = defineOperator<object>({
  kind: "keys",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, rowsFrom: "inputKeys" },
  lower: (ir, row) => ir.unpair(row)[0],
});

const valuesOperator = defineOperator<object>({
  kind: "values",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, rowsFrom: "inputValues" },
  lower: (ir, row) => ir.unpair(row)[1],
});

interface KeyByParams {
  readonly f: (row: never) => unknown;
}

const keyByOperator = defineOperator<KeyByParams>({
  kind: "keyBy",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, rowsFrom: "inputAsValues" },
  bindings: ({ f }) => [f],
  lower(ir, input) {
    const row = ir.materialize(input);
    return tuple(ir.call(0, [row]), row);
  },
});

export function keys(make: NodeFactory, parent: RddNode): RddNode {
  return make(keysOperator.kind, [parent], {});
}

export function values(make: NodeFactory, parent: RddNode): RddNode {
  return make(valuesOperator.kind, [parent], {});
}

/** `[f(row), row]` for each row. */
export function keyBy(make: NodeFactory, parent: RddNode, f: (row: never) => unknown): RddNode {
  return make(keyByOperator.kind, [parent], { f });
}
