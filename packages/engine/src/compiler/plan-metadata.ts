/** The node metadata that stage planning and code generation use. All of it is available synchronously. */

import type { RddNode } from "../lineage/node.js";
import type { StorageLevel } from "../lineage/storage-level.js";

export interface PlanMetadata {
  numPartitions(node: RddNode): number;
  /** Returns the result of the operator's `prepare`. */
  prepared<T>(node: RddNode): T;
  /** StorageLevel.NONE when the RDD is not persisted. */
  storageLevel(node: RddNode): StorageLevel;
  /** Returns the node that replaces a checkpointed node and reads its checkpoint files. */
  checkpoint(node: RddNode): RddNode | undefined;
}
