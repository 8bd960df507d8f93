/**
 * Chooses a shuffle's partitioner when the caller does not specify one, like Spark's Partitioner.defaultPartitioner.
 */

import { markDefaultCount } from "../lineage/default-count.js";
import { LateHashPartitioner } from "../lineage/late-hash-partitioner.js";
import { HashPartitioner, Partitioner } from "../lineage/partitioner.js";
import { PARTITIONS_MAX, requireInteger, requirePartitioner, throwInvalid } from "./arguments.js";
import type { RddBase } from "./rdd-base.js";

/** The last argument of key-value methods: a number of partitions or a Partitioner. */
export type Partitioning = number | Partitioner;

/** A parent's partitioner is reused unless another parent has at least this many times its partitions (as in Spark). */
const ELIGIBLE_RATIO = 10;

/** Returns a hash partitioner with as many partitions as the largest of the RDDs. */
export function hashPartitionerFor(rdds: readonly RddBase[]): HashPartitioner {
  const counts = rdds.map((rdd) => rdd.services.lineage.knownPartitions(rdd.node));
  if (counts.every((count) => count !== undefined))
    return markDefaultCount(new HashPartitioner(counts.reduce((a, b) => Math.max(a, b), 0)));
  return markDefaultCount(
    new LateHashPartitioner(
      rdds.reduce((most, rdd) => Math.max(most, estimatedPartitions(rdd)), 0),
      rdds.map((rdd) => rdd.node),
    ),
  );
}

/** Returns the number of partitions, or an estimate if files have not been listed or ranges sampled yet. */
export function estimatedPartitions({ services, node }: RddBase): number {
  return services.lineage.knownPartitions(node) ?? node.partitioner?.numPartitions ?? services.defaultMinPartitions;
}

/**
 * Returns the largest partitioner among the RDDs if it is large enough for all of them, and otherwise a hash
 * partitioner sized for the largest RDD.
 */
function defaultPartitioner(rdds: readonly RddBase[]): Partitioner {
  let best: { readonly partitioner: Partitioner; readonly count: number } | undefined;
  let most = 0;
  for (const rdd of rdds) {
    const count = estimatedPartitions(rdd);
    most = Math.max(most, count);
    const { partitioner } = rdd.node;
    if (partitioner === undefined || partitioner.numPartitions === 0) continue;
    if (best === undefined || count > best.count) best = { partitioner, count };
  }
  if (best === undefined || (most / best.count >= ELIGIBLE_RATIO && most > best.count)) return hashPartitionerFor(rdds);
  const { partitioner } = best;
  // Spark skips partitioners with no partitions, but this one's count is unknown until an action runs.
  if (partitioner instanceof LateHashPartitioner && rdds.length > 1) partitioner.requireOnePartition();
  return partitioner;
}

/** Returns the partitioner for a method's optional last argument. */
export function partitionerFor(rdds: readonly RddBase[], by: Partitioning | undefined, method: string): Partitioner {
  return by === undefined ? defaultPartitioner(rdds) : requirePartitioning(rdds, by, method);
}

/** The partitioner for an argument that is required: a number `n` means `new HashPartitioner(n)`. */
export function requirePartitioning(rdds: readonly RddBase[], by: Partitioning, method: string): Partitioner {
  if (by instanceof Partitioner) {
    requirePartitioner(by, method, rdds);
    return by;
  }
  if (typeof by !== "number") {
    // The join of DataFrames has the name of its key here.
    const advice =
      typeof by === "string" && /join$/i.test(method) ? ". To join by a field, call keyBy on both sides" : "";
    throwInvalid(`${method} takes a number of partitions or a Partitioner as its last argument${advice}`);
  }
  requireInteger(by, method, "numPartitions", 1, PARTITIONS_MAX);
  return new HashPartitioner(by);
}
