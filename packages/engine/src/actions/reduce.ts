import { emitFold } from "../compiler/emit/fold.js";
import type { Sink, SinkOperator } from "../operators/operator.js";

interface ReduceParams {
  readonly f: (a: never, b: never) => unknown;
}

const reduceOperator: SinkOperator<ReduceParams> = {
  kind: "reduce",
  shape: "sink",
  bindings: ({ f }) => [f],
  emit(e) {
    const { state, hasValue, fragments } = emitFold(e, 0, undefined);
    return { ...fragments, end: () => `t.block(${hasValue} ? [${state.name}] : [])` };
  },
};

/** No row for an empty partition, otherwise one: its rows reduced in their order. */
export function reduce(f: (a: never, b: never) => unknown): Sink<ReduceParams> {
  return { operator: reduceOperator, params: { f } };
}
