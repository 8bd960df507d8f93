import { LIST_OF_ROWS, ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";
import type { CountedInput } from "../../runtime/partitions/counted-rows.js";
import { partitionHeads } from "../actions/head.js";
import { countingFor, emitCountedInput } from "./counted-input.js";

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

type Prepared = readonly [CountedInput, readonly WindowPartition[]];

const slidingOperator = defineOperator<SlidingParams>({
  kind: "sliding",
  label: "SlidingRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, partitionsFrom: "mixed", layout: LIST_OF_ROWS },
  repeats: "row",
  countsInput: true,
  bindings: ({ size, step }) => [size, step],
  async prepare(node, tools): Promise<Prepared> {
    const parent = node.inputs[0]!;
    const parts = await tools.prepared(parent);
    if (parts <= 1) return [{ rddId: node.id, counts: [] }, parts === 0 ? [] : [{ parent: 0, offset: 0, tail: [] }]];
    const { size, step } = node.params;
    // With a step of 1, it is enough to know whether a partition contains a full window.
    const results = await tools.run(parent, countingFor(node, partitionHeads(size, step > 1)));
    const heads = results.map(([row]) => row as Head);
    const counted = { rddId: node.id, counts: heads.map(([count]) => count), ...(step === 1 && { countMax: size }) };
    return [counted, windowPartitions(heads, node.params)];
  },
  // Partitions in which no window begins are left out, as Spark does.
  countsAtRunTime: true,
  partitions: (node, metadata) => metadata.prepared<Prepared>(node)[1].length,
  inputs: (node, partition, metadata) => [
    [{ input: 0, partition: metadata.prepared<Prepared>(node)[1][partition]!.parent }],
  ],
  lateBindings: (node, metadata) => metadata.prepared<Prepared>(node),
  emit(e, next) {
    const reach = `${e.late(1)}[${e.partition()}]`;
    const rows = emitCountedInput(e, `${reach}.parent`);
    const syncRows = e.isAsync ? `await t.rows.gather(${rows})` : rows;
    e.iterate(`t.rows.windows(${syncRows}, ${reach}, ${e.binding(0)}, ${e.binding(1)})`, next);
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
    for (const row of heads[next]![1]) {
      if (rows.length < n) rows.push(row);
    }
  }
  return rows;
}

/** Produces windows of `size` consecutive rows that start `step` rows apart and may cross partition boundaries. */
export function sliding(make: NodeFactory, parent: RddNode, params: SlidingParams): RddNode {
  return make(slidingOperator.kind, [parent], params);
}
