import { UNUSED } from "../../analysis/uses.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

const sumOperator: SinkOperator<object> = {
  kind: "sum",
  shape: "sink",
  emit(e) {
    const total = e.total();
    return {
      use: UNUSED,
      row(row) {
        const value = e.code(row);
        e.mark(row);
        e.w.line(`if (typeof ${value} !== "number") t.checks.notANumber(${value});`);
        e.w.line(`${total} += ${value};`);
      },
      end: () => `t.block([${total}])`,
    };
  },
};

/** Returns one row per partition: the sum of its numbers. */
export function sum(): Sink<object> {
  return { operator: sumOperator, params: {} };
}
