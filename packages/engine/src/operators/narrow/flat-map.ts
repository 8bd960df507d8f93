import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface FlatMapParams {
  readonly f: (row: never) => unknown;
}

const flatMapOperator = defineOperator<FlatMapParams>({
  kind: "flatMap",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, yields: "sharedObjects" },
  bindings: ({ f }) => [f],
  lower(ir, input) {
    const row = ir.materialize(input);
    return ir.unnest(ir.call(0, [row]), row);
  },
});

/** Flattens the iterables that `f` returns for each row. */
export function flatMap(make: NodeFactory, parent: RddNode, f: (row: never) => unknown): RddNode {
  return make(flatMapOperator.kind, [parent], { f });
}
