/** The task side of `shuffleBlocks`. */

import { VolleyError } from "@volley/engine/lib/errors.js";

/** Returns the partition if it is valid. */
export function checkPartition(partition: unknown, numPartitions: number): number {
  if (typeof partition === "number" && Number.isInteger(partition) && partition >= 0 && partition < numPartitions)
    return partition;
  throw new VolleyError(
    "INVALID_PARTITIONER",
    `a block is addressed to partition ${String(partition)}, but the partitions are 0 to ${numPartitions - 1}`,
  );
}
