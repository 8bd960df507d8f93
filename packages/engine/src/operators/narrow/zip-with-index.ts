import { tuple } from "../../compiler/ir/expression.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { count } from "../actions/count.js";

const zipWithIndexOperator = defineOperator<object>({
  kind: "zipWithIndex",
  label: "ZippedWithIndexRDD",
  shape: "row",
  /** Counts every partition but the last to find each partition's starting index. */
  async prepare(node, tools) {
    const parent = node.inputs[0]!;
    const parts = await tools.prepared(parent);
    const starts = [0];
    if (parts > 1) {
      const counted = await tools.run(
        parent,
        count(),
        Array.from({ length: parts - 1 }, (_, partition) => partition),
      );
      for (const [rows] of counted) starts.push((starts.at(-1) as number) + (rows as number));
    }
    return starts;
  },
  lateBindings: (node, metadata) => [metadata.prepared<number[]>(node)],
  emit(e) {
    const at = e.let("at");
    e.w.line(`${at} = ${e.late(0)}[${e.partition()}];`);
    return { row: (row, next) => next(tuple(row, e.assign(`${at}++`))) };
  },
});

const zipWithUniqueIdOperator = defineOperator<object>({
  kind: "zipWithUniqueId",
  label: "MapPartitionsRDD",
  shape: "row",
  lateBindings: (node, metadata) => [metadata.numPartitions(node)],
  emit(e) {
    const at = e.let("at");
    e.w.line(`${at} = ${e.partition()} - ${e.late(0)};`);
    return { row: (row, next) => next(tuple(row, e.assign(`${at} += ${e.late(0)}`))) };
  },
});

/** Produces `[row, index]`, with indices consecutive across partitions. */
export function zipWithIndex(make: NodeFactory, parent: RddNode): RddNode {
  return make(zipWithIndexOperator.kind, [parent], {});
}

/** `[row, k * n + p]` for the k-th row of partition p of n: unique without counting. */
export function zipWithUniqueId(make: NodeFactory, parent: RddNode): RddNode {
  return make(zipWithUniqueIdOperator.kind, [parent], {});
}
