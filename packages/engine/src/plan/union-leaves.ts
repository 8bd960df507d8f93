/**
 * Flattens nested unions to map each partition of the outermost union to a partition of a leaf. Otherwise, in a union
 * built by appending one RDD at a time, each of the n partitions would be resolved through n unions.
 */

import { operatorOf } from "../compiler/operator-registry.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { assert } from "../lib/assert.js";
import type { RddNode } from "../lineage/node.js";

export class UnionLeaves {
  readonly #nodes: RddNode[] = [];
  /** The index of each node's first partition, followed by the total count. */
  readonly #starts: number[] = [0];

  /** `root` is a union. `isLeaf` selects the unions inside it whose own partitions are read, such as stored ones. */
  constructor(root: RddNode, metadata: PlanMetadata, isLeaf: (union: RddNode) => boolean) {
    const isOpen = (node: RddNode) => node === root || !isLeaf(node);
    const pending = [root];
    for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
      const operator = operatorOf(node);
      if (operator.shape === "alias" && operator.parent === undefined && isOpen(node)) {
        for (let index = node.inputs.length - 1; index >= 0; index--) pending.push(node.inputs[index]!);
      } else {
        this.#nodes.push(node);
        this.#starts.push((this.#starts.at(-1) as number) + metadata.numPartitions(node));
      }
    }
  }

  /** Returns the leaf node and partition that correspond to a partition of the root. */
  of(partition: number): { readonly node: RddNode; readonly partition: number } {
    const starts = this.#starts;
    let low = 0;
    let high = this.#nodes.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (starts[middle]! <= partition) low = middle;
      else high = middle;
    }
    assert(partition < starts[low + 1]!, "the partition belongs to a leaf");
    return { node: this.#nodes[low]!, partition: partition - starts[low]! };
  }
}
