import { tuple } from "../../compiler/ir/expression.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface MapValuesParams {
  readonly f: (value: never) => unknown;
}

const mapValuesOperator = defineOperator<MapValuesParams>({
  kind: "mapValues",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  bindings: ({ f }) => [f],
  lower(ir, row) {
    const [key, value] = ir.unpair(row);
    return tuple(key, ir.call(0, [value], row));
  },
});

const flatMapValuesOperator = defineOperator<MapValuesParams>({
  kind: "flatMapValues",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, yields: "sharedObjects" },
  repeats: "key",
  bindings: ({ f }) => [f],
  lower(ir, row) {
    const [key, value] = ir.unpair(row);
    return tuple(ir.materialize(key), ir.unnest(ir.call(0, [value], row), row));
  },
});

/** Applies `f` to the value of each pair. Keeps the partitioner. */
export function mapValues(make: NodeFactory, parent: RddNode, f: (value: never) => unknown): RddNode {
  return make(mapValuesOperator.kind, [parent], { f }, { partitioner: parent.partitioner });
}

/** Pairs each key with every element that `f` returns for its value. Keeps the partitioner. */
export function flatMapValues(make: NodeFactory, parent: RddNode, f: (value: never) => unknown): RddNode {
  return make(flatMapValuesOperator.kind, [parent], { f }, { partitioner: parent.partitioner });
}
