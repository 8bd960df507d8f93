/**
 * The first step of a summary, which calls its selectors. As a lowered operator, it tells readers and earlier shuffles
 * which fields are read.
 */

import { constant, tuple } from "../../compiler/ir/expression.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

/** A function of the row, the row itself, or a value that is never null. */
export type Selector = ((row: never) => unknown) | "row" | "constant";

interface SelectParams {
  readonly selectors: readonly Selector[];
  readonly isKeyed: boolean;
}

const selectValuesOperator = defineOperator<SelectParams>({
  kind: "selectValues",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: ROW_FACTS,
  bindings: ({ selectors }) => selectors,
  lower(ir, row, { selectors, isKeyed }) {
    const [key, value] = isKeyed ? ir.unpair(row) : [undefined, row];
    const input = selectors.every((selector) => selector === "constant") ? value : ir.materialize(value);
    const values = selectors.map((selector, at) => {
      if (selector === "constant") return constant(1);
      return selector === "row" ? input : ir.call(at, [input], row);
    });
    return key === undefined ? tuple(...values) : tuple(key, tuple(...values));
  },
});

/** Replaces each row, or the value of each pair, with a tuple of what the selectors return. */
export function selectValues(make: NodeFactory, parent: RddNode, params: SelectParams): RddNode {
  return make(selectValuesOperator.kind, [parent], params, {
    partitioner: params.isKeyed ? parent.partitioner : undefined,
  });
}
