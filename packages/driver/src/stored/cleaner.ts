/**
 * Frees the shuffle outputs, cached blocks and source blocks of RDDs that the script no longer references, like Spark's
 * ContextCleaner. Cleanup is triggered when JavaScript's garbage collector collects the RDD node.
 */

import type { RddNode } from "@volley/engine/lineage/node.js";

interface Held {
  readonly rddId: number;
  readonly isExchange: boolean;
  readonly isSource: boolean;
}

export class Cleaner {
  readonly #registry: FinalizationRegistry<Held>;
  readonly #idToExchange = new Map<number, WeakRef<RddNode>>();

  /** `free` is called some time after a node has been garbage collected. */
  constructor(free: (held: Held) => void) {
    this.#registry = new FinalizationRegistry((held) => {
      this.#idToExchange.delete(held.rddId);
      free(held);
    });
  }

  watch(node: RddNode, isExchange: boolean, isSource: boolean): void {
    this.#registry.register(node, { rddId: node.id, isExchange, isSource });
    if (isExchange) this.#idToExchange.set(node.id, new WeakRef(node));
  }

  /** Returns the node of a shuffle, or undefined if it has been garbage collected. */
  exchange(shuffleId: number): RddNode | undefined {
    return this.#idToExchange.get(shuffleId)?.deref();
  }
}
