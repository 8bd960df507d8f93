import type { Sink, SinkOperator } from "../../compiler/operator.js";
import { addToRegisters, newRegisters } from "../../lib/math/hyper-log-log.js";

interface CountDistinctParams {
  readonly relativeSD: number;
}

const countDistinctOperator: SinkOperator<CountDistinctParams> = {
  kind: "countDistinct",
  shape: "sink",
  bindings: ({ relativeSD }) => [newRegisters, relativeSD, addToRegisters],
  emit(e) {
    const registers = e.let("registers");
    e.w.line(`${registers} = ${e.binding(0)}(${e.binding(1)});`);
    return {
      row(row) {
        const value = e.code(row);
        e.mark(row);
        e.w.line(`${e.binding(2)}(${registers}, ${value});`);
      },
      end: () => `t.block([${registers}])`,
    };
  },
};

/** Returns one row per partition: the HyperLogLog registers for its rows. */
export function countDistinct(relativeSD: number): Sink<CountDistinctParams> {
  return { operator: countDistinctOperator, params: { relativeSD } };
}
