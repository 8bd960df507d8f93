import { defineOperator } from "../../compiler/operator-registry.js";
import type { NodeFactory, RddNode } from "../../lineage/node.js";

/**
 * Rows held by the driver and sliced into partitions. Each partition is sent as one source block, which is created when
 * a task first requests it.
 */
export interface ParallelizeParams {
  readonly numSlices: number;
  /**
   * Snapshots the rows when an action is called, after which the caller may modify the array freely. As in Spark,
   * changes made before the first action are visible.
   */
  readonly snapshot: () => void;
  /** Returns the rows of one slice. Called whenever its block is created, once for each executor that requests it. */
  readonly slice: (index: number) => readonly unknown[];
}

const parallelizeOperator = defineOperator<ParallelizeParams>({
  kind: "parallelize",
  label: ({ params }) => (params.numSlices === 0 ? "EmptyRDD" : "ParallelCollectionRDD"),
  shape: "source",
  mayRunAhead: true,
  codeParams: () => undefined,
  partitions: (node) => node.params.numSlices,
  input: (node, partition) => ({ kind: "block", block: { kind: "source", rddId: node.id, partition } }),
  emit: (e) => e.scanBatches(`t.blocks.blockBatches(${e.taskInput()})`),
  emitCount: (e) => `t.blocks.blockCount(${e.taskInput()})`,
  emitBlock: (e) => `t.blocks.wholeBlock(${e.taskInput()})`,
});

/** Slices as Spark does: slice i of n starts at element i * length / n. */
function sliceBounds(length: number, numSlices: number, index: number): readonly [number, number] {
  return [Math.floor((index * length) / numSlices), Math.floor(((index + 1) * length) / numSlices)];
}

/** An array, or a source that produces its rows one slice at a time. */
export type SliceableRows = Pick<readonly unknown[], "length" | "slice">;

/** `isOwn` means that no other code references the array, so it need not be copied. */
export function parallelize(make: NodeFactory, data: SliceableRows, numSlices: number, isOwn = false): RddNode {
  let [rows, hasSnapshot] = [data, isOwn];
  const params: ParallelizeParams = {
    numSlices,
    snapshot() {
      if (!hasSnapshot) rows = rows.slice();
      hasSnapshot = true;
    },
    slice: (index) => rows.slice(...sliceBounds(rows.length, numSlices, index)),
  };
  return make(parallelizeOperator.kind, [], params);
}
