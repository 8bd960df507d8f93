import { REGROUPING_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { requireInteger, requireRdd } from "@volley/engine/rdd/arguments.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { derive } from "@volley/engine/rdd/rdd-base.js";

interface Params {
  readonly start: number;
  readonly end: number;
}

const sliceOperator = defineOperator<Params>({
  kind: "extend.slicePartitions",
  label: "PartitionPruningRDD",
  shape: "alias",
  facts: { ...REGROUPING_FACTS, partitionsFrom: "mixed" },
  partitions: ({ params }) => params.end - params.start,
  parent: ({ params }, partition) => ({ input: 0, partition: params.start + partition }),
});

/**
 * Returns an RDD of the partitions of `rdd` from `start` up to `end`, which must exist. The others are not computed.
 *
 * @example slicePartitions(vc.range(0, 100, 1, 4), 0, 2)
 * @see Spark's PartitionPruningRDD
 */
export function slicePartitions<T>(rdd: RDD<T>, start: number, end: number): RDD<T> {
  requireRdd(rdd, "slicePartitions");
  requireInteger(start, "slicePartitions", "start", 0);
  requireInteger(end, "slicePartitions", "end", start);
  return derive(rdd, new CallSite("slicePartitions"), (make, parent) =>
    make(sliceOperator.kind, [parent], { start, end }),
  );
}
