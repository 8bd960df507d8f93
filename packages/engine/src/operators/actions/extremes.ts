import type { Sink, SinkOperator } from "../../compiler/operator.js";

const extremesOperator: SinkOperator<object> = {
  kind: "extremes",
  shape: "sink",
  emit(e) {
    const min = e.let("min", "Infinity");
    const max = e.let("max", "-Infinity");
    const seen = e.let("seen", "false");
    return {
      row(row) {
        const value = e.code(row);
        e.mark(row);
        e.w.line(`if (typeof ${value} !== "number") t.checks.notANumber(${value});`);
        e.w.line(`${min} = Math.min(${min}, ${value}); ${max} = Math.max(${max}, ${value}); ${seen} = true;`);
      },
      end: () => `t.block(${seen} ? [[${min}, ${max}]] : [])`,
    };
  },
};

/** Returns `[min, max]` for a partition (NaN if it contains NaN), or no row if the partition is empty. */
export function extremes(): Sink<object> {
  return { operator: extremesOperator, params: {} };
}
