/** The life of the rows that an extra job keeps for one consumer. See `KeptRows`. */

import { isExchange } from "../compiler/lineage-traversal.js";
import { factsOf, operatorOf } from "../compiler/operator-registry.js";
import { consumerToKeptRows, type KeptRows, type RowKeeping } from "../lineage/kept-rows.js";
import type { RddNode } from "../lineage/node.js";

/** The blocks of the kept rows, which the context tracks. */
export interface KeptBlocks {
  readonly rddId: number;
  /** Executors may store blocks from now on. */
  open(): void;
  isEmpty(): boolean;
  drop(): void;
}

export function keepInputOf(consumer: RddNode, blocks: KeptBlocks, keepsAll = false): RowKeeping {
  const kept: KeptRows = {
    rddId: blocks.rddId,
    randomStream: operatorOf(consumer).countsInput === true ? undefined : consumer.id,
    keepsAll,
    isObserved: !keepsAll && factsOf(consumer).reads !== "serializes",
    state: "released",
    isEmpty: false,
  };
  return {
    async fill(run, sink) {
      kept.state = "filling";
      consumerToKeptRows.set(consumer, kept).set(sink ?? consumer, kept);
      blocks.open();
      const result = await run();
      kept.state = "filled";
      kept.isEmpty = blocks.isEmpty();
      return result;
    },
    release() {
      if (kept.state === "released") return;
      kept.state = "released";
      // A map stage that is planned again must draw the same random numbers.
      if (!isExchange(consumer)) consumerToKeptRows.delete(consumer);
      blocks.drop();
    },
  };
}
