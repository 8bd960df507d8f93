import { tuple } from "../../compiler/ir/expression.js";
import { REGROUPING_FACTS, SUBSET_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { Compare, RangePartitioner } from "../../lineage/partitioner.js";

interface FilterByRangeParams {
  readonly lower: unknown;
  readonly upper: unknown;
  readonly compare: Compare | undefined;
}

const filterByRangeOperator = defineOperator<FilterByRangeParams>({
  kind: "filterByRange",
  label: "MapPartitionsRDD",
  shape: "row",
  facts: SUBSET_FACTS,
  bindings: ({ lower, upper, compare }) => [lower, upper, compare],
  emit(e) {
    const compare =
      e.params.compare === undefined
        ? "t.order.compare"
        : e.let("order", `t.order.threeWayComparator(${e.binding(2)})`);
    return {
      row(row, next) {
        const [key, value] = e.pair(row);
        const name = e.code(key);
        e.mark(row);
        e.w.block(`if (${compare}(${name}, ${e.binding(0)}) >= 0 && ${compare}(${name}, ${e.binding(1)}) <= 0)`, () =>
          next(tuple(key, value)),
        );
      },
    };
  },
});

interface RangePartitionsParams {
  readonly partitioner: RangePartitioner;
  readonly lower: unknown;
  readonly upper: unknown;
}

/** First and last partition that may hold keys of the range. */
function window({ partitioner, lower, upper }: RangePartitionsParams): readonly [number, number] {
  const ends = [partitioner.getPartition(lower), partitioner.getPartition(upper)] as const;
  return [Math.min(...ends), Math.max(...ends)];
}

const rangePartitionsOperator = defineOperator<RangePartitionsParams>({
  kind: "rangePartitions",
  label: "PartitionPruningRDD",
  shape: "alias",
  facts: { ...REGROUPING_FACTS, partitionsFrom: "mixed" },
  // The parent's bounds are sampled when it is prepared.
  countsAtRunTime: true,
  partitions(node) {
    const [first, last] = window(node.params);
    return last - first + 1;
  },
  parent: (node, partition) => ({ input: 0, partition: window(node.params)[0] + partition }),
});

/** Keeps the pairs whose key is between `lower` and `upper`, inclusive. */
export function filterByRange(make: NodeFactory, parent: RddNode, params: FilterByRangeParams): RddNode {
  return make(filterByRangeOperator.kind, [parent], params, { partitioner: parent.partitioner });
}

/** Prunes a range-partitioned parent to the partitions that may contain keys between `lower` and `upper`. */
export function rangePartitions(
  make: NodeFactory,
  parent: RddNode,
  partitioner: RangePartitioner,
  lower: unknown,
  upper: unknown,
): RddNode {
  return make(rangePartitionsOperator.kind, [parent], { partitioner, lower, upper });
}
