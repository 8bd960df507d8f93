import type { CustomRowOperator } from "../../compiler/operator.js";
import { SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { DriverRows } from "../../runtime/task/row-watch.js";

const operator = defineOperator<DriverRows, CustomRowOperator<DriverRows>>({
  kind: "watchRows",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...SUBSET_FACTS, ignoresIndex: true },
  emit(e) {
    const watch = e.let("watch");
    e.w.line(`${watch} = t.checks.watchPartition(${JSON.stringify(e.params)});`);
    return {
      row(row, next) {
        e.w.line(`${watch}(${row.name});`);
        next(row);
      },
    };
  },
});

/** Passes on all rows, and fails the action if the driver's objects in them have been modified when a task ends. */
export function watchedRows(make: NodeFactory, parent: RddNode, driverRows: DriverRows | undefined): RddNode {
  return driverRows === undefined ? parent : make(operator.kind, [parent], driverRows);
}
