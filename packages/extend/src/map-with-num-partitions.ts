import type { PartitionOperator } from "@volley/engine/compiler/operator.js";
import { PARTITION_FUNCTION_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { HashPartitioner } from "@volley/engine/lineage/partitioner.js";
import { preparePartitioning } from "@volley/engine/operators/shuffle/partitioning.js";
import { requireAnyFunction, requireRdd } from "@volley/engine/rdd/arguments.js";
import type { BatchOptions } from "@volley/engine/rdd/map-batches.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";

interface Params {
  readonly f: unknown;
  readonly partitioner: HashPartitioner;
}

const operator = defineOperator<Params, PartitionOperator<Params>>({
  kind: "extend.mapWithNumPartitions",
  label: "MapPartitionsRDD",
  shape: "partition",
  facts: PARTITION_FUNCTION_FACTS,
  bindings: ({ f }) => [f],
  lateBindings: (node) => [node.params.partitioner.numPartitions],
  prepare: preparePartitioning,
  emit(e, next) {
    const rows = e.borrowInput(0);
    e.mark();
    e.iterate(`t.checks.iterable(${e.binding(0)}(${rows}, ${e.late(0)}))`, next);
    e.release(rows);
  },
});

/**
 * Like `mapPartitions`, but `f` also receives the partitioner's number of partitions. A function cannot capture that
 * number from a `defaultHashPartitioner`, because an action captures its functions before it lists the input files.
 *
 * @example mapWithNumPartitions(lines, defaultHashPartitioner(lines), (rows, count) => Array.from(rows, (line) => [line.length % count, line]))
 */
export function mapWithNumPartitions<T, U>(
  rdd: RDD<T>,
  partitioner: HashPartitioner,
  f: (rows: Iterable<T>, numPartitions: number) => Iterable<U>,
  { name = "mapWithNumPartitions" }: Pick<BatchOptions, "name"> = {},
): RDD<U> {
  requireRdd(rdd, name);
  requireAnyFunction(f, name);
  return derive(rdd, new CallSite(name), (make, parent) => make(operator.kind, [parent], { f, partitioner }));
}
