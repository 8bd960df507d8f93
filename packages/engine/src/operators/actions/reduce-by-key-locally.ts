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
    const check = e.reducerCheck(0);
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
          () => {
            const total = e.assign(`${totals}[${slot}]`);
            if (check !== undefined)
              e.w.line(`if (${check}.isSampling) ${check}.add(${keys}.keyAt(${slot}), ${total.name}, ${value.name});`);
            e.w.line(`${totals}[${slot}] = ${e.apply(0, [total, value], row).name};`);
          },
        );
      },
      end: () =>
        `t.blocks.tableBlock(${keys}, ${check === undefined ? totals : `${check}.markedStates(${keys}, ${totals})`})`,
    };
  },
};

/** Returns `[key, merged value]` for each distinct key in a partition. */
export function reduceByKeyLocally(f: (a: never, b: never) => unknown): Sink<ReduceByKeyLocallyParams> {
  return { operator: reduceByKeyLocallyOperator, params: { f } };
}
