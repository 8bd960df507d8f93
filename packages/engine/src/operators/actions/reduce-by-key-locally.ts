import { tuple } from "../../compiler/ir/expression.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface ReduceByKeyLocallyParams {
  readonly f: (a: never, b: never) => unknown;
}

const reduceByKeyLocallyOperator: SinkOperator<ReduceByKeyLocallyParams> = {
  kind: "reduceByKeyLocally",
  shape: "sink",
  bindings: ({ f }) => [f],
  emit(e) {
    const keys = e.let("keys");
    const totals = e.let("totals");
    const slot = e.let("slot");
    e.w.line(`${keys} = t.tables.keyIndex(); ${totals} = [];`);
    return {
      capabilities: ["hashesWords"],
      use: e.useByReducer(0),
      lower: (ir, row) => tuple(...ir.unpair(row)),
      row(row) {
        const [key, valuePart] = e.pair(row);
        const value = e.materialize(valuePart);
        e.mark(row);
        e.w.line(`${slot} = ${e.groupIdOf(keys, key)};`);
        e.w.branch(
          `${slot} === ${totals}.length`,
          () => e.w.line(`${totals}.push(${e.adopt(value, [0]).name});`),
          () => e.w.line(`${totals}[${slot}] = ${e.apply(0, [e.assign(`${totals}[${slot}]`), value], row).name};`),
        );
      },
      end: () => `t.blocks.tableBlock(${keys}, ${totals})`,
    };
  },
};

/** Returns `[key, merged value]` for each distinct key in a partition. */
export function reduceByKeyLocally(f: (a: never, b: never) => unknown): Sink<ReduceByKeyLocallyParams> {
  return { operator: reduceByKeyLocallyOperator, params: { f } };
}
