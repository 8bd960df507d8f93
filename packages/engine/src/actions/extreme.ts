import { standInRow } from "../codegen/narrow-row.js";
import { noteRow } from "../codegen/note-row.js";
import { comparedReads } from "../codegen/param-reads.js";
import { wholeText } from "../codegen/row-ref.js";
import type { Sink, SinkOperator } from "../operators/operator.js";
import type { Compare } from "../rdd/partitioner.js";

interface ExtremeParams {
  readonly compare: Compare | undefined;
  /** 1: the largest, -1: the smallest. */
  readonly sign: 1 | -1;
}

const extremeOperator: SinkOperator<ExtremeParams> = {
  kind: "extreme",
  shape: "sink",
  bindings: ({ compare }) => [compare],
  emit(e) {
    const [seen, best, shown, at] = [e.let("seen", "false"), e.let("v"), e.let("shown"), e.let("at", "-1")];
    const compare = e.params.compare === undefined ? "t.compare" : e.let("order", `t.orderBothWays(${e.binding(0)})`);
    const better = e.params.sign === 1 ? "> 0" : "< 0";
    return {
      row(row) {
        const held = row.kind === "columns" ? row : e.whole(row);
        const value = wholeText(e.assign(wholeText(standInRow(comparedReads(e.params.compare), held))));
        e.mark(row);
        const take = `${shown} = ${value}; ${noteRow(held, best, at)}`;
        e.w.line(`if (!${seen} || ${compare}(${value}, ${shown}) ${better}) { ${take} ${seen} = true; }`);
      },
      end: () => `t.block(${seen} ? [${best}] : [])`,
    };
  },
};

/** The largest or smallest row of a partition, the first of equal ones; no row for an empty partition. */
export function extreme(compare: Compare | undefined, sign: 1 | -1): Sink<ExtremeParams> {
  return { operator: extremeOperator, params: { compare, sign } };
}
