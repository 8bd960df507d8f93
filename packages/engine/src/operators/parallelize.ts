import type { NodeFactory, RddNode } from "../rdd/node.js";
import { defineOperator } from "./define-operator.js";

/** Rows that the driver holds, cut into partitions. They travel as one source block a partition, made when a task first asks for it. */
export interface ParallelizeParams {
  readonly numSlices: number;
  /** The rows stay as they are now. Said when an action is called (Spark's rule: changed before the first one, the change counts): from then on the array is its owner's again. */
  readonly fix: () => void;
  /** The rows of one slice, read when its block is made: again for each executor that asks. */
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
  emit: (e) => e.scanBatches(`t.blockBatches(${e.input()})`),
  emitCount: (e) => `t.blockCount(${e.input()})`,
  emitBlock: (e) => `t.wholeBlock(${e.input()})`,
});

/** Spark's cut: slice i of n has the elements from i * length / n. */
export function sliceBounds(length: number, numSlices: number, index: number): readonly [number, number] {
  return [Math.floor((index * length) / numSlices), Math.floor(((index + 1) * length) / numSlices)];
}

/** An array, or a source that produces its rows one slice at a time. */
export type SliceableRows = Pick<readonly unknown[], "length" | "slice">;

/** `isOwn`: nobody else has the array. */
export function parallelize(make: NodeFactory, data: SliceableRows, numSlices: number, isOwn = false): RddNode {
  let [rows, isFixed] = [data, isOwn];
  const params: ParallelizeParams = {
    numSlices,
    fix() {
      if (!isFixed) rows = rows.slice();
      isFixed = true;
    },
    slice: (index) => rows.slice(...sliceBounds(rows.length, numSlices, index)),
  };
  return make(parallelizeOperator.kind, [], params);
}
