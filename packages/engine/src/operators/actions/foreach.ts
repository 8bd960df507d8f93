import { UNUSED } from "../../analysis/uses.js";
import { inheritedFactsOf } from "../../compiler/inherited-facts.js";
import type { Sink, SinkFragments, SinkOperator } from "../../compiler/operator.js";
import type { RddNode } from "../../lineage/node.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
}

const CALL_EACH: SinkFragments = {
  lower: (ir, row) => ir.call(0, [row]),
  row: () => undefined,
  end: () => "t.block([])",
};

/** Only the task itself calls the function, one row after the other. Other slots may still compute the rows. */
const foreachInOrderOperator: SinkOperator<ForeachParams> = {
  kind: "foreachInOrder",
  shape: "sink",
  callsEachRow: true,
  bindings: ({ f }) => [f],
  emit: () => CALL_EACH,
};

const foreachOperator: SinkOperator<ForeachParams> = {
  ...foreachInOrderOperator,
  kind: "foreach",
  dropsRows: true,
  emit: () => ({ ...CALL_EACH, use: UNUSED }),
};

/** Calls `f` for each row of `input` and returns no rows. If they are sorted, the calls of a partition keep that order. */
export function foreach(input: RddNode, f: (row: never) => unknown): Sink<ForeachParams> {
  return { operator: inheritedFactsOf(input).isSorted ? foreachInOrderOperator : foreachOperator, params: { f } };
}
