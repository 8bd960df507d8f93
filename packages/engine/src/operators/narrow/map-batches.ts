import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { PartitionOperator } from "../../compiler/operator.js";
import { PARTITION_FUNCTION_FACTS } from "../../compiler/operator-facts.js";
import { defineOperator } from "../../compiler/operator-registry.js";
import { sharedPartitions } from "./zip-partitions.js";

export interface MapBatchesParams {
  readonly f: unknown;
  /** The functions that `f` passes to `rowMapper`, which other slots may call. */
  readonly rowFunctions?: readonly unknown[] | undefined;
  /** `f` receives the fields that later steps read, after the partition index. See `OperatorEmitter.iterateRecords`. */
  readonly prunesFields?: boolean | undefined;
}

const COMMON = {
  label: "MapPartitionsRDD",
  shape: "partition",
  partitions: sharedPartitions,
  bindings: ({ f, rowFunctions = [] }) => [f, ...rowFunctions],
  inputs: (node, partition) => node.inputs.map((_, input) => [{ input, partition }]),
} satisfies Partial<PartitionOperator<MapBatchesParams>>;

export const mapBatchesOperator = defineOperator<MapBatchesParams, PartitionOperator<MapBatchesParams>>({
  ...COMMON,
  kind: "mapBatches",
  facts: PARTITION_FUNCTION_FACTS,
  emit(e, next) {
    const isSource = e.params.prunesFields === true;
    const inSyncStage = isSource ? "runSource" : "runBatches";
    const runner = `t.batchFunctions.${e.isAsync ? "runBuffered" : inSyncStage}`;
    const args = argumentsCode(e);
    if (isSource) e.iterateRecords((fields) => `${runner}(${args}, ${fields})`);
    else e.iterate(`${runner}(${args})`, next);
  },
});

export const mapBatchesAsyncOperator = defineOperator<MapBatchesParams, PartitionOperator<MapBatchesParams>>({
  ...COMMON,
  kind: "mapBatchesAsync",
  facts: { ...PARTITION_FUNCTION_FACTS, cost: "asyncBatches" },
  async: true,
  emit: (e, next) => e.iterate(`t.batchFunctions.runBatchesAsync(${argumentsCode(e)})`, next),
});

function argumentsCode(e: OperatorEmitter<MapBatchesParams>): string {
  for (const index of e.params.rowFunctions?.keys() ?? []) e.binding(1 + index);
  const parents = e.node.inputs.map((_, input) => e.blockInput(input));
  return `t, ${e.binding(0)}, [${parents.join(", ")}], ${e.partition()}`;
}
