import { valueRef, wholeText } from "../codegen/row-ref.js";
import type { NodeFactory, RddNode } from "../rdd/node.js";
import { defineOperator } from "./define-operator.js";

interface FilterParams {
  readonly f: (row: never) => unknown;
}

const filterOperator = defineOperator<FilterParams>({
  kind: "filter",
  label: "MapPartitionsRDD",
  shape: "row",
  eachRow: true,
  bindings: ({ f }) => [f],
  emit: (e) => ({
    row(given, next) {
      const row = e.functions.shared(0, given);
      const filled = e.functions.dropsEmpty(0, row);
      const result = filled === undefined ? e.whole(e.apply(0, [row])) : valueRef(filled, "boolean");
      const kept = wholeText(result);
      const isPrimitive = result.kind === "value" && result.type !== undefined;
      if (!isPrimitive) e.w.line(`if (typeof ${kept} === "object") t.noPromise(${kept});`);
      e.w.block(`if (${kept})`, () => e.passed(row, next));
    },
  }),
});

/** The rows for which `f` gives something truthy. Keeps the parent's partitioner. */
export function filter(make: NodeFactory, parent: RddNode, f: (row: never) => unknown): RddNode {
  return make(filterOperator.kind, [parent], { f }, { partitioner: parent.partitioner });
}
