import { constant } from "../../compiler/ir/expression.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

const countOperator: SinkOperator<object> = {
  kind: "count",
  shape: "sink",
  dropsRows: true,
  emit(e) {
    const n = e.let("n", "0");
    return {
      lower: () => constant(undefined),
      row: () => e.w.line(`${n}++;`),
      rowCount: (count) => e.w.line(`${n} = ${count};`),
      end() {
        e.unmark();
        return `t.block([${n}])`;
      },
    };
  },
};

/** Returns one row per partition: its row count. */
export function count(): Sink<object> {
  return { operator: countOperator, params: {} };
}
