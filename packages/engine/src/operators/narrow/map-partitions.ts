import { LIST_OF_ROWS, PARTITION_FUNCTION_FACTS, ROW_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface MapPartitionsParams {
  readonly f: (rows: never, index?: never) => unknown;
}

const mapPartitionsOperator = defineOperator<MapPartitionsParams>({
  kind: "mapPartitions",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...PARTITION_FUNCTION_FACTS, ignoresIndex: true },
  bindings: ({ f }) => [f],
  emit(e, next) {
    const rows = e.borrowInput(0);
    e.mark();
    e.iterate(`t.checks.iterable(${e.binding(0)}(${rows}))`, next);
    e.release(rows);
  },
});

const mapPartitionsWithIndexOperator = defineOperator<MapPartitionsParams>({
  kind: "mapPartitionsWithIndex",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  bindings: ({ f }) => [f],
  emit(e, next) {
    const rows = e.borrowInput(0);
    e.mark();
    e.iterate(`t.checks.iterable(${e.binding(0)}(${e.partition()}, ${rows}))`, next);
    e.release(rows);
  },
});

const glomOperator = defineOperator<object>({
  kind: "glom",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: { ...ROW_FACTS, layout: LIST_OF_ROWS, ignoresIndex: true },
  emit: (e, next) => next(e.assign(`[...${e.syncInput(0)}]`)),
});

const onePerPartitionOperator = defineOperator<MapPartitionsParams>({
  kind: "onePerPartition",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  bindings: ({ f }) => [f],
  emit(e, next) {
    const rows = e.borrowInput(0);
    e.mark();
    const result = e.assign(`${e.binding(0)}(${rows})`);
    e.w.line(`t.checks.noPromise(${result.name});`);
    next(result);
  },
});

/**
 * Produces one row per partition: the result of calling `f` with an iterator of its rows (runJob, foreachPartition).
 */
export function onePerPartition(make: NodeFactory, parent: RddNode, f: (rows: never) => unknown): RddNode {
  return make(onePerPartitionOperator.kind, [parent], { f });
}

/** Calls `f` with an iterator of each partition's rows. `f` may return any iterable. Rows are computed lazily. */
export function mapPartitions(
  make: NodeFactory,
  parent: RddNode,
  f: (rows: never) => unknown,
  preservesPartitioning: boolean,
): RddNode {
  return make(
    mapPartitionsOperator.kind,
    [parent],
    { f },
    preservesPartitioning ? { partitioner: parent.partitioner } : {},
  );
}

export function mapPartitionsWithIndex(
  make: NodeFactory,
  parent: RddNode,
  f: (index: never, rows: never) => unknown,
  preservesPartitioning: boolean,
): RddNode {
  return make(
    mapPartitionsWithIndexOperator.kind,
    [parent],
    { f },
    preservesPartitioning ? { partitioner: parent.partitioner } : {},
  );
}

/** Produces one row per partition: an array of the partition's rows. */
export function glom(make: NodeFactory, parent: RddNode): RddNode {
  return make(glomOperator.kind, [parent], {});
}
