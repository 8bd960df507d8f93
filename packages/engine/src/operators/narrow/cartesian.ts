import { tuple, variable } from "../../compiler/ir/expression.js";
import { ROW_FACTS, ROWS_OF_TWO_INPUTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

const cartesianOperator = defineOperator<object>({
  kind: "cartesian",
  label: "CartesianRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, partitionsFrom: "mixed", layout: ROWS_OF_TWO_INPUTS },
  repeats: "row",
  rereadsPartitions: true,
  partitions: (node, metadata) => metadata.numPartitions(node.inputs[0]!) * metadata.numPartitions(node.inputs[1]!),
  inputs(node, partition, metadata) {
    const right = metadata.numPartitions(node.inputs[1]!);
    return [[{ input: 0, partition: Math.floor(partition / right) }], [{ input: 1, partition: partition % right }]];
  },
  emit(e, next) {
    const right = e.fresh("right");
    const rows = e.fresh("rows");
    const index = e.fresh("i");
    const item = e.let("v");
    // Buffer the right side, because recomputing it for each left row would rerun the user's functions.
    e.w.line(`const ${right} = t.rows.keepRows(${e.syncInput(1)}, ${e.site()});`);
    e.iterate(e.syncInput(0), (row) => {
      e.w.block(`for (const ${rows} of ${right}.chunks())`, () => {
        e.loop(`for (let ${index} = 0; ${index} < ${rows}.length; ${index}++)`, () => {
          e.w.line(`${item} = ${rows}[${index}];`);
          next(tuple(row, variable(item)));
        });
      });
    });
    e.w.line(`${right}.release();`);
  },
});

/** Produces `[a, b]` for every combination of a left row and a right row. */
export function cartesian(make: NodeFactory, left: RddNode, right: RddNode): RddNode {
  return make(cartesianOperator.kind, [left, right], {});
}
