import { tuple } from "../../compiler/ir/expression.js";
import type { PartitionOperator } from "../../compiler/operator.js";
import { ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { CountedInput } from "../../runtime/partitions/counted-rows.js";
import { count } from "../actions/count.js";
import { countingFor, emitCountedInput } from "./counted-input.js";

const zipWithIndexOperator = defineOperator<object, PartitionOperator<object>>({
  kind: "zipWithIndex",
  label: "ZippedWithIndexRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, rowsFrom: "inputAsKeys" },
  countsInput: true,
  /** Counts every partition but the last to find each partition's starting index. */
  async prepare(node, tools): Promise<readonly [CountedInput, number[]]> {
    const parent = node.inputs[0]!;
    const partitions = Array.from({ length: (await tools.prepared(parent)) - 1 }, (_, partition) => partition);
    const sink = { ...countingFor(node, count()), keepsRows: true };
    const results = partitions.length === 0 ? [] : await tools.run(parent, sink, partitions);
    const counts = results.map(([rows]) => rows as number);
    const starts = [0];
    for (const rows of counts) starts.push((starts.at(-1) as number) + rows);
    return [{ rddId: node.id, counts }, starts];
  },
  lateBindings: (node, metadata) => metadata.prepared(node),
  emit(e, next) {
    const at = e.let("at");
    e.w.line(`${at} = ${e.late(1)}[${e.partition()}];`);
    e.iterate(emitCountedInput(e), (row) => next(tuple(row, e.assign(`${at}++`))));
  },
});

const zipWithUniqueIdOperator = defineOperator<object>({
  kind: "zipWithUniqueId",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: { ...ROW_FACTS, rowsFrom: "inputAsKeys" },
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
