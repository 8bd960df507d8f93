import { UNUSED } from "../../analysis/uses.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { Sink, SinkFragments, SinkOperator } from "../../compiler/operator.js";
import type { DriverRows } from "../../runtime/task/row-watch.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
  /** What `f` must not modify. */
  readonly driverRows: DriverRows | undefined;
}

function emitCalls(e: OperatorEmitter<ForeachParams>): SinkFragments {
  const { driverRows } = e.params;
  if (driverRows !== undefined) e.wrapBinding(0, (f) => `t.checks.watchRows(${f}, ${JSON.stringify(driverRows)})`);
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

/** Calls `f` for each row, and returns no rows. With `isInOrder`, a task makes its calls one after the other. */
export function foreach(params: ForeachParams, isInOrder: boolean): Sink<ForeachParams> {
  return { operator: isInOrder ? foreachInOrderOperator : foreachOperator, params };
}
