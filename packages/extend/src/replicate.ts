import { REGROUPING_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { requirePartitions, requireRdd } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";

interface Params {
  readonly numPartitions: number;
}

const replicateOperator = defineOperator<Params>({
  kind: "extend.replicate",
  label: "ReplicatedRDD",
  shape: "partition",
  facts: { ...REGROUPING_FACTS, partitionsFrom: "mixed" },
  rereadsPartitions: true,
  codeParams: () => undefined,
  partitions: (node) => node.params.numPartitions,
  inputs(node, _, metadata) {
    const length = metadata.numPartitions(node.inputs[0]!);
    return [Array.from({ length }, (_, partition) => ({ input: 0, partition }))];
  },
  emit: (e, next) => e.scanInput(0, next),
});

/**
 * Returns an RDD in which each of `numPartitions` partitions has all rows of `rdd`, in order. Unlike a broadcast, the
 * rows do not pass through the driver and need not fit in memory. Every task evaluates `rdd`, so it should be cached or
 * be the output of a shuffle.
 *
 * @example mapBatches([large, replicate(small.cache(), await large.getNumPartitions())], joinBatches)
 */
export function replicate<T>(rdd: RDD<T>, numPartitions: number): RDD<T> {
  requireRdd(rdd, "replicate");
  requirePartitions(numPartitions, "replicate");
  return derive(rdd, new CallSite("replicate"), (make, parent) =>
    make(replicateOperator.kind, [parent], { numPartitions }),
  );
}
