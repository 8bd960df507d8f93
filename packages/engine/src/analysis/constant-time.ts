import type { AnyNode } from "acorn";
import { hasSideEffects } from "./effects.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { isLoop } from "./syntax.js";

const SCALAR_FUNCTION = /^(?:Math\.\w+|Number(?:\.\w+)?|Boolean|isNaN|isFinite)$/;

/** Whether a function cannot take long: it is pure, has no loop, and calls only arithmetic built-ins. Data passes too. */
export function takesConstantTime(value: ValueInfo): boolean {
  if (hasSideEffects(value)) return false;
  return value.kind !== "function" || value.tree?.nodes.every((node) => isBounded(node, value)) === true;
}

function isBounded(node: AnyNode, info: FunctionInfo): boolean {
  if (node.type !== "CallExpression" && node.type !== "NewExpression") return !isLoop(node);
  return SCALAR_FUNCTION.test(info.globalPath(node.callee) ?? "");
}
