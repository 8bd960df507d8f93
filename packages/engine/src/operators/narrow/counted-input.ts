/** The two halves of an operator that counts its input in an extra job, and later reads the same rows again. */

import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";
import { bindingsOf } from "../../compiler/operator-registry.js";
import type { RddNode } from "../../lineage/node.js";

/** Returns a sink for the extra job of `node`, whose functions draw the random numbers that `emitCountedInput` repeats. */
export function countingFor<P extends object>(node: RddNode, sink: Sink<P>): Sink<P> {
  const bindings = [...bindingsOf(sink as Sink), node.id];
  const operator: SinkOperator<P> = {
    ...sink.operator,
    kind: `${sink.operator.kind} of a counted input`,
    bindings: () => bindings,
    emit(e) {
      e.w.line(`t.rows.seedCounted(${e.binding(bindings.length - 1)}, t.io.partition);`);
      return sink.operator.emit(e);
    },
  };
  return { ...sink, operator, isUncounted: true };
}

/** Returns code for the rows of the input. The operator's first late binding must be a `CountedInput`. */
export function emitCountedInput<P>(e: OperatorEmitter<P>, partition = e.partition()): string {
  return `t.rows.counted(${e.input(0)}, ${e.late(0)}, ${partition})`;
}
