import { UNUSED } from "../../analysis/uses.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import { inheritedFactsOf } from "../../compiler/inherited-facts.js";
import type { Sink, SinkFragments, SinkOperator } from "../../compiler/operator.js";
import type { RddNode } from "../../lineage/node.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
  /** The place of the action, if `f` must not modify its rows. See `watchRows`. */
  readonly watchedPlace: string | undefined;
}

function emitCalls(e: OperatorEmitter<ForeachParams>): SinkFragments {
  const { watchedPlace } = e.params;
  if (watchedPlace !== undefined)
    e.wrapBinding(0, (f) => `t.checks.watchRows(${f}, ${JSON.stringify(watchedPlace)}, t.io.now)`);
  return { lower: (ir, row) => ir.call(0, [row]), row: () => undefined, end: () => "t.block([])" };
}

/** Only the task itself calls the function, one row after the other. Other slots may still compute the rows. */
const foreachInOrderOperator: SinkOperator<ForeachParams> = {
  kind: "foreachInOrder",
  shape: "sink",
  callsEachRow: true,
  bindings: ({ f }) => [f],
  emit: emitCalls,
};

const foreachOperator: SinkOperator<ForeachParams> = {
  ...foreachInOrderOperator,
  kind: "foreach",
  dropsRows: true,
  emit: (e) => ({ ...emitCalls(e), use: UNUSED }),
};

/** Calls `f` for each row of `input` and returns no rows. If they are sorted, the calls of a partition keep that order. */
export function foreach(input: RddNode, f: (row: never) => unknown, watchedPlace?: string): Sink<ForeachParams> {
  const operator = inheritedFactsOf(input).isSorted ? foreachInOrderOperator : foreachOperator;
  return { operator, params: { f, watchedPlace } };
}
