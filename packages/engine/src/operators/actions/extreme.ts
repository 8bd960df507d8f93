import type { Sink, SinkOperator } from "../../compiler/operator.js";
import type { Compare } from "../../lineage/partitioner.js";

interface ExtremeParams {
  readonly compare: Compare | undefined;
  /** 1 for the maximum, -1 for the minimum. */
  readonly sign: 1 | -1;
}

const extremeOperator: SinkOperator<ExtremeParams> = {
  kind: "extreme",
  shape: "sink",
  bindings: ({ compare }) => [compare],
  emit(e) {
    const seen = e.let("seen", "false");
    const best = e.let("best");
    const compare =
      e.params.compare === undefined
        ? "t.order.compare"
        : e.let("order", `t.order.threeWayComparator(${e.binding(0)})`);
    const better = e.params.sign === 1 ? "> 0" : "< 0";
    return {
      row(row) {
        const value = e.materialize(row);
        e.mark(value);
        if (e.params.compare === undefined)
          e.w.line(`if (${value.name} == null) t.checks.missingValue(${value.name});`);
        e.w.line(
          `if (!${seen} || ${compare}(${value.name}, ${best}) ${better}) { ${best} = ${value.name}; ${seen} = true; }`,
        );
      },
      end: () => `t.block(${seen} ? [${best}] : [])`,
    };
  },
};

/** Returns the largest or smallest row of a partition (the first in a tie), or no row if the partition is empty. */
export function extreme(compare: Compare | undefined, sign: 1 | -1): Sink<ExtremeParams> {
  return { operator: extremeOperator, params: { compare, sign } };
}
