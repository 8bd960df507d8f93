import type { AnyNode } from "acorn";
import { containsNode, editsOnlyArguments, hasSideEffects } from "../../analysis/effects.js";
import type { FunctionInfo } from "../../analysis/function-info.js";
import { UNUSED } from "../../analysis/uses.js";
import type { OperatorEmitter } from "../../compiler/emit/operator-emitter.js";
import type { Sink, SinkFragments, SinkOperator } from "../../compiler/operator.js";
import type { DriverRows } from "../../runtime/task/row-watch.js";

interface ForeachParams {
  readonly f: (row: never) => unknown;
  /** What `f` must not modify. */
  readonly driverRows: DriverRows | undefined;
  /** That of the action, as `file:line`. */
  readonly place: string;
}

function isMethodCall(node: AnyNode, info: FunctionInfo): boolean {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return false;
  return info.globalPath(node.callee) === undefined;
}

function emitCalls(e: OperatorEmitter<ForeachParams>): SinkFragments {
  const { driverRows, place } = e.params;
  const f = e.describe(0);
  // Such a function has no result but its edits, whereas one that throws may tidy a row in order to validate it.
  const onlyEdits =
    hasSideEffects(f) && editsOnlyArguments(f) && !containsNode(f, ({ type }) => type === "ThrowStatement");
  const anyRows =
    onlyEdits && driverRows?.parts !== true
      ? { parts: true, place, isAnyRow: true, callsMethods: containsNode(f, isMethodCall) }
      : undefined;
  const watches = [driverRows, anyRows].filter((rows) => rows !== undefined).map((rows) => JSON.stringify(rows));
  if (watches.length > 0)
    e.wrapBinding(0, (code) => watches.reduce((inner, rows) => `t.checks.watchRows(${inner}, ${rows})`, code));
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
