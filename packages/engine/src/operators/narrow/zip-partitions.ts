import { tuple } from "../../compiler/ir/expression.js";
import { PARTITION_FUNCTION_FACTS, ROW_FACTS, ROWS_OF_TWO_INPUTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { PlanMetadata } from "../../compiler/plan-metadata.js";
import { VolleyError } from "../../lib/errors.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface ZipPartitionsParams {
  readonly f: (...iterators: never[]) => unknown;
}

/** Returns the parents' common number of partitions. Throws UNEQUAL_PARTITIONS if they differ. */
export function sharedPartitions(node: RddNode, metadata: PlanMetadata): number {
  const counts = node.inputs.map((input) => metadata.numPartitions(input));
  if (counts.some((count) => count !== counts[0])) {
    throw new VolleyError(
      "UNEQUAL_PARTITIONS",
      `${node.site}: cannot zip RDDs with unequal numbers of partitions (${counts.join(", ")}); repartition one of them, or join by zipWithIndex`,
    );
  }
  return counts[0]!;
}

/** Spark has a class for each number of parents. */
const labelOfZip = (node: RddNode): string => `ZippedPartitionsRDD${node.inputs.length}`;

const zipPartitionsOperator = defineOperator<ZipPartitionsParams>({
  kind: "zipPartitions",
  label: labelOfZip,
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  bindings: ({ f }) => [f],
  partitions: sharedPartitions,
  inputs: (node, partition) => node.inputs.map((_, input) => [{ input, partition }]),
  emit(e, next) {
    const inputs = e.node.inputs.map((_, input) => e.borrowInput(input));
    e.mark();
    e.iterate(`t.checks.iterable(${e.binding(0)}(${inputs.join(", ")}))`, next);
    e.release(...inputs);
  },
});

const zipOperator = defineOperator<object>({
  kind: "zip",
  label: labelOfZip,
  shape: "partition",
  facts: { ...ROW_FACTS, layout: ROWS_OF_TWO_INPUTS },
  partitions: sharedPartitions,
  inputs: (node, partition) => node.inputs.map((_, input) => [{ input, partition }]),
  emit(e, next) {
    const left = e.borrowInput(0);
    const right = e.borrowInput(1);
    e.loop("for (;;)", () => {
      e.mark();
      const a = e.assign(`${left}.next()`).name;
      const b = e.assign(`${right}.next()`).name;
      e.w.line(`if (${a}.done || ${b}.done) { if (!${a}.done || !${b}.done) t.checks.unequalZip(); break; }`);
      next(tuple(e.assign(`${a}.value`), e.assign(`${b}.value`)));
    });
    e.release(left, right);
  },
});

/** Calls `f` with one iterator per parent, each over the same partition, and produces the rows that it returns. */
export function zipPartitions(
  make: NodeFactory,
  parents: readonly RddNode[],
  f: (...iterators: never[]) => unknown,
  preservesPartitioning = false,
): RddNode {
  const partitioner = preservesPartitioning ? parents[0]?.partitioner : undefined;
  return make(zipPartitionsOperator.kind, parents, { f }, { partitioner });
}

/** Produces `[a, b]` for the rows at the same position in both parents. */
export function zip(make: NodeFactory, left: RddNode, right: RddNode): RddNode {
  return make(zipOperator.kind, [left, right], {});
}
