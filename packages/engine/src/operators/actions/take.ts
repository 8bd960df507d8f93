import { UNUSED } from "../../analysis/uses.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface TakeParams {
  readonly n: number;
}

const takeOperator: SinkOperator<TakeParams> = {
  kind: "take",
  shape: "sink",
  stopsEarly: true,
  bindings: ({ n }) => [n],
  emit(e) {
    const writer = e.let("writer");
    e.w.line(`${writer} = ${e.blockWriter()};`);
    return {
      use: UNUSED,
      row(row) {
        e.mark(row);
        e.w.line(`${writer}.push(${e.code(row)});`);
        // Stop before requesting the next row, so that nothing after the n-th row is computed.
        e.w.line(`if (${writer}.rowCount >= ${e.binding(0)}) ${e.stop()}`);
      },
      end: () => `${writer}.finish()`,
    };
  },
};

/** Returns the first `n` rows (n >= 1) of a partition without computing the rest. */
export function take(n: number): Sink<TakeParams> {
  return { operator: takeOperator, params: { n } };
}
