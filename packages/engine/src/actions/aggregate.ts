import { emitFold } from "../compiler/emit/fold.js";
import type { Sink, SinkOperator } from "../operators/operator.js";

interface AggregateParams {
  readonly zero: unknown;
  readonly seqOp: (total: never, row: never) => unknown;
}

const aggregateOperator: SinkOperator<AggregateParams> = {
  kind: "aggregate",
  shape: "sink",
  // A copy, though each task revives its own: what the functions captured may be the same object as the zero.
  bindings: ({ zero, seqOp }) => [zero, seqOp],
  codeParams: ({ seqOp }) => seqOp,
  emit(e) {
    const { state, fragments } = emitFold(e, 1, 0);
    return { ...fragments, end: () => `t.block([${state.name}])` };
  },
};

/** One row a partition, empty ones too: its rows folded into the zero. */
export function aggregate(zero: unknown, seqOp: (total: never, row: never) => unknown): Sink<AggregateParams> {
  return { operator: aggregateOperator, params: { zero, seqOp } };
}
