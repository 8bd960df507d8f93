import type { Partitioner } from "./partitioner.js";

const withDefaultCount = new WeakSet<Partitioner>();

/** Records that the user has not chosen the number of partitions. */
export function markDefaultCount<P extends Partitioner>(partitioner: P): P {
  withDefaultCount.add(partitioner);
  return partitioner;
}

export function hasDefaultCount(partitioner: Partitioner | undefined): boolean {
  return partitioner !== undefined && withDefaultCount.has(partitioner);
}
