import { SOURCE_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

interface CachedOnlyParams {
  readonly rddId: number;
  /** See `BlockId`. */
  readonly version: number;
  readonly numPartitions: number;
}

const cachedOnlyOperator = defineOperator<CachedOnlyParams>({
  kind: "cachedOnly",
  label: "LocalCheckpointRDD",
  shape: "source",
  facts: SOURCE_FACTS,
  mayRunAhead: true,
  partitions: (node) => node.params.numPartitions,
  input: ({ params: { rddId, version } }, partition) => ({
    kind: "block",
    block: { kind: "rdd", rddId, partition, version },
  }),
  emit: (e) => e.scanBatches(`t.blocks.blockBatches(${e.taskInput()})`),
  emitCount: (e) => `t.blocks.blockCount(${e.taskInput()})`,
  emitBlock: (e) => `t.blocks.wholeBlock(${e.taskInput()})`,
});

/**
 * Reads the cached partitions of an RDD whose lineage was truncated by localCheckpoint. They cannot be recomputed if
 * their executor is lost.
 */
export function cachedOnly(make: NodeFactory, params: CachedOnlyParams): RddNode {
  return make(cachedOnlyOperator.kind, [], params);
}
