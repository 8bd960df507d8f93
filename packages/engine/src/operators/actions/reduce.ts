import { emitFold } from "../../compiler/emit/fold.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface ReduceParams {
  readonly f: (a: never, b: never) => unknown;
}

const reduceOperator: SinkOperator<ReduceParams> = {
  kind: "reduce",
  shape: "sink",
  bindings: ({ f }) => [f],
  emit(e) {
    const { sent, hasValue, fragments } = emitFold(e, 0, undefined, e.reducerCheck(0));
    return { ...fragments, end: () => `t.block(${hasValue} ? [${sent}] : [])` };
  },
};

/** Reduces the rows of a partition, in order, to one row. Returns no row if the partition is empty. Merge the rows with `mergeOfReduced`. */
export function reduce(f: (a: never, b: never) => unknown): Sink<ReduceParams> {
  return { operator: reduceOperator, params: { f } };
}
