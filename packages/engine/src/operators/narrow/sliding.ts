import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import { partitionHeads } from "../actions/head.js";

export interface SlidingParams {
  readonly size: number;
  readonly step: number;
}

/**
 * An output partition: its parent partition, the number of rows to skip before its first window, and the rows from
 * later partitions that its windows extend into.
 */
interface WindowPartition {
  readonly parent: number;
  readonly offset: number;
  readonly tail: readonly unknown[];
}

const slidingOperator = defineOperator<SlidingParams>({
  kind: "sliding",
  label: "SlidingRDD",
  shape: "partition",
  bindings: ({ size, step }) => [size, step],
  async prepare(node, tools): Promise<readonly WindowPartition[]> {
    const parent = node.inputs[0]!;
    const parts = await tools.prepared(parent);
    if (parts <= 1) return parts === 0 ? [] : [{ parent: 0, offset: 0, tail: [] }];
    const { size, step } = node.params;
    // With a step of 1, it is enough to know whether a partition contains a full window.
    const heads = await tools.run(parent, partitionHeads(size, step > 1));
    return windowPartitions(
      heads.map(([row]) => row as Head),
      node.params,
    );
  },
  // Partitions in which no window begins are left out, as Spark does.
  countsAtRunTime: true,
  partitions: (node, metadata) => metadata.prepared<readonly WindowPartition[]>(node).length,
  inputs: (node, partition, metadata) => [
    [
      {
        input: 0,
        partition: metadata.prepared<readonly WindowPartition[]>(node)[partition]!.parent,
      },
    ],
  ],
  lateBindings: (node, metadata) => [
    metadata.prepared<readonly WindowPartition[]>(node).map(({ offset, tail }) => [offset, tail]),
  ],
  emit(e, next) {
    const reach = `${e.late(0)}[${e.partition()}]`;
    e.iterate(`t.rows.windows(${e.syncInput(0)}, ${reach}, ${e.binding(0)}, ${e.binding(1)})`, next);
  },
});

type Head = readonly [count: number, rows: readonly unknown[]];

/** Returns the partitions in which a full window starts. With a step of 1, counts may be capped at the window size. */
function windowPartitions(heads: readonly Head[], { size, step }: SlidingParams): readonly WindowPartition[] {
  const found: WindowPartition[] = [];
  let passed = 0;
  for (const [parent, [count]] of heads.entries()) {
    const offset = (step - (passed % step)) % step;
    passed += count;
    if (offset >= count) continue;
    const tail = rowsAfter(heads, parent, size - 1);
    if (count + tail.length >= offset + size) found.push({ parent, offset, tail });
  }
  return found;
}

/** Returns the first `n` rows after a partition. */
function rowsAfter(heads: readonly Head[], partition: number, n: number): readonly unknown[] {
  const rows: unknown[] = [];
  for (let next = partition + 1; next < heads.length && rows.length < n; next++) {
    for (const row of heads[next]![1]) if (rows.length < n) rows.push(row);
  }
  return rows;
}

/** Produces windows of `size` consecutive rows that start `step` rows apart and may cross partition boundaries. */
export function sliding(make: NodeFactory, parent: RddNode, params: SlidingParams): RddNode {
  return make(slidingOperator.kind, [parent], params);
}
