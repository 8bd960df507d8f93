import { UNUSED } from "../../analysis/uses.js";
import type { Sink, SinkOperator } from "../../compiler/operator.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
}

const foreachOperator: SinkOperator<ForeachParams> = {
  kind: "foreach",
  shape: "sink",
  dropsRows: true,
  bindings: ({ f }) => [f],
  emit: () => ({ use: UNUSED, lower: (ir, row) => ir.call(0, [row]), row: () => undefined, end: () => "t.block([])" }),
};

/** Calls `f` for each row and returns no rows. */
export function foreach(f: (row: never) => unknown): Sink<ForeachParams> {
  return { operator: foreachOperator, params: { f } };
}
