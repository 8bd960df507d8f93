/**
 * The default partitioner for a shuffle whose inputs have an unknown number of partitions, because their files have not
 * been listed yet.
 */

import { VolleyError } from "../lib/errors.js";
import type { RddNode } from "./node.js";
import { HashPartitioner } from "./partitioner.js";

/** Stored outside the partitioners because functions may capture a partitioner, and lineage is not serializable. */
const sourcesOf = new WeakMap<LateHashPartitioner, readonly RddNode[]>();

/**
 * A hash partitioner with as many partitions as the largest of `sources`. `numPartitions` is an estimate until an
 * action or `getNumPartitions` resolves it. An action captures its functions before that, so a copy in a task would keep
 * the estimate, and throws INVALID_ARGUMENT instead.
 */
export class LateHashPartitioner extends HashPartitioner {
  private resolvedCount: number | undefined = undefined;
  private minPartitions = 0;

  constructor(estimate: number, sources: readonly RddNode[]) {
    super(estimate);
    sourcesOf.set(this, sources);
  }

  /** @internal */
  sources(): readonly RddNode[] {
    return sourcesOf.get(this) ?? [];
  }

  override get numPartitions(): number {
    if (this.resolvedCount !== undefined) return this.resolvedCount;
    if (sourcesOf.has(this)) return this.partitionCount;
    throw new VolleyError(
      "INVALID_ARGUMENT",
      "this partitioner was captured before its number of partitions was known. Await getNumPartitions() of the shuffled RDD first, or give the shuffle a number of partitions",
    );
  }

  override get isKnown(): boolean {
    return this.resolvedCount !== undefined;
  }

  /**
   * Ensures at least one partition even if the sources have none, because rows of other RDDs will be partitioned too.
   */
  requireOnePartition(): void {
    this.minPartitions = 1;
  }

  /** Called once the sources are prepared. */
  resolve(numPartitions: number): void {
    this.resolvedCount ??= Math.max(this.minPartitions, numPartitions);
    // Descendants inherit the partitioner, so it would keep its sources alive beyond a checkpoint.
    sourcesOf.delete(this);
  }
}
